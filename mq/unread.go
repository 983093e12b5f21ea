// SPDX-License-Identifier: MIT

// Detection of a restore by the messages themselves (M10).
//
// The witness lags by seconds. But by M1, each message of an actor is in a committed save of its sender, so a
// message that its sender's stored outbox does not know proves a restore. The main reader compares the messages
// beyond the saved offsets once for all nodes, and their senders wait for that.

package mq

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

// headerKept marks the messages of a sender whose row stays after Doc.Delete, until the readers have saved offsets beyond them.
// Stored messages of earlier releases lack it, and then a missing outbox proves nothing.
const headerKept = "Troupe-Kept"

// firstUnread returns the first message beyond a reader's saved offset.
func (s *stream) firstUnread(saved troupe.Mark) uint64 {
	if saved.Era == s.era {
		return saved.Seq + 1
	}
	return s.begin + 1
}

// compareUnread fails with errRestored if a message after a mark is unknown to its sender. It reads each sender's outbox once.
func (q *Queue) compareUnread(ctx context.Context, s *stream, after troupe.Mark) error {
	state, _, err := s.state(ctx)        // before the outboxes are read
	if err != nil || after.Era > s.era { // reading.begin handles the files of an earlier era
		return err
	}
	db, ok := troupe.Service[*orm.DB](q.node)
	if !ok {
		return ErrNotReady
	}
	senders := newOutboxReader(db, s)
	var batch []*record
	compareBatch := func() error {
		defer func() { batch = nil }()
		return eachAtOnce(batch, func(m *record) error { return q.compareWithSender(ctx, senders, m) })
	}
	err = s.scan(ctx, s.messages, jetstream.ConsumerConfig{OptStartSeq: s.firstUnread(after), HeadersOnly: true}, state.LastSeq, func(m *jetstream.RawStreamMsg) error {
		if r := recordOf(m); r.Number != 0 && !r.IsCopy && classOf(r.Subject) != classInternal {
			batch = append(batch, r)
		}
		if len(batch) < writesAtOnce {
			return nil
		}
		return compareBatch()
	})
	if err != nil {
		return err
	}
	return compareBatch()
}

func (q *Queue) compareWithSender(ctx context.Context, senders *outboxReader, m *record) error {
	box, err := senders.outboxOf(ctx, m)
	if isUnreadable(err) {
		return nil
	}
	if err != nil {
		return err
	}
	isOlder := box.SentAt != 0 && box.SentAt < m.At
	if m.isKnownTo(box) || !m.isKept && !isOlder {
		return nil
	}
	// A partition's reader may have gone on meanwhile, and the row of a deleted sender may be gone.
	saved, err := readerInDatabase(ctx, q.node, senders.s.part)
	if err != nil || m.Seq < senders.s.firstUnread(saved.place()) {
		return err
	}
	return errRestored
}

// isUnreadable reports whether this version cannot decode a document.
func isUnreadable(err error) bool {
	return errors.Is(err, orm.ErrData) || errors.Is(err, orm.ErrNewer) || errors.Is(err, orm.ErrUpgrade)
}

// errUnchecked is the error of awaitReader.
var errUnchecked = errors.New("senders wait until the reader has compared the queue with the database")

// awaitReader returns when the main reader has compared the unread messages, or if the stream has none.
func (q *Queue) awaitReader(ctx context.Context, s *stream) error {
	checked := &q.checked[s.part]
	if checked.Load() {
		return nil
	}
	if err := s.catchUp(ctx); err != nil { // a new leader may lack the last messages
		return err
	}
	needed, err := q.needsReader(ctx, s)
	if err != nil {
		return err
	}
	if !needed {
		checked.Store(true)
	}
	ctx, cancel := context.WithTimeout(ctx, askTime)
	defer cancel()
	for !checked.Load() {
		response, err := troupe.Invoke(ctx, troupe.HandleOf(q.node, mainStream.reader()), backlogMethod, backlogQuery{})
		cannotAsk := errors.Is(err, troupe.ErrAccess) // a gateway-only node
		switch {
		case response.Complete, cannotAsk:
			q.noteChecked()
		case !sleep(ctx, nil, beginEvery):
			return errors.Join(errUnchecked, err)
		}
	}
	return nil
}

func (q *Queue) noteChecked() {
	for p := range q.checked {
		q.checked[p].Store(true)
	}
}

// needsReader reports whether the stream has unread messages of actors, is new, or has replaced a lost one.
func (q *Queue) needsReader(ctx context.Context, s *stream) (bool, error) {
	saved, err := readerInDatabase(ctx, q.node, s.part)
	isNewQueue := s.part == mainStream && saved.Era == 0 // a backup of this moment could not tell that its files are lost
	if err != nil || isNewQueue || s.replacesLost(saved) {
		return true, err
	}
	for _, class := range []string{"to", "event"} {
		m, err := s.nextIn(ctx, s.messages, s.name+".*.*."+class+".>", s.firstUnread(saved.place()))
		if err != nil || m != nil {
			return true, err
		}
	}
	return false, nil
}

// outboxReader reads stored outboxes, each once. Any goroutine may call its methods.
type outboxReader struct {
	db *orm.DB
	s  *stream

	mu    sync.Mutex
	reads map[troupe.Ref]func() (*orm.Outbox, error)
}

func newOutboxReader(db *orm.DB, s *stream) *outboxReader {
	return &outboxReader{db: db, s: s, reads: make(map[troupe.Ref]func() (*orm.Outbox, error))}
}

// outboxOf returns the outbox of a message's sender, which is empty if that is no actor.
func (o *outboxReader) outboxOf(ctx context.Context, m *record) (*orm.Outbox, error) {
	sender, invalid := senderOf(m.Subject)
	if m.Number == 0 || invalid != nil {
		return &orm.Outbox{}, nil //nolint:nilerr // the sender is no actor
	}
	sender.Kind, _ = o.s.kindNames(sender.Kind)
	return o.outbox(ctx, sender)
}

// outbox returns an actor's outbox, which is empty if it has none.
func (o *outboxReader) outbox(ctx context.Context, of troupe.Ref) (*orm.Outbox, error) {
	o.mu.Lock()
	read := o.reads[of]
	if read == nil {
		read = sync.OnceValues(func() (*orm.Outbox, error) { return o.read(ctx, of) })
		o.reads[of] = read
	}
	o.mu.Unlock()
	return read()
}

func (o *outboxReader) read(ctx context.Context, of troupe.Ref) (*orm.Outbox, error) {
	ctx, cancel := context.WithTimeout(ctx, backupTimeout)
	defer cancel()
	box, _, err := o.db.StoredOutbox(ctx, of)
	if err != nil && !errors.Is(err, orm.ErrKey) {
		return nil, err
	}
	for i := range box.Out {
		box.Out[i].Args, box.Out[i].Proto.Forms = nil, "" // the map may get many outboxes
	}
	return &box, nil
}

// isKnownTo reports whether an outbox has sent the message. No message may have left the outbox since
// it was restored.
func (r *record) isKnownTo(box *orm.Outbox) bool {
	if r.Number == 0 || r.Number > box.Sent || r.At > box.SentAt {
		return false
	}
	for i := range box.Out {
		if box.Out[i].Number == r.Number {
			return box.Out[i].At == r.At
		}
	}
	return true
}

// waitsIn reports whether an outbox still has the message, and so sends it again.
func (r *record) waitsIn(box *orm.Outbox) bool {
	return r.Number != 0 && slices.ContainsFunc(box.Out, func(l troupe.Letter) bool { return l.Number == r.Number && l.At == r.At })
}
