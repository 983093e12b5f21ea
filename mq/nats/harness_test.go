// SPDX-License-Identifier: MIT

package nats_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	natsserver "github.com/nats-io/nats-server/v2/server"
	natsgo "github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/mq/nats"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

const (
	// waitLimit bounds each wait. Only a failing test reaches it.
	waitLimit = 90 * time.Second
	password  = "hunter2"
)

type boxData struct {
	Texts  []string
	Outbox orm.Outbox
}

type box struct {
	troupe.Actor
	doc orm.Doc[boxData]
}

func (b *box) OnActivate(ctx context.Context) error { return b.doc.Load(ctx, b) }

func (*box) TroupeMethods() []troupe.AnyMethod { return []troupe.AnyMethod{boxBuy, boxTake} }

type (
	purchase struct{ Buyer, Item int64 }
	note     struct{ Text string }
)

var boxBuy = &troupe.Method[purchase, struct{}]{
	Name: "Buy", Number: 1,
	Invoke: func(ctx context.Context, self any, p *purchase, _ *struct{}) error {
		b := self.(*box)
		return errors.Join(troupe.PublishDurable(b, "purchase", p), b.doc.Save(ctx))
	},
}

var boxTake = &troupe.Method[note, struct{}]{
	Name: "Take", Number: 2, Durable: true, ArgNames: []string{"text"},
	Invoke: func(_ context.Context, self any, n *note, _ *struct{}) error {
		data := &self.(*box).doc.Data
		data.Texts = append(data.Texts, n.Text)
		return nil
	},
}

// broker is a studio's NATS server, which keeps its port and its files.
type broker struct {
	t      *testing.T
	dir    string
	port   int
	server *natsserver.Server
	js     jetstream.JetStream
}

// newBroker does not start the server.
func newBroker(t *testing.T) *broker {
	b := &broker{t: t, dir: t.TempDir(), port: proctest.ReservePorts(t, 1)}
	t.Cleanup(b.stop)
	return b
}

func (b *broker) url() string {
	return fmt.Sprintf("nats://game:%s@%s", password, proctest.Addr(b.port))
}

func (b *broker) start() *broker {
	var err error
	b.server, err = natsserver.NewServer(&natsserver.Options{
		Host: "127.0.0.1", Port: b.port, JetStream: true, StoreDir: b.dir, NoSigs: true, NoLog: true,
		Users: []*natsserver.User{{Username: "game", Password: password}, {Username: "shop"}}, NoAuthUser: "shop",
	})
	require.NoError(b.t, err)
	b.server.Start()
	require.True(b.t, b.server.ReadyForConnections(waitLimit))
	conn, err := natsgo.Connect(b.url())
	require.NoError(b.t, err)
	b.js, err = jetstream.New(conn, jetstream.WithDefaultTimeout(waitLimit))
	require.NoError(b.t, err)
	return b
}

func (b *broker) stop() {
	if b.server != nil {
		b.js.Conn().Close()
		b.server.Shutdown()
		b.server.WaitForShutdown()
		b.server = nil
	}
}

// snapshot copies the files of a stopped server. The result replaces a path below the streams with its copy.
func (b *broker) snapshot() (restore func(path string)) {
	streams, copied := filepath.Join(b.dir, "jetstream", "$G", "streams"), b.t.TempDir()
	require.NoError(b.t, os.CopyFS(copied, os.DirFS(streams)))
	return func(path string) {
		require.NoError(b.t, os.RemoveAll(filepath.Join(streams, path)))
		require.NoError(b.t, os.CopyFS(filepath.Join(streams, path), os.DirFS(filepath.Join(copied, path))))
	}
}

// shop waits until the bridge has created the streams and the consumer.
func (b *broker) shop() (c jetstream.Consumer) {
	eventually(b.t, func(t *assert.CollectT) {
		var err error
		c, err = b.js.Consumer(b.t.Context(), "game_events", "shop")
		require.NoError(t, err)
	})
	return c
}

func (b *broker) publish(subject, body string) {
	_, err := b.js.PublishMsg(b.t.Context(), &natsgo.Msg{Subject: subject, Data: []byte(body), Header: natsgo.Header{"content-type": {"application/json"}}})
	require.NoError(b.t, err)
}

