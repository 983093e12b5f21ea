// SPDX-License-Identifier: MIT

// Oldmodules compiles the public modules of released commits against the current root module.
// Those modules import internal packages of the root, which the API comparison does not cover.
// With -starters, it also runs the tests of the games that the commit's "troupe new" writes.
package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"

	"github.com/troupe-go/troupe/tools/internal/repo"
)

func main() {
	root := flag.String("root", ".", "top of the repository")
	starters := flag.Bool("starters", false, "also test the commit's starter games")
	flag.Parse()
	if err := run(*root, flag.Args(), *starters); err != nil {
		fmt.Fprintln(os.Stderr, "oldmodules:", err)
		os.Exit(1)
	}
	fmt.Printf("the modules of %v have passed with the current root module\n", flag.Args())
}

func run(root string, commits []string, starters bool) error {
	if len(commits) == 0 {
		return errors.New("want one or more commits as arguments")
	}
	root, err := filepath.Abs(root)
	if err != nil {
		return err
	}
	var errs []error
	for _, commit := range commits {
		if err := check(root, commit, starters); err != nil {
			errs = append(errs, fmt.Errorf("the modules of %s with the current root module: %w", commit, err))
		}
	}
	return errors.Join(errs...)
}

// check uses the commit's own workspace, with root in place of its root module. The root's packages
// and most dependencies therefore come from the build cache. With -trimpath in GOFLAGS, so do all
// packages that have not changed since the commit.
func check(root, commit string, starters bool) (err error) {
	tmp, err := os.MkdirTemp("", "oldmodules")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(tmp)) }()
	old := filepath.Join(tmp, "old")
	if err := repo.Export(root, commit, old); err != nil {
		return err
	}
	dirs, err := repo.Public(old)
	if err != nil {
		return err
	}
	list := []string{"list", "-export", "-f={{/* only errors */}}"} // unlike go build, it does not link commands
	for _, dir := range dirs {
		if dir != "." {
			list = append(list, "./"+dir+"/...")
		}
	}
	commands := [][]string{{"work", "edit", "-dropuse=."}, {"work", "use", root}, list}
	if starters {
		games, err := filepath.Glob(filepath.Join(old, "cmd", "troupe", "internal", "scaffold", "_*"))
		if err != nil || len(games) == 0 {
			return errors.Join(errors.New("the commit has no starter game"), err)
		}
		commands = append(commands, append([]string{"test", "-vet=off", "-count=1"}, games...))
	}
	for _, args := range commands {
		if _, err := repo.Output(old, []string{"GOWORK="}, "go", args...); err != nil {
			return err
		}
	}
	return nil
}
