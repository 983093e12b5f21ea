// SPDX-License-Identifier: MIT

// Package xlsx converts Excel workbooks to the CSV files that package table reads. It is a module
// of its own, so that a server links its dependencies only if it accepts uploaded workbooks:
//
//	tables, err := table.Join[Tables](node, embedded, table.Workbooks(xlsx.Convert))
//
// The command troupe tables export writes the same files, to be committed and embedded.
//
// The CSV has the raw value of each cell, not its display format, and the saved result of each
// formula. It keeps the names of the workbook and the sheet, and the row numbers, so errors name the
// original cell. Text that a spreadsheet would evaluate or convert gets a leading apostrophe, which
// package table removes.
package xlsx

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/xuri/excelize/v2"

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
func Convert(files map[string][]byte) (map[string][]byte, error) {
	converted := map[string][]byte{}
	var books []string
	for _, name := range slices.Sorted(maps.Keys(files)) {
		switch source := tablefile.SourceOf(files[name]); {
		case tablefile.Ignored(path.Base(name)), source != nil && tablefile.IsWorkbook(source.Book) && files[source.Book] != nil:
		case tablefile.IsWorkbook(name):
			books = append(books, name)
		default:
			converted[name] = files[name]
		}
	}
	var problems report.Errors
	room := tablefile.MaxBytes
	for _, name := range books {
		b := &book{name: path.Base(name), room: room}
		sheets, err := b.convert(files[name])
		if err != nil {
			problems = append(problems, b.explain(err))
			continue
		}
		room = b.room
		for _, s := range sheets {
			file := fileName(b.name, s.name, len(sheets) == 1)
			if _, twice := converted[file]; twice {
				p := tablefile.Problemf("the sheet would replace the file %s; remove or rename one", "该工作表会覆盖文件 %s；请删除或重命名其中一个", file)
				p.File, p.Sheet = b.name, s.name
				problems = append(problems, *p)
			}
			converted[file] = s.csv
		}
	}
	if len(problems) > 0 {
		return nil, problems[:min(len(problems), report.MaxProblems)]
	}
	return converted, nil
}

var (
	defaultSheet = regexp.MustCompile(`^(Sheet|Tabelle|Feuil|Feuille|Hoja|Foglio|Planilha|Blad|Лист|工作表|シート|시트) ?\d+$`)
	notInNames   = regexp.MustCompile(`[\x00-\x1f<>:"/\\|?*.]`)
)

func fileName(book, sheet string, only bool) string {
	book = notInNames.ReplaceAllString(strings.TrimSuffix(book, path.Ext(book)), "_")
	sheet = notInNames.ReplaceAllString(tablefile.Trim(sheet), "_")
	switch {
	case only && defaultSheet.MatchString(sheet):
		return book + ".csv"
	case strings.EqualFold(book, sheet):
		return sheet + ".csv"
	}
	return sheet + "." + book + ".csv"
}

// book holds the state of one workbook's conversion.
type book struct {
	name  string
	sheet string // the sheet that is being read, for errors
	room  int    // the bytes of CSV that may still be written
	cells int    // counted against MaxCells

	*archive
	file     *excelize.File
	kinds    map[int]cellKind // of numbers, by style
	date1904 bool
	// zeroIsStale is set if the writing program asks for a recalculation, and no formula so far has
	// another result than 0. Some libraries save 0 as the result of every formula.
	zeroIsStale bool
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
	defer func() {
		if v := recover(); v != nil { // excelize trusts some indexes in a file
			sheets, err = nil, fmt.Errorf("%v", v)
		}
	}()
	if b.archive, err = openArchive(data); err != nil {
		return nil, err
	}
	// With equal limits, excelize writes no temporary files.
	b.file, err = excelize.OpenReader(bytes.NewReader(data), excelize.Options{
		RawCellValue: true, UnzipSizeLimit: MaxUnpackedBytes, UnzipXMLSizeLimit: MaxUnpackedBytes,
	})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, b.file.Close()) }()
	if err := b.readSettings(); err != nil {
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

func (b *book) readSettings() error {
	workbook, err := b.file.GetWorkbookProps()
	if err != nil {
		return err
	}
	calculation, err := b.file.GetCalcProps()
	b.date1904 = workbook.Date1904 != nil && *workbook.Date1904
	b.zeroIsStale = calculation.FullCalcOnLoad != nil && *calculation.FullCalcOnLoad
	b.kinds = map[int]cellKind{}
	return err
}

// convertSheet returns nil for a sheet without values.
func (b *book) convertSheet(s sheetPart) ([]byte, error) {
	layout, err := b.scanSheet(s.part)
	if err != nil || len(layout.rows) == 0 {
		return nil, err
	}
	values, err := b.file.Rows(s.name)
	if err != nil {
		return nil, err
	}
	grouped := map[int]bool{}
	for _, row := range layout.rows {
		for column, kind := range row.kinds {
			if kind == cellGrouped {
				grouped[column] = true
			}
		}
	}
	var columns []string
	for _, column := range slices.Sorted(maps.Keys(grouped)) {
		columns = append(columns, tablefile.ColumnName(column))
	}
	w := tablefile.NewWriter(tablefile.Source{Book: b.name, Sheet: s.name, Hidden: layout.hidden, Grouped: strings.Join(columns, " ")})
	number, empty := 0, true
	for _, row := range layout.rows {
		var raw []string
		for ; number < row.number && values.Next(); number++ {
			if raw, err = values.Columns(excelize.Options{RawCellValue: true}); err != nil {
				return nil, err
			}
		}
		if number < row.number {
			return nil, errors.Join(fmt.Errorf("row %d cannot be read", row.number), values.Error())
		}
		if cells := layout.markMerged(row.number, b.formatRow(row.kinds, raw)); len(cells) > 0 {
			w.WriteRow(row.number, cells)
			empty = false
		}
		if w.Len() > b.room {
			return nil, report.Errors{*tablefile.TooLarge()}
		}
	}
	if err := values.Close(); err != nil || empty {
		return nil, err
	}
	b.room -= w.Len()
	return w.Bytes(), nil
}
