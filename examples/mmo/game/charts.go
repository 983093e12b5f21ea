// SPDX-License-Identifier: MIT

package game

import (
	"fmt"
	"io/fs"
	"log/slog"
	"maps"
	"slices"
	"strconv"
	"sync"
	"testing/fstest"

	"github.com/troupe-go/troupe/examples/mmo/content"
	"github.com/troupe-go/troupe/flow"
)

// ItemID and MonsterID are rows of the tables, for charts.
type (
	ItemID    int32
	MonsterID int32
)

// Slain: a player has helped to kill a monster.
//
//troupe:event 击杀
type Slain struct{ Monster MonsterID }

// Charts opens the behavior trees of monsters and quests. Their items and monsters are the rows of
// the current tables.
func Charts(c *content.Content) (*flow.Charts, error) { return LazyCharts(c)() }

// LazyCharts returns a function that opens the charts at its first call. A node calls it after it
// has loaded the applied tables, because a saved chart may use a row that only they have.
func LazyCharts(c *content.Content) func() (*flow.Charts, error) {
	local := c.Tables() // applied tables may name applied charts, which are not loaded yet
	return sync.OnceValues(func() (*flow.Charts, error) {
		charts, err := flow.Open(chartConfig(c))
		if err == nil {
			err = CheckTables(local, charts)
		}
		return charts, err
	})
}

// CheckTables refuses tables in which a monster has a chart that it cannot run.
func CheckTables(t *content.Tables, charts *flow.Charts) error {
	return t.CheckCharts(func(chart string) error {
		_, err := flow.Begin[foe](charts, chart)
		return err
	})
}

// checkRows refuses tables that lack a row which a built-in, applied or saved chart uses.
func checkRows(t *content.Tables, charts *flow.Charts) error {
	current := fstest.MapFS{}
	for name, text := range charts.Texts() {
		current[name+".json"] = &fstest.MapFile{Data: text}
	}
	for _, files := range []fs.FS{current, content.Charts()} {
		if _, err := flow.Open(flow.Config{
			Palettes: []flow.Palette{ChartPalette()}, Files: files, Logger: slog.New(slog.DiscardHandler),
			Lists: lists(func() *content.Tables { return t }),
		}); err != nil {
			return fmt.Errorf("the charts are invalid with these tables: %w", err)
		}
	}
	return nil
}

func chartConfig(c *content.Content) flow.Config {
	return flow.Config{Palettes: []flow.Palette{ChartPalette()}, Files: content.Charts(), Dir: c.ChartDir(), Lists: lists(c.Tables)}
}

// lists returns the choices of the chart editor. table.Set.Lists does not fit here: a set belongs
// to one node, and the nodes of a process share their charts.
func lists(tables func() *content.Tables) []flow.List {
	return []flow.List{
		flow.ListOf[ItemID](func() []flow.Choice {
			return rows(tables().Items, func(i content.Item) string { return i.Name })
		}),
		flow.ListOf[MonsterID](func() []flow.Choice {
			return rows(tables().Monsters, func(m content.Monster) string { return m.Name })
		}),
	}
}

// rows are the rows of a table as choices, in order.
func rows[T any](table map[int32]T, name func(T) string) []flow.Choice {
	list := make([]flow.Choice, 0, len(table))
	for _, id := range slices.Sorted(maps.Keys(table)) {
		list = append(list, flow.Choice{Value: strconv.Itoa(int(id)), Name: name(table[id])})
	}
	return list
}
