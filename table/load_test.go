// SPDX-License-Identifier: MIT

package table_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/troupe-go/troupe/table"
	"github.com/troupe-go/troupe/table/report"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

type (
	ItemID    int32
	MonsterID int32
	Rarity    uint8
)

func (r *Rarity) UnmarshalText(text []byte) error {
	switch string(text) {
	case "common":
		*r = 0
	case "rare":
		*r = 1
	default:
		return errors.New("want common or rare")
	}
	return nil
}

func (r Rarity) MarshalText() ([]byte, error) { return []byte([]string{"common", "rare"}[r]), nil }

type Item struct {
	ID     ItemID `table:"key"`
	Name   string `table:"client"`
	Price  int64  `table:"client,min=1"`
	Rarity Rarity `table:"client,optional"`
}

type Drop struct {
	Item   ItemID  `table:"client"`
	Chance float64 `table:"min=0,max=1"`
}

type Monster struct {
	ID      MonsterID     `table:"key"`
	Respawn time.Duration `table:"client,max=1h"`
	Home    [2]float32    `table:"optional"`
	Evolves MonsterID     `table:"optional"`
	Likes   []ItemID      `table:"optional"`
	Drops   []Drop

	total float64
}

func (m *Monster) Check() error {
	for _, d := range m.Drops {
		m.total += d.Chance
	}
	if m.total > 1 {
		return errors.New("the chances add up to more than 1")
	}
	return nil
}

type Tables struct {
	Monsters table.Of[MonsterID, Monster]
	Items    table.Of[ItemID, Item]
	Shop     table.Of[ItemID, struct {
		Item ItemID `table:"key"`
	}]

	Stock []string
}

func (t *Tables) Check() error {
	var errs []error
	for id := range t.Shop.All() {
		item, _ := t.Items.Get(id)
		if t.Stock = append(t.Stock, item.Name); item.Price > 5000 {
			errs = append(errs, t.Items.Errorf(id, "Price", "too expensive for the shop"))
		}
	}
	return errors.Join(errs...)
}

const (
	items    = "ID,Name,Price,Rarity\n7,Sword,120,rare\n3,Bread,5,\n9,Pelt,14,common\n"
	monsters = "ID,Respawn,Home,Evolves,Likes,Drops[1].Item,Drops[1].Chance,Drops[2].Item,Drops[2].Chance\n1,90s,1.5|2,2,3|9,9,0.5,3,0.25\n2,2m,,0,,,,7,1\n"
)

// game returns valid files, changed by pairs of a name and a text. An empty text removes the file.
func game(changes ...string) fstest.MapFS {
	files := fsOf("Items.csv", items, "Monsters.csv", monsters, "Shop.csv", "Item\n3\n7\n")
	for name, f := range fsOf(changes...) {
		if files[name] = f; len(f.Data) == 0 {
			delete(files, name)
		}
	}
	return files
}

func fsOf(pairs ...string) fstest.MapFS {
	files := fstest.MapFS{}
	for i := 0; i < len(pairs); i += 2 {
		files[pairs[i]] = &fstest.MapFile{Data: []byte(pairs[i+1])}
	}
	return files
}

func rowsOf[K comparable, R any](t *table.Of[K, R]) (rows []R) {
	for _, row := range t.All() {
		rows = append(rows, row)
	}
	return rows
}

// requireProblems compares each problem with the start of its text, including the place.
func requireProblems(t *testing.T, err error, want ...string) {
	t.Helper()
	var problems report.Errors
	require.ErrorAs(t, err, &problems)
	require.Len(t, problems, len(want), "%v", err)
	for i, p := range problems {
		require.True(t, strings.HasPrefix(p.String(), want[i]), "got  %s\nwant %s", p, want[i])
		require.NotContains(t, p.Text+p.Chinese, "%!")
	}
}

func TestLoad(t *testing.T) {
	tables, err := table.Load[Tables](game("charts/wolf.json", "{}", "README.txt", "text", "#old/Items.csv", "x", "~$items.xlsx", "x", "._Items.csv", "x"))
	require.NoError(t, err)
	require.Equal(t, []Item{{7, "Sword", 120, 1}, {3, "Bread", 5, 0}, {9, "Pelt", 14, 0}}, rowsOf(&tables.Items))
	require.Equal(t, []Monster{
		{1, 90 * time.Second, [2]float32{1.5, 2}, 2, []ItemID{3, 9}, []Drop{{9, 0.5}, {3, 0.25}}, 0.75},
		{ID: 2, Respawn: 2 * time.Minute, Drops: []Drop{{7, 1}}, total: 1},
	}, rowsOf(&tables.Monsters))
	require.Equal(t, []string{"Bread", "Sword"}, tables.Stock)
	missing, ok := tables.Items.Get(8)
	require.False(t, ok)
	require.Zero(t, missing)
}

