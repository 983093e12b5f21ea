// SPDX-License-Identifier: MIT

// One attempt to deliver a batch of messages to a receiver, and what follows from a failure.

package queue

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/backoff"
	"github.com/troupe-go/troupe/internal/due"
	"github.com/troupe-go/troupe/internal/sleep"
)

const (
	// A receiver processes up to maxBatch messages with one save. Only a single message can exceed maxBatchBytes.
	maxBatch, maxBatchBytes = 256, 256 << 10
	// deliveryTimeout bounds one call of a receiver.
	deliveryTimeout = 10 * time.Second
	// The pause after a failure doubles from minPause. It reaches maxPause for a handler that fails, and maxAwayPause
	// for a receiver that cannot be reached.
	minPause, maxPause, maxAwayPause = 100 * time.Millisecond, 5 * time.Minute, 30 * time.Second
	// minAway is how long a line tries to reach its receiver before Config.GiveUp applies. After a long
	// outage of the cluster, all messages are old.
	minAway = 10 * time.Minute
)

// trouble describes why a line's first message is delayed. It is zero after any progress.
type trouble struct {
	since time.Time
	// reason is that of the last failure. It is empty if the receiver is only slow.
	reason string
	// tries counts the failures of the handler, and away those to reach or activate the receiver.
	tries, away int
	// awaySince is the first of the latest failures to reach the receiver. misses counts those since delivery.resume.
	awaySince time.Time
	misses    int
	isResumed bool
	// verdict is why the message with the sequence number condemned becomes a dead letter as soon as it is parked.
	verdict   string
	condemned uint64
}

type attempt struct {
	d *delivery
	*line
	// slots is the counter in which the attempt has a slot, or nil. delivery.mu guards it.
	slots *int

	messages []*Message
	// entries has the same messages if they are from the journal.
	entries []*entry
	// endsParked is line.parkings at the query, if messages has the receiver's last parked message.
	endsParked uint64
}

func (a *attempt) run() {
	ctx := a.d.p.ctx
	pause := a.try(ctx)
	a.d.mu.Lock()
	defer a.d.mu.Unlock()
	if ctx.Err() != nil {
		return
	}
	isPaced := pause >= minPause && a.slots == &a.d.retries && a.verdict == "" && !a.isFromFirstScan
	a.isFromFirstScan = false
	a.d.continueLocked(a.line, pause)
	if isPaced {
		a.d.startAttemptsLocked()
		a.d.mu.Unlock()
		sleep.For(ctx, failedSlotTime)
		a.d.mu.Lock()
	}
	a.freeSlotLocked()
}

func (a *attempt) freeSlotLocked() {
	if a.slots != nil {
		*a.slots--
		a.slots = nil
	}
	if a.d.p.ctx.Err() == nil {
		a.d.startAttemptsLocked()
	}
}

// try returns how long to wait before the next attempt.
func (a *attempt) try(ctx context.Context) time.Duration {
	if !a.d.p.owns(bucketOf(a.to)) {
		return 0
	}
	if err := a.choose(ctx); err != nil {
		return a.noteOutage(err)
	}
	if len(a.messages) == 0 {
		return 0
	}
	if verdict, tries := a.currentVerdict(); verdict != "" {
		return a.deadLetter(ctx, verdict, tries)
	}
	taken, err := a.deliver(ctx)
	if ctx.Err() != nil {
		return 0
	}
	done := 0
	for err == nil && done < len(a.messages) && a.isTaken(done, taken) {
		done++
	}
	if done > 0 {
		a.d.p.q.cfg.Metrics.Taken(done, time.Since(a.messages[0].storedAt()))
		if err := a.finish(ctx, done); err != nil {
			return a.noteOutage(err)
		}
	}
	if done == len(a.messages) {
		return 0
	}
	return a.noteFailure(a.messages[done], taken, err)
}

func (a *attempt) isTaken(i int, taken troupe.Taken) bool {
	return !taken.Done.Less(a.messages[i].arrival(a.d.era).At)
}

