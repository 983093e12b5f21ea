// SPDX-License-Identifier: MIT

// Retention: decides when processed messages and events are purged from the stream.

package mq

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

// readLog records how far the stream had been read at past times, so that
// messages stay in it for Config.Keep (M8). It is reset after an outage of the
// servers, because senders need that time to repeat their unconfirmed messages.
type readLog struct {
	keep    time.Duration
	past    []moment // the oldest first
	floor   uint64   // messages up to here have been purged
	era     uint64
	reached time.Time // when the servers last answered
}

type moment struct {
	at   time.Time
	done uint64 // all messages up to here had been read
}

// reach records that the servers answer.
func (m *readLog) reach(now time.Time) {
	if now.Sub(m.reached) > max(m.keep/10, 5*lookEvery) {
		m.past = nil
	}
	m.reached = now
}

// isDue reports whether it is time to call look.
func (m *readLog) isDue(now time.Time) bool {
	return len(m.past) == 0 || now.Sub(m.past[len(m.past)-1].at) >= m.keep/10
}

// look records that the messages up to done have been read. It returns the
// newest moment that is at least keep old, whose messages can be purged. ok is
// false if there are none.
func (m *readLog) look(now time.Time, done uint64) (old moment, ok bool) {
	m.past = append(m.past, moment{now, done})
	for len(m.past) > 1 && now.Sub(m.past[0].at) >= m.keep {
		old, m.past = m.past[0], m.past[1:]
	}
	if old.done <= m.floor {
		return old, false
	}
	return old, true
}

// retain purges the streams until ctx ends.
func (d *delivery) retain(ctx context.Context) {
	q := d.r.q
	past := &d.r.past
	if past.era != d.s.era {
		*past = readLog{keep: q.cfg.Keep, era: d.s.era}
	}
	var failed, failedBefore, noHistory error
	raiseCount, hasWarned := 0, false
	for applied := time.Now(); sleep(ctx, nil, lookEvery); {
		state, _, err := d.s.state(ctx)
		if err != nil {
			continue // the reading goroutine reports it
		}
		if d.s.backup == nil {
			_ = d.r.deadReceivers.refresh(ctx, d.s) // the next iteration retries
		}
		now := time.Now()
		past.reach(now)
		if now.Sub(applied) >= applyEvery || raiseCount != len(d.s.knownRaises()) {
			applied, raiseCount = now, len(d.s.knownRaises())
			d.r.applySettings(ctx, d.s)
		}
		if past.isDue(now) {
			isHalfFull := int64(state.Bytes) > q.cfg.MaxBytes/2
			old, ok := past.look(now, d.head.Load())
			if !ok && len(past.past) > 2 && isHalfFull {
				// Frequent restarts reset the memory, and must not let the stream fill up.
				old.at = now.Add(-past.keep)
				old.done, err = d.s.before(ctx, state, old.at.UnixNano())
				ok = err == nil
			}
			failedBefore, failed = failed, d.purgeParked(ctx)
			if ok {
				forgotten := q.cfg.clock.Now().Add(past.keep/10 - time.Since(old.at))
				p := purge{
					d: d, until: min(old.done, d.head.Load()), forgotten: forgotten, isUrgent: isHalfFull,
					span: span{era: d.s.era, first: max(state.FirstSeq, 1)},
				}
				failed, noHistory = errors.Join(p.run(ctx), failed), p.noHistory
				past.floor = max(past.floor, p.ready)
				hasWarned = hasWarned || p.hasMessages && d.warnOfShortHistory(ctx)
			}
			past.reached = time.Now() // a long purge is no outage
		}
		if ctx.Err() == nil {
			q.problems.set(faultPurge.in(d.s.part), lastingFailure(failedBefore, failed))
			q.problems.set(faultHistory.in(d.s.part), noHistory)
			q.problems.set(faultReceivers.in(d.s.part), d.failing())
		}
	}
}

// lastingFailure returns the error of the last purge, unless it is an outage and the purge before it
// has succeeded. A server that restarts during a deploy causes such a single failure.
func lastingFailure(previous, last error) error {
	if previous == nil && isTemporary(last) {
		return nil
	}
	return last
}

// isTemporary reports whether the restart of a server can have caused an error of a purge.
func isTemporary(err error) bool { return isOutage(err) || isServerMissing(err) }

// warnOfShortHistory logs a warning, and reports true, if the size limit of the history has dropped
// messages that the restore of a daily backup would need.
func (d *delivery) warnOfShortHistory(ctx context.Context) bool {
	history, err := d.s.auxiliary(ctx, historySuffix, false)
	if history == nil || err != nil {
		return false // the next purge checks again
	}
	info := history.CachedInfo()
	covers := info.State.LastTime.Sub(info.State.FirstTime)
	isFull := info.State.FirstSeq > 1 && int64(info.State.Bytes) > info.Config.MaxBytes/4*3
	if !isFull || covers >= min(d.s.cfg.KeepHistory/2, 24*time.Hour) {
		return false
	}
	d.r.q.log.Warn("mq: history is full, restoring an older database backup would lose messages", "stream", info.Config.Name,
		"covers", covers.Round(time.Second), "remedy", raiseLimit+", or back up the database more often")
	return true
}

// applyEvery is how often the reader compares the streams' settings with Config.
const applyEvery = 30 * time.Second

