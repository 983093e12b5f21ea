// SPDX-License-Identifier: MIT

package matchmaking_test

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/matchmaking"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const (
	expiry = 20 * time.Second
	// settle covers the warm-up of a queue and a round.
	settle = 3 * time.Second
)

var errInjected = errors.New("injected failure")

type ticket struct {
	Rating  int
	Serial  int   // distinguishes the searches of a player
	Partner int64 // in the model test
	Note    string
}

type (
	match = matchmaking.Match[ticket]
	party = matchmaking.Party[ticket]
)

type heroData struct{ Search matchmaking.State }

type hero struct {
	troupe.Actor
	doc    orm.Doc[heroData]
	seeker matchmaking.Seeker[ticket]
}

func heroRef(id int64) troupe.Ref { return troupe.ID("hero", id) }

func (h *hero) OnActivate(ctx context.Context) error {
	if err := h.doc.Load(ctx, h); err != nil {
		return err
	}
	w, _ := troupe.Service[*world](h)
	return h.seeker.Start(h, matchmaking.Options{State: &h.doc.Data.Search, Save: h.doc.Save, Present: func() bool {
		_, absent := w.absent.Load(h.ID())
		return !absent
	}})
}

func (h *hero) Matchmaking(ctx context.Context, e matchmaking.Event) error {
	return h.seeker.Handle(ctx, e)
}

func (h *hero) Search(ctx context.Context, queue string, t ticket, party []troupe.Ref) error {
	return h.seeker.Search(ctx, queue, t, party...)
}

func (h *hero) Cancel(ctx context.Context) error              { return h.seeker.Cancel(ctx) }
func (h *hero) Leave(ctx context.Context, match string) error { return h.seeker.Leave(ctx, match) }
func (h *hero) Erase(ctx context.Context) error               { return h.doc.Delete(ctx) }

func (h *hero) State(context.Context) (matchmaking.State, error) { return h.doc.Data.Search, nil }

// setup has the optional parts of a world.
type setup struct {
	cluster troupetest.Config
	rule    matchmaking.Rule[ticket] // defaults to pairs with equal ratings
	maxSeat time.Duration
	limits  matchmaking.Limits // of the queue "duel"
	// begin runs before a match counts as begun.
	begin func(ctx context.Context, m match) error
	// save runs before each write of the database, with the keys of its documents.
	save func(ctx context.Context, keys []string) error
	// saved runs after each write. Its error is a lost response.
	saved func() error
}

type world struct {
	*troupetest.Cluster
	t      *testing.T
	store  *ormtest.Memory
	absent sync.Map // by the ID of a hero

	mu    sync.Mutex
	begun []match
}

func run(t *testing.T, s setup, test func(t *testing.T, w *world)) {
	synctest.Test(t, func(t *testing.T) { test(t, startWorld(t, s)) })
}

func startWorld(t *testing.T, s setup) *world {
	w := &world{t: t, store: ormtest.NewMemory()}
	if s.rule == nil {
		s.rule = byRating(matchmaking.RatingRule{Size: 2})
	}
	if s.save != nil {
		w.store.Before = func(ctx context.Context, groups []orm.Group) error { return s.save(ctx, keysOf(groups)) }
	}
	if s.saved != nil {
		w.store.After = func(context.Context, []orm.Group) error { return s.saved() }
	}
	begin := func(ctx context.Context, _ *troupe.Node, m match) error {
		if s.begin != nil {
			if err := s.begin(ctx, m); err != nil {
				return err
			}
		}
		w.mu.Lock()
		defer w.mu.Unlock()
		if !slices.ContainsFunc(w.begun, func(old match) bool { return old.ID == m.ID }) {
			w.begun = append(w.begun, m)
		}
		return nil
	}
	s.cluster.Nodes = max(s.cluster.Nodes, 1)
	s.cluster.Store = w.store
	s.cluster.Setup = func(_ int, n *troupe.Node) { troupe.Provide(n, w) }
	s.cluster.Server = func(int) server.Config {
		return server.Config{
			Kinds: []troupe.Kind{troupe.Virtual[hero]("hero")}, Documents: []*orm.Type{orm.Document[heroData]("hero")},
			Parts: []server.Part{matchmaking.Part(matchmaking.Config[ticket]{
				Rule: s.rule, Begin: begin, MaxParty: 3, Expiry: expiry, MaxSeat: s.maxSeat,
				Limits: func(queue string) matchmaking.Limits { return map[string]matchmaking.Limits{"duel": s.limits}[queue] },
			})},
		}
	}
	w.Cluster = troupetest.Start(t, s.cluster)
	return w
}

func keysOf(groups []orm.Group) (keys []string) {
	for _, g := range groups {
		for _, write := range g {
			keys = append(keys, write.Key)
		}
	}
	return keys
}

func byRating(r matchmaking.RatingRule) matchmaking.Rule[ticket] {
	return matchmaking.ByRating(func(t ticket) int { return t.Rating }, r)
}

// call calls a hero through the first node that is running.
func (w *world) call(id int64, method string, result any, args ...any) error {
	for i := range w.Size() {
		if n := w.Node(i); n != nil {
			return n.Call(w.t.Context(), heroRef(id), method, result, args...)
		}
	}
	return troupe.ErrNoHost
}

func (w *world) search(id int64, t ticket, party ...int64) error {
	var refs []troupe.Ref
	for _, member := range party {
		refs = append(refs, heroRef(member))
	}
	return w.call(id, "Search", nil, "duel", t, refs)
}

// enter starts searches with equal tickets, one after the other.
func (w *world) enter(ids ...int64) {
	w.t.Helper()
	for _, id := range ids {
		require.NoError(w.t, w.search(id, ticket{}))
		time.Sleep(time.Millisecond)
	}
}

func (w *world) cancel(id int64) error { return w.call(id, "Cancel", nil) }

func (w *world) state(id int64) (s matchmaking.State) {
	w.t.Helper()
	require.NoError(w.t, w.call(id, "State", &s))
	return s
}

func (w *world) matches() []match {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clone(w.begun)
}

// groups returns the players of the matches that have begun.
func (w *world) groups() (all [][]int64) {
	for _, m := range w.matches() {
		all = append(all, idsOf(m.Parties))
	}
	return all
}

func idsOf(group []party) (ids []int64) {
	for _, p := range (match{Parties: group}).Players() {
		ids = append(ids, p.Ref.ID)
	}
	return ids
}
