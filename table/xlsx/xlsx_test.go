// SPDX-License-Identifier: MIT

package xlsx_test

import (
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/xuri/excelize/v2"

	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/table"
	"github.com/troupe-go/troupe/table/xlsx"
)

// mistake is something that real workbooks contain.
type mistake struct {
	name  string
	build func(w *workbook)
	// sword changes the expected first row. problems have no prefix "game.xlsx, ".
	sword    func(want *Item)
	problems []string
	note     string
	// resaved replaces problems after a spreadsheet program has calculated the formulas.
	resaved []string
}

var mistakes = []mistake{
	{name: "display formats", build: func(w *workbook) {
		w.formatted("C2", 1_000_000, 3)
		w.formatted("D2", 0.125, 9)
		w.row("G2", true)
	}, sword: func(i *Item) { i.Price, i.Weight, i.Sale = 1_000_000, 0.125, true }},
	{name: "rounded by the format", build: func(w *workbook) {
		w.formatted("D2", 1.5, `[Red]0 "days";\-0\ \h`)
	}, sword: func(i *Item) { i.Weight = 1.5 }},
	{name: "formula noise", build: func(w *workbook) {
		w.ok(w.SetCellDefault("Items", "C2", "95040.000000000015"))
		w.ok(w.SetCellDefault("Items", "D2", "0.30000000000000004"))
	}, sword: func(i *Item) { i.Price, i.Weight = 95040, 0.3 }},
	{
		name: "real fraction", build: func(w *workbook) { w.formatted("C2", 1.234, 1) },
		problems: []string{`Items!C2 (Price): "1.234" is not a whole number`},
	},
	{
		name: "long id", build: func(w *workbook) {
			w.row("B4", "Axe", 1)
			w.ok(w.SetCellDefault("Items", "A4", "1.23456789012346E+18"))
			w.ok(w.SetCellDefault("Items", "B2", "1234567890123456789"))
		},
		problems: []string{"Items!B2 (Name): 1.23456789012346E+18 may have lost", "Items!A4 (ID): 1.23456789012346E+18 may have lost its last digits; format the column as text"},
	},
	{
		name: "long id as text", build: func(w *workbook) { w.row("A2", "1234567890123456789") },
		sword: func(i *Item) { i.ID = 1234567890123456789 },
	},
	{
		name: "error values", build: func(w *workbook) { w.row("B2", "#N/A"); w.row("A4", "#REF!", "Axe", 1); w.row("I3", "#REF!") },
		problems: []string{"Items!B2 (Name): the cell has the error #N/A", "Items!A4 (ID): the cell has the error #REF!"},
	},
	{
		name: "formulas", build: func(w *workbook) {
			for cell, formula := range map[string]string{"C2": "2*60", "D3": "1/0", "E3": `IF(TRUE,"",1)`, "I2": "NA()"} {
				w.ok(w.SetCellValue("Items", cell, nil))
				w.ok(w.SetCellFormula("Items", cell, formula))
			}
		},
		problems: []string{"Items!C2 (Price): the formula has no saved result", "Items!D3 (Weight): the formula has no", "Items!E3 (Since): the formula has no"},
		resaved:  []string{"Items!D3 (Weight): the cell has the error #DIV/0!"},
	},
	{name: "dates", build: func(w *workbook) {
		w.formatted("E2", 46082.208333333336, 22)
		w.formatted("F2", 1.5, "[h]:mm:ss")
	}, sword: func(i *Item) { i.Since, i.Wait = time.Date(2026, 3, 1, 5, 0, 0, 0, shanghai), 36*time.Hour }},
	{name: "dates since 1904", build: func(w *workbook) {
		w.ok(w.SetWorkbookProps(&excelize.WorkbookPropsOptions{Date1904: new(true)}))
		w.formatted("E2", 46082.20833-1462, `yyyy"年"m"月"d"日"`)
	}, sword: func(i *Item) { i.Since = time.Date(2026, 3, 1, 5, 0, 0, 0, shanghai) }},
	{
		name: "1-2 became a date", build: func(w *workbook) {
			w.formatted("B2", 46024, 16)
			w.formatted("C2", 46024, 58)
			w.formatted("B3", 0.0625, 20)
		},
		problems: []string{"Items!B2 (Name): the cell is formatted as a date or time (2026-01-02)", "Items!C2 (Price): the cell is formatted as a date", "Items!B3 (Name): the cell is formatted as a date or time (1:30:00)"},
	},
	{name: "text like a date", build: func(w *workbook) { w.row("B2", "2026-01-02") }, sword: func(i *Item) { i.Name = "2026-01-02" }},
	{name: "text like a formula", build: func(w *workbook) { w.row("B2", `=SUM(1;2)&"x"`) }, sword: func(i *Item) { i.Name = `=SUM(1;2)&"x"` }},
	{
		name: "merged cells", build: func(w *workbook) {
			w.row("D2", 1)
			w.ok(w.MergeCell("Items", "D2", "D3"))
			w.ok(w.MergeCell("Items", "I2", "I3"))
		},
		problems: []string{"Items!D3 (Weight): the cells D2:D3 are merged"},
	},
	{name: "merged title", build: func(w *workbook) {
		w.ok(w.InsertRows("Items", 1, 2))
		w.row("A1", "Prices")
		w.ok(w.MergeCell("Items", "A1", "F1"))
	}, note: "rows above the column names were skipped: 1"},
	{name: "hidden rows", build: func(w *workbook) {
		w.ok(w.SetRowVisible("Items", 2, false))
		w.ok(w.SetColVisible("Items", "C", false))
	}, note: "hidden or filtered rows count like all others: 1"},
	{
		name: "reference to a note", build: func(w *workbook) { w.row("A9", "#3", "Axe", 1); w.row("H2", 3) },
		problems: []string{"Items!H2 (Part): row 3 of Items is left out by the # at game.xlsx, Items!A9"},
	},
	{name: "gap and stray space", build: func(w *workbook) { w.ok(w.InsertRows("Items", 3, 500)); w.row("K900", " ") }},
	{name: "spaces", build: func(w *workbook) {
		w.row("B1", "\u00a0name ", "Price\u3000")
		w.row("B2", " Sword\n", "\u3000120\u00a0")
	}, sword: func(i *Item) { i.Name = " Sword\n" }},
	{
		name: "twice", build: func(w *workbook) { w.row("A7", 1, "Axe", 1); w.row("J1", "price") },
		problems: []string{"Items!J1 (price): the column is also at C1", "Items!A7 (ID): the key 1 is also at game.xlsx, Items!A2"},
	},
	{
		name: "misspelled column", build: func(w *workbook) { w.row("C1", "Prize") },
		problems: []string{"Items!C1 (Prize): Items has no such column; did you mean Price?"},
	},
	{
		name: "misspelled sheet", build: func(w *workbook) { w.ok(w.SetSheetName("Items", "Item")) },
		problems: []string{`Item: the game has no table "Item"; did you mean Items?`},
	},
	{name: "empty is not zero", build: func(w *workbook) { w.row("C3", nil) }, problems: []string{"Items!C3 (Price): the cell is empty"}},
	{name: "instructions", build: func(w *workbook) {
		w.NewSheet("Read me")
		w.ok(w.SetCellValue("Read me", "A1", "Ask before you change a price."))
	}, note: "the sheet is not a table of the game and was skipped"},
	{name: "unknown table", build: func(w *workbook) {
		w.NewSheet("Weapons")
		w.ok(w.SetCellValue("Weapons", "A1", "ID"))
	}, problems: []string{`Weapons: the game has no table "Weapons"; if it is a note`}},
	{name: "other sheets", build: func(w *workbook) {
		w.NewSheet("#Scratch")
		w.NewSheet("Sheet3")
		w.ok(w.SetCellFormula("#Scratch", "A1", "1/0"))
		w.ok(w.SetCellRichText("Items", "B2", []excelize.RichTextRun{{Text: "Sw", Font: &excelize.Font{Bold: true}}, {Text: "ord"}}))
	}},
}

