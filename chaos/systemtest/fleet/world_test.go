// SPDX-License-Identifier: MIT

// Package fleet tests a whole game, with accounts, matchmaking, rooms and a leaderboard. The tests run many
// servers in virtual time. They bound the traffic of each action, and the effect of one failing node.
package fleet

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/chaos/internal/roomgame"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/gatetest"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/leaderboard"
	"github.com/troupe-go/troupe/matchmaking"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/transport"
	"github.com/troupe-go/troupe/transport/memory"
	"github.com/troupe-go/troupe/troupetest"
)

// hop is the delay between two nodes, one way.
const hop = 250 * time.Microsecond

const queueName = "ranked"

// assembly returns the configuration of each server.
func assembly(int) server.Config {
	rule := matchmaking.ByRating[roomgame.Ticket](nil, matchmaking.RatingRule{Size: roomgame.Seats})
	return server.Config{
		Kinds:     []troupe.Kind{troupe.Virtual[roomgame.Player]("player"), troupe.Virtual[roomgame.Arena]("arena")},
		Documents: roomgame.ArenaDocuments(),
		Parts: []server.Part{
			gate.Part(gate.PartConfig{}),
			account.Part(account.Config{Signups: -1}),
			room.Part(room.Config{}),
			matchmaking.Part(matchmaking.Config[roomgame.Ticket]{Rule: rule, Begin: room.Begin[roomgame.Ticket]("arena")}),
			leaderboard.Part(leaderboard.Config{Boards: map[leaderboard.Board]leaderboard.Rules{roomgame.Board: {Scoring: leaderboard.Sum}}}),
		},
	}
}

// A world is a cluster of whole servers behind a load balancer.
type world struct {
	*gatetest.Cluster
	t       *testing.T
	hosts   []troupe.Host
	scouted sync.Once

	frames, requests, rows atomic.Int64
	turn                   atomic.Int64 // of the load balancer
	avoided                atomic.Int64 // the node that the load balancer knows to be down, or -1
}

func inWorld(t *testing.T, cfg troupetest.Config, test func(t *testing.T, w *world)) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := &world{t: t}
		w.avoided.Store(-1)
		cfg.Server, cfg.TTL = assembly, troupe.DefaultTTL
		cfg.Store = countingStore{ormtest.NewMemory().Late(), w}
		cfg.Kinds = func(int) []troupe.Kind {
			return []troupe.Kind{troupe.Virtual[scout]("scout", troupe.PlaceBy(w.placeScout))}
		}
		cfg.Node = func(_ int, node *troupe.Config) {
			inMemory := node.Cluster.Transport
			node.Cluster.Transport = func(c transport.Config) transport.Config {
				c = inMemory(c)
				c.Intercept = w
				return c
			}
		}
		w.Cluster = gatetest.Start(t, cfg)
		w.Network().SetAll(memory.Faults{Delay: hop})
		time.Sleep(6 * time.Second) // the singletons start, and the gates find each other
		require.NoError(t, w.Node(0).Call(t.Context(), troupe.ID("scout", 1), "Ping", nil))
		require.Len(t, w.hosts, w.Size())
		test(t, w)
	})
}

// Intercept counts the frames between nodes. Raft, the leases and the log feed do not pass here.
func (w *world) Intercept(_, _ string, lane transport.Lane, frame []byte, deliver func([]byte)) {
	if lane != transport.LaneControl {
		w.frames.Add(1)
	}
	deliver(frame)
}

// healthy returns each running node in turn.
func (w *world) healthy() int {
	for {
		i := w.turn.Add(1) % int64(w.Size())
		if i != w.avoided.Load() && w.Node(int(i)) != nil {
			return int(i)
		}
	}
}

// RoundTrip is the load balancer.
func (w *world) RoundTrip(r *http.Request) (*http.Response, error) {
	s := w.Server(w.healthy())
	if s == nil {
		return nil, errors.New("the server has stopped")
	}
	request, response := httptest.NewRequestWithContext(r.Context(), r.Method, r.URL.RequestURI(), r.Body), httptest.NewRecorder()
	request.Header = r.Header.Clone()
	s.Handler().ServeHTTP(response, request)
	return response.Result(), nil
}

// homeOf returns the node of a virtual actor while all nodes run.
func (w *world) homeOf(actor troupe.Ref) int {
	return indexOf(w.hosts[troupe.PlaceHash(actor, w.hosts, -1)].Node)
}

func indexOf(node string) int {
	index, _ := strconv.Atoi(strings.TrimPrefix(node, "n"))
	return index
}

// A scout is an actor whose placement reveals the hosts.
type scout struct{ troupe.Actor }

func (*scout) Ping(context.Context) error { return nil }

func (w *world) placeScout(_ troupe.Ref, hosts []troupe.Host, self int) int {
	w.scouted.Do(func() { w.hosts = slices.Clone(hosts) })
	return max(self, 0)
}

func (w *world) stop(node int) {
	w.avoided.Store(int64(node))
	w.Stop(node)
}

func (w *world) start(node int) {
	w.Restart(node)
	w.avoided.Store(-1)
}

func (w *world) kill(node int) {
	w.avoided.Store(int64(node))
	w.Crash(node)
	w.Resume(node) // its machine refuses connections
}

// await polls a condition for up to 30 s.
func (w *world) await(what string, holds func() bool) {
	w.t.Helper()
	for began := time.Now(); !holds(); time.Sleep(10 * time.Millisecond) {
		require.Less(w.t, time.Since(began), 30*time.Second, what)
	}
}

// The list of the newest accounts is saved after a sign-up, in the window of the next action, so it is not counted.
const newestPrefix = "4new "

var newestRows = orm.Condition{Column: "ix_account", Op: orm.Eq, Value: int64(-1)}

// countingStore counts requests and written rows. Like PostgreSQL, it writes fences after the loads.
type countingStore struct {
	orm.FenceLater
	w *world
}

func (s countingStore) count(rows int) {
	s.w.requests.Add(1)
	s.w.rows.Add(int64(rows))
	time.Sleep(time.Millisecond)
}

func (s countingStore) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	writes := slices.Concat(groups...)
	if len(writes) == 0 || !strings.HasPrefix(writes[0].Key, newestPrefix) {
		s.count(len(writes))
	}
	return s.FenceLater.Save(ctx, groups)
}

func (s countingStore) Install(ctx context.Context, fences []orm.Install) ([]orm.Outcome, error) {
	s.count(len(fences))
	return s.FenceLater.Install(ctx, fences)
}

func (s countingStore) Read(ctx context.Context, t *orm.Table, key string) (orm.Row, error) {
	s.count(0)
	return s.FenceLater.Read(ctx, t, key)
}

func (s countingStore) LoadFence(ctx context.Context, t *orm.Table, key string, first orm.Token) (orm.Row, error) {
	s.count(1)
	return s.FenceLater.LoadFence(ctx, t, key, first)
}

func (s countingStore) Find(ctx context.Context, t *orm.Table, q orm.Query) ([]orm.Row, error) {
	isPolled := t.Name == "troupe_account" // all nodes poll it in the same moment, which falls into some windows only
	if !isPolled && !slices.Contains(q.Where, newestRows) {
		s.count(0)
	}
	return s.FenceLater.Find(ctx, t, q)
}

func (s countingStore) SwapToken(ctx context.Context, t *orm.Table, key string, was, next orm.Token) (orm.Token, error) {
	s.count(0)
	return s.FenceLater.SwapToken(ctx, t, key, was, next)
}
