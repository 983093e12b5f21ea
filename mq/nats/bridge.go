// SPDX-License-Identifier: MIT

// A node's connection to NATS, and the events that it publishes.

package nats

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"strconv"
	"sync"
	"time"

	natsgo "github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/backoff"
	"github.com/troupe-go/troupe/internal/loglimit"
	"github.com/troupe-go/troupe/internal/queue"
	"github.com/troupe-go/troupe/internal/sleep"
	"github.com/troupe-go/troupe/mq/internal/natsmsg"
	"github.com/troupe-go/troupe/mq/nats/internal/connect"
)

const (
	// requestTimeout bounds one request to NATS.
	requestTimeout = 5 * time.Second
	// checkEvery is the interval at which the streams and their consumers are checked.
	checkEvery = 10 * time.Second
)

// outage is a kind of problem; see queue.Queue.SetOutage.
type outage struct{ what, remedy string }

var (
	outageConnection = outage{"NATS unavailable", "check the NATS servers and -nats; events and messages wait"}
	outagePublish    = outage{"NATS refuses events", "if the stream is full, start the program that is behind, or delete its consumer; events wait in the database"}
	outageRead       = outage{"messages from NATS are delayed", "check the NATS servers and the database; messages wait in their stream"}
)

var errNotConnected = errors.New("not connected to NATS")

// Bridge is a node's part of the bridge. Any goroutine may call its methods.
type Bridge struct {
	node    *troupe.Node
	queue   *queue.Queue
	cfg     Config
	repeats loglimit.Limiter

	ctx    context.Context // ends with the node, or with Stop
	cancel context.CancelFunc
	// recheck has an element when a request has failed.
	recheck chan struct{}

	mu sync.Mutex
	// js is nil unless the node is connected, and the streams and consumers exist.
	js         jetstream.JetStream
	goroutines sync.WaitGroup
}

// Join adds the bridge to a node. Call it on each node, after mq.Join and before Start. It does not wait for NATS, and
// fails with mq.ErrConfig. The caller must call Stop.
func Join(node *troupe.Node, cfg Config) (*Bridge, error) {
	cfg, err := cfg.withDefaults()
	if err != nil {
		return nil, err
	}
	if len(cfg.Servers) == 0 {
		return nil, fmt.Errorf("%w: the bridge has no NATS servers: set -nats, or nats.Config.Servers", queue.ErrConfig)
	}
	q, ok := troupe.Service[*queue.Queue](node)
	if !ok {
		return nil, fmt.Errorf("%w: the node has no queue: call mq.Join before nats.Join", queue.ErrConfig)
	}
	if err := node.Register(troupe.Singleton[readerActor](readerKind)); err != nil {
		return nil, err
	}
	b := &Bridge{node: node, queue: q, cfg: cfg, recheck: make(chan struct{}, 1)}
	for _, event := range cfg.events() {
		if err := q.Work(natsmsg.BridgeGroup, event, b.publish); err != nil {
			return nil, err
		}
	}
	b.ctx, b.cancel = context.WithCancel(node.Inspect().Context())
	troupe.Provide(node, b)
	b.spawn(b.stayConnected)
	return b, nil
}

// spawn runs a goroutine that ends with b.ctx. It does nothing after that end.
func (b *Bridge) spawn(run func()) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.ctx.Err() == nil {
		b.goroutines.Go(run)
	}
}

// Stop closes the connection. Call it after the node's Stop.
func (b *Bridge) Stop(ctx context.Context) error {
	b.mu.Lock()
	b.cancel()
	b.mu.Unlock()
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		b.goroutines.Wait()
	}()
	select {
	case <-ended:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("nats: stop: %w", ctx.Err())
	}
}

// report records a failure, or with a nil error its end.
func (b *Bridge) report(o outage, err error) {
	if b.ctx.Err() == nil {
		b.queue.SetOutage(o.what, o.remedy, err)
	}
}

func (b *Bridge) connection() jetstream.JetStream {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.js
}

func (b *Bridge) setConnection(js jetstream.JetStream) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.js = js
}

func retryPauses() backoff.Backoff {
	return backoff.Backoff{Min: 100 * time.Millisecond, Max: 2 * time.Second}
}

// stayConnected returns when the bridge has stopped.
func (b *Bridge) stayConnected() {
	logged := ""
	for pauses := retryPauses(); b.ctx.Err() == nil; sleep.For(b.ctx, pauses.Next()) {
		err := b.useConnection(func() {
			pauses.Reset()
			logged = ""
		})
		if b.report(outageConnection, err); err.Error() != logged && b.ctx.Err() == nil {
			b.repeats.Warn(b.node.Logger(), "nats: bridge not connected, retrying", "err", err)
			logged = err.Error()
		}
	}
}

// useConnection connects, and returns the error that has ended the connection. The client does not reconnect by itself,
// because a server that returns may have lost data, and no event may be published before prepare has checked that.
func (b *Bridge) useConnection(onReady func()) error {
	closed := make(chan struct{})
	js, err := connect.Open(b.cfg.Servers, b.cfg.TLS, natsgo.SetCustomDialer(dialer{b.ctx}), natsgo.ClosedHandler(func(*natsgo.Conn) { close(closed) }))
	if err != nil {
		return err
	}
	defer js.Conn().Close()
	defer b.setConnection(nil)
	for {
		if err := b.prepare(b.ctx, js); err != nil {
			return err
		}
		b.setConnection(js)
		b.report(outageConnection, nil)
		onReady()
		select {
		case <-time.After(checkEvery):
		case <-b.recheck:
			sleep.For(b.ctx, time.Second) // a full stream fails many requests
		case <-closed:
			return errors.Join(errNotConnected, js.Conn().LastError())
		case <-b.ctx.Done():
			return b.ctx.Err()
		}
	}
}

func (b *Bridge) requestCheck() {
	select {
	case b.recheck <- struct{}{}:
	default:
	}
}

// publish stores an event in the stream of events.
func (b *Bridge) publish(ctx context.Context, m *queue.Message) error {
	js := b.connection()
	if js == nil {
		return fmt.Errorf("%w: %w", queue.ErrOutage, errNotConnected)
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	_, err := js.PublishMsg(ctx, b.eventOf(m))
	if errors.Is(err, natsgo.ErrMaxPayload) { // only this event is affected
		return err
	}
	if b.report(outagePublish, err); err != nil {
		b.requestCheck()
		return fmt.Errorf("%w: %w", queue.ErrOutage, err)
	}
	return nil
}

func (b *Bridge) eventOf(m *queue.Message) *natsgo.Msg {
	sender := "mq.0" // an imported dead letter has no actor
	if !m.From.IsZero() {
		sender = natsmsg.Address(b.queue.Receiver(&queue.Message{To: m.From}))
	}
	subject, at := natsmsg.EventSubject(b.cfg.Name, sender, m.Method), m.Sent
	if at == 0 {
		at = m.Stored + int64(m.Seq) // programs identify an event by its subject and its time
	}
	id := sha256.Sum256(fmt.Appendf(nil, "%s %d %d", subject, at, m.Stored))
	header := natsmsg.Header{
		natsmsg.Number:        {strconv.FormatUint(m.Number, 10)},
		natsmsg.At:            {strconv.FormatInt(at, 10)},
		jetstream.MsgIDHeader: {hex.EncodeToString(id[:16])},
	}
	header.SetJSON()
	header.SetTrace(m.Trace)
	return &natsgo.Msg{Subject: subject, Header: natsgo.Header(header), Data: m.Args}
}
