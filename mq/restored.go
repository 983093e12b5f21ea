// SPDX-License-Identifier: MIT

package mq

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

// A database that was restored from a backup is older than the stream (M10). The stream then has
// letters that their senders have not sent: taken in, they would double what is in them, because
// their senders have it, too. So the stream keeps how far the reader had come as the database
// knew. When the database knows less, senders wait until the reader has asked for each letter
// behind its place whether the documents of its sender know it, and has buried the others.

// witnessSubject ends the subject of the message that says how far the database knew of the
// reader: an era and a number.
const witnessSubject = "." + kindName + ".0.read"

// barrierSubject ends the subject of messages that say nothing.
const barrierSubject = "." + kindName + ".0.here"

// errRestored: see M10.
var errRestored = errors.New("the database is older than the queue: senders wait until what they do not know is a dead letter")

// witnessed returns how far the database once knew of the reader.
func (s *stream) witnessed(ctx context.Context) (at troupe.Mark, err error) {
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	m, err := s.letters.GetLastMsgForSubject(ctx, s.name+witnessSubject)
	if errors.Is(err, jetstream.ErrMsgNotFound) {
		return at, nil
	}
	if err == nil {
		_, err = fmt.Sscan(string(m.Data), &at.Era, &at.Seq)
	}
	return at, err
}

// testify is the reverse of witnessed.
func (s *stream) testify(ctx context.Context, at troupe.Mark) error {
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	_, err := s.js.Publish(ctx, s.name+witnessSubject, fmt.Append(nil, at.Era, " ", at.Seq))
	return err
}

// catchUp returns when the server that answers has all that the stream had: it has to, to add something. A
// full stream adds nothing, and then it is not certain.
func (s *stream) catchUp(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	_, err := s.js.Publish(ctx, s.name+barrierSubject, nil)
	var refused *jetstream.APIError
	if errors.As(err, &refused) {
		return nil
	}
	return err
}

// place returns how far the reader had come.
func (d *ReaderData) place() troupe.Mark { return troupe.Mark{Era: d.Era, Seq: d.Read} }

// readerInDatabase returns how far the database knows of the reader.
func readerInDatabase(ctx context.Context, node *troupe.Node) (at troupe.Mark, err error) {
	db, ok := troupe.Service[*orm.DB](node)
	if !ok {
		return at, ErrNotReady
	}
	page, err := orm.Find[ReaderData](ctx, db)
	for i := range page.Items {
		at = page.Items[i].Data.place()
	}
	return at, err
}

// compare fails while the database is older than the stream.
func (q *Queue) compare(ctx context.Context, s *stream) error {
	if err := s.catchUp(ctx); err != nil {
		return err
	}
	was, err := s.witnessed(ctx)
	if err != nil || was == (troupe.Mark{}) {
		return err
	}
	is, err := readerInDatabase(ctx, q.node)
	if err == nil && is.Less(was) {
		err = errRestored
	}
	return err
}

// witness keeps the stream's witness up to date.
func (r *reading) witness(ctx context.Context, s *stream) {
	var told troupe.Mark
	for sleep(ctx, nil, noteEvery) {
		r.mu.Lock()
		now := r.data.place()
		r.mu.Unlock()
		if now == told {
			continue
		}
		at, err := readerInDatabase(ctx, r.q.node)
		if err == nil && told.Less(at) && s.testify(ctx, at) == nil { // else again later
			told = at
		}
	}
}

// sent is a letter of the stream without its content.
type sent struct {
	seq    uint64
	sender troupe.Ref
	number uint64 // 0: its sender is no actor
	at     int64
}

// known reports whether its sender has sent a letter, as far as its documents know. No letter may have
// left since they were restored.
func (l *sent) known(box *orm.Outbox) bool {
	if l.number == 0 || l.number > box.Sent || l.at > box.SentAt {
		return false
	}
	for i := range box.Out {
		if box.Out[i].Number == l.number {
			return box.Out[i].At == l.at
		}
	}
	return true
}