func (m mistake) workbook(t *testing.T) []byte {
	w := newWorkbook(t)
	m.build(w)
	return w.bytes()
}

func (m mistake) verify(t *testing.T, book []byte) {
	rows, notes, err := load(files{"game.xlsx": book, "~$game.xlsx": []byte("lock"), "._game.xlsx": []byte("fork")})
	if m.problems != nil {
		var want []string
		for _, p := range m.problems {
			want = append(want, "game.xlsx, "+p)
		}
		requireProblems(t, err, want...)
		return
	}
	require.NoError(t, err)
	want := []Item{{ID: 1, Name: "Sword", Price: 120}, {ID: 2, Name: "面包", Price: 5}}
	if m.sword != nil {
		m.sword(&want[0])
	}
	require.Equal(t, want, rows)
	note := ""
	for _, n := range notes {
		note += n.Text
	}
	require.Equal(t, m.note, note)
}

func TestMistakes(t *testing.T) {
	for _, m := range mistakes {
		t.Run(m.name, func(t *testing.T) { m.verify(t, m.workbook(t)) })
	}
}

// libreOffice converts the files of dir, and returns the folder of the results.
func libreOffice(t *testing.T, dir, format string) string {
	testlevel.Long(t, "starts LibreOffice")
	if _, err := exec.LookPath("soffice"); err != nil {
		require.Empty(t, os.Getenv("CI"), "LibreOffice is not installed")
		t.Skip(err)
	}
	inputs, err := filepath.Glob(filepath.Join(dir, "*"))
	require.NoError(t, err)
	out := t.TempDir()
	args := append([]string{"-env:UserInstallation=file://" + t.TempDir(), "--headless", "--convert-to", format, "--outdir", out}, inputs...)
	text, err := exec.CommandContext(t.Context(), "soffice", args...).CombinedOutput()
	require.NoError(t, err, "%s", text)
	return out
}

