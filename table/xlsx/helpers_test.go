// SPDX-License-Identifier: MIT

package xlsx_test

import (
	"archive/zip"
	"bytes"
	"io"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/xuri/excelize/v2"

	"github.com/troupe-go/troupe/table"
	"github.com/troupe-go/troupe/table/report"
	"github.com/troupe-go/troupe/table/xlsx"
)

type ItemID int64

type Item struct {
	ID     ItemID `table:"key"`
	Name   string
	Price  int64
	Weight float64       `table:"optional"`
	Since  time.Time     `table:"optional"`
	Wait   time.Duration `table:"optional"`
	Sale   bool          `table:"optional"`
	Part   ItemID        `table:"optional"`
}

type Tables struct{ Items table.Of[ItemID, Item] }

var shanghai = time.FixedZone("CST", 8*60*60)

func (*Tables) Location() *time.Location { return shanghai }

type files = map[string][]byte

// workbook builds a workbook whose sheet Items has a header and the rows 2 and 3.
type workbook struct {
	*excelize.File
	t testing.TB
}

func newWorkbook(t testing.TB) *workbook {
	w := &workbook{excelize.NewFile(), t}
	w.ok(w.SetSheetName("Sheet1", "Items"))
	w.row("A1", "ID", "Name", "Price", "Weight", "Since", "Wait", "Sale", "Part", "#Notes")
	w.row("A2", 1, "Sword", 120)
	w.row("A3", 2, "面包", 5)
	return w
}

func (w *workbook) ok(err error) { require.NoError(w.t, err) }

func (w *workbook) row(cell string, values ...any) { w.ok(w.SetSheetRow("Items", cell, &values)) }

// formatted sets a value with a built-in or a custom number format.
func (w *workbook) formatted(cell string, value, format any) {
	style := new(excelize.Style)
	if code, ok := format.(string); ok {
		style.CustomNumFmt = &code
	} else {
		style.NumFmt = format.(int)
	}
	id, err := w.NewStyle(style)
	w.ok(err)
	w.row(cell, value)
	w.ok(w.SetCellStyle("Items", cell, cell, id))
}

func (w *workbook) bytes() []byte {
	b, err := w.WriteToBuffer()
	w.ok(err)
	return b.Bytes()
}

const sheetPart = "xl/worksheets/sheet1.xml"

// rewrite replaces one part of a workbook by what write produces from its old text.
func rewrite(t testing.TB, book []byte, part string, write func(w io.Writer, old string)) []byte {
	r, err := zip.NewReader(bytes.NewReader(book), int64(len(book)))
	require.NoError(t, err)
	var out bytes.Buffer
	z := zip.NewWriter(&out)
	for _, f := range r.File {
		if f.Name != part {
			require.NoError(t, z.Copy(f))
			continue
		}
		content, err := f.Open()
		require.NoError(t, err)
		old, err := io.ReadAll(content)
		require.NoError(t, err)
		w, err := z.Create(part)
		require.NoError(t, err)
		write(w, string(old))
	}
	require.NoError(t, z.Close())
	return out.Bytes()
}

// withRow returns a workbook whose sheet has more XML at the end of its rows.
func withRow(t testing.TB, xml string) []byte {
	return rewrite(t, newWorkbook(t).bytes(), sheetPart, func(w io.Writer, old string) {
		io.WriteString(w, strings.Replace(old, "</sheetData>", xml+"</sheetData>", 1))
	})
}

func load(in files) (rows []Item, notes []report.Problem, err error) {
	converted, err := xlsx.Convert(in)
	if err != nil {
		return nil, nil, err
	}
	fsys := fstest.MapFS{}
	for name, data := range converted {
		fsys[name] = &fstest.MapFile{Data: data}
	}
	tables, err := table.Load[Tables](fsys)
	if err != nil {
		return nil, nil, err
	}
	for _, row := range tables.Items.All() {
		rows = append(rows, row)
	}
	r, err := table.Check[Tables](fsys, nil)
	return rows, r.Notes, err
}

// requireProblems compares each problem with the start of its text, including the place.
func requireProblems(t *testing.T, err error, want ...string) {
	t.Helper()
	var problems report.Errors
	require.ErrorAs(t, err, &problems)
	require.Len(t, problems, len(want), "%v", err)
	for i, p := range problems {
		require.True(t, strings.HasPrefix(p.String(), want[i]), "got  %s\nwant %s", p, want[i])
		require.NotEmpty(t, p.Chinese)
		require.NotContains(t, p.Text+p.Chinese, "%!")
	}
}
