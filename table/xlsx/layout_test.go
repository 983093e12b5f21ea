// SPDX-License-Identifier: MIT

package xlsx_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"
	"github.com/xuri/excelize/v2"

	"github.com/troupe-go/troupe/table"
	"github.com/troupe-go/troupe/table/xlsx"
)

// draw builds a workbook from lines of cells between ¦. A line "=Name" starts a sheet. The cell <
// is merged with the cell to its left, and ^ with the one above.
func draw(t *testing.T, text string) []byte {
	w, sheet, row := &workbook{excelize.NewFile(), t}, "", 0
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		if name, ok := strings.CutPrefix(line, "="); ok {
			if sheet == "" {
				w.ok(w.SetSheetName("Sheet1", name))
			}
			_, err := w.NewSheet(name)
			w.ok(err)
			sheet, row = name, 0
			continue
		}
		row++
		at := func(column, row int) string { return string(rune('A'+column)) + strconv.Itoa(row) }
		for i, cell := range strings.Split(line, "¦") {
			switch n, err := strconv.ParseFloat(cell, 64); {
			case cell == "":
			case cell == "<":
				w.ok(w.MergeCell(sheet, at(i-1, row), at(i, row))) // it joins overlapping ranges
			case cell == "^":
				w.ok(w.MergeCell(sheet, at(i, row-1), at(i, row)))
			case err == nil:
				w.ok(w.SetCellValue(sheet, at(i, row), n))
			default:
				w.ok(w.SetCellValue(sheet, at(i, row), cell))
			}
		}
	}
	return w.bytes()
}

func converted(t *testing.T, in files) fstest.MapFS {
	out, err := xlsx.Convert(in)
	require.NoError(t, err)
	fsys := fstest.MapFS{}
	for name, data := range out {
		fsys[name] = &fstest.MapFile{Data: data}
	}
	return fsys
}

// rowsWith loads files with a schema, and prints the rows of all its tables.
func rowsWith[T any](fsys fstest.MapFS) (string, error) {
	r, err := table.Check[T](fsys, nil)
	if err != nil {
		return "", err
	}
	if r.Problems != nil {
		return "", r.Problems
	}
	c, err := table.Client[T](fsys)
	if err != nil {
		return "", err
	}
	var data struct{ T json.RawMessage }
	err = json.Unmarshal(c.JSON, &data)
	return strings.ReplaceAll(string(data.T), `"`, ""), err
}

type (
	named struct {
		ID   int    `table:"key"`
		Name string `table:"client"`
	}
	hero struct {
		ID     int   `table:"key"`
		Skills []int `table:"client,optional"`
	}
	reward struct{ Item, Count int }
	mail   struct {
		ID      int                    `table:"key"`
		Level   struct{ Min, Max int } `table:"client"`
		Rewards []reward               `table:"client"`
	}
	packedMail struct {
		ID      int                    `table:"key"`
		Level   struct{ Min, Max int } `table:"client,sep=,"`
		Rewards []reward               `table:"sep=;:,client"`
	}
	constants struct {
		Color   string `table:"client"`
		BagSize int    `table:"client"`
		Tasks   []int  `table:"client,sep=,"`
	}
	upgradeKey struct{ Hero, Level int }
	upgrade    struct {
		Hero, Level int `table:"key"`
		Cost        int `table:"client"`
	}
	text struct {
		ID      string `table:"key"`
		English string `table:"client"`
	}
	stats struct{ HP, Speed int }
)

func (s *stats) UnmarshalText(b []byte) error {
	_, err := fmt.Sscanf(string(b), "HP:%d Speed:%d", &s.HP, &s.Speed)
	return err
}

func (s stats) MarshalText() ([]byte, error) { return fmt.Appendf(nil, "%d/%d", s.HP, s.Speed), nil }

type plain[K comparable, R any] struct{ T table.Of[K, R] }