func TestMistakesSavedByLibreOffice(t *testing.T) {
	dir := t.TempDir()
	for i, m := range mistakes {
		require.NoError(t, os.WriteFile(filepath.Join(dir, strconv.Itoa(i)+".xlsx"), m.workbook(t), 0o644))
	}
	out := libreOffice(t, dir, "xlsx")
	for i, m := range mistakes {
		t.Run(m.name, func(t *testing.T) {
			book, err := os.ReadFile(filepath.Join(out, strconv.Itoa(i)+".xlsx"))
			require.NoError(t, err)
			if m.resaved != nil {
				m.problems = m.resaved
			}
			m.verify(t, book)
		})
	}
}

func TestExportStaysTextInLibreOffice(t *testing.T) {
	w, names := newWorkbook(t), []string{"=1+1", "+1", "-2+3", "@SUM(1)", " =1+1", "007", "1-2", "12345678901234567", `=HYPERLINK("a";"b")`}
	for i, name := range names {
		w.row("A"+strconv.Itoa(i+2), i+1, name, 1)
	}
	exported, err := xlsx.Convert(files{"items.xlsx": w.bytes()})
	require.NoError(t, err)
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "Items.csv"), exported["Items.csv"], 0o644))
	saved, err := os.ReadFile(filepath.Join(libreOffice(t, libreOffice(t, dir, "xlsx"), "csv"), "Items.csv"))
	require.NoError(t, err)
	rows, _, err := load(files{"Items.csv": saved})
	require.NoError(t, err, "%s", saved)
	for i, name := range names {
		require.Equal(t, name, rows[i].Name)
	}
}

func TestCanonicalCSV(t *testing.T) {
	book := withRow(t, `<row r="6"><c><v>-3</v></c><c t="inlineStr"><is><t>=A1</t></is></c><c><v>0.1</v></c></row>`+
		`<row r="1048576"><c t="inlineStr"><is><t xml:space="preserve"> </t></is></c></row>`)
	exported, err := xlsx.Convert(files{"items.xlsx": book, "Zones.csv": []byte("x")})
	require.NoError(t, err)
	require.Equal(t, files{"Zones.csv": []byte("x"), "Items.csv": []byte("\ufeff#troupe:source,items.xlsx,Items\n" +
		"ID,Name,Price,Weight,Since,Wait,Sale,Part,#Notes\n1,Sword,120\n2,面包,5\n#troupe:row,6\n-3,'=A1,0.1\n")}, exported)
}

func TestSeveralBooks(t *testing.T) {
	w := newWorkbook(t)
	a := w.bytes()
	w.row("A3", 3)
	_, _, err := load(files{"a.xlsx": a, "b.xlsx": w.bytes()})
	requireProblems(t, err, "b.xlsx, Items!A2 (ID): the key 1 is also at a.xlsx, Items!A2")

	w.ok(w.SetSheetName("Items", "Sheet1"))
	exported, err := xlsx.Convert(files{"a.xlsx": a, "items.xlsx": w.bytes()})
	require.NoError(t, err)
	require.Equal(t, []string{"Items.a.csv", "items.csv"}, slices.Sorted(maps.Keys(exported)))
}

