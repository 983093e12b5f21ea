// SPDX-License-Identifier: MIT

package mq

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/troupe-go/troupe"
)

// As returns a context for sending durable messages from outside of actors, such as the prize that
// an HTTP handler grants:
//
//	ctx := queue.As(r.Context(), "contest", prizeID)
//	err := game.PlayerOf(node, 42).With(ctx).DurableGrant(item, 1)
//
// Sends return when the queue has stored the message, or with an error, and may then be repeated: equal
// messages with the same role and id are stored once within Config.Keep. A handler that must recognize an id
// for longer, as for a payment, stores it. Two equal messages that are both meant need an id each: once a message
// is stored, an equal one fails with troupe.ErrBadArguments in the same context. role names the sender in
// logs and dead letters. Both may have any length and any bytes, but must not be empty.
func (q *Queue) As(ctx context.Context, role, id string) context.Context {
	return troupe.WithPostbox(ctx, &outside{q: q, ctx: ctx, role: role, id: id})
}

// outside is the troupe.Postbox of Queue.As, for senders that are not actors.
type outside struct {
	q        *Queue
	ctx      context.Context
	role, id string
	// sent has the deduplication id of each message that was stored.
	sent sync.Map
}

var (
	errLater    = errors.New("only actors can send for later")
	errNilQueue = fmt.Errorf("%w: the *Queue is nil: the server has no mq.Part, or it runs in troupetest, whose Cluster.Queue replaces it", ErrConfig)
)

// Post implements troupe.Postbox. Unlike an actor's outbox, it blocks until the
// message is stored.
func (o *outside) Post(l troupe.Letter) error {
	if l.At > time.Now().UnixMicro() {
		return fmt.Errorf("%w: %w", troupe.ErrNoOutbox, errLater)
	}
	if o.q == nil {
		return errNilQueue
	}
	if o.role == "" || o.id == "" {
		return fmt.Errorf("%w: As needs a role and an id", ErrConfig)
	}
	o.q.hasPrograms.Store(true)
	o.q.awaitStart(o.ctx)
	s, err := o.q.openForSenders(o.ctx, mainStream)
	if err != nil {
		return err
	}
	if err := s.checkMessage(l.To, l.Method, len(l.Args)); err != nil {
		return fmt.Errorf("%w: %w", troupe.ErrBadArguments, err)
	}
	ctx, cancel := context.WithTimeout(o.ctx, 2*o.q.cfg.requestTimeout)
	defer cancel()
	id := digest(fmt.Sprintf("%q %q %v %s %x", o.role, o.id, l.To, l.Method, l.Args))
	m := &nats.Msg{Subject: messageSubject(s.name, label(o.role)+".@"+label(o.id), l.To, l.Method), Data: l.Args, Header: nats.Header{}}
	setTrace(m.Header, l.Trace)
	ack, err := s.js.PublishMsg(ctx, m, jetstream.WithMsgID(id))
	if err != nil {
		return o.q.sendFailed(o.ctx, s, err)
	}
	if err := s.awaitBackup(o.ctx, ack.Sequence); err != nil {
		return err
	}
	if _, again := o.sent.LoadOrStore(id, nil); again {
		return fmt.Errorf("%w: an equal message was sent with this context of As, and only one is stored; "+
			"give each an id of its own, or call As again for a repetition", troupe.ErrBadArguments)
	}
	return nil
}

// Withdraw implements troupe.Postbox.
func (o *outside) Withdraw(func(*troupe.Letter) bool) int { return 0 }

// Take implements troupe.Postbox.
func (o *outside) Take(context.Context, []troupe.Arrival, func(*troupe.Arrival) error) (troupe.Taken, error) {
	return troupe.Taken{}, troupe.ErrNoOutbox
}
