// SPDX-License-Identifier: MIT

package roommodel

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"sync"
	"testing"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/internal/modelservers"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/matchmaking"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

const (
	partyKind   = "troupe.room.party"
	partyGrace  = 2 * time.Minute
	callTimeout = 10 * time.Second
)

var errNoNode = errors.New("no node is running")

// A world is the servers of the game, with their database and their ledger.
type world struct {
	modelservers.Servers
	t      *testing.T
	nodes  int
	seed   uint64
	ledger *ledger
	store  *store

	hasAttachedClients bool
	sendQueueBytes     int // 0: the default
	// background has the goroutines that end by themselves.
	background sync.WaitGroup
}

func newWorld(t *testing.T, nodes int, seed uint64, db database) *world {
	l := newLedger()
	return &world{t: t, nodes: nodes, seed: seed, ledger: l, store: &store{database: db, observers: []func(orm.Group){l.committed}}}
}

// startServers starts a standalone server, or a cluster of more than one node.
func (w *world) startServers(assembly func() server.Config) {
	cfg := modelservers.Config{
		Nodes: w.nodes, Seed: w.seed, Server: assembly, Store: w.store, SendQueueBytes: w.sendQueueBytes,
		Logger: slog.New(slog.NewTextHandler(w.ledger, &slog.HandlerOptions{Level: slog.LevelWarn})),
	}
	if w.seed%2 == 0 {
		cfg.Store = lateStore{w.store}
	}
	w.Servers = modelservers.Start(w.t, cfg)
	w.t.Cleanup(func() {
		w.store.fault.Store(int32(healthy))
		w.background.Wait()
	})
}

// assembly has the queues "table" for two players, and "race" for three.
func (w *world) assembly() server.Config {
	rule := func(queue string, waiting []matchmaking.Party[Ticket]) [][]matchmaking.Party[Ticket] {
		size := map[string]int{"table": 2, "race": 3}[queue]
		return matchmaking.ByRating[Ticket](nil, matchmaking.RatingRule{Size: size})(queue, waiting)
	}
	begin := func(ctx context.Context, node *troupe.Node, match matchmaking.Match[Ticket]) error {
		return room.Begin[Ticket](match.Queue)(ctx, node, match)
	}
	movable := troupe.PlaceBy(troupe.PlaceLocal)
	return server.Config{
		Kinds:     []troupe.Kind{troupe.Virtual[Player]("player", movable), troupe.Virtual[Race]("race", movable), troupe.Virtual[Table]("table", movable)},
		Documents: []*orm.Type{orm.Document[PlayerData]("player"), orm.Document[State]("state")},
		Parts: []server.Part{
			gate.Part(gate.PartConfig{Authenticate: noLogin}),
			room.Part(room.Config{MaxParty: 3, PartyGrace: partyGrace}),
			matchmaking.Part(matchmaking.Config[Ticket]{Rule: rule, Begin: begin, MaxParty: 2}),
			{Name: "ledger", Setup: func(_ context.Context, s *server.Server) error {
				troupe.Provide[Observer](s.Node(), w.ledger)
				if w.hasAttachedClients {
					troupe.Provide(s.Node(), OwnProtocol{})
				}
				return nil
			}},
		},
	}
}

func noLogin(context.Context, *http.Request) (gate.Identity, error) {
	return gate.Identity{}, errors.New("the test signs its own tokens")
}

func playerRef(id int64) troupe.Ref { return troupe.ID("player", id) }

// through runs f with the first running node from via on.
func (w *world) through(via int, f func(ctx context.Context, n *troupe.Node) error) error {
	ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
	defer cancel()
	for i := range w.Size() {
		if n := w.Node((via + i) % w.Size()); n != nil {
			return f(ctx, n)
		}
	}
	return errNoNode
}

func (w *world) call(via int, to troupe.Ref, method string) error {
	err := w.through(via, func(ctx context.Context, n *troupe.Node) error { return n.Call(ctx, to, method, nil) })
	w.ledger.note("%v %s: %v", to, method, err)
	return err
}

// await waits until check returns nil. After the limit, its error is a violation.
func (w *world) await(limit, every time.Duration, check func() error) {
	for begun := time.Now(); ; time.Sleep(every) {
		err := check()
		if err == nil {
			return
		}
		if time.Since(begun) > limit {
			w.ledger.fail("%v", err)
			return
		}
	}
}
