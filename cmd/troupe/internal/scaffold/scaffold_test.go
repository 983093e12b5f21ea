// SPDX-License-Identifier: MIT

package scaffold

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
)

func TestNames(t *testing.T) {
	t.Chdir(t.TempDir())
	must(t, os.MkdirAll("my.games/Space Race", 0o755))
	for _, c := range []struct {
		arg, flag string
		want      game
	}{
		{"mygame/", "", game{"mygame", "example.com/mygame", "mygame"}},
		{"My <Game>!", "", game{"My <Game>!", "example.com/my-game", "my-game"}},
		{"func", "", game{"func", "example.com/func", "func"}},
		{"游戏", "", game{"游戏", "example.com/game", "game"}},
		{"vendor", "", game{"vendor", "example.com/vendor-game", "vendor-game"}},
		{"v1", "", game{"v1", "example.com/v1-game", "v1-game"}},
		{"github.com/You/Rpg/v2", "", game{"Rpg", "github.com/You/Rpg/v2", "rpg"}},
		{"my.games/rpg", "", game{filepath.Join("my.games", "rpg"), "example.com/rpg", "rpg"}},
		{"here", "git.example/x", game{"here", "git.example/x", "here"}},
		{"here", "has space", game{}},
		{"here", "fmt", game{}},
		{"here", rootModule + "/gate", game{}},
	} {
		if got, err := newGame(c.arg, c.flag); got != c.want || (err != nil) != (c.want == game{}) {
			t.Errorf("%q, -module %q: got %+v, %v, want %+v", c.arg, c.flag, got, err, c.want)
		}
	}
	t.Chdir("my.games/Space Race")
	if got, err := newGame(".", ""); err != nil || got != (game{".", "example.com/space-race", "space-race"}) {
		t.Errorf("the working directory: got %+v, %v", got, err)
	}
}

// TestWrite also fails if the template gets a file that is not embedded.
func TestWrite(t *testing.T) {
	dir := t.TempDir()
	must(t, game{module: "git.example/rpg", name: "rpg"}.write(dir, "v0.1.0"))
	must(t, fs.WalkDir(os.DirFS("_game"), ".", func(name string, entry fs.DirEntry, err error) error {
		if name == "data" { // from running the template
			return fs.SkipDir
		}
		if err != nil || entry.IsDir() {
			return err
		}
		data, err := os.ReadFile(filepath.Join(dir, name))
		for _, word := range []string{"scaffold", templateName, "SPDX"} {
			if bytes.Contains(data, []byte(word)) {
				t.Errorf("%s contains %q", name, word)
			}
		}
		return err
	}))
}

func TestFailureWritesNothing(t *testing.T) {
	t.Chdir(t.TempDir())
	stage := t.TempDir()
	t.Setenv("TMPDIR", stage)
	t.Setenv("GOPROXY", "off")
	t.Setenv("GONOPROXY", "none")
	must(t, os.CopyFS(".", fstest.MapFS{"full/.hidden": {}, "file": {}}))
	for _, c := range []struct {
		args   string
		code   int
		stderr string
	}{
		{"full", 1, `is not empty: it contains ".hidden"`},
		{"file", 1, `cannot use "file"`},
		{"my game", 2, "usage:"},
		{"a/b -module x!y", 2, "want a module path"},
		{"a/b -version (", 1, "is not a version"},
		{"a/b -version v0.999.0", 1, "Nothing was written"},
	} {
		var out, errs bytes.Buffer
		if code := Run(t.Context(), strings.Fields(c.args), &out, &errs); code != c.code || !strings.Contains(errs.String(), c.stderr) {
			t.Errorf("troupe new %s: got %d, %q, want %d, %q", c.args, code, &errs, c.code, c.stderr)
		}
	}
	// The copy fails at its second file.
	if err := install(fstest.MapFS{"1": {}, "2": {Mode: fs.ModeDevice}}, "a/b"); err == nil || !strings.Contains(err.Error(), "Nothing was written") {
		t.Errorf("install: got %v", err)
	}
	for dir, want := range map[string]int{".": 2, "full": 1, stage: 0} {
		if entries, err := os.ReadDir(dir); err != nil || len(entries) != want {
			t.Errorf("%s: got %v, %v, want %d entries", dir, entries, err, want)
		}
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
