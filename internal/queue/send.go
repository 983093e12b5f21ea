// SPDX-License-Identifier: MIT

// Sending: the messages of actors, and those from outside.

package queue

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

type appendResponse struct {
	Routed    routed    `troupe:"1"`
	Challenge challenge `troupe:"2"`
}

var appendOp = newOperation("Append", 10, func(p *partition, ctx context.Context, r *appendRequest) (response appendResponse, err error) {
	err = p.commit(ctx, func(s *state) (err error) {
		response.Challenge, err = s.append(r, time.Now())
		return err
	})
	response.Routed, err = p.routedResult(err)
	return response, err
})

// Carry implements troupe.Carrier.
func (q *Queue) Carry(ctx context.Context, from troupe.Ref, letters []troupe.Letter) (uint64, error) {
	db := q.database()
	if db == nil {
		return 0, errNoDatabase
	}
	sender, err := db.outboxes.Key(from)
	if err != nil {
		return 0, err
	}
	messages := make([]Message, len(letters))
	for i, l := range letters {
		messages[i] = Message{
			To: l.To, From: q.storedName(from), Method: l.Method, Args: l.Args,
			Number: l.Number, Sent: l.At, Trace: l.Trace, Proto: l.Proto.Forms,
		}
		q.checkReceiver(&messages[i])
	}
	failed, err := q.byPartition(messages, func(partition int, share []Message) (routed, error) {
		return q.append(ctx, partition, appendRequest{Sender: sender, Tables: db.outboxTables, Messages: share})
	})
	if ctx.Err() == nil && !errors.Is(err, troupe.ErrStopped) {
		q.problems.set(faultUnavailable, err)
	}
	stored := letters
	for _, m := range failed {
		for len(stored) > 0 && stored[len(stored)-1].Number >= m.Number {
			stored = stored[:len(stored)-1]
		}
	}
	if len(stored) == 0 {
		return 0, err
	}
	q.cfg.Metrics.Sent(len(stored), time.Since(time.UnixMicro(stored[0].At)))
	return stored[len(stored)-1].Number, err
}

// append stores messages of an actor in one partition. It answers a challenge by reading the saved outbox (L3).
func (q *Queue) append(ctx context.Context, partition int, r appendRequest) (routed, error) {
	if slices.ContainsFunc(r.Messages, func(m Message) bool { return m.isEvent() }) {
		if err := q.subscribeAll(ctx); err != nil {
			return routed{}, err
		}
	}
	for len(r.Messages) > 0 {
		response, err := appendOp.call(ctx, q, partition, r)
		if err != nil || response.Challenge.Ticket == 0 {
			return response.Routed, err
		}
		read, cancel := context.WithTimeout(ctx, requestTimeout)
		unsent, err := q.database().outboxes.Unsent(read, r.Tables, r.Sender)
		cancel()
		if err != nil {
			return routed{}, err
		}
		isStored := func(m Message) bool {
			return !slices.Contains(response.Challenge.Unknown, m.Sent) || !slices.Contains(unsent, m.Sent)
		}
		r.Messages, r.Ticket = slices.DeleteFunc(slices.Clone(r.Messages), isStored), response.Challenge.Ticket
	}
	return routed{}, nil
}

// checkReceiver gives the receiver its stored name, and marks a message that no actor can receive.
func (q *Queue) checkReceiver(m *Message) {
	if m.To.IsZero() {
		return
	}
	m.To = q.storedName(m.To)
	if _, err := orm.Key(m.To); err != nil {
		m.Invalid = fmt.Sprintf("receiver %.60q: %v", m.To.String(), err)
		m.To = troupe.Ref{}
	}
}

