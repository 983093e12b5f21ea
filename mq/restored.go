// SPDX-License-Identifier: MIT

package mq

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

// Detection of a database that was restored from a backup, and so is older than
// the stream (M10).
//
// The stream then has messages that their senders have no record of, and has
// purged messages that their receivers have not processed. To detect that, the
// reader copies its saved offset from the database into the stream. That copy
// is called the witness. If the offset in the database is smaller than the
// witness, senders wait until the reader has repaired the queue; see repair.go.
// unread.go covers the messages beyond the witness.

// witnessSubject is the subject suffix of the witness. Its data is an era and a
// sequence number.
const witnessSubject = "." + kindName + ".0.read"

// barrierSubject is the subject suffix of barriers, which are messages without
// a receiver.
const barrierSubject = "." + kindName + ".0.here"

// endData is the data of a barrier that a raise, a repair or a purge has stored. It moves the reader's offset, and so
// the witness: the stream may get no further message that would reveal a restore to before that step.
const endData = "end"

// sentSuffix is the subject suffix of a placeholder for a sender's last
// message, which was purged.
const sentSuffix = ".troupe-sent"

// errRestored: see M10.
var errRestored = errors.New("the database is older than the queue: senders wait until the reader has repaired the queue")

// loadWitness returns the witness of the stream, or zero if it has none.
func (s *stream) loadWitness(ctx context.Context) (at troupe.Mark, err error) {
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	m, err := s.messages.GetLastMsgForSubject(ctx, s.name+witnessSubject)
	if errors.Is(err, jetstream.ErrMsgNotFound) {
		return at, nil
	}
	if err == nil {
		_, err = fmt.Sscan(string(m.Data), &at.Era, &at.Seq)
	}
	return at, err
}

// storeWitness stores a new witness.
func (s *stream) storeWitness(ctx context.Context, at troupe.Mark) error {
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	_, err := s.js.Publish(ctx, s.name+witnessSubject, fmt.Append(nil, at.Era, " ", at.Seq))
	return err
}

// catchUp is barrier for the main stream.
func (s *stream) catchUp(ctx context.Context) error { return s.barrier(ctx, s.name+barrierSubject) }

// barrier returns when the leader of the subject's stream has applied its whole log, which it must do
// to append a message. If the stream is full, that is not certain.
func (s *stream) barrier(ctx context.Context, subject string) error {
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	_, err := s.js.Publish(ctx, subject, nil)
	if isRefused(err) && !isUnavailable(err) {
		return nil
	}
	return err
}

// place returns the offset of the last message that the reader has read.
func (d *ReaderData) place() troupe.Mark { return troupe.Mark{Era: d.Era, Seq: d.Read} }

// readerInDatabase returns the saved document of a reader, which is zero if there is none.
func readerInDatabase(ctx context.Context, node *troupe.Node, p partition) (*ReaderData, error) {
	data := new(ReaderData)
	db, ok := troupe.Service[*orm.DB](node)
	if !ok {
		return data, ErrNotReady
	}
	_, err := db.Read(ctx, p.reader(), data)
	return data, err
}

// compare is for senders. It fails while the database may be older than the stream.
func (q *Queue) compare(ctx context.Context, s *stream) error {
	if err := q.awaitReader(ctx, s); err != nil {
		return err
	}
	return q.compareWitness(ctx, s) // second, because a repair sets the witness and then deletes unread messages
}

// compareFully fails while the database is older than the stream. It does not examine the messages up to copied.
func (q *Queue) compareFully(ctx context.Context, s *stream, copied troupe.Mark) error {
	if err := q.compareWitness(ctx, s); err != nil {
		return err
	}
	saved, err := readerInDatabase(ctx, q.node, s.part)
	if err != nil {
		return err
	}
	if copied.Less(saved.place()) {
		copied = saved.place()
	}
	return q.compareUnread(ctx, s, copied)
}

// compareWitness fails while the reader's saved offset is less than the witness.
func (q *Queue) compareWitness(ctx context.Context, s *stream) error {
	if err := s.catchUp(ctx); err != nil {
		return err
	}
	was, err := s.loadWitness(ctx)
	if err != nil || was == (troupe.Mark{}) {
		return err
	}
	is, err := readerInDatabase(ctx, q.node, s.part)
	switch {
	case err == nil && was == toRepair:
		err = errToRepair
	case err == nil && is.place().Less(was):
		err = errRestored
	}
	return err
}

// toRepair is a witness that forces a repair, because it is greater than every
// offset.
var toRepair = troupe.Mark{Era: math.MaxUint64}

// errToRepair: the witness is toRepair.
var errToRepair = errors.New("senders wait until all partitions are repaired after a database restore")

