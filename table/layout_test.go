// SPDX-License-Identifier: MIT

package table_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/table"
	"github.com/troupe-go/troupe/table/report"
)

type (
	upgradeKey struct {
		Item  ItemID
		Level int
	}
	upgrade struct {
		Item  ItemID `table:"key"`
		Level int    `table:"key"`
		Cost  []struct {
			Item  ItemID
			Count int `table:"min=1"`
		} `table:"sep=;:"`
		Slots  [2]int   `table:"optional"`
		Needs  []ItemID `table:"optional"`
		Weight float64  `table:"optional"`
	}
	rules struct {
		BagSize int    `table:"client"`
		Gift    ItemID `table:"optional"`
	}
	studio struct {
		_        struct{} `table:"ignore=*,sep=,"`
		Items    table.Of[ItemID, Item]
		Upgrades table.Of[upgradeKey, upgrade] `table:"header=2,data=4"`
		Rules    table.One[rules]              `table:"vertical"`
	}
)

const upgradeHeader = "道具,等级\nItem,Level,Cost,Slots,Slots,Needs1,Needs2,Icon\nint,int\n"

func studioFiles(changes ...string) []string {
	return append([]string{"Items.csv", items, "Upgrades.csv", upgradeHeader + "7,1,3:2;9:1,1,2,\"3,9\",7\n7,2\n", "Rules.csv", "BagSize;100\nGift;7\n"}, changes...)
}

func TestLayoutOptions(t *testing.T) {
	tables, err := table.Load[studio](fsOf(studioFiles()...))
	require.NoError(t, err)
	row, ok := tables.Upgrades.Get(upgradeKey{7, 1})
	require.True(t, ok)
	require.Equal(t, []ItemID{3, 9, 7}, row.Needs)
	require.Equal(t, [2]int{1, 2}, row.Slots)
	require.EqualValues(t, 9, row.Cost[1].Item)
	require.Equal(t, rules{100, 7}, tables.Rules.Get())
	require.EqualError(t, tables.Rules.Errorf("Gift", "no"), "Rules.csv, Rules!B2 (Gift): no")

	r, err := table.Check[studio](fsOf(studioFiles("Upgrades.csv", upgradeHeader+"7,2\n", "Rules.csv", "BagSize,101\nGift,7")...), fsOf(studioFiles()...))
	require.NoError(t, err)
	require.Equal(t, "7/1", r.Tables[1].Changes[0].Key)
	require.Equal(t, []report.Change{{Kind: "changed", Key: "Rules", Cells: []report.Cell{{Column: "BagSize", Old: "100", New: "101"}}}}, r.Tables[2].Changes)
	require.Equal(t, "ignored columns: Icon", r.Notes[0].Text)
}

func TestLayoutProblems(t *testing.T) {
	const u, r = "Upgrades.csv, Upgrades", "Rules.csv, Rules"
	upgrades := func(text string) []string { return studioFiles("Upgrades.csv", text) }
	for want, files := range map[string][]string{
		u + "!A5 (Item): the key 7/1 is also at " + u + "!A4": upgrades(upgradeHeader + "7,1\n7,1"),
		u + "!B4 (Level): the key is empty":                   upgrades(upgradeHeader + "7,,3:1"),
		u + "!A4 (Item): Items has no row 8":                  upgrades(upgradeHeader + "8,1"),
		u + "!C4 (Cost): Items has no row 8":                  upgrades(upgradeHeader + "7,1,3:1;8:1"),
		u + "!C4 (Cost): 0 is less than the minimum":          upgrades(upgradeHeader + "7,1,3:0"),
		u + `!C4 (Cost): "3" has no value for Count`:          upgrades(upgradeHeader + "7,1,3"),
		u + `!C4 (Cost): "3:1:1" has 3 values; write 2`:       upgrades(upgradeHeader + "7,1,3:1:1"),
		u + "!D4 (Slots): the columns have 1 values":          upgrades(upgradeHeader + "7,1,,,2"),
		u + "!G4 (Needs2): Items has no row 8":                upgrades(upgradeHeader + "7,1,,,,3,8"),
		u + `!I4: "x" is in a column without a name`:          upgrades(upgradeHeader + "7,1,,,,,,a,x"),
		u + "!A3 (Item): this row looks like data":            upgrades("x\nItem,Level,Cost\n7,1\n7,2"),
		r + ": the table has no values; fill in one for each name; if the first value starts with #, a programmer adds the option data=B": studioFiles("Rules.csv", "BagSize,#1\nGift,7"),

		u + "!D2 (Wieght): Upgrades has no such column; did":  upgrades("x\nItem,Level,Cost,Wieght\nint\n7,1,,2"),
		u + "!E2 (Needs): the column is also at D2":           upgrades("x\nItem,Level,Cost,Needs[1],Needs\nint\n7,1"),
		u + "!D2 (Level): the cells C2:D2 are merged":         upgrades("x\nItem,Cost,Level,#MERGED!C2:D2\nint\n7,,1,#MERGED!C4:D4"),
		u + ": the column names are not where":                upgrades("Item,Level,Cost\n7,1"),
		r + "!B2 (Gift): Items has no row 8":                  studioFiles("Rules.csv", "BagSize,1\nGift,8"),
		r + "!C1 (BagSize): the table has one value for each": studioFiles("Rules.csv", "BagSize,1,2"),
		r + ": the table has no values":                       studioFiles("Rules.csv", "BagSize\nGift"),
	} {
		t.Run(want, func(t *testing.T) {
			_, err := table.Load[studio](fsOf(files...))
			requireProblems(t, err, want)
		})
	}
}

