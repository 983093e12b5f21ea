// SPDX-License-Identifier: MIT

// Package tablefile reads and writes the files of game tables: folders, text encodings, CSV, and
// the canonical CSV into which workbooks are exported. It knows nothing about a game's schema.
package tablefile

import (
	"bytes"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"path"
	"strconv"
	"strings"
	"unicode"

	"github.com/troupe-go/troupe/internal/typed"
	"github.com/troupe-go/troupe/table/report"
)

// Limits of the files of one version.
const (
	MaxBytes   = 128 << 20 // all files together
	MaxRows    = 1 << 20   // per table, without blank rows
	MaxColumns = 1 << 14
	MaxCell    = 128 << 10 // bytes; a spreadsheet cell has at most 32,767 characters
)

// Problemf returns a problem without a place. Both formats take the same arguments.
func Problemf(english, chinese string, args ...any) *report.Problem {
	return &report.Problem{Text: fmt.Sprintf(english, args...), Chinese: fmt.Sprintf(chinese, args...)}
}

// InFile returns the error for one problem of a whole file.
func InFile(name string, p *report.Problem) report.Errors {
	p.File = name
	return report.Errors{*p}
}

// TooLarge returns the problem of files beyond MaxBytes.
func TooLarge() *report.Problem {
	return Problemf("the tables are larger than the limit of %d MiB", "表格总大小超过 %d MiB 的上限", MaxBytes>>20)
}

// TooManyRows returns the problem of a table beyond MaxRows.
func TooManyRows() *report.Problem {
	return Problemf("the table has more rows than the limit of %d", "表格行数超过 %d 行的上限", MaxRows)
}

// Placeholder returns a problem if data is empty or a Git LFS pointer, and otherwise nil.
func Placeholder(data []byte) *report.Problem {
	switch {
	case len(data) == 0:
		return Problemf("the file is empty; save it again", "文件为空；请重新保存")
	case bytes.HasPrefix(data, []byte("version https://git-lfs")):
		return Problemf("the file is a Git LFS pointer; run git lfs pull", "文件只是 Git LFS 指针；请运行 git lfs pull")
	}
	return nil
}

// Ignored reports whether a file or folder is a note, a lock file, or hidden.
func Ignored(name string) bool {
	return strings.HasPrefix(name, "~$") || strings.HasPrefix(name, ".") || IsNote(name) || name == "__MACOSX"
}

// Ext returns the extension of a file name in lower case.
func Ext(name string) string { return strings.ToLower(path.Ext(name)) }

// IsText reports whether the name is that of a CSV file.
func IsText(name string) bool {
	ext := Ext(name)
	return ext == ".csv" || ext == ".tsv" || ext == ".txt"
}

// IsWorkbook reports whether the name is that of a spreadsheet, in any format.
func IsWorkbook(name string) bool {
	switch Ext(name) {
	case ".xlsx", ".xlsm", ".xls", ".xlsb", ".ods", ".et", ".numbers":
		return true
	}
	return false
}

// TableOf returns the table that a CSV file belongs to: its name up to the first dot.
func TableOf(name string) string {
	table, _, _ := strings.Cut(path.Base(name), ".")
	return table
}

// Fold returns the form in which names are compared: without case, width, spaces, _ and -.
func Fold(name string) string {
	return strings.Map(func(r rune) rune {
		if r == ' ' || r == '_' || r == '-' || unicode.Is(unicode.Cf, r) {
			return -1
		}
		return unicode.ToLower(r)
	}, typed.Narrow(name))
}

// Merge returns base with the tables that changed has. A file replaces its whole table, or if the
// table has several files, the one with the same name.
func Merge(base, changed map[string][]byte) map[string][]byte {
	all, parts := map[string][]byte{}, map[string][]string{}
	for name, data := range base {
		table := Fold(TableOf(name))
		all[name], parts[table] = data, append(parts[table], name)
	}
	for name := range changed {
		old := parts[Fold(TableOf(name))]
		for _, part := range old {
			if len(old) == 1 || strings.EqualFold(part, name) {
				delete(all, part)
			}
		}
	}
	maps.Copy(all, changed)
	maps.DeleteFunc(all, func(name string, _ []byte) bool { return Ignored(name) })
	return all
}

// ReadFS returns the CSV files and workbooks of all folders in fsys, by their base names.
func ReadFS(fsys fs.FS) (map[string][]byte, error) {
	files, room := map[string][]byte{}, int64(MaxBytes)
	err := fs.WalkDir(fsys, ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && name != "." && Ignored(d.Name()):
			return fs.SkipDir
		case d.IsDir() || Ignored(d.Name()) || !IsText(name) && !IsWorkbook(name):
			return nil
		}
		if _, twice := files[d.Name()]; twice {
			return InFile(name, Problemf("another folder has a file with this name; rename one", "另一个文件夹中有同名文件；请重命名其中一个"))
		}
		data, err := ReadFile(fsys, name, room)
		files[d.Name()], room = data, room-int64(len(data))
		return err
	})
	return files, err
}

// ReadFile reads a file, and refuses one of more than limit bytes before reading it.
func ReadFile(fsys fs.FS, name string, limit int64) ([]byte, error) {
	f, err := fsys.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return nil, err
	}
	if info.Size() > limit {
		return nil, InFile(name, TooLarge())
	}
	data := make([]byte, info.Size())
	if _, err := io.ReadFull(f, data); err != nil {
		return nil, fmt.Errorf("read %s: %w", name, err)
	}
	return data, nil
}

// CellName returns a name such as F12. Columns count from 0, and rows from 1.
func CellName(column, row int) string {
	name := strconv.Itoa(row)
	for n := column + 1; n > 0; n = (n - 1) / 26 {
		name = string(rune('A'+(n-1)%26)) + name
	}
	return name
}
