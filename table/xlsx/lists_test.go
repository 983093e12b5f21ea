// SPDX-License-Identifier: MIT

package xlsx_test

import (
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/table"
)

type (
	dialogue struct {
		ID    int      `table:"key"`
		Lines []string `table:"client,sep=,"`
	}
	valued[V any] struct {
		ID int `table:"key"`
		V  V   `table:"client"`
	}
	parallel struct {
		ID          int   `table:"key"`
		Item, Count []int `table:"client,optional"`
	}
	leveled struct {
		ID      string `table:"key"`
		Name    string
		Exp, HP []int `table:"client,optional"`
	}
	stage[V any] struct {
		ID   int `table:"key"`
		Name string
		V    []V `table:"client"`
	}
	crop struct {
		ID         string `table:"key"`
		Seed, Sell int    `table:"min=1"`
	}
)

// sheetCase is a sheet T with either its rows, or a part of its refusal.
type sheetCase struct {
	load                 func(fstest.MapFS) (string, error)
	sheet, want, refusal string
	never                string // a pattern that the refusal must not match
}

func testSheets(t *testing.T, cases map[string]sheetCase) {
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			got, err := c.load(converted(t, files{"game.xlsx": draw(t, "=T\n"+c.sheet)}))
			if c.refusal == "" {
				require.NoError(t, err)
				require.Equal(t, c.want, got)
				return
			}
			require.ErrorContains(t, err, c.refusal, got)
			if c.never != "" {
				require.NotRegexp(t, c.never, err.Error())
			}
		})
	}
}

const anyAdvice = "option|with #"

func TestOnlyTheSeparatorSplitsText(t *testing.T) {
	type speech struct {
		ID    int                          `table:"key"`
		Lines []struct{ Who, Text string } `table:"client,sep=;:"`
		Words []string                     `table:"client,sep= "`
		Waits []int                        `table:"client,sep=,"`
	}
	testSheets(t, map[string]sheetCase{
		"comma": {load: rowsWith[plain[int, dialogue]], sheet: "ID¦Lines\n1¦客官，里面请。,慢走，", want: "[{ID:1,Lines:[客官，里面请。,慢走，]}]"},
		"structs, spaces and numbers": {
			load: rowsWith[plain[int, speech]], sheet: "ID¦Lines¦Words¦Waits\n1¦甲:注意：左；右;乙:好¦はい\u3000どうぞ いいえ¦1，2",
			want: "[{ID:1,Lines:[{Who:甲,Text:注意：左；右},{Who:乙,Text:好}],Words:[はい\u3000どうぞ,いいえ],Waits:[1,2]}]",
		},
		"bar": {load: rowsWith[plain[int, valued[[]string]]], sheet: "ID¦V\n1¦火｜水", refusal: "to separate values, type |"},
	})
	r, err := table.Check[plain[int, dialogue]](converted(t, files{"T.xlsx": draw(t, "=T\nID¦Lines\n1¦好，走。\n2¦火，水")}), nil)
	require.NoError(t, err)
	require.Len(t, r.Notes, 1)
	require.Contains(t, r.Notes[0].String(), "T!B3 (Lines): the full-width ， does not separate text")
}

