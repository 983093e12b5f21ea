// SPDX-License-Identifier: MIT

package xlsx_test

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/xuri/excelize/v2"

	"github.com/troupe-go/troupe/table"
)

type valueTables[V any] struct {
	Items table.Of[int, struct {
		ID int `table:"key"`
		V  V   `table:"optional"`
	}]
}

func (valueTables[V]) Location() *time.Location { return time.UTC }

// valueOf returns the value of the row with the key 1.
func valueOf[V any](t *testing.T, book []byte) (string, error) {
	tables, err := table.Load[valueTables[V]](converted(t, files{"items.xlsx": book}))
	if err != nil {
		return "", err
	}
	row, _ := tables.Items.Get(1)
	return fmt.Sprint(row.V), nil
}

type verbatim string

func (v *verbatim) UnmarshalText(b []byte) error { *v = verbatim(b); return nil }

// formatted has what typed text becomes. An empty want is a refusal that names the cell.
var formatted = []struct {
	read   func(*testing.T, []byte) (string, error)
	value  float64
	format any
	want   string
}{
	{valueOf[string], 100200300, 3, ""},
	{valueOf[verbatim], 100200300, "#,##0", ""},
	{valueOf[[]string], 100200, 3, ""},
	{valueOf[[]float64], 100200.5, 4, ""},
	{valueOf[[]int], 100200, "#,##0_);[Red](#,##0)", ""},
	{valueOf[[]int], 100200300, 0, ""},
	{valueOf[string], 0.1, 9, ""},
	{valueOf[int], 1, 9, ""},
	{valueOf[string], 7, "000", ""},
	{valueOf[string], 1.1, 2, ""},
	{valueOf[string], 12000, 11, ""},
	{valueOf[string], 1.5, 12, ""},
	{valueOf[string], 5, `"$"0`, ""},
	{valueOf[string], -5, "0;(0)", ""},
	{valueOf[float64], -0.0625, 46, ""},
	{valueOf[int], -1, 46, ""},
	{valueOf[string], -0.0625, 46, ""},
	{valueOf[time.Duration], 1.5, 20, ""},
	{valueOf[time.Duration], 46053.5, 20, ""},

	{valueOf[int], 100200300, 3, "100200300"},
	{valueOf[float64], 0.1, 9, "0.1"},
	{valueOf[[]int], 101001001, 0, "[101001001]"},
	{valueOf[string], 999, 3, "999"},
	{valueOf[string], 1001, "0_ ", "1001"},
	{valueOf[string], 1001, `0_);[Red]\(0\)`, "1001"},
	{valueOf[string], 1001, 49, "1001"},
	{valueOf[string], 1.25, 2, "1.25"},
	{valueOf[time.Duration], 0.5, 34, "12h0m0s"},
	{valueOf[time.Duration], -0.0625, 46, "-1h30m0s"},
	{valueOf[time.Duration], 400, 46, "9600h0m0s"},
	{valueOf[time.Time], 46053, 34, "2026-01-31 00:00:00 +0000 UTC"},
	{valueOf[time.Time], 46053, 56, "2026-01-31 00:00:00 +0000 UTC"},
	{valueOf[time.Time], 46053.75, 20, "2026-01-31 18:00:00 +0000 UTC"},
}

// formattedBook has the cell in B3, between plain numbers that must not be refused.
func formattedBook(t *testing.T, i int) []byte {
	w := &workbook{excelize.NewFile(), t}
	w.ok(w.SetSheetName("Sheet1", "Items"))
	w.row("A1", "ID", "V")
	w.row("A3", 1)
	w.formatted("B3", formatted[i].value, formatted[i].format)
	if formatted[i].format == 3 {
		w.row("A2", 2, 5000)
		w.row("A4", 3, 6000)
	}
	return w.bytes()
}

