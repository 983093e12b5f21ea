// SPDX-License-Identifier: MIT

package scaffold

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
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
		{"mygame/", "", game{dir: "mygame", module: "example.com/mygame", name: "mygame"}},
		{"My <Game>!", "", game{dir: "My <Game>!", module: "example.com/my-game", name: "my-game"}},
		{"func", "", game{dir: "func", module: "example.com/func", name: "func"}},
		{"游戏", "", game{dir: "游戏", module: "example.com/game", name: "game"}},
		{"vendor", "", game{dir: "vendor", module: "example.com/vendor-game", name: "vendor-game"}},
		{"v1", "", game{dir: "v1", module: "example.com/v1-game", name: "v1-game"}},
		{"github.com/You/Rpg/v2", "", game{dir: "Rpg", module: "github.com/You/Rpg/v2", name: "rpg"}},
		{"my.games/rpg", "", game{dir: filepath.Join("my.games", "rpg"), module: "example.com/rpg", name: "rpg"}},
		{"here", "git.example/x", game{dir: "here", module: "git.example/x", name: "here"}},
		{"here", "has space", game{}},
		{"here", "fmt", game{}},
		{"here", rootModule + "/gate", game{}},
	} {
		if got, err := newGame(c.arg, c.flag); got != c.want || (err != nil) != (c.want == game{}) {
			t.Errorf("%q, -module %q: got %+v, %v, want %+v", c.arg, c.flag, got, err, c.want)
		}
	}
	t.Chdir("my.games/Space Race")
	if got, err := newGame(".", ""); err != nil || got != (game{dir: ".", module: "example.com/space-race", name: "space-race"}) {
		t.Errorf("the working directory: got %+v, %v", got, err)
	}
}

// written returns the files of a new game, by name.
func written(t *testing.T, arena bool) map[string]string {
	t.Helper()
	dir, files := t.TempDir(), map[string]string{}
	must(t, game{module: "git.example/rpg", name: "rpg", arena: arena}.write(dir, source{version: "v0.1.0"}))
	must(t, fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		data, err := os.ReadFile(filepath.Join(dir, name))
		files[name] = string(data)
		return err
	}))
	return files
}

// TestWrite also fails if a template gets a file that is not embedded.
func TestWrite(t *testing.T) {
	for _, folder := range []string{starterFolder, arenaFolder} {
		files := written(t, folder == arenaFolder)
		must(t, fs.WalkDir(os.DirFS(folder), ".", func(name string, entry fs.DirEntry, err error) error {
			if name == "data" { // from running the template
				return fs.SkipDir
			}
			if err == nil && !entry.IsDir() && files[name] == "" {
				t.Errorf("%s/%s is not written", folder, name)
			}
			return err
		}))
		for name, text := range files {
			for _, word := range []string{"scaffold", templateName, "SPDX", "<!-- starter"} {
				if strings.Contains(text, word) {
					t.Errorf("%s/%s contains %q", folder, name, word)
				}
			}
		}
	}
}

func TestArenaSharesTheStarter(t *testing.T) {
	starter, arena := written(t, false), written(t, true)
	for _, name := range []string{"Dockerfile", ".gitignore", "mail.go", "cmd/bots/main.go", "page/account.js", "page/action.js", "page/ending.js", "page/lib/client.js"} {
		if arena[name] == "" || arena[name] != starter[name] {
			t.Errorf("%s differs from the starter's", name)
		}
	}
	for _, id := range regexp.MustCompile(`\$\("(\w+)"\)`).FindAllStringSubmatch(arena["page/account.js"], -1) {
		if n := strings.Count(arena["page/index.html"], ` id="`+id[1]+`"`); n != 1 {
			t.Errorf("the page has %d elements with the ID %s, which account.js uses", n, id[1])
		}
	}
	if readme := arena["README.md"]; !strings.Contains(readme, "\n## Running in a container\n") || strings.Contains(readme, "miner") {
		t.Errorf("README.md must have the starter's sections on operation, but not its game:\n%s", readme)
	}
}

// The arena is compiled and tested in its own folder, so it must not get further Go files from the starter.
func TestArenaReplacesEachGoFile(t *testing.T) {
	for name := range written(t, true) {
		if filepath.Ext(name) != ".go" {
			continue
		}
		if _, err := os.Stat(filepath.Join(arenaFolder, name)); err != nil {
			t.Errorf("the arena gets the starter's %s: %v", name, err)
		}
	}
}

func TestArenaHasOnlyRules(t *testing.T) {
	plumbing := regexp.MustCompile(`Renews|Viewer|Ended`)
	for name, text := range written(t, true) {
		generated := strings.HasPrefix(text, "// Code generated") || name == "page/game.js" || name == "game/troupe.lock.json"
		if word := plumbing.FindString(text); word != "" && !generated && !strings.HasPrefix(name, "page/lib/") {
			t.Errorf("%s mentions %s, which is the task of package room", name, word)
		}
	}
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
		{"-arena full", 1, "is not empty"},
		{"full -arena", 1, "is not empty"},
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
