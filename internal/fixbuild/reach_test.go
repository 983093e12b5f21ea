// SPDX-License-Identifier: MIT

//go:build linux && amd64 && cgo

package fixbuild

import (
	"debug/buildinfo"
	"encoding/json"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/testlevel"
)

func writeFiles(t *testing.T, dir string, files map[string]string) {
	t.Helper()
	for name, text := range files {
		name = filepath.Join(dir, name)
		require.NoError(t, os.MkdirAll(filepath.Dir(name), 0o755))
		require.NoError(t, os.WriteFile(name, []byte(text), 0o644))
	}
}

const rules = `package rules

func damage(n int) int { return n * 100 }

func Critical(n int) int { return 2 * damage(n) }

func skill(bonus int) func(int) int { return func(n int) int { return damage(n) + bonus } }

var Skills = map[string]func(int) int{"fire": func(n int) int { return Critical(n) + 1 }}

var Traps = []struct{ Hit func() int }{
	{func() int { return damage(3) }},
}

var Stored = Critical

type curve struct{}

func (curve) top() int { return Critical(9) }

var Top = curve{}.top()

var Late func() int

func init() { Late = func() int { return damage(4) } }

func Arm() { Traps[0].Hit, Skills["ice"] = nil, skill(1) }
`

// TestReportsWhatStaysOld builds a workspace of two modules, and asks the compiler where a changed
// function was inlined. Nothing is linked, so the program's symbols are given.
func TestReportsWhatStaysOld(t *testing.T) {
	dir := t.TempDir()
	writeFiles(t, dir, map[string]string{
		"go.work":             "go 1.27.0\nuse ./game\nuse ./event\n",
		"game/go.mod":         "module example.com/game\ngo 1.27.0\n",
		"event/go.mod":        "module example.com/event\ngo 1.27.0\n",
		"game/rules/rules.go": rules,
		"event/event.go":      "package event\nimport \"example.com/game/rules\"\n//go:noinline\nfunc Boss() int { return rules.Critical(5) }\n",
		"game/main.go": "package main\nimport (\"example.com/event\"; \"example.com/game/rules\")\n" +
			"func main() { println(rules.Critical(event.Boss())) }\nfunc idle() {}\n",
	})
	t.Setenv("GOWORK", "")
	m := &maker{tmp: t.TempDir(), options: Options{Dir: filepath.Join(dir, "game"), Base: "HEAD"}, program: &program{
		goVersion: runtime.Version(), module: "example.com/game", main: "example.com/game",
		functions: []string{"example.com/game/rules.Arm.skill.func1", "example.com/game/rules.Critical"},
	}}
	for _, args := range []string{"init -q", "add .", "-c user.name=a -c user.email=a@example.com commit -qm release"} {
		out, err := exec.Command("git", append([]string{"-C", dir}, strings.Fields(args)...)...).CombinedOutput()
		require.NoError(t, err, "%s", out)
	}
	writeFiles(t, dir, map[string]string{"game/rules/rules.go": strings.Replace(rules, "100", "10", 1)})
	require.NoError(t, m.locate(t.Context()))
	_, err := m.askGit(t.Context())
	require.NoError(t, err)
	p, err := m.decide(t.Context())
	require.NoError(t, err)
	got := verdictsOf(p)
	for _, want := range []string{
		"fix rules.Critical contains", "old rules.Skills contains", "old rules.Traps contains", "old rules.Top was initialized at startup",
		"old rules.init (rules.go, 1) contains", "old rules.Arm.skill.func1 is a copy", "old main.main contains",
		"old example.com/event (event.go:4) contains",
	} {
		require.Contains(t, got, want)
	}
	require.NotContains(t, got, "Stored", "a function value leads to the new code")
	require.NotContains(t, got, "idle")
	require.NotContains(t, got, "has changed")

	writeFiles(t, dir, map[string]string{"event/event.go": "package event\nfunc Boss() int { return 1 }\n"})
	_, err = m.askGit(t.Context())
	require.NoError(t, err)
	m.tmp = t.TempDir()
	p, err = m.decide(t.Context())
	require.NoError(t, err)
	require.Contains(t, verdictsOf(p), "old example.com/event has changed")
}

