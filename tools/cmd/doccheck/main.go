// SPDX-License-Identifier: MIT

// Doccheck keeps the documents honest. Go blocks of the Markdown files are
// compiled when they are whole programs; shorter ones must parse, and the names
// they use from this project's packages must exist. All tracked files are
// searched for words that mean something on one machine only, and translations
// must have the sections and code of their originals.
package main

import (
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

func main() {
	root := flag.String("root", "..", "top of the repository")
	vet := flag.Bool("vet", false, "also run go vet on the programs; slow, because it analyzes all their dependencies")
	flag.Parse()
	if err := run(*root, *vet); err != nil {
		fmt.Fprintln(os.Stderr, "doccheck:", err)
		os.Exit(1)
	}
}

func run(root string, vet bool) error {
	files, err := trackedFiles(root)
	if err != nil {
		return err
	}
	var errs []error
	pages := map[string]string{}
	for _, file := range files {
		text, err := os.ReadFile(filepath.Join(root, file))
		if errors.Is(err, os.ErrNotExist) {
			continue // deleted, not yet committed
		}
		if err != nil {
			return err
		}
		errs = append(errs, checkWords(file, string(text))...)
		if strings.HasSuffix(file, ".md") {
			pages[file] = string(text)
		}
	}
	blocks, err := checkPages(pages)
	errs = append(errs, err)
	names, err := exportedNames(root, files)
	if err != nil {
		return err
	}
	for _, b := range blocks {
		if !b.program {
			errs = append(errs, checkSnippet(b, names)...)
		}
	}
	programs, err := compile(root, blocks, vet)
	errs = append(errs, err)
	fmt.Printf("documents: %d Go blocks, %d of them compiled\n", len(blocks), programs)
	return errors.Join(errs...)
}

// checkPages checks the translations. It returns the Go blocks of the originals.
func checkPages(pages map[string]string) (blocks []block, err error) {
	var errs []error
	for _, file := range slices.Sorted(maps.Keys(pages)) {
		if original, isTranslation := originalOf(file); isTranslation {
			errs = append(errs, checkTranslation(file, original, pages))
			continue
		}
		blocks = append(blocks, goBlocks(file, pages[file])...)
	}
	return blocks, errors.Join(errs...)
}

// trackedFiles lists what is in version control, and what is about to be.
func trackedFiles(root string) ([]string, error) {
	cmd := exec.Command("git", "ls-files", "-z", "--cached", "--others", "--exclude-standard")
	cmd.Dir = root
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("list files: %w", err)
	}
	return strings.Split(strings.Trim(string(out), "\x00"), "\x00"), nil
}
