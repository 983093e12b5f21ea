// SPDX-License-Identifier: MIT

// The game of the tests, on a standalone server or on a cluster.

package mq_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/protomsg/testpb/openpb"
	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

// TestMain finds the leaks of tests in real time. In virtual time, a goroutine that remains fails its own test.
func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

type ledgerData struct {
	Got    []string
	Outbox orm.Outbox
}

// ledger is an actor that records the texts of its durable messages.
type ledger struct {
	troupe.Actor
	doc   orm.Doc[ledgerData]
	world *world
}

func (l *ledger) OnActivate(ctx context.Context) error {
	l.world, _ = troupe.Service[*world](l)
	if err := l.world.fault("activate " + l.Key()); err != nil {
		return err
	}
	return l.doc.Load(ctx, l)
}

func (*ledger) TroupeMethods() []troupe.AnyMethod { return []troupe.AnyMethod{act, record} }

// entry is a message or an event.
type entry struct {
	Text    string
	Padding []byte       `json:",omitempty"`
	Stamp   *serialTime  `json:",omitempty"`
	Item    *openpb.Item `json:",omitempty"`
}

type serialTime struct {
	time.Time
	Serial int
}

// act runs a function of the test on a ledger's turn, and saves. Its argument is the function's key in world.actions.
var act = &troupe.Method[int64, struct{}]{
	Name: "Act", Number: 1,
	Invoke: func(ctx context.Context, self any, key *int64, _ *struct{}) error {
		l := self.(*ledger)
		action, _ := l.world.actions.Load(*key)
		if err := action.(func(context.Context, *ledger) error)(ctx, l); err != nil {
			return err
		}
		return l.doc.Save(ctx)
	},
}

var record = &troupe.Method[entry, struct{}]{
	Name: "Record", Number: 2, Durable: true,
	Invoke: func(ctx context.Context, self any, e *entry, _ *struct{}) error {
		l := self.(*ledger)
		trace, _ := troupe.TraceOf(ctx)
		l.doc.Data.Got = append(l.doc.Data.Got, e.Text+trace.Traceparent()) // a failure must undo it
		if err := errors.Join(l.world.fault(l.Key()), l.world.fault("text "+e.Text)); err != nil {
			return err
		}
		if e.Text == "delete" {
			return l.doc.Delete(ctx)
		}
		return nil
	},
}

func (l *ledger) post(to string, delay time.Duration, e entry) error {
	return troupe.PostDurable(troupe.HandleOf(l, troupe.Name(l.Ref().Kind, to)), record, time.Now().Add(delay), e)
}

var errBug = errors.New("the game has a bug")

func failing() error { return errBug }

func taking(d time.Duration) func() error {
	return func() error {
		time.Sleep(d)
		return nil
	}
}

// world runs ledgers. A test may change its settings before each start.
type world struct {
	t *testing.T

	cfg       mq.Config
	store     orm.Store
	kind      string
	configure func(node int, cfg *server.Config)
	setup     func(node int, s *server.Server) // called before a node starts

	// memory is the default store. faults has functions that run in handlers; see fault.
	memory     *faultyMemory
	faults     sync.Map
	actions    sync.Map
	lastAction atomic.Int64
	log        logText

	standalone *server.Server
	cluster    *troupetest.Cluster
}

// inWorld runs a test in virtual time, with a world that has not started.
func inWorld(t *testing.T, cfg mq.Config, test func(t *testing.T, w *world)) {
	synctest.Test(t, func(t *testing.T) {
		w := &world{t: t, cfg: cfg, kind: "ledger", configure: func(int, *server.Config) {}, setup: func(int, *server.Server) {}}
		w.memory = &faultyMemory{ormtest.NewMemory(), w}
		w.store = w.memory
		defer func() {
			if w.faults.Clear(); w.standalone != nil {
				w.stop()
			}
			if t.Failed() {
				t.Logf("the log:\n%.5000s", &w.log)
			}
		}()
		test(t, w)
	})
}

// fault runs the function that the test has stored in faults for one of these keys:
//
//	KEY           the durable handler of a ledger
//	text TEXT     the handler of a message
//	activate KEY  the activation of a ledger
//	save TABLE    a write, before it is applied
//	saved TABLE   a write, after it is applied
//	find TABLE    a query
//	carried KEY   the response to a ledger whose messages the queue has stored
func (w *world) fault(key string) error {
	if f, ok := w.faults.Load(key); ok {
		return f.(func() error)()
	}
	return nil
}

