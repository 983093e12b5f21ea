// SPDX-License-Identifier: MIT

package dev

import (
	"go/ast"
	"go/parser"
	"go/token"
	"regexp"
	"strconv"
	"strings"

	"github.com/troupe-go/troupe/cmd/troupe/internal/load"
)

var embedPattern = regexp.MustCompile("\"(?:[^\"\\\\]|\\\\.)*\"|`[^`]*`|\\S+")

// A goFile has the facts about a Go source that determine the work after a change.
type goFile struct {
	embeds     []string // patterns, relative to the file's folder
	generators []string // whole go:generate lines
	literals   []string // strings, which may be paths
	outline    uint64   // the hash of load.Outline; 0 if the file was not parsed
}

func (f *goFile) readDirectives(source []byte) {
	for line := range strings.Lines(string(source)) {
		if strings.HasPrefix(line, "//go:generate") {
			f.generators = append(f.generators, strings.TrimSpace(line))
		}
		patterns, embeds := strings.CutPrefix(strings.TrimSpace(line), "//go:embed")
		if !embeds {
			continue
		}
		for _, pattern := range embedPattern.FindAllString(patterns, -1) {
			if unquoted, err := strconv.Unquote(pattern); err == nil {
				pattern = unquoted
			}
			f.embeds = append(f.embeds, pattern)
		}
	}
}

func (f *goFile) parse(source []byte) {
	fset := token.NewFileSet()
	syntax, err := parser.ParseFile(fset, "", source, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil {
		return // the build reports it
	}
	f.outline = hashOf(load.Outline(fset, syntax, source))
	if ast.IsGenerated(syntax) {
		return
	}
	for node := range ast.Preorder(syntax) {
		if literal, ok := node.(*ast.BasicLit); ok && literal.Kind == token.STRING {
			text, _ := strconv.Unquote(literal.Value) // the parser has checked it
			f.literals = append(f.literals, text)
		}
	}
}
