// SPDX-License-Identifier: MIT

// Api compares the API of the public modules with that of released commits. An incompatible
// change is an error, unless the exceptions file lists it with a reason. So is a new exported name that
// no guide or example uses.
package main

import (
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"golang.org/x/exp/apidiff"
)

func main() {
	root := flag.String("root", ".", "top of the repository")
	since := flag.String("since", "", "comma-separated `commits` to compare with")
	except := flag.String("except", "", "`file` of intended changes, each below a comment with its reason")
	allowUnused := flag.Bool("allow-unused", false, "accept exceptions that match no change, because -since omits some releases")
	flag.Parse()
	if err := run(*root, *since, *except, *allowUnused); err != nil {
		fmt.Fprintln(os.Stderr, "api:", err)
		os.Exit(1)
	}
	fmt.Printf("the public API is compatible with %s, and the manual uses its new names\n", *since)
}

func run(root, since, except string, allowUnused bool) error {
	commits := strings.Split(since, ",")
	if slices.Contains(commits, "") {
		return fmt.Errorf("-since %q: want one or more commits, separated by commas", since)
	}
	text, err := os.ReadFile(except)
	if err != nil {
		return err
	}
	intended, err := exceptions(string(text))
	if err != nil {
		return fmt.Errorf("%s: %w", except, err)
	}
	l := newLoader()
	now, err := l.load(root)
	if err != nil {
		return err
	}
	var errs []error
	added := exported(now)
	added.deleteGenerated(l.fset)
	added.deleteExamples()
	unused := slices.Clone(intended)
	for _, commit := range commits {
		old, err := l.loadCommit(root, commit)
		if err != nil {
			return fmt.Errorf("commit %s: %w", commit, err)
		}
		for released := range exported(old) {
			delete(added, released)
		}
		found := changes(old, now)
		unused = slices.DeleteFunc(unused, func(change string) bool { return slices.Contains(found, change) })
		found = slices.DeleteFunc(found, func(change string) bool { return slices.Contains(intended, change) })
		if len(found) > 0 {
			errs = append(errs, fmt.Errorf("incompatible changes since %s; restore the old API, or list each change in %s with a reason:\n%s",
				commit, except, strings.Join(found, "\n")))
		}
	}
	if len(unused) > 0 && !allowUnused {
		errs = append(errs, fmt.Errorf("%s lists changes that no comparison found: %q", except, unused))
	}
	return errors.Join(append(errs, checkAdded(root, added))...)
}

// checkAdded fails for added names that the manual in root does not use.
func checkAdded(root string, added names) error {
	m, err := readManual(root)
	if err != nil {
		return err
	}
	if unused := unusedNames(added, m); len(unused) > 0 {
		return fmt.Errorf("no guide or example uses these new exported names:\n%s\n"+
			"If a name is for users, write it as `package.Name` or `Type.Member` in a guide in docs/, or use it in an example.\n"+
			`Otherwise unexport it, or pass it through an internal interface; see "New exported names" in docs/contributing/compatibility.md`,
			strings.Join(unused, "\n"))
	}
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

// changes returns the incompatible changes from old to now. Package apidiff compares the
// types of other packages by name only, so it misses changes behind an alias of an internal type.
func changes(old, now api) []string {
	var list []string
	for _, path := range slices.Sorted(maps.Keys(old)) {
		from, to := &apidiff.Module{Path: path, Packages: old[path]}, &apidiff.Module{Path: path, Packages: now[path]}
		first := len(list)
		for _, c := range apidiff.ModuleChanges(from, to).Changes {
			if !c.Compatible {
				list = append(list, strings.ReplaceAll(c.Message, "\n", " "))
			}
		}
		slices.Sort(list[first:])
	}
	return list
}
