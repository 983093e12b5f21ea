// SPDX-License-Identifier: MIT

// Eras: detects that the stream was lost or replaced by an old copy (M9).

package mq

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/troupe-go/troupe/internal/errorlog"
)

// begin validates the reader's offset against the stream. A stream that is new,
// or has lost its end, begins an era (M9).
func (r *reading) begin(s *stream) error {
	data := r.state()
	if s.era > data.Era {
		if s.followsLoss(&data) {
			if err := r.noteLoss(s); err != nil {
				return err
			}
		}
		if s.replacesLost(&data) {
			if err := r.listLost(s, &data); err != nil {
				return err
			}
			r.q.log.Error("mq: stream was recreated, messages between sender and receiver may be lost", errorlog.DataLoss, "stream", s.name, "read", data.Read,
				"remedy", `review the dead letters marked "lost" or "in doubt"`)
		}
		if data.Era != 0 {
			if err := r.noteFork(s); err != nil {
				return err
			}
		}
		data = ReaderData{Era: s.era, Floor: s.begin, Read: s.begin}
		r.set(data)
		if err := r.save(r.ctx); err != nil { // a backup without the era could not tell that its files are lost
			return fmt.Errorf("%w: save the reader's document: %w", ErrNotReady, err)
		}
	}
	state, _, err := s.state(r.ctx)
	if err != nil {
		return err
	}
	old := s.era < data.Era // the servers were started with files of an earlier era
	if !old {
		old, state, err = r.hasLostEnd(s, state, &data)
	}
	if err != nil || !old {
		return err
	}
	floor, err := s.before(r.ctx, state, data.ReadAt)
	if err != nil {
		return err
	}
	r.q.log.Error("mq: servers have an old copy of the stream, pending messages become dead letters", errorlog.DataLoss, "stream", s.name, "read", data.Read, "last", state.LastSeq, "old letters", floor,
		"remedy", "review the dead letters that are in doubt")
	if s.era < data.Era {
		data.Floor, data.Late = 0, nil // these offsets belong to another era
	}
	if err := r.deadLetterOld(s, data, floor); err != nil {
		return err
	}
	era := max(uint64(time.Now().UnixMicro()), data.Era+1, s.era+1)
	metadata := r.doubtMetadata(era)
	metadata[metaEra], metadata[metaBegin] = era, floor
	if err := s.note(r.ctx, metadata); err != nil {
		return err
	}
	return errEra
}

// followsLoss reports whether the stream may lack messages of the earlier era in which a reader has saved data.
func (s *stream) followsLoss(data *ReaderData) bool {
	isRestored := s.restoredFor == strconv.FormatUint(data.Era, 10) || s.restoredFor == "true"
	return data.Era != 0 && data.Era < s.era && !isRestored
}

// replacesLost reports whether the stream lacks all messages of that era.
func (s *stream) replacesLost(data *ReaderData) bool { return s.followsLoss(data) && s.begin == 0 }

// hasLostEnd reports whether the stream lacks the last message that was read, and returns its newest state.
// One of several servers may be behind, or cut off. So the stream counts as old only after lagLooks, and
// after a barrier, which needs a leader with a majority and with its whole log.
func (r *reading) hasLostEnd(s *stream, state jetstream.StreamState, data *ReaderData) (bool, jetstream.StreamState, error) {
	replicated := s.messages.CachedInfo().Config.Replicas > 1
	for looks := 0; ; looks++ {
		old, err := s.isOld(r.ctx, state, data.Read, data.ReadAt)
		certain := !replicated || looks > lagLooks
		if err != nil || !old || certain {
			return old, state, err
		}
		if looks == lagLooks {
			err = s.catchUp(r.ctx)
		} else if !sleep(r.ctx, nil, readLater) {
			err = r.ctx.Err()
		}
		if err == nil {
			state, _, err = s.state(r.ctx)
		}
		if err != nil {
			return false, state, err
		}
	}
}

// deadLetterOld dead-letters the messages up to end that were pending when the stream lost its end. Offsets
// of the new era are greater than those of their receivers, which would process them twice.
func (r *reading) deadLetterOld(s *stream, data ReaderData, end uint64) error {
	const why = "in doubt: it was on its way when the queue's servers came back with an old copy of their files, and may have arrived"
	saved := s.offsetsOf(&data)
	addDeadLetter := func(m *record) error {
		if l := s.messageOf(m); classOf(m.Subject) == classMessage && saved.isPending(&l) {
			return r.q.addDeadLetter(r.ctx, s, deadLetterOf(&l, why, 0))
		}
		return nil
	}
	if err := s.scanParked(r.ctx, false, addDeadLetter); err != nil {
		return err
	}
	return s.scan(r.ctx, s.messages, jetstream.ConsumerConfig{OptStartSeq: saved.first}, end, func(m *jetstream.RawStreamMsg) error { return addDeadLetter(recordOf(m)) })
}

// isOld reports whether the stream is an old copy. The reader has read message
// seq, which was stored at the time at, in nanoseconds since 1970. An old copy
// lacks that message, or has another one in its place.
func (s *stream) isOld(ctx context.Context, state jetstream.StreamState, seq uint64, at int64) (bool, error) {
	if at == 0 || state.LastSeq < seq {
		return at != 0, nil
	}
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	m, err := s.messages.GetMsg(ctx, seq)
	if errors.Is(err, jetstream.ErrMsgNotFound) {
		return false, nil // it was purged
	}
	return err == nil && m.Time.UnixNano() != at, err
}

// before returns the sequence number of the last message that was stored at or
// before the time at, in nanoseconds since 1970.
func (s *stream) before(ctx context.Context, state jetstream.StreamState, at int64) (uint64, error) {
	low, high := state.FirstSeq, state.LastSeq+1 // the answer is in [low-1, high)
	for low < high {
		middle := low + (high-low)/2
		get, cancel := context.WithTimeout(ctx, s.timeout)
		m, err := s.messages.GetMsg(get, middle, jetstream.WithGetMsgSubject(s.name+".>"))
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
