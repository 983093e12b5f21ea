// SPDX-License-Identifier: MIT

package systemtest

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/account"
)

// Each client plays as a guest, registers, continues with the stored token, signs in on another device, and signs out.
const played = "gold 1\ngold 2\nwrong\ngold 3\nsigned out\n"

func TestTypeScript(t *testing.T) {
	_, err := os.Stat("../../clients/ts/dist/account.js")
	need(t, "npm run build in clients/ts", err == nil)
	g := start(t, account.Config{}, nil)
	require.Equal(t, played, command(t, "", "node", "--experimental-websocket", "--no-warnings", "../../clients/ts/test/account.mjs", g.URL()))
}

func TestCSharp(t *testing.T) {
	_, err := exec.LookPath("dotnet")
	need(t, "dotnet", err == nil)
	t.Setenv("DOTNET_CLI_TELEMETRY_OPTOUT", "1")
	t.Setenv("DOTNET_SYSTEM_GLOBALIZATION_INVARIANT", "1")
	dir := t.TempDir()
	command(t, "", "dotnet", "build", "../../clients/cs/Tests~/Troupe.Tests.csproj", "--nologo", "-v:quiet", "--disable-build-servers", "--artifacts-path", dir, "-o", filepath.Join(dir, "out"))
	g := start(t, account.Config{}, nil)
	require.Equal(t, played, command(t, "", "dotnet", filepath.Join(dir, "out", "Troupe.Tests.dll"), "account", g.URL()))
}
