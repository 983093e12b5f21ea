// SPDX-License-Identifier: MIT

package orm_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm"
)

// rowSource is a store that makes its rows on demand. Any call other than a query panics.
type rowSource struct {
	orm.Store
	count, version int
	data           func(i int) string
	failAt         int
}

func (rowSource) Capabilities() orm.Capabilities { return orm.Capabilities{} }

func (s rowSource) Find(_ context.Context, _ *orm.Table, q orm.Query) (rows []orm.Row, err error) {
	last := 0
	if q.After != nil {
		last, err = strconv.Atoi(strings.TrimPrefix(q.After.Key, "player/"))
	}
	for i := last + 1; i <= min(last+q.Limit, s.count); i++ {
		if i == s.failAt {
			return nil, errors.New("connection lost")
		}
		rows = append(rows, orm.Row{Key: fmt.Sprint("player/", i), Schema: s.version, Data: []byte(s.data(i))})
	}
	return rows, err
}

// checkRows returns a line for each problem of the documents, and all causes.
func checkRows(t *testing.T, typ *orm.Type, version int, docs ...string) (lines []string, causes string) {
	t.Helper()
	store := rowSource{count: len(docs), version: version, data: func(i int) string { return docs[i-1] }}
	reports, err := orm.Check(t.Context(), store, orm.Config{Types: []*orm.Type{typ}, MaxDocBytes: 2000}, nil)
	require.NoError(t, err)
	require.Equal(t, map[int]int64{version: int64(len(docs))}, reports[0].Versions)
	for _, p := range reports[0].Problems {
		outcome := map[bool]string{true: "fails", false: "left"}[p.Fails]
		lines = append(lines, fmt.Sprintf("%s %s %d %v", p.Field, outcome, p.Documents, p.Keys))
		causes += p.Cause + "\n"
	}
	return lines, causes
}

func TestCheckNamesEveryField(t *testing.T) {
	type data struct {
		Level int8
		Luck  float32
		PIN   int8 `troupe:",secret"`
		Slots [2]int
		Bag   map[int8]*toolAfter
	}
	lines, causes := checkRows(t, orm.Document[data]("player"), 1,
		`{"Level":1,"Luck":0.10,"Copper":0,"Bag":{"1":{"ID":1,"Uses":2,"Color":"red"},"2":null}}`,
		`{"Level":300,"Copper":5,"PIN":4711}`,
		`{"Luck":16777217,"Bag":{"1":{"Edge":1},"2":{"Edge":2}}}`,
		`{"Level":"high","Slots":[1,2,3],"Bag":{"999":{"Edge":1}}}`,
		`{"Level":`,
		`{"Level":1`+strings.Repeat(" ", 2000)+`}`,
	)
	require.Equal(t, []string{
		" fails 2 [player/5 player/6]",
		"Bag fails 1 [player/4]",
		"Bag[].Edge left 2 [player/3 player/4]",
		"Copper left 1 [player/2]",
		"Level fails 2 [player/2 player/4]",
		"Luck left 1 [player/3]",
		"PIN fails 1 [player/2]",
		"Slots fails 1 [player/4]",
	}, lines)
	require.Contains(t, causes, "300 does not fit into int8")
	require.NotContains(t, causes, "4711")
}

func TestCheckFindsWhatAnUpgradeForgets(t *testing.T) {
	type data struct {
		Copper    int64
		Title     string
		Bag, Bank []toolBefore
		Worn      *toolBefore
		_         struct{} `orm:"removed=Season"`
		Base      struct{ Outbox orm.Outbox }
	}
	typ := orm.Document[data]("player", orm.Version(2), orm.UpgradeFrom(1, func(old data) (data, error) {
		next := data{Copper: old.Copper / 100, Bag: old.Bag}
		for _, tool := range old.Bank {
			next.Bank = append(next.Bank, toolBefore{ID: tool.ID, Uses: tool.Uses})
		}
		return next, nil
	}))
	const tool = `{"ID":1,"Uses":2,"Color":"red"}`
	lines, _ := checkRows(t, typ, 1,
		`{"Copper":5,"Title":"","Season":3,"Base":{"Outbox":`+string(toJSON(t, fullOutbox()))+`}}`,
		`{"Copper":500,"Title":"Sir","Bag":[`+tool+`],"Bank":[`+tool+`,`+tool+`],"Worn":`+tool+`}`,
		`{"Title":"Lady"}`,
		`{"Ancient":0}`,
	)
	require.Equal(t, []string{
		"Ancient fails 1 [player/4]", "Bank[].Color left 1 [player/2]", "Title left 2 [player/2 player/3]", "Worn left 1 [player/2]",
	}, lines)
}