func TestProblems(t *testing.T) {
	edit := func(name, text, old, now string) fstest.MapFS { return game(name, strings.Replace(text, old, now, 1)) }
	item := func(old, now string) fstest.MapFS { return edit("Items.csv", items, old, now) }
	monster := func(old, now string) fstest.MapFS { return edit("Monsters.csv", monsters, old, now) }
	const i, m = "Items.csv, Items!", "Monsters.csv, Monsters!"
	for want, files := range map[string]fstest.MapFS{
		m + "H2 (Drops[2].Item): Items has no row 1207":                       monster(",3,0.25", ",1207,0.25"),
		m + "E2 (Likes): Items has no row 4":                                  monster("3|9", "3|4"),
		m + `E2 (Likes): "3,009" may be one value or several`:                 monster("3|9", `"3,009"`),
		m + `E2 (Likes): "3||9" has an empty value`:                           monster("3|9", "3||9"),
		m + "D2 (Evolves): Monsters has no row 5":                             monster("|2,2", "|2,5"),
		m + `C2 (Home): "1.5" has 1 values; write 2`:                          monster("1.5|2", "1.5"),
		m + "B2 (Respawn): 2h0m0s is greater than the maximum, 1h0m0s":        monster("90s", "2h"),
		m + "G2 (Drops[1].Chance): the cell is empty":                         monster("0.5", ""),
		m + "A2: the chances add up":                                          monster("0.5", "0.9"),
		m + "I1 (Drops[2].Chanse): Monsters has no such column; did you mean": monster("2].Chance", "2].Chanse"),
		m + "J1: the column Drops[2].Chance is missing":                       monster("Drops[2].Chance", "#"),
		i + "C3 (Price): 0 is less than the minimum, 1":                       item(",5,", ",0,"),
		i + "C2 (Price): too expensive for the shop":                          item("120", "6000"),
		i + "C4 (Price): 9007199254740993 is too large for JavaScript":        item("14", "9007199254740993"),
		i + `D2 (Rarity): "epic" is not a valid Rarity: want common or rare`:  item("rare", "epic"),
		i + `E4: "x" is in a column without a name`:                           item("common", "common,x"),
		i + "B2: the quote that opens this cell is never closed":              item("Sword", `"Sword`),
		i + "A1 (ID): this row of data is above the column names":             item("ID,", "1,Axe,3\nID,"),
		i + `A5 (ID): "Total" is not a number`:                                item("common\n", "common\nTotal,,139\n"),
		i + "A5 (ID): the key is empty":                                       item("common\n", "common\n,Axe,3\n"),
		i + "A5 (ID): the cell has the error #N/A":                            item("common\n", "common\n#N/A,Axe,3\n"),
		i + "A5 (Name): the # may be part of the value":                       game("Items.csv", "Name,ID,Price\nA,7,1\nB,3,1\nC,9,1\n#1 fan,4,1\n"),
		"Items.csv, Items: none of the first 50 rows has the column names":    item("ID,Name,Price,Rarity\n", ""),
		"Items.csv, Items: the file is a Git LFS pointer":                     game("Items.csv", "version https://git-lfs.github.com/spec/v1\n"),
		"Shop.csv, Shop!A2 (Item): Items has no row 4":                        game("Shop.csv", "Item\n4\n"),
		"Items: the table is missing":                                         game("Items.csv", ""),
		"items.xlsx: only CSV files are read here":                            game("items.xlsx", "PK"),
		"b/Items.csv: another folder has a file with this name":               game("b/Items.csv", items),

		`Itmes.csv: the game has no table "Itmes"; did you mean Items?`:                 game("Items.csv", "", "Itmes.csv", items),
		"Items.more.csv, Items!A2 (ID): the key 3 is also at Items.csv, Items!A3":       game("Items.more.csv", "ID,Name,Price\n3,Roll,1\n"),
		m + "H3 (Drops[2].Item): row 8 of Items is left out by the # at " + i + "A5; r": game("Items.csv", items+"#8,Axe,3\n", "Monsters.csv", strings.Replace(monsters, ",7,1", ",8,1", 1)),
	} {
		t.Run(want, func(t *testing.T) {
			_, err := table.Load[Tables](files)
			requireProblems(t, err, want)
		})
	}
}

