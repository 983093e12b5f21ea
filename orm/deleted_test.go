// SPDX-License-Identifier: MIT

package orm_test

import (
	"context"
	"errors"
	"log/slog"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/troupetest"
)

type knightData struct {
	Gold   int64 `orm:"index"`
	Items  map[string]int
	Worn   [2]struct{ Since time.Time }
	Outbox orm.Outbox
}

// knight gives a new actor its first gold, and every activation a map.
type knight struct {
	troupe.Actor
	doc orm.Doc[knightData]
}

// greeting is a service that makes each activation send a message to its own actor, as a guild's response would.
type greeting struct {
	// panics makes OnActivate panic after a failed load.
	panics                 bool
	activated, deactivated atomic.Int32
}

func (h *knight) OnDeactivate(context.Context) error {
	if g, ok := troupe.Service[*greeting](h); ok {
		g.deactivated.Add(1)
	}
	return nil
}

func (h *knight) OnActivate(ctx context.Context) error {
	g, greets := troupe.Service[*greeting](h)
	err := h.doc.Load(ctx, h)
	if err != nil && greets && g.panics {
		panic(err)
	}
	if err != nil {
		return err
	}
	if !h.doc.Exists() {
		h.doc.Data.Gold = 100
	}
	if h.doc.Data.Items == nil {
		h.doc.Data.Items = map[string]int{}
	}
	if !greets {
		return nil
	}
	g.activated.Add(1)
	return troupe.Post(troupe.HandleOf(h, h.Ref()), knightRun, knightScript{func(context.Context, *knight) error { return nil }})
}

type knightArgs struct{ Gold int64 }

var knightGrant = &troupe.Method[knightArgs, struct{}]{
	Name: "Grant", Number: 1, Durable: true, ArgNames: []string{"gold"},
	Invoke: func(_ context.Context, self any, args *knightArgs, _ *struct{}) error {
		self.(*knight).doc.Data.Gold += args.Gold
		return nil
	},
}

type knightScript struct {
	Run func(context.Context, *knight) error
}

var knightRun = &troupe.Method[knightScript, struct{}]{
	Name: "Run", Number: 2,
	Invoke: func(ctx context.Context, self any, args *knightScript, _ *struct{}) error {
		return args.Run(ctx, self.(*knight))
	},
}

func (*knight) TroupeMethods() []troupe.AnyMethod { return []troupe.AnyMethod{knightGrant, knightRun} }

// grave is a node whose only knight was deleted after a durable message, and has left memory.
type grave struct {
	t     *testing.T
	store *ormtest.Memory
	queue *troupetest.Queue
	db    *orm.DB
	node  *troupe.Node
}

var knightRef = troupe.Name("knight", "ann")

func (g *grave) start(options ...orm.TypeOption) {
	t := g.t
	g.db = openDB(t, g.store, orm.Config{Types: []*orm.Type{orm.Document[knightData]("knight", options...)}})
	var err error
	g.node, err = troupe.New(troupe.Config{Logger: slog.New(slog.DiscardHandler)})
	require.NoError(t, err)
	troupe.Provide(g.node, g.db)
	g.queue.Join(g.node)
	require.NoError(t, errors.Join(g.node.Register(troupe.Virtual[knight]("knight", troupe.IdleAfter(10*time.Second))), g.node.Start(t.Context())))
	t.Cleanup(g.node.Abort)
}

func newGrave(t *testing.T) *grave {
	g := &grave{t: t, store: ormtest.NewMemory(), queue: troupetest.NewQueue(t)}
	g.start()
	g.run(func(_ context.Context, h *knight) error {
		return troupe.PostDurable(troupe.HandleOf(h, knightRef), knightGrant, time.Time{}, knightArgs{5})
	})
	time.Sleep(3 * time.Second)
	g.requireFound(105)
	g.run(func(ctx context.Context, h *knight) error {
		err := h.doc.Delete(ctx)
		require.False(t, h.doc.Exists())
		return err
	})
	g.requireFound()
	time.Sleep(30 * time.Second)
	require.Zero(t, g.node.Active("knight"))
	require.Len(t, g.store.Documents("knight"), 1, "the row stays")
	return g
}

func (g *grave) run(script func(context.Context, *knight) error) {
	g.t.Helper()
	_, err := troupe.Invoke(g.t.Context(), troupe.HandleOf(g.node, knightRef), knightRun, knightScript{script})
	require.NoError(g.t, err)
}

func (g *grave) requireFound(gold ...int64) {
	g.t.Helper()
	page, err := orm.Find[knightData](g.t.Context(), g.db)
	require.NoError(g.t, err)
	var got []int64
	for _, found := range page.Items {
		require.Equal(g.t, knightRef, found.Ref)
		got = append(got, found.Data.Gold)
	}
	require.Equal(g.t, gold, got)
	n, err := orm.Count[knightData](g.t.Context(), g.db)
	require.NoError(g.t, err)
	require.EqualValues(g.t, len(gold), n)
}

