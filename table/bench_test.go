// SPDX-License-Identifier: MIT

package table_test

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"io"
	"strconv"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/table"
)

type wideRow struct {
	ID                     ItemID `table:"key"`
	Name, Icon, Kind       string
	A, B, C, D, E, F, G, H int32 `table:"min=0"`
	X, Y, Z                float32
	Sale                   bool
	Wait                   time.Duration
	Tags                   []int16
	Parent, Next           ItemID
}

type wideTables struct{ Wide table.Of[ItemID, wideRow] }

func wideCSV(rows int) []byte {
	b := []byte("ID,Name,Icon,Kind,A,B,C,D,E,F,G,H,X,Y,Z,Sale,Wait,Tags,Parent,Next\n")
	for i := range rows {
		b = fmt.Appendf(b, "%d,Iron Sword %d,sword,\"a, b\",%d,12,340,5,6,78,9,1000,0.25,12.5,1.125,true,90s,1|2|3,%d,%d\n", i, i, i%977, i/2, (i+1)%rows)
	}
	return b
}

// BenchmarkLoad loads rows of 20 columns. For comparison, encoding/csv only splits the same file.
func BenchmarkLoad(b *testing.B) {
	for _, rows := range []int{10_000, 100_000, 1_000_000} {
		data := wideCSV(rows)
		b.Run("table/"+strconv.Itoa(rows), func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				_, err := table.Load[wideTables](fstest.MapFS{"Wide.csv": {Data: data}})
				require.NoError(b, err)
			}
		})
		b.Run("encoding-csv/"+strconv.Itoa(rows), func(b *testing.B) {
			for b.Loop() {
				r := csv.NewReader(bytes.NewReader(data))
				for _, err := r.Read(); err != io.EOF; _, err = r.Read() {
					require.NoError(b, err)
				}
			}
		})
	}
}

func BenchmarkGet(b *testing.B) {
	set, actor := standalone(b)
	b.ReportAllocs()
	for b.Loop() {
		if _, ok := set.For(actor).Items.Get(7); !ok {
			b.Fatal("no row")
		}
	}
}