func TestAllProblemsAtOnce(t *testing.T) {
	_, err := table.Load[Tables](game("Items.csv", "ID,Name,Price,Colour\n7,,x\n3,Bread,0\n"))
	requireProblems(t, err, "Items.csv, Items!D1", "Items.csv, Items!B2", "Items.csv, Items!C2", "Items.csv, Items!C3",
		"Monsters.csv, Monsters!E2 (Likes): Items has no row 9", "Monsters.csv, Monsters!F2")

	_, err = table.Load[Tables](game("Shop.csv", "Item\n"+strings.Repeat("x\n", 5000)))
	var problems report.Errors
	require.ErrorAs(t, err, &problems)
	require.Len(t, problems, 100)
	require.ErrorContains(t, err, "the check stopped after 100 problems")
}

type one[R any] struct{ T table.Of[int, R] }

func TestNestedAndRenamedFields(t *testing.T) {
	type base struct {
		ID int `table:"key"`
	}
	type row struct {
		base
		Cost  int16 `table:"name=价格"`
		Next  int   `table:"ref=T,optional"`
		Pos   struct{ X, Y int }
		Waves []struct {
			Units []struct{ N int }
		}
		Cache map[int]int `table:"-"`
	}
	const header = "id,价格,next,pos.x,Pos.Y,Waves[2].Units[1].N,Waves[1].Units[2].N,Waves[1].Units[1].N\n"
	tables, err := table.Load[one[row]](fsOf("t.CSV", header+"1,2,1,3,4,7,6,5\n"))
	require.NoError(t, err)
	require.Equal(t, "[{{1} 2 1 {3 4} [{[{5} {6}]} {[{7}]}] map[]}]", fmt.Sprint(rowsOf(&tables.T)))
	_, err = table.Load[one[row]](fsOf("T.csv", header+"1,2,8,3,4\n"))
	requireProblems(t, err, "T.csv, T!C2 (next): T has no row 8")
}

func schemaError[T any]() error {
	_, err := table.Load[T](fsOf())
	return err
}

type uncheckedRow struct {
	ID int `table:"key"`
}

func (uncheckedRow) Check() bool { return false }

func TestInvalidSchemas(t *testing.T) {
	type key struct {
		ID int `table:"key"`
	}
	type tree struct {
		key
		Children []tree
	}
	for want, err := range map[string]error{
		"is not a struct":       schemaError[int](),
		"has no field of type":  schemaError[Item](),
		"must not be a pointer": schemaError[struct{ T *table.Of[int, key] }](),
		"needs a field of type": schemaError[one[Item]](),
		"Check() error":         schemaError[one[uncheckedRow]](),
		"contains itself":       schemaError[one[tree]](),
		"a cell cannot hold map": schemaError[one[struct {
			key
			M map[int]int
		}]](),
		`option "optinal"`: schemaError[one[struct {
			key
			N int `table:"optinal"`
		}]](),
		"is not a whole number": schemaError[one[struct {
			key
			N int `table:"min=0.5"`
		}]](),
		"there is no table U": schemaError[one[struct {
			key
			N int `table:"ref=U"`
		}]](),
	} {
		require.ErrorIs(t, err, table.ErrSchema, want)
		require.ErrorContains(t, err, want)
	}
}

func TestDifferences(t *testing.T) {
	r, err := table.Check[Tables](game(
		"Items.csv", "Price;Name;ID;Rarity\n5,0;Bread;3\n130;Sword;7;rare\n1;Axe;8\n",
		"Monsters.csv", "ID,Respawn,Home,Evolves,Likes,Drops[1].Item,Drops[1].Chance\n1,1m30s,1.50|2,2,3,3,0.5\n2,120s,,,,7,100%\n"), game())
	require.NoError(t, err)
	require.Empty(t, r.Problems)
	cells := func(s ...string) (list []report.Cell) {
		for i := 0; i < len(s); i += 3 {
			list = append(list, report.Cell{Column: s[i], Old: s[i+1], New: s[i+2]})
		}
		return list
	}
	require.Equal(t, []report.Table{
		{Name: "Monsters", Rows: 2, Changed: 1, Changes: []report.Change{
			{Kind: "changed", Key: "1", Cells: cells("Likes", "3|9", "3", "Drops[1].Item", "9", "3", "Drops[2].Item", "3", "", "Drops[2].Chance", "0.25", "")},
		}},
		{Name: "Items", Rows: 3, Added: 1, Changed: 1, Removed: 1, Reordered: true, Changes: []report.Change{
			{Kind: "removed", Key: "9", Cells: cells("Name", "Pelt", "", "Price", "14", "")},
			{Kind: "changed", Key: "7", Cells: cells("Price", "120", "130")},
			{Kind: "added", Key: "8", Cells: cells("Name", "", "Axe", "Price", "", "1")},
		}},
		{Name: "Shop", Rows: 2},
	}, r.Tables)
}