// compareAll fails until a check has found the database up to date with all
// partitions (M15). A sender that continued earlier would change its outbox,
// which the repair of another partition needs to determine what the sender has
// sent.
func (q *Queue) compareAll(ctx context.Context) error {
	if q.agreed.Load() {
		return nil
	}
	raises, err := q.currentRaises(ctx)
	if err != nil {
		return err
	}
	if raises.count() == 1 { // openForSenders compares the main stream
		q.agreed.Store(true)
		return nil
	}
	return q.comparing.run(ctx, func() error { return q.compareEach(ctx, raises) })
}

// compareEach is one attempt of compareAll.
func (q *Queue) compareEach(ctx context.Context, raises raiseList) error {
	if q.agreed.Load() {
		return nil
	}
	for _, p := range raises.partitions() {
		s, err := q.openPartition(ctx, p)
		if err != nil {
			return err
		}
		if err := q.compare(ctx, s); err != nil {
			q.lost(s)
			return fmt.Errorf("%w: %w", ErrNotReady, err)
		}
	}
	q.agreed.Store(true)
	return nil
}

// spreadRestore makes all streams repair themselves if the database is older than one of them (M15): the
// witness of a quiet stream may not have moved since the backup. The main reader calls it before its own
// repair, and the other readers begin after that.
func (r *reading) spreadRestore(main *stream) error {
	if r.part != mainStream {
		return nil
	}
	all := main.knownRaises().partitions()
	streams, restored := make([]*stream, len(all)), false
	for i, p := range all {
		s, err := r.q.openPartition(r.ctx, p)
		if err != nil {
			return err
		}
		switch err := r.compare(s); {
		case errors.Is(err, errRestored), errors.Is(err, errToRepair) && p == mainStream: // the latter after a crash in the loop below
			restored = true
		case err != nil && !errors.Is(err, errToRepair):
			r.q.lost(s)
			return err
		}
		streams[i] = s
	}
	for i := 0; restored && i < len(streams); i++ {
		if err := streams[i].storeWitness(r.ctx, toRepair); err != nil {
			return err
		}
	}
	r.q.noteChecked()
	return nil
}

// compare fails while the database is older than the stream. It compares the unread messages once on each node.
func (r *reading) compare(s *stream) error {
	checked := &r.q.checked[s.part]
	if !checked.Load() {
		err := r.q.compareFully(r.ctx, s, troupe.Mark{})
		if !checked.Load() { // or else the stream had no unread message, and those that were found are new
			return err
		}
	}
	return r.q.compareWitness(r.ctx, s)
}

// advanceWitness moves the witness beyond the offsets of all backups so far. It needs a running delivery.
func (d *delivery) advanceWitness(ctx context.Context) error {
	request, cancel := context.WithTimeout(ctx, d.s.timeout)
	defer cancel()
	var end uint64
	ack, err := d.s.js.Publish(request, d.s.name+barrierSubject, []byte(endData))
	switch {
	case err == nil:
		end = ack.Sequence
	case !noRoom(err):
		return err
	}
	for d.r.state().Read < end {
		if !sleep(ctx, nil, beginEvery) {
			return ctx.Err()
		}
	}
	read := d.r.state()
	if err := d.r.save(ctx); err != nil {
		return err
	}
	return d.s.storeWitness(ctx, read.place())
}

// witnessPurge precedes the removal of processed messages, which a backup with the present offset may have as pending.
// A failure must not stop the purge, and the next message moves the witness too.
func (d *delivery) witnessPurge(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, d.s.timeout)
	defer cancel()
	if err := d.advanceWitness(ctx); err != nil {
		d.r.q.log.Debug("mq: witness not advanced before a purge", "err", err)
	}
}

// witnessed is a stream that needs no repair, and the last witness that this reader has stored there.
type witnessed struct {
	stream *stream
	at     troupe.Mark
}

// witness keeps the stream's witness up to date, and returns the last one.
func (r *reading) witness(ctx context.Context, s *stream) witnessed {
	var told troupe.Mark
	for sleep(ctx, nil, noteEvery) {
		r.mu.Lock()
		now := r.data.place()
		r.mu.Unlock()
		if now == told {
			continue
		}
		saved, err := readerInDatabase(ctx, r.q.node, r.part)
		if at := saved.place(); err == nil && told.Less(at) && s.storeWitness(ctx, at) == nil { // otherwise the next iteration retries
			told = at
		}
	}
	return witnessed{s, told}
}

// lastWitnessTimeout limits how long unavailable servers delay the end of a reader.
const lastWitnessTimeout = 500 * time.Millisecond

// storeLastWitness saves the final offset of a reading that has ended, and stores it as the witness. Otherwise a restore
// would go unnoticed if all messages since the backup are from the reader's last two seconds.
func (r *reader) storeLastWitness(ctx context.Context) error {
	last, final := r.reading.lastWitness, r.doc.Data.place()
	if last.stream == nil || !last.at.Less(final) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, lastWitnessTimeout)
	defer cancel()
	if err := r.doc.Save(ctx); err != nil {
		return err
	}
	return last.stream.storeWitness(ctx, final)
}
