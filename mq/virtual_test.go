// SPDX-License-Identifier: MIT

package mq

import (
	"context"
	"errors"
	"log/slog"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/clustertime"
	"github.com/troupe-go/troupe/internal/protomsg/testpb/openpb"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/troupetest"
)

// inVirtualTime runs a test with an embedded server in virtual time. It must not be parallel: NATS
// pools timers for the whole process, and two collections empty the pools.
func inVirtualTime(t *testing.T, test func(t *testing.T)) {
	emptyPools := func() {
		runtime.GC()
		runtime.GC()
	}
	emptyPools()
	defer emptyPools()
	synctest.Test(t, func(t *testing.T) {
		t.Cleanup(func() { time.Sleep(10 * time.Minute) }) // the server's last timers
		test(t)
	})
}

func TestVirtualTimeWarns(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		w := newWorld(t, Config{})
		w.cfg.virtualTime = false
		w.start().send("a", "b", "1")
		time.Sleep(5 * time.Second)
		require.Equal(t, []string{"1"}, w.saved()["b"])
		require.Contains(t, w.log.String(), "troupetest.Queue")
	})
}

func TestFirstMessageDoesNotWait(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		w := newWorld(t, Config{})
		w.start().send("a", "b", "1")
		time.Sleep(readLater / 2)
		require.Equal(t, []string{"1"}, w.saved()["b"])
	})
}

// century is a retention for streams that are updated in virtual time. An update expires messages by the
// server's process-wide clock, which is real.
const century = 100 * 365 * 24 * time.Hour

// ledgerData records what a ledger has received.
type ledgerData struct {
	Got    []string
	Outbox orm.Outbox
}

// ledger is an actor with a string key whose faults a world controls.
type ledger struct {
	troupe.Actor
	doc   orm.Doc[ledgerData]
	world *world
}

func (l *ledger) OnActivate(ctx context.Context) error {
	l.world, _ = troupe.Service[*world](l)
	if l.world.faultOf(l.Key()) == cannotActivate {
		return errors.New("the document is damaged")
	}
	return l.doc.Load(ctx, l)
}

type entry struct {
	To, Text string
	Padding  []byte
	Event    bool
	Delay    time.Duration // of a reminder
	Stamp    *serialTime   `json:",omitempty"`
	Item     *openpb.Item  `json:",omitempty"`
}

type serialTime struct {
	time.Time
	Serial int
}

var ledgerSend = &troupe.Method[entry, nothing]{
	Name: "Send", Number: 1,
	Invoke: func(ctx context.Context, self any, e *entry, _ *nothing) (err error) {
		l := self.(*ledger)
		if e.Event {
			err = troupe.PublishDurable(l, e.To, e)
		} else {
			err = troupe.PostDurable(troupe.HandleOf(l, troupe.Name(l.Ref().Kind, e.To)), ledgerRecord, time.Now().Add(e.Delay), entry{Text: e.Text, Padding: e.Padding})
		}
		if err != nil {
			return err
		}
		return l.doc.Save(ctx)
	},
}

var ledgerRecord = &troupe.Method[entry, nothing]{
	Name: "Record", Number: 2, Durable: true, ArgNames: []string{"to", "text", "padding", "event", "delay"},
	Invoke: func(ctx context.Context, self any, e *entry, _ *nothing) error {
		l := self.(*ledger)
		switch max(l.world.faultOf(l.Key()), l.world.faultOf(l.Key()+": "+e.Text)) {
		case handlerFails:
			return errors.New("the handler has a bug")
		case handlerIsSlow:
			time.Sleep(1500 * time.Millisecond)
		default:
		}
		if e.Text == "delete" {
			l.world.deletions.Add(1)
			return l.doc.Delete(ctx)
		}
		trace, _ := troupe.TraceOf(ctx)
		l.doc.Data.Got = append(l.doc.Data.Got, e.Text+trace.Traceparent())
		return nil
	},
}

func (*ledger) TroupeMethods() []troupe.AnyMethod {
	return []troupe.AnyMethod{ledgerSend, ledgerRecord}
}

type actorFault int

const (
	healthy actorFault = iota
	handlerFails
	handlerIsSlow
	cannotActivate
)

// world is a standalone node with ledgers, and either an embedded server or a troupetest.Queue.
type world struct {
	t      *testing.T
	cfg    Config
	store  orm.Store
	kind   string
	former map[string]string
	fake   *troupetest.Queue // nil: the real one
	setup  func()            // called before each Start
	faults sync.Map          // by a ledger's key, or for one message by "key: text"
	log    logText
	clock  *clustertime.Clock
	// deletions counts the messages "delete" that were processed.
	deletions atomic.Int32

	node  *troupe.Node
	db    *orm.DB
	queue *Queue
}

// newWorld returns a world that has not started.
func newWorld(t *testing.T, cfg Config) *world {
	cfg.SyncLater, cfg.virtualTime = true, true
	if len(cfg.Servers) == 0 {
		cfg.DataDir = t.TempDir()
	}
	w := &world{t: t, cfg: cfg, store: ormtest.NewMemory(), kind: "ledger", setup: func() {}}
	t.Cleanup(w.stop)
	return w
}