func TestOtherWriters(t *testing.T) {
	const start = `<row><c><v>3</v></c><c t="inlineStr"><is><t>Axe</t></is></c>`
	rows, _, err := load(files{"items.xlsx": withRow(t, start+`<c><f>1+1</f><v>2</v></c><c/><c t="d"><v>2026-03-01T05:00:00</v></c></row>`)})
	require.NoError(t, err)
	require.Equal(t, Item{ID: 3, Name: "Axe", Price: 2, Since: time.Date(2026, 3, 1, 5, 0, 0, 0, shanghai)}, rows[2])

	_, _, err = load(files{"items.xlsx": withRow(t, start+`<c><f>1+1</f><v></v></c></row>`)})
	requireProblems(t, err, "items.xlsx, Items!C4 (Price): the formula has no saved result")

	w := newWorkbook(t)
	w.ok(w.SetCalcProps(&excelize.CalcPropsOptions{FullCalcOnLoad: new(true)}))
	w.row("C2", 0)
	w.ok(w.SetCellFormula("Items", "C2", "1+1"))
	_, _, err = load(files{"items.xlsx": w.bytes()})
	requireProblems(t, err, "items.xlsx, Items!C2 (Price): the formula has no saved result")

	rows, _, err = load(files{"items.xlsx": repeated(t, w.bytes(), sheetPart, "</sheetData>", start+`<c><f>1+1</f><v>2</v></c></row>`, 1)})
	require.NoError(t, err, "another result shows that the workbook was calculated")
	require.Zero(t, rows[0].Price)
}

func TestBrokenFiles(t *testing.T) {
	book := newWorkbook(t).bytes()
	cut := func(part, at string) []byte {
		return rewrite(t, book, part, func(w io.Writer, old string) { io.WriteString(w, old[:strings.Index(old, at)]) })
	}
	for _, c := range []struct {
		want string
		data []byte
	}{
		{": the file is empty", []byte{}},
		{": the file is incomplete", book[:len(book)/2]},
		{": the file is a Git LFS pointer", []byte("version https://git-lfs.github.com/spec/v1\noid sha256:0\n")},
		{": the file is not in the format .xlsx", []byte("ID,Name\n")},
		{": the workbook has a password or the old format", []byte("\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1")},
		{": the workbook is damaged (xl/sharedStrings.xml cannot be read to its end", cut("xl/sharedStrings.xml", "Sword")},
		{", Items: the workbook is damaged (xl/worksheets/sheet1.xml cannot be read to its end", cut(sheetPart, `<row r="3"`)},
		{", Items: the workbook is damaged (xl/worksheets/sheet1.xml cannot be read to its end", cut(sheetPart, `<worksheet`)},
		{", Items: the workbook is damaged (cell A4: the text \"99\" is missing", withRow(t, `<row><c t="s"><v>99</v></c></row>`)},
		{", Items: the workbook is damaged (the row after row 3", withRow(t, `<row r="2"><c><v>9</v></c></row>`)},
	} {
		_, err := xlsx.Convert(files{"items.xlsx": c.data})
		requireProblems(t, err, "items.xlsx"+c.want)
	}
}

func FuzzSheet(f *testing.F) {
	f.Add(`<row r="5" hidden="1"><c r="A5"><v>3</v></c><c t="s"><v>1</v></c><c s="0"><f>1</f><v>1e3</v></c></row>`, `<mergeCell ref="D2:E5"/>`)
	book := newWorkbook(f).bytes()
	f.Fuzz(func(t *testing.T, rows, after string) {
		_, _, err := load(files{"items.xlsx": rewrite(t, book, sheetPart, func(w io.Writer, old string) {
			io.WriteString(w, strings.Replace(old, "</sheetData>", rows+"</sheetData>"+after, 1))
		})})
		if err != nil {
			require.NotContains(t, err.Error(), "runtime error")
		}
	})
}

func TestListThatBecameOneNumber(t *testing.T) {
	type row struct {
		ID   int `table:"key"`
		Tags []int
	}
	for _, format := range []any{3, "#,##0"} {
		w := &workbook{t: t, File: excelize.NewFile()}
		w.ok(w.SetSheetName("Sheet1", "Items"))
		w.row("A1", "ID", "Tags")
		w.formatted("A2", 1000, format)
		w.formatted("B2", 100200, format)
		converted, err := xlsx.Convert(files{"items.xlsx": w.bytes()})
		require.NoError(t, err)
		_, err = table.Load[struct{ Items table.Of[int, row] }](fstest.MapFS{"Items.csv": {Data: converted["Items.csv"]}})
		require.ErrorContains(t, err, "Items!B2 (Tags): 100200 has a format with thousands separators")
		require.NotContains(t, err.Error(), "A2")
	}
}
