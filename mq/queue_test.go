// SPDX-License-Identifier: MIT

package mq

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats-server/v2/server/ats"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/bolt"
	"github.com/troupe-go/troupe/orm/ormtest"
)

func TestMain(m *testing.M) {
	// The tests mostly wait for timers of the queue. A -parallel argument overrides this default.
	if err := flag.Set("test.parallel", "6"); err != nil {
		panic(err)
	}
	// A server that has stopped waits for half a minute for an answer about the source of a stream.
	const waits = "github.com/nats-io/nats-server/v2/server.(*stream).trySetupSourceConsumer.func3"
	ats.Register() // the server's process-wide clock must not start in virtual time
	goleak.VerifyTestMain(m, goleak.IgnoreAnyFunction(waits), goleak.IgnoreCurrent())
}

// boxData is the state of an actor that sends and receives durable messages.
type boxData struct {
	Texts []string
	Out   orm.Outbox
}

type box struct {
	troupe.Actor
	doc orm.Doc[boxData]
}

func (b *box) OnActivate(ctx context.Context) error { return b.doc.Load(ctx, b) }

type note struct {
	To   int64
	Text string
}

type nothing struct{}

// namedBox, as note.To, selects a box whose name needs quotes.
const namedBox = -1 << 40

// boxWrite sends a message and saves it.
var boxWrite = &troupe.Method[note, nothing]{
	Name: "Write", Number: 1,
	Invoke: func(ctx context.Context, self any, n *note, _ *nothing) error {
		b := self.(*box)
		to := troupe.HandleOf(b, troupe.ID("box", n.To))
		if n.To == namedBox {
			to = troupe.HandleOf(b, troupe.Name("box", "@ann"))
		}
		return errors.Join(troupe.PostDurable(to, boxTake, time.Time{}, note{Text: n.Text}), b.doc.Save(ctx))
	},
}

var boxTake = &troupe.Method[note, nothing]{
	Name: "Take", Number: 2, Durable: true, ArgNames: []string{"to", "text"},
	Invoke: func(_ context.Context, self any, n *note, _ *nothing) error {
		b := self.(*box)
		waiting, ok := troupe.Service[*atomic.Bool](b) // place.waiting
		if n.Text == "bad" || n.Text == "wait" && ok && waiting.Load() {
			return errors.New("a bad one")
		}
		b.doc.Data.Texts = append(b.doc.Data.Texts, n.Text)
		return nil
	},
}

func (*box) TroupeMethods() []troupe.AnyMethod { return []troupe.AnyMethod{boxWrite, boxTake, boxBuy} }

// place is a node with a queue; database and files outlive it.
type place struct {
	t     *testing.T
	dir   string
	store orm.Store
	file  string // of the store, if it is a file
	cfg   Config
	node  *troupe.Node
	db    *orm.DB
	queue *Queue
	desk  *admin.Desk
	log   logText

	waiting atomic.Bool // boxes refuse the text "wait"
}

func newPlace(t *testing.T, cfg Config) *place { return openPlace(t, cfg, "") }

// openPlace is newPlace with the database in a file.
func openPlace(t *testing.T, cfg Config, file string) *place {
	p := &place{t: t, dir: t.TempDir(), store: ormtest.NewMemory(), cfg: cfg, file: file}
	if len(cfg.Servers) == 0 && cfg.DataDir == "" {
		p.cfg.DataDir = filepath.Join(p.dir, "queue")
	}
	if cfg.requestTimeout == 0 { // a slow disk must not fail a request; tests that lose requests set apiTime
		p.cfg.requestTimeout = patience / 3
	}
	p.start()
	t.Cleanup(p.stop)
	return p
}

func (p *place) start() {
	log := slog.New(slog.NewTextHandler(io.MultiWriter(p.t.Output(), &p.log), &slog.HandlerOptions{Level: slog.LevelWarn}))
	if p.file != "" {
		store, err := bolt.Open(p.file, bolt.Options{})
		require.NoError(p.t, err)
		p.store = store
	}
	db, err := orm.Open(p.t.Context(), p.store, orm.Config{Types: append(Documents(), orm.Document[boxData]("box")), Logger: log})
	require.NoError(p.t, err)
	node, err := troupe.New(troupe.Config{Logger: log})
	require.NoError(p.t, err)
	troupe.Provide(node, db)
	troupe.Provide(node, &p.waiting)
	queue, err := Join(node, p.cfg)
	require.NoError(p.t, err)
	p.desk, err = admin.Join(node, admin.Config{Dev: true})
	require.NoError(p.t, err)
	p.desk.Mount("queue", Handler(queue))
	require.NoError(p.t, node.Register(troupe.Virtual[box]("box")))
	require.NoError(p.t, node.Start(p.t.Context()))
	p.node, p.db, p.queue = node, db, queue
}