// count counts the calls of fault for a key.
func (w *world) count(key string, then func() error) *atomic.Int64 {
	calls := new(atomic.Int64)
	w.faults.Store(key, func() error {
		if calls.Add(1); then == nil {
			return nil
		}
		return then()
	})
	return calls
}

type faultyMemory struct {
	*ormtest.Memory
	w *world
}

func (m *faultyMemory) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	table := groups[0][0].Table.Name
	if err := m.w.fault("save " + table); err != nil {
		return nil, err
	}
	outcomes, err := m.Memory.Save(ctx, groups)
	return outcomes, errors.Join(err, m.w.fault("saved "+table))
}

func (m *faultyMemory) Find(ctx context.Context, table *orm.Table, q orm.Query) ([]orm.Row, error) {
	if err := m.w.fault("find " + table.Name); err != nil {
		return nil, err
	}
	return m.Memory.Find(ctx, table, q)
}

type faultyCarrier struct {
	troupe.Carrier
	w *world
}

func (c faultyCarrier) Carry(ctx context.Context, from troupe.Ref, letters []troupe.Letter) (uint64, error) {
	stored, err := c.Carrier.Carry(ctx, from, letters)
	if lost := c.w.fault("carried " + from.Name); lost != nil {
		return 0, lost
	}
	return stored, err
}

func (w *world) assembly(node int) server.Config {
	cfg := server.Config{
		Kinds:     []troupe.Kind{troupe.Virtual[ledger](w.kind, troupe.IdleAfter(time.Minute))},
		Documents: []*orm.Type{orm.Document[ledgerData]("ledger")},
		Parts: []server.Part{mq.Part(w.cfg), {Name: "test", Needs: []string{"queue"}, Setup: func(_ context.Context, s *server.Server) error {
			carrier, _ := troupe.Service[troupe.Carrier](s.Node())
			troupe.Provide[troupe.Carrier](s.Node(), faultyCarrier{carrier, w})
			troupe.Provide(s.Node(), w)
			w.setup(node, s)
			return nil
		}}},
	}
	w.configure(node, &cfg)
	return cfg
}

func (w *world) logger() *slog.Logger {
	return slog.New(slog.NewTextHandler(&w.log, &slog.HandlerOptions{Level: slog.LevelWarn}))
}

// start starts a standalone server on an empty disk.
func (w *world) start() *world {
	w.t.Helper()
	cfg := w.assembly(0)
	cfg.Store, cfg.DataDir, cfg.Offline, cfg.Dev, cfg.Node.Logger = w.store, w.t.TempDir(), true, true, w.logger()
	s, err := server.New(w.t.Context(), cfg)
	require.NoError(w.t, err)
	w.standalone = s
	require.NoError(w.t, s.Start(w.t.Context()))
	return w
}

func (w *world) stop() {
	s := w.standalone
	w.standalone = nil
	require.NoError(w.t, s.Stop(context.Background()))
}

func (w *world) crash() {
	w.standalone.Abort()
	w.standalone = nil
}

func (w *world) startCluster(nodes int) *troupetest.Cluster {
	w.cluster = troupetest.Start(w.t, troupetest.Config{Nodes: nodes, Disk: true, Store: w.store, Server: w.assembly, Logger: w.logger()})
	require.NoError(w.t, w.queue().Wait(w.t.Context()))
	return w.cluster
}

// server returns the first server that runs.
func (w *world) server() *server.Server {
	for i := 0; w.cluster != nil && i < w.cluster.Size(); i++ {
		if s := w.cluster.Server(i); s != nil {
			return s
		}
	}
	return w.standalone
}

func queueOf(s *server.Server) *mq.Queue {
	q, _ := server.Shared[*mq.Queue](s)
	return q
}

func (w *world) queue() *mq.Queue { return queueOf(w.server()) }

// queueNodes returns the nodes of a cluster that run a partition.
func queueNodes(c *troupetest.Cluster) (nodes []int) {
	for i := range c.Size() {
		if s := c.Server(i); s != nil && queueOf(s).Status(context.Background()).Reader != "" {
			nodes = append(nodes, i)
		}
	}
	return nodes
}

