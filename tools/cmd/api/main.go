// SPDX-License-Identifier: MIT

// Api compares the public API of all modules with that of an older commit. What a program
// of a user could trip over is an error, unless a file lists it with the reason.
package main

import (
	"errors"
	"flag"
	"fmt"
	"go/types"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/exp/apidiff"
	"golang.org/x/tools/go/packages"

	"github.com/troupe-go/troupe/tools/internal/repo"
)

func main() {
	root := flag.String("root", ".", "top of the repository")
	since := flag.String("since", "", "the `commit` to compare with")
	except := flag.String("except", "", "`file` of changes that are meant, each below a comment with its reason")
	flag.Parse()
	if err := run(*root, *since, *except); err != nil {
		fmt.Fprintln(os.Stderr, "api:", err)
		os.Exit(1)
	}
}

func run(root, since, except string) (err error) {
	text, err := os.ReadFile(except)
	if err != nil {
		return err
	}
	meant, err := exceptions(string(text))
	if err != nil {
		return fmt.Errorf("%s: %w", except, err)
	}
	tmp, err := os.MkdirTemp("", "api")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(tmp)) }()
	old := filepath.Join(tmp, "old")
	if err := repo.Export(root, since, old); err != nil {
		return err
	}
	dirs, err := repo.Public(old)
	if err != nil {
		return err
	}
	var errs []error
	for _, dir := range dirs {
		found, err := changes(filepath.Join(old, dir), filepath.Join(root, dir))
		if err != nil {
			return err
		}
		for _, change := range found {
			if i := slices.Index(meant, change); i >= 0 {
				meant = slices.Delete(meant, i, i+1)
				continue
			}
			errs = append(errs, errors.New(change))
		}
	}
	if len(errs) > 0 {
		return fmt.Errorf("since %s, programs of users would break; add, deprecate, or list in %s with the reason:\n%w", since, except, errors.Join(errs...))
	}
	if len(meant) > 0 {
		return fmt.Errorf("%s lists what is no change: %q", except, meant)
	}
	fmt.Printf("the API of %d modules has all that that of %s has\n", len(dirs), since)
	return nil
}

// exceptions returns the lines of a file that are not comments. Each paragraph begins with
// a comment.
func exceptions(text string) ([]string, error) {
	var list []string
	for paragraph := range strings.SplitSeq(strings.ReplaceAll(text, "\r\n", "\n"), "\n\n") {
		lines := strings.Split(strings.TrimSpace(paragraph), "\n")
		if lines[0] != "" && !strings.HasPrefix(lines[0], "#") {
			return nil, fmt.Errorf("no reason above %q", lines[0])
		}
		for _, line := range lines {
			if line != "" && !strings.HasPrefix(line, "#") {
				list = append(list, line)
			}
		}
	}
	return list, nil
}

// changes returns what the module in now lacks of the module in old.
func changes(old, now string) ([]string, error) {
	from, err := load(old)
	if err != nil {
		return nil, err
	}
	to, err := load(now)
	if err != nil {
		return nil, err
	}
	var list []string
	for _, c := range apidiff.ModuleChanges(from, to).Changes {
		if !c.Compatible {
			list = append(list, strings.ReplaceAll(c.Message, "\n", " "))
		}
	}
	slices.Sort(list)
	return list, nil
}

// load returns the packages of a module that users can import.
func load(dir string) (*apidiff.Module, error) {
	config := &packages.Config{Mode: packages.NeedName | packages.NeedModule, Dir: dir}
	all, err := packages.Load(config, "./...") // names first: what has types is compiled
	if err != nil {
		return nil, err
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("%s has no packages", dir)
	}
	var public []string
	for _, p := range all {
		if p.Name != "main" && !slices.Contains(strings.Split(p.PkgPath, "/"), "internal") {
			public = append(public, p.PkgPath)
		}
	}
	var loaded []*packages.Package
	if len(public) > 0 {
		config.Mode |= packages.NeedTypes
		if loaded, err = packages.Load(config, public...); err != nil {
			return nil, err
		}
	}
	var list []*types.Package
	for _, p := range loaded {
		for _, e := range p.Errors {
			return nil, fmt.Errorf("%s: %w", p.PkgPath, e)
		}
		list = append(list, p.Types)
	}
	return &apidiff.Module{Path: all[0].Module.Path, Packages: list}, nil
}
