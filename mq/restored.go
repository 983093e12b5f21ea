// SPDX-License-Identifier: MIT

package mq

import (
	"context"
	"errors"
	"fmt"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

// A database that was restored from a backup is older than the stream (M10). The stream then has
// messages that their senders have not sent, and has purged messages that their receivers have not
// processed. To detect that, the stream stores the reader's offset as the database last knew it: the
// witness. If the database knows less, senders wait until the reader has repaired the queue, see repair.go.

// witnessSubject ends the subject of the message that says how far the database knew of the
// reader: an era and a number.
const witnessSubject = "." + kindName + ".0.read"

// barrierSubject ends the subject of messages that say nothing.
const barrierSubject = "." + kindName + ".0.here"

// sentSuffix ends the subject of a message that stands in for a sender's last message, which was purged.
const sentSuffix = ".troupe-sent"

// errRestored: see M10.
var errRestored = errors.New("the database is older than the queue: senders wait until the reader has repaired the queue")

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

// catchUp is barrier for the main stream.
func (s *stream) catchUp(ctx context.Context) error { return s.barrier(ctx, s.name+barrierSubject) }

// barrier returns when the leader of the subject's stream has applied its whole log, which it must do
// to append a message. If the stream is full, that is not certain.
func (s *stream) barrier(ctx context.Context, subject string) error {
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	_, err := s.js.Publish(ctx, subject, nil)
	if isRefused(err) {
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
