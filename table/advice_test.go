// SPDX-License-Identifier: MIT

package table

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/tablefile"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/table/report"
)

type (
	goodsRow[K comparable] struct {
		ID     K `table:"key"`
		Name   string
		Price  int `table:"min=1"`
		Weight int `table:"optional"`
		Skills []int
	}
	labelRow[K comparable] struct {
		ID   K `table:"key"`
		Name string
	}
	// design is what a designer and a programmer can change.
	design struct {
		sheets  map[string][][]string
		options []string
	}
)

func (d design) clone() design {
	c := design{map[string][][]string{}, slices.Clone(d.options)}
	for name, rows := range d.sheets {
		for _, row := range rows {
			c.sheets[name] = append(c.sheets[name], slices.Clone(row))
		}
	}
	return c
}

func pick[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }

// generateDesign returns sheets in a random layout with at most one mistake, and their entries as
// fmt.Sprint prints them.
func generateDesign(random *rand.Rand, keyFormat string, typed bool) (d design, want []string) {
	d.sheets = map[string][][]string{}
	lists, clientColumn := pick(random, "|", ";", "columns", "rows"), pick(random, true, false)
	width := 2
	if typed {
		width = 5
	}
	if typed && lists == "columns" {
		width = 6
	}
	names := []string{"ID", "Name", "Price", "Weight", "Skills", "Skills2"}
	if lists == "columns" {
		names[4] = "Skills1"
	}
	types := []string{"string", "string", "int", "int", "int[]", "int[]"}
	captions := pick(random, []string{"编号", "名称", "价格", "重量", "技能1", "技能2"}, []string{"Item ID", "Shown name", "Price in gold", "Kilograms", "First", "Second"})
	marks := []string{"all", "client", "server", "all", "all", "all"}
	headers := [][][]string{{names}, {names, types}, {names, types, captions}, {names, types, marks, captions}, {captions, names, types}}
	header := pick(random, headers...)
	files := []string{"Goods.a.csv", "Goods.b.csv"}[:pick(random, 1, 2)]
	var entries []int // the rows of the last sheet that have a key
	for _, name := range files {
		if random.IntN(4) == 0 {
			header = pick(random, headers...)
		}
		rows := slices.Clone(header)
		entries = nil
		for range 1 + random.IntN(3) {
			n := 11 + len(want)
			first, second := strconv.Itoa(n+20), strconv.Itoa(n+30)
			row := []string{fmt.Sprintf(keyFormat, n), pick(random, "Sword", "木剑"), strconv.Itoa(n), "3", first, second}
			entries, rows = append(entries, len(rows)), append(rows, row)
			if !typed {
				want = append(want, fmt.Sprintf("{%s %s}", row[0], row[1]))
				continue
			}
			want = append(want, fmt.Sprintf("{%s %s %d 3 [%s %s]}", row[0], row[1], n, first, second))
			switch lists {
			case "rows":
				rows = append(rows, []string{"", "", "", "", second})
			case "|", ";":
				row[4] += lists + second
			}
		}
		for i, row := range rows {
			row = slices.Clone(row[:width])
			if clientColumn && row[0] == "ID" {
				row = append(row, "Icon")
			} else if clientColumn && slices.Contains(entries, i) {
				row = append(row, "a.png")
			}
			d.sheets[name] = append(d.sheets[name], row)
		}
	}
	d.plantMistake(random, files[len(files)-1], pick(random, entries...), width)
	return d, want
}

func (d design) plantMistake(random *rand.Rand, file string, at, width int) {
	rows := d.sheets[file]
	row, typed := rows[at], width > 2
	names := rows[slices.IndexFunc(rows, func(row []string) bool { return row[0] == "ID" })]
	column := random.IntN(width)
	switch mistake := random.IntN(10); {
	case mistake == 0:
		row[pick(random, 0, 1)] = ""
	case mistake == 1 && typed:
		row[2] = pick(random, "5O", "0", "", "five", "五", "#N/A", "1.5")
	case mistake == 2 && typed:
		row[4] = pick(random, "1,200", "x", "")
	case mistake == 3 && firstMark(row[0]) < 0:
		row[0] = pick(random, "1O", "l", "1.5", "ten")
	case mistake == 4:
		names[column] = pick(random, "", names[column][1:], "x"+names[column], "其他")
	case mistake == 5: // the whole sheet was sorted
		d.sheets[file] = slices.Insert(slices.Delete(rows, at, at+1), 0, row)
	case mistake == 6:
		delete(d.sheets, file)
		d.sheets[pick(random, "Godos.b.csv", "Sheet2.csv")] = rows
	case mistake == 7: // a cell was inserted
		rows[at] = slices.Insert(row, min(column, 2), "")
	}
}

