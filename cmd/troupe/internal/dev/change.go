// SPDX-License-Identifier: MIT

// The steps that a change of the sources needs.

package dev

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// A change classifies the files that differ between two snapshots.
type change struct {
	pages  []string // the server reads them from disk
	bodies []string // Go files with the same outline
	others []string
}

func (d *session) changeOf(before, after snapshot) (c change) {
	folders := d.pageFolders()
	for _, name := range changedFiles(before, after) {
		was, is := before[name], after[name]
		isEmbeddedOnce := max(was.embedders, is.embedders) == 1
		switch {
		case isEmbeddedOnce && d.sources.isOnlyServed(name, folders):
			c.pages = append(c.pages, name)
		case is.outline != 0 && is.outline == was.outline:
			c.bodies = append(c.bodies, name)
		default:
			c.others = append(c.others, name)
		}
	}
	return c
}

func (c change) needsBuild() bool { return len(c.bodies)+len(c.others) > 0 }

var (
	troupeGenLine = regexp.MustCompile(`^//go:generate\s+(go\s+(tool|run)\s+)?(\S+/)?troupe(@\S+)?\s+gen(\s|$)`)
	esbuildLine   = regexp.MustCompile(`^//go:generate\s+(go\s+tool\s+|npx\s+)?esbuild\s`)
)

// affects reports whether a go:generate line must run again. The inputs of only two generators are known.
func (c change) affects(generator string) bool {
	namesPage := slices.ContainsFunc(c.pages, func(name string) bool { return strings.Contains(generator, filepath.Base(name)) })
	switch {
	case len(c.others) > 0, namesPage:
		return true
	case troupeGenLine.MatchString(generator):
		return false
	case esbuildLine.MatchString(generator):
		hasUnnamedInputs := strings.Contains(generator, "--bundle") || strings.ContainsAny(generator, "*$")
		return hasUnnamedInputs && len(c.pages) > 0
	}
	return true
}

// generateArgs returns the arguments of the go command that runs the generators which c affects, or nil if there are none.
func (s *sources) generateArgs(c change) []string {
	isNeeded := len(c.others) > 0
	var skipped []string
	for name, f := range s.cache {
		for _, generator := range f.generators {
			switch {
			case !isBelow(name, s.dir):
			case c.affects(generator):
				isNeeded = true
			default:
				skipped = append(skipped, "^"+regexp.QuoteMeta(generator)+"$")
			}
		}
	}
	switch {
	case !isNeeded:
		return nil
	case len(skipped) == 0:
		return []string{"generate", "./..."}
	}
	return []string{"generate", "-skip", strings.Join(skipped, "|"), "./..."}
}
