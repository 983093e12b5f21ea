// SPDX-License-Identifier: MIT

// The complete copy of the streams, with which a generation of the backup begins (M17).

package mq

import (
	"context"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/troupe-go/troupe"
)

// copyAll writes a new generation with all needed messages, and then makes it that of the head.
func (b *backup) copyAll(ctx context.Context) error {
	clear(b.streams) // an era may have begun
	raises, err := b.q.currentRaises(ctx)
	if err != nil {
		return err
	}
	need, err := b.findNeeds(ctx, raises.partitions(), keepRows)
	if err != nil {
		return err
	}
	w := b.newWrite()
	w.generation, w.rows = max(time.Now().UnixMicro(), b.head.Generation+1), make(map[rowID]backupRow)
	next := backupHead{Generation: w.generation, Game: b.head.Game, Opened: b.head.Opened, Ends: make(map[partition]troupe.Mark), Consumers: need.consumers}
	for _, p := range append(raises.partitions(), deadStream) {
		if err := b.copyStream(ctx, w, &next, p, need); err != nil {
			return err
		}
	}
	old := b.head.Generation
	w.head = next
	if err := w.flush(ctx); err != nil {
		return err
	}
	for id := range b.rows {
		b.garbage = append(b.garbage, id.key(old))
	}
	b.rows, b.incomplete = w.rows, false
	return nil
}

// copyStream adds the needed messages of a stream to w, and its end to head.
func (b *backup) copyStream(ctx context.Context, w *backupWrite, head *backupHead, p partition, need *needs) error {
	s, from, err := b.source(ctx, p)
	if err != nil {
		return err
	}
	add := func(m *jetstream.RawStreamMsg) error {
		if row, _ := s.backupRowOf(p, m); !need.has(rowID{p, m.Sequence}, &row) {
			return nil
		}
		return w.add(ctx, s, p, m)
	}
	info, err := from.Info(ctx)
	if err != nil {
		return err
	}
	end := troupe.Mark{Seq: info.State.LastSeq}
	if err := s.scan(ctx, from, jetstream.ConsumerConfig{}, end.Seq, add); err != nil {
		return err
	}
	if p == deadStream {
		head.Ends[p] = end
		return nil
	}
	// The parked stream comes second, so that a purge during the scan loses nothing.
	end.Era = s.era
	head.Ends[p] = end
	head.Forgotten, head.Doubt = max(head.Forgotten, forgottenOf(info)), max(head.Doubt, doubtOf(info))
	err = s.scanParked(ctx, false, func(r *record) error { return add(r.raw()) })
	if err != nil || p != mainStream || len(need.consumers) == 0 {
		return err
	}
	events, err := s.events.Info(ctx)
	if err != nil {
		return err
	}
	return s.scan(ctx, s.events, jetstream.ConsumerConfig{OptStartSeq: need.firstEvent}, events.State.LastSeq, func(m *jetstream.RawStreamMsg) error {
		m.Sequence = sourceOf(m.Header)
		if m.Sequence > end.Seq {
			return errStop
		}
		return add(m)
	})
}