func loadDesign[K comparable, R any](t *testing.T, d design) (rows []string, problems report.Errors) {
	type tables struct{ Goods Of[K, R] }
	s, err := schemaOf[tables]()
	require.NoError(t, err)
	goods := s.tables[0]
	for _, option := range d.options {
		goods.layout, err = goods.with(option, func(name, value string) error {
			list := map[string]*patterns{"from": &goods.from, "skip": &s.skip}[name]
			*list = append(*list, patternsOf(value)...)
			return nil
		})
		require.NoError(t, err)
	}
	goods.row.inheritSeparator(goods.sep)
	files := map[string][]byte{}
	for name, cells := range d.sheets {
		var text bytes.Buffer
		require.NoError(t, csv.NewWriter(&text).WriteAll(cells))
		files[name] = text.Bytes()
	}
	v, err := load[tables](s, files, nil)
	if err != nil {
		return nil, problemsOf(err)
	}
	for _, row := range v.tables.Goods.All() {
		rows = append(rows, fmt.Sprint(row))
	}
	return rows, v.doubts
}

var suggestedOption = regexp.MustCompile(`adds the option ([^ ]+)`)

// follow returns the result of each piece of advice in a problem, whether or not its condition holds.
func (d design) follow(p report.Problem) (results []design) {
	for _, match := range suggestedOption.FindAllStringSubmatch(p.Text, -1) {
		c := d.clone()
		c.options = append(c.options, match[1])
		results = append(results, c)
	}
	cell, isCell := tablefile.ParseArea(p.Cell + ":" + p.Cell)
	c := d.clone()
	switch rows := c.sheets[p.File]; {
	case strings.Contains(p.Text, "start it with #"):
		rows[cell.Top-1][0] = "#" + rows[cell.Top-1][0]
	case !strings.Contains(p.Text, "start its name with #"):
		return results
	case isCell:
		rows[cell.Top-1][cell.Left] = "#" + rows[cell.Top-1][cell.Left]
	default:
		delete(c.sheets, p.File)
	}
	return append(results, c)
}

func testAdvice[K comparable, R any](t *testing.T, keyFormat string, typed bool) {
	seeds, helped := 5000, 0
	if !testlevel.IsLong() {
		seeds = 300
	}
	for seed := range seeds {
		random := rand.New(rand.NewPCG(uint64(seed), 0))
		d, want := generateDesign(random, keyFormat, typed)
		for step := range 10 {
			got, problems := loadDesign[K, R](t, d)
			if problems == nil {
				slices.Sort(got)
				require.Equal(t, want, got, "seed %d, step %d: %q", seed, step, d)
				helped += min(step, 1)
			}
			var choices []design
			for _, p := range problems {
				require.NotContains(t, p.Text+p.Chinese, "%!")
				choices = append(choices, d.follow(p)...)
			}
			if choices == nil {
				break
			}
			d = pick(random, choices...)
		}
	}
	require.Greater(t, helped, seeds/10, "advice must also lead to tables that load")
}

func TestAdviceGivesTheDesignersDataOrARefusal(t *testing.T) {
	testlevel.Long(t, "a large matrix")
	t.Run("numbers", func(t *testing.T) { testAdvice[int, goodsRow[int]](t, "%d", true) })
	t.Run("text key", func(t *testing.T) { testAdvice[string, goodsRow[string]](t, "item_%d", true) })
	t.Run("only the key is a number", func(t *testing.T) { testAdvice[int, labelRow[int]](t, "%d", false) })
	t.Run("only text", func(t *testing.T) { testAdvice[string, labelRow[string]](t, "W%d", false) })
}
