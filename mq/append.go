// SPDX-License-Identifier: MIT

package mq

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/postman"
)

// maxConflicts bounds how often a call follows a sender's other letters: two activations may
// be sending at once.
const maxConflicts = 5

// Carry implements troupe.Carrier.
func (q *Queue) Carry(ctx context.Context, from troupe.Ref, last troupe.Mark, letters []troupe.Letter) (number uint64, at troupe.Mark, err error) {
	s, err := q.openForSenders(ctx)
	if err != nil {
		return 0, last, err
	}
	a := appending{s: s, sender: address(from), at: last, letters: letters}
	if last.Era != s.era && last.Era != 0 {
		a.at.Seq = 0 // what the sender knows is of a stream that is lost
	}
	err = a.run(ctx, time.Now().Add(-q.cfg.Keep/2).UnixMicro())
	if n := len(letters) - len(a.letters); n > 0 {
		q.cfg.Metrics.Sent(n, time.Since(time.UnixMicro(letters[0].At)))
	}
	if errors.Is(err, errEra) || errors.Is(err, jetstream.ErrStreamNotFound) || errors.Is(err, jetstream.ErrNoStreamResponse) {
		q.lost(s)
	}
	if err != nil {
		err = fmt.Errorf("%w: %w", ErrNotReady, err)
	}
	return a.number, a.at, err
}

// appending is one call of Carry.
type appending struct {
	s       *stream
	sender  string // its address
	letters []troupe.Letter
	number  uint64      // of the last one that is stored
	at      troupe.Mark // where that lies
	// forgotten is until when the stream has forgotten letters: microseconds since 1970.
	forgotten int64
}

// run stores the letters. Those from before old may have been there and be forgotten (M8).
func (a *appending) run(ctx context.Context, old int64) error {
	if a.letters[0].At < old {
		var err error
		if _, a.forgotten, err = a.s.state(ctx); err != nil {
			return err
		}
	}
	for conflicts := 0; len(a.letters) > 0; {
		l := &a.letters[0]
		if a.mayBeForgotten(l) {
			if err := a.examine(ctx, l); err != nil {
				return err
			}
			continue
		}
		n, seq, err := a.next(ctx)
		switch {
		case err == nil:
			a.stored(n, seq)
		case errors.Is(err, errBehind) && conflicts < maxConflicts:
			conflicts++
			if err := a.recall(ctx); err != nil {
				return err
			}
		default:
			return err
		}
	}
	return nil
}

// mayBeForgotten reports whether a letter may have been in the stream, which does not know. Events may come
// twice.
func (a *appending) mayBeForgotten(l *troupe.Letter) bool {
	return l.At <= a.forgotten && !l.To.IsZero()
}

// next stores the first letters, as many as possible at a time, and returns how many and where the last of
// them lies.
func (a *appending) next(ctx context.Context) (n int, seq uint64, err error) {
	for n < len(a.letters) && !a.mayBeForgotten(&a.letters[n]) {
		n++
	}
	if n > 1 && a.s.together {
		seq, err = a.s.appendAll(ctx, a.sender, a.letters[:n], a.at.Seq)
		if err == nil || !isNoBatch(err) {
			return n, seq, err
		}
	}
	seq, err = a.s.append(ctx, a.sender, &a.letters[0], a.at.Seq)
	return 1, seq, err
}

// stored notes that the first n letters are there, the last one at seq.
func (a *appending) stored(n int, seq uint64) {
	if n > 0 {
		a.number = a.letters[n-1].Number
		a.letters = a.letters[n:]
	}
	a.at = troupe.Mark{Era: a.s.era, Seq: seq}
}

// recall asks the stream for the sender's last letter: what the sender knows is old.
func (a *appending) recall(ctx context.Context) error {
	last, seq, err := a.s.last(ctx, a.sender)
	if err != nil {
		return err
	}
	n := 0
	if seq > 0 {
		n = postman.Arrived(a.letters, last)
	}
	a.stored(n, seq)
	if n > 0 {
		a.number = last.Number // a successor may have sent more: letters behind these that the sender still has
	}
	return nil
}

// examine looks whether a letter is there that is older than what was forgotten. If it is not,
// nobody can know, and it is buried.
func (a *appending) examine(ctx context.Context, l *troupe.Letter) error {
	left := len(a.letters)
	if err := a.recall(ctx); err != nil || len(a.letters) < left {
		return err
	}
	err := a.s.bury(ctx, deadLetter{
		to: l.To, method: l.Method, args: l.Args, from: a.sender, id: fmt.Sprint(a.sender, " ", l.Number, " ", l.At),
		why: "in doubt: it has waited for its sender longer than the queue remembers, and may have arrived",
	})
	if err == nil {
		a.stored(1, a.at.Seq)
	}
	return err
}
