// SPDX-License-Identifier: MIT

// Package chartfile finds and reads the files in a folder of charts.
package chartfile

import (
	"fmt"
	"io"
	"io/fs"
	"path"
	"strings"
)

// maxDepth limits the depth of folders, which ends a loop of symbolic links.
const maxDepth = 16

// Walk calls visit with the path of each file, in lexical order. It follows links, which a Kubernetes
// ConfigMap consists of. It skips hidden files and folders, and those of archivers and editors.
// folder may be nil.
func Walk(folder fs.FS, visit func(file string)) error {
	if folder == nil {
		return nil
	}
	return walk(folder, ".", 0, visit)
}

func walk(folder fs.FS, dir string, depth int, visit func(file string)) error {
	if depth > maxDepth {
		return fmt.Errorf("%s: more than %d nested folders; check for a symbolic link loop", dir, maxDepth)
	}
	entries, err := fs.ReadDir(folder, dir)
	if err != nil {
		return err
	}
	for _, entry := range entries {
		name := entry.Name()
		if strings.HasPrefix(name, ".") || strings.HasPrefix(name, "~") || name == "__MACOSX" || name == "lost+found" {
			continue
		}
		file, isDir := path.Join(dir, name), entry.IsDir()
		if entry.Type()&fs.ModeSymlink != 0 {
			info, err := fs.Stat(folder, file)
			isDir = err == nil && info.IsDir() // Read reports a broken link
		}
		if !isDir {
			visit(file)
		} else if err := walk(folder, file, depth+1, visit); err != nil {
			return err
		}
	}
	return nil
}

// IsTry reports whether a file is a chart test.
func IsTry(file string) bool { return strings.HasSuffix(strings.ToLower(file), ".try.json") }

// Read returns a regular file of at most limit bytes. It does not read a larger one.
func Read(folder fs.FS, file string, limit int64) ([]byte, error) {
	info, err := fs.Stat(folder, file)
	switch {
	case err != nil:
		return nil, err
	case !info.Mode().IsRegular():
		return nil, fmt.Errorf("%s is not a regular file", file)
	case info.Size() > limit:
		return nil, fmt.Errorf("%s has %d bytes, but the limit is %d", file, info.Size(), limit)
	}
	f, err := folder.Open(file)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return io.ReadAll(io.LimitReader(f, limit+1)) // if it has grown since, the parser refuses it
}