// stop shuts the node down gracefully.
func (p *place) stop() {
	if p.node == nil {
		return
	}
	ctx := context.Background()
	require.NoError(p.t, errors.Join(p.node.Stop(ctx), p.queue.Stop(ctx), p.db.Close(ctx)))
	p.node = nil
}

// crash stops the node abruptly. The server's files are complete at any time.
func (p *place) crash() {
	ended, cancel := context.WithCancel(context.Background())
	cancel()
	p.node.Abort()
	_ = p.db.Close(ended) // abandons pending work
	require.NoError(p.t, p.queue.Stop(context.Background()))
	p.node = nil
}

func (p *place) ready() *stream {
	p.t.Helper()
	ctx, cancel := context.WithTimeout(p.t.Context(), patience)
	defer cancel()
	require.NoError(p.t, p.queue.Wait(ctx))
	s, err := p.queue.open(ctx)
	require.NoError(p.t, err)
	return s
}

func (p *place) write(from, to int64, text string) {
	p.t.Helper()
	_, err := troupe.Invoke(p.t.Context(), troupe.HandleOf(p.node, troupe.ID("box", from)), boxWrite, note{To: to, Text: text})
	require.NoError(p.t, err)
}

func (p *place) texts(id int64) []string { return textsOf(p.t, p.db, id) }

func textsOf(t *testing.T, db *orm.DB, id int64) []string {
	page, err := orm.Find[boxData](t.Context(), db)
	require.NoError(t, err)
	for _, item := range page.Items {
		if item.Key == fmt.Sprint("box/", id) {
			return item.Data.Texts
		}
	}
	return nil
}

// patience is a timeout that only a failing test reaches.
const (
	patience = time.Minute
	poll     = 5 * time.Millisecond
)

func (p *place) want(id int64, texts ...string) {
	p.t.Helper()
	if !assertSoon(func() bool { return slices.Equal(p.texts(id), texts) }) {
		p.t.Errorf("box %d has %q, want %q", id, p.texts(id), texts)
	}
}

func assertSoon(ok func() bool) bool {
	for begin := time.Now(); time.Since(begin) < patience; time.Sleep(poll) {
		if ok() {
			return true
		}
	}
	return ok()
}

// TestMessagesArrive: messages arrive once and in order, also if they were sent before the queue started, and
// across crashes.
func TestMessagesArrive(t *testing.T) {
	t.Parallel()
	p := newPlace(t, Config{})
	p.write(1, 2, "a") // the server may not run yet
	p.write(1, 2, "b")
	p.want(2, "a", "b")
	p.write(1, 2, "c")
	p.crash()
	p.start()
	p.want(2, "a", "b", "c")
	p.write(1, 2, "d")
	p.want(2, "a", "b", "c", "d")
}

// TestAppendedOnce: a sender stores no second copy if it missed the outcome of a send, or was paused while its
// successor sent (M2).
func TestAppendedOnce(t *testing.T) {
	t.Run("one server", func(t *testing.T) { appendedOnce(t, Config{}) })
	t.Run("three servers", func(t *testing.T) { // letters are stored together
		testlevel.Long(t, "three servers")
		servers, _ := ownServers(t)
		appendedOnce(t, Config{Servers: addressesOf(servers), requestTimeout: apiTime})
	})
}

