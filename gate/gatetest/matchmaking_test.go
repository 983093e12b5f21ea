// SPDX-License-Identifier: MIT

package gatetest_test

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/gatetest"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/matchmaking"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

// From this ID on, a duelist is present without a connection.
const alwaysPresent = 100

type duelistData struct{ Search matchmaking.State }

type duelist struct {
	troupe.Actor
	doc    orm.Doc[duelistData]
	client gate.Presence
	seeker matchmaking.Seeker[int]
}

func (d *duelist) OnActivate(ctx context.Context) error {
	if err := d.doc.Load(ctx, d); err != nil {
		return err
	}
	present := d.client.Online
	if d.ID() >= alwaysPresent {
		present = func() bool { return true }
	}
	return d.seeker.Start(d, matchmaking.Options{State: &d.doc.Data.Search, Save: d.doc.Save, Present: present})
}

func (d *duelist) Session(_ context.Context, e gate.SessionEvent) error { return d.client.Handle(d, e) }

func (d *duelist) Matchmaking(ctx context.Context, e matchmaking.Event) error {
	return d.seeker.Handle(ctx, e)
}

func (d *duelist) Play(ctx context.Context) error       { return d.seeker.Search(ctx, "duel", 0) }
func (d *duelist) Online(context.Context) (bool, error) { return d.client.Online(), nil }

// An arena is a cluster that pairs duelists by arrival.
type arena struct {
	*gatetest.Cluster
	t *testing.T

	mu       sync.Mutex
	proposed func() // runs once, when the rule has chosen a pair
	pairs    [][]int64
}

func inArena(t *testing.T, test func(*testing.T, *arena)) {
	t.Helper()
	for _, nodes := range []int{1, 3} {
		t.Run(fmt.Sprint(nodes, " nodes"), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				a := &arena{t: t}
				a.Cluster = gatetest.Start(t, troupetest.Config{Nodes: nodes, Store: ormtest.NewMemory(), Server: a.assemble})
				test(t, a)
			})
		})
	}
}

func (a *arena) assemble(int) server.Config {
	noLogin := func(context.Context, *http.Request) (gate.Identity, error) { return gate.Identity{}, gate.ErrToken }
	return server.Config{
		Kinds: []troupe.Kind{troupe.Virtual[duelist]("player")}, Documents: []*orm.Type{orm.Document[duelistData]("player")},
		Parts: []server.Part{gate.Part(gate.PartConfig{Authenticate: noLogin}), matchmaking.Part(matchmaking.Config[int]{Rule: a.rule, Begin: a.begin})},
	}
}

func (a *arena) rule(queue string, waiting []matchmaking.Party[int]) [][]matchmaking.Party[int] {
	groups := matchmaking.ByRating[int](nil, matchmaking.RatingRule{Size: 2})(queue, waiting)
	a.mu.Lock()
	defer a.mu.Unlock()
	if len(groups) > 0 && a.proposed != nil {
		a.proposed()
		a.proposed = nil
	}
	return groups
}

func (a *arena) begin(_ context.Context, _ *troupe.Node, m matchmaking.Match[int]) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	players := m.Players()
	a.pairs = append(a.pairs, []int64{players[0].Ref.ID, players[1].Ref.ID})
	return nil
}

func (a *arena) matches() [][]int64 {
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.Clone(a.pairs)
}

// connect logs a player in at a gate that depends on the ID. The client does not notice a cut by itself.
func (a *arena) connect(id int64, cfg gatetest.LinkConfig) (*gatetest.Link, *client.Client) {
	link, player := a.Link(cfg), troupe.ID("player", id)
	login := a.Login(gate.Claims{Player: player, Gate: fmt.Sprint("n", id%int64(a.Size()))})
	return link, link.Dial(player, client.Config{Login: login, SilenceTimeout: -1})
}

func (a *arena) play(ids ...int64) {
	for _, id := range ids {
		require.NoError(a.t, a.Node(0).Call(a.t.Context(), troupe.ID("player", id), "Play", nil))
		time.Sleep(time.Millisecond)
	}
}

// awaitProposal runs f when the rule chooses its next pair, and returns afterward.
func (a *arena) awaitProposal(f func()) {
	done := make(chan struct{})
	a.mu.Lock()
	a.proposed = func() {
		f()
		close(done)
	}
	a.mu.Unlock()
	<-done
}

func (a *arena) online(id int64) (online bool) {
	require.NoError(a.t, a.Node(0).Call(a.t.Context(), troupe.ID("player", id), "Online", &online))
	return online
}

var mobile = gatetest.LinkConfig{RoundTrip: roundTrip}