const (
	twoNames = "[{ID:1,Name:a},{ID:2,Name:b}]"
	twoMails = "[{ID:1,Level:{Min:1,Max:9},Rewards:[{Item:7,Count:2},{Item:8,Count:3}]},{ID:2,Level:{Min:5,Max:6},Rewards:[{Item:9,Count:1}]}]"
	skills   = "[{ID:1,Skills:[11,12,13]},{ID:2,Skills:[22]}]"
	settings = "{Color:#ff0000,BagSize:100,Tasks:[7,8]}"
)

// layouts are the conventions of other table tools. If the schema needs options, the schema without
// them is refused with suggestions.
var layouts = []struct {
	name, file, sheets, want string
	load, without            func(fstest.MapFS) (string, error)
	suggestions              []string
}{
	{
		name: "Luban file name", file: "#demo.item.xlsx", want: twoNames,
		sheets: "=Sheet1\n##var¦id¦name\n##type¦int¦string\n##¦编号¦名称\n¦1¦a\n¦2¦b",
		load: rowsWith[struct {
			T table.Of[int, named] `table:"from=#demo.item.xlsx"`
		}],
		without: rowsWith[plain[int, named]], suggestions: []string{"#demo.item.xlsx was left out", "from=#demo.item.xlsx"},
	},
	{
		name: "Luban rows of names", file: "T.xlsx", want: twoMails, load: rowsWith[plain[int, mail]],
		sheets: `=Sheet1
			##var¦id¦level¦<¦rewards¦<¦<¦<
			##type¦int¦Range¦<¦list,Reward¦<¦<¦<
			##var¦¦max¦min¦0¦<¦1¦<
			##var¦¦¦¦item¦count¦item¦count
			##¦编号¦最高¦最低
			¦1¦9¦1¦7¦2¦8¦3
			¦2¦6¦5¦¦¦9¦1`,
	},
	{
		name: "fields by position", file: "T.xlsx", want: twoMails, load: rowsWith[plain[int, mail]],
		sheets: "=Sheet1\n##var¦id¦level¦<¦rewards¦<¦<¦<\n##¦编号¦最低¦最高\n¦1¦1¦9¦7¦2¦8¦3\n¦2¦5¦6¦9¦1",
	},
	{
		name: "two rows of names", file: "T.xlsx", want: twoMails, load: rowsWith[plain[int, mail]],
		sheets: "=T\nID¦Level¦¦Rewards¦<¦<¦<\n^¦Max¦Min¦Item¦Count¦Item¦Count\n1¦9¦1¦7¦2¦8¦3\n2¦6¦5¦9¦1",
	},
	{
		name: "captions above the names", file: "T.xlsx", want: twoMails,
		sheets: "=T\nGeneral¦Level¦<¦Rewards1¦<¦Rewards2¦<\nID¦Min¦Max¦Item¦Count¦Item¦Count\n1¦1¦9¦7¦2¦8¦3\n2¦5¦6¦9¦1",
		load: rowsWith[struct {
			T table.Of[int, mail] `table:"header=1|2"`
		}],
		without: rowsWith[plain[int, mail]], suggestions: []string{"header=1|2"},
	},
	{
		name: "numbers in the names", file: "T.xlsx", want: twoMails, load: rowsWith[plain[int, mail]],
		sheets: "=T\nID¦Level.Min¦Level.Max¦rewards_1_item¦rewards_1_count¦RewardsItem2¦RewardsCount2\n1¦1¦9¦7¦2¦8¦3\n2¦5¦6¦9¦1",
	},
	{
		name: "structs in a cell", file: "T.xlsx", want: twoMails, load: rowsWith[plain[int, packedMail]],
		sheets:  "=T\nID¦Level¦Rewards\n1¦1，9¦7:2; 8:3;\n2¦{5,6}¦9:1",
		without: rowsWith[plain[int, mail]], suggestions: []string{"sep="},
	},
	{name: "merged list", file: "T.xlsx", want: skills, load: rowsWith[plain[int, hero]], sheets: "=T\nID¦Skills¦<¦<\n1¦11¦12¦13\n2¦¦22"},
	{name: "tabtoy repeated list", file: "T.xlsx", want: skills, load: rowsWith[plain[int, hero]], sheets: "=T\nSkills¦ID¦Skills\n11|12¦1¦13\n¦2¦22"},
	{name: "numbered list", file: "T.xlsx", want: skills, load: rowsWith[plain[int, hero]], sheets: "=T\nID¦Skills[2]¦Skills[0]¦Skills[1]\n1¦13¦11¦12\n2¦22"},
	{
		name: "tabtoy 2", file: "Sample.xlsx", want: "[{ID:1,Props:[100/2,50/1]}]",
		sheets: `=Sample
			ID¦Props¦Props
			int64¦repeated Prop¦repeated Prop
			RepeatCheck:true
			唯一ID¦属性¦属性
			1¦HP:100 Speed:2¦HP:50 Speed:1
			=@Types
			TableName: "Sample"
			ObjectType¦FieldName
			Prop¦ID`,
		load: rowsWith[struct {
			_ struct{} `table:"data=5,skip=@Types"`
			T table.Of[int, struct {
				ID    int     `table:"key"`
				Props []stats `table:"client"`
			}] `table:"name=Sample"`
		}],
	},
	{
		name: "Luban constants", file: "T.xlsx", want: settings,
		sheets: "=Sheet1\n##var#column¦##type¦##\ncolor¦string¦颜色¦#ff0000\n\nbag_size¦int¦背包¦100\ntasks¦list,int¦任务¦7\n^¦^¦^¦8",
		load: rowsWith[struct {
			T table.One[constants] `table:"vertical"`
		}],
		without: rowsWith[struct{ T table.One[constants] }], suggestions: []string{"option vertical"},
	},
	{
		name: "tabtoy constants", file: "T.xlsx", want: settings,
		sheets: "=T\n字段名¦字段类型¦值¦备注\nColor¦string¦#ff0000¦x\nBagSize¦int¦100\nTasks¦int¦7,8",
		load: rowsWith[struct {
			_ struct{}             `table:"header=2,data=5"`
			T table.One[constants] `table:"vertical,data=C,ignore=字段名"`
		}],
		without: rowsWith[struct {
			T table.One[constants] `table:"vertical"`
		}], suggestions: []string{"ignore=字段名", "data=C"},
	},
	{
		name: "xresloader", file: "game.xlsx", want: "[{Hero:1,Level:1,Cost:5},{Hero:1,Level:2,Cost:6},{Hero:2,Level:1,Cost:7}]",
		sheets: "=upgrade_1\n角色¦等级¦消耗\nHero@verifier¦Level¦Cost@1-9|20\n1¦1¦5\n1¦2¦6\n=upgrade_2\n角色¦等级¦消耗\nHero@verifier¦Level¦Cost\n2¦1¦7",
		load: rowsWith[struct {
			T table.Of[upgradeKey, upgrade] `table:"from=upgrade_*"`
		}],
		without: rowsWith[plain[upgradeKey, upgrade]], suggestions: []string{"from=game.xlsx/upgrade_1"},
	},
	{
		name: "gonet", file: "T.xlsx", want: twoNames,
		sheets: "=T\n编号¦名称\nId¦Name\n0¦无\nint¦string\n1¦a\n2¦b\n=Settings_Radio\n名称\nx",
		load: rowsWith[struct {
			T table.Of[int, named] `table:"header=2,data=5"`
		}],
		without: rowsWith[plain[int, named]], suggestions: []string{"data=5"},
	},
	{
		name: "proton", file: "hero.xlsx", want: twoNames,
		sheets: "=英雄|Hero\n索引¦名称\nint¦string\nId¦Name\nserver¦client\n1¦a\n2¦b",
		load: rowsWith[struct {
			T table.Of[int, named] `table:"from=*Hero,data=5"`
		}],
		without: rowsWith[plain[int, named]], suggestions: []string{"from=hero.xlsx/英雄*Hero"},
	},
	{
		name: "ET and east-eden", file: "T.xlsx", want: skills,
		sheets: "=T\nnot read\n\n¦字段名¦Id¦¦Skills¦Icon\n¦类型¦int¦¦int[]¦string\n¦¦1¦x¦11,12,13¦a.png\n¦#¦3¦¦1\n¦¦2¦¦22¦b.png¦note",
		load: rowsWith[struct {
			_ struct{}            `table:"sep=,,ignore=*"`
			T table.Of[int, hero] `table:"data=5"`
		}],
		without: rowsWith[plain[int, hero]], suggestions: []string{"ignore=Icon", "ignore=*", "sep=,", "data=5"},
	},
	{
		name: "NoahGameFrame", file: "Language.xlsx", want: "[{ID:hi,English:Hello},{ID:bye,English:Bye}]",
		sheets: "=Property1\nId¦English\nType¦string\nPublic¦0\nhi¦Hello\n=Property2\nId¦English\nType¦string\nPublic¦0\nbye¦Bye\n=Record\nId¦Rows",
		load: rowsWith[struct {
			_ struct{}               `table:"skip=*"`
			T table.Of[string, text] `table:"from=Language.xlsx/Property*,data=4"`
		}],
		without: rowsWith[struct {
			T table.Of[string, text] `table:"from=Language.xlsx/Property*"`
		}], suggestions: []string{"Property1!A2 (Id): this row has the names of types", "data=", "skip=Record"},
	},
	{name: "sheets with dots", file: "game.xlsx", want: twoNames, load: rowsWith[plain[int, named]], sheets: "=T.a\nID¦Name\n1¦a\n=T.b\nID¦Name\n2¦b\n=T.help\nAsk first."},
	{name: "workbook with a dot", file: "T.food.xlsx", want: twoNames, load: rowsWith[plain[int, named]], sheets: "=Sheet1\nID¦Name\n1¦a\n2¦b"},
}

