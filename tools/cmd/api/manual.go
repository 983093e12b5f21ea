// SPDX-License-Identifier: MIT

// The names that guides and examples use.

package main

import (
	"bytes"
	"errors"
	"go/scanner"
	"go/token"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/tools/internal/repo"
)

// manual has the words of the code in each guide and example. Fragments of code cannot be
// type-checked, so names are compared as text.
type manual []words

// words is a set of identifiers, and of pairs such as "orm.Open".
type words map[string]bool

// uses reports whether one file has the name with its package, or has both a member and its type.
// A variable such as db stands for the type DB.
func (m manual) uses(n name, packageName string) bool {
	return slices.ContainsFunc(m, func(w words) bool {
		if n.owner == "" {
			return w[packageName+"."+n.ident]
		}
		return w[n.ident] && (w[n.owner] || w[strings.ToLower(n.owner)])
	})
}

func readManual(root string) (manual, error) {
	files, err := repo.Output(root, nil, "git", "ls-files", "-z", "--cached", "--others", "--exclude-standard")
	if err != nil {
		return nil, err
	}
	var m manual
	for file := range strings.SplitSeq(files, "\x00") {
		if !isGuide(file) && !isExample(file) {
			continue
		}
		text, err := os.ReadFile(filepath.Join(root, file))
		switch {
		case errors.Is(err, fs.ErrNotExist): // the deletion is not committed yet
		case err != nil:
			return nil, err
		case isGuide(file):
			m = append(m, wordsOf(markdownCode.FindAll(text, -1)...))
		default:
			m = append(m, wordsOf(text))
		}
	}
	return m, nil
}

func isGuide(file string) bool {
	for _, other := range []string{"docs/contributing/", "docs/reference/benchmarks", "docs/zh-CN/"} {
		if strings.HasPrefix(file, other) {
			return false
		}
	}
	isPage := strings.HasPrefix(file, "docs/") && path.Ext(file) == ".md"
	return isPage || file == "README.md"
}

func isExample(file string) bool {
	if strings.HasSuffix(file, "_test.go") {
		return strings.HasPrefix(path.Base(file), "example_")
	}
	return strings.HasPrefix(file, "examples/") && path.Ext(file) == ".go"
}

var markdownCode = regexp.MustCompile("(?s)```.*?```|`[^`]+`")

// wordsOf returns the words of Go code, outside its comments and strings.
func wordsOf(fragments ...[]byte) words {
	w := make(words)
	for _, code := range fragments {
		code = bytes.Trim(code, "`")
		var s scanner.Scanner
		s.Init(token.NewFileSet().AddFile("", -1, len(code)), code, nil, 0)
		qualifier := ""
		for _, kind, text := s.Scan(); kind != token.EOF; _, kind, text = s.Scan() {
			switch kind {
			case token.IDENT:
				w[text] = true
				w[qualifier+"."+text] = true
				qualifier = text
			case token.PERIOD:
			default:
				qualifier = ""
			}
		}
	}
	return w
}
