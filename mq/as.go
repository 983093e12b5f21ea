// SPDX-License-Identifier: MIT

package mq

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/troupe-go/troupe"
)

// As returns a context for sending durable messages from outside of actors, such as the web hook
// of a payment:
//
//	ctx := queue.As(r.Context(), "shop", order)
//	err := game.PlayerOf(node, 42).With(ctx).DurableGrant(item, 1)
//
// They return when the queue has the message, or with an error, and then may be repeated: the
// same message under the same id is taken once within Config.Keep. role says who sends, for
// people. A handler that must know an id for longer keeps it.
func (q *Queue) As(ctx context.Context, role, id string) context.Context {
	return troupe.WithPostbox(ctx, &outside{q: q, ctx: ctx, role: role, id: id})
}

// outside is a sender without documents.
type outside struct {
	q        *Queue
	ctx      context.Context
	role, id string
}

var errLater = errors.New("only actors can send for later")

// Post implements troupe.Postbox. Unlike others, it blocks.
func (o *outside) Post(l troupe.Letter) error {
	if l.At > time.Now().UnixMicro() {
		return fmt.Errorf("%w: %w", troupe.ErrNoOutbox, errLater)
	}
	if o.role == "" || o.id == "" {
		return fmt.Errorf("%w: As needs a role and an id", ErrConfig)
	}
	s, err := o.q.openForSenders(o.ctx)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(o.ctx, 2*o.q.cfg.requestTimeout)
	defer cancel()
	sum := sha256.Sum256(fmt.Appendf(nil, "%q %q %v %s %x", o.role, o.id, l.To, l.Method, l.Args))
	_, err = s.js.PublishMsg(ctx, &nats.Msg{
		Subject: letterSubject(s.name, part(o.role)+".@"+part(o.id), l.To, l.Method), Data: l.Args,
	}, jetstream.WithMsgID(hex.EncodeToString(sum[:16])))
	switch {
	case errors.Is(err, nats.ErrMaxPayload): // each time
		return fmt.Errorf("%w: %d bytes are more than the queue's servers take: %w", troupe.ErrBadArguments, len(l.Args), err)
	case err != nil:
		return fmt.Errorf("%w: %w", ErrNotReady, err)
	}
	return nil
}

// Withdraw implements troupe.Postbox.
func (o *outside) Withdraw(func(*troupe.Letter) bool) int { return 0 }

// Take implements troupe.Postbox.
func (o *outside) Take(context.Context, []troupe.Arrival, func(*troupe.Arrival) error) (troupe.Taken, error) {
	return troupe.Taken{}, troupe.ErrNoOutbox
}
