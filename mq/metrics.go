// SPDX-License-Identifier: MIT

package mq

import (
	"context"
	"time"
)

// Metrics receives measurements of a node's part of the queue. Its methods may be called by any
// goroutine, and must be quick. prom.NewQueue makes one for Prometheus.
type Metrics interface {
	// Sent reports that the servers have stored n messages of one of this node's actors. after is the
	// time since the first of them was sent.
	Sent(n int, after time.Duration)
	// Taken reports that an actor has processed n messages. after is the time since the first of them
	// was stored. Only nodes with a reader call it.
	Taken(n int, after time.Duration)
	// GivenUp reports a new dead letter.
	GivenUp()
	// State is called every 5 s on each node with readers, with the number of their pending messages, the
	// age of the oldest and the number of delayed receivers. Only the node of the main stream's reader
	// gives the number of dead letters. When the last reader leaves the node, it is called with zeros.
	State(waiting int, oldest time.Duration, troubles int, dead uint64)
}

// noMetrics is the default.
type noMetrics struct{}

func (noMetrics) Sent(int, time.Duration)               {}
func (noMetrics) Taken(int, time.Duration)              {}
func (noMetrics) GivenUp()                              {}
func (noMetrics) State(int, time.Duration, int, uint64) {}

// stateEvery is the interval between calls of Metrics.State.
const stateEvery = 5 * time.Second

// reportState calls Metrics.State periodically until the reading ends.
func (r *reading) reportState() {
	m := r.q.cfg.Metrics
	defer func() {
		if len(r.q.readings()) == 0 {
			m.State(0, 0, 0, 0)
		}
	}()
	if m == (noMetrics{}) {
		return
	}
	var dead uint64
	for sleep(r.ctx, nil, stateEvery) {
		if all := r.q.readings(); len(all) == 0 || all[0] != r { // the first reader reports for all on this node
			continue
		}
		ctx, cancel := context.WithTimeout(r.ctx, apiTime)
		var o Overview
		if r.part == mainStream {
			o = r.q.localOverview(ctx)
		} else {
			o.Status = r.q.Status(ctx)
		}
		cancel()
		age := time.Duration(0)
		if !o.Oldest.IsZero() {
			age = time.Since(o.Oldest)
		}
		if o.Ready { // dead letters do not go away while the servers are unavailable
			dead = o.Dead
		}
		m.State(o.Waiting, age, o.InTrouble, dead)
	}
}