func appendedOnce(t *testing.T, cfg Config) {
	p := newPlace(t, cfg)
	defer p.stop()
	s := p.ready()
	require.Equal(t, len(cfg.Servers) == 3, s.together)
	ctx, from, now := t.Context(), troupe.ID("sender", 1), time.Now().UnixMicro()
	var stored uint64 // as the sender knows
	message := func(n int64) troupe.Letter {
		return troupe.Letter{Number: uint64(n), At: now + n, To: troupe.ID("box", 7), Method: "Take"}
	}
	carry := func(last troupe.Mark, numbers ...int64) troupe.Mark {
		var messages []troupe.Letter
		for _, n := range numbers {
			messages = append(messages, message(n))
		}
		number, at, err := p.queue.Carry(ctx, from, last, messages)
		require.NoError(t, err)
		require.GreaterOrEqual(t, number, messages[len(messages)-1].Number)
		stored = number
		return at
	}
	first := carry(troupe.Mark{}, 1, 2)
	require.Equal(t, first, carry(troupe.Mark{}, 1, 2), "the answer was lost")
	second := carry(troupe.Mark{}, 2, 3)
	require.Equal(t, second, carry(first, 3))
	third := carry(second, 4)
	carry(first, 3) // it woke up late, and has another message that its successor has sent
	require.Equal(t, uint64(4), stored, "it would send that behind the others")
	require.Equal(t, third, carry(second, 4))
	require.Equal(t, 4, s.count(t, "game.sender.>"))
	carry(second, 3, 4, 5, 6, 7) // it knows the half of it
	require.Equal(t, 7, s.count(t, "game.sender.>"))
	many := make([]int64, orm.MaxLetters)
	for i := range many {
		many[i] = int64(8 + i)
	}
	last := carry(troupe.Mark{}, many...)
	require.Equal(t, last, carry(troupe.Mark{}, many...))
	require.Equal(t, 7+len(many), s.count(t, "game.sender.>"))
}

// count returns how many messages have a subject.
func (s *stream) count(t *testing.T, subject string) int { return s.countIn(t, s.messages, subject) }

func (*stream) countIn(t *testing.T, in jetstream.Stream, subject string) (n int) {
	info, err := in.Info(t.Context(), jetstream.WithSubjectFilter(subject))
	require.NoError(t, err)
	for _, count := range info.State.Subjects {
		n += int(count)
	}
	return n
}

func TestDeadLetterIsSpelledAsInTheConsole(t *testing.T) {
	t.Parallel()
	p := newPlace(t, Config{Tries: 1})
	p.write(1, namedBox, "bad")
	var dead []DeadLetter
	require.EventuallyWithT(t, func(c *assert.CollectT) {
		var err error
		dead, err = p.queue.DeadLetters(t.Context(), 0, 10)
		require.NoError(c, err)
		require.Len(c, dead, 1)
	}, time.Minute, 10*time.Millisecond)
	require.Equal(t, `box/"@ann"`, dead[0].Actor)
}

// TestDeadLetters: a message that always fails is kept with the reason, and does not block others. Repeated
// retries send it only once, and it can be discarded.
func TestDeadLetters(t *testing.T) {
	t.Parallel()
	p := newPlace(t, Config{Tries: 2})
	p.write(1, 2, "bad")
	p.write(1, 2, "good")
	p.want(2, "good")
	ctx := t.Context()
	dead, err := p.queue.DeadLetters(ctx, 0, 10)
	require.NoError(t, err)
	require.Len(t, dead, 1)
	require.Equal(t, "a bad one", dead[0].Reason)
	require.Equal(t, "box/2", dead[0].Actor)
	require.Equal(t, "box/1", dead[0].From)
	require.Equal(t, 2, dead[0].Tries)

	require.NoError(t, p.queue.SendAgain(ctx, dead[0].Number))
	require.ErrorIs(t, p.queue.SendAgain(ctx, dead[0].Number), ErrNoLetter)
	require.True(t, assertSoon(func() bool { // it fails again
		dead, err = p.queue.DeadLetters(ctx, 0, 10)
		return err == nil && len(dead) == 1
	}))
	require.NoError(t, p.queue.ThrowAway(ctx, dead[0].Number))
	dead, err = p.queue.DeadLetters(ctx, 0, 10)
	require.NoError(t, err)
	require.Empty(t, dead)
}

// TestExternalMessages: a message from another program is processed, or dead-lettered with the reason. It delays
// no other message.
func TestExternalMessages(t *testing.T) {
	t.Parallel()
	p := newPlace(t, Config{Tries: 1})
	s := p.ready()
	publish := func(subject, data string) {
		_, err := s.js.PublishMsg(t.Context(), &nats.Msg{Subject: subject, Data: []byte(data), Header: nats.Header{"Content-Type": {"application/json"}}})
		require.NoError(t, err)
	}
	publish("game.shop.eu1.to.box.2.Take", `{"text": "json"}`)
	publish("game.shop.eu1.to.box.2.Take", "\ufeff{\"TEXT\": \"with a BOM\"}\r\n")
	publish("game.shop.eu1.to.box.2.Take", `{"txt": "x"}`)
	publish("game.shop.eu1.to.box.2.Take", `{"text": `)
	publish("game.shop.eu1.to.box.2.Write", `{}`)
	publish("game.shop.eu1.to.box.2.Nothing", `{}`)
	publish("game.shop.eu1.to.nobody.2.Take", `{}`)
	publish("game.shop.eu1.to.box.bob.Take", `{}`)
	publish("game.shop.eu1.to.box.2.Take", `{"text": "last"}`)
	p.want(2, "json", "with a BOM", "last")
	reasons := []string{`unknown member "txt"`, "incomplete", "does not accept durable messages", `no handler "Nothing"`, `"bob" is no key`}
	require.True(t, assertSoon(func() bool {
		dead, err := p.queue.DeadLetters(t.Context(), 0, 20)
		return err == nil && len(dead) == len(reasons)
	}))
	dead, _ := p.queue.DeadLetters(t.Context(), 0, 20)
	for _, reason := range reasons {
		require.True(t, slices.ContainsFunc(dead, func(d DeadLetter) bool { return strings.Contains(d.Reason, reason) }), "%s in %+v", reason, dead)
	}
}