func TestEntryAboveTheOptionDataIsRefused(t *testing.T) {
	type tables struct {
		T table.Of[int, valueRow[int]] `table:"data=4"`
	}
	for _, between := range []string{"", "#6,1"} {
		_, err := table.Load[tables](fsOf("T.csv", "ID,V\n5,1\n"+between+"\n7,1"))
		requireProblems(t, err, "T.csv, T!A2 (ID): this row looks like data")
	}
}

func TestIgnoredColumnsDoNotHideAnOptionalOne(t *testing.T) {
	type tables struct {
		T table.Of[int, struct {
			ID int `table:"key"`
			HP int `table:"optional"`
		}] `table:"ignore=*"`
	}
	_, err := table.Load[tables](fsOf("T.csv", "ID,HPP\n1,5"))
	requireProblems(t, err, "T.csv, T!B1 (HPP): T has no such column; did you mean HP?")

	r, err := table.Check[tables](fsOf("T.csv", "ID,,MP\n1,5,6\n2,5,6"), nil)
	require.NoError(t, err)
	require.Empty(t, r.Problems)
	require.Len(t, r.Notes, 2)
	require.Equal(t, "values in columns without a name were ignored, first at B2", r.Notes[1].Text)
}

func TestSkippedFileThatResemblesATableIsNoted(t *testing.T) {
	type tables struct {
		_     struct{}               `table:"skip=*|old_*"`
		Items table.Of[ItemID, Item] `table:"from=weapons_*"`
	}
	r, err := table.Check[tables](fsOf("Items.csv", items, "waepons_2.csv", items, "old_items.csv", items, "Sounds.csv", "ID,Path"), nil)
	require.NoError(t, err)
	require.Empty(t, r.Problems)
	require.Len(t, r.Notes, 1)
	require.Equal(t, "waepons_2.csv", r.Notes[0].File)
	require.Contains(t, r.Notes[0].Text, "it has columns of Items")
}

func TestInvalidLayouts(t *testing.T) {
	for want, err := range map[string]error{
		"must be after the option header": schemaError[struct {
			T table.Of[ItemID, Item] `table:"header=2,data=2"`
		}](),
		"list several rows as in header=1|2": schemaError[struct {
			T table.Of[ItemID, Item] `table:"header=1,header=2"`
		}](),
		`"data=5": the tag has it twice`: schemaError[struct {
			T table.Of[ItemID, Item] `table:"ignore=a,ignore=b,data=3,data=5"`
		}](),
		"it needs a name or a pattern": schemaError[struct {
			T table.Of[ItemID, Item] `table:"ignore="`
		}](),
		"a lone * names no file": schemaError[struct {
			T table.Of[ItemID, Item] `table:"from=*"`
		}](),
		"needs the letter of a column": schemaError[struct {
			T table.One[rules] `table:"vertical,data=2"`
		}](),
		"skip= belongs on a field _": schemaError[struct {
			T table.One[rules] `table:"skip=x"`
		}](),
		"it applies to lists": schemaError[struct {
			T table.One[struct {
				N int `table:"sep=;"`
			}]
		}](),
		"a table.One has no key":        schemaError[struct{ T table.One[Item] }](),
		"the key type must be a struct": schemaError[one[upgrade]](),
		"has no field Item of type": schemaError[struct {
			T table.Of[struct{ Item, Level int }, upgrade]
		}](),
	} {
		require.ErrorIs(t, err, table.ErrSchema, want)
		require.ErrorContains(t, err, want)
	}
}

func FuzzLayouts(f *testing.F) {
	f.Add(studioFiles()[3], studioFiles()[5], monsters)
	f.Add("#troupe:source,a.xlsx,A,thousands=C !C4:C5\nx\nItem,Level,Cost,#MERGED!C2:D2\n\n7,1,1000", "#troupe:row,3\n##var#column,##type\nBagSize,int,1",
		"##var,ID,Respawn,Drops,#MERGED!D1:E1\n##var,,,Item,Chance\n,1,1s,7,1")
	f.Add(upgradeHeader+"7,1,3:2,1,2\n,,9:1,,,3\n#\n#MERGED!A4:A7,#MERGED!B4:B7,3:1", "BagSize,int,1,2", "ID,Respawn,Item1,Chance1,Likes:1,Likes:2,,X\nint,string\n1,1s,7,1,3\n,,9,0,,7,1")
	f.Add("#troupe:source", "0", "0")
	f.Fuzz(func(t *testing.T, upgrades, rules, monsters string) {
		r, err := table.Check[studio](fsOf(studioFiles("Upgrades.csv", upgrades, "Rules.csv", rules)...), fsOf(studioFiles()...))
		require.NoError(t, err)
		other, err := table.Check[Tables](game("Monsters.csv", monsters), nil)
		require.NoError(t, err)
		for _, p := range append(r.Problems, other.Problems...) {
			require.NotEmpty(t, p.Place())
			require.NotContains(t, p.Text, "runtime error")
		}
	})
}
