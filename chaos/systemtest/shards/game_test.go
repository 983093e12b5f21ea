// SPDX-License-Identifier: MIT

package shards

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/chaos/internal/mongotest"
	"github.com/troupe-go/troupe/chaos/internal/roomgame"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/history"
	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/leaderboard"
	"github.com/troupe-go/troupe/matchmaking"
	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/mongo"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/wire"
)

type purseData struct {
	Gold   int64 `orm:"history"`
	Steps  int64
	Gifts  int64
	Trades []int
	Outbox orm.Outbox
}

// A purse is a player without a client.
type purse struct {
	troupe.Actor
	doc orm.Doc[purseData]
	// disturbed reports that the load had to write its fence, as after a stall of the database.
	disturbed bool
}

type booking struct {
	Trade int
	Gold  int64
}

// The handlers of a purse, as the generator would declare them.
var (
	book = &troupe.Method[booking, struct{}]{
		MethodInfo: troupe.MethodInfo{Name: "Book", Number: 1, Step: true},
		Invoke: func(_ context.Context, self any, b *booking, _ *struct{}) error {
			d := &self.(*purse).doc.Data
			d.Gold, d.Trades = d.Gold+b.Gold, append(d.Trades, b.Trade)
			return nil
		},
	}
	walk   = purseMethod(troupe.MethodInfo{Name: "Walk", Number: 2}, (*purse).Walk)
	remind = purseMethod(troupe.MethodInfo{Name: "Remind", Number: 3, Durable: true}, (*purse).Remind)
	earn   = purseMethod(troupe.MethodInfo{Name: "Earn", Number: 4}, (*purse).Earn)
	look   = purseMethod(troupe.MethodInfo{Name: "Look", Number: 5}, (*purse).Look)
	give   = purseMethod(troupe.MethodInfo{Name: "Give", Number: 6}, (*purse).Give)
	take   = purseMethod(troupe.MethodInfo{Name: "Take", Number: 7, Durable: true}, (*purse).Take)
	flush  = purseMethod(troupe.MethodInfo{Name: "Flush", Number: 8}, (*purse).Flush)
)

type plainMethod = troupe.Method[wire.Empty, wire.Empty]

func purseMethod(info troupe.MethodInfo, handle func(*purse, context.Context) error) *plainMethod {
	return &plainMethod{
		MethodInfo: info,
		Invoke:     func(ctx context.Context, self any, _, _ *wire.Empty) error { return handle(self.(*purse), ctx) },
		AppendArgs: wire.AppendEmpty, ParseArgs: wire.ParseEmpty, AppendReply: wire.AppendEmpty, ParseReply: wire.ParseEmpty,
	}
}

func (*purse) TroupeMethods() []troupe.AnyMethod {
	return []troupe.AnyMethod{book, walk, remind, earn, look, give, take, flush}
}

func (p *purse) OnActivate(ctx context.Context) error { return p.doc.Load(ctx, p) }

// Undisturbed records the answer that orm gets during the load.
func (p *purse) Undisturbed(since orm.Fence) bool {
	p.disturbed = !p.Actor.Undisturbed(since)
	return !p.disturbed
}

var errDisturbed = errors.New("a write of the previous activation might have been in flight")

func (p *purse) Look(context.Context) error {
	if p.disturbed {
		return errDisturbed
	}
	return nil
}

func (*purse) Remind(context.Context) error { return nil }

func (p *purse) Walk(ctx context.Context) error {
	p.doc.Data.Steps++
	return p.doc.Save(ctx)
}

func (p *purse) Flush(ctx context.Context) error { return p.doc.Save(ctx) }

// reminderDelay is longer than any test.
const reminderDelay = time.Hour

// Earn saves an entry of history and a reminder with the document.
func (p *purse) Earn(ctx context.Context) error {
	p.doc.Data.Gold++
	if err := troupe.PostDurable(troupe.HandleOf(p, p.Ref()), remind, time.Now().Add(reminderDelay), wire.Empty{}); err != nil {
		return err
	}
	return p.doc.Save(ctx)
}

// friendOf returns the purse that gets the gifts of another.
func friendOf(ref troupe.Ref) troupe.Ref { return troupe.ID("purse", ref.ID+purseCount) }

