// SPDX-License-Identifier: MIT

//go:build unix

package scaffold

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/testlevel"
)

func TestStaleCodeFailsTheTestAndTheImage(t *testing.T) {
	testlevel.Long(t, "builds the game and the generator")
	dir := newGameInWorkspace(t)
	run := func(command string) (string, error) {
		cmd := exec.CommandContext(t.Context(), "sh", "-c", command)
		cmd.Dir, cmd.Env = dir, append(os.Environ(), "GOWORK="+filepath.Join(dir, "go.work"))
		printed, err := cmd.CombinedOutput()
		return string(printed), err
	}
	player := filepath.Join(dir, "game", "player.go")
	source, err := os.ReadFile(player)
	require.NoError(t, err)
	setLevel := func(level string) {
		edited := strings.Replace(string(source), "//troupe:client\n", "//troupe:client\n//troupe:level "+level+"\n", 1)
		require.NoError(t, os.WriteFile(player, []byte(edited), 0o644))
	}
	// The settings of the compiler are left out, so that the build cache applies.
	checks := []string{"go test -vet=off -run TestGeneratedCode .", find(t, "_game/Dockerfile", `(?m)^RUN .*(TROUPE_GEN_CHECK=.*)`)}

	setLevel("1")
	for _, check := range checks {
		printed, err := run(check)
		require.Error(t, err, check)
		require.Regexp(t, `game_troupe.go is not up to date(?s:.*)go generate \./\.\.\.`, printed)
	}

	printed, err := run(`go generate -run "troupe gen" ./...`)
	require.NoError(t, err, printed)
	for _, check := range checks {
		printed, err := run(check)
		require.Error(t, err, check)
		require.Contains(t, printed, "page/game.js is not up to date")
	}

	printed, err = run(`go generate -run esbuild ./...`)
	require.NoError(t, err, printed)
	backdate(t, dir)
	for _, check := range checks {
		printed, err := run(check)
		require.NoError(t, err, printed)
	}

	setLevel("9") // the test's binary stays the same, and its result is in the cache
	printed, err = run(checks[0])
	require.Error(t, err)
	require.Contains(t, printed, "//troupe:level from 1 to 9")
}

// fakeEsbuild copies its input. No module of this repository requires the real esbuild.
const fakeEsbuild = `package main

import "os"

func main() {
	data, err := os.ReadFile(os.Args[1])
	if err != nil || os.WriteFile(os.Args[2][len("--outfile="):], data, 0o644) != nil {
		os.Exit(1)
	}
}
`

// newGameInWorkspace writes the starter into a workspace with the modules of this repository. It has no git repository.
func newGameInWorkspace(t *testing.T) (dir string) {
	dir = t.TempDir()
	require.NoError(t, game{module: "example.com/rpg", name: "rpg"}.write(dir, source{version: "v0.1.0"}))
	root, err := filepath.Abs("../../../..")
	require.NoError(t, err)
	work, err := os.ReadFile(filepath.Join(root, "go.work"))
	require.NoError(t, err)
	modules := regexp.MustCompile(`(?m)^\t\.\S*`).ReplaceAllStringFunc(string(work), func(module string) string {
		return strconv.Quote(filepath.Join(root, strings.TrimSpace(module)))
	})
	require.NoError(t, os.WriteFile(filepath.Join(dir, "go.work"), []byte(modules+"\nuse .\n"), 0o644))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "go.mod"), []byte("module example.com/rpg\n\ngo "+goVersion+"\n\ntool example.com/rpg/esbuild\n"), 0o644))
	require.NoError(t, os.Mkdir(filepath.Join(dir, "esbuild"), 0o755))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "esbuild", "main.go"), []byte(fakeEsbuild), 0o644))
	return dir
}

// backdate lets "go test" cache a result, which it does not for files that have just changed.
func backdate(t *testing.T, dir string) {
	require.NoError(t, filepath.WalkDir(dir, func(name string, _ os.DirEntry, err error) error {
		if err != nil {
			return err
		}
		return os.Chtimes(name, time.Time{}, time.Now().Add(-time.Minute))
	}))
}
