// SPDX-License-Identifier: MIT

// Delivery: reads the main stream in order and gives each message to the delivery worker.

package mq

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/memlimit"
	"github.com/troupe-go/troupe/internal/postman"
)

// delivery is the reader's work on one stream, until that is lost or the connection is replaced.
type delivery struct {
	r       *reading
	s       *stream
	worker  *postman.Postman
	began   time.Time
	pending pending
	// dead has the messages that an earlier reader dead-lettered. Constant.
	dead map[uint64]deadRef
	// doubtUntil is the stream's metaDoubt. Constant.
	doubtUntil int64
	// indexed is closed when pending has the messages that an earlier reader set aside.
	indexed chan struct{}
	// head is the last message that is either done or in pending.
	head atomic.Uint64
	// seen is head, or a later internal message.
	seen atomic.Uint64
	// readUntil is a time up to which all stored messages have been read, in nanoseconds since 1970.
	readUntil atomic.Int64
	// decided is the sequence number up to which awaitEnd has nothing to wait for. Only read uses it.
	decided uint64
	// parked is the parked stream, once a message is parked.
	parked atomic.Pointer[jetstream.Stream]
}

// offsets says which messages were pending when a reader saved its state.
type offsets struct {
	floor uint64
	late  map[troupe.Ref]uint64 // the first pending message of each receiver that was set aside
	first uint64                // no message before it was pending
}

func (s *stream) offsetsOf(data *ReaderData) offsets {
	o := offsets{floor: data.Floor, late: make(map[troupe.Ref]uint64, len(data.Late)), first: data.Floor + 1}
	for _, place := range data.Late {
		place.To.Kind, _ = s.kindNames(place.To.Kind)
		lower(o.late, place.To, place.Next)
		o.first = min(o.first, place.Next)
	}
	return o
}

func lower(m map[troupe.Ref]uint64, to troupe.Ref, seq uint64) {
	if old, ok := m[to]; !ok || seq < old {
		m[to] = seq
	}
}

func (o *offsets) isPending(l *postman.Letter) bool {
	next, late := o.late[l.To]
	delayed := late && l.At.Seq >= next
	return l.At.Seq > o.floor || delayed
}