// choose sets the next messages. The parked ones come first (L5).
func (a *attempt) choose(ctx context.Context) error {
	d := a.d
	d.mu.Lock()
	defer d.mu.Unlock()
	for a.parkings != a.checked && len(a.messages) == 0 {
		parkings, prefix, after, limit := a.parkings, receiverPrefix(a.to), a.unparked, a.page
		d.mu.Unlock()
		rows, err := d.p.tables.find(ctx, d.p.tables.items, prefix, numbered(prefix, after), limit)
		if err == nil {
			a.messages, err = decodeMessages(rows)
		}
		d.mu.Lock()
		switch {
		case err != nil:
			return err
		case len(rows) == 0:
			a.checked, a.oldest = parkings, 0
		case len(rows) < limit:
			a.endsParked = parkings
		}
		a.page = pageAfter(rows)
	}
	if len(a.messages) > 0 {
		a.oldest = a.messages[0].Stored
	} else {
		a.entries = append(a.entries, a.recent[:min(len(a.recent), maxBatch)]...)
		for _, e := range a.entries {
			a.messages = append(a.messages, &e.Message)
		}
	}
	if n := batchSize(a.messages, a.suspected); n < len(a.messages) {
		a.messages, a.endsParked = a.messages[:n], 0
	}
	return nil
}

// batchSize returns how many of the messages can share a call. Their offsets must be comparable.
func batchSize(messages []*Message, suspected uint64) int {
	size := 0
	for i, m := range messages {
		size += len(m.Args)
		isFirstSuspected := messages[0].Seq <= suspected
		hasOtherOrigin := m.Imported.Partitions != messages[0].Imported.Partitions
		endsBatch := isFirstSuspected || hasOtherOrigin || size > maxBatchBytes
		if i > 0 && endsBatch {
			return i
		}
	}
	return len(messages)
}

func (a *attempt) deliver(ctx context.Context) (troupe.Taken, error) {
	q := a.d.p.q
	to := q.currentName(a.to)
	release, err := due.Admit(ctx, a.d.wakeups, to) // it waits while memory is low, and keeps the slot meanwhile
	if err != nil {
		return troupe.Taken{}, err
	}
	defer release()
	arrivals := make([]troupe.Arrival, len(a.messages))
	for i, m := range a.messages {
		arrivals[i] = m.arrival(a.d.era)
		if previous := a.messages[max(i-1, 0)]; i > 0 && previous.From == m.From && previous.Origin == m.Origin {
			arrivals[i].From = arrivals[i-1].From
		} else {
			arrivals[i].From = m.sender(q.currentName)
		}
	}
	return a.call(ctx, arrivals)
}

func (a *attempt) call(ctx context.Context, arrivals []troupe.Arrival) (troupe.Taken, error) {
	slow := time.AfterFunc(slowAfter, func() {
		a.d.mu.Lock()
		defer a.d.mu.Unlock()
		if a.slots != nil && a.since.IsZero() {
			a.since = time.Now()
		}
		a.freeSlotLocked()
	})
	defer slow.Stop()
	ctx, cancel := context.WithTimeout(ctx, deliveryTimeout)
	defer cancel()
	q := a.d.p.q
	return troupe.DeliverLetters(ctx, q.node, q.currentName(a.to), arrivals)
}

// finish records that the receiver has processed the first messages.
func (a *attempt) finish(ctx context.Context, done int) error {
	if a.entries == nil {
		if err := a.d.p.commit(ctx, func(s *state) error { return s.unpark(a.messages[:done]) }); err != nil {
			return err
		}
	}
	a.d.mu.Lock()
	defer a.d.mu.Unlock()
	for _, e := range a.entries[:min(done, len(a.entries))] {
		e.finish()
	}
	a.advanceLocked(done)
	a.d.backlog.hasProgress = a.d.backlog.hasProgress || a.entries == nil
	return nil
}

// advanceLocked moves the line past its first messages.
func (a *attempt) advanceLocked(done int) {
	last := a.messages[done-1].Seq
	a.dropRecent(last)
	if a.entries == nil {
		a.unparked = last
		if a.endsParked != 0 && done == len(a.messages) {
			a.checked, a.oldest = a.endsParked, 0
		}
	}
	a.trouble, a.failures = trouble{}, 0
	a.d.endResidenceLocked(a.line)
}

