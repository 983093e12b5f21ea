// SPDX-License-Identifier: MIT

// Package scaffold is the command "troupe new", which writes a small working game.
//
// The templates in _game and _arena are real programs. The underscore keeps their imports out of this module's
// requirements, so the Makefile names them for tests and lint. "make generate" updates their generated files.
// The game runs esbuild as a Go tool, so that go generate updates the page without npm.
package scaffold

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

const (
	rootModule = "github.com/troupe-go/troupe"
	toolModule = rootModule + "/cmd/troupe"
	goVersion  = "1.27.0"
)

// goMod is completed by go mod tidy. web/build.mjs checks that it uses the same esbuild.
const goMod = `module %[1]s

go ` + goVersion + `

require (
	github.com/evanw/esbuild v0.28.2
	github.com/troupe-go/troupe %[2]s
	github.com/troupe-go/troupe/account %[2]s
	github.com/troupe-go/troupe/cmd/troupe %[2]s
	github.com/troupe-go/troupe/console %[2]s
	github.com/troupe-go/troupe/gate %[2]s
	github.com/troupe-go/troupe/orm/postgres %[2]s
)

tool (
	github.com/evanw/esbuild/cmd/esbuild
	github.com/troupe-go/troupe/cmd/troupe
)
`

const usage = `usage: troupe new [flags] FOLDER

Writes a small working game into FOLDER, which must be new or empty. A module path such as
github.com/you/mygame stands for that module in the folder mygame.

`

const localCopyNotice = `
The game uses the copy of troupe in %s instead of a version,
because %s.

- go.mod names that folder, so keep the folder in place.
- The Dockerfile cannot reach that folder. Run "go mod vendor" before you build an image.
  That command needs a path without spaces in go.mod.
- To switch to a version later, see "Games that use a local copy" in the folder's
  docs/guides/actors/new-game.md.

`

// Run executes the command and returns its exit code: 0, 1 for a failure, 2 for incorrect usage.
func Run(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	flags := flag.NewFlagSet("troupe new", flag.ContinueOnError)
	flags.SetOutput(stderr)
	modulePath := flags.String("module", "", "the game's module `path` (default: example.com/ and the folder's name)")
	arena := flags.Bool("arena", false, "write a real-time multiplayer game with rooms, matchmaking and parties")
	version := flags.String("version", "", "require this `version` of troupe (default: the version of this command)")
	flags.Usage = func() {
		fmt.Fprint(stderr, usage)
		flags.PrintDefaults()
	}
	err := flags.Parse(args)
	folder := flags.Arg(0)
	if err == nil && flags.NArg() > 0 {
		err = flags.Parse(flags.Args()[1:]) // flags may follow the folder
	}
	switch {
	case errors.Is(err, flag.ErrHelp):
		return 0
	case err != nil:
		return 2
	case folder == "" || flags.NArg() > 0:
		flags.Usage()
		return 2
	}
	g, err := newGame(folder, *modulePath)
	if err != nil {
		fmt.Fprintln(stderr, "troupe new:", err)
		return 2
	}
	g.arena = *arena
	var from source
	err = checkEmpty(g.dir)
	if err == nil {
		from, err = findSource(ctx, *version)
	}
	if err == nil {
		err = g.create(ctx, from, stderr)
	}
	if err != nil {
		fmt.Fprintln(stderr, "troupe new:", err)
		return 1
	}
	if from.localCopy != "" {
		fmt.Fprintf(stdout, localCopyNotice, from.localCopy, from.whyLocal)
	}
	fmt.Fprintf(stdout, "Created the module %s. To play it on http://127.0.0.1:8080:\n\n", g.module)
	if g.dir != "." {
		fmt.Fprintf(stdout, "\tcd %s\n", shellWord(g.dir))
	}
	fmt.Fprint(stdout, "\tgo tool troupe dev\n\nREADME.md describes the files and the next steps.\n")
	return 0
}

// create builds the game in a temporary folder, so that a failed or interrupted download leaves
// g.dir untouched.
func (g game) create(ctx context.Context, from source, progress io.Writer) (err error) {
	stage, err := os.MkdirTemp("", "troupe-new-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(stage)) }()
	if err := g.write(stage, from); err != nil {
		return err
	}
	fmt.Fprintf(progress, "Getting %s...\n", from.downloads())
	if err := from.download(ctx, stage); ctx.Err() != nil {
		return errors.New("interrupted; nothing was written")
	} else if err != nil {
		return fmt.Errorf("%w\n\nNothing was written.%s", err, from.remedy(err))
	}
	if err := from.shortenPaths(ctx, stage, g.dir); err != nil {
		return err
	}
	if inWorkspace(g.dir) { // which does not list the game, so the go command would refuse to build it
		if err := os.WriteFile(filepath.Join(stage, "go.work"), []byte("go "+goVersion+"\n\nuse .\n"), 0o644); err != nil {
			return err
		}
	}
	return install(os.DirFS(stage), g.dir)
}

// checkEmpty returns an error unless dir is an empty folder or does not exist.
func checkEmpty(dir string) error {
	entries, err := os.ReadDir(dir)
	switch {
	case len(entries) > 0:
		return fmt.Errorf("the folder %q is not empty: it contains %q. Choose a new or empty folder", dir, entries[0].Name())
	case err != nil && !errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("cannot use %q as the game's folder: %w", dir, err)
	}
	return nil
}

// install copies files into dir, which must be new or empty. After a failure, it removes the copies
// and the folders that it created.
func install(files fs.FS, dir string) error {
	if err := checkEmpty(dir); err != nil { // again, because the download takes time
		return err
	}
	entries, err := fs.ReadDir(files, ".")
	if err != nil {
		return err
	}
	var created []string // innermost first
	for d := dir; d != filepath.Dir(d); d = filepath.Dir(d) {
		if _, err := os.Lstat(d); !errors.Is(err, fs.ErrNotExist) {
			break
		}
		created = append(created, d)
	}
	if err = os.CopyFS(dir, files); err == nil {
		return nil
	}
	var left error
	for _, e := range entries {
		left = errors.Join(left, os.RemoveAll(filepath.Join(dir, e.Name())))
	}
	for _, d := range created {
		if err := os.Remove(d); !errors.Is(err, fs.ErrNotExist) {
			left = errors.Join(left, err)
		}
	}
	if left != nil {
		return fmt.Errorf("%w. Empty the folder %q before you try again: %w", err, dir, left)
	}
	return fmt.Errorf("%w. Nothing was written", err)
}

// inWorkspace reports whether a folder above dir has a go.work.
func inWorkspace(dir string) bool {
	dir, err := filepath.Abs(dir)
	for err == nil && dir != filepath.Dir(dir) {
		dir = filepath.Dir(dir)
		if _, err := os.Stat(filepath.Join(dir, "go.work")); err == nil {
			return true
		}
	}
	return false
}

// output runs a program in dir with additional environment variables, and returns its trimmed output.
func output(ctx context.Context, dir string, env []string, name string, args ...string) (string, error) {
	var stderr strings.Builder
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.Dir, cmd.Stderr = dir, &stderr
	cmd.Env = append(cmd.Environ(), env...)
	cmd.WaitDelay = time.Second // a child process may keep the pipes open after an interrupt
	out, err := cmd.Output()
	if err != nil {
		// go mod tidy repeats a cause for every import.
		lines := strings.Split(strings.TrimSpace(stderr.String()), "\n")
		return "", fmt.Errorf("%s %s: %w\n%s", name, strings.Join(args, " "), err, strings.Join(lines[max(0, len(lines)-6):], "\n"))
	}
	return strings.TrimSpace(string(out)), nil
}
