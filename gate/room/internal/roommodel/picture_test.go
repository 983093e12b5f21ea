// SPDX-License-Identifier: MIT

package roommodel

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/internal/modelservers"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/transport/memory"
)

// A townPlan is one shape of the model.
type townPlan struct {
	name           string
	players        int
	size           TownSize
	sendQueueBytes int
}

// The snapshots of the crowd and of the city exceed their send queues, as those of 1,000 players exceed the default.
// In the city, players see different cells, so they cannot share one snapshot.
var townPlans = []townPlan{
	{name: "village", players: 6, size: TownSize{Residents: 40, NameBytes: 10, NoticeBytes: 10}},
	{name: "large snapshots", players: 4, size: TownSize{Residents: 300, NameBytes: 1000, NoticeBytes: 300 << 10, IsCrowded: true}},
	{name: "crowd", players: 60, size: TownSize{Residents: 40, NameBytes: 800, NoticeBytes: 20 << 10, IsCrowded: true}, sendQueueBytes: 1 << 20},
	{name: "city", players: 60, size: TownSize{Residents: 100, NameBytes: 1200, NoticeBytes: 10}, sendQueueBytes: 1 << 20},
}

func TestPictures(t *testing.T) {
	for _, plan := range townPlans {
		t.Run(plan.name, func(t *testing.T) {
			eachSeed(t, 1, inMemory, func(m *model) {
				p := startPictures(m, plan)
				faults := p.faults()
				m.random.Shuffle(len(faults), func(i, j int) { faults[i], faults[j] = faults[j], faults[i] })
				p.run(faults...)
			})
		})
	}
}

func TestPicturesOfAThousandPlayers(t *testing.T) {
	testlevel.Long(t, "it runs 1,000 clients")
	synctest.Test(t, func(t *testing.T) {
		plan := townPlan{players: 1000, size: TownSize{Residents: 10, NameBytes: 40, NoticeBytes: 30 << 10, IsCrowded: true}}
		p := startPictures(newModel(newWorld(t, 3, 1, inMemory(t))), plan)
		p.run(p.deployTown, p.resetLinks)
	})
}

// pictures is the model with the game of town.go.
type pictures struct {
	*model
	life     *TownLife
	town     troupe.Ref
	watchers []*watcher
}

// A watcher is the client of a player.
type watcher struct {
	id      int64
	session *client.Client

	mu      sync.Mutex
	figures live.SpaceMirror[Figure]
	carts   live.SpaceMirror[Cart]
	town    live.Mirror[TownState]
	own     live.Mirror[PlayerData]
}

func startPictures(m *model, plan townPlan) *pictures {
	p := &pictures{model: m, life: &TownLife{TownSize: plan.size}}
	m.sendQueueBytes = plan.sendQueueBytes
	m.store.observers = nil // the ledger reads only the documents of the other games
	m.start(p.assembly)
	p.setDelay(time.Millisecond)
	for id := range int64(plan.players) {
		p.watchers = append(p.watchers, p.connect(id+1))
	}
	require.NoError(m.t, p.ask(playerRef(1), "Enter", &p.town))
	for _, w := range p.watchers[1:] {
		m.background.Go(func() {
			var entered troupe.Ref
			assert.NoError(m.t, p.ask(playerRef(w.id), "Enter", &entered))
			assert.Equal(m.t, p.town, entered)
		})
		time.Sleep(5 * time.Millisecond)
	}
	m.background.Wait()
	return p
}

func (p *pictures) assembly() server.Config {
	return server.Config{
		Kinds:     []troupe.Kind{troupe.Virtual[Player]("player"), troupe.Virtual[Town]("town")},
		Documents: []*orm.Type{orm.Document[PlayerData]("player"), orm.Document[TownState]("town", orm.FlushEvery(5*time.Second))},
		Parts: []server.Part{
			gate.Part(gate.PartConfig{Authenticate: noLogin}),
			room.Part(room.Config{PublicRooms: true}),
			{Name: "life", Setup: func(_ context.Context, s *server.Server) error {
				troupe.Provide(s.Node(), p.life)
				troupe.Provide[Observer](s.Node(), p.ledger)
				return nil
			}},
		},
	}
}

func (p *pictures) connect(id int64) *watcher {
	w := &watcher{id: id}
	var err error
	w.session, err = client.Dial(p.t.Context(), client.Config{
		Login: p.Login(gate.Claims{Player: playerRef(id)}), Dial: p.Connect, ReuseData: true,
		OnPush: func(push client.Push) {
			w.mu.Lock()
			defer w.mu.Unlock()
			_, figuresErr := w.figures.Take(push.Event, push.Data)
			_, cartsErr := w.carts.Take(push.Event, push.Data)
			_, townErr := w.town.Take(push.Event, push.Data)
			_, ownErr := w.own.Take(push.Event, push.Data)
			assert.NoError(p.t, errors.Join(figuresErr, cartsErr, townErr, ownErr))
		},
	})
	require.NoError(p.t, err)
	p.t.Cleanup(func() { _ = w.session.Close() }) // it fails if the server has ended the session
	return w
}

func (p *pictures) ask(to troupe.Ref, method string, reply any, args ...any) error {
	return p.through(0, func(ctx context.Context, n *troupe.Node) error { return n.Call(ctx, to, method, reply, args...) })
}

// run lets the state change during each fault. The changes stop with the fault, so that it can hit the last frame.
func (p *pictures) run(faults ...func()) {
	for _, fault := range append([]func(){func() { time.Sleep(time.Second) }}, faults...) {
		p.life.Changes.Store(true)
		p.background.Go(p.earn)
		time.Sleep(time.Second)
		fault()
		p.life.Changes.Store(false)
		p.background.Wait()
		time.Sleep(time.Second)
		p.await(settlesWithin, 2*time.Second, p.checkPictures)
		require.NoError(p.t, p.ledger.err())
	}
}