// newDelivery resumes at a reader's saved state. The caller closes the worker.
func (r *reading) newDelivery(s *stream, data *ReaderData, saved offsets) (*delivery, error) {
	d := &delivery{r: r, s: s, began: time.Now(), indexed: make(chan struct{})}
	state, _, err := s.state(r.ctx)
	if err != nil {
		return nil, err
	}
	if d.dead, err = s.deadSince(r.ctx, data); err != nil {
		return nil, err
	}
	if err := d.addRetried(r.ctx, data); err != nil {
		return nil, err
	}
	if d.doubtUntil, err = s.doubtUntil(r.ctx); err != nil {
		return nil, err
	}
	late := maps.Clone(saved.late)
	if saved.first < state.FirstSeq {
		err := s.scanParked(r.ctx, true, func(m *record) error {
			if l := s.messageOf(m); m.Seq < state.FirstSeq && saved.isPending(&l) {
				d.pending.add(l.To, location{m.Seq, m.parked})
				lower(late, l.To, m.Seq)
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	places := make([]postman.Place, 0, len(late))
	for to, next := range late {
		places = append(places, postman.Place{To: to, Next: next})
	}
	d.head.Store(max(saved.floor, max(state.FirstSeq, 1)-1))
	d.seen.Store(d.head.Load())
	q := r.q
	wakeups, _ := troupe.Service[memlimit.Wakeups[troupe.Ref]](q.node)
	d.worker = postman.New(postman.Config{
		HandOver: func(ctx context.Context, to troupe.Ref, messages []troupe.Arrival) (troupe.Taken, error) {
			if r.earlier.Load().holds(to) {
				return troupe.Taken{}, errHeld
			}
			return troupe.DeliverLetters(ctx, q.node, to, messages)
		},
		Wakeups: wakeups, Fetch: d.fetch, Bury: d.addDeadLetter, Taken: d.taken, Logger: q.log,
		Rejected: func(seq uint64) { d.pending.done(troupe.Ref{}, seq) },
		Tries:    q.cfg.Tries, RetryMin: 100 * time.Millisecond, RetryMax: 5 * time.Minute, GiveUp: q.cfg.GiveUp,
	}, s.era, d.head.Load(), places)
	return d, nil
}

// addRetried adds the messages to d.dead whose dead letters were retried, and so deleted, after a reader saved data.
func (d *delivery) addRetried(ctx context.Context, data *ReaderData) error {
	main, err := d.r.q.open(ctx)
	if err != nil {
		return err
	}
	from := uint64(0)
	if d.s.part == mainStream {
		from = data.Read + 1
	}
	for {
		m, err := main.nextIn(ctx, main.messages, main.name+"."+retrySender+".>", from)
		if m == nil {
			return err
		}
		switch r := recordOf(m); {
		case r.RetryOf != 0 && d.s.part == mainStream:
			d.dead[r.RetryOf] = deadRef{}
		case r.RetryFrom.Partition == d.s.part && r.RetryFrom.Era == d.s.era:
			d.dead[r.RetryFrom.Seq] = deadRef{}
		}
		from = m.Sequence + 1
	}
}

// index adds the messages of the main stream that an earlier reader set aside to pending. Other
// receivers do not wait for it. It reports false if ctx has ended first.
func (d *delivery) index(ctx context.Context, saved offsets) bool {
	for {
		err := d.s.scan(ctx, d.s.messages, jetstream.ConsumerConfig{OptStartSeq: saved.first, HeadersOnly: true}, saved.floor, func(m *jetstream.RawStreamMsg) error {
			if classOf(m.Subject) != classMessage {
				return nil
			}
			if l := d.s.messageOf(recordOf(m)); saved.isPending(&l) {
				d.pending.add(l.To, location{seq: m.Sequence})
			}
			return nil
		})
		if err == nil {
			close(d.indexed)
			return true
		}
		if !sleep(ctx, nil, readLater) {
			return false
		}
		d.r.q.problems.report(faultRead.in(d.s.part), err)
	}
}

// idleAfter is how long no message may come before the reader compares its offset with the stream's
// end. idleMax bounds the wait for a message that is known to exist.
const (
	idleAfter = time.Second
	idleMax   = 10 * time.Second
)

// errStalled: the stream has messages that the cursor does not get.
var errStalled = errors.New("the server does not deliver stored messages")

// read follows the stream from *next until an error occurs. If a stored message
// does not arrive within *wait, read doubles *wait for the next call, because
// the server may only be slow.
func (d *delivery) read(ctx context.Context, next *uint64, wait *time.Duration) error {
	cur, err := d.s.openCursor(ctx, d.s.messages, jetstream.ConsumerConfig{OptStartSeq: *next})
	if err != nil {
		return err
	}
	defer cur.close()
	d.r.q.problems.set(faultRead.in(d.s.part), nil)
	for {
		m, err := cur.next(*wait)
		if errors.Is(err, nats.ErrTimeout) {
			m, err = d.s.nextIn(ctx, d.s.messages, ">", *next)
			if m != nil {
				// It may have been stored just now.
				m, err = cur.next(*wait / 2)
				if errors.Is(err, nats.ErrTimeout) {
					*wait = min(2**wait, idleMax)
					return errStalled
				}
			}
		}
		if err != nil {
			return err
		}
		if m == nil {
			d.readUntil.Store(time.Now().UnixNano())
		}
		if m == nil || m.Sequence < *next {
			continue
		}
		if err := d.accept(ctx, m); err != nil {
			return err
		}
		d.readUntil.Store(m.Time.UnixNano())
		d.seen.Store(m.Sequence)
		*next, *wait = m.Sequence+1, idleAfter
	}
}

// isUpToDate reports whether only recent messages are unread. d may be nil.
func (d *delivery) isUpToDate() bool {
	return d != nil && time.Since(time.Unix(0, d.readUntil.Load())) <= redeliveryTime
}

// accept takes over the next message of the stream.
func (d *delivery) accept(ctx context.Context, m *jetstream.RawStreamMsg) error {
	class := classOf(m.Subject)
	if class == classInternal && string(m.Data) != endData {
		return nil // advancing the offset would cause another witness message; see restored.go
	}
	if err := d.s.awaitBackup(ctx, m.Sequence); err != nil {
		return err
	}
	switch class {
	case classInternal, classEvent:
		d.worker.Skip(m.Sequence)
	case classMessage:
		r := recordOf(m)
		if err := d.awaitEnd(ctx, r); err != nil {
			return err
		}
		if r.Number == 0 {
			d.r.q.hasPrograms.Store(true)
		} else if err := d.r.extendHorizon(ctx, r); err != nil {
			return err
		}
		l := d.messageOf(r)
		if l.Skip && l.Invalid != "" {
			d.worker.Skip(m.Sequence)
			break
		}
		d.pending.add(l.To, location{seq: m.Sequence})
		if err := d.worker.Add(ctx, l); err != nil {
			return err
		}
	}
	d.head.Store(m.Sequence)
	d.r.saw(m.Sequence, m.Time)
	return nil
}

// awaitEnd returns when it is known whether a message lies beyond the stream's end (M12).
func (d *delivery) awaitEnd(ctx context.Context, r *record) error {
	for r.Number != 0 && r.Seq > d.decided {
		stored := r.Seq
		if d.r.q.view.isSlow() { // one query then decides all messages that were stored before it
			state, _, err := d.s.state(ctx)
			if err != nil {
				return err
			}
			stored = max(stored, state.LastSeq)
		}
		raises, err := d.r.q.currentRaises(ctx)
		if err != nil {
			return err
		}
		switch raise, end := raises.endOf(d.s.part); {
		case raise == nil || raise.isComplete() || d.s.era < end.Era:
			d.decided = stored
		case d.s.era == end.Era && r.Seq <= end.Seq:
			d.decided = end.Seq
		case !sleep(ctx, nil, readAgain):
			return ctx.Err()
		}
	}
	return nil
}

// fetch implements postman.Config.
func (d *delivery) fetch(ctx context.Context, to troupe.Ref, from, last uint64, limit int) ([]postman.Letter, error) {
	select {
	case <-d.indexed:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	d.pending.done(to, max(from, 1)-1)
	var found []postman.Letter
	size := 0
	for _, at := range d.pending.first(to, last, limit) {
		r, err := d.load(ctx, at)
		if len(found) > 0 && (r == nil || size > postman.MaxBytes) {
			break // return the messages found so far
		}
		if err != nil {
			return nil, err
		}
		if r == nil {
			return nil, d.missing(ctx, to, at)
		}
		l := d.messageOf(r)
		l.To, size = to, size+len(r.Data)
		found = append(found, l)
	}
	return found, nil
}

// streamOf returns the stream that has a pending message, and its sequence number there.
func (d *delivery) streamOf(ctx context.Context, at location) (jetstream.Stream, uint64, error) {
	if at.parked == 0 {
		return d.s.messages, at.seq, nil
	}
	if parked := d.parked.Load(); parked != nil {
		return *parked, at.parked, nil
	}
	parked, err := d.s.auxiliary(ctx, parkedSuffix, true)
	if err == nil {
		d.parked.Store(&parked)
	}
	return parked, at.parked, err
}

// load reads a pending message, nil if the server does not have it.
func (d *delivery) load(ctx context.Context, at location) (*record, error) {
	in, seq, err := d.streamOf(ctx, at)
	if err != nil {
		return nil, err
	}
	m, err := d.s.get(ctx, in, seq)
	switch {
	case m == nil:
		return nil, err
	case at.parked != 0:
		return d.s.unpark(m), nil
	}
	return recordOf(m), nil
}

// errMissing: a pending message is not where it was.
var errMissing = errors.New("the message is not in its stream")

// missing handles a pending message that was not found, and returns an error for the next attempt.
// Usually it was parked just now, or the server lags. If it was deleted by hand, it is reported and
// forgotten, so that its receiver does not wait forever.
func (d *delivery) missing(ctx context.Context, to troupe.Ref, at location) error {
	in, seq, err := d.streamOf(ctx, at)
	if err == nil {
		err = d.s.confirmMissing(ctx, in, seq)
	}
	if now, _ := d.pending.find(to, at.seq); err == nil && now == at {
		d.pending.done(to, at.seq)
		lost := faultDropped
		lost.remedy = "do not delete messages from the queue's streams"
		d.r.q.problems.report(lost, fmt.Errorf("message %d for %v: %w", at.seq, to, errMissing))
	}
	return errors.Join(errMissing, err)
}

// taken implements postman.Config.
func (d *delivery) taken(messages []postman.Letter) {
	last := &messages[len(messages)-1]
	d.pending.done(last.To, last.At.Seq)
	d.r.q.cfg.Metrics.Taken(len(messages), time.Since(messages[0].Stored))
}

// addDeadLetter is postman.Config.Bury.
func (d *delivery) addDeadLetter(ctx context.Context, l postman.Letter, why string, tries int) error {
	if l.Invalid != "" {
		return d.reject(ctx, &l)
	}
	if why == errHeld.Error() { // Config.GiveUp is for receivers that were tried
		return errHeld
	}
	err := d.r.q.addDeadLetter(ctx, d.s, deadLetterOf(&l, why, tries))
	if err != nil {
		return err
	}
	if d.s.backup == nil {
		d.r.deadReceivers.add(l.To)
	}
	d.pending.done(l.To, l.At.Seq)
	return nil
}

// reject dead-letters an invalid message, or drops it if there is no room: it cannot be retried, and a
// flood must not take the room of other dead letters.
func (d *delivery) reject(ctx context.Context, l *postman.Letter) error {
	err := d.s.reserveDead(ctx, len(l.Args), invalidShare)
	if err == nil {
		err = d.r.q.addDeadLetter(ctx, d.s, deadLetterOf(l, l.Invalid, 0))
	}
	if errors.Is(err, errDeadShare) || noRoom(err) {
		d.drop(l)
		return nil
	}
	return err
}

func (d *delivery) drop(l *postman.Letter) {
	d.r.q.problems.report(faultDropped, fmt.Errorf("invalid messages arrive faster than they can be kept as dead letters; one from %.200s: %s", l.From, l.Invalid))
}
