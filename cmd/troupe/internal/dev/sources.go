// SPDX-License-Identifier: MIT

package dev

import (
	"hash/crc32"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/troupe-go/troupe/cmd/troupe/internal/lock"
)

// sourceTypes are the inputs of the build and of usual generators.
var sourceTypes = []string{".go", ".mod", ".sum", ".work", ".proto", ".ts", ".tsx"}

// compiledTypes are the files that the go command reads in the folder of a package.
var compiledTypes = []string{
	".go", ".s", ".sx", ".c", ".cc", ".cpp", ".cxx", ".m", ".h", ".hh", ".hpp", ".hxx", ".f", ".for", ".f90", ".swig", ".swigcxx", ".syso", ".pgo",
}

// sources finds the files that a server is built from. It ignores all others, because the server
// writes files too.
type sources struct {
	dir    string
	listed []string // the folders of the build's packages, and its module files; also outside of dir
	cache  map[string]file
}

type file struct {
	modified time.Time
	size     int64
	sum      uint64
	goFile
}

// A snapshot has the hashes of files. A generator that writes the same bytes again does not change it.
type snapshot map[string]fileState

type fileState struct {
	sum, outline uint64
	embedders    int // the number of go:embed patterns that match the file
}

// hashOf is never 0. It uses two checksums that CPUs accelerate, because a program has tens of megabytes.
func hashOf(data []byte) uint64 {
	return uint64(crc32.ChecksumIEEE(data))<<32 | uint64(crc32.Checksum(data, crc32.MakeTable(crc32.Castagnoli))) | 1
}

// changedFiles returns the sorted names of the files that were edited, created or deleted.
func changedFiles(before, after snapshot) []string {
	var names []string
	for name, state := range after {
		if before[name] != state {
			names = append(names, name)
		}
	}
	for name := range before {
		if _, exists := after[name]; !exists {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// scan omits files that it cannot read. An editor may be replacing them, and the build reports the rest.
func (s *sources) scan() snapshot {
	c := scanner{dir: s.dir, old: s.cache, files: map[string]file{}, embedders: map[string]int{}}
	c.addTree(s.dir)
	for _, name := range s.listed {
		c.add(name)
		for _, entry := range entriesOf(name) {
			if base := entry.Name(); !isIgnored(base) && slices.Contains(compiledTypes, strings.ToLower(path.Ext(base))) {
				c.add(filepath.Join(name, base))
			}
		}
	}
	s.cache = c.files
	found := make(snapshot, len(c.files))
	for name, f := range c.files {
		found[name] = fileState{f.sum, f.outline, c.embedders[name]}
	}
	return found
}

func entriesOf(dir string) []fs.DirEntry {
	entries, _ := os.ReadDir(dir) // see scan
	return entries
}

// temporarySuffixes end the names that editors use during an atomic save, and for backups.
var temporarySuffixes = []string{"~", ".swp", ".swo", ".swx", ".tmp", ".crswap", ".kate-swp", "___jb_tmp___", "___jb_old___"}

// isTemporary reports whether a name is that of an editor's backup, lock or swap file.
func isTemporary(base string) bool {
	isOfEmacs := base[0] == '#' && strings.HasSuffix(base, "#") || strings.HasPrefix(base, ".#")
	isVimProbe := base == "4913"
	return isOfEmacs || isVimProbe || slices.ContainsFunc(temporarySuffixes, func(suffix string) bool { return strings.HasSuffix(base, suffix) })
}

func isLockFile(name string) bool { return filepath.Base(name) == lock.FileName }

func isIgnored(base string) bool {
	return base[0] == '.' || isTemporary(base) || strings.HasSuffix(base, "_test.go")
}

// scanner holds the state of one scan.
type scanner struct {
	dir        string
	old, files map[string]file
	embedders  map[string]int
}

// addTree adds the sources below dir, because a generator may read those that the build does not.
func (c scanner) addTree(dir string) {
	for _, entry := range entriesOf(dir) {
		switch base := entry.Name(); {
		case isIgnored(base) || base == "node_modules" || base == "vendor":
		case entry.IsDir():
			c.addTree(filepath.Join(dir, base))
		case slices.Contains(sourceTypes, path.Ext(base)), isLockFile(base):
			c.add(filepath.Join(dir, base))
		}
	}
}

// addEmbedded adds the files that a go:embed pattern matches in the folder of a package.
func (c scanner) addEmbedded(dir, pattern string) {
	pattern, all := strings.CutPrefix(pattern, "all:")
	matches, _ := fs.Glob(os.DirFS(dir), pattern) // the build reports a bad pattern
	for _, match := range matches {
		c.addEmbeddedTree(filepath.Join(dir, match), all)
	}
}

func (c scanner) addEmbeddedTree(name string, all bool) {
	if base := filepath.Base(name); isTemporary(base) || base == ".git" {
		return
	}
	c.add(name)
	if _, isFile := c.files[name]; isFile {
		c.embedders[name]++
		return
	}
	for _, entry := range entriesOf(name) {
		base := entry.Name()
		if entry.Type()&fs.ModeSymlink == 0 && (all || base[0] != '.' && base[0] != '_') {
			c.addEmbeddedTree(filepath.Join(name, base), all)
		}
	}
}

// add adds a regular file, and the files that it embeds.
func (c scanner) add(name string) {
	if _, known := c.files[name]; known {
		return
	}
	info, err := os.Stat(name)
	if err != nil || !info.Mode().IsRegular() {
		return
	}
	f := c.old[name]
	// Some file systems keep times in whole seconds.
	if !f.modified.Equal(info.ModTime()) || f.size != info.Size() || time.Since(f.modified).Abs() < 2*time.Second {
		data, err := os.ReadFile(name)
		if err != nil {
			return
		}
		if sum := hashOf(data); sum != f.sum {
			f = file{sum: sum, goFile: c.readGo(name, data)}
		}
		f.modified, f.size = info.ModTime(), info.Size()
	}
	c.files[name] = f
	for _, pattern := range f.embeds {
		c.addEmbedded(filepath.Dir(name), pattern)
	}
}

// readGo parses only the game's own files, which its generators read.
func (c scanner) readGo(name string, data []byte) (f goFile) {
	if path.Ext(name) != ".go" {
		return f
	}
	f.readDirectives(data)
	if isBelow(name, c.dir) {
		f.parse(data)
	}
	return f
}
