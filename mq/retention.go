// SPDX-License-Identifier: MIT

// Retention: decides when processed messages and events are purged from the stream.

package mq

import (
	"context"
	"errors"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/troupe-go/troupe/internal/postman"
)

// memory knows how far letters were done at some times, so that what is done is kept for a
// while (M8). It begins anew when the servers were away: senders need the time to send what
// waits.
type memory struct {
	keep  time.Duration
	past  []moment // the oldest first
	floor uint64   // forgotten up to there
}

type moment struct {
	at   time.Time
	done uint64 // all letters up to there
}

func (m *memory) reset() { m.past = nil }

// isDue reports whether it is time to look.
func (m *memory) isDue(now time.Time) bool {
	return len(m.past) == 0 || now.Sub(m.past[len(m.past)-1].at) >= m.keep/10
}

// look notes how far letters are done, and returns what can be forgotten: all up to done, which
// was sent before at. ok is false if there is nothing.
func (m *memory) look(now time.Time, done uint64) (old moment, ok bool) {
	m.past = append(m.past, moment{now, done})
	for len(m.past) > 1 && now.Sub(m.past[0].at) >= m.keep {
		old, m.past = m.past[0], m.past[1:]
	}
	if old.done <= m.floor {
		return old, false
	}
	return old, true
}

// forget removes letters from the stream that are done for long enough. Those of a sender that
// come later than that are in doubt, so the stream knows first.
func (r *reading) forget(s *stream, p *postman.Postman, m *memory) error {
	done, places := p.State()
	for _, place := range places {
		done = min(done, place.Next-1)
	}
	old, ok := m.look(time.Now(), done)
	if !ok {
		return nil
	}
	// A letter that was sent a moment later by another clock may have been there, too.
	if err := s.note(r.ctx, map[string]uint64{metaForgotten: uint64(old.at.Add(m.keep / 10).UnixMicro())}); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(r.ctx, s.timeout)
	defer cancel()
	if err := s.letters.Purge(ctx, jetstream.WithPurgeSequence(old.done+1)); err != nil {
		return err
	}
	m.floor = old.done
	return nil
}

// isOld reports whether the stream is an old copy of one that had the letter number seq since
// at, in nanoseconds since 1970.
func (s *stream) isOld(ctx context.Context, state jetstream.StreamState, seq uint64, at int64) (bool, error) {
	if at == 0 || state.LastSeq < seq {
		return at != 0, nil
	}
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	m, err := s.letters.GetMsg(ctx, seq)
	if errors.Is(err, jetstream.ErrMsgNotFound) {
		return false, nil // it is forgotten
	}
	return err == nil && m.Time.UnixNano() != at, err
}

// before returns the number of the last letter that the stream got at that time or before, in
// nanoseconds since 1970.
func (s *stream) before(ctx context.Context, state jetstream.StreamState, at int64) (uint64, error) {
	low, high := state.FirstSeq, state.LastSeq+1 // the answer is in [low-1, high)
	for low < high {
		middle := low + (high-low)/2
		get, cancel := context.WithTimeout(ctx, s.timeout)
		m, err := s.letters.GetMsg(get, middle, jetstream.WithGetMsgSubject(s.name+".>"))
		cancel()
		switch {
		case errors.Is(err, jetstream.ErrMsgNotFound):
			high = middle
		case err != nil:
			return 0, err
		case m.Time.UnixNano() <= at:
			low = m.Sequence + 1
		default:
			high = middle
		}
	}
	return max(low, 1) - 1, nil
}