// The function validates, applies a default, loops on a field, and has a result that varies.
func TestCheckProbesRealisticUpgrade(t *testing.T) {
	type old struct {
		Level, Slots, Count, Stack int
		Rating                     *int
		Tags                       map[string]bool
	}
	type data struct {
		Slots, Stacks, Serial int
		Tags                  []string
	}
	serial := 0
	typ := orm.Document[data]("player", orm.Version(2), orm.UpgradeFrom(1, func(o old) (data, error) {
		if o.Level < 1 {
			return data{}, errors.New("bad level")
		}
		serial++
		next := data{Slots: max(o.Slots, 1), Serial: serial, Tags: slices.Collect(maps.Keys(o.Tags))}
		for rest := o.Count; rest >= o.Stack; rest -= o.Stack {
			next.Stacks++
		}
		return next, nil
	}))
	lines, _ := checkRows(t, typ, 1, `{"Level":7,"Slots":1,"Count":50,"Stack":20,"Rating":0,"Tags":{"a":true,"b":true,"c":true}}`)
	require.Equal(t, []string{"Level left 1 [player/1]", "Rating left 1 [player/1]"}, lines)
}

func TestCheckFindsRoundedIDs(t *testing.T) {
	typ := orm.Document[farmV2]("player", orm.Version(2), orm.Upgrade(1, func(data []byte) ([]byte, error) {
		var doc map[string]any
		err := json.Unmarshal(data, &doc)
		return toJSON(t, doc), err
	}))
	lines, _ := checkRows(t, typ, 1, string(toJSON(t, farmV2{1 << 53, fullOutbox()})), `{"Gold":9007199254740993}`)
	require.Equal(t, []string{"Gold left 1 [player/2]"}, lines)
}

func TestCheckProbesAnUpgradeOfJSON(t *testing.T) {
	typ := orm.Document[barnAfter]("player", orm.Version(2), orm.Upgrade(1, func(data []byte) ([]byte, error) {
		var old walletV1
		err := json.Unmarshal(data, &old)
		return toJSON(t, old), err
	}))
	lines, _ := checkRows(t, typ, 1, `{"Copper":5,"Title":"Sir","Gems":2}`)
	require.Equal(t, []string{"Gems left 1 [player/1]"}, lines)
}

func TestCheckReportsVersionsThatDoNotLoad(t *testing.T) {
	typ := orm.Document[wallet]("player", orm.Version(3), orm.UpgradeFrom(2, func(old wallet) (wallet, error) { return wallet{1 / old.Gold}, nil }))
	for version, want := range map[int]string{1: "no upgrade from version 1", 2: "divide by zero", 4: "stored version 4"} {
		lines, causes := checkRows(t, typ, version, `{"Gold":0}`)
		require.Equal(t, []string{" fails 1 [player/1]"}, lines)
		require.Contains(t, causes, want)
	}
}

func TestCheckReadsShortLivedDocuments(t *testing.T) {
	type match struct{ Round int }
	store := rowSource{count: 3, version: 1, data: func(int) string { return `{"Round":1}` }}
	reports, err := orm.Check(t.Context(), store, orm.Config{Types: []*orm.Type{orm.Document[match]("match", orm.ShortLived())}}, nil)
	require.NoError(t, err)
	require.EqualValues(t, 3, reports[0].Documents)
	require.Empty(t, reports[0].Problems)
}

func TestCheckFailsIfIncomplete(t *testing.T) {
	store := rowSource{count: 100, failAt: 50, version: 1, data: func(int) string { return "{}" }}
	_, err := orm.Check(t.Context(), store, orm.Config{Types: []*orm.Type{playerType}}, nil)
	require.ErrorContains(t, err, "connection lost")
}

// Each document has a problem in a field of its own.
func TestCheckNeedsConstantMemory(t *testing.T) {
	const count = 100_000
	store := rowSource{count: count, version: 1, data: func(i int) string { return fmt.Sprintf(`{"Gold":1,"F%d":1}`, i) }}
	var early, late runtime.MemStats
	reports, err := orm.Check(t.Context(), store, orm.Config{Types: []*orm.Type{playerType}}, func(_ string, documents int64) {
		switch {
		case documents == count:
			runtime.GC()
			runtime.ReadMemStats(&late)
		case documents > count/10 && early.HeapAlloc == 0:
			runtime.GC()
			runtime.ReadMemStats(&early)
		}
	})
	require.NoError(t, err)
	var total int64
	for _, p := range reports[0].Problems {
		total += p.Documents
	}
	require.EqualValues(t, count, total)
	require.Less(t, late.HeapAlloc, early.HeapAlloc+1<<20)
}
