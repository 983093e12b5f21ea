// SPDX-License-Identifier: MIT

// Sequential reads of a stream.

package mq

import (
	"context"
	"errors"
	"strconv"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// cursor reads a stream in order, without gaps. After an error other than a timeout, the caller opens
// a new one. The client's ordered consumer would do that itself, but with pauses of up to 10 s during
// which it ignores deadlines.
type cursor struct {
	// subscribe replaces messages by a subscription for the next pullMessages messages.
	subscribe func() error
	messages  jetstream.MessagesContext
	count     uint64 // of the messages received
	limit     uint64 // the count at which the subscription ends
	// pending is how many messages the server had for the cursor after the last one.
	pending uint64
	close   func()
}

// maxPullBytes bounds one request of a cursor. With 64 MB waiting, the server closes the connection, or the
// client drops messages.
const maxPullBytes = 8 << 20

// pullMessages is how many messages a cursor reads through one subscription. The client's buffer has room for
// twice as many, because it also gets status messages, and drops messages when it is full. The client
// requests as many messages as fit into the buffer, unless the subscription has a limit.
const pullMessages = 500

// errGap: the connection has lost a message.
var errGap = errors.New("a message is missing from the consumer's sequence")

// openCursor begins at c.OptStartTime, or without one at c.OptStartSeq. The caller calls close.
func (s *stream) openCursor(ctx context.Context, from jetstream.Stream, c jetstream.ConsumerConfig) (*cursor, error) {
	c.DeliverPolicy, c.AckPolicy = jetstream.DeliverByStartTimePolicy, jetstream.AckNonePolicy
	if c.OptStartTime == nil {
		c.DeliverPolicy, c.OptStartSeq = jetstream.DeliverByStartSequencePolicy, max(c.OptStartSeq, 1)
	}
	c.Replicas, c.MemoryStorage, c.InactiveThreshold = 1, true, 30*time.Second
	create, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	consumer, err := from.CreateConsumer(create, c)
	if err != nil {
		return nil, err
	}
	info := consumer.CachedInfo()
	if err := s.awaitConsumer(ctx, info); err != nil {
		return nil, err
	}
	pullBytes := max(maxPullBytes, 2*int(s.js.Conn().MaxPayload()))
	cur := &cursor{pending: info.NumPending}
	unsubscribe := func() {}
	cur.subscribe = func() error {
		unsubscribe()
		messages, err := consumer.Messages(
			jetstream.PullMaxMessagesWithBytesLimit(2*pullMessages, pullBytes), jetstream.StopAfter(pullMessages),
			jetstream.PullThresholdMessages(1), // the byte limit holds only for one request at a time
		)
		if err != nil {
			return err
		}
		stop := context.AfterFunc(ctx, messages.Stop)
		unsubscribe = func() {
			stop()
			messages.Stop()
		}
		cur.messages, cur.limit = messages, cur.count+pullMessages
		return nil
	}
	cur.close = func() {
		unsubscribe()
		// No response is awaited, because the server may be gone. It also deletes idle consumers itself.
		_ = s.js.Conn().PublishRequest("$JS.API.CONSUMER.DELETE."+info.Stream+"."+info.Name, nats.NewInbox(), nil)
	}
	return cur, nil
}

// awaitConsumer returns when pull requests reach a new consumer on another server. The response to its
// creation can overtake its subscription, and the client does not repeat a pull that had no responder.
func (s *stream) awaitConsumer(ctx context.Context, info *jetstream.ConsumerInfo) error {
	if info.Cluster == nil || info.Cluster.Leader == s.js.Conn().ConnectedServerName() {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	const invalidPull = "{" // the consumer refuses it, and delivers nothing
	for {
		_, err := s.js.Conn().RequestWithContext(ctx, "$JS.API.CONSUMER.MSG.NEXT."+info.Stream+"."+info.Name, []byte(invalidPull))
		if !errors.Is(err, nats.ErrNoResponders) || !sleep(ctx, nil, beginEvery) {
			return err
		}
	}
}

// next returns the next message, or nats.ErrTimeout after wait.
func (c *cursor) next(wait time.Duration) (*jetstream.RawStreamMsg, error) {
	if c.count == c.limit {
		if err := c.subscribe(); err != nil {
			return nil, err
		}
	}
	m, err := c.messages.Next(jetstream.NextMaxWait(wait))
	if err != nil {
		return nil, err
	}
	meta, err := m.Metadata()
	if err != nil {
		return nil, err
	}
	if c.count++; meta.Sequence.Consumer != c.count {
		return nil, errGap
	}
	c.pending = meta.NumPending
	return &jetstream.RawStreamMsg{Subject: m.Subject(), Sequence: meta.Sequence.Stream, Header: m.Headers(), Data: m.Data(), Time: meta.Timestamp}, nil
}

// errStop ends a scan early, without an error.
var errStop = errors.New("stop")

// scan calls visit for each message from the start that c gives up to the sequence number last.
func (s *stream) scan(ctx context.Context, from jetstream.Stream, c jetstream.ConsumerConfig, last uint64, visit func(*jetstream.RawStreamMsg) error) error {
	if last == 0 || c.OptStartSeq > last {
		return nil
	}
	cur, err := s.openCursor(ctx, from, c)
	if err != nil {
		return err
	}
	defer cur.close()
	for next := c.OptStartSeq; next <= last; {
		if cur.pending == 0 {
			if next == 0 && c.OptStartTime != nil {
				return nil
			}
			// The cursor may run on a replica that lags, so the leader has to confirm the end.
			if m, err := s.nextIn(ctx, from, ">", next); m == nil || m.Sequence > last {
				return err
			}
		}
		m, err := cur.next(max(s.timeout, idleMax))
		if err != nil || m.Sequence > last {
			return err
		}
		if err := visit(m); errors.Is(err, errStop) {
			return nil
		} else if err != nil {
			return err
		}
		next = m.Sequence + 1
	}
	return nil
}

// nextIn returns the first message with such a subject from a sequence number on, nil if there is none.
func (s *stream) nextIn(ctx context.Context, in jetstream.Stream, subject string, from uint64) (*jetstream.RawStreamMsg, error) {
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	m, err := in.GetMsg(ctx, max(from, 1), jetstream.WithGetMsgSubject(subject))
	if errors.Is(err, jetstream.ErrMsgNotFound) {
		return nil, nil
	}
	return m, err
}

// sizeOf returns the size of a message's data, also if only its headers were read.
func sizeOf(m *jetstream.RawStreamMsg) int {
	if len(m.Data) > 0 {
		return len(m.Data)
	}
	size, _ := strconv.Atoi(m.Header.Get(nats.MsgSize)) // 0 if it is missing
	return size
}

// writesAtOnce is how many independent writes are under way at a time, so that they share disk syncs.
const writesAtOnce = 64

// eachAtOnce calls do for all items, writesAtOnce at a time, and stops after an error.
func eachAtOnce[T any](items []T, do func(T) error) error {
	for len(items) > 0 {
		errs := make([]error, min(len(items), writesAtOnce))
		var all sync.WaitGroup
		for i := range errs {
			all.Go(func() { errs[i] = do(items[i]) })
		}
		all.Wait()
		for _, err := range errs {
			if err != nil {
				return err
			}
		}
		items = items[len(errs):]
	}
	return nil
}