func (b *broker) send(to int64, texts ...string) {
	b.shop()
	for _, text := range texts {
		b.publish(fmt.Sprintf("game.shop.eu1.to.box.%d.Take", to), fmt.Sprintf(`{"text":%q}`, text))
	}
}

// receive acknowledges the shop's events up to the purchase of an item by box 1, and returns that event.
func (b *broker) receive(item int64) (event jetstream.Msg) {
	want := fmt.Sprintf(`{"Buyer":1,"Item":%d}`, item)
	eventually(b.t, func(t *assert.CollectT) {
		var err error
		event, err = b.shop().Next(jetstream.FetchMaxWait(time.Second))
		require.NoError(t, err)
		require.NoError(t, event.DoubleAck(b.t.Context()))
		require.Equal(t, want, string(event.Data()))
	})
	return event
}

func (b *broker) state(name string) jetstream.StreamState {
	s, err := b.js.Stream(b.t.Context(), name)
	require.NoError(b.t, err)
	return s.CachedInfo().State
}

func (b *broker) update(name string, change func(*jetstream.StreamConfig)) {
	s, err := b.js.Stream(b.t.Context(), name)
	require.NoError(b.t, err)
	c := s.CachedInfo().Config
	change(&c)
	_, err = b.js.UpdateStream(b.t.Context(), c)
	require.NoError(b.t, err)
}

// silence accepts connections on the server's port, and never responds.
func (b *broker) silence() net.Listener {
	l, err := net.Listen("tcp", proctest.Addr(b.port))
	require.NoError(b.t, err)
	return l
}

func eventually(t *testing.T, check func(*assert.CollectT)) {
	t.Helper()
	require.EventuallyWithT(t, check, waitLimit, 20*time.Millisecond)
}

// game is a running server.
type game struct {
	*server.Server
	t    *testing.T
	log  logText
	stop func()
}

func gameConfig(b *broker, dir string) server.Config {
	return server.Config{
		DataDir: dir, HTTP: "off", AdminHTTP: "off",
		Kinds: []troupe.Kind{troupe.Virtual[box]("box")}, Documents: []*orm.Type{orm.Document[boxData]("box")},
		Parts: []server.Part{mq.Part(mq.Config{Tries: 1}), nats.Part(nats.Config{
			Servers: []string{b.url()}, Programs: map[string]nats.Program{"shop": {Kinds: []string{"box"}, Events: []string{"purchase"}}},
		})},
	}
}

func newGame(t *testing.T, cfg server.Config) *game {
	g := &game{t: t}
	cfg.Node.Logger = slog.New(slog.NewTextHandler(&g.log, nil))
	var err error
	g.Server, err = server.New(t.Context(), cfg)
	require.NoError(t, err)
	g.stop = sync.OnceFunc(func() { assert.NoError(t, g.Stop(context.WithoutCancel(t.Context()))) })
	t.Cleanup(func() {
		g.stop()
		if assert.NotContains(t, g.log.String(), password); t.Failed() {
			t.Log(g.log.String())
		}
	})
	return g
}

func startGame(t *testing.T, b *broker, dir string) *game {
	g := newGame(t, gameConfig(b, dir))
	require.NoError(t, g.Start(t.Context()))
	return g
}

func (g *game) queue() *mq.Queue {
	q, _ := server.Shared[*mq.Queue](g.Server)
	return q
}

func (g *game) buy(buyer, item int64) {
	_, err := troupe.Invoke(g.t.Context(), troupe.HandleOf(g.Node(), troupe.ID("box", buyer)), boxBuy, purchase{buyer, item})
	require.NoError(g.t, err)
}

func (g *game) expectTexts(id int64, want ...string) {
	g.t.Helper()
	var data boxData
	eventually(g.t, func(t *assert.CollectT) {
		_, err := g.DB().Read(g.t.Context(), troupe.ID("box", id), &data)
		require.NoError(t, err)
		require.GreaterOrEqual(t, len(data.Texts), len(want))
	})
	require.Equal(g.t, want, data.Texts)
}

func (g *game) deadLetters() []mq.DeadLetter {
	dead, err := g.queue().DeadLetters(g.t.Context(), 0, 100)
	require.NoError(g.t, err)
	return dead
}

// logText is safe for concurrent use.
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
