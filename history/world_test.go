// SPDX-License-Identifier: MIT

package history_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/history"
	"github.com/troupe-go/troupe/internal/clustertime"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

type Card struct {
	UID   int64 `orm:"item"`
	Power int32
	Seed  string `troupe:",secret"`
}

type Data struct {
	Gold   int64            `orm:"history"`
	Bag    []Card           `orm:"history"`
	Counts map[string]int32 `orm:"history"`
	Wallet struct {
		Gems   int64 `orm:"history"`
		Visits int
	}
	Name string
	Mail orm.Outbox
}

// Vault is a document that players load with a key of its own.
type Vault struct {
	Cards map[int]*Card `orm:"history"`
}

// script is the body of a handler.
type script func(ctx context.Context, p *player) error

type player struct {
	troupe.Actor
	doc   orm.Doc[Data]
	vault orm.Doc[Vault]
}

func (p *player) OnActivate(ctx context.Context) error {
	if err := p.doc.Load(ctx, p); err != nil {
		return err
	}
	if w, _ := troupe.Service[*world](p); w.onActivate != nil {
		w.onActivate(p)
	}
	return nil
}

type scriptArgs struct {
	Script int64 `troupe:"1"`
}

func handler(info troupe.MethodInfo) *troupe.Method[scriptArgs, struct{}] {
	return &troupe.Method[scriptArgs, struct{}]{MethodInfo: info, Invoke: func(ctx context.Context, self any, args *scriptArgs, _ *struct{}) error {
		w, _ := troupe.Service[*world](self.(*player))
		run, _ := w.scripts.Load(args.Script)
		return run.(script)(ctx, self.(*player))
	}}
}

var (
	runMethod     = handler(troupe.MethodInfo{Name: "Run", Number: 1})
	tradeMethod   = handler(troupe.MethodInfo{Name: "Trade", Number: 2, Step: true})
	receiveMethod = handler(troupe.MethodInfo{Name: "Receive", Number: 3, Durable: true})
	moveMethod    = handler(troupe.MethodInfo{Name: "Move", Number: 4, NoHistory: true})
)

func (*player) TroupeMethods() []troupe.AnyMethod {
	return []troupe.AnyMethod{runMethod, tradeMethod, receiveMethod, moveMethod}
}

// echo is a Reentrant kind.
type echo struct {
	troupe.Actor
	doc orm.Doc[Data]
}

func (e *echo) OnActivate(ctx context.Context) error { return e.doc.Load(ctx, e) }

func (e *echo) Outer(ctx context.Context) error {
	e.doc.Because("outer")
	e.doc.Data.Gold++
	err := troupe.CallFrom(ctx, e, e.Ref(), "Inner", nil)
	e.doc.Data.Gold += 100
	return err
}

func (e *echo) Inner(context.Context) error {
	e.doc.Data.Gold += 10
	return nil
}

// world is a game in virtual time. Set its options before start.
type world struct {
	skew  time.Duration // of the clock at the next start
	t     *testing.T
	store *ormtest.Memory

	nodes      int
	config     history.Config
	options    []troupe.Option
	version    []orm.TypeOption
	configure  func(*server.Config)
	onActivate func(*player)

	server  *server.Server
	scripts sync.Map
	serial  atomic.Int64
	log     lockedBuffer
	audit   []admin.Entry
	// before and after are the hooks of the store.
	before, after atomic.Pointer[func([]orm.Group) error]
}

type lockedBuffer struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (l *lockedBuffer) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.Write(b)
}

func (l *lockedBuffer) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.String()
}

func inWorld(t *testing.T, test func(t *testing.T, w *world)) {
	synctest.Test(t, func(t *testing.T) {
		w := &world{t: t, store: ormtest.NewMemory()}
		hook := func(at *atomic.Pointer[func([]orm.Group) error]) func(context.Context, []orm.Group) error {
			return func(_ context.Context, groups []orm.Group) error {
				if f := at.Load(); f != nil {
					return (*f)(groups)
				}
				return nil
			}
		}
		w.store.Before, w.store.After = hook(&w.before), hook(&w.after)
		test(t, w)
	})
}