// examine buries the letters that their senders do not know, if the database is older than the
// stream (M10). It may be ended and repeated at any time.
func (r *reading) examine(s *stream) error {
	r.mu.Lock()
	data := r.data
	r.mu.Unlock()
	if err := s.catchUp(r.ctx); err != nil {
		return err
	}
	was, err := s.witnessed(r.ctx)
	if err != nil || !data.place().Less(was) {
		return err
	}
	db, ok := troupe.Service[*orm.DB](r.q.node)
	if !ok {
		return ErrNotReady
	}
	letters, err := s.list(r.ctx, data.Floor+1)
	if err != nil {
		return err
	}
	boxes := make(map[troupe.Ref]*orm.Outbox)
	var unknown []uint64
	for i := range letters {
		l := &letters[i]
		box := boxes[l.sender]
		if box == nil && l.number != 0 {
			b, _, err := db.StoredOutbox(r.ctx, l.sender)
			if err != nil {
				return err
			}
			box = &b
			boxes[l.sender] = box
		}
		if l.number == 0 || !l.known(box) {
			unknown = append(unknown, l.seq)
		}
	}
	r.q.log.Error("mq: the database was restored to an earlier state: letters that their senders do not know become dead ones", "letters", len(unknown), "known", len(letters)-len(unknown))
	if err := r.buryUnknown(s, unknown); err != nil {
		return err
	}
	return s.testify(r.ctx, data.place())
}

// buryAtOnce is how many letters are buried at the same time.
const buryAtOnce = 64

// buryUnknown makes letters of the stream dead ones.
func (r *reading) buryUnknown(s *stream, list []uint64) error {
	const why = "in doubt: the documents of its sender do not know it, since the database was restored to an earlier state"
	bury := func(seq uint64) error {
		ctx, cancel := context.WithTimeout(r.ctx, 3*s.timeout)
		defer cancel()
		m, err := s.letters.GetMsg(ctx, seq)
		if errors.Is(err, jetstream.ErrMsgNotFound) {
			return nil // it was buried before
		}
		if err != nil {
			return err
		}
		l, _ := s.letterOf(m.Subject, m.Header, m.Sequence, m.Time, m.Data) // a bad one is buried as it is
		if err := r.giveUp(s)(ctx, l, why, 0); err != nil {
			return err
		}
		return s.letters.DeleteMsg(ctx, seq)
	}
	for len(list) > 0 {
		n := min(len(list), buryAtOnce)
		errs := make([]error, n)
		var all sync.WaitGroup
		for i, seq := range list[:n] {
			all.Go(func() { errs[i] = bury(seq) })
		}
		all.Wait()
		if err := errors.Join(errs...); err != nil {
			return err
		}
		list = list[n:]
	}
	return nil
}

// list returns the letters from a place on.
func (s *stream) list(ctx context.Context, from uint64) ([]sent, error) {
	subject := s.name + ".*.*.to.>"
	if m, err := s.next(ctx, subject, from); m == nil || err != nil {
		return nil, err
	}
	consumer, err := s.letters.OrderedConsumer(ctx, jetstream.OrderedConsumerConfig{
		FilterSubjects: []string{subject}, DeliverPolicy: jetstream.DeliverByStartSequencePolicy, OptStartSeq: from, HeadersOnly: true,
	})
	if err != nil {
		return nil, err
	}
	messages, err := consumer.Messages()
	if err != nil {
		return nil, err
	}
	defer messages.Stop()
	defer context.AfterFunc(ctx, messages.Stop)()
	var all []sent
	for {
		m, err := messages.Next(jetstream.NextMaxWait(idleMax))
		if err != nil {
			return nil, err
		}
		meta, err := m.Metadata()
		if err != nil {
			return nil, err
		}
		all = append(all, sentOf(m.Subject(), m.Headers(), meta.Sequence.Stream))
		if meta.NumPending == 0 {
			return all, nil
		}
	}
}

// sentOf reads who has sent a letter.
func sentOf(subject string, header nats.Header, seq uint64) sent {
	l := sent{seq: seq}
	l.number, _ = strconv.ParseUint(header.Get(headerNumber), 10, 64) // a program's letters have none
	l.at, _ = strconv.ParseInt(header.Get(headerAt), 10, 64)
	var err error
	if l.sender, err = senderOf(subject); err != nil {
		l.number = 0
	}
	return l
}
