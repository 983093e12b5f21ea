// SPDX-License-Identifier: MIT

package table_test

import (
	"encoding/binary"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"
	_ "time/tzdata"
	"unicode/utf16"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/troupe-go/troupe/internal/tablefile"
	"github.com/troupe-go/troupe/table"
)

type product struct {
	ID     int `table:"key"`
	Name   string
	Price  int
	Weight float64
}

func inUTF16(text string, order binary.AppendByteOrder) string {
	var b []byte
	for _, unit := range utf16.Encode([]rune(text)) {
		b = order.AppendUint16(b, unit)
	}
	return string(b)
}

func TestFilesAsPeopleSaveThem(t *testing.T) {
	const clean = "ID,Name,Price,Weight\n1,铁剑,1200,0.5\n2,\"a, b\",7,1.234\n"
	with := func(pairs ...string) string { return strings.NewReplacer(pairs...).Replace(clean) }
	for name, text := range map[string]string{
		"clean":                clean,
		"byte order mark":      "\ufeff" + clean,
		"UTF-16":               inUTF16("\ufeff"+clean, binary.LittleEndian),
		"UTF-16 big-endian":    inUTF16("\ufeff"+clean, binary.BigEndian),
		"CRLF":                 with("\n", "\r\n"),
		"CR":                   with("\n", "\r"),
		"blank rows":           with("\n", "\n \n,,,\n\u3000\n"),
		"no final line end":    strings.TrimSpace(clean),
		"semicolons":           "ID;Name;Price;Weight\n1;铁剑;1.200;0,5\n2;a, b;7;1,234\n",
		"semicolons, points":   "ID;Name;Price;Weight\n1;铁剑;1200;0.5\n2;a, b;7;1.234\n",
		"export, saved again":  "#troupe:source;a.xlsx;T;\nID;Name;Price;Weight\n1;铁剑;1.200;0,5\n2;a, b;7;1,234\n",
		"export, with commas":  "#troupe:source,a.xlsx,T,\n" + with("0.5", `"0,5"`, "1.234", `"1,234"`),
		"sep line":             "sep=|\nID|Name|Price|Weight\n1|铁剑|1200|0.5\n2|a, b|7|1.234\n",
		"tabs":                 "ID\tName\tPrice\tWeight\n1\t铁剑\t1,200\t0.5\n2\ta, b\t7\t1.234\n",
		"title":                "Price list; \"May\"\n\nName,Anna\n编号,名称,价格,重量\n" + clean,
		"header case":          with("ID,Name,Price,Weight", "id, NAME\u00a0,ｐｒｉｃｅ,weight "),
		"spaces":               with(",\"a, b\",", ", \"a, b\" ,\u3000", "铁剑", " 铁剑 ", "1200", "\" 1\u202f200 \""),
		"number spellings":     with("1200", "１．２Ｅ＋０３", "0.5", "50 %", ",7,", ",+7.00,"),
		"formula noise":        with("1200", "1199.9999999999998"),
		"notes":                "#Note,ID,Name,Price,Weight,# why\n#ID,Name\n,1,铁剑,1200,0.5,#REF!\nonly a note\nx,#5,#N/A\n,2,\"a, b\",7,1.234\n",
		"empty first column":   ",ID,Name,Price,Weight,\n,1,铁剑,1200,0.5,\n,# soon\n,2,\"a, b\",7,1.234,\n",
		"another column order": "Weight,Price,Name,ID\n0.5,1200,铁剑,1\n1.234,7,\"a, b\",2\n",
	} {
		t.Run(name, func(t *testing.T) {
			tables, err := table.Load[one[product]](fsOf("T.csv", text))
			require.NoError(t, err)
			require.Equal(t, []product{{1, "铁剑", 1200, 0.5}, {2, "a, b", 7, 1.234}}, rowsOf(&tables.T))
		})
	}
}

type valueRow[V any] struct {
	ID int `table:"key"`
	V  V
}

type inBerlin[V any] struct{ T table.Of[int, valueRow[V]] }

func (*inBerlin[V]) Location() *time.Location {
	berlin, _ := time.LoadLocation("Europe/Berlin")
	return berlin
}

