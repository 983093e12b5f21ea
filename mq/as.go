// SPDX-License-Identifier: MIT

package mq

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/backoff"
	"github.com/troupe-go/troupe/internal/queue"
	"github.com/troupe-go/troupe/internal/sleep"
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

var errLater = errors.New("only actors can send for later")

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
	hash := sha256.Sum256(fmt.Appendf(nil, "%q %q %v %s %x", o.role, o.id, l.To, l.Method, l.Args))
	m := queue.Message{
		To: l.To, Origin: fmt.Sprintf("%.200s/@%.200s", o.role, o.id), Method: l.Method, Args: l.Args, Trace: l.Trace,
		ID: hex.EncodeToString(hash[:16]),
	}
	if err := o.q.broker.Check(&m); err != nil {
		return fmt.Errorf("%w: %w", troupe.ErrBadArguments, err)
	}
	if err := o.submit(m); err != nil {
		return err
	}
	if _, again := o.sent.LoadOrStore(m.ID, nil); again {
		return fmt.Errorf("%w: an equal message was sent with this context of As, and only one is stored; "+
			"give each an id of its own, or call As again for a repetition", troupe.ErrBadArguments)
	}
	return nil
}

// submitTime is how long a send waits for the queue. That covers the move of a partition in a deploy.
const submitTime = 5 * time.Second

// submit stores a message. The message's ID makes it safe to repeat the request.
func (o *outside) submit(m queue.Message) error {
	ctx, cancel := context.WithTimeout(o.ctx, submitTime)
	defer cancel()
	for pauses := (backoff.Backoff{Min: 20 * time.Millisecond, Max: time.Second}); ; {
		err := o.q.broker.Submit(ctx, m)
		if !errors.Is(err, ErrNotReady) || errors.Is(err, troupe.ErrStopped) || !sleep.For(ctx, pauses.Next()) {
			return err
		}
	}
}

// Withdraw implements troupe.Postbox.
func (o *outside) Withdraw(func(*troupe.Letter) bool) int { return 0 }

// Take implements troupe.Postbox.
func (o *outside) Take(context.Context, []troupe.Arrival, func(*troupe.Arrival) error) (troupe.Taken, error) {
	return troupe.Taken{}, troupe.ErrNoOutbox
}