func (w *world) faultOf(key string) actorFault {
	f, _ := w.faults.Load(key)
	fault, _ := f.(actorFault)
	return fault
}

func (w *world) start() *world {
	t, log := w.t, slog.New(slog.NewTextHandler(&w.log, &slog.HandlerOptions{Level: slog.LevelWarn}))
	var err error
	w.db, err = orm.Open(t.Context(), w.store, orm.Config{Types: append(Documents(), orm.Document[ledgerData]("ledger")), FormerKinds: w.former, Logger: log})
	require.NoError(t, err)
	w.node, err = troupe.New(troupe.Config{Logger: log})
	require.NoError(t, err)
	troupe.Provide(w.node, w.db)
	troupe.Provide(w.node, w)
	if w.clock != nil {
		troupe.Provide(w.node, w.clock)
	}
	if w.fake != nil {
		w.fake.Join(w.node)
	} else {
		w.queue, err = Join(w.node, w.cfg)
		require.NoError(t, err)
	}
	w.setup()
	require.NoError(t, w.node.Register(troupe.Virtual[ledger](w.kind, troupe.IdleAfter(time.Minute))))
	require.NoError(t, w.node.Start(t.Context()))
	return w
}

func (w *world) stop() {
	if w.node == nil {
		return
	}
	ctx := context.Background()
	require.NoError(w.t, w.node.Stop(ctx))
	w.stopQueue()
	require.NoError(w.t, w.db.Close(ctx))
	w.node = nil
}

// crash ends the node without saving anything.
func (w *world) crash() {
	ended, cancel := context.WithCancel(context.Background())
	cancel()
	w.node.Abort()
	_ = w.db.Close(ended)
	w.stopQueue()
	w.node = nil
}

// stopQueue stops the queue. An embedded server, which is in virtual time, has to be idle for that: it
// sleeps with a lock held if requests are open, and virtual time stands still while anything waits for a lock.
func (w *world) stopQueue() {
	if w.queue == nil {
		return
	}
	if len(w.cfg.Servers) == 0 {
		w.queue.cancel()
		w.queue.done.Wait()
		if nc := w.queue.here().nc; nc != nil {
			nc.Close()
		}
		time.Sleep(2 * time.Minute)
	}
	require.NoError(w.t, w.queue.Stop(context.Background()))
}

func (w *world) stream() *stream {
	w.t.Helper()
	ctx, cancel := context.WithTimeout(w.t.Context(), patience)
	defer cancel()
	require.NoError(w.t, w.queue.Wait(ctx))
	s, err := w.queue.open(ctx)
	require.NoError(w.t, err)
	return s
}

// replaceClient makes the streams that are opened from now on use js.
func (w *world) replaceClient(js jetstream.JetStream) {
	w.queue.mu.Lock()
	defer w.queue.mu.Unlock()
	w.queue.site.js = js
	clear(w.queue.streams[:])
}

// raise raises the partitions.
func (w *world) raise(count int) *world {
	w.t.Helper()
	w.stream()
	ctx, cancel := context.WithTimeout(w.t.Context(), patience)
	defer cancel()
	require.NoError(w.t, w.queue.RaisePartitions(ctx, count), "%s", &w.log)
	return w
}

func (w *world) try(from string, e entry) error {
	_, err := troupe.Invoke(w.t.Context(), troupe.HandleOf(w.node, troupe.Name(w.kind, from)), ledgerSend, e)
	return err
}

func (w *world) send(from, to, text string) {
	w.t.Helper()
	require.NoError(w.t, w.try(from, entry{To: to, Text: text}))
}

// as sends a message from outside of actors.
func (w *world) as(role, id, to string, e entry) error {
	return troupe.PostDurable(troupe.HandleOf(w.node, troupe.Name(w.kind, to)).With(w.queue.As(w.t.Context(), role, id)), ledgerRecord, time.Time{}, e)
}

// saved returns what the database has of each ledger.
func (w *world) saved() map[string][]string {
	all := make(map[string][]string)
	for next := (*orm.Position)(nil); ; {
		page, err := orm.Find[ledgerData](w.t.Context(), w.db, orm.Limit(1000), orm.After(next))
		require.NoError(w.t, err)
		for _, item := range page.Items {
			all[strings.TrimPrefix(item.Key, "ledger/@")] = item.Data.Got
		}
		if next = page.Next; next == nil {
			return all
		}
	}
}

// outbox returns the stored outbox of a ledger. Unlike saved, it finds the row of a deleted document.
func (w *world) outbox(key string) (orm.Outbox, bool) {
	box, found, err := w.db.StoredOutbox(w.t.Context(), troupe.Name(w.kind, key))
	require.NoError(w.t, err)
	return box, found
}

func (w *world) dead() []DeadLetter {
	dead, err := w.queue.DeadLetters(w.t.Context(), 0, 5000)
	require.NoError(w.t, err)
	return dead
}

// problem returns the node's problem of a kind, or the zero one.
func (w *world) problem(f fault) Problem {
	all := w.queue.Problems()
	if i := slices.IndexFunc(all, func(p Problem) bool { return p.What == f.what }); i >= 0 {
		return all[i]
	}
	return Problem{}
}

// logText is a log that a test can read.
type logText struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *logText) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(p)
}

func (l *logText) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}
