// SPDX-License-Identifier: MIT

// Oldmodules compiles the public modules of released commits against the current root module.
// Those modules import internal packages of the root, which the API comparison does not cover.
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
	flag.Parse()
	if err := run(*root, flag.Args()); err != nil {
		fmt.Fprintln(os.Stderr, "oldmodules:", err)
		os.Exit(1)
	}
	fmt.Printf("the modules of %v compile against the current root module\n", flag.Args())
}

func run(root string, commits []string) error {
	if len(commits) == 0 {
		return errors.New("want one or more commits as arguments")
	}
	root, err := filepath.Abs(root)
	if err != nil {
		return err
	}
	var errs []error
	for _, commit := range commits {
		if err := compile(root, commit); err != nil {
			errs = append(errs, fmt.Errorf("compile the modules of %s against the current root module: %w", commit, err))
		}
	}
	return errors.Join(errs...)
}

// compile uses the commit's own workspace, with root in place of its root module. The root's packages
// and most dependencies therefore come from the build cache. With -trimpath in GOFLAGS, so do all
// packages that have not changed since the commit.
func compile(root, commit string) (err error) {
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
	for _, args := range [][]string{{"work", "edit", "-dropuse=."}, {"work", "use", root}, list} {
		if _, err := repo.Output(old, []string{"GOWORK="}, "go", args...); err != nil {
			return err
		}
	}
	return nil
}