// TestInvalidMessagesDelayNoOthers also covers a message of the maximum size, and a full stream of dead letters.
func TestInvalidMessagesDelayNoOthers(t *testing.T) {
	t.Parallel()
	p := newPlace(t, Config{MaxBytes: 8 << 20})
	s := p.ready()
	nonsense := make([]byte, s.js.Conn().MaxPayload())
	for range 4 { // dead letters have room for one
		_, err := s.js.Publish(t.Context(), "game.shop.eu1.to.box.bob.Take", nonsense)
		require.NoError(t, err)
	}
	p.write(1, 2, "a")
	p.want(2, "a") // it does not wait for the dead letters
	require.True(t, assertSoon(func() bool { return p.queue.Status(t.Context()).Waiting == 0 }))
	dead, err := p.queue.DeadLetters(t.Context(), 0, 10)
	require.NoError(t, err)
	require.Len(t, dead, 1)
	require.Len(t, dead[0].Args, len(nonsense))
	require.Contains(t, dead[0].Reason, "so large")

	ctx := p.queue.As(t.Context(), "shop", "1")
	err = troupe.PostDurable(troupe.HandleOf(p.node, troupe.ID("box", 2)).With(ctx), boxTake, time.Time{}, note{Text: string(nonsense)})
	require.ErrorIs(t, err, troupe.ErrBadArguments, "it would be the same each time")
	require.NotErrorIs(t, err, ErrNotReady)
}

// TestInDoubt: a message that is older than the last purge is not stored, because the stream may have had it
// already (M8).
func TestInDoubt(t *testing.T) {
	t.Parallel()
	p := newPlace(t, Config{Keep: time.Minute})
	s := p.ready()
	ctx := t.Context()
	now := time.Now()
	require.NoError(t, s.note(ctx, map[string]uint64{metaForgotten: uint64(now.Add(-time.Hour).UnixMicro())}))
	message := func(number uint64, age time.Duration) troupe.Letter {
		return troupe.Letter{Number: number, At: now.Add(-age).UnixMicro(), To: troupe.ID("box", 7), Method: "Take"}
	}
	number, _, err := p.queue.Carry(ctx, troupe.ID("sender", 1), troupe.Mark{}, []troupe.Letter{message(1, 2*time.Hour), message(2, 30*time.Minute)})
	require.NoError(t, err)
	require.Equal(t, uint64(2), number)
	require.Equal(t, 1, s.count(t, "game.sender.>"), "the younger one was stored")
	p.want(7, "")
	dead, err := p.queue.DeadLetters(ctx, 0, 10)
	require.NoError(t, err)
	require.Len(t, dead, 1)
	require.Contains(t, dead[0].Reason, "in doubt")
}

// TestForgets: processed messages are purged after Keep, and pending messages never are.
func TestForgets(t *testing.T) {
	t.Parallel()
	m := readLog{keep: 10 * time.Minute}
	begin := time.Now()
	for minute := range uint64(30) {
		old, ok := m.look(begin.Add(time.Duration(minute)*time.Minute), 100*minute)
		if want := minute > 10; ok != want || ok && old.done != 100*(minute-10) {
			t.Fatalf("minute %d: forget up to %d (%v)", minute, old.done, ok)
		}
		if ok {
			m.floor = old.done
		}
	}
	p := newPlace(t, Config{})
	p.write(1, 2, "a")
	p.want(2, "a")
	s := p.ready()
	require.NoError(t, s.messages.Purge(t.Context()))
	p.write(1, 2, "b") // its last message is no longer there
	p.want(2, "a", "b")
}

