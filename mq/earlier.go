// SPDX-License-Identifier: MIT

// The order across a raise: a partition holds back the receivers that earlier streams still serve (M14).

package mq

import (
	"context"
	"errors"
	"fmt"
	"hash/fnv"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
)

// earlier is the combined response of the readers of a partition's earlier
// streams. It is immutable.
type earlier struct {
	// pending has the hashes of the receivers with pending messages in those
	// streams. A stale set is safe, because it only holds back too many
	// receivers.
	pending map[uint64]bool
	// settled is when the readers were asked, if all were settled; see reading.isSettled.
	settled time.Time
}

// errHeld delays a receiver like a failed activation, but without a limit.
var errHeld = errors.New("messages from before the partitions were raised are still pending")

func (e *earlier) holds(to troupe.Ref) bool {
	return e != nil && len(e.pending) > 0 && e.pending[hashOf(to)]
}

func (e *earlier) isSettled() bool { return e != nil && time.Since(e.settled) < 5*noteEvery }

func hashOf(to troupe.Ref) uint64 {
	h := fnv.New64a()
	_, _ = h.Write([]byte(address(to))) // a hash does not fail
	return h.Sum64()
}

type backlogQuery struct {
	Partition int         `troupe:"1"`
	End       troupe.Mark `troupe:"2"`
	// Behind: the reader of Partition has old unread messages, whose senders may be in any partition.
	Behind bool `troupe:"3"`
}

type backlogResponse struct {
	// Complete reports that the reader has read up to the end, so that Receivers has all.
	Complete  bool     `troupe:"1"`
	Receivers []uint64 `troupe:"2"`
	Settled   bool     `troupe:"3"`
}

// backlogMethod returns the receivers of a later partition that have pending messages up to the stream's end.
var backlogMethod = &troupe.Method[backlogQuery, backlogResponse]{
	Name: "Backlog", Number: 4,
	Invoke: func(_ context.Context, self any, query *backlogQuery, response *backlogResponse) error {
		*response = self.(*reader).reading.backlog(query)
		return nil
	},
}

func (r *reading) backlog(query *backlogQuery) backlogResponse {
	if p := query.Partition; !query.Behind && p >= 0 && p < len(r.upToDate) {
		r.upToDate[p].Store(time.Now().UnixNano())
	}
	d := r.current()
	if d == nil || (troupe.Mark{Era: d.s.era, Seq: d.seen.Load()}).Less(query.End) {
		return backlogResponse{}
	}
	select {
	case <-d.indexed:
	default:
		return backlogResponse{}
	}
	response := backlogResponse{Complete: true, Settled: r.isSettled() && (r.part != mainStream || r.allUpToDate())}
	if d.s.era == query.End.Era {
		for _, to := range d.pending.receivers(query.End.Seq) {
			if partition(query.Partition).has(to) {
				response.Receivers = append(response.Receivers, hashOf(to))
			}
		}
	}
	return response
}

// allUpToDate reports whether the readers of all current partitions have recently reported that they are not behind.
func (r *reading) allUpToDate() bool {
	return !slices.ContainsFunc(partitionsOf(r.q.view.known().count()), func(p partition) bool {
		return time.Since(time.Unix(0, r.upToDate[p].Load())) > 5*noteEvery
	})
}

// watchEarlier keeps r.earlier up to date until the reading ends. It goes on when nothing is pending,
// because the main stream can always deliver a message again to a deleted document.
func (r *reading) watchEarlier() {
	for pause := time.Duration(0); r.ctx.Err() == nil; sleep(r.ctx, nil, pause) {
		now, err := r.askEarlier()
		was := r.earlier.Load()
		switch pause = noteEvery; {
		case err == nil && was != nil && len(was.pending) == 0:
			now.pending = nil // a restarted reader lists processed messages again
			fallthrough
		case err == nil:
			r.earlier.Store(now)
			r.release(was, now)
		case was == nil && r.ctx.Err() == nil:
			r.q.problems.report(faultRead.in(r.part), err)
			pause = readAgain
		}
	}
}

// release ends the backoff of the receivers that are no longer held.
func (r *reading) release(was, now *earlier) {
	if d := r.current(); d != nil && was != nil && len(was.pending) > 0 {
		d.worker.Resume(func(to troupe.Ref) bool { return was.holds(to) && !now.holds(to) })
	}
}

func (r *reading) askEarlier() (*earlier, error) {
	ctx, cancel := context.WithTimeout(r.ctx, 2*askTime)
	defer cancel()
	raises, err := r.q.currentRaises(ctx)
	if err != nil {
		return nil, err
	}
	e := &earlier{pending: make(map[uint64]bool), settled: time.Now()}
	for _, p := range raises.earlier(r.part) {
		_, end := raises.endOf(p)
		response, err := troupe.Invoke(ctx, troupe.HandleOf(r.q.node, p.reader()), backlogMethod, backlogQuery{int(r.part), end, !r.current().isUpToDate()})
		if err == nil && !response.Complete {
			err = errors.New("it has not read all messages from before the raise")
		}
		if err != nil {
			return nil, fmt.Errorf("%s waits for the reader of %s: %w", r.part.name(r.q.cfg.Name), p.name(r.q.cfg.Name), err)
		}
		for _, hash := range response.Receivers {
			e.pending[hash] = true
		}
		if !response.Settled {
			e.settled = time.Time{}
		}
	}
	return e, nil
}
