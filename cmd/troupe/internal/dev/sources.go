// SPDX-License-Identifier: MIT

package dev

import (
	"crypto/sha256"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// sourceTypes are the inputs of the build and of usual generators.
var sourceTypes = []string{".go", ".mod", ".sum", ".work", ".proto", ".ts", ".tsx"}

var (
	embedLine    = regexp.MustCompile(`(?m)^\s*//go:embed\s(.*)$`)
	embedPattern = regexp.MustCompile("\"(?:[^\"\\\\]|\\\\.)*\"|`[^`]*`|\\S+")
)

// sources finds the files that a server is built from. It ignores all others, because the server
// writes files too.
type sources struct {
	dir   string
	cache map[string]file
}

type file struct {
	modified time.Time
	size     int64
	sum      [sha256.Size]byte
	embeds   []string // patterns, relative to sources.dir
}

// A snapshot has the hashes of files. A generator that writes the same bytes again does not change it.
type snapshot map[string][sha256.Size]byte

// scan omits files that it cannot read. An editor may be replacing them, and the build reports the rest.
func (s *sources) scan() snapshot {
	root, found, cache := os.DirFS(s.dir), make(snapshot), make(map[string]file)
	var others, embeds []string
	_ = fs.WalkDir(root, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || name == "." {
			return nil //nolint:nilerr // see above
		}
		base := entry.Name()
		switch ignored := base[0] == '.' || base[0] == '#' || strings.HasSuffix(base, "~") || strings.HasSuffix(base, "_test.go"); {
		case entry.IsDir() && (ignored || base == "node_modules" || base == "vendor"):
			return fs.SkipDir
		case entry.IsDir() || ignored:
		case slices.Contains(sourceTypes, path.Ext(name)):
			embeds = append(embeds, s.add(root, name, found, cache)...)
		default:
			others = append(others, name)
		}
		return nil
	})
	for _, name := range others {
		if slices.ContainsFunc(embeds, func(pattern string) bool { return embedded(pattern, name) }) {
			s.add(root, name, found, cache)
		}
	}
	s.cache = cache
	return found
}

// embedded reports whether a pattern matches a file or one of its folders.
func embedded(pattern, name string) bool {
	for ; name != "."; name = path.Dir(name) {
		if ok, _ := path.Match(pattern, name); ok { // the build reports a bad pattern
			return true
		}
	}
	return false
}

func (s *sources) add(root fs.FS, name string, found snapshot, cache map[string]file) (embeds []string) {
	info, err := fs.Stat(root, name)
	if err != nil || !info.Mode().IsRegular() {
		return nil
	}
	f := s.cache[name]
	// Some file systems keep times in whole seconds.
	if !f.modified.Equal(info.ModTime()) || f.size != info.Size() || time.Since(f.modified).Abs() < 2*time.Second {
		data, err := fs.ReadFile(root, name)
		if err != nil {
			return nil
		}
		f = file{modified: info.ModTime(), size: info.Size(), sum: sha256.Sum256(data)}
		if path.Ext(name) == ".go" {
			f.embeds = embedsOf(path.Dir(name), data)
		}
	}
	found[name], cache[name] = f.sum, f
	return f.embeds
}

func embedsOf(dir string, source []byte) (patterns []string) {
	for _, line := range embedLine.FindAllSubmatch(source, -1) {
		for _, pattern := range embedPattern.FindAllString(string(line[1]), -1) {
			if unquoted, err := strconv.Unquote(pattern); err == nil {
				pattern = unquoted
			}
			patterns = append(patterns, path.Join(dir, strings.TrimPrefix(pattern, "all:")))
		}
	}
	return patterns
}
