// SPDX-License-Identifier: MIT

package live_test

import (
	"context"
	"log/slog"
	"maps"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/transport/memory"
	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// sheet is a player's document.
type sheet struct {
	Name  string          `live:"all"`
	Level int32           `live:"all" orm:"-"`
	Gold  int64           `live:"owner"`
	Bag   map[int32]int32 `live:"owner"`
	Notes string
}

func (sheet) LiveView() int32 { return 1 }

// player shows its sheet to its client, and keeps a table informed of who looks.
type player struct {
	troupe.Actor
	doc    orm.Doc[sheet]
	client gate.Presence
	view   live.View
	bags   int   // calls of the hook
	zone   int64 // which is shown to the client; 0: none
}

// counter counts runs of turns.
type counter struct{ atomic.Int64 }

func (c *counter) TurnEnd()                         { c.Add(1) }
func (c *counter) Deactivate(context.Context) error { return nil }

func (p *player) OnActivate(ctx context.Context) error {
	if runs, ok := troupe.Service[*counter](p); ok {
		p.Attach(runs)
	}
	if err := p.doc.Load(ctx, p); err != nil {
		return err
	}
	return p.view.Show(p, &p.doc, live.Owner(&p.client), live.On(&p.doc.Data.Bag, func(context.Context) {
		p.bags++
		p.doc.Data.Level = int32(len(p.doc.Data.Bag))
	}))
}

func (p *player) Session(_ context.Context, e gate.SessionEvent) error {
	err := p.client.Handle(p, e)
	if p.zone != 0 && e.Change.Renews() {
		viewer := p.client.Viewer(p)
		return p.Node().Send(troupe.ID("zone", p.zone), "Edit", func(z *zone) { z.enter(viewer) })
	}
	return err
}

// Edit runs fn on the player's turn.
func (p *player) Edit(_ context.Context, fn func(p *player)) error {
	fn(p)
	return nil
}

// hands is a table's state: everybody sees Turn, and the own cards.
type hands struct {
	Turn  int32              `live:"all"`
	Cards map[int64][]string `live:"each"`
}

func (hands) LiveView() int32 { return 2 }

type table struct {
	troupe.Actor
	state live.Value[hands]
	view  live.View
}

func (t *table) OnActivate(context.Context) error { return t.view.Show(t, &t.state) }

func (t *table) Edit(_ context.Context, fn func(t *table)) error {
	fn(t)
	return nil
}

// world is a node with a gate.
type world struct {
	t     testing.TB
	node  *troupe.Node
	db    *orm.DB
	gate  *gate.Gate
	keys  *gate.Keys
	store *ormtest.Memory
	runs  counter // of players
	log   journal // of the node
}

// run runs fn in virtual time.
func run(t *testing.T, fn func(t *testing.T, w *world)) {
	synctest.Test(t, func(t *testing.T) { inWorld(t, func(w *world) { fn(t, w) }) })
}

func inWorld(t testing.TB, fn func(w *world)) {
	w := &world{t: t, store: ormtest.NewMemory(), keys: gate.NewKeys()}
	quiet := slog.New(slog.DiscardHandler)
	types := []*orm.Type{orm.Document[sheet]("sheet"), orm.Document[hoard]("hoard")}
	var err error
	w.db, err = orm.Open(t.Context(), w.store, orm.Config{Types: types, Logger: quiet})
	require.NoError(t, err)
	w.node, err = troupe.New(troupe.Config{Name: "n", Logger: w.log.logger()})
	require.NoError(t, err)
	require.NoError(t, w.node.Register(troupe.Virtual[player]("player"), troupe.Virtual[table]("table"), troupe.Virtual[zone]("zone"),
		troupe.Virtual[keeper]("keeper"), troupe.Virtual[restless]("restless"), troupe.Virtual[guest]("guest"), troupe.Virtual[rink]("rink"),
		troupe.Virtual[wanderer]("wanderer"), troupe.Virtual[collector]("collector")))
	troupe.Provide(w.node, w.db)
	troupe.Provide(w.node, &w.runs)
	cluster, err := gate.Join(w.node)
	require.NoError(t, err)
	w.gate, err = cluster.NewGate(gate.Config{
		Keys: w.keys, Logger: quiet, OnSlow: gate.SlowDrop,
		Limits: gate.Limits{MessagesPerSecond: -1, WindowBytes: 32 << 10, QueueBytes: 32 << 10, BurstBytes: 1},
	})
	require.NoError(t, err)
	require.NoError(t, w.node.Start(t.Context()))
	fn(w)
	require.NoError(t, w.gate.Stop(context.Background()))
	require.NoError(t, w.node.Stop(context.Background()))
	require.NoError(t, w.db.Close(context.Background()))
}

func (w *world) player(id int64, fn func(p *player)) {
	w.t.Helper()
	require.NoError(w.t, w.node.Call(w.t.Context(), troupe.ID("player", id), "Edit", nil, fn))
}

func (w *world) table(fn func(t *table)) {
	w.t.Helper()
	require.NoError(w.t, w.node.Call(w.t.Context(), troupe.ID("table", 1), "Edit", nil, fn))
}

// eye is a client with mirrors of both views.
type eye struct {
	*client.Client
	mu    sync.Mutex
	sheet live.Mirror[sheet]
	hands live.Mirror[hands]
	near  live.SpaceMirror[creature]
	data  [][]byte // all that was pushed
	conn  net.Conn
	stall atomic.Pointer[chan struct{}] // the client reads nothing until it is closed
}

func (e *eye) cut() {
	e.mu.Lock()
	defer e.mu.Unlock()
	_ = e.conn.Close()
}

// sees returns what the client sees now.
func (e *eye) sees() (s sheet, h hands, pushes int) {
	e.mu.Lock()
	defer e.mu.Unlock()
	s, h = e.sheet.State, e.hands.State
	s.Bag, h.Cards = maps.Clone(s.Bag), maps.Clone(h.Cards)
	return s, h, len(e.data)
}

func (e *eye) my() sheet {
	s, _, _ := e.sees()
	return s
}

func (e *eye) hand() hands {
	_, h, _ := e.sees()
	return h
}

func (e *eye) all() [][]byte {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.data
}

func (w *world) eye(id int64) *eye { return w.dial(troupe.ID("player", id)) }

func (w *world) dial(player troupe.Ref) *eye {
	w.t.Helper()
	e := new(eye)
	var err error
	e.Client, err = client.Dial(w.t.Context(), client.Config{
		Login: func(context.Context) (client.Ticket, error) {
			token := w.keys.Sign(gate.Claims{Purpose: gate.PurposeLogin, Expires: time.Now().Add(time.Minute), Player: player})
			return client.Ticket{Addr: "pipe:1", Token: token}, nil
		},
		Dial: func(context.Context, string) (net.Conn, error) {
			ours, theirs := memory.Pipe()
			go w.gate.ServeConn(theirs)
			e.mu.Lock()
			defer e.mu.Unlock()
			e.conn = ours
			return ours, nil
		},
		OnPush: func(p client.Push) {
			if stall := e.stall.Load(); stall != nil {
				<-*stall
			}
			e.mu.Lock()
			defer e.mu.Unlock()
			e.data = append(e.data, p.Data)
			_, errSheet := e.sheet.Take(p.Event, p.Data)
			_, errHands := e.hands.Take(p.Event, p.Data)
			_, errNear := e.near.Take(p.Event, p.Data)
			if errSheet != nil || errHands != nil || errNear != nil {
				w.t.Errorf("push %x: %v, %v, %v", p.Data, errSheet, errHands, errNear)
			}
		},
	})
	require.NoError(w.t, err)
	return e
}

// settle waits until all that was assigned is shown.
func settle() {
	time.Sleep(time.Second) // virtual
	synctest.Wait()
}
