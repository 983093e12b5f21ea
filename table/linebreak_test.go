// SPDX-License-Identifier: MIT

package table_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/table"
)

func TestLineBreakInList(t *testing.T) {
	type reward struct {
		Item  int
		Count int `table:"optional"`
	}
	type row struct {
		ID      int             `table:"key"`
		Rewards []reward        `table:"optional,sep=;:"`
		Flat    []reward        `table:"optional,sep=/"`
		Numbers []int           `table:"optional"`
		Pair    [2]float64      `table:"optional,sep=;"`
		Texts   []string        `table:"optional"`
		Waits   []time.Duration `table:"optional"`
		Names   []string        `table:"optional,ref=N"`
	}
	type tables struct {
		T table.Of[int, row]
		N table.Of[string, struct {
			Name string `table:"key"`
		}]
	}
	load := func(column, cell string) (*tables, error) {
		return table.Load[tables](fsOf("T.csv", fmt.Sprintf("ID,%s\n1,\"%s\"\n", column, cell), "N.csv", "Name\naxe\nbow"))
	}
	rewards := []reward{{70, 9}, {81, 6}, {93, 4}}
	for _, c := range []struct {
		column, cell string
		want         row
	}{
		{"Rewards", "70:9\n81:6;93:4", row{Rewards: rewards}},
		{"Rewards", "70:9；\r\n\r\n81:6\r\n93:4\r\n", row{Rewards: rewards}},
		{"Rewards", "[\n70:\n9\n81:6\n;93:4\n]", row{Rewards: rewards}},
		{"Flat", "70/9\n81/6/93/4", row{Flat: rewards}},
		{"Numbers", "1\n2|3", row{Numbers: []int{1, 2, 3}}},
		{"Numbers", "100\n200", row{Numbers: []int{100, 200}}},
		{"Pair", "1.5\n2", row{Pair: [2]float64{1.5, 2}}},
		{"Texts", "a\nb|c", row{Texts: []string{"a\nb", "c"}}},
		{"Names", "axe\nbow", row{Names: []string{"axe", "bow"}}},
	} {
		got, err := load(c.column, c.cell)
		require.NoError(t, err, c.cell)
		c.want.ID = 1
		require.Equal(t, []row{c.want}, rowsOf(&got.T), c.cell)
	}
	for cell, column := range map[string]string{"70\n9": "Rewards", "70\n81/6": "Flat", "1h\n30m": "Waits", "1\nx": "Numbers"} {
		_, err := load(column, cell)
		require.ErrorContains(t, err, "line break", cell)
	}
}