// column loads quoted cells, and returns the first value or the error.
func column[V any](separator string, cells ...string) string {
	text := "ID" + separator + "V\n"
	for i, cell := range cells {
		text += strconv.Itoa(i) + separator + `"` + cell + "\"\n"
	}
	tables, err := table.Load[inBerlin[V]](fsOf("T.csv", text))
	if err != nil {
		return err.Error()
	}
	return fmt.Sprint("=", rowsOf(&tables.T)[0].V, ".")
}

func TestValues(t *testing.T) {
	integer, float, when, text := column[int64], column[float64], column[time.Time], column[string]
	for i, c := range [][2]string{
		{integer(",", "1,234"), "=1234."},
		{integer(",", "1.000"), "is ambiguous"},
		{integer(";", "1.000"), "is ambiguous"},
		{integer(";", "1.000", "2.000.000"), "=1000."},
		{integer(",", "1'234'567"), "=1234567."},
		{integer(",", "12,34"), "not a whole number"},
		{integer(",", "1,23,456"), "not a number"},
		{integer(",", "95040.000000000015"), "=95040."},
		{integer(",", "1.5"), "not a whole number"},
		{integer(",", "100%"), "not a whole number"},
		{integer(",", "−007"), "=-7."},
		{integer(",", "1234567890123456789"), "=1234567890123456789."},
		{integer(",", "1.23456789012346E+18"), "lost its last digits"},
		{integer(",", "1.23457E+11"), "lost its last digits"},
		{text(",", "1.23457E+11"), "lost its last digits"},
		{column[uint8](",", "256"), "outside the range 0 to 255"},
		{column[uint8](",", "-1"), "outside the range 0 to 255"},
		{float(",", "1.234"), "=1.234."},
		{float(",", "1,234"), "is ambiguous"},
		{float(",", "1,234", "0.5"), "=1234."},
		{float(",", "1,234", "0,5"), "=1.234."},
		{float(",", "1,234", "0,5", "0.5"), "is ambiguous"},
		{float(";", "1,234"), "=1.234."},
		{float(";", "1.234"), "is ambiguous"},
		{float(";", "1.234", "0,5"), "=1234."},
		{float(",", "0,125"), "=0.125."},
		{float(",", "1.1%"), "=0.011."},
		{float(",", "NaN"), "not a number"},
		{float(",", "0x10"), "not a number"},
		{float(",", "5 kg"), "not a number"},
		{float(",", "1e999"), "too large"},
		{column[[]float64](";", "0,5|1,25"), "=[0.5 1.25]."},
		{column[[]float64](",", "1,5"), "one value or several"},
		{column[[]int](",", "100 200"), "one value or several"},
		{column[[]string](",", "a | b|c"), "=[a b c]."},
		{column[bool](",", "是"), "=true."},
		{column[bool](",", "FALSE"), "=false."},
		{column[bool](",", "2"), "not true or false"},
		{column[time.Duration](",", "1d 2h"), "=26h0m0s."},
		{column[time.Duration](",", "36:01:30"), "=36h1m30s."},
		{column[time.Duration](",", "1:30"), "not a duration"},
		{column[time.Duration](",", "90"), "not a duration"},
		{when(",", "2026-03-01"), "=2026-03-01 00:00:00 +0100"},
		{when(",", "2026/7/1 5:00"), "=2026-07-01 05:00:00 +0200"},
		{when(",", "2026年3月1日 18:30"), "=2026-03-01 18:30:00"},
		{when(",", "2026-03-01T04:59:59.9+08:00"), "=2026-02-28 22:00:00 +0100"},
		{when(",", "01.03.2026"), "=2026-03-01"},
		{when(",", "1 Mar 2026"), "=2026-03-01"},
		{when(",", "March 1, 2026 12:05 am"), "=2026-03-01 00:05:00"},
		{when(",", "01/03/2026"), "is ambiguous"},
		{when(",", "01/03/2026", "24/12/2026"), "=2026-03-01"},
		{when(",", "01/03/2026", "12/24/2026"), "=2026-01-03"},
		{when(",", "01/03/2026", "12/24/2026", "24/12/2026"), "is ambiguous"},
		{when(",", "2026-02-30"), "not a time"},
		{when(",", "1/3/26"), "year of two digits"},
		{when(",", "46082.208333333336"), "not a time"},
		{when(",", "2026-03-29 02:30"), "the clocks change"},
		{when(",", "2026-10-25 02:30"), "the clocks change"},
		{text(",", " a\r\nb "), "= a\nb ."},
		{text(",", "'=1+1"), "==1+1."},
		{text(",", "'tis"), "='tis."},
		{text(",", "#DIV/0!"), "has the error #DIV/0!"},
	} {
		if !strings.Contains(c[0], c[1]) {
			t.Errorf("case %d: got %q, want %q", i, c[0], c[1])
		}
	}
}