// The tokens of the admin server.
const (
	looker   = "look-0123456789abcdef"
	reader   = "read-0123456789abcdef"
	changer  = "change-0123456789abcdef"
	operator = "operate-0123456789abcdef"
)

// start starts a standalone server, or a cluster if nodes is set.
func (w *world) start() {
	log := slog.New(slog.NewTextHandler(&w.log, nil))
	if w.nodes > 0 {
		w.server = troupetest.Start(w.t, troupetest.Config{
			Nodes: w.nodes, Store: w.store, Logger: log, Server: func(int) server.Config { return w.assembly() },
		}).Server(0)
		return
	}
	cfg := w.assembly()
	cfg.Offline, cfg.Store, cfg.DataDir, cfg.Node.Logger = true, w.store, w.t.TempDir(), log
	queue := troupetest.NewQueue(w.t)
	s, err := server.New(w.t.Context(), cfg)
	require.NoError(w.t, err)
	queue.Join(s.Node())
	require.NoError(w.t, s.Start(w.t.Context()))
	w.server = s
	w.t.Cleanup(w.stop)
	time.Sleep(time.Second) // for the first round of expiry
}

func (w *world) stop() { require.NoError(w.t, w.server.Stop(context.Background())) }

func (w *world) assembly() server.Config {
	cfg := server.Config{
		Kinds:     []troupe.Kind{troupe.Virtual[player]("player", w.options...), troupe.Virtual[echo]("echo", troupe.Reentrant())},
		Documents: []*orm.Type{orm.Document[Data]("player", w.version...), orm.Document[Vault]("vault")},
		Parts: []server.Part{history.Part(w.config), {Name: "world", Setup: func(_ context.Context, s *server.Server) error {
			troupe.Provide(s.Node(), w)
			clustertime.Of(s.Node()).Skew(w.skew)
			return nil
		}}},
	}
	cfg.Admin.Allow = admin.Token(
		admin.Holder{User: "a", Token: looker, Most: admin.Look}, admin.Holder{User: "b", Token: reader, Most: admin.Read},
		admin.Holder{User: "c", Token: changer, Most: admin.Change}, admin.Holder{User: "d", Token: operator, Most: admin.Operate})
	cfg.Admin.Audit = func(_ context.Context, e admin.Entry) error {
		w.audit = append(w.audit, e)
		return nil
	}
	if w.configure != nil {
		w.configure(&cfg)
	}
	return cfg
}

func (w *world) node() *troupe.Node { return w.server.Node() }

func (w *world) db() *orm.DB { return w.server.DB() }

func ref(id int64) troupe.Ref { return troupe.ID("player", id) }

func (w *world) args(s script) scriptArgs {
	id := w.serial.Add(1)
	w.scripts.Store(id, s)
	return scriptArgs{id}
}

func (w *world) call(id int64, s script) error {
	_, err := troupe.Invoke(w.t.Context(), troupe.HandleOf(w.node(), ref(id)), runMethod, w.args(s))
	return err
}

// edit returns a script that only changes the document.
func edit(change func(*Data)) script {
	return func(_ context.Context, p *player) error {
		change(&p.doc.Data)
		return nil
	}
}

func earn(gold int64) script { return edit(func(d *Data) { d.Gold += gold }) }

// run runs each script in a turn, a millisecond after the one before.
func (w *world) run(id int64, scripts ...script) {
	w.t.Helper()
	for _, s := range scripts {
		time.Sleep(time.Millisecond)
		require.NoError(w.t, w.call(id, s))
	}
}

func (w *world) step(id int64, s script) troupe.Step {
	return troupe.StepOf(troupe.HandleOf(w.node(), ref(id)), tradeMethod, w.args(s))
}