func testLayouts(t *testing.T, book func(i int) []byte) {
	for i, l := range layouts {
		t.Run(l.name, func(t *testing.T) {
			fsys := converted(t, files{l.file: book(i)})
			got, err := l.load(fsys)
			require.NoError(t, err)
			require.Equal(t, l.want, got)
			if l.without != nil {
				_, err := l.without(fsys)
				for _, option := range l.suggestions {
					require.ErrorContains(t, err, option)
				}
			}
		})
	}
}

func TestLayouts(t *testing.T) {
	testLayouts(t, func(i int) []byte { return draw(t, layouts[i].sheets) })
}

func TestLayoutsSavedByLibreOffice(t *testing.T) {
	dir := t.TempDir()
	for i, l := range layouts {
		require.NoError(t, os.WriteFile(filepath.Join(dir, strconv.Itoa(i)+".xlsx"), draw(t, l.sheets), 0o644))
	}
	out := libreOffice(t, dir, "xlsx")
	testLayouts(t, func(i int) []byte {
		book, err := os.ReadFile(filepath.Join(out, strconv.Itoa(i)+".xlsx"))
		require.NoError(t, err)
		return book
	})
}

func TestWorkbooksThatAreNotes(t *testing.T) {
	book := draw(t, "=T\nID¦Name\n1¦a\n2¦b")
	fsys := converted(t, files{"game.xlsx": book, "#old.xlsx": book, "#broken.xlsx": []byte("PK")})
	got, err := rowsWith[plain[int, named]](fsys)
	require.NoError(t, err)
	require.Equal(t, twoNames, got)

	with, err := table.Check[plain[int, named]](fsys, nil)
	require.NoError(t, err)
	without, err := table.Check[plain[int, named]](converted(t, files{"game.xlsx": book}), nil)
	require.NoError(t, err)
	require.Equal(t, without.Version, with.Version)

	_, err = rowsWith[struct {
		T table.Of[int, named] `table:"from=#broken.xlsx"`
	}](fsys)
	require.ErrorContains(t, err, "#broken.xlsx: the file is incomplete")
}
