// SPDX-License-Identifier: MIT

// Messages in doubt after a stream has lost its files (M16).

package mq

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/troupe-go/troupe/internal/postman"
)

const reasonLostFiles = "in doubt: its sender has repeated it after the queue lost its files, and it may have been processed before"

// horizon bounds what the readers of a stream have delivered, in all eras.
type horizon struct {
	// sentUntil is a time after which no delivered message was sent, in microseconds since 1970.
	sentUntil int64
	// paused: the reader takes no further message of an actor before it has saved that it is not paused.
	paused bool
}

// pauseKey is the key of the document that has a reader's horizon while the reader is paused, and its
// deadReceivers in Late. It is a second ReaderData, because older versions refuse a further field.
func (p partition) pauseKey() string { return fmt.Sprintf("%s/%d/paused", kindName, p) }

// pauseRecord returns the content of that document for a reader at data.
func (h horizon) pauseRecord(data *ReaderData) ReaderData {
	if !h.paused || data.Era == 0 {
		return ReaderData{}
	}
	return ReaderData{Era: data.Era, Read: data.Read, ReadAt: time.UnixMicro(h.sentUntil).UnixNano()}
}

// inheritHorizon returns the horizon of a new activation. Its predecessor may have delivered messages until
// now, unless it was paused. An older version does not update the record, but changes the offset.
//
// The two documents need not be saved atomically. A record for another offset is ignored, and a reader
// ends its pause only after Save has confirmed both.
func inheritHorizon(data, record *ReaderData) horizon {
	if record.Era != 0 && record.place() == data.place() {
		return horizon{sentUntil: time.Unix(0, record.ReadAt).UnixMicro(), paused: true}
	}
	return horizon{sentUntil: time.Now().UnixMicro(), paused: true}
}

// saveNow saves the documents of the reader. It blocks, and must not be called on the reader's turn.
func (r *reader) saveNow(ctx context.Context) error {
	saved := make(chan error, 1)
	err := r.Do(func(ctx context.Context) {
		ctx, cancel := context.WithTimeout(ctx, 5*askTime)
		defer cancel()
		r.note()
		saved <- r.doc.Save(ctx)
	})
	if err != nil {
		return err
	}
	select {
	case err := <-saved:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// pause lets the reader save its horizon. Messages that wait for the servers from now on are then never
// in doubt, also if the reader crashes later. Only the goroutine that reads may call it.
func (r *reading) pause() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.horizon.paused = true
}

// extendHorizon makes the horizon cover an actor's message that is about to be delivered. It blocks on the
// database if the reader is paused. Only the goroutine that reads may call it.
func (r *reading) extendHorizon(ctx context.Context, m *record) error {
	// A sender's time can be far ahead, see orm.Outbox.SentAt. The margin is as in purge.
	sent := min(m.At, time.Unix(0, m.Stored).Add(r.q.cfg.Keep/10).UnixMicro())
	r.mu.Lock()
	paused := r.horizon.paused
	r.horizon = horizon{sentUntil: max(r.horizon.sentUntil, sent)}
	r.mu.Unlock()
	if !paused {
		return nil
	}
	if err := r.save(ctx); err != nil {
		r.pause()
		return fmt.Errorf("save the reader's document: %w", err)
	}
	return nil
}

// doubtMetadata returns the metadata for a stream that begins an era after a loss. metaForgotten is for the
// senders that look for a message in this stream after a raise (M13).
func (r *reading) doubtMetadata(era uint64) map[string]uint64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	until := min(uint64(r.horizon.sentUntil), era)
	return map[string]uint64{metaDoubt: until, metaForgotten: until}
}

// noteLoss makes the doubt of a stream cover the reader's horizon. An earlier reader may have
// marked the stream for another backup of the database, in which fewer messages were delivered.
func (r *reading) noteLoss(s *stream) error {
	metadata := r.doubtMetadata(s.era)
	until, err := s.doubtUntil(r.ctx)
	if err != nil || uint64(until) >= metadata[metaDoubt] {
		return err
	}
	return s.note(r.ctx, metadata)
}

// doubtUntil returns the current value of metaDoubt, or 0.
func (s *stream) doubtUntil(ctx context.Context) (int64, error) {
	info, err := s.messages.Info(ctx)
	if err != nil {
		return 0, err
	}
	if eraOf(info) != s.era {
		return 0, errEra
	}
	return doubtOf(info), nil
}

func doubtOf(info *jetstream.StreamInfo) int64 {
	until, _ := strconv.ParseInt(info.Config.Metadata[metaDoubt], 10, 64) // 0 if it is missing
	return until
}

// messageOf returns a record as a message for the delivery worker.
func (d *delivery) messageOf(r *record) postman.Letter {
	l := d.s.messageOf(r)
	_, l.Skip = d.dead[r.Seq]
	if r.isInDoubt(d.doubtUntil) {
		l.Doubt = reasonLostFiles
	}
	return l
}

// isInDoubt reports whether an earlier era may have delivered the message. until is the stream's metaDoubt.
func (r *record) isInDoubt(until int64) bool { return r.Number != 0 && until != 0 && r.At <= until }
