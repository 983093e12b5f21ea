// SPDX-License-Identifier: MIT

package history_test

import (
	"cmp"
	"context"
	"encoding/json"
	"log/slog"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/history"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

type gem struct {
	Code  string `orm:"item"`
	Facet uint8
}

type gear struct {
	UID     uint32 `orm:"item,name=u.id"`
	Sockets []*gem
	Marks   map[int8]string
}

// shapes has each form of value that a document can have.
type shapes struct {
	Bag   []gear              `orm:"history"`
	Worn  [2]gear             `orm:"history"`
	Pet   *gear               `orm:"history"`
	Chest map[string][]gear   `orm:"history"`
	Log   []string            `orm:"history"`
	Grid  [][]int16           `orm:"history"`
	Stats map[uint64]*float32 `orm:"history"`
	Raw   []byte              `orm:"history"`
	Seen  time.Time           `orm:"history"`
}

type shaper struct {
	troupe.Actor
	doc orm.Doc[shapes]
}

func (s *shaper) OnActivate(ctx context.Context) error { return s.doc.Load(ctx, s) }

// Change makes random changes, and returns the document in a canonical form.
func (s *shaper) Change(ctx context.Context, seed uint64) (string, error) {
	r := rand.New(rand.NewPCG(seed, 1))
	for range 1 + r.IntN(4) {
		s.doc.Data.change(r)
	}
	if r.IntN(20) == 0 {
		s.Passivate()
	}
	return s.doc.Data.canonical(), s.doc.Save(ctx)
}

var oddTexts = []string{"", "a", "7", "a]b", `"`, "\x00", "\xff", "#1", "剑.x"}

func pick[T any](r *rand.Rand, of []T) T { return of[r.IntN(len(of))] }

// changeList inserts, removes, moves or changes an element.
func changeList[T any](r *rand.Rand, list *[]T, change func(*T)) {
	switch n, op := len(*list), r.IntN(8); {
	case n == 0 || op < 3:
		var fresh T
		change(&fresh)
		*list = slices.Insert(*list, r.IntN(n+1), fresh)
	case op < 5:
		i := r.IntN(n)
		*list = slices.Delete(*list, i, min(n, i+1+r.IntN(2)))
	case op == 5:
		r.Shuffle(n, func(i, j int) { (*list)[i], (*list)[j] = (*list)[j], (*list)[i] })
	default:
		change(&(*list)[r.IntN(n)])
	}
}

func changeMap[K comparable, V any](r *rand.Rand, m *map[K]V, key K, change func(*V)) {
	if *m == nil {
		*m = make(map[K]V)
	}
	if r.IntN(4) == 0 {
		delete(*m, key)
		return
	}
	v := (*m)[key]
	change(&v)
	(*m)[key] = v
}

func changePointer[T any](r *rand.Rand, p **T, change func(*T)) {
	if r.IntN(5) == 0 {
		*p = nil
		return
	}
	*p = cmp.Or(*p, new(T))
	change(*p)
}

func (d *shapes) change(r *rand.Rand) {
	text := func(s *string) { *s = pick(r, oddTexts) }
	changeGear := func(g *gear) {
		switch op := r.IntN(3); {
		case op == 0 || g.UID == 0:
			g.UID = r.Uint32N(6) // often zero or repeated
		case op == 1:
			changeMap(r, &g.Marks, int8(r.IntN(3)-1), text)
		default:
			changeList(r, &g.Sockets, func(p **gem) {
				changePointer(r, p, func(g *gem) {
					if g.Facet++; r.IntN(2) == 0 {
						text(&g.Code)
					}
				})
			})
		}
	}
	pick(r, []func(){
		func() { changeList(r, &d.Bag, changeGear) },
		func() { changeList(r, &d.Bag, changeGear) },
		func() { changeGear(&d.Worn[r.IntN(2)]) },
		func() { changePointer(r, &d.Pet, changeGear) },
		func() { changeMap(r, &d.Chest, pick(r, oddTexts), func(l *[]gear) { changeList(r, l, changeGear) }) },
		func() { changeList(r, &d.Log, text) },
		func() {
			changeList(r, &d.Grid, func(l *[]int16) { changeList(r, l, func(n *int16) { *n = int16(r.IntN(3) - 1) }) })
		},
		func() {
			changeMap(r, &d.Stats, math.MaxUint64-r.Uint64N(3), func(p **float32) { changePointer(r, p, func(f *float32) { *f = pick(r, []float32{0, 0.1, -2}) }) })
		},
		func() { d.Raw = []byte(pick(r, oddTexts)) },
		func() { d.Seen = time.Unix(r.Int64N(1e9), r.Int64N(1e9)).UTC() },
	})()
}

// canonical returns JSON in which lists of items are sorted, and empty lists and maps are null.
func (d *shapes) canonical() string {
	var tree any
	data, _ := json.Marshal(d)
	_ = json.Unmarshal(data, &tree)
	var tidy func(v any, items bool) any
	text := func(v any) string { data, _ := json.Marshal(v); return string(data) }
	tidy = func(v any, items bool) any {
		switch v := v.(type) {
		case map[string]any:
			for name := range v {
				v[name] = tidy(v[name], items && !slices.Contains([]string{"Worn", "Log", "Grid"}, name) || name == "Sockets")
			}
			if len(v) == 0 {
				return nil
			}
		case []any:
			for i := range v {
				v[i] = tidy(v[i], items)
			}
			if len(v) == 0 {
				return nil
			} else if items {
				slices.SortFunc(v, func(a, b any) int { return cmp.Compare(text(a), text(b)) })
			}
		case string:
			if v == "" {
				return nil
			}
		}
		return v
	}
	return text(tidy(tree, true))
}

// At returns every state that the document has had.
func TestAtAgainstModel(t *testing.T) {
	testlevel.Landing(t, "a model")
	seeds := uint64(40)
	if !testlevel.IsLong() {
		seeds = 5
	}
	synctest.Test(t, func(t *testing.T) {
		log := slog.New(slog.DiscardHandler)
		db, err := orm.Open(t.Context(), ormtest.NewMemory(), orm.Config{Types: []*orm.Type{orm.Document[shapes]("shapes")}, Logger: log})
		require.NoError(t, err)
		node, err := troupe.New(troupe.Config{Logger: log})
		require.NoError(t, err)
		troupe.Provide(node, db)
		require.NoError(t, node.Register(troupe.Virtual[shaper]("shaper")))
		require.NoError(t, node.Start(t.Context()))
		defer func() { require.NoError(t, cmp.Or(node.Stop(t.Context()), db.Close(t.Context()))) }()
		for seed := range seeds {
			actor, states := troupe.ID("shaper", int64(seed)), make(map[time.Time]string)
			for turn := range uint64(80) {
				time.Sleep(time.Second)
				var state string
				require.NoError(t, node.Call(t.Context(), actor, "Change", &state, seed<<32|turn))
				if state != new(shapes).canonical() { // before the first entry, At needs the part
					states[time.Now()] = state
				}
			}
			for at, want := range states {
				past, err := history.At[shapes](t.Context(), db, actor, at)
				require.NoError(t, err, "seed %d", seed)
				require.Equal(t, want, past.canonical(), "seed %d", seed)
			}
			_, err := history.Erase(t.Context(), db, actor)
			require.NoError(t, err)
		}
		links, err := private.Of(db).Count(t.Context(), private.Of(db).Journal().Links, nil)
		require.NoError(t, err)
		require.EqualValues(t, seeds, links, "only the marks of the erasures are left")
	})
}