func TestNumberedColumns(t *testing.T) {
	const pairs, two = "ID¦Item1¦Count1¦Item2¦Count2\n", "[{ID:1,V:[{Item:7,Count:2},{Item:8,Count:3}]}]"
	structs, lists, numbers := rowsWith[plain[int, valued[[]reward]]], rowsWith[plain[int, parallel]], rowsWith[plain[int, valued[[]int]]]
	testSheets(t, map[string]sheetCase{
		"structs":            {load: structs, sheet: pairs + "1¦7¦2¦8¦3", want: two},
		"below captions":     {load: structs, sheet: "ID¦道具¦数量\n" + pairs + "1¦7¦2¦8¦3", want: two},
		"other marks":        {load: structs, sheet: "ID¦Item[2]¦item_1¦Count:1¦V:2:Count\n1¦8¦7¦2¦3", want: two},
		"gap in a struct":    {load: structs, sheet: pairs + "1¦7¦¦8¦3", refusal: "C2 (Count1): the cell is empty", never: anyAdvice},
		"gap in a list":      {load: lists, sheet: pairs + "1¦7¦¦8¦3", refusal: "C2 (Count1): the list Count lacks a value"},
		"gap, grouped":       {load: lists, sheet: "ID¦Item¦<¦Count¦<\n1¦7¦8¦¦3", refusal: "D2 (Count): the list Count lacks"},
		"missing column":     {load: lists, sheet: "ID¦Item1¦Item2¦Count2\n1¦7¦8¦3", refusal: "the list Count lacks"},
		"two in one cell":    {load: lists, sheet: pairs + "1¦7|9¦2¦8¦3", refusal: "the list Count lacks"},
		"unrelated lists":    {load: lists, sheet: "ID¦Item1¦Item2¦Count1¦Count2\n1¦¦8¦3", want: "[{ID:1,Item:[8],Count:[3]}]"},
		"unused pair":        {load: lists, sheet: pairs + "1¦¦¦8¦3", want: "[{ID:1,Item:[8],Count:[3]}]"},
		"required list":      {load: numbers, sheet: "ID¦V1¦V2¦V3\n1¦5¦¦7", refusal: "C2 (V2): the list V lacks"},
		"colons":             {load: numbers, sheet: "ID¦V:1¦V：2¦V:3\n1¦5¦6", want: "[{ID:1,V:[5,6]}]"},
		"colons in a struct": {load: rowsWith[plain[int, valued[reward]]], sheet: "ID¦V:Item¦V:Count\n1¦5¦6", want: "[{ID:1,V:{Item:5,Count:6}}]"},
		"two candidates": {load: rowsWith[plain[int, struct {
			ID             int `table:"key"`
			Costs, Rewards []reward
		}]], sheet: pairs + "1¦7¦2¦8¦3", refusal: "no such column", never: anyAdvice},
		"typo under ignore=*": {load: rowsWith[struct {
			T table.Of[int, hero] `table:"ignore=*"`
		}], sheet: "ID¦Skills1¦Skils2\n1¦5¦6", refusal: "spell it like Skills1"},
	})
}

func TestContinuedRows(t *testing.T) {
	const first, two = "ID¦Name¦Exp¦HP\na¦Monk¦1¦5\n", "[{ID:1,V:[{Item:7,Count:2},{Item:8,Count:3}]}]"
	heroes, stages, bare := rowsWith[plain[string, leveled]], rowsWith[plain[int, stage[reward]]], rowsWith[plain[int, valued[[]int]]]
	type declared struct {
		T table.Of[int, valued[[]int]] `table:"continued"`
	}
	testSheets(t, map[string]sheetCase{
		"lists":                  {load: heroes, sheet: first + "¦¦2¦6\n#¦¦9¦9\n¦¦3\nb¦Bard¦4¦7", want: "[{ID:a,Exp:[1,2,3],HP:[5,6]},{ID:b,Exp:[4],HP:[7]}]"},
		"structs":                {load: stages, sheet: "ID¦Name¦Item¦Count\n1¦a¦7¦2\n¦¦8¦3", want: two},
		"below the key":          {load: stages, sheet: "ID¦Name¦V.Item¦V.Count\n1¦a\n¦¦7¦2\n¦¦8¦3", want: two},
		"merged":                 {load: stages, sheet: "ID¦Name¦Item¦Count\n1¦a¦7¦2\n^¦^¦8¦3", want: two},
		"Luban":                  {load: stages, sheet: "##var¦id¦name¦*v¦<\n##var¦¦¦count¦item\n¦1¦a¦2¦7\n¦¦¦3¦8", want: two},
		"bad cell":               {load: heroes, sheet: first + "¦¦x¦6", refusal: "T!C3 (Exp)"},
		"gap":                    {load: heroes, sheet: first + "¦¦2\n¦¦3¦7", refusal: "D3 (HP): the list HP lacks"},
		"forgotten key":          {load: heroes, sheet: first + "¦Bard¦2¦6", refusal: "A3 (ID): the key is empty", never: anyAdvice},
		"below a left-out entry": {load: heroes, sheet: first + "#b¦Bard¦2¦6\n¦¦3¦7", refusal: "A4 (ID): the key is empty, and no entry"},
		"below a blank row":      {load: heroes, sheet: first + "\n¦¦3¦7", refusal: "no entry is directly above"},
		"only lists":             {load: bare, sheet: "ID¦V\n1¦5\n¦6", refusal: "merge the key cells", never: anyAdvice},
		"only lists, often":      {load: bare, sheet: "ID¦V\n1¦5\n¦6\n¦7", refusal: "option continued"},
		"only lists, merged":     {load: bare, sheet: "ID¦V\n1¦5\n^¦6", want: "[{ID:1,V:[5,6]}]"},
		"only lists, declared":   {load: rowsWith[declared], sheet: "ID¦V\n1¦5\n¦6", want: "[{ID:1,V:[5,6]}]"},
		"inner list": {load: rowsWith[plain[int, stage[struct {
			Wave  int `table:"optional"`
			Enemy []int
		}]]], sheet: "ID¦Name¦Wave¦Enemy\n1¦a¦1¦5\n¦¦¦6", refusal: "a list inside a list"},
		"reference": {load: rowsWith[plain[ItemID, struct {
			ID   ItemID `table:"key"`
			Name string
			Next []ItemID
		}]], sheet: "ID¦Name¦Next\n1¦a¦1\n¦¦9", refusal: "C3 (Next): T has no row 9"},
	})
	r, err := table.Check[declared](converted(t, files{"T.xlsx": draw(t, "=T\nID¦V\n1¦5\n¦6\n2¦7")}), nil)
	require.NoError(t, err)
	require.Equal(t, "entries that continue in rows without a key: 1 (2-3)", r.Notes[0].Text)
}

