// SPDX-License-Identifier: MIT

// Appending an actor's saved messages to a stream, exactly once.
//
// Each append names the offset of the sender's previous message. The stream
// refuses it if the sender's last message is another one, as after a lost
// response or a crash. The sender then looks up its last message, and skips
// those that are already stored (M2). That lookup fails for messages that the
// stream has purged, so a message older than the last purge is dead-lettered as
// in doubt (M8).

package mq

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"sync"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/postman"
)

// maxConflicts limits how often one call looks up the sender's last message
// after a conflict. Conflicts can repeat while two activations of the sender
// are appending.
const maxConflicts = 5

// The limits of concurrent calls of Carry on a node. With more, requests wait
// at the server until they time out, and their retries overload it further. A
// single server has a lower limit, because it syncs each message separately.
// The partitions share the servers, so each gets an equal part of the limit.
const (
	maxSenders      = 256
	maxSendersAlone = 32
)

// awaitSender takes a token of s.senders.
func (s *stream) awaitSender(ctx context.Context) error {
	s.waiting.Add(1)
	defer s.waiting.Add(-1)
	select {
	case s.senders <- struct{}{}:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("%w: %w", ErrNotReady, ctx.Err())
	}
}

// Carry implements troupe.Carrier.
func (q *Queue) Carry(ctx context.Context, from troupe.Ref, last troupe.Mark, messages []troupe.Letter) (number uint64, at troupe.Mark, err error) {
	q.hasSenders.Store(true)
	raises, err := q.likelyRaises(ctx)
	if err == nil && raises.isUnderWay() {
		err = errRaiseUnderWay
	}
	if err != nil {
		return 0, last, err
	}
	stored := 0
	at = last
	if len(raises) == 0 {
		a := appending{q: q, part: mainStream, at: last, messages: messages}
		err = a.carry(ctx, from)
		stored, number, at = len(messages)-len(a.messages), a.last.Number, a.at
	} else {
		stored, err = q.carryToPartitions(ctx, raises, from, messages)
		if stored > 0 {
			number = messages[stored-1].Number
		}
	}
	if stored == 0 {
		return 0, last, err
	}
	if stale := checkRaises(ctx, q.currentRaises, len(raises)); stale != nil { // the messages may lie beyond an end (M12)
		return 0, last, stale
	}
	q.cfg.Metrics.Sent(stored, time.Since(time.UnixMicro(messages[0].At)))
	return number, at, err
}

// sendFailed reports why a message was not stored, and returns the error for its sender.
func (q *Queue) sendFailed(ctx context.Context, s *stream, err error) error {
	if errors.Is(err, errEra) || errors.Is(err, jetstream.ErrStreamNotFound) || errors.Is(err, jetstream.ErrNoStreamResponse) {
		q.lost(s)
	}
	switch {
	case ctx.Err() != nil, errors.Is(err, errNoDeadLetter):
	case noRoom(err):
		q.problems.report(faultFull, err)
	default:
		q.problems.report(faultSend, err)
	}
	return fmt.Errorf("%w: %w", ErrNotReady, err)
}

// sender is an actor's address, and its address before its kind was renamed, or "".
type sender struct{ address, former string }

func (s *stream) senderFor(from troupe.Ref) sender {
	is := sender{address: senderAddress(from)}
	if _, former := s.kindNames(from.Kind); former != from.Kind {
		from.Kind = former
		is.former = senderAddress(from)
	}
	return is
}

// appending is the part of one call of Carry that goes to one stream.
type appending struct {
	sender
	q          *Queue
	part       partition
	s          *stream
	raiseCount int // how many raises there were when the stream was chosen
	messages   []troupe.Letter
	last       stamp       // the last message that is known to be stored
	at         troupe.Mark // its offset
	// forgotten is the time up to which the stream has purged messages. absent
	// is when messages[0] was last known not to be stored. Both are microseconds
	// since 1970.
	forgotten, absent int64
}