func testFormats(t *testing.T, book func(i int) []byte) {
	for i, c := range formatted {
		t.Run(fmt.Sprint(i, c.value, c.format), func(t *testing.T) {
			got, err := c.read(t, book(i))
			if c.want == "" {
				requireProblems(t, err, "items.xlsx, Items!B3 (V): ")
				return
			}
			require.NoError(t, err)
			require.Equal(t, c.want, got)
		})
	}
}

func TestFormats(t *testing.T) { testFormats(t, func(i int) []byte { return formattedBook(t, i) }) }

func TestFormatsSavedByLibreOffice(t *testing.T) {
	dir := t.TempDir()
	for i := range formatted {
		require.NoError(t, os.WriteFile(filepath.Join(dir, strconv.Itoa(i)+".xlsx"), formattedBook(t, i), 0o644))
	}
	require.NoError(t, os.WriteFile(filepath.Join(dir, "Items.csv"), []byte("ID,V\n1,\"100,200,300\"\n"), 0o644))
	out := libreOffice(t, dir, "xlsx")
	read := func(name string) []byte {
		book, err := os.ReadFile(filepath.Join(out, name+".xlsx"))
		require.NoError(t, err)
		return book
	}
	testFormats(t, func(i int) []byte { return read(strconv.Itoa(i)) })
	_, err := valueOf[[]int32](t, read("Items"))
	requireProblems(t, err, "items.xlsx, Items!B2 (V): 100200300 ")
}

func TestFormatsInAVerticalTable(t *testing.T) {
	type tables struct {
		Items table.One[struct {
			Gold       int
			Code, Gift string
		}] `table:"vertical"`
	}
	w := &workbook{excelize.NewFile(), t}
	w.ok(w.SetSheetName("Sheet1", "Items"))
	w.row("A1", "Gold")
	w.row("A2", "Code", 12345)
	w.row("A3", "Gift")
	w.formatted("B1", 1000, 3)
	w.formatted("B3", 100200, 3)
	_, err := table.Load[tables](converted(t, files{"items.xlsx": w.bytes()}))
	requireProblems(t, err, "items.xlsx, Items!B3 (Gift): 100200 has a format with thousands separators")
}

func TestUnusualXML(t *testing.T) {
	for cell, want := range map[string]string{
		`<c s=""><v>75</v></c>`:                         "75",
		`<c s=" 0"><v> 75 </v></c>`:                     "75",
		`<c cm="x" ph="?" t="n"><v>75</v></c>`:          "75",
		`<c t="inlineStr"><v>75</v></c>`:                "75",
		`<c><is><t>a_x000A_b_x005F_x0041_</t></is></c>`: "a\nb_x0041_",
		`<c t="inlineStr"><is><r><t>漢</t></r><r><t>字</t></r><rPh><t>かんじ</t></rPh></is></c>`: "漢字",
		`<c s="x"><v>75</v></c>`:  "",
		`<c s="99"><v>75</v></c>`: "",
		`<c t="x"><v>75</v></c>`:  "",
		`<c t="b"><v>75</v></c>`:  "",
		`<c><v>7</v><v>5</v></c>`: "",
	} {
		rows, _, err := load(files{"items.xlsx": withRow(t, `<row><c><v>3</v></c>`+cell+`<c><v>1</v></c></row>`)})
		if want == "" {
			require.ErrorContains(t, err, "cell B4", cell)
			continue
		}
		require.NoError(t, err, cell)
		require.Equal(t, want, rows[2].Name, cell)
	}
}

func TestWorkbookPropertiesOfExtensions(t *testing.T) {
	w := newWorkbook(t)
	w.ok(w.SetWorkbookProps(&excelize.WorkbookPropsOptions{Date1904: new(true)}))
	w.formatted("E2", 1, 14)
	rows, _, err := load(files{"items.xlsx": rewrite(t, w.bytes(), "xl/workbook.xml", func(w io.Writer, old string) {
		io.WriteString(w, strings.Replace(old, "</workbook>", `<extLst><ext><x:workbookPr xmlns:x="x"/></ext></extLst></workbook>`, 1))
	})})
	require.NoError(t, err)
	require.Equal(t, 1904, rows[0].Since.Year())
}