// noteOutage records that the database has failed, and returns the pause.
func (a *attempt) noteOutage(err error) time.Duration {
	a.d.mu.Lock()
	defer a.d.mu.Unlock()
	a.noteReasonLocked(err.Error())
	return backoff.Backoff{Min: minPause, Max: 2 * slowAfter}.Pause(a.failures)
}

func (a *attempt) noteReasonLocked(reason string) {
	a.reason = shorten(reason, maxText)
	if a.since.IsZero() {
		a.since = time.Now()
	}
}

// noteFailure records why a message was not processed, and returns the pause.
func (a *attempt) noteFailure(first *Message, taken troupe.Taken, err error) (pause time.Duration) {
	cfg := &a.d.p.q.cfg
	a.d.mu.Lock()
	defer a.d.mu.Unlock()
	if err != nil {
		taken.Failed = err.Error()
	}
	a.noteReasonLocked(cmp.Or(taken.Failed, noText))
	a.page = firstPage
	for _, e := range a.recent {
		e.isStalled.Store(true)
	}
	var givesUp bool
	switch hasPanicked := errors.Is(err, troupe.ErrPanic); {
	case hasPanicked && len(a.messages) > 1:
		a.suspected, pause = a.messages[len(a.messages)-1].Seq, minPause
	case hasPanicked || err == nil:
		pause = backoff.Backoff{Min: minPause, Max: maxPause}.Pause(a.tries)
		a.tries++
		a.awaySince = time.Time{}
		givesUp = taken.Hopeless || a.tries >= cfg.Tries
	default:
		pause = a.noteAwayLocked()
		givesUp = time.Since(first.storedAt()) > cfg.GiveUp && time.Since(a.awaySince) > min(cfg.GiveUp, minAway)
	}
	if len(a.recent) > 0 {
		signal(a.d.p.work) // to park them
	}
	if givesUp {
		a.verdict, a.condemned = a.reason, first.Seq
		return time.Millisecond
	}
	return pause
}

func (a *attempt) noteAwayLocked() (pause time.Duration) {
	if a.awaySince.IsZero() {
		a.awaySince = time.Now()
	}
	if a.isResumed { // during this attempt
		a.misses, a.isResumed = 0, false
	}
	a.away++
	a.misses++
	return backoff.Backoff{Min: minPause, Max: maxAwayPause}.Pause(a.misses - 1)
}

func (a *attempt) currentVerdict() (verdict string, tries int) {
	a.d.mu.Lock()
	defer a.d.mu.Unlock()
	if a.condemned != a.messages[0].Seq { // earlier messages were parked while the receiver processed them
		return "", 0
	}
	return a.verdict, a.tries + a.away
}

// deadLetter turns the first message into a dead letter, and returns the pause before the next attempt.
func (a *attempt) deadLetter(ctx context.Context, verdict string, tries int) time.Duration {
	if a.entries != nil { // L6
		signal(a.d.p.work)
		return minPause
	}
	m := a.messages[0]
	isProcessed := a.isSavedAsProcessed(ctx, m)
	err := a.d.p.commit(ctx, func(s *state) error {
		if isProcessed {
			return s.unpark(a.messages[:1])
		}
		return s.deadLetter(m, verdict, tries, time.Now())
	})
	if err != nil {
		return a.noteOutage(err)
	}
	a.d.mu.Lock()
	defer a.d.mu.Unlock()
	awaySince := a.awaySince
	a.advanceLocked(1)
	a.awaySince = awaySince // the receiver's next message need not wait for minAway again
	return 0
}

// isSavedAsProcessed reports whether the receiver's document shows that only the response to an earlier delivery
// is missing. The retry of a dead letter would then double the effect.
func (a *attempt) isSavedAsProcessed(ctx context.Context, m *Message) bool {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	q, arrival := a.d.p.q, m.arrival(a.d.era)
	box, _, err := q.database().StoredOutbox(ctx, q.currentName(a.to))
	// An unreadable document is a usual cause of dead letters, so it must not prevent them.
	return err == nil && arrival.Partitions == 0 && !box.In.Less(arrival.At)
}
