// SPDX-License-Identifier: MIT

package mq

import (
	"context"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/queue"
)

// DeadLetter is a durable message or an event that could not be processed.
type DeadLetter struct {
	// Number identifies the dead letter for SendAgain and ThrowAway.
	Number uint64     `json:"number"`
	To     troupe.Ref `json:"-"`
	// Consumer is set for an event: the consumer group that has not processed it. To is zero
	// then, and Method is the event's name.
	Consumer string `json:"consumer,omitempty"`
	// Actor is To as text, or "consumer" and Consumer.
	Actor  string    `json:"actor"`
	Method string    `json:"method"`
	From   string    `json:"from"`
	Reason string    `json:"reason"`
	Tries  int       `json:"tries"`
	At     time.Time `json:"at"`
	// RolledBack marks a dead letter from an imported NATS queue whose sending a database restore has undone. A retry
	// would double the message's effect, so the queue page refuses it.
	RolledBack bool `json:"rolledBack,omitempty"`
	// Args are the encoded arguments: JSON if the field JSON is set, otherwise protobuf.
	Args []byte `json:"-"`
	JSON bool   `json:"-"`
}

// ErrNoLetter means that no dead letter has that number, for example because it was retried or discarded.
var ErrNoLetter = queue.ErrNoLetter

// DeadLetters returns at most limit dead letters, from a number on, the oldest first. It blocks.
func (q *Queue) DeadLetters(ctx context.Context, from uint64, limit int) ([]DeadLetter, error) {
	stored, err := q.broker.DeadLetters(ctx, from, limit)
	var list []DeadLetter
	for i := range stored {
		d, m := &stored[i], &stored[i].Message
		letter := DeadLetter{
			Number: d.Number, To: q.broker.Receiver(m), Consumer: d.Group, Method: m.Method, From: q.broker.Sender(m),
			Reason: d.Reason, Tries: d.Tries, At: time.UnixMicro(d.At), RolledBack: d.RolledBack, Args: m.Args, JSON: m.JSON || d.Group != "",
		}
		letter.Actor = admin.FormatRef(letter.To)
		if d.Group != "" {
			letter.Actor = "consumer " + d.Group
		}
		list = append(list, letter)
	}
	return list, err
}

// SendAgain replaces a dead letter with a new message, once however often it is called. An event is handled
// again by its consumer group only. SendAgain blocks.
func (q *Queue) SendAgain(ctx context.Context, number uint64) error {
	return q.broker.Resolve(ctx, number, true)
}

// ThrowAway discards a dead letter permanently. It blocks.
func (q *Queue) ThrowAway(ctx context.Context, number uint64) error {
	return q.broker.Resolve(ctx, number, false)
}
