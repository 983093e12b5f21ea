// SPDX-License-Identifier: MIT

// Events that a consumer does not handle become dead letters before the events stream drops them.

package mq

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

// hasRoomForEvents returns nil if an event may be dead-lettered.
func (q *Queue) hasRoomForEvents(ctx context.Context, s *stream) error {
	err := s.reserveDead(ctx, 0, eventShare)
	if errors.Is(err, errDeadShare) {
		q.problems.report(faultDead, fmt.Errorf("events: %w", err))
	}
	return err
}

// deadLetterEvent dead-letters an event for one consumer, which then does not get it again.
func (q *Queue) deadLetterEvent(ctx context.Context, s *stream, consumer string, m jetstream.Msg, why string) error {
	meta, err := m.Metadata()
	if err != nil {
		return err
	}
	if parts := strings.Split(m.Subject(), "."); isFor(m, consumer) && len(parts) == 5 {
		err := q.addDeadLetter(ctx, s, deadLetter{
			consumer: consumer, method: parts[4], args: m.Data(), json: true, from: parts[1] + "/" + parts[2], why: why,
			proto: m.Headers().Get(headerProto),
			tries: int(meta.NumDelivered), id: fmt.Sprint("event ", consumer, " ", meta.Sequence.Stream, meta.Timestamp.UnixNano()),
		})
		if err != nil {
			return err
		}
	}
	s.backup.noteHandled(consumer, m.Headers())
	return m.Term()
}

// eventGuard watches the consumers of the events stream. The reader runs it.
type eventGuard struct {
	q *Queue
	s *stream
	// behind has what each consumer had not received at the last check.
	behind map[string]backlog
}

type backlog struct {
	first     uint64 // sequence number of the oldest event
	delivered uint64 // the consumer's count of deliveries
}

// guardEvents checks the consumers until ctx ends.
func (q *Queue) guardEvents(ctx context.Context, s *stream) {
	g := &eventGuard{q: q, s: s}
	for sleep(ctx, nil, lookEvery) {
		if err := g.check(ctx); err != nil && ctx.Err() == nil {
			q.problems.report(faultConsumer, err)
		}
	}
}

func (g *eventGuard) check(ctx context.Context) error {
	info, err := g.s.events.Info(ctx)
	if err != nil || info.State.Consumers == 0 {
		return err
	}
	// An event expires soon if it is in the last tenth of its time, or beyond 3/4 of the stream's size.
	state, cfg := info.State, &g.q.cfg
	old := agesOf(info).storedBefore(cfg.clock.Confirmed().Add(-cfg.KeepEvents / 10 * 9))
	keep, err := g.firstWithin(ctx, info)
	if err != nil {
		return err
	}
	expires := func(seq uint64) bool { return seq < keep || seq <= old }
	was, needed := g.behind, keep
	g.behind = make(map[string]backlog)
	list := g.s.events.ListConsumers(ctx)
	var errs []error
	for c := range list.Info() {
		if old, ok := was[c.Name]; ok && old.first < state.FirstSeq && old.delivered == c.Delivered.Consumer {
			g.q.problems.report(faultDropped, fmt.Errorf("events from number %d expired before consumer %s received them", old.first, c.Name))
		}
		if c.NumPending+uint64(c.NumAckPending) == 0 || !g.isOurs(c) {
			continue
		}
		first, err := g.firstFor(ctx, c, c.AckFloor.Stream+1)
		if first != nil {
			needed = min(needed, first.Sequence)
			err = g.deadLetterExpiring(ctx, c, first, expires)
		}
		errs = append(errs, err)
	}
	if err := errors.Join(append(errs, list.Err())...); err != nil || needed <= max(state.FirstSeq, 1) {
		return err
	}
	return g.s.purge(ctx, g.s.events, jetstream.WithPurgeSequence(needed)) // so that the next check need not measure them
}

const (
	// maxMeasured bounds the events that one check reads.
	maxMeasured = 50_000
	// storedBytes is about what the server stores for an event in addition to its subject and data.
	storedBytes = 200
)