// carry stores the messages in a stream, and waits for their backup.
func (a *appending) carry(ctx context.Context, from troupe.Ref) error {
	all := a.messages
	err := a.store(ctx, from)
	if len(a.messages) == len(all) {
		return err
	}
	if unsaved := a.s.awaitBackup(ctx, a.at.Seq); unsaved != nil { // the next call finds the messages in the stream
		a.messages = all
		return unsaved
	}
	return err
}

func (a *appending) store(ctx context.Context, from troupe.Ref) (err error) {
	if a.s, err = a.q.openForSenders(ctx, a.part); err != nil {
		return err
	}
	if err := a.s.awaitSender(ctx); err != nil {
		return err
	}
	defer func() { <-a.s.senders }()
	a.sender = a.s.senderFor(from)
	if a.at.Era != a.s.era && a.at.Era != 0 {
		a.at.Seq = 0 // the sender's offset refers to a stream that was lost
	}
	if a.raiseCount > 0 {
		a.resume()
		defer a.remember()
	}
	if len(a.messages) == 0 {
		return nil
	}
	err = a.run(ctx, time.Now().Add(-a.q.cfg.Keep/2).UnixMicro())
	if err != nil && !errors.Is(err, ErrNotReady) {
		err = a.q.sendFailed(ctx, a.s, err)
	}
	return err
}

// run stores the messages. Those sent before the time old may already have been
// stored and purged (M8).
func (a *appending) run(ctx context.Context, old int64) (err error) {
	if a.messages[0].At < old {
		_, forgotten, err := a.s.state(ctx)
		if err != nil {
			return err
		}
		a.forgotten, a.absent = max(a.forgotten, forgotten), a.q.refused.absent(chain{a.address, a.s.part}, &a.messages[0])
	}
	if a.former != "" && a.at.Seq == 0 { // no conflict would reveal a message under the former name
		if err := a.skipStored(ctx); err != nil {
			return err
		}
	}
	for conflicts := 0; len(a.messages) > 0 && err == nil; {
		if err := checkRaises(ctx, a.q.likelyRaises, a.raiseCount); err != nil {
			return err
		}
		l := &a.messages[0]
		if invalid := a.s.checkMessage(l.To, l.Method, len(l.Args)); invalid != nil { // an older version has accepted it
			err = a.addDeadLetter(ctx, deadLetter{why: fmt.Sprintf("%v; for %.60q", invalid, l.Method)})
			continue
		}
		if a.mayBeForgotten(l) {
			err = a.examine(ctx, l)
			continue
		}
		var n int
		var seq uint64
		switch n, seq, err = a.next(ctx); {
		case err == nil:
			a.stored(n, seq)
		case errors.Is(err, errBehind) && conflicts < maxConflicts:
			conflicts++
			err = a.skipStored(ctx)
		case noRoom(err):
			a.noteAbsent(ctx)
		}
	}
	return err
}

// mayBeForgotten reports whether a message may have been stored and purged. It
// is false for events, which may be delivered twice.
func (a *appending) mayBeForgotten(l *troupe.Letter) bool {
	return inDoubtAfterPurge(l.At, a.absent, a.forgotten) && !l.To.IsZero()
}

// noteAbsent records that the messages are not stored, so that they are not in doubt however long the
// stream stays full.
func (a *appending) noteAbsent(ctx context.Context) {
	now := time.Now()
	if a.skipStored(ctx) == nil && len(a.messages) > 0 && !a.mayBeForgotten(&a.messages[0]) {
		a.q.refused.add(chain{a.address, a.s.part}, &a.messages[0], now)
	}
}