// isFriend reports whether a row is that of a result of friendOf.
func isFriend(row orm.Row) bool {
	id, err := strconv.Atoi(strings.TrimPrefix(row.Key, "purse/"))
	return err == nil && id > purseCount
}

// Give sends a durable message to the purse's friend.
func (p *purse) Give(ctx context.Context) error {
	if err := troupe.PostDurable(troupe.HandleOf(p, friendOf(p.Ref())), take, time.Time{}, wire.Empty{}); err != nil {
		return err
	}
	return p.doc.Save(ctx)
}

// Take counts the message of Give.
func (p *purse) Take(context.Context) error {
	p.doc.Data.Gifts++
	giftsTaken(p.Node()).Add(1)
	return nil
}

// gifts counts the calls of Take on a node, so that a test can wait for them without a query.
type gifts struct{ atomic.Int64 }

func giftsTaken(n *troupe.Node) *gifts {
	taken, _ := troupe.Service[*gifts](n)
	return taken
}

// assembly is a game with accounts, matchmaking, rooms, a leaderboard and history.
func assembly() server.Config {
	rule := matchmaking.ByRating[roomgame.Ticket](nil, matchmaking.RatingRule{Size: roomgame.Seats})
	return server.Config{
		Node: troupe.Config{CallTimeout: patience},
		Kinds: []troupe.Kind{
			troupe.Virtual[roomgame.Player]("player"), troupe.Virtual[roomgame.Arena]("arena"), troupe.Virtual[purse]("purse"),
			troupe.Virtual[roomgame.Lounge]("lounge"),
		},
		Documents: append(roomgame.ArenaDocuments(), orm.Document[purseData]("purse")),
		Parts: []server.Part{
			mongo.Part(mongo.Options{}),
			mq.Part(mq.Config{}),
			gate.Part(gate.PartConfig{}),
			account.Part(account.Config{Signups: -1}),
			room.Part(room.Config{PublicRooms: true}),
			matchmaking.Part(matchmaking.Config[roomgame.Ticket]{Rule: rule, Begin: room.Begin[roomgame.Ticket]("arena")}),
			leaderboard.Part(leaderboard.Config{Boards: map[leaderboard.Board]leaderboard.Rules{roomgame.Board: {Scoring: leaderboard.Sum}}}),
			history.Part(history.Config{}),
		},
	}
}

// A game is a server on a sharded database.
type game struct {
	*server.Server
	t     *testing.T
	mongo *mongotest.Cluster
	url   string
	dir   string
	peers []troupe.Server

	mu     sync.Mutex
	trades []error // the results, by number
}

const (
	database   = "game"
	collection = "doc_all.rows"
)

// startGame starts a cluster with one node.
func startGame(t *testing.T, shards mongotest.Config) *game {
	return deploy(t, shards, []troupe.Server{{Name: "n1", Addr: proctest.Addr(proctest.ReservePorts(t, 1))}})
}

// deploy starts a standalone server if peers is nil.
func deploy(t *testing.T, shards mongotest.Config, peers []troupe.Server) *game {
	g := &game{t: t, mongo: mongotest.StartSharded(t, shards), dir: t.TempDir(), peers: peers}
	g.url = g.mongo.URL(database)
	g.startServer()
	return g
}

func (g *game) startServer() {
	t, cfg := g.t, assembly()
	cfg.Database, cfg.DataDir, cfg.Peers = g.url, g.dir, g.peers
	cfg.HTTP, cfg.AdminHTTP, cfg.NoIPLimits = "127.0.0.1:0", "off", true
	cfg.Node.Name, cfg.Node.Logger = "n1", slog.New(slog.NewTextHandler(t.Output(), &slog.HandlerOptions{Level: slog.LevelWarn}))
	if g.peers != nil {
		cfg.Cluster.TTL = patience // the servers of MongoDB compete for the CPU
	}
	var err error
	g.Server, err = server.New(t.Context(), cfg)
	require.NoError(t, err)
	troupe.Provide(g.Node(), new(gifts))
	require.NoError(t, g.Start(t.Context()))
	t.Cleanup(g.stopServer)
}