// earn changes the views of the players while the town changes.
func (p *pictures) earn() {
	for turn := 0; p.life.Changes.Load(); turn++ {
		player := playerRef(p.watchers[turn%len(p.watchers)].id)
		err := p.through(turn, func(_ context.Context, n *troupe.Node) error { return n.Send(player, "Earn", int64(1)) })
		if err != nil {
			p.ledger.note("%v earns nothing: %v", player, err)
		}
		time.Sleep(townTick)
	}
}

func (p *pictures) faults() []func() {
	if p.Size() == 1 {
		return []func(){p.breakClients, p.deployAll}
	}
	return []func(){p.breakClients, p.deployTown, p.moveTown, p.resetLinks, p.crashOne, p.moveDuringResets, p.breakDuringResets}
}

func (p *pictures) nodeOfTown() int {
	name, _ := p.Node(0).Inspect().Where(p.town)
	for node := range p.Size() {
		if nameOf(node) == name {
			return node
		}
	}
	require.FailNow(p.t, "the town is not active")
	return 0
}

func (p *pictures) deployTown() {
	node := p.nodeOfTown()
	p.stop(node)
	time.Sleep(3 * time.Second)
	p.restart(node)
}

func (p *pictures) moveTown() {
	from := p.nodeOfTown()
	to := nameOf((from + 1) % p.Size())
	err := p.Node(from).Inspect().Move(p.t.Context(), p.town, to)
	p.ledger.note("the town moves to %s: %v", to, err)
}

func (p *pictures) breakClients() {
	p.ledger.note("clients lose their connections")
	for _, w := range p.watchers {
		if p.random.IntN(2) == 0 {
			w.session.Break()
		}
	}
}

// resetLinks resets the connections between the nodes several times, so that it also hits the renewals after a loss.
func (p *pictures) resetLinks() {
	p.setDelay(townTick)
	for range 1 + p.random.IntN(12) {
		time.Sleep(2*townTick + time.Duration(p.random.Int64N(int64(time.Second))))
		p.ledger.note("the connections between the nodes are reset")
		p.eachLink(p.network().Reset)
	}
	p.setDelay(time.Millisecond)
}

func (p *pictures) moveDuringResets() {
	p.moveTown()
	p.resetLinks()
}

func (p *pictures) breakDuringResets() {
	p.setDelay(townTick)
	p.breakClients()
	p.resetLinks()
}

func (p *pictures) network() *memory.Network { return p.Servers.(modelservers.Cluster).Network() }

// setDelay sets the latency of links of 1 Gbit/s.
func (p *pictures) setDelay(delay time.Duration) {
	p.eachLink(func(from, to string) { p.network().Set(from, to, memory.Faults{Delay: delay, Bandwidth: 125_000_000}) })
}

func (p *pictures) eachLink(do func(from, to string)) {
	for from := range p.Size() {
		for to := range p.Size() {
			if from != to {
				do(nameOf(from), nameOf(to))
			}
		}
	}
}

func (p *pictures) checkPictures() error {
	var state TownState
	if err := p.ask(p.town, "Copy", &state); err != nil {
		return err
	}
	var wrong []error
	for _, w := range p.watchers {
		var gold int64
		err := p.ask(playerRef(w.id), "Earn", &gold, int64(0))
		if err == nil {
			err = w.compare(&state, gold)
		}
		if err != nil {
			wrong = append(wrong, fmt.Errorf("player %d: %w", w.id, err))
		}
	}
	if len(wrong) > 0 {
		return fmt.Errorf("RM18: %d of %d pictures are wrong, such as that of %w", len(wrong), len(p.watchers), wrong[0])
	}
	return nil
}

func (w *watcher) compare(state *TownState, gold int64) error {
	seat := slices.IndexFunc(state.Heroes, func(f *Figure) bool { return f.ID == w.id })
	if seat < 0 {
		return errors.New("the town has no hero for it")
	}
	isNear := func(a, b int32) bool { return max(a, b)/cellSize-min(a, b)/cellSize <= 1 }
	hero := state.Heroes[seat]
	near := slices.DeleteFunc(slices.Concat(state.Heroes, state.Residents), func(f *Figure) bool {
		return !isNear(f.X, hero.X) || !isNear(f.Y, hero.Y)
	})

	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case w.town.State.Notice != state.Notice || !maps.Equal(w.town.State.Prices, state.Prices):
		return fmt.Errorf("the room's view has a notice of %d bytes and the prices %v, not %v", len(w.town.State.Notice), w.town.State.Prices, state.Prices)
	case w.own.State.Gold != gold:
		return fmt.Errorf("its own view has %d gold, not %d", w.own.State.Gold, gold)
	}
	return errors.Join(compareValues("area", &w.figures, near), compareValues("space", &w.carts, state.Carts))
}

func compareValues[T comparable](name string, mirror *live.SpaceMirror[T], want []*T) error {
	missing := make(map[T]bool, len(want))
	for _, v := range want {
		missing[*v] = true
	}
	surplus := 0
	for seen := range mirror.All() {
		if !missing[seen.State] {
			surplus++
		}
		delete(missing, seen.State)
	}
	if len(missing) > 0 || surplus > 0 {
		return fmt.Errorf("the %s lacks %d of %d values, and has %d wrong ones", name, len(missing), len(want), surplus)
	}
	return nil
}