// purge is one pass over the beginning of the main stream. It parks the pending messages, copies
// all messages to the history, and then removes them (M11).
type purge struct {
	d     *delivery
	until uint64
	// forgotten is the time before which a sent message may be among those
	// purged. It includes a margin for senders whose clocks are ahead.
	forgotten time.Time
	// isUrgent: the main stream is too full to wait for the history.
	isUrgent bool

	// The chunk that is being collected.
	span    span
	records []*record
	bytes   int

	ready       uint64 // all messages up to here may be removed
	hasMessages bool   // some of them are messages to actors
	noHistory   error  // why the server has refused the history
}

// errNotCopied: the main stream keeps events until they are in the events stream.
var errNotCopied = errors.New("the server has not copied an event to the events stream")

func (p *purge) run(ctx context.Context) error {
	d, s := p.d, p.d.s
	if _, err := s.auxiliary(ctx, historySuffix, true); p.omitsHistory(err) {
		p.noHistory = err
	} else if err != nil {
		return err
	}
	isCopied, err := s.copiedEvents(ctx)
	if err != nil {
		return err
	}
	chunkBytes := s.maxChunkBytes()
	var stopped error
	err = s.scan(ctx, s.messages, jetstream.ConsumerConfig{OptStartSeq: p.span.first}, p.until, func(m *jetstream.RawStreamMsg) error {
		if size := len(m.Subject) + len(m.Data) + recordBytes; p.bytes+size > chunkBytes {
			if err := p.flush(ctx); err != nil {
				return err
			}
		}
		switch classOf(m.Subject) {
		case classInternal:
		case classEvent:
			if !isCopied(m) {
				stopped = errNotCopied
				return errStop
			}
		case classMessage:
			r := recordOf(m)
			l := s.messageOf(r)
			switch _, open := d.pending.find(l.To, r.Seq); {
			case open && l.Invalid != "":
				d.pending.done(l.To, r.Seq)
				d.drop(&l)
			}
			if l.Invalid == "" {
				p.records, p.bytes = append(p.records, r), p.bytes+r.chunkBytes()
			}
		}
		p.span.last, p.span.until = m.Sequence, m.Time.UnixNano()
		p.span.from = cmp.Or(p.span.from, p.span.until)
		return nil
	})
	if err == nil {
		err = p.flush(ctx)
	}
	if removeErr := p.remove(ctx); removeErr != nil {
		p.ready = 0
		return removeErr
	}
	return errors.Join(err, stopped)
}

// omitsHistory reports whether the purge continues without the history after this error, rather than
// let the queue fill up. After a temporary error, the messages wait for the next purge if there is room.
func (p *purge) omitsHistory(err error) bool {
	return isRefused(err) && (p.isUrgent || !isTemporary(err))
}

// recordBytes is the most that the history needs for a record besides its subject and data.
const recordBytes = 64

// flush parks and archives the collected chunk.
func (p *purge) flush(ctx context.Context) error {
	d, s := p.d, p.d.s
	if p.span.last < p.span.first {
		return nil
	}
	open := slices.DeleteFunc(slices.Clone(p.records), func(r *record) bool {
		at, ok := d.pending.find(s.messageOf(r).To, r.Seq)
		return !ok || at.parked != 0
	})
	if len(open) > 0 {
		if _, err := s.auxiliary(ctx, parkedSuffix, true); err != nil {
			return err
		}
	}
	err := eachAtOnce(open, func(r *record) error {
		to := s.messageOf(r).To
		seq, err := s.park(ctx, to, r)
		if err == nil {
			d.pending.moved(to, location{r.Seq, seq})
		}
		return err
	})
	if err == nil && p.noHistory == nil {
		if err = s.archive(ctx, headerSpan, p.span, p.records); p.omitsHistory(err) {
			p.noHistory, err = err, nil
		}
	}
	if err != nil {
		return err
	}
	p.ready, p.hasMessages = p.span.last, p.hasMessages || len(p.records) > 0
	p.span, p.records, p.bytes = span{era: s.era, first: p.ready + 1}, nil, 0
	return nil
}

// remove purges the messages that are ready. A sender's message from before that time is in doubt
// afterwards, so the stream's metadata changes first.
func (p *purge) remove(ctx context.Context) error {
	s := p.d.s
	if p.ready == 0 {
		return nil
	}
	if p.hasMessages {
		p.d.witnessPurge(ctx)
		if err := s.note(ctx, map[string]uint64{metaForgotten: uint64(p.forgotten.UnixMicro())}); err != nil {
			return err
		}
	}
	return s.purge(ctx, s.messages, jetstream.WithPurgeSequence(p.ready+1))
}

// copiedEvents returns a function that reports whether the events stream has copied an event.
func (s *stream) copiedEvents(ctx context.Context) (func(*jetstream.RawStreamMsg) bool, error) {
	if s.events == nil {
		return func(*jetstream.RawStreamMsg) bool { return true }, nil
	}
	info, err := s.events.Info(ctx)
	if err != nil {
		return nil, err
	}
	var last *jetstream.RawStreamMsg
	if info.State.Msgs > 0 {
		if last, err = s.get(ctx, s.events, info.State.LastSeq); err != nil {
			return nil, err
		}
	}
	if last == nil { // all have expired
		return func(m *jetstream.RawStreamMsg) bool { return !m.Time.After(info.State.LastTime) }, nil
	}
	seq := sourceOf(last.Header)
	if seq == 0 {
		return nil, fmt.Errorf("event %d does not name its source", last.Sequence)
	}
	return func(m *jetstream.RawStreamMsg) bool { return m.Sequence <= seq }, nil
}
