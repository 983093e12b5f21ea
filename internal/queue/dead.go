// SPDX-License-Identifier: MIT

// Dead letters: listing, retrying and discarding them.

package queue

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/errorlog"
)

// ErrNoLetter means that no dead letter has that number, for example because it was retried or discarded.
var ErrNoLetter = errors.New("mq: no such dead letter")

// noteDead reports a new dead letter. The finding omits the reason, for which the queue page requires the permission Read.
func (q *Queue) noteDead(d *DeadLetter) {
	q.cfg.Metrics.GivenUp()
	m := &d.Message
	if d.Group != "" {
		q.repeats.Error(q.log, "mq: event dead-lettered", "event", m.Method, "group", d.Group, "from", q.Sender(m),
			"tries", d.Tries, "err", d.Reason, errorlog.HasOwnFinding)
	} else {
		q.repeats.Warn(q.log, "troupe: durable message dead-lettered", "to", q.Receiver(m), "method", m.Method, "from", q.Sender(m), "why", d.Reason)
	}
	if kept := errorlog.Of(q.log); kept != nil {
		kept.Add("mq: messages became dead letters", errorlog.DataLoss,
			slog.String("remedy", "correct the causes that the queue page shows, and retry or discard the messages there"))
	}
	if q.cfg.OnDead != nil {
		q.cfg.OnDead(d)
	}
}

// DeadLetters returns at most limit dead letters, from a number on, the oldest first. It blocks.
func (q *Queue) DeadLetters(ctx context.Context, from uint64, limit int) (list []DeadLetter, _ error) {
	db := q.database()
	if db == nil {
		return nil, errNoDatabase
	}
	if limit <= 0 {
		return nil, nil
	}
	after := ""
	if from > 0 {
		after = numbered(deadPrefix, from-1)
	}
	err := each(ctx, db.tables, db.tables.items, deadPrefix, after, func(_ string, d *DeadLetter) error {
		if list = append(list, *d); len(list) == limit {
			return errEndScan
		}
		return nil
	})
	return list, notReady(ignoreMissingTable(err))
}

type resolveRequest struct {
	Number uint64 `troupe:"1"`
	Retry  bool   `troupe:"2"`
}

type resolveResponse struct {
	Routed     routed `troupe:"1"`
	IsMissing  bool   `troupe:"2"`
	HasNoGroup bool   `troupe:"3"`
}

var resolveOp = newOperation("Resolve", 16, (*partition).resolve)

// resolve retries or discards a dead letter.
func (p *partition) resolve(ctx context.Context, r *resolveRequest) (response resolveResponse, err error) {
	key := numbered(deadPrefix, r.Number)
	release, err := p.claims.claim(ctx, key)
	if err != nil {
		return response, err
	}
	var d DeadLetter
	if exists, err := p.tables.get(ctx, p.tables.items, key, &d); !exists || err != nil {
		release()
		return resolveResponse{IsMissing: true}, err
	}
	err = p.commitClaimed(ctx, release, func(s *state) error {
		if r.Retry {
			return s.retryDead(&d, time.Now())
		}
		return s.removeDead(&d)
	})
	if errors.Is(err, errNoGroup) {
		return resolveResponse{HasNoGroup: true}, nil
	}
	response.Routed, err = p.routedResult(err)
	return response, err
}

// discardAll discards dead letters of this partition, in few commits.
func (p *partition) discardAll(ctx context.Context, numbers []uint64) error {
	errs := make([]error, len(numbers))
	var all sync.WaitGroup
	for i, number := range numbers {
		all.Go(func() { _, errs[i] = p.resolve(ctx, &resolveRequest{Number: number}) })
	}
	all.Wait()
	return errors.Join(errs...)
}

// Resolve retries or discards a dead letter, in one commit. It fails with ErrNoLetter if there is none. It blocks.
func (q *Queue) Resolve(ctx context.Context, number uint64, retry bool) error {
	list, err := q.DeadLetters(ctx, number, 1)
	if err != nil {
		return err
	}
	if len(list) == 0 || list[0].Number != number {
		return ErrNoLetter
	}
	d := &list[0]
	if retry && d.Message.To.IsZero() && d.Group == "" {
		return fmt.Errorf("%w: dead letter %d has no receiver and can only be discarded: %s", troupe.ErrBadArguments, number, d.Reason)
	}
	var response resolveResponse
	err = q.atPartitionOf(d.Message.To, func(partition int) (_ routed, err error) {
		response, err = resolveOp.call(ctx, q, partition, resolveRequest{number, retry})
		return response.Routed, err
	})
	switch {
	case err != nil:
		return notReady(err)
	case response.IsMissing:
		return ErrNoLetter
	case response.HasNoGroup:
		return fmt.Errorf("%w: dead letter %d cannot be retried, because %w; call Work for the group %s first", ErrConfig, number, errNoGroup, d.Group)
	}
	return nil
}