// TestLostStream: the queue's files are lost, or restored from a backup. Delivery continues in both cases, and no
// message is processed twice (M9).
func TestLostStream(t *testing.T) {
	t.Parallel()
	p := newPlace(t, Config{})
	p.write(1, 2, "a")
	p.want(2, "a")
	p.stop()
	backup := filepath.Join(p.dir, "backup")
	require.NoError(t, os.CopyFS(backup, os.DirFS(p.cfg.DataDir)))
	p.start()
	p.write(1, 2, "b")
	p.write(1, 2, "c")
	p.want(2, "a", "b", "c")
	p.stop()
	require.NoError(t, os.RemoveAll(p.cfg.DataDir))
	require.NoError(t, os.Rename(backup, p.cfg.DataDir))
	p.start()
	p.write(1, 2, "d")
	p.want(2, "a", "b", "c", "d")
	p.stop()
	require.NoError(t, os.RemoveAll(p.cfg.DataDir))
	p.start()
	p.write(1, 2, "e")
	p.want(2, "a", "b", "c", "d", "e")
	p.write(3, 2, "f")
	p.want(2, "a", "b", "c", "d", "e", "f")
}

type purchase struct{ Buyer, Item int64 }

// boxBuy publishes a purchase event.
var boxBuy = &troupe.Method[note, nothing]{
	Name: "Buy", Number: 3,
	Invoke: func(ctx context.Context, self any, n *note, _ *nothing) error {
		b := self.(*box)
		return errors.Join(troupe.PublishDurable(b, "purchase", purchase{b.ID(), n.To}), b.doc.Save(ctx))
	},
}

// TestOutside: one worker of each group handles each event at least once, and a message from outside of actors
// arrives once per ID. The test uses external NATS servers.
func TestOutside(t *testing.T) {
	t.Parallel()
	s, err := startServer(&server.Options{Host: "127.0.0.1", Port: server.RANDOM_PORT, StoreDir: t.TempDir()}, &Config{MaxBytes: 1 << 30}, slog.Default())
	require.NoError(t, err)
	defer stopServer(s)
	p := newPlace(t, Config{Servers: []string{s.ClientURL()}})
	defer p.stop()
	p.ready()
	got := make(chan string, 100)
	for _, group := range []string{"mailer", "ranking"} {
		failed := false
		require.NoError(t, Work(p.queue, group, "purchase", func(_ context.Context, e purchase) error {
			if !failed {
				failed = true
				return errors.New("not yet")
			}
			got <- fmt.Sprint(group, e.Item)
			return nil
		}))
	}
	require.ErrorIs(t, Work(p.queue, "a.b", "purchase", func(context.Context, purchase) error { return nil }), ErrConfig)
	st := p.ready()
	require.True(t, assertSoon(func() bool { // events since the first Work count
		names := 0
		for range st.events.ConsumerNames(t.Context()).Name() {
			names++
		}
		return names == 2
	}))
	_, err = troupe.Invoke(t.Context(), troupe.HandleOf(p.node, troupe.ID("box", 1)), boxBuy, note{To: 7})
	require.NoError(t, err)
	require.ElementsMatch(t, []string{"mailer7", "ranking7"}, []string{<-got, <-got})

	var ctx context.Context
	for range 3 { // the request is repeated
		ctx = p.queue.As(t.Context(), "shop", "order 5.1")
		require.NoError(t, troupe.PostDurable(troupe.HandleOf(p.node, troupe.ID("box", 2)).With(ctx), boxTake, time.Time{}, note{Text: "sword"}))
	}
	require.NoError(t, troupe.PostDurable(troupe.HandleOf(p.node, troupe.ID("box", 2)).With(ctx), boxTake, time.Time{}, note{Text: "shield"}))
	p.want(2, "sword", "shield")
}

// TestConfig: errors name the invalid setting.
func TestConfig(t *testing.T) {
	file := filepath.Join(t.TempDir(), "file")
	require.NoError(t, os.WriteFile(file, nil, 0o600))
	for _, c := range []struct {
		cfg  Config
		want string
	}{
		{Config{}, "DataDir"},
		{Config{DataDir: file}, "DataDir"},
		{Config{DataDir: "x", Name: "my game"}, "Name"},
		{Config{DataDir: "x", Keep: time.Second}, "Keep"},
		{Config{DataDir: "x", MaxBytes: -1}, "MaxBytes"},
		{Config{DataDir: "x", Tries: -1}, "Tries"},
	} {
		node, err := troupe.New(troupe.Config{})
		require.NoError(t, err)
		_, err = Join(node, c.cfg)
		require.ErrorIs(t, err, ErrConfig)
		require.ErrorContains(t, err, c.want)
	}
}