type loot[I any] struct {
	ID     int `table:"key"`
	Name   string
	Item   []I       `table:"client,optional"`
	Weight []float64 `table:"client"`
}

func TestTotalsRow(t *testing.T) {
	const head, total = "ID¦Name¦Item¦Weight\n", "seems to be a total"
	const two = head + "1¦a¦7¦0.1\n2¦b¦9¦0.2\n"
	numbers, texts := rowsWith[plain[int, loot[int]]], rowsWith[plain[int, loot[string]]]
	single, structs := rowsWith[plain[int, stage[int]]], rowsWith[plain[int, stage[reward]]]
	testSheets(t, map[string]sheetCase{
		"sum":                 {load: numbers, sheet: head + "1¦a¦7|8¦30|70\n2¦b¦9¦100\n¦¦¦200", refusal: "A4 (ID): the row has no key and " + total, never: "option"},
		"average":             {load: numbers, sheet: two + "¦¦¦0.15", refusal: total},
		"all columns":         {load: numbers, sheet: two + "¦¦16¦0.3", refusal: total},
		"above a note":        {load: numbers, sheet: two + "¦¦16¦0.3\n#end", refusal: total},
		"label":               {load: texts, sheet: two + "¦¦合计¦0.3", refusal: total},
		"of an entry":         {load: numbers, sheet: head + "1¦a¦7¦30\n¦¦8¦70\n¦¦¦100\n2¦b¦9¦5", refusal: "A4 (ID): the row has no key"},
		"of a group":          {load: numbers, sheet: two + "¦¦¦0.3\n3¦c¦9¦5", refusal: "A4 (ID): the row has no key"},
		"one list":            {load: single, sheet: "ID¦Name¦V\n1¦a¦5\n¦¦6\n2¦b¦7\n¦¦18", refusal: "A5 (ID): the row has no key"},
		"without text cells":  {load: single, sheet: "ID¦Name¦V\n1¦a¦5|6\n2¦b¦7\n3¦c¦8\n¦¦15", refusal: total},
		"structs":             {load: structs, sheet: "ID¦Name¦Item¦Count\n1¦a¦7¦2\n2¦b¦8¦3\n¦¦15¦5", refusal: total},
		"of an entry, filled": {load: numbers, sheet: head + "1¦a¦7¦30\n¦¦8¦70\n¦¦15¦100\n2¦b¦9¦5", refusal: "A4 (ID): the row has no key"},
		"one term":            {load: structs, sheet: "ID¦Name¦Item¦Count\n1¦a¦0¦2\n2¦b¦8¦3\n¦¦8¦5", refusal: total},
		"longer label":        {load: texts, sheet: two + "¦¦Total weight¦0.3", refusal: total},
		"label in a note":     {load: single, sheet: "ID¦Name¦V¦#Note\n1¦a¦10\n¦¦20\n¦¦30¦sum of a\n2¦b¦7", refusal: total},
		"item like a label":   {load: texts, sheet: two + "¦¦Total War¦5", want: "[{ID:1,Item:[7],Weight:[0.1]},{ID:2,Item:[9,Total War],Weight:[0.2,5]}]"},
		"numbered shares":     {load: numbers, sheet: head + "1¦a¦1¦20\n¦¦2¦30\n¦¦3¦50", want: "[{ID:1,Item:[1,2,3],Weight:[20,30,50]}]"},
		"marked":              {load: numbers, sheet: two + "#¦¦¦0.3", want: "[{ID:1,Item:[7],Weight:[0.1]},{ID:2,Item:[9],Weight:[0.2]}]"},
		"merged":              {load: numbers, sheet: two + "^¦^¦¦0.3", want: "[{ID:1,Item:[7],Weight:[0.1]},{ID:2,Item:[9],Weight:[0.2,0.3]}]"},
		"sum by accident":     {load: numbers, sheet: two + "¦¦8¦0.3", want: "[{ID:1,Item:[7],Weight:[0.1]},{ID:2,Item:[9,8],Weight:[0.2,0.3]}]"},
		"shares of a whole":   {load: single, sheet: "ID¦Name¦V\n1¦a¦9\n2¦b¦20\n¦¦30\n¦¦50", want: "[{ID:1,V:[9]},{ID:2,V:[20,30,50]}]"},
		"unrelated lists":     {load: numbers, sheet: head + "1¦a¦7¦1\n¦¦¦4\n2¦b¦9¦2\n¦¦¦4", want: "[{ID:1,Item:[7],Weight:[1,4]},{ID:2,Item:[9],Weight:[2,4]}]"},
	})
}