func TestAPlayerWhoIsCutAtTheOfferGetsNoSeat(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	for id := int64(1); id <= 3; id++ { // at each gate
		inArena(t, func(t *testing.T, a *arena) {
			link, session := a.connect(id, mobile)
			a.connect(4, mobile)
			a.connect(5, mobile)
			a.play(id, 4, 5)
			a.awaitProposal(link.Cut)
			time.Sleep(time.Second)
			asked := time.Now()
			require.True(t, a.online(id))
			require.Less(t, time.Since(asked), 100*time.Millisecond, "the probe does not hold the player's turn")
			time.Sleep(3 * time.Second)
			require.Equal(t, [][]int64{{4, 5}}, a.matches())
			require.False(t, a.online(id))

			a.connect(6, mobile)
			a.play(6)
			time.Sleep(10 * time.Second)
			require.Len(t, a.matches(), 1)
			session.NetworkChanged()
			time.Sleep(2 * time.Second)
			require.Equal(t, [][]int64{{4, 5}, {id, 6}}, a.matches(), "the search has kept its waiting time")
		})
	}
}

func TestACutPlayerGetsNoSeatWhileItsGateEnds(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	for name, end := range map[string]func(*arena){
		"drain": func(a *arena) {
			ctx, cancel := context.WithTimeout(a.t.Context(), time.Second)
			defer cancel()
			require.ErrorIs(a.t, a.Gate(2).Drain(ctx), context.DeadlineExceeded)
		},
		"crash": func(a *arena) { a.Crash(2) },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				a := &arena{t: t}
				a.Cluster = gatetest.Start(t, troupetest.Config{Store: ormtest.NewMemory(), Server: a.assemble})
				time.Sleep(2 * time.Second) // the gates announce themselves
				var links []*gatetest.Link
				for id := int64(2); id < 20; id += 3 { // at gate 2, with actors on all nodes
					link, _ := a.connect(id, mobile)
					links = append(links, link)
				}
				for _, link := range links {
					link.Cut()
				}
				end(a)
				time.Sleep(5 * time.Second)
				a.play(2, 5, 8, 11, 14, 17)
				time.Sleep(10 * time.Second)
				require.Empty(t, a.matches())
			})
		})
	}
}

func TestDelayedFramesAreNoAnswer(t *testing.T) {
	inArena(t, func(t *testing.T, a *arena) {
		link, session := a.connect(1, mobile)
		a.connect(2, mobile)
		for range 600 { // 8 s above the burst of the message rate
			require.NoError(t, session.Send(1, nil))
		}
		time.Sleep(roundTrip)
		link.Cut()
		a.play(1, 2)
		time.Sleep(20 * time.Second)
		require.Empty(t, a.matches())
	})
}

func TestAFrameFromBeforeTheCutIsNoAnswer(t *testing.T) {
	inArena(t, func(t *testing.T, a *arena) {
		link, session := a.connect(1, gatetest.LinkConfig{RoundTrip: 400 * time.Millisecond})
		a.connect(2, mobile)
		a.play(1, 2)
		a.awaitProposal(func() { _ = session.Send(1, nil) })
		time.Sleep(300 * time.Millisecond)
		link.Cut()
		time.Sleep(10 * time.Second)
		require.Empty(t, a.matches())
	})
}

func TestTheProbeCostsARoundTrip(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	for _, roundTrip := range []time.Duration{0, roundTrip, 2 * time.Second} {
		inArena(t, func(t *testing.T, a *arena) {
			_, session := a.connect(1, gatetest.LinkConfig{RoundTrip: roundTrip})
			a.connect(2, gatetest.LinkConfig{})
			a.play(1, 2, alwaysPresent, alwaysPresent+1) // the last two have no client
			a.awaitProposal(func() {})
			time.Sleep(roundTrip + 150*time.Millisecond)
			require.Len(t, a.matches(), 2)
			require.Equal(t, client.Stats{Connects: 1}, session.Stats())
		})
	}
}

func TestAPlayerWhoIsPresentWithoutAClientGetsASeat(t *testing.T) {
	inArena(t, func(t *testing.T, a *arena) {
		link, _ := a.connect(alwaysPresent, mobile)
		a.play(alwaysPresent, alwaysPresent+1)
		a.awaitProposal(link.Cut)
		time.Sleep(8 * time.Second)
		require.Len(t, a.matches(), 1)
	})
}

func TestTheProbeDoesNotInterruptATransfer(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	for name, transfer := range map[string]func(*arena, *client.Client){
		"download": func(a *arena, _ *client.Client) {
			_, _ = a.Gate(0).Broadcast(gate.Push{Event: 1, Data: make([]byte, 100_000)})
		},
		"upload": func(_ *arena, session *client.Client) { _ = session.Send(1, make([]byte, 60_000)) },
	} {
		t.Run(name, func(t *testing.T) {
			inArena(t, func(t *testing.T, a *arena) {
				_, session := a.connect(3, gatetest.LinkConfig{RoundTrip: roundTrip, BytesPerSecond: 8000})
				a.play(3, alwaysPresent)
				a.awaitProposal(func() { transfer(a, session) })
				time.Sleep(20 * time.Second)
				require.Len(t, a.matches(), 1)
				require.Equal(t, client.Stats{Connects: 1}, session.Stats())
			})
		})
	}
}
