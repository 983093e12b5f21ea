// SPDX-License-Identifier: MIT

package conversations

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/testlevel"
)

// monoMain stands in for the transports, which Debian's Mono is too old to compile.
const monoMain = `namespace Troupe {
	static class Transport { public const bool OnlyWebSocket = true; }
	static class Program { static void Main() => Tests.AccountOrderTests.OrdersRequestsWithoutAThreadPool(); }
}`

// TestAccountOnMono uses the class library of Unity, which needs the thread pool in more cases than that of .NET.
func TestAccountOnMono(t *testing.T) {
	testlevel.Long(t, "needs .NET and Mono")
	t.Parallel()
	const library = "/usr/lib/mono/4.5"
	if !has(t, "dotnet", "", "") || !has(t, "mono", library+"/System.Net.Http.dll", "install libmono-system-net-http4.0-cil") {
		t.Skip("needs dotnet and Mono")
	}
	run := func(name string, args ...string) string {
		cmd := exec.CommandContext(t.Context(), name, args...)
		cmd.Dir, cmd.Env = "../../clients/cs", append(os.Environ(), "DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1")
		out, err := cmd.CombinedOutput()
		require.NoError(t, err, "%s", out)
		return string(out)
	}
	sdk := regexp.MustCompile(`(\S+) \[(.*)\]\s*$`).FindStringSubmatch(run("dotnet", "--list-sdks"))
	require.NotNil(t, sdk, "dotnet has no SDK")
	dir := t.TempDir()
	source, exe := filepath.Join(dir, "Main.cs"), filepath.Join(dir, "test.exe")
	require.NoError(t, os.WriteFile(source, []byte(monoMain), 0o600))
	run("dotnet", filepath.Join(sdk[2], sdk[1], "Roslyn", "bincore", "csc.dll"), "-noconfig", "-nostdlib", "-langversion:9", "-out:"+exe,
		"-lib:"+library, "-r:mscorlib.dll,System.dll,System.Net.Http.dll", source,
		"Tests~/AccountOrderTests.cs", "Runtime/Account.cs", "Runtime/Errors.cs", "Runtime/Json.cs", "Runtime/Ticket.cs")
	run("mono", exe)
}