func TestSeveralValuesInContinuedRow(t *testing.T) {
	const head = "ID¦Name¦Item¦Weight\n"
	lists := rowsWith[plain[int, loot[int]]]
	testSheets(t, map[string]sheetCase{
		"first row":  {load: lists, sheet: head + "1¦a¦7|9¦30\n¦¦8¦70", refusal: "C2 (Item): the cell has more values than the list Weight", never: anyAdvice},
		"last row":   {load: lists, sheet: head + "1¦a¦7¦30\n¦¦8¦60|10", refusal: "D3 (Weight): the cell has more values"},
		"same total": {load: lists, sheet: head + "1¦a¦7|9¦30\n¦¦8¦60|10", refusal: "more values"},
		"both lists": {load: lists, sheet: head + "1¦a¦7|9¦30|10\n¦¦8¦60", want: "[{ID:1,Item:[7,9,8],Weight:[30,10,60]}]"},
		"one list":   {load: lists, sheet: head + "1¦a¦7|9¦30\n¦¦8", want: "[{ID:1,Item:[7,9,8],Weight:[30]}]"},
		"packed structs": {load: rowsWith[plain[int, struct {
			ID      int `table:"key"`
			Name    string
			Rewards []reward `table:"sep=;:"`
			Weight  []int
		}]], sheet: "ID¦Name¦Rewards¦Weight\n1¦a¦7:1;9:1¦30\n¦¦8:1¦70", refusal: "more values"},
	})
}