func TestQueueDoesNotCreateADeletedDocumentAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newGrave(t)
		for range 120 {
			time.Sleep(time.Second)
			g.requireFound()
		}
		require.Empty(t, g.store.Documents("knight"))
	})
}

func TestCleanupDoesNotRunTheRestOfOnActivate(t *testing.T) {
	for _, panics := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			g, hello := newGrave(t), &greeting{panics: panics}
			troupe.Provide(g.node, hello)
			time.Sleep(2 * time.Minute)
			require.Empty(t, g.store.Documents("knight"))
			require.Zero(t, g.node.Active("knight"))
			require.Equal(t, []int32{0, 0}, []int32{hello.activated.Load(), hello.deactivated.Load()})

			g.run(func(context.Context, *knight) error { return nil })
			time.Sleep(time.Minute)
			require.Equal(t, []int32{1, 1}, []int32{hello.activated.Load(), hello.deactivated.Load()})
			g.requireFound(100)
		})
	}
}

// The row stays until its message to another actor is due, also when its owner leaves memory.
func TestDeletedDocumentWithAPendingMessage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g, heir := newGrave(t), troupe.Name("knight", "bob")
		g.run(func(ctx context.Context, h *knight) error {
			err := troupe.PostDurable(troupe.HandleOf(h, heir), knightGrant, time.Now().Add(10*time.Minute), knightArgs{7})
			return errors.Join(err, h.doc.Delete(ctx))
		})
		for range 19 {
			time.Sleep(30 * time.Second)
			require.Len(t, g.store.Documents("knight"), 1, "the row stays")
			g.requireFound()
		}
		time.Sleep(5 * time.Minute)
		page, err := orm.Find[knightData](t.Context(), g.db)
		require.NoError(t, err)
		require.Len(t, page.Items, 1)
		require.Equal(t, heir, page.Items[0].Ref)
		require.EqualValues(t, 107, page.Items[0].Data.Gold)
	})
}

func TestDeletedActorBeginsAsANewOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newGrave(t)
		g.run(func(ctx context.Context, h *knight) error {
			require.False(t, h.doc.Exists())
			err := h.doc.Save(ctx)
			require.True(t, h.doc.Exists())
			return err
		})
		g.requireFound(100)
		time.Sleep(2 * time.Minute)
		g.requireFound(100)
	})
}

// The defaults of the queue's activation are saved with the first change, and stay when that is undone.
func TestChangeAfterTheQueueHasActivatedADeletedActor(t *testing.T) {
	for name, wait := range map[string]time.Duration{"the row stays": 0, "the row was removed": 31 * time.Second} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				g := newGrave(t)
				time.Sleep(wait)
				_, err := troupe.DeliverLetters(t.Context(), g.node, knightRef, nil)
				require.NoError(t, err)
				require.Equal(t, wait == 0, len(g.store.Documents("knight")) == 1)
				for _, gold := range []int64{3, 0} {
					g.run(func(ctx context.Context, h *knight) error {
						require.Equal(t, gold == 0, h.doc.Exists())
						h.doc.Data.Gold = gold
						return h.doc.Save(ctx)
					})
					g.requireFound(gold)
				}
			})
		})
	}
}

// In a rolling upgrade, the tombstones of one version are read by the other.
func TestTombstoneOfAnotherVersion(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newGrave(t)
		older := g.db
		gift := orm.UpgradeFrom(1, func(d knightData) (knightData, error) { d.Gold += 50; return d, nil })
		g.node.Abort()
		g.start(orm.Version(2), gift)
		g.requireFound()
		_, err := troupe.DeliverLetters(t.Context(), g.node, knightRef, nil) // writes the row as version 2
		require.NoError(t, err)
		require.Len(t, g.store.Documents("knight"), 1)
		g.requireFound()
		g.db = older
		g.requireFound()
	})
}

func TestRefOf(t *testing.T) {
	db := openDB(t, ormtest.NewMemory(), orm.Config{FormerKinds: map[string]string{"clerk": "teller"}, FormerNodes: map[string]string{"eu1": "n1"}})
	for key, want := range map[string]troupe.Ref{
		"player/42":    troupe.ID("player", 42),
		"player/-1":    troupe.ID("player", -1),
		"player/@42":   troupe.Name("player", "42"),
		"player/@@a/b": troupe.Name("player", "@a/b"),
		"teller/7":     troupe.ID("clerk", 7),
		"room@n1/@a":   {Kind: "room", Node: "eu1", Name: "a"},
		"chest":        {},
		"player/007":   {},
		"player/@":     {},
		"player/7/bag": {},
		"/7":           {},
	} {
		ref, ok := db.RefOf(key)
		require.Equal(t, want, ref, key)
		require.Equal(t, !want.IsZero(), ok, key)
	}
}
