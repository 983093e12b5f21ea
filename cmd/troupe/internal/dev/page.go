// SPDX-License-Identifier: MIT

// The files that the server reads from disk, although its program embeds them.

package dev

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// The files in the session's folder that server/devpage.go describes.
const (
	embeddedFile = "embedded"
	pagesFile    = "pages"
	errorFile    = "error"
)

// publishAttempts is more than 1, because Windows cannot replace a file while the server reads it.
const publishAttempts = 10

// publish tells the server which files a build would embed. Open pages reload if theirs have changed.
func (d *session) publish(files snapshot) error {
	var lines []byte
	for name, f := range files {
		if f.embedders > 0 {
			lines = fmt.Appendf(lines, "%x %s\n", f.sum, name)
		}
	}
	return d.replaceFile(embeddedFile, lines)
}

// replaceFile atomically writes a file in the session's folder.
func (d *session) replaceFile(base string, data []byte) error {
	name := filepath.Join(d.temp, base)
	err := os.WriteFile(name+".new", data, 0o600)
	if err != nil {
		return err
	}
	for attempt := 1; ; attempt++ {
		err = os.Rename(name+".new", name)
		if err == nil || attempt == publishAttempts {
			return err
		}
		time.Sleep(pollEvery / publishAttempts)
	}
}

// pageFolders returns the folders that the running server serves from disk.
func (d *session) pageFolders() []string {
	data, _ := os.ReadFile(filepath.Join(d.temp, pagesFile)) // without the file, each change causes a build
	return strings.FieldsFunc(string(data), func(r rune) bool { return r == '\n' })
}

// isOnlyServed reports whether an embedded file is in one of folders, and the Go code does not seem to read it too.
func (s *sources) isOnlyServed(name string, folders []string) bool {
	i := slices.IndexFunc(folders, func(folder string) bool { return isBelow(name, folder) })
	if i < 0 || path.Ext(name) == ".go" {
		return false
	}
	for ; name != folders[i]; name = filepath.Dir(name) {
		for _, f := range s.cache {
			if slices.ContainsFunc(f.literals, func(literal string) bool { return mayName(literal, filepath.ToSlash(name)) }) {
				return false
			}
		}
	}
	return true
}

func isBelow(name, folder string) bool {
	return strings.HasPrefix(name, folder+string(filepath.Separator))
}

var verbsAsGlobs = strings.NewReplacer("%s", "*", "%d", "*", "%v", "*", "%02d", "*", "%03d", "*")

// mayName reports whether a string such as "page/levels/%d.json" matches the end of a path.
func mayName(literal, name string) bool {
	pattern := strings.TrimSuffix(verbsAsGlobs.Replace(literal), "/")
	parts := strings.Split(name, "/")
	first := len(parts) - 1 - strings.Count(pattern, "/")
	isPlainFormat := strings.Contains(pattern, "*") && !strings.ContainsAny(pattern, "./") // such as "%ds"
	if first < 0 || isPlainFormat || strings.Trim(pattern, "*/.-_ ") == "" {
		return false
	}
	matches, _ := path.Match(pattern, path.Join(parts[first:]...)) // most strings are not patterns
	return matches
}