func TestClientGetsOnlyItsColumns(t *testing.T) {
	c, err := table.Client[Tables](game())
	require.NoError(t, err)
	r, err := table.Check[Tables](game(), nil)
	require.NoError(t, err)
	require.JSONEq(t, `{"version": "`+r.Version+`",
		"Monsters": [{"ID": 1, "Respawn": 90000, "Drops": [{"Item": 9}, {"Item": 3}]}, {"ID": 2, "Respawn": 120000, "Drops": [{"Item": 7}]}],
		"Items": [{"ID": 7, "Name": "Sword", "Price": 120, "Rarity": "rare"}, {"ID": 3, "Name": "Bread", "Price": 5, "Rarity": "common"},
			{"ID": 9, "Name": "Pelt", "Price": 14, "Rarity": "common"}]}`, string(c.JSON))
}

func FuzzLoad(f *testing.F) {
	f.Add([]byte(items), []byte(monsters))
	f.Add([]byte("sep=;\r\nTitle\r\nid;name;price\r\n7;\"\xcc\xfa\xbd\xa3\";1.200,0\r\n3;'=a;1e3\r\n9;b;2"), []byte("\xff\xfeI\x00D\x00"))
	f.Add([]byte("#troupe:source,a.xlsx,A,hidden=1\n#troupe:row,9\n"+items+"#troupe:row,9\n1,a,1"), []byte(monsters+"#3,0:01:30"))
	f.Fuzz(func(t *testing.T, itemsFile, monstersFile []byte) {
		files := game("Items.csv", string(itemsFile), "Monsters.csv", string(monstersFile))
		r, err := table.Check[Tables](files, game())
		require.NoError(t, err)
		for _, p := range r.Problems {
			require.NotEmpty(t, p.Place())
		}
		if len(r.Problems) > 0 {
			return
		}
		tables, err := table.Load[Tables](files)
		require.NoError(t, err)
		for id, m := range tables.Monsters.All() {
			require.Equal(t, id, m.ID)
			for _, d := range m.Drops {
				item, ok := tables.Items.Get(d.Item)
				require.True(t, ok && item.Price >= 1 && d.Chance >= 0 && d.Chance <= 1)
			}
		}
	})
}

func TestHeaderAfterHash(t *testing.T) {
	type weapon struct {
		ID         int32 `table:"key"`
		WeaponType string
		Damage     int32
	}
	type tables struct{ Weapons table.Of[int32, weapon] }
	for text, column := range map[string]string{
		"# WeaponType, id, Damage\nsword,1,5\n": "WeaponType",
		"#id,WeaponType,Damage\n1,sword,5\n":    "ID",
		"id,＃weapon_type,Damage\n1,sword,5\n":   "WeaponType",
	} {
		_, err := table.Load[tables](fstest.MapFS{"Weapons.csv": {Data: []byte(text)}})
		require.ErrorContains(t, err, "the # has made the column "+column+" a note")
	}
}

type (
	Priced  struct{ Price int32 }
	Weighed struct{ Weight int32 }
)

func (*Priced) Check() error  { return nil }
func (*Weighed) Check() error { return nil }

func TestAmbiguousCheckIsNoted(t *testing.T) {
	type ware struct {
		ID int32 `table:"key"`
		Priced
		Weighed
	}
	r, err := table.Check[struct{ Wares table.Of[int32, ware] }](fsOf("Wares.csv", "ID,Price,Weight\n1,2,3\n"), nil)
	require.NoError(t, err)
	require.Empty(t, r.Problems)
	require.Len(t, r.Notes, 2)
	require.Contains(t, r.Notes[0].Text, "ware.Priced.Check never runs")
}
