// SPDX-License-Identifier: MIT

// Package content holds the tables that designers edit: monsters, items, the shop and zones. They
// are embedded CSV files, which package table reads and checks. A directory can override them one
// by one, and operators can apply other versions while the game runs.
package content

import (
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing/fstest"

	"github.com/troupe-go/troupe/table"
)

//go:embed tables/*.csv
var embedded embed.FS

// ErrContent means that a table cannot be read, refers to a missing row, or has an invalid value.
var ErrContent = errors.New("content: bad table")

// Content is the current version of the tables in this process. Any goroutine may use it.
type Content struct {
	dir   string
	local atomic.Pointer[version] // the result of the last Reload
	now   atomic.Pointer[Tables]
}

// version is a complete set of CSV files, and their rows.
type version struct {
	files  fs.FS
	tables *Tables
}

// Open loads the tables. If dir is not empty, its CSV and JSON files, and the CSV files of its
// folder tables, replace the embedded tables of the same name.
func Open(dir string) (*Content, error) {
	c := &Content{dir: dir}
	return c, c.Reload()
}

// Tables returns the current version. It ignores a canary.
func (c *Content) Tables() *Tables { return c.now.Load() }

// Use makes t the current version.
func (c *Content) Use(t *Tables) { c.now.Store(t) }

// Reload reads the files again. After an error, the previous tables stay in effect.
func (c *Content) Reload() error {
	v, err := c.read()
	if err != nil {
		return err
	}
	c.local.Store(v)
	c.Use(v.tables)
	return nil
}

func (c *Content) read() (*version, error) {
	files, err := c.CSV()
	if err != nil {
		return nil, err
	}
	return load(files)
}

// CSV reads the files again, and returns all tables as CSV by file name. It does not check them.
func (c *Content) CSV() (map[string][]byte, error) {
	files, err := overrides(c.dir)
	if err != nil {
		return nil, err
	}
	builtIn, err := embedded.ReadDir("tables")
	if err != nil {
		return nil, fmt.Errorf("content: %w", err)
	}
	replaced := map[string]bool{}
	for name := range files {
		replaced[tableOf(name)] = true
	}
	for _, entry := range builtIn {
		if name := entry.Name(); !replaced[tableOf(name)] {
			if files[name], err = embedded.ReadFile("tables/" + name); err != nil {
				return nil, fmt.Errorf("content: %w", err)
			}
		}
	}
	return toCSV(files)
}

// Parse reads and checks a complete set of CSV or JSON files.
func Parse(files map[string][]byte) (*Tables, error) {
	v, err := load(files)
	if err != nil {
		return nil, err
	}
	return v.tables, nil
}

func load(files map[string][]byte) (*version, error) {
	files, err := toCSV(files)
	if err != nil {
		return nil, err
	}
	folder := fstest.MapFS{}
	for name, data := range files {
		folder[name] = &fstest.MapFile{Data: data}
	}
	sheets, err := table.Load[Sheets](folder)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrContent, err)
	}
	return &version{folder, sheets.Tables()}, nil
}

// tableOf returns the name of a file's table in lower case.
func tableOf(file string) string {
	name, _, _ := strings.Cut(strings.ToLower(file), ".")
	return name
}

// overrides returns the table files of dir by name. It includes a file with a misspelled name or
// extension, so that loading reports the file.
func overrides(dir string) (map[string][]byte, error) {
	files := map[string][]byte{}
	if dir == "" {
		return files, nil
	}
	for _, folder := range []string{dir, filepath.Join(dir, "tables")} {
		list, err := os.ReadDir(folder)
		if err != nil && (folder == dir || !errors.Is(err, fs.ErrNotExist)) {
			return nil, fmt.Errorf("content: %w", err)
		}
		for _, entry := range list {
			name := entry.Name()
			ext := strings.ToLower(filepath.Ext(name))
			_, known := jsonHeaders[tableOf(name)]
			switch {
			case strings.ContainsAny(name[:1], ".~#"): // temporary files and notes
			case ext == ".csv", folder == dir && (known || ext == ".json"):
				if _, twice := files[name]; twice {
					return nil, fmt.Errorf("%w: %s is in both %s and %s", ErrContent, name, dir, folder)
				}
				if files[name], err = readFile(filepath.Join(folder, name)); err != nil {
					return nil, err
				}
			}
		}
	}
	return files, nil
}

// maxBytes is the size limit of one file in a directory.
const maxBytes = 8 << 20

// readFile checks the size of a file before it reads the file.
func readFile(path string) ([]byte, error) {
	info, err := os.Stat(path)
	switch {
	case err != nil:
		return nil, fmt.Errorf("content: %w", err)
	case !info.Mode().IsRegular():
		return nil, fmt.Errorf("%w: %s is not a regular file", ErrContent, path)
	case info.Size() > maxBytes:
		return nil, fmt.Errorf("%w: %s has %d bytes, at most %d are allowed", ErrContent, path, info.Size(), maxBytes)
	}
	return os.ReadFile(path)
}
