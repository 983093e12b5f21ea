// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/proto"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/examples/studio/bots"
	"github.com/troupe-go/troupe/examples/studio/gateway"
	"github.com/troupe-go/troupe/examples/studio/pb"
	"github.com/troupe-go/troupe/examples/studio/player/playerref"
	"github.com/troupe-go/troupe/examples/studio/protocol"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/transport/memory"
	"github.com/troupe-go/troupe/troupetest"
)

const testKey protocol.Key = "a key for tests"

// The nodes of a world.
const (
	voterNode = iota
	homeNode
	gateNode
)

// A world is the example's cluster in virtual time.
type world struct {
	*troupetest.Cluster
	t   *testing.T
	ids []int64 // of the players with the numbers 1 and 2, which are on homeNode
	// heldSaves makes saves wait until the channel is closed.
	heldSaves *atomic.Pointer[chan struct{}]
}

func inWorld(t *testing.T, test func(*testing.T, world)) {
	synctest.Test(t, func(t *testing.T) {
		w := world{t: t, heldSaves: new(atomic.Pointer[chan struct{}])}
		store := ormtest.NewMemory()
		store.Before = func(context.Context, []orm.Group) error {
			if release := w.heldSaves.Load(); release != nil {
				<-*release
			}
			return nil
		}
		w.Cluster = troupetest.Start(t, troupetest.Config{
			Nodes: 3, Voters: 1, Store: store, TTL: troupe.DefaultTTL,
			Roles:  func(i int) []string { return []string{"game", "game", "gate"}[i : i+1] },
			Server: func(int) server.Config { return assembly(&settings{key: testKey}) },
		})
		w.Network().SetAll(memory.Faults{Delay: time.Millisecond})
		for id := int64(1); len(w.ids) < 2; id++ {
			p := playerref.PlayerOf(w.Node(voterNode), id)
			_, err := p.Online(t.Context())
			require.NoError(t, err)
			if w.ownerOf(p.Ref()) == w.Node(homeNode) {
				w.ids = append(w.ids, id)
			}
		}
		test(t, w)
	})
}

func (w world) dial(node int) net.Conn {
	return dial(w.t, w.Server(node))
}

// dial connects a client to the gate of a server, without a socket.
func dial(t *testing.T, s *server.Server) net.Conn {
	client, accepted := net.Pipe()
	t.Cleanup(func() { client.Close() })
	g, _ := server.Shared[*gate.Gate](s)
	go g.AttachConn(t.Context(), accepted, nil, gateway.Dialog(testKey)) // the client receives each error
	return client
}

func (w world) player(number int) playerref.PlayerRef {
	return playerref.PlayerOf(w.Node(voterNode), w.ids[number-1])
}

func (w world) isOnline(number int) bool {
	isOnline, err := w.player(number).Online(w.t.Context())
	require.NoError(w.t, err)
	return isOnline
}

// ownerOf returns the node of an active actor.
func (w world) ownerOf(ref troupe.Ref) *troupe.Node {
	if name, _ := w.Node(voterNode).Inspect().Where(ref); name == w.Name(voterNode) {
		return w.Node(voterNode)
	}
	return w.Node(homeNode)
}

// login connects the client of a player to a node.
func (w world) login(node, number int) *bots.Client {
	c := &bots.Client{Conn: w.dial(node)}
	_, err := bots.Ask[*pb.Bag](c, testKey.Ticket(w.ids[number-1]))
	require.NoError(w.t, err)
	require.NoError(w.t, c.SetDeadline(time.Time{}))
	return c
}

// mail makes player 1 push a mail for each of the numbers, 10 ms apart.
func (w world) mail(numbers []int64) {
	for _, n := range numbers {
		ctx, cancel := context.WithTimeout(w.t.Context(), time.Minute)
		require.NoError(w.t, w.player(1).Deliver(ctx, &pb.Mail{Attachment: &pb.Mail_Gold{Gold: n}}))
		cancel()
		time.Sleep(10 * time.Millisecond)
	}
}

func numbersUpTo(last int64) (numbers []int64) {
	for n := range last {
		numbers = append(numbers, n+1)
	}
	return numbers
}

// A recording has all messages that a client receives.
type recording struct {
	mu       sync.Mutex
	messages []proto.Message
}

func record(conn net.Conn) *recording {
	r := new(recording)
	go func() {
		for {
			m, err := protocol.Read(conn, protocol.MaxBytes)
			if err != nil {
				return
			}
			r.mu.Lock()
			r.messages = append(r.messages, m)
			r.mu.Unlock()
		}
	}()
	return r
}

// all waits for the messages in transit.
func (r *recording) all() []proto.Message {
	time.Sleep(3 * time.Second)
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.messages)
}

func (r *recording) mailNumbers() (numbers []int64) {
	for _, m := range received[*pb.Mail](r) {
		numbers = append(numbers, m.GetGold())
	}
	return numbers
}

func received[M proto.Message](r *recording) (found []M) {
	for _, m := range r.all() {
		if m, ok := m.(M); ok {
			found = append(found, m)
		}
	}
	return found
}