// firstWithin returns the first event to keep so that the stream stays within 3/4 of its limit.
func (g *eventGuard) firstWithin(ctx context.Context, info *jetstream.StreamInfo) (uint64, error) {
	first, over := info.State.FirstSeq, int64(info.State.Bytes)-info.Config.MaxBytes/4*3
	if over <= 0 {
		return first, nil
	}
	last := min(info.State.LastSeq, first+maxMeasured)
	err := g.s.scan(ctx, g.s.events, jetstream.ConsumerConfig{OptStartSeq: first, HeadersOnly: true}, last, func(m *jetstream.RawStreamMsg) error {
		first = m.Sequence + 1
		if over -= int64(len(m.Subject) + sizeOf(m) + len(m.Header.Get(headerProto)) + storedBytes); over <= 0 {
			return errStop
		}
		return nil
	})
	return first, err
}

// isOurs reports whether a consumer belongs to Work or to a program of Config.Programs.
func (g *eventGuard) isOurs(c *jetstream.ConsumerInfo) bool {
	if _, isProgram := g.s.cfg.Programs[c.Name]; isProgram {
		return len(c.Config.FilterSubjects) > 0
	}
	event, ok := strings.CutPrefix(c.Config.FilterSubject, g.s.eventFilter(""))
	return ok && c.Config.Durable != "" && (strings.HasSuffix(c.Name, "-"+event) || strings.Contains(c.Name, "~"))
}

// firstFor returns a consumer's first event from a sequence number on, nil if there is none.
func (g *eventGuard) firstFor(ctx context.Context, c *jetstream.ConsumerInfo, from uint64) (first *jetstream.RawStreamMsg, err error) {
	filters := c.Config.FilterSubjects
	if len(filters) == 0 {
		filters = []string{c.Config.FilterSubject}
	}
	for _, filter := range filters {
		m, err := g.s.nextIn(ctx, g.s.events, filter, from)
		if err != nil {
			return nil, err
		}
		if m != nil && (first == nil || m.Sequence < first.Sequence) {
			first = m
		}
	}
	return first, nil
}

// deadLetterExpiring dead-letters a consumer's events that expire soon. It takes them as a worker of that consumer
// would, so that none is also handled. oldest is its first event that is not acknowledged.
func (g *eventGuard) deadLetterExpiring(ctx context.Context, c *jetstream.ConsumerInfo, oldest *jetstream.RawStreamMsg, expires func(uint64) bool) error {
	q, s := g.q, g.s
	for begin := time.Now(); time.Since(begin) < lookEvery; { // then the other consumers have their turn
		next, err := g.firstFor(ctx, c, c.Delivered.Stream+1)
		if delete(g.behind, c.Name); next != nil {
			g.behind[c.Name] = backlog{next.Sequence, c.Delivered.Consumer}
		}
		limit := 0
		for ; next != nil && limit < writesAtOnce && expires(next.Sequence); limit++ {
			next, err = g.firstFor(ctx, c, next.Sequence+1)
		}
		if limit == 0 && c.NumWaiting == 0 && oldest.Sequence > c.AckFloor.Stream && expires(oldest.Sequence) {
			limit = min(c.NumAckPending, workAtOnce) // a worker that has died may have them
		}
		if limit == 0 || err != nil {
			return err
		}
		q.problems.report(faultBehind, fmt.Errorf("events of consumer %s expire soon and become dead letters; %d wait", c.Name, c.NumPending))
		if err := q.hasRoomForEvents(ctx, s); errors.Is(err, errDeadShare) {
			return nil // the next checks report what expires
		} else if err != nil {
			return err
		}
		consumer, err := s.events.Consumer(ctx, c.Name)
		if err != nil {
			return err
		}
		var events []jetstream.Msg
		if _, err := s.fetchEvents(ctx, consumer, limit, time.Second, func(m jetstream.Msg) { events = append(events, m) }); err != nil || len(events) == 0 {
			return err
		}
		err = eachAtOnce(events, func(m jetstream.Msg) error {
			if meta, err := m.Metadata(); err != nil || !expires(meta.Sequence.Stream) {
				return errors.Join(err, m.Nak()) // a worker was faster
			}
			return q.deadLetterEvent(ctx, s, c.Name, m, "the consumer did not handle the event before its retention ended")
		})
		if err != nil || limit < writesAtOnce {
			return err
		}
		if c, err = consumer.Info(ctx); err != nil {
			return err
		}
	}
	return nil
}