// Check returns why no actor can receive a message from outside, or nil.
func (q *Queue) Check(m *Message) error {
	switch {
	case q.database() == nil:
		return errNoDatabase
	case len(m.Args) > MaxArgs:
		return fmt.Errorf("the message has %d bytes, the limit is %d", len(m.Args), MaxArgs)
	case len(m.Method) > MaxMethod:
		return fmt.Errorf("the handler's name has %d bytes, the limit is %d", len(m.Method), MaxMethod)
	case m.To.Kind == "" || m.To.Node != "":
		return errors.New("the message names no virtual actor, stub or singleton")
	}
	if _, err := orm.Key(q.storedName(m.To)); err != nil {
		return fmt.Errorf("receiver %.60q: %w", m.To.String(), err)
	}
	return nil
}

type submitRequest struct {
	Messages []Message `troupe:"1"`
}

var submitOp = newOperation("Submit", 11, func(p *partition, ctx context.Context, r *submitRequest) (routed, error) {
	submit := func(s *state) error { return s.submit(r.Messages, time.Now()) }
	first := &r.Messages[0]
	if first.ID == "" {
		return p.routedResult(p.commit(ctx, submit))
	}
	key := idKey(first.ID)
	release, err := p.claims.claim(ctx, key)
	if err != nil {
		return routed{}, err
	}
	if isKnown, err := p.tables.get(ctx, p.tables.items, key, nil); isKnown || err != nil {
		release()
		return routed{}, err
	}
	return p.routedResult(p.commitClaimed(ctx, release, submit))
})

// Submit stores messages that are from no actor, in order, and blocks until that is committed. One that fails
// Check, or has Invalid set, becomes a dead letter. After an error, which wraps ErrNotReady, any of them may be stored.
//
// A message is stored only once if it has an ID or a Position. A message with an ID must be the only one of its call.
// The messages of a stream must be submitted in order, each call after the success of the previous one.
// The arguments of one call must not exceed 2 MiB together.
func (q *Queue) Submit(ctx context.Context, messages ...Message) error {
	if q.database() == nil {
		return errNoDatabase
	}
	messages = slices.Clone(messages)
	for i := range messages {
		m := &messages[i]
		if err := q.Check(m); err != nil { // any other invalid message keeps its receiver, for a retry
			m.To, m.Invalid = troupe.Ref{}, cmp.Or(m.Invalid, err.Error())
			m.Method, m.Args = shorten(m.Method, MaxMethod), m.Args[:min(len(m.Args), MaxArgs)]
		}
		m.To, m.Origin, m.Invalid = q.storedName(m.To), shorten(m.Origin, maxText), shorten(m.Invalid, maxText)
	}
	_, err := q.byPartition(messages, func(partition int, share []Message) (routed, error) {
		return submitOp.call(ctx, q, partition, submitRequest{share})
	})
	return notReady(err)
}

type holdsResponse struct {
	Routed routed `troupe:"1"`
	Holds  bool   `troupe:"2"`
}

var holdsOp = newOperation("Holds", 12, func(p *partition, ctx context.Context, to *troupe.Ref) (response holdsResponse, err error) {
	// The commit shows that the rows agree with the journal.
	err = p.commit(ctx, func(s *state) error {
		if !s.owns(*to) {
			return errMoved
		}
		response.Holds = s.hasRecent(*to)
		return nil
	})
	response.Routed, err = p.routedResult(err)
	if err != nil || response != (holdsResponse{}) {
		return response, err
	}
	rows, err := p.tables.find(ctx, p.tables.items, receiverPrefix(*to), "", 1)
	return holdsResponse{Holds: len(rows) > 0}, err
})

// Holds implements troupe.Carrier.
func (q *Queue) Holds(ctx context.Context, to troupe.Ref) (holds bool, err error) {
	if q.database() == nil {
		return false, errNoDatabase
	}
	to = q.storedName(to)
	err = q.atPartitionOf(to, func(partition int) (routed, error) {
		response, err := holdsOp.call(ctx, q, partition, to)
		holds = response.Holds
		return response.Routed, err
	})
	return holds, err
}
