// SPDX-License-Identifier: MIT

package xlsx_test

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/table"
	"github.com/troupe-go/troupe/table/xlsx"
)

// repeated inserts n copies of text before the marker in a part of a workbook.
func repeated(t testing.TB, book []byte, part, marker, text string, n int) []byte {
	return rewrite(t, book, part, func(w io.Writer, old string) {
		before, after, found := strings.Cut(old, marker)
		require.True(t, found)
		b := bufio.NewWriter(w)
		b.WriteString(before)
		for range n {
			b.WriteString(text)
		}
		b.WriteString(marker + after)
		require.NoError(t, b.Flush())
	})
}

// TestLimits runs each case in a process that the kernel limits to 1 GB of data.
func TestLimits(t *testing.T) {
	testlevel.Long(t, "writes large files")
	if runtime.GOOS != "linux" {
		t.Skip("needs the memory limit of Linux")
	}
	const strs, rowsEnd = "xl/sharedStrings.xml", "</sheetData>"
	book := newWorkbook(t).bytes()
	workbook := func(build func() []byte) func() error {
		return func() error {
			_, _, err := load(files{"items.xlsx": build()})
			return err
		}
	}
	bomb := func(part, marker, text string, n int) func() error {
		return workbook(func() []byte { return repeated(t, book, part, marker, text, n) })
	}
	csv := func(text string, n int, size int64) func() error {
		return func() error {
			path := filepath.Join(t.TempDir(), "Items.csv")
			require.NoError(t, os.WriteFile(path, append([]byte("ID,Name,Price\n"), bytes.Repeat([]byte(text), n)...), 0o644))
			if size > 0 {
				require.NoError(t, os.Truncate(path, size))
			}
			_, err := table.Load[Tables](os.DirFS(filepath.Dir(path)))
			return err
		}
	}
	for name, c := range map[string]struct {
		want string
		run  func() error
	}{
		"csv-size":      {"larger than the limit of 128 MiB", csv("", 0, 4<<30)},
		"csv-rows":      {"more rows than the limit of 1048576", csv("1\n", 60<<20, 0)},
		"csv-columns":   {"more columns than the limit", csv(",", 120<<20, 0)},
		"csv-list":      {"the limit of", csv("1|", 60<<20, 0)},
		"book-size":     {"larger than the limit of 32 MiB", workbook(func() []byte { return make([]byte, xlsx.MaxBytes+1) })},
		"unpacked-size": {"unpacked workbook is larger", bomb(sheetPart, rowsEnd, strings.Repeat(" ", 1<<20), 1100)},
		"rows":          {"more rows than the limit", bomb(sheetPart, rowsEnd, "<row/>", 20<<20)},
		"cells":         {"more cells than the limit", workbook(func() []byte { return withRow(t, farRight(2000)) })},
		"long-value":    {"has a value of more than", bomb(strs, "Sword", strings.Repeat("a", 1<<20), 120)},
		"nesting":       {"nested too deeply", bomb(sheetPart, rowsEnd, "<a>", 40<<20)},
		"strings":       {"more XML elements", bomb(strs, "</sst>", "<si/>", 20<<20)},
		"styles":        {"more XML elements", bomb("xl/styles.xml", "</cellXfs>", "<xf/>", 20<<20)},
		"most-strings":  {"", bomb(strs, "</sst>", "<si/>", 2<<20-100)},
		"repeated-text": {"larger than the limit of 128 MiB", workbook(func() []byte {
			long := repeated(t, book, strs, "ID<", "a", 500_000)
			return repeated(t, long, sheetPart, rowsEnd, "<row>"+strings.Repeat(`<c t="s"><v>0</v></c>`, 16000)+"</row>", 10)
		})},
	} {
		t.Run(name, func(t *testing.T) {
			const child = "TROUPE_TEST_MEMORY_LIMIT"
			if os.Getenv(child) == "" {
				cmd := exec.CommandContext(t.Context(), "sh", "-c", `ulimit -d 1000000 && exec "$@"`, "sh", os.Args[0], "-test.run=^TestLimits$/^"+name+"$", "-test.v")
				cmd.Env = append(os.Environ(), child+"=1")
				out, err := cmd.CombinedOutput()
				require.NoError(t, err, "%.2000s", out)
				require.Contains(t, string(out), "--- PASS: TestLimits/"+name)
			} else if err := c.run(); c.want == "" {
				require.NoError(t, err)
			} else {
				require.ErrorContains(t, err, c.want)
			}
		})
	}
}

func farRight(rows int) string {
	var b strings.Builder
	for row := range rows {
		fmt.Fprintf(&b, `<row><c r="XFD%d"><v>1</v></c></row>`, row+4)
	}
	return b.String()
}

// BenchmarkConvert converts 10,000 rows of 20 columns.
func BenchmarkConvert(b *testing.B) {
	row := "<row>" + strings.Repeat(`<c t="s"><v>1</v></c><c><v>12345</v></c><c><v>0.25</v></c><c><v>7</v></c>`, 5) + "</row>"
	in := files{"items.xlsx": repeated(b, newWorkbook(b).bytes(), sheetPart, "</sheetData>", row, 10_000)}
	b.ReportAllocs()
	for b.Loop() {
		_, err := xlsx.Convert(in)
		require.NoError(b, err)
	}
}
