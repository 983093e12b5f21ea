// SPDX-License-Identifier: MIT

package main

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/troupe-go/troupe/tools/internal/repo"
)

// TestRun compares a working tree with two releases. The second release added New.
func TestRun(t *testing.T) {
	const (
		first  = "package troupe\nfunc Old() {}\n"
		second = first + "func New(int) {}\n"
		queue  = "package mq\nimport \"" + repo.RootPath + "/internal/x\"\ntype Queue struct{ x.Queue }\n"
	)
	released := map[string]string{
		"go.work":         "go 1.27.0\nuse (\n.\n./mq\n)\n",
		"go.mod":          "module " + repo.RootPath + "\ngo 1.27.0\n",
		"a.go":            first,
		"internal/x/x.go": "package x\ntype Queue struct{ Name string }\nfunc Private() {}\n",
		"mq/go.mod":       "module " + repo.RootPath + "/mq\ngo 1.27.0\n",
		"mq/a.go":         queue,
		"examples/e/e.go": "package e\n",
		"except.txt":      "",
		"README.md":       "",
	}
	root := t.TempDir()
	git(t, root, "init", "-q")
	for _, release := range [][2]string{{"first", first}, {"second", second}} {
		released["a.go"] = release[1]
		write(t, root, released)
		git(t, root, "add", ".")
		git(t, root, "commit", "-q", "-m", release[0])
		git(t, root, "tag", release[0])
	}

	for _, c := range []struct {
		name, since string
		edits       map[string]string
		want        []string // parts of the error; none means success
	}{
		{"added name", "first,second", map[string]string{"a.go": second + "func More() {}\n", "README.md": "`troupe.More`"}, nil},
		{"added name without a use", "second,first", map[string]string{"a.go": second + "func More() {}\n"}, []string{"names:\n" + repo.RootPath + ".More\nIf", "unexport"}},
		{"added name of an example", "second", map[string]string{"examples/e/e.go": "package e\nfunc More() {}\n"}, nil},
		{"removed internal name", "first,second", map[string]string{"internal/x/x.go": "package x\ntype Queue struct{ Name string }\n"}, nil},
		{"removed name of both releases", "first,second", map[string]string{"a.go": "package troupe\nfunc New(int) {}\n"}, []string{"since first", "since second", "Old: removed"}},
		{"removed name of one release", "first,second", map[string]string{"a.go": first}, []string{"since second", "New: removed"}},
		{"removed field of an embedded internal type", "second", map[string]string{"internal/x/x.go": "package x\ntype Queue struct{}\n"}, []string{"Queue.Name: removed"}},
		{"removed package", "second", map[string]string{"mq/a.go": "package main\n"}, []string{"/mq: removed"}},
		{"changed signature", "second", map[string]string{"a.go": first + "func New(string) {}\n"}, []string{"New: changed"}},
		{"exception for one release", "second,first", map[string]string{"a.go": first, "except.txt": "# reason\nNew: removed\n"}, nil},
		{"exception for both releases", "first,second", map[string]string{"a.go": "package troupe\nfunc New(int) {}\n", "except.txt": "# reason\nOld: removed\n"}, nil},
		{"unused exception", "first,second", map[string]string{"except.txt": "# reason\nNew: removed\n"}, []string{"no comparison found", "New: removed"}},
		{"exception without a reason", "first", map[string]string{"except.txt": "New: removed\n"}, []string{"no reason"}},
		{"type error", "first", map[string]string{"a.go": second + "var V Missing\n"}, []string{"undefined: Missing"}},
		{"module outside the workspace", "first", map[string]string{"go.work": "go 1.27.0\nuse .\n"}, []string{"go.work"}},
		{"unknown commit", "first,third", nil, []string{"commit third"}},
		{"empty commit", "first,", nil, []string{"-since"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			write(t, root, released)
			write(t, root, c.edits)
			err := run(root, c.since, filepath.Join(root, "except.txt"), false)
			if (err == nil) != (c.want == nil) {
				t.Fatalf("got error %v, want %q", err, c.want)
			}
			for _, part := range c.want {
				if !strings.Contains(err.Error(), part) {
					t.Errorf("the error lacks %q:\n%v", part, err)
				}
			}
		})
	}

	t.Run("exception for an omitted release", func(t *testing.T) {
		write(t, root, released)
		write(t, root, map[string]string{"except.txt": "# reason\nNew: removed\n"})
		if err := run(root, "second", filepath.Join(root, "except.txt"), true); err != nil {
			t.Fatal(err)
		}
	})
}

func write(t *testing.T, root string, files map[string]string) {
	t.Helper()
	for name, text := range files {
		path := filepath.Join(root, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(text), 0o644)); err != nil {
			t.Fatal(err)
		}
	}
}

// git runs a command without the user's configuration.
func git(t *testing.T, dir string, args ...string) {
	t.Helper()
	env := []string{"GIT_CONFIG_GLOBAL=" + os.DevNull, "GIT_CONFIG_NOSYSTEM=1"}
	if _, err := repo.Output(dir, env, "git", append([]string{"-c", "user.name=test", "-c", "user.email=test@example.com"}, args...)...); err != nil {
		t.Fatal(err)
	}
}
