// SPDX-License-Identifier: MIT

// The history stream has the purged messages in compressed chunks. It is read only after the database
// was restored from a backup, see restored.go.

package mq

import (
	"bytes"
	"compress/flate"
	"context"
	"encoding/gob"
	"fmt"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// A chunk has one of these headers, with its span in the order of the fields.
const (
	headerSpan = "Troupe-Span"
	// headerRemoved marks the messages that a repair has deleted. span.last is the end of the stream at that repair,
	// and span.from the number of the last dead letter.
	headerRemoved = "Troupe-Removed"
	// headerResumed marks an empty chunk of noteResume. The dead letters after span.from were stored after the
	// reader had saved the offset span.last.
	headerResumed = "Troupe-Resumed"
)

// headerWithdrawn marks a dead letter in the history. It has the era and the sequence number of the message, and the ends
// of the stream at the repairs that have stored and withdrawn the dead letter.
const headerWithdrawn = "Troupe-Withdrawn"

// maxChunkBytes bounds the sum of record.chunkBytes in a chunk of several records.
func (s *stream) maxChunkBytes() int { return int(min(int64(s.maxData/2), s.cfg.MaxBytes/16)) }

func (r *record) chunkBytes() int { return len(r.Subject) + len(r.Data) + recordBytes }

// span is the part of the main stream that a chunk covers, including its events, which the chunk omits.
type span struct {
	era, first, last uint64
	// from and until are when the first and the last were stored, in nanoseconds since 1970.
	from, until int64
}

// archive stores a chunk in the history stream, which must exist.
func (s *stream) archive(ctx context.Context, header string, at span, records []*record) error {
	var data bytes.Buffer
	w, err := flate.NewWriter(&data, flate.BestSpeed)
	if err != nil {
		return err
	}
	if err := gob.NewEncoder(w).Encode(records); err != nil {
		return err
	}
	if err := w.Close(); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	_, err = s.publish(ctx, &nats.Msg{
		Subject: s.name + historySuffix + ".chunk", Data: data.Bytes(),
		Header: nats.Header{header: {fmt.Sprint(at.era, at.first, at.last, at.from, at.until)}},
	})
	return err
}

// scanHistory calls visit for each chunk with a header that want accepts, the oldest first. Chunks overlap
// if a purge was interrupted.
func (s *stream) scanHistory(ctx context.Context, header string, want func(span) bool, visit func(span, []*record) error) error {
	history, err := s.auxiliary(ctx, historySuffix, false)
	if history == nil {
		return err
	}
	type chunk struct {
		span
		seq uint64
	}
	var chunks []chunk
	err = s.scan(ctx, history, jetstream.ConsumerConfig{HeadersOnly: true}, history.CachedInfo().State.LastSeq, func(m *jetstream.RawStreamMsg) error {
		c := chunk{seq: m.Sequence}
		if _, err := fmt.Sscan(m.Header.Get(header), &c.era, &c.first, &c.last, &c.from, &c.until); err == nil && want(c.span) {
			chunks = append(chunks, c)
		}
		return nil
	})
	if err != nil {
		return err
	}
	for _, c := range chunks {
		m, err := s.get(ctx, history, c.seq)
		if err != nil {
			return err
		}
		var records []*record
		if m == nil || gob.NewDecoder(flate.NewReader(bytes.NewReader(m.Data))).Decode(&records) != nil {
			continue // it has expired or is damaged: the caller reports the gap
		}
		if err := visit(c.span, records); err != nil {
			return err
		}
	}
	return nil
}
