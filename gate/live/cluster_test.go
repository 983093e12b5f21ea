// SPDX-License-Identifier: MIT

package live_test

import (
	"context"
	"errors"
	"log/slog"
	"math/rand/v2"
	"net"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/transport/memory"
	"github.com/troupe-go/troupe/troupetest"
)

// traveller is a player on a cluster: what its methods take can travel.
type traveller struct {
	troupe.Actor
	doc    orm.Doc[sheet]
	client gate.Presence
	view   live.View
}

func (p *traveller) OnActivate(ctx context.Context) error {
	if err := p.doc.Load(ctx, p); err != nil {
		return err
	}
	return p.view.Show(p, &p.doc, live.Owner(&p.client))
}

func (p *traveller) Session(_ context.Context, e gate.SessionEvent) error {
	return p.client.Handle(p, e)
}

func (p *traveller) Earn(_ context.Context, gold int64) (int64, error) {
	p.doc.Data.Gold += gold
	return p.doc.Data.Gold, nil
}

func (p *traveller) Where(context.Context) (string, error) { return p.Node().Name(), nil }

// TestMirrorsSurviveNodes: the client goes from gate to gate, and the nodes of its actor and
// of its gate die. In the end it sees what the actor has.
func TestMirrorsSurviveNodes(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	for seed := range uint64(2) {
		synctest.Test(t, func(t *testing.T) { testNodes(t, rand.New(rand.NewPCG(seed, 1))) })
	}
}

func testNodes(t *testing.T, rnd *rand.Rand) {
	quiet, keys, store := slog.New(slog.DiscardHandler), gate.NewKeys(), ormtest.NewMemory()
	gates, dead := map[string]*gate.Gate{}, map[string]bool{}
	var dbs []*orm.DB
	t.Cleanup(func() { // after the nodes have stopped
		for _, db := range dbs {
			_ = db.Close(context.Background()) // a node that crashed has left something
		}
	})
	c := troupetest.Start(t, troupetest.Config{
		Nodes: 5, Voters: 3,
		Kinds: func(int) []troupe.Kind { return []troupe.Kind{troupe.Virtual[traveller]("player")} },
		Setup: func(_ int, n *troupe.Node) {
			db, err := orm.Open(t.Context(), store, orm.Config{Types: []*orm.Type{orm.Document[sheet]("sheet")}, Logger: quiet})
			require.NoError(t, err)
			dbs = append(dbs, db)
			troupe.Provide(n, db)
			joined, err := gate.Join(n)
			require.NoError(t, err)
			gates[n.Name()], err = joined.NewGate(gate.Config{Keys: keys, Logger: quiet, TCPAddr: n.Name()})
			require.NoError(t, err)
		},
	})
	t.Cleanup(func() {
		for _, g := range gates {
			require.NoError(t, g.Stop(context.Background()))
		}
	})
	time.Sleep(3 * time.Second) // the gates hear of each other

	player := troupe.ID("player", 7)
	var mu sync.Mutex // guards what follows
	var mirror live.Mirror[sheet]
	var conn net.Conn
	at := "n0"
	bot, err := client.Dial(t.Context(), client.Config{
		Login: func(context.Context) (client.Ticket, error) {
			mu.Lock()
			defer mu.Unlock()
			token := keys.Sign(gate.Claims{Purpose: gate.PurposeLogin, Expires: time.Now().Add(time.Minute), Player: player})
			return client.Ticket{Addr: at, Token: token}, nil
		},
		Dial: func(_ context.Context, addr string) (net.Conn, error) {
			mu.Lock()
			defer mu.Unlock()
			if dead[addr] {
				return nil, errors.New("connection refused")
			}
			near, far := memory.Pipe()
			go gates[addr].ServeConn(far)
			conn = near
			return near, nil
		},
		OnPush: func(p client.Push) {
			mu.Lock()
			defer mu.Unlock()
			if _, err := mirror.Take(p.Event, p.Data); err != nil {
				t.Errorf("push %x: %v", p.Data, err)
			}
		},
	})
	require.NoError(t, err)
	kill := func(name string) { // the voters live on
		for i := 3; i < c.Size(); i++ {
			if c.Name(i) == name && !dead[name] {
				mu.Lock()
				dead[name] = true
				if at == name {
					at = "n0"
				}
				mu.Unlock()
				c.Crash(i)
			}
		}
	}
	var gold int64
	for range 40 {
		switch rnd.IntN(10) {
		case 0:
			var name string
			if c.Node(0).Call(t.Context(), player, "Where", &name) == nil {
				kill(name)
			}
		case 1:
			kill(at)
		case 2, 3:
			mu.Lock()
			if next := c.Name(rnd.IntN(c.Size())); !dead[next] {
				at = next
			}
			_ = conn.Close()
			mu.Unlock()
		case 4:
			time.Sleep(time.Duration(rnd.IntN(3000)) * time.Millisecond)
		default:
			_ = c.Node(0).Call(t.Context(), player, "Earn", &gold, int64(1)) // fails while its node is being replaced
		}
	}
	time.Sleep(time.Minute)
	require.NoError(t, c.Node(0).Call(t.Context(), player, "Earn", &gold, int64(1)))
	time.Sleep(time.Second)
	synctest.Wait()
	mu.Lock()
	seen := mirror.State.Gold
	mu.Unlock()
	require.Equal(t, gold, seen)
	require.Positive(t, gold)
	require.NoError(t, bot.Close())
}