func TestTimeNeedsAZone(t *testing.T) {
	_, err := table.Load[one[valueRow[time.Time]]](fsOf("T.csv", "ID,V\n1,2026-03-01 05:00Z\n2,2026-03-01 05:00\n"))
	requireProblems(t, err, `T.csv, T!B3 (V): "2026-03-01 05:00" has no time zone`)
}

func TestExportedTextStaysText(t *testing.T) {
	pieces := rapid.SampledFrom([]string{"=", "+", "-", "@", "'", `"`, ",", ";", " ", "\t", "\n", "0", "1", ":", "E", "a", "剑", "2026-01-02", "1.5E+12"})
	rapid.Check(t, func(t *rapid.T) {
		text := strings.Join(rapid.SliceOfN(pieces, 1, 6).Draw(t, "pieces"), "")
		if strings.TrimSpace(text) == "" {
			return
		}
		cell := tablefile.Escape(text)
		require.NotRegexp(t, `^\s*[=+@-]`, cell)
		w := tablefile.NewWriter(tablefile.Source{Book: "a.xlsx", Sheet: "T"})
		w.WriteRow(2, []string{"ID", "V"})
		w.WriteRow(9, []string{"1", cell})
		tables, err := table.Load[one[valueRow[string]]](fsOf("T.csv", w.String()))
		require.NoError(t, err)
		require.Equal(t, text, rowsOf(&tables.T)[0].V)
	})
}

// FuzzValue checks that a number which Go's parser accepts is never read as another number.
func FuzzValue(f *testing.F) {
	for _, seed := range []string{"1.5", "-1e3", "1,234.5", "12%", "31.01.2026 1:02 PM +08", "1:02:03"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, cell string) {
		column[time.Time](",", cell)
		column[[]time.Duration](",", cell)
		want, err := strconv.ParseFloat(cell, 64)
		if got := column[float64](",", cell); err == nil && got[0] == '=' {
			require.Equal(t, fmt.Sprint("=", want, "."), got)
		}
		whole, err := strconv.ParseInt(cell, 10, 64)
		if got := column[int64](",", cell); err == nil {
			require.Equal(t, fmt.Sprint("=", whole, "."), got)
		}
	})
}

func TestValidUTF8IsUTF8(t *testing.T) {
	for text, want := range map[string]string{
		"\xc4\xbe": "ľ", "Eik į namus": "Eik į namus", "ʤ": "ʤ", // also valid GBK
		"é": "é", "да": "да", "αβ": "αβ", "ľad": "ľad", "5°": "5°",
	} {
		tables, err := table.Load[one[product]](fsOf("T.csv", "ID,Name,Price,Weight\n1,"+text+",1,1\n"))
		require.NoError(t, err)
		require.Equal(t, want, rowsOf(&tables.T)[0].Name)
	}
}

func TestRepeatedHeader(t *testing.T) {
	type text struct {
		ID   string `table:"key"`
		Text string
	}
	_, err := table.Load[struct{ T table.Of[string, text] }](fsOf("T.csv", "ID,Text\nID,b\nID,Text\n"))
	require.EqualError(t, err, "T.csv, T!A3 (ID): this row repeats the column names; remove it, or start it with #")
}

type share struct {
	ID    int `table:"key"`
	Parts int
	From  time.Time `table:"optional"`
	size  int
}

func (s *share) Check() error {
	s.size = 100 / s.Parts
	return nil
}

func TestPanicInCheckAndShortYear(t *testing.T) {
	_, err := table.Load[one[share]](fsOf("T.csv", "ID,Parts,From\n1,0\n2,1,01/31/26 06:30 PM\n"))
	require.ErrorContains(t, err, "T!A2: the game's code panicked: runtime error: integer divide by zero")
	require.ErrorContains(t, err, `T!C3 (From): "01/31/26 06:30 PM" has a year of two digits`)
}
