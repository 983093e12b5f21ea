// SPDX-License-Identifier: MIT

// Package xlsx converts Excel workbooks to the CSV files that package table reads. A server needs
// it only to accept uploaded workbooks:
//
//	cfg.Parts = append(cfg.Parts, table.Part[Tables](embedded, table.Workbooks(xlsx.Convert)))
//
// [Convert] is the only function. For the files that a game commits and embeds, prefer the command
// "troupe tables export", which writes the same CSV.
//
// The CSV has the raw value of each cell, not its display format, and the saved result of each
// formula. It keeps the names of the workbook and the sheet, and the row numbers, so errors name the
// original cell. Text that a spreadsheet would evaluate or convert gets a leading apostrophe, which
// package table removes.
package xlsx

import (
	"errors"
	"maps"
	"path"
	"slices"

	"github.com/troupe-go/troupe/internal/tablefile"
	"github.com/troupe-go/troupe/table/report"
)

// Limits of one workbook. The CSV of all workbooks together is limited by table.MaxBytes.
const (
	MaxBytes         = 32 << 20
	MaxUnpackedBytes = 128 << 20
	// MaxCells counts each row from column A to its last value.
	MaxCells = 16 << 20
)

// Convert returns files with each workbook replaced by one CSV file per sheet. Other files are
// returned as they are, except for lock files and earlier exports of the same workbooks. Empty
// sheets and sheets whose names start with # are left out. The error is a [report.Errors].
//
// The sheet Items becomes Items.csv if the workbook is items.xlsx, and Items.game.csv if it is
// game.xlsx. A workbook's only sheet takes the workbook's name if it has a default name like Sheet1.
//
// A workbook whose name starts with # is a note, unless a schema names it. The names of its files
// start with # too. If it cannot be read, it becomes one such file that has the cause.
func Convert(files map[string][]byte) (map[string][]byte, error) {
	converted := map[string][]byte{}
	var books, notes []string
	for _, name := range slices.Sorted(maps.Keys(files)) {
		switch source := tablefile.SourceOf(files[name]); {
		case tablefile.Hidden(path.Base(name)), source != nil && tablefile.IsWorkbook(source.Book) && files[source.Book] != nil:
		case !tablefile.IsWorkbook(name):
			converted[name] = files[name]
		case tablefile.IsNote(path.Base(name)):
			notes = append(notes, name)
		default:
			books = append(books, name)
		}
	}
	var problems report.Errors
	room := tablefile.MaxBytes
	for i, name := range slices.Concat(books, notes) {
		b := &book{name: path.Base(name), room: room}
		sheets, err := b.convert(files[name])
		if err == nil {
			err = b.addFiles(converted, sheets)
		}
		switch {
		case err == nil:
			room = b.room
		case i < len(books):
			problems = append(problems, b.explain(err))
		default:
			converted[tablefile.FileName(b.name, "Sheet1", true)] = tablefile.NewWriter(tablefile.Source{Book: b.name, Sheet: b.sheet, Problem: b.explain(err).Text}).Bytes()
		}
	}
	if len(problems) > 0 {
		return nil, problems[:min(len(problems), report.MaxProblems)]
	}
	return converted, nil
}

func (b *book) addFiles(files map[string][]byte, sheets []convertedSheet) error {
	for _, s := range sheets {
		file := tablefile.FileName(b.name, s.name, len(sheets) == 1)
		if _, twice := files[file]; twice {
			b.sheet = s.name
			return refuse("the sheet would replace the file %s; remove or rename one", "该工作表会覆盖文件 %s；请删除或重命名其中一个", file)
		}
		files[file] = s.csv
	}
	return nil
}

// book holds the state of one workbook's conversion.
type book struct {
	name  string
	sheet string // the sheet that is being read, for errors
	room  int    // the bytes of CSV that may still be written
	cells int    // counted against MaxCells

	*archive
	formats    []numberFormat // by style
	strings    []byte         // all shared strings
	stringEnds []int32        // 0, and the end of each
}

type convertedSheet struct {
	name string
	csv  []byte
}

// refuse returns the error for a problem whose place explain adds.
func refuse(english, chinese string, args ...any) error {
	return report.Errors{*tablefile.Problemf(english, chinese, args...)}
}

func (b *book) explain(err error) report.Problem {
	p := *tablefile.Problemf("the workbook is damaged (%.200s); save it again", "工作簿已损坏（%.200s）；请重新保存", err.Error())
	if known := report.Errors(nil); errors.As(err, &known) {
		p = known[0]
	}
	p.File, p.Sheet = b.name, b.sheet
	return p
}

func (b *book) convert(data []byte) (sheets []convertedSheet, err error) {
	if b.archive, err = openArchive(data); err != nil {
		return nil, err
	}
	if err := b.readStyles(); err != nil {
		return nil, err
	}
	if err := b.readStrings(); err != nil {
		return nil, err
	}
	for _, s := range b.sheets {
		if tablefile.IsNote(s.name) {
			continue
		}
		b.sheet = s.name
		csv, err := b.convertSheet(s)
		if err != nil {
			return nil, err
		}
		if csv != nil {
			sheets = append(sheets, convertedSheet{s.name, csv})
		}
	}
	if b.sheet = ""; len(sheets) == 0 && !slices.ContainsFunc(b.sheets, func(s sheetPart) bool { return tablefile.IsNote(s.name) }) {
		return nil, refuse("all sheets of the workbook are empty", "工作簿中所有工作表都是空的")
	}
	return sheets, nil
}
