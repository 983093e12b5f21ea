// SPDX-License-Identifier: MIT

package compat

import (
	"bytes"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"testing"
)

// TestGenerateAgain: today's generator accepts the old lock, keeps every number and type
// in it, and what it writes builds. That the old code builds is what the other tests show.
func TestGenerateAgain(t *testing.T) {
	generator := filepath.Join(t.TempDir(), "troupe.exe") // Windows requires the extension
	run(t, ".", "go", "build", "-o", generator, "github.com/troupe-go/troupe/cmd/troupe")
	for _, p := range []struct {
		commit, dir string
		files       []string // patterns
		flags       []string
	}{
		{"4f85915", ".", []string{"world.go", "compat_troupe.go"}, nil},
		{"b20e2b3", "b20e2b3", []string{"*.go", "bots/*.go", "charts/*.json"}, []string{"-go", "bots/bots.go"}},
		{"595afab", "595afab", []string{"*.go", "bots/*.go", "tables/*.csv"}, []string{"-go", "bots/bots.go"}},
		{"47e34258", "47e34258", []string{"*.go", "bots/*.go"}, []string{"-go", "bots/bots.go"}},
		{"977a3622", "977a3622", []string{"*.go", "bots/*.go"}, []string{"-go", "bots/bots.go"}},
		{"3cb83bd7", "3cb83bd7", []string{"*.go", "bots/*.go"}, []string{"-go", "bots/game.go"}},
		{"af935beb", "af935beb", []string{"*.go", "bots/*.go"}, []string{"-go", "bots/game.go"}},
		{"c1eded0f", "c1eded0f", []string{"*.go"}, nil},
		{"3ea76194", "3ea76194", []string{"*.go"}, nil},
	} {
		t.Run(p.commit, func(t *testing.T) {
			dir, err := os.MkdirTemp(".", "_again") //nolint:usetesting // in the module, where no pattern finds it
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { _ = os.RemoveAll(dir) })
			for _, pattern := range append(p.files, lockFile) {
				copyFiles(t, p.dir, dir, pattern)
			}
			run(t, dir, generator, append([]string{"gen"}, p.flags...)...)
			run(t, dir, "go", "build", "./...")
			keeps(t, "", readLock(t, filepath.Join(p.dir, lockFile)), readLock(t, filepath.Join(dir, lockFile)))
		})
	}
}

const lockFile = "troupe.lock.json"

// run runs a command in dir. A warning that no package matched counts as a failure.
func run(t *testing.T, dir, name string, args ...string) {
	t.Helper()
	cmd := exec.Command(name, args...)
	cmd.Dir = dir
	if out, err := cmd.CombinedOutput(); err != nil || bytes.Contains(out, []byte("matched no packages")) {
		t.Fatalf("%s %v: %v\n%s", name, args, err, out)
	}
}

// copyFiles copies the files that match a pattern, with their relative paths.
func copyFiles(t *testing.T, from, to, pattern string) {
	names, err := fs.Glob(os.DirFS(from), pattern)
	if err != nil || len(names) == 0 {
		t.Fatalf("no file in %s matches %s: %v", from, pattern, err)
	}
	for _, name := range names {
		text, err := os.ReadFile(filepath.Join(from, name))
		path := filepath.Join(to, name)
		if err := errors.Join(err, os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, text, 0o644)); err != nil {
			t.Fatal(err)
		}
	}
}

func readLock(t *testing.T, file string) (v any) {
	text, err := os.ReadFile(file)
	if err == nil {
		err = json.Unmarshal(text, &v)
	}
	if err != nil {
		t.Fatal(err)
	}
	return v
}

// keeps reports what is in old and not, or otherwise, in now.
func keeps(t *testing.T, at string, old, now any) {
	was, _ := old.([]any)
	if is, _ := now.([]any); len(was) > 0 && len(was) == len(is) {
		for i := range was {
			keeps(t, at+"[]", was[i], is[i])
		}
		return
	}
	fields, ok := old.(map[string]any)
	if !ok {
		if !reflect.DeepEqual(old, now) {
			t.Errorf("%s was %v, is %v", at, old, now)
		}
		return
	}
	others, _ := now.(map[string]any)
	for name, value := range fields {
		keeps(t, at+"/"+name, value, others[name])
	}
}