func (w *world) send(from *player, to int64, at time.Time, s script) error {
	return troupe.PostDurable(troupe.HandleOf(from, ref(to)), receiveMethod, at, w.args(s))
}

// entries waits for the flush, and returns all entries of an actor, the oldest first.
func (w *world) entries(of troupe.Ref) (all []history.Entry) {
	w.t.Helper()
	time.Sleep(2 * time.Second)
	for q := (history.Query{Limit: history.MaxLimit}); ; {
		page, err := history.Read(w.t.Context(), w.db(), of, q)
		require.NoError(w.t, err)
		for _, e := range page.Entries {
			all = append([]history.Entry{e}, all...)
		}
		if q.After = page.Next; q.After == "" {
			return all
		}
	}
}

// lines is entries, with a line of text for each.
func (w *world) lines(id int64) []string {
	w.t.Helper()
	return describe(w.entries(ref(id)))
}

func describe(entries []history.Entry) (lines []string) {
	for _, e := range entries {
		words := []string{e.Cause, e.Handler, e.Reason}
		if e.From != "" {
			words = append(words, "from", e.From)
		}
		if len(e.With) > 0 {
			words = append(append(words, "with"), e.With...)
		}
		for _, m := range e.Sent {
			words = append(words, "to", m.To)
		}
		if e.Deleted {
			words = append(words, "deleted")
		}
		for _, c := range e.Changes {
			words = append(words, fmt.Sprintf("%s:%s>%s", c.Path, string(c.Before), string(c.After)))
		}
		lines = append(lines, strings.Join(strings.Fields(strings.Join(words, " ")), " "))
	}
	return lines
}

func (w *world) at(id int64, t time.Time) (Data, error) {
	return history.At[Data](w.t.Context(), w.db(), ref(id), t)
}

// unavailable requires that At refuses, and returns its error.
func (w *world) unavailable(id int64, t time.Time, why string) *history.UnavailableError {
	w.t.Helper()
	_, err := w.at(id, t)
	var refused *history.UnavailableError
	require.ErrorAs(w.t, err, &refused)
	require.ErrorIs(w.t, err, history.ErrUnavailable)
	require.ErrorContains(w.t, err, why)
	return refused
}

func (w *world) goldAt(id int64, t time.Time) int64 {
	w.t.Helper()
	d, err := w.at(id, t)
	require.NoError(w.t, err)
	return d.Gold
}

// passivate ends the activation of a player.
func (w *world) passivate(id int64) {
	w.run(id, func(_ context.Context, p *player) error { p.Passivate(); return nil })
	time.Sleep(2 * time.Second)
}

// overwrite changes the stored document of an inactive player, as SQL would.
func (w *world) overwrite(id int64, from, to string) {
	w.t.Helper()
	table, key := private.Of(w.db()).Journal().Types[0].Documents, ref(id).String()
	token := w.store.RowTokens("player")[key]
	token.Seq++
	data := strings.Replace(w.store.Documents("player")[key], from, to, 1)
	out, err := w.store.Save(w.t.Context(), []orm.Group{{{Table: table, Key: key, Token: token, Schema: 1, Data: []byte(data), Index: table.ZeroIndex()}}})
	require.NoError(w.t, err)
	require.Equal(w.t, orm.Saved, out[0])
}

// request sends a GET, or a POST if body is not nil, to the admin page.
func (w *world) request(token, path string, body any) (status int, text string) {
	w.t.Helper()
	method, sent := http.MethodGet, io.Reader(nil)
	if body != nil {
		data, err := json.Marshal(body)
		require.NoError(w.t, err)
		method, sent = http.MethodPost, bytes.NewReader(data)
	}
	r, response := httptest.NewRequestWithContext(w.t.Context(), method, "/history/"+path, sent), httptest.NewRecorder()
	r.Header.Set("Authorization", "Bearer "+token)
	r.Header.Set("Content-Type", "application/json")
	w.server.Admin().ServeHTTP(response, r)
	return response.Code, response.Body.String()
}