// ledgerOn returns the key of a ledger that is active on a node of the cluster.
func (w *world) ledgerOn(node int) string {
	for i := 0; ; i++ {
		key, host := fmt.Sprint("resident", i), ""
		w.do(key, func(_ context.Context, l *ledger) error {
			host = l.Node().Name()
			return nil
		})
		if host == w.cluster.Name(node) {
			return key
		}
	}
}

func (w *world) try(ctx context.Context, key string, action func(context.Context, *ledger) error) error {
	number := w.lastAction.Add(1)
	w.actions.Store(number, action)
	_, err := troupe.Invoke(ctx, troupe.HandleOf(w.server().Node(), troupe.Name(w.kind, key)), act, number)
	return err
}

// do runs a function on a ledger's turn, and saves the ledger.
func (w *world) do(key string, action func(context.Context, *ledger) error) {
	w.t.Helper()
	require.NoError(w.t, w.try(w.t.Context(), key, action))
}

// send sends texts in one turn.
func (w *world) send(from, to string, texts ...string) {
	w.t.Helper()
	w.do(from, func(_ context.Context, l *ledger) (err error) {
		for _, text := range texts {
			err = errors.Join(err, l.post(to, 0, entry{Text: text}))
		}
		return err
	})
}

func (w *world) remind(key string, delay time.Duration, text string) {
	w.t.Helper()
	w.do(key, func(_ context.Context, l *ledger) error { return l.post(key, delay, entry{Text: text}) })
}

func (w *world) publish(name string, event any) {
	w.t.Helper()
	w.do("publisher", func(_ context.Context, l *ledger) error { return troupe.PublishDurable(l, name, event) })
}

// sendWith sends a message from outside of actors, with a context of Queue.As.
func (w *world) sendWith(ctx context.Context, to string, e entry) error {
	return troupe.PostDurable(troupe.HandleOf(w.server().Node(), troupe.Name(w.kind, to)).With(ctx), record, time.Time{}, e)
}

func (w *world) sendAs(id, to, text string) error {
	return w.sendWith(w.queue().As(w.t.Context(), "shop", id), to, entry{Text: text})
}

// got returns the texts in a ledger's saved document.
func (w *world) got(key string) []string {
	w.t.Helper()
	var data ledgerData
	_, err := w.server().DB().Read(w.t.Context(), troupe.Name(w.kind, key), &data)
	require.NoError(w.t, err)
	return data.Got
}

// wantAfter sleeps, and then checks a ledger's saved texts.
func (w *world) wantAfter(d time.Duration, key string, texts ...string) {
	w.t.Helper()
	time.Sleep(d)
	synctest.Wait()
	require.Equal(w.t, strings.Join(texts, ","), strings.Join(w.got(key), ","), "ledger %s", key)
}

func (w *world) dead() []mq.DeadLetter {
	w.t.Helper()
	dead, err := w.queue().DeadLetters(w.t.Context(), 0, 5000)
	require.NoError(w.t, err)
	return dead
}

func (w *world) raise(count int) {
	w.t.Helper()
	ctx, cancel := context.WithTimeout(w.t.Context(), time.Minute)
	defer cancel()
	require.NoError(w.t, w.queue().RaisePartitions(ctx, count))
}

// problem returns the node's problem with an effect, or the zero one.
func (w *world) problem(what string) mq.Problem {
	all := w.queue().Problems()
	if i := slices.IndexFunc(all, func(p mq.Problem) bool { return p.What == what }); i >= 0 {
		return all[i]
	}
	return mq.Problem{}
}

// request sends a request such as "GET queue/overview" to the admin server.
func request(s *server.Server, line, body string) (status int, response string) {
	method, path, _ := strings.Cut(line, " ")
	r, recorder := httptest.NewRequest(method, "http://localhost/admin/"+path, strings.NewReader(body)), httptest.NewRecorder()
	r.RemoteAddr = "127.0.0.1:1"
	r.Header.Set("Content-Type", "application/json")
	s.AdminHandler().ServeHTTP(recorder, r)
	return recorder.Code, recorder.Body.String()
}

// numbered returns a prefix with each number below count.
func numbered(prefix string, count int) (texts []string) {
	for i := range count {
		texts = append(texts, fmt.Sprint(prefix, i))
	}
	return texts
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
