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
	"regexp"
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
func Ignored(name string) bool { return Hidden(name) || IsNote(name) }

// Hidden reports whether a file or folder is a lock file or hidden.
func Hidden(name string) bool {
	return strings.HasPrefix(name, "~$") || strings.HasPrefix(name, ".") || name == "__MACOSX"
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

var (
	defaultSheet = regexp.MustCompile(`^(Sheet|Tabelle|Feuil|Feuille|Hoja|Foglio|Planilha|Blad|Лист|工作表|シート|시트) ?\d+$`)
	notInNames   = regexp.MustCompile(`[\x00-\x1f<>:"/\\|?*.]`)
)

func stem(book string) string { return strings.TrimSuffix(book, path.Ext(book)) }

// FileName returns the name of the CSV file for a sheet. only is set if the workbook has no other.
func FileName(book, sheet string, only bool) string {
	book, sheet = notInNames.ReplaceAllString(stem(book), "_"), notInNames.ReplaceAllString(Trim(sheet), "_")
	switch {
	case only && defaultSheet.MatchString(sheet):
		return book + ".csv"
	case strings.EqualFold(book, sheet):
		return sheet + ".csv"
	case IsNote(book):
		return "#" + sheet + "." + book + ".csv"
	}
	return sheet + "." + book + ".csv"
}

// Title returns the name that the designer gave to the content of a file: that of its sheet, of its
// workbook if the only sheet has a default name, or of the CSV file. source may be nil.
func Title(name string, source *Source) string {
	switch {
	case source == nil:
		return stem(path.Base(name))
	case name == FileName(source.Book, "Sheet1", true):
		return stem(source.Book)
	}
	return Trim(source.Sheet)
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

// Merge returns base with the tables that changed has. A file replaces its whole table. If the table
// has several files, it replaces the one with the same name and those from the same workbook.
// identify returns the table of a file, and defaults to ByName. Released commands use both forms.
func Merge(base, changed map[string][]byte, identify ...func(name string, data []byte) string) map[string][]byte {
	tableOf := ByName
	if len(identify) > 0 {
		tableOf = identify[0]
	}
	all, parts := map[string][]byte{}, map[string][]string{}
	for name, data := range base {
		table := tableOf(name, data)
		all[name], parts[table] = data, append(parts[table], name)
	}
	for name, data := range changed {
		old, now := parts[tableOf(name, data)], SourceOf(data)
		for _, part := range old {
			was := SourceOf(base[part])
			if len(old) == 1 || strings.EqualFold(part, name) || was != nil && now != nil && strings.EqualFold(was.Book, now.Book) {
				delete(all, part)
			}
		}
	}
	maps.Copy(all, changed)
	maps.DeleteFunc(all, func(name string, _ []byte) bool { return Hidden(name) })
	return all
}

// ByName identifies the table of a file without a schema, for Merge.
func ByName(name string, _ []byte) string { return Fold(TableOf(name)) }

// ReadFS returns the CSV files and workbooks of all folders in fsys, by their base names. A file
// whose name starts with # is usually a note, so it is empty if it is ambiguous or cannot be read.
func ReadFS(fsys fs.FS) (map[string][]byte, error) {
	files, room := map[string][]byte{}, int64(MaxBytes)
	var notes []string
	read := func(name string) error {
		if _, twice := files[path.Base(name)]; twice {
			return InFile(name, Problemf("another folder has a file with this name; rename one", "另一个文件夹中有同名文件；请重命名其中一个"))
		}
		data, err := ReadFile(fsys, name, room)
		files[path.Base(name)], room = data, room-int64(len(data))
		return err
	}
	err := fs.WalkDir(fsys, ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && name != "." && Ignored(d.Name()):
			return fs.SkipDir
		case d.IsDir() || Hidden(d.Name()) || !IsText(name) && !IsWorkbook(name):
			return nil
		case IsNote(d.Name()):
			notes = append(notes, name)
			return nil
		}
		return read(name)
	})
	for _, name := range notes {
		if read(name) != nil {
			files[path.Base(name)] = nil
		}
	}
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