func TestToolchainOfProgram(t *testing.T) {
	for _, version := range []string{"go1.26.8", "go1.26.8-X:nogreenteagc", "go1.26.8 X:jsonv2,simd"} {
		require.Equal(t, "go1.26.8", toolchainOf(version))
	}
	require.Equal(t, []string{"GOEXPERIMENT=jsonv2", "GOAMD64=v3", "GOFIPS140=off"}, buildEnv(&buildinfo.BuildInfo{
		Settings: []debug.BuildSetting{{Key: "GOAMD64", Value: "v3"}, {Key: "GOEXPERIMENT", Value: "jsonv2"}, {Key: "GOOS", Value: "linux"}},
	}))
}

func TestTestedGo(t *testing.T) {
	for _, version := range []string{
		runtime.Version(), "go1.26.0", "go1.27.14", "go1.26.8-X:nogreenteagc", "go1.27.3 X:nojsonv2,simd", "go1.26.8 (Red Hat 1.26.8-1.el9)",
	} {
		require.NoError(t, checkTested(version))
	}
	for _, version := range []string{
		"go1.25.9", "go1.28.0", "go1.270.1", "go1.2.7", "go1.27rc1", "go1.27beta1-X:simd", "go1.28.1-X:nogreenteagc", "go1.27-devel_0a1b2c3 Tue Jun 2",
		"go1.27.3-devel_0a1b2c3", "devel go1.27-0a1b2c3", "unknown", "",
	} {
		require.ErrorIs(t, checkTested(version), ErrProgram, version)
	}
}

func TestFindsProfile(t *testing.T) {
	root := t.TempDir()
	writeFiles(t, root, map[string]string{
		"server/default.pgo": "server", "tool/default.pgo": "tool", "profiles/cpu.pprof": "cpu", "a/twice": "", "b/twice": "",
	})
	for _, c := range []struct {
		recorded string
		was      map[string][]byte
		want     string // the profile's text; empty: an error
	}{
		{"default.pgo", nil, "server"},
		{"default.pgo", map[string][]byte{"server/default.pgo": []byte("released")}, "released"},
		{"cpu.pprof", nil, "cpu"},
		{"gone.pprof", map[string][]byte{"profiles/gone.pprof": []byte("deleted")}, "deleted"},
		{filepath.Join(root, "tool", "default.pgo"), nil, "tool"},
		{"twice", nil, ""},
		{"missing.pgo", nil, ""},
	} {
		m := &maker{
			root: root, tmp: t.TempDir(), options: Options{Was: c.was}, program: &program{main: "game/server", profile: c.recorded},
			was: &tree{root: root, pkgs: map[string]*pkg{"game/server": {dir: "server"}}},
		}
		flag, err := m.profileFlag()
		if c.want == "" {
			require.ErrorIs(t, err, ErrProgram)
			require.ErrorContains(t, err, c.recorded)
			continue
		}
		require.NoError(t, err)
		text, err := os.ReadFile(strings.TrimPrefix(flag, "-pgo="))
		require.NoError(t, err)
		require.Equal(t, c.want, string(text))
	}
}

// TestProfileAndExperiment applies a fix to a program that was built with both. The fix is built
// without the experiment in its environment.
func TestProfileAndExperiment(t *testing.T) {
	testlevel.Long(t, "compiles the standard library twice")
	dir, old := writeGame(t)
	writeFiles(t, dir, map[string]string{"server/default.pgo": ""})
	t.Setenv("GOWORK", "off")
	server, fix := filepath.Join(dir, "server.bin"), filepath.Join(dir, "fix.so")
	build := exec.Command("go", "build", "-trimpath", "-buildvcs=false", "-o", server, "./server")
	build.Dir, build.Env = dir, append(os.Environ(), "GOEXPERIMENT=nogreenteagc")
	out, err := build.CombinedOutput()
	require.NoError(t, err, "%s", out)

	now := apply(t, old, change{file: gameFile, old: "return n * 2 }", new: "return n * 100 }"})
	writeFiles(t, dir, map[string]string{gameFile: now[gameFile]})
	r, err := Make(t.Context(), Options{Program: server, Dir: dir, Was: differ(old, now)})
	require.NoError(t, err)
	code, err := r.File.Plugin()
	require.NoError(t, err)
	names, err := json.Marshal(slices.Sorted(maps.Keys(r.File.Functions)))
	require.NoError(t, err)
	writeFiles(t, dir, map[string]string{"fix.so": string(code), "fix.so.json": string(names)})
	out, err = exec.Command(server, fix).CombinedOutput()
	require.NoError(t, err, "%s", out)
	require.Contains(t, string(out), "price: 700 700\n")
}
