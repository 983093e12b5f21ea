// SPDX-License-Identifier: MIT

// The preparation of a raise: creates the new streams in steps, and deletes unused ones.

package mq

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

// stepTime is the time after which a turn of the main reader starts no further
// stream. Deliveries and the nodes' queries wait for that turn.
const stepTime = time.Second

// errStepOver ends a step that has made progress.
var errStepOver = errors.New("the servers need more time")

// preparation is the main reader's progress toward a raise. It is not stored: a successor finds the
// streams on the servers.
type preparation struct {
	from, to int       // numbers of partitions
	ready    int       // number of new streams that exist and are empty
	stepped  time.Time // the end of the last step
}

// step continues the preparation, and returns nil when all streams are ready. It handles one stream at
// a time, because a busy server would let concurrent requests time out together.
func (p *preparation) step(ctx context.Context, q *Queue) error {
	end := time.Now().Add(stepTime)
	if p.ready == 0 {
		if err := q.deleteUnused(ctx, p.from, p.to, end); err != nil {
			return err
		}
	}
	for i, next := range partitionsOf(p.to)[p.ready:] {
		if i > 0 && time.Now().After(end) {
			return errStepOver
		}
		if err := q.prepareStream(ctx, p.from, next); err != nil {
			return err
		}
		p.ready++
	}
	return nil
}

// prepareStream gives a partition a stream that has never had a message. It keeps the stream of an
// earlier attempt, and replaces one from before a restore of the database.
func (q *Queue) prepareStream(ctx context.Context, current int, p partition) error {
	for {
		main, err := q.open(ctx)
		if err != nil {
			return err
		}
		s, err := q.openStream(ctx, main.js, p, replicasNone) // not cached: another attempt may delete it
		if err != nil {
			return err
		}
		switch info := s.messages.CachedInfo(); {
		case info.Config.Replicas > 1 && (info.Cluster == nil || info.Cluster.Leader == ""):
			return fmt.Errorf("stream %s has no leader", s.name) // a replica may lag
		case info.State.LastSeq == 0:
			return nil
		}
		if err := q.deleteStream(ctx, main, current, s.name); err != nil {
			return err
		}
	}
}

// deleteUnused deletes the streams of all counts above the current one, except those that prepareStream
// checks for the count keep. An interrupted raise leaves such streams, and so does a database that is
// restored to before a raise. It fails with errStepOver after end.
func (q *Queue) deleteUnused(ctx context.Context, current, keep int, end time.Time) error {
	main, err := q.open(ctx)
	if err != nil {
		return err
	}
	request, cancel := context.WithTimeout(ctx, 2*main.timeout)
	defer cancel()
	exists, names := make(map[string]bool), main.js.StreamNames(request)
	for name := range names.Name() {
		exists[name] = true
	}
	if err := names.Err(); err != nil {
		return fmt.Errorf("list the streams: %w", err)
	}
	for p := partition(2 * current); p < 2*maxPartitions; p++ {
		for _, suffix := range p.suffixes() {
			name := p.name(q.cfg.Name) + suffix
			reusable := p.among() == keep && suffix == ""
			if !exists[name] || reusable {
				continue
			}
			if err := q.deleteStream(ctx, main, current, name); err != nil {
				return err
			}
			if time.Now().After(end) {
				return errStepOver
			}
		}
	}
	return nil
}

// deleteStream deletes a stream that is unused while the queue has current partitions.
func (q *Queue) deleteStream(ctx context.Context, main *stream, current int, name string) error {
	// This reader may have been paused, and its successor may have raised the partitions (M12).
	if raises, err := q.currentRaises(ctx); err != nil || raises.target() != current {
		return cmp.Or(err, errRaiseUnderWay)
	}
	ctx, cancel := context.WithTimeout(ctx, 5*main.timeout)
	defer cancel()
	if err := main.js.DeleteStream(ctx, name); err != nil && !errors.Is(err, jetstream.ErrStreamNotFound) {
		return fmt.Errorf("delete the unused stream %s: %w", name, err)
	}
	return nil
}
