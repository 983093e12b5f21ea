// SPDX-License-Identifier: MIT

package cards_test

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"math"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/gatetest"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/gate/room/internal/cards"
	"github.com/troupe-go/troupe/gate/room/internal/cards/bots"
	"github.com/troupe-go/troupe/matchmaking"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

type rules = room.Rules[cards.Ticket, cards.Prize]

// A world is a cluster in virtual time.
type world struct {
	*gatetest.Cluster
	t *testing.T
	// players has the last instance of each player.
	players sync.Map

	mu  sync.Mutex
	log strings.Builder
}

func inWorld(t *testing.T, nodes int, script cards.Script, test func(t *testing.T, w *world)) {
	t.Helper()
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w, queue := &world{t: t}, troupetest.NewQueue(t)
		w.Cluster = gatetest.Start(t, troupetest.Config{
			Nodes: nodes, Server: func(int) server.Config { return w.assembly(&script) }, Store: ormtest.NewMemory(), Disk: true,
			Setup:  func(_ int, node *troupe.Node) { queue.Join(node) },
			Logger: slog.New(slog.NewTextHandler(w, &slog.HandlerOptions{Level: slog.LevelWarn})),
		})
		test(t, w)
	})
}

func (w *world) assembly(script *cards.Script) server.Config {
	noLogin := func(context.Context, *http.Request) (gate.Identity, error) {
		return gate.Identity{}, errors.ErrUnsupported
	}
	pairs := matchmaking.ByRating[cards.Ticket](nil, matchmaking.RatingRule{Size: 2})
	return server.Config{
		Kinds:     []troupe.Kind{troupe.Virtual[cards.Player]("player"), troupe.Virtual[cards.Ring]("ring")},
		Documents: []*orm.Type{orm.Document[cards.PlayerData]("player"), orm.Document[cards.RingData]("ring")},
		Parts: []server.Part{
			gate.Part(gate.PartConfig{Authenticate: noLogin}), room.Part(room.Config{}),
			matchmaking.Part(matchmaking.Config[cards.Ticket]{Rule: pairs, Begin: room.Begin[cards.Ticket]("ring")}),
			{Name: "script", Setup: func(_ context.Context, on *server.Server) error {
				troupe.Provide(on.Node(), script)
				troupe.Provide(on.Node(), &cards.Build{Options: w.startPlayer})
				return nil
			}},
		},
	}
}

func (w *world) startPlayer(p *cards.Player, opts *room.Options[cards.Ticket, cards.Prize]) {
	w.players.Store(p.Ref(), p)
	opts.Ticket = func(string) cards.Ticket { return cards.Ticket{Ratio: math.NaN()} }
}

func (w *world) Write(line []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.log.Write(line)
}

func (w *world) timesLogged(text string) int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return strings.Count(w.log.String(), text)
}

// wait lets virtual time pass.
func wait(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

func (w *world) open(key string, players ...*bot) {
	w.t.Helper()
	var refs []troupe.Ref
	for _, b := range players {
		refs = append(refs, b.ref)
	}
	require.NoError(w.t, room.Open(w.t.Context(), w.Node(0), troupe.Name("ring", key), "", refs...))
	wait(200 * time.Millisecond)
}

// pair seats the players 1 and 2 in the room "first".
func (w *world) pair() (ann, bob *bot) {
	ann, bob = w.connect(1), w.connect(2)
	w.open("first", ann, bob)
	return ann, bob
}

// savedCount returns RingData.Count after the next save.
func (w *world) savedCount(key string) int {
	wait(2 * time.Second)
	var data cards.RingData
	_, err := w.Server(0).DB().Read(w.t.Context(), troupe.Name("ring", key), &data)
	require.NoError(w.t, err)
	return int(data.Count)
}

// A bot is a player's client.
type bot struct {
	bots.PlayerClient
	bots.RingClient
	ref     troupe.Ref
	session *client.Client

	mu       sync.Mutex
	player   live.Mirror[bots.PlayerDataState]
	ring     live.Mirror[bots.RingDataState]
	fighters live.SpaceMirror[bots.FighterState]
	hits     []int32
	lastRoom string
}

func (w *world) connect(id int64) *bot { return w.connectBy(w.Dial, id, client.Config{}) }

// connectBy returns a bot that checks that no Hit precedes the state with its Count.
func (w *world) connectBy(dial func(troupe.Ref, client.Config) *client.Client, id int64, cfg client.Config) *bot {
	b := &bot{ref: troupe.ID("player", id)}
	events := live.Events[bots.HitEvent]{OnEvent: func(hit bots.HitEvent) {
		b.hits = append(b.hits, hit.Count)
		seen := b.ring.State.Count
		for fighter := range b.fighters.All() {
			seen = min(seen, fighter.State.Count)
		}
		if seen < hit.Count {
			w.t.Errorf("%v has the event %d with the state %d", b.ref, hit.Count, seen)
		}
	}}
	cfg.OnPush = func(push client.Push) {
		b.mu.Lock()
		defer b.mu.Unlock()
		for _, take := range []func(int32, []byte) (bool, error){b.player.Take, b.ring.Take, b.fighters.Take, events.Take} {
			if _, err := take(push.Event, push.Data); err != nil {
				w.t.Error(err)
			}
		}
	}
	b.session = dial(b.ref, cfg)
	b.PlayerClient, b.RingClient = bots.NewPlayerClient(b.session), bots.NewRingClient(b.session)
	return b
}

func (b *bot) received() []int32 {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Clone(b.hits)
}

// roomKey returns the key of the room that the player's state names, or that it has last named.
func (b *bot) roomKey() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.lastRoom = cmp.Or(b.player.State.At.Room, b.lastRoom)
	return b.lastRoom
}

func (b *bot) chatLines() int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return len(b.ring.State.Chat)
}

// The arguments of move.
const (
	succeed = iota
	fail
	explode
	finish
)

// move counts and emits a Hit, and then does what its argument says.
func move(_ context.Context, r *cards.Ring, then int32) error {
	d := &r.Doc.Data
	d.Count++
	for _, fighter := range d.Fighters {
		fighter.Count++
	}
	r.Emit(&cards.Hit{Count: d.Count})
	switch then {
	case fail:
		return &troupe.UserError{Code: 1, Text: "refused"}
	case explode:
		r.End()
		panic("an unchecked argument")
	case finish:
		r.End()
	}
	return nil
}
