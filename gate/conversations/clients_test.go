// SPDX-License-Identifier: MIT

package conversations

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"go.uber.org/goleak"

	"github.com/troupe-go/troupe/internal/testlevel"
)

// A build is a directory with a program, for as long as the tests run.
type build struct {
	sync.Once
	dir string
	err error
}

var built build // of C#

// make lets fill write into the directory, once.
func (b *build) make(t *testing.T, fill func(dir string) error) string {
	t.Helper()
	b.Do(func() {
		b.dir, b.err = os.MkdirTemp("", "troupe-clients-") //nolint:usetesting // it outlives this test
		if b.err == nil {
			b.err = fill(b.dir)
		}
	})
	if b.err != nil {
		t.Fatal(b.err)
	}
	return b.dir
}

func TestMain(m *testing.M) {
	flag.Parse()
	if err := flag.Set("test.parallel", "8"); err != nil { // they wait most of the time
		panic(err)
	}
	code := m.Run()
	for _, b := range []*build{&built, &cocosBuilt} {
		if b.dir != "" {
			_ = os.RemoveAll(b.dir)
		}
	}
	if err := goleak.Find(); err != nil && code == 0 {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	os.Exit(code)
}

// clients returns those that this machine can run; CI has to run all.
func clients(t *testing.T) []speaks {
	t.Helper()
	all := []speaks{{"go", goPlayer, false}, {"go-websocket", goPlayer, true}}
	if dist := typescript(t); dist != "" {
		all = append(all, speaks{"typescript", nodePlayer(dist), true})
	}
	if dist := cocos(t); dist != "" {
		all = append(all, speaks{"typescript-cocos", nodePlayer(dist), true})
	}
	if dll := csharp(t); dll != "" {
		all = append(all, speaks{"csharp", program("dotnet", dll, "play"), false}, speaks{"csharp-websocket", program("dotnet", dll, "play"), true})
	}
	return all
}

// has reports whether the program and the file are there.
func has(t *testing.T, name, file, how string) bool {
	t.Helper()
	_, err := exec.LookPath(name)
	if err == nil && file != "" {
		if _, err = os.Stat(file); err != nil {
			err = fmt.Errorf("%w: %s", err, how)
		}
	}
	if err != nil && os.Getenv("CI") != "" {
		t.Fatal(err)
	}
	return err == nil
}

// nodePlayer plays with a build of clients/ts.
func nodePlayer(dist string) func(*testing.T) *player {
	return program("node", "../../clients/ts/test/player.mjs", dist)
}

// typescript returns the address of the folder with the build of clients/ts, or "".
func typescript(t *testing.T) string {
	t.Helper()
	dist, err := filepath.Abs("../../clients/ts/dist")
	if err != nil || !has(t, "node", filepath.Join(dist, "index.js"), "npm install && npm run build") {
		return ""
	}
	return "file://" + filepath.ToSlash(dist) + "/"
}

// csharp builds the tests of clients/cs, which also play, and returns the program, or ""
// below the long level, and where there is no .NET.
func csharp(t *testing.T) string {
	t.Helper()
	if !testlevel.IsLong() || !has(t, "dotnet", "", "") {
		return ""
	}
	dir := built.make(t, func(dir string) error {
		build := exec.Command("dotnet", "build", "../../clients/cs/Tests~/Troupe.Tests.csproj", "--nologo", "-v:quiet", "--disable-build-servers",
			"--artifacts-path", filepath.Join(dir, "all"), "-o", filepath.Join(dir, "out"))
		build.Env = append(os.Environ(), "DOTNET_CLI_TELEMETRY_OPTOUT=1", "DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1")
		out, err := build.CombinedOutput()
		if err != nil {
			return fmt.Errorf("dotnet build: %w\n%s", err, out)
		}
		return nil
	})
	return filepath.Join(dir, "out", "Troupe.Tests.dll")
}

// TestCSharp runs the tests of clients/cs.
func TestCSharp(t *testing.T) {
	t.Parallel()
	dll := csharp(t)
	if dll == "" {
		t.Skip("a long test that needs dotnet")
	}
	var pushes []string
	for _, step := range recording(t, "spaces.json") {
		pushes = append(pushes, step.Push)
	}
	cmd := exec.CommandContext(t.Context(), "dotnet", dll, "test")
	cmd.Env = append(os.Environ(), "TROUPE_SPACE="+strings.Join(pushes, " "), "TROUPE_LANE=../../clients/testdata/lane.txt")
	out, err := cmd.CombinedOutput()
	t.Logf("%s", out)
	if err != nil {
		t.Fatal(err)
	}
}
