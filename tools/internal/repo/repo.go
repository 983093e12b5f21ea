// SPDX-License-Identifier: MIT

// Package repo knows the modules of this repository and runs commands on them.
package repo

import (
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// RootPath is the root module; those of the other modules begin with it.
const RootPath = "github.com/troupe-go/troupe"

// public lists the modules that users install with `go get`. Only these are released.
var public = []string{
	".", "account", "cmd/troupe", "console", "flow/editor", "gate", "hotfix", "mq", "mq/nats",
	"observe/otel", "observe/prom", "orm/mongo", "orm/mysql", "orm/postgres", "orm/sqlite", "table/xlsx",
}

// IsPublic reports whether users install the module in dir.
func IsPublic(dir string) bool { return slices.Contains(public, dir) }

// Public returns the directories of the public modules that exist below root, in order.
func Public(root string) ([]string, error) {
	dirs, err := Modules(root)
	return slices.DeleteFunc(dirs, func(dir string) bool { return !IsPublic(dir) }), err
}

// ModulePath is the path of the module in dir.
func ModulePath(dir string) string { return strings.TrimSuffix(RootPath+"/"+dir, "/.") }

// Dir is the directory of a module of this repository; ok is false for others.
func Dir(path string) (dir string, ok bool) {
	if path == RootPath {
		return ".", true
	}
	return strings.CutPrefix(path, RootPath+"/")
}

// Modules returns the directories with a go.mod, relative to root, in order.
func Modules(root string) ([]string, error) {
	var dirs []string
	err := filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		name := d.Name()
		if d.IsDir() && path != root && (strings.HasPrefix(name, ".") || name == "node_modules" || name == "testdata" || name == "tmp" || name == "bin") {
			return filepath.SkipDir
		}
		if name == "go.mod" {
			rel, err := filepath.Rel(root, filepath.Dir(path))
			dirs = append(dirs, filepath.ToSlash(rel))
			return err
		}
		return nil
	})
	slices.Sort(dirs)
	return dirs, err
}

// Export writes the files of a commit into a new directory.
func Export(root, commit, dir string) error {
	if err := os.Mkdir(dir, 0o755); err != nil {
		return err
	}
	if _, err := Output(root, nil, "git", "archive", "-o", dir+".tar", commit); err != nil {
		return err
	}
	_, err := Output(dir, nil, "tar", "-xf", dir+".tar")
	return err
}

// Go runs the go command outside any workspace and returns its lines.
func Go(dir string, args ...string) ([]string, error) {
	out, err := Output(dir, []string{"GOWORK=off", "CGO_ENABLED=0"}, "go", args...)
	return strings.Split(strings.TrimSpace(out), "\n"), err
}

// Output runs a command and returns what it prints; an error has the beginning of it.
func Output(dir string, env []string, name string, args ...string) (string, error) {
	cmd := exec.Command(name, args...)
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), env...)
	var stderr strings.Builder
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		const most = 2000 // a long diff says enough in its first lines
		text := string(out) + stderr.String()
		return "", fmt.Errorf("%s %s: %w\n%s", name, strings.Join(args, " "), err, text[:min(len(text), most)])
	}
	return string(out), nil
}