// next stores as many of the first messages as one request allows. It returns
// their number, and the sequence number of the last.
func (a *appending) next(ctx context.Context) (n int, seq uint64, err error) {
	for n < len(a.messages) && !a.mayBeForgotten(&a.messages[n]) {
		if l := &a.messages[n]; n > 0 && a.s.checkMessage(l.To, l.Method, len(l.Args)) != nil {
			break
		}
		n++
	}
	if n > 1 && a.s.together {
		seq, err = a.s.appendAll(ctx, a.address, a.messages[:n], a.at.Seq)
		if err == nil || !isNoBatch(err) {
			return n, seq, err
		}
	}
	seq, err = a.s.append(ctx, a.address, &a.messages[0], a.at.Seq)
	return 1, seq, err
}

// stored records that the first n messages are stored, and that the sender's
// last message is at seq.
func (a *appending) stored(n int, seq uint64) {
	if n > 0 {
		a.last = stamp{a.messages[n-1].Number, a.messages[n-1].At}
		a.messages = a.messages[n:]
	}
	a.at = troupe.Mark{Era: a.s.era, Seq: seq}
}

// skipStored looks up the sender's last message in the stream, and skips the
// messages that are already stored.
func (a *appending) skipStored(ctx context.Context) error {
	last, seq, err := a.s.last(ctx, a.address, a.at.Seq)
	if err == nil && last.Number == 0 && a.former != "" {
		last, _, err = a.s.last(ctx, a.former, a.at.Seq)
	}
	if err != nil {
		return err
	}
	n := 0
	if last.Number != 0 {
		n = postman.Arrived(a.messages, last)
	}
	a.stored(n, seq)
	if n > 0 {
		a.last = stamp{last.Number, last.At} // may be beyond a.messages, if a successor has sent more
	} else if a.raiseCount > 0 {
		a.last = stamp{} // a.at is no longer its position, see remember
	}
	return nil
}

// examine handles a message that is older than the last purge. If the stream
// does not show that it was stored, its fate is unknown, and it is
// dead-lettered (M8).
func (a *appending) examine(ctx context.Context, l *troupe.Letter) error {
	left := len(a.messages)
	if err := a.skipStored(ctx); err != nil || len(a.messages) < left {
		return err
	}
	return a.addDeadLetter(ctx, deadLetter{
		to: l.To, method: l.Method, why: "in doubt: it has waited for its sender longer than the queue remembers, and may have arrived",
	})
}

// addDeadLetter dead-letters the first message instead of storing it.
func (a *appending) addDeadLetter(ctx context.Context, d deadLetter) error {
	l := &a.messages[0]
	d.args, d.from, d.id = l.Args, a.address, fmt.Sprint(a.address, " ", l.Number, " ", l.At)
	if err := a.q.addDeadLetter(ctx, a.s, d); err != nil {
		return err
	}
	a.q.log.Warn("troupe: durable message dead-lettered", "to", d.to, "method", d.method, "from", d.from, "why", d.why)
	a.stored(1, a.at.Seq)
	return nil
}

// refusals remembers the senders that a full stream has refused. Any goroutine may call its methods.
type refusals struct {
	mu       sync.Mutex
	bySender map[chain]refusal
}

// refusal records that a message, and so every later message of its sender, was
// not in the stream at the time when.
type refusal struct {
	number uint64
	at     int64
	when   time.Time
}

func (r *refusals) add(sender chain, l *troupe.Letter, when time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.bySender == nil {
		r.bySender = make(map[chain]refusal)
	}
	r.bySender[sender] = refusal{l.Number, l.At, when}
}

// absent returns when l was last known not to be stored, in microseconds since 1970, or 0.
func (r *refusals) absent(sender chain, l *troupe.Letter) int64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	if known, ok := r.bySender[sender]; ok && known.number <= l.Number && known.at <= l.At {
		return known.when.UnixMicro()
	}
	return 0
}

// expire forgets the refusals before a time.
func (r *refusals) expire(before time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	maps.DeleteFunc(r.bySender, func(_ chain, known refusal) bool { return known.when.Before(before) })
}
