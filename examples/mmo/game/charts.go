// SPDX-License-Identifier: MIT

package game

import (
	"maps"
	"slices"
	"strconv"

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

// Charts opens what monsters do, and quests. Lists of items and monsters are those of the
// tables when charts are loaded.
func Charts(c *content.Content) (*flow.Charts, error) {
	charts, err := flow.Open(chartConfig(c))
	if err == nil {
		err = CheckTables(c.Tables(), charts)
	}
	return charts, err
}

// CheckTables refuses tables in which a monster has a chart that it cannot run.
func CheckTables(t *content.Tables, charts *flow.Charts) error {
	return t.CheckCharts(func(chart string) error {
		_, err := flow.Begin[foe](charts, chart)
		return err
	})
}

func chartConfig(c *content.Content) flow.Config {
	return flow.Config{
		Palettes: []flow.Palette{ChartPalette()},
		Files:    content.Charts(),
		Dir:      c.ChartDir(),
		Lists: []flow.List{
			flow.ListOf[ItemID](func() []flow.Choice {
				return rows(c.Tables().Items, func(i content.Item) string { return i.Name })
			}),
			flow.ListOf[MonsterID](func() []flow.Choice {
				return rows(c.Tables().Monsters, func(m content.Monster) string { return m.Name })
			}),
		},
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