func (g *game) stopServer() {
	http.DefaultClient.CloseIdleConnections()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	require.NoError(g.t, g.Stop(ctx))
}

// await may be called by any goroutine.
func (g *game) await(what string, holds func() bool) {
	g.t.Helper()
	assert.Eventually(g.t, holds, patience, 20*time.Millisecond, what)
}

// callers is the number of concurrent calls of each.
const callers = 64

// each runs an action for all items, which must succeed.
func each[T any](t *testing.T, items []T, action func(T) error) {
	t.Helper()
	var running sync.WaitGroup
	var failed atomic.Bool
	slots := make(chan struct{}, callers)
	for _, item := range items {
		slots <- struct{}{}
		running.Go(func() {
			if !assert.NoError(t, action(item), "%v", item) {
				failed.Store(true)
			}
			<-slots
		})
	}
	running.Wait()
	require.False(t, failed.Load())
}

func purses(count int) (refs []troupe.Ref) {
	for id := range int64(count) {
		refs = append(refs, troupe.ID("purse", id+1))
	}
	return refs
}

func (g *game) call(m *plainMethod) func(troupe.Ref) error {
	return func(ref troupe.Ref) error { return g.Node().Call(g.t.Context(), ref, m.Name, nil) }
}

// passivate returns when the actor has left the memory.
func (g *game) passivate(ref troupe.Ref) error {
	g.await("a passivation", func() bool { return errors.Is(g.Node().Inspect().Passivate(g.t.Context(), ref), troupe.ErrNoActor) })
	return nil
}

// trade moves one gold, and records the result for checkGold.
func (g *game) trade(ctx context.Context, from, to troupe.Ref) error {
	g.mu.Lock()
	number := len(g.trades)
	g.trades = append(g.trades, nil)
	g.mu.Unlock()
	step := func(ref troupe.Ref, gold int64) troupe.Step {
		return troupe.StepOf(troupe.HandleOf(g.Node(), ref), book, booking{number, gold})
	}
	err := troupe.Atomically(ctx, g.Node(), step(from, -1), step(to, 1))
	g.mu.Lock()
	defer g.mu.Unlock()
	g.trades[number] = err
	return err
}

// tradeUntilCommitted repeats a trade that is certainly not committed, as a game would.
func (g *game) tradeUntilCommitted(from, to troupe.Ref) error {
	ctx, cancel := context.WithTimeout(g.t.Context(), patience)
	defer cancel()
	for {
		err := g.trade(ctx, from, to)
		if !errors.Is(err, troupe.ErrNotCommitted) || ctx.Err() != nil {
			return err
		}
	}
}

// checkGold compares the stored purses with the results of all trades. No trade may be running.
func (g *game) checkGold(all []troupe.Ref, earned int) {
	g.t.Helper()
	each(g.t, all, g.call(walk)) // waits for the resolution of unknown outcomes
	gold, booked := g.stored(len(all))
	require.EqualValues(g.t, earned, gold)
	for number, err := range g.trades {
		allowed := []int{0, 2}
		if err == nil {
			allowed = []int{2}
		} else if errors.Is(err, troupe.ErrNotCommitted) {
			allowed = []int{0}
		}
		require.Contains(g.t, allowed, booked[number], "trade %d has returned %v", number, err)
	}
	failed := slices.DeleteFunc(slices.Clone(g.trades), func(err error) bool { return err == nil })
	g.t.Logf("%d trades, of which %d have returned an error", len(g.trades), len(failed))
}

// stored returns the gold of the count purses in the database, and how many purses have each trade.
func (g *game) stored(count int) (gold int64, booked []int) {
	table := &orm.Table{Name: "purse"}
	rows, err := open(g.t, g.url).Find(g.t.Context(), table, orm.Query{Limit: 4 * count})
	require.NoError(g.t, err)
	rows = slices.DeleteFunc(rows, isFriend)
	require.Len(g.t, rows, count)
	booked = make([]int, len(g.trades))
	for _, row := range rows {
		var d purseData
		require.NoError(g.t, json.Unmarshal(row.Data, &d))
		gold += d.Gold
		for _, number := range d.Trades {
			booked[number]++
		}
	}
	return gold, booked
}
