// SPDX-License-Identifier: MIT

package conversations

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/testlevel"
)

// linkerRoots keeps what the tests find by reflection, but nothing of the package or the class library.
const linkerRoots = `<linker><assembly fullname="tests">
	<type fullname="Troupe.Tests.*" preserve="all"/>
	<type fullname="TalkClient.*State" preserve="all"/>
	<type fullname="TalkClient.*Field" preserve="all"/>
</assembly></linker>`

// A monoPrefix is the directory in which Mono 6.12 is installed.
type monoPrefix string

func (m monoPrefix) tool(name string) string { return filepath.Join(string(m), "bin", name) }

// compile compiles the package's sources, and the files that args name.
func (m monoPrefix) compile(t *testing.T, out string, args ...string) {
	t.Helper()
	command := []string{m.tool("csc"), "-langversion:9", "-warnaserror", "-r:System.Net.Http.dll", "-out:" + out, "-recurse:../../clients/cs/Runtime/*.cs"}
	outputOf(t, append(command, args...)...)
}

func outputOf(t *testing.T, command ...string) string {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), command[0], command[1:]...).CombinedOutput()
	require.NoError(t, err, "%s", out)
	return string(out)
}

// TestCSharpOnMono uses the runtime, class library and linker from which those of Unity are derived.
func TestCSharpOnMono(t *testing.T) {
	mono := monoPrefix(os.Getenv("TROUPE_TEST_MONO"))
	if mono == "" || !testlevel.IsLong() {
		t.Skip("a long test that needs the Mono of `.ci/setup mono`")
	}
	whole, stripped := t.TempDir(), t.TempDir()
	exe, roots := filepath.Join(whole, "tests.exe"), filepath.Join(whole, "roots.xml")
	mono.compile(t, exe, "../../clients/cs/Tests~/*.cs")
	require.NoError(t, os.WriteFile(roots, []byte(linkerRoots), 0o600))
	outputOf(t, mono.tool("monolinker"), "-c", "link", "-l", "none", "-d", filepath.Join(string(mono), "lib/mono/4.5"),
		"-x", "../../clients/cs/Editor/MonoLinkerRules.xml", "-x", roots, "-a", exe, "-out", stripped)
	require.FileExists(t, filepath.Join(stripped, "mscorlib.dll"))

	for name, dir := range map[string]string{"whole": whole, "stripped": stripped} {
		build := monoBuild{mono, dir}
		t.Run(name+"/tests", build.runTests)
		t.Run(name+"/scripts", build.playScripts)
		t.Run(name+"/tls", build.connectByTLS)
	}
	for _, platform := range []string{"UNITY_WEBGL", "UNITY_WEIXINMINIGAME", "WEIXINMINIGAME"} {
		t.Run(platform, func(t *testing.T) {
			library := filepath.Join(t.TempDir(), "client.dll")
			mono.compile(t, library, "-target:library", "-define:"+platform)
			require.Contains(t, outputOf(t, mono.tool("monodis"), "--implmap", library), "TroupeSocketOpen")
		})
	}
}

// A monoBuild is a directory with the test program. Its class libraries replace the installed ones.
type monoBuild struct {
	mono monoPrefix
	dir  string
}

func (b monoBuild) command(mode string, variables ...string) []string {
	return slices.Concat([]string{"env", "MONO_PATH=" + b.dir}, variables, []string{b.mono.tool("mono"), filepath.Join(b.dir, "tests.exe"), mode})
}

func (b monoBuild) player(t *testing.T, variables ...string) *player {
	command := b.command("play", variables...)
	return program(command[0], command[1:]...)(t)
}

func (b monoBuild) runTests(t *testing.T) {
	var pushes []string
	for _, step := range recording(t, "spaces.json") {
		pushes = append(pushes, step.Push)
	}
	out := outputOf(t, b.command("test", "TROUPE_SPACE="+strings.Join(pushes, " "), "TROUPE_LANE=../../clients/testdata/lane.txt")...)
	require.Contains(t, out, "ok   TimeoutTests.ASilentServerIsGivenUp", "the linker has removed the tests")
}

func (b monoBuild) playScripts(t *testing.T) {
	for _, s := range scripts(t) {
		for transport, web := range map[string]bool{"tcp": false, "websocket": true} {
			if web && s.has("speak") {
				continue // the tape does not know the frames of a WebSocket
			}
			t.Run(s.name+"/"+transport, func(t *testing.T) {
				t.Parallel()
				newWorld(t, s.resume(), s.configure).run(s, b.player(t), web)
			})
		}
	}
}

func (b monoBuild) connectByTLS(t *testing.T) {
	w := newWorld(t, time.Minute)
	addr, certificate := tlsInFrontOf(t, w.ports[0].addr)
	trusting, distrusting := "XDG_CONFIG_HOME="+t.TempDir(), "XDG_CONFIG_HOME="+t.TempDir()
	outputOf(t, "env", trusting, b.mono.tool("cert-sync"), "--user", certificate)
	for _, scheme := range []string{"tls://", "wss://"} {
		for name, c := range map[string]struct{ store, addr, state string }{
			"trusted":    {trusting, addr, "connected n0"},
			"untrusted":  {distrusting, addr, "disconnected"},
			"wrong host": {trusting, strings.Replace(addr, "localhost", "127.0.0.1", 1), "disconnected"},
		} {
			t.Run(scheme+name, func(t *testing.T) {
				p := b.player(t, c.store)
				p.login("ticket " + url("n0", false) + " " + w.token(7))
				p.do("start", "phone", "60000", "n0="+scheme+c.addr)
				p.see("state " + c.state)
			})
		}
	}
}