func TestTextsInBrackets(t *testing.T) {
	const refusal = "the brackets and quotes"
	commas, bars := rowsWith[plain[int, dialogue]], rowsWith[plain[int, valued[[]string]]]
	cases := map[string]sheetCase{
		"struct": {load: rowsWith[plain[int, struct {
			ID   int                        `table:"key"`
			Line struct{ Who, Text string } `table:"sep=,"`
		}]], sheet: `ID¦Line` + "\n" + `1¦["Ann","Hi"]`, refusal: refusal},
	}
	for _, cell := range []string{`["fire","ice"]`, `['fire', 'ice']`, `[fire,ice]`, `["fire"]`, `[]`, `{"a]","b"}`} {
		cases["commas "+cell] = sheetCase{load: commas, sheet: "ID¦Lines\n1¦" + cell, refusal: refusal, never: anyAdvice}
		cases["bars "+cell] = sheetCase{load: bars, sheet: "ID¦V\n1¦" + cell, refusal: refusal, never: anyAdvice}
	}
	for _, cell := range []string{`(fire,ice)`, `【火,冰】`, `[fire,ice],`, `[[a,b],[c]]`} {
		cases[cell] = sheetCase{load: commas, sheet: "ID¦Lines\n1¦" + cell, refusal: refusal}
	}
	for _, cell := range []string{`[Boss]`, `{name}`, `[b]Hi[/b],[i]Bye[/i]`, `(sighs) Hi,Bye (waves)`} {
		cases[cell] = sheetCase{load: commas, sheet: "ID¦Lines\n1¦" + cell, want: "[{ID:1,Lines:[" + cell + "]}]"}
	}
	testSheets(t, cases)
}

func TestSheetNameThatNoFileCanHave(t *testing.T) {
	tables, err := table.Load[struct {
		Rules table.One[struct{ Level int }] `table:"name=Caption|Rules"`
	}](converted(t, files{"game.xlsx": draw(t, "=Caption|Rules\nLevel\n3")}))
	require.NoError(t, err)
	require.Equal(t, 3, tables.Rules.Get().Level)
}

func TestAdvice(t *testing.T) {
	crops, texts, heroes := rowsWith[plain[string, crop]], rowsWith[plain[string, text]], rowsWith[plain[int, hero]]
	const types = "ID¦English\nstring¦string\n"
	testSheets(t, map[string]sheetCase{
		"typos":              {load: crops, sheet: "ID¦Seed¦Sell\nrye¦3¦1O\noat¦0¦4\nrice¦2¦6", refusal: "is not a number", never: anyAdvice},
		"typo below types":   {load: crops, sheet: "ID¦Seed¦Sell\nstring¦int¦int\nrye¦3¦1O\nrice¦2¦6", refusal: "data=3", never: "data=4"},
		"captions":           {load: texts, sheet: types + "编号¦英文\nhi¦Hello", refusal: `data=4 (it skips row 2 "string", 3 "编号"; the data starts in row 4 "hi")`, never: "data=3"},
		"unknown captions":   {load: texts, sheet: types + "词条¦英文\nhi¦Hello", refusal: "check whether the next rows are entries", never: `data=\d`},
		"sheets that differ": {load: texts, sheet: types + "hi¦Hello\n=T.more\nID¦English\nbye¦Bye", refusal: "the same in all sheets", never: `data=\d`},
		"client column":      {load: heroes, sheet: "ID¦Skills¦Icon\n1¦2¦a.png", refusal: "ignore=Icon (it skips the values under C1)"},
		"renamed column":     {load: heroes, sheet: "ID¦技能\n1¦2", refusal: "the sheet lacks Skills", never: anyAdvice},
		"wildcard in a name": {load: rowsWith[plain[int, named]], sheet: "ID¦Name¦N*\n1¦a¦b", refusal: "no such column", never: "ignore="},
		"thousands":          {load: heroes, sheet: "ID¦Skills\n1¦1,000", refusal: "one value or several", never: anyAdvice},
		"copy of a sheet":    {load: heroes, sheet: "ID¦Skills\n1¦2\n=Backup\nID¦Skills\n1¦3", refusal: "skip=Backup (it skips all rows of game.xlsx/Backup)", never: "from="},
		"further sheet":      {load: heroes, sheet: "ID¦Skills\n1¦2\n=More\nID¦Skills\n2¦3", refusal: "from=game.xlsx/More", never: "skip="},
		"moved header": {load: rowsWith[struct {
			T table.Of[string, crop] `table:"header=2,data=4"`
		}], sheet: "ID¦Seed¦Sell\nstring¦int¦int\nrye¦3¦4\noat¦1¦2", refusal: "header=1,data=3"},
		"constant in two columns": {load: rowsWith[struct {
			T table.One[constants] `table:"vertical"`
		}], sheet: "Color¦red\nBagSize¦1\nTasks¦7¦8", refusal: "one value for each name", never: anyAdvice},
	})
}
