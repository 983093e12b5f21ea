// SPDX-License-Identifier: MIT

package mq

import (
	"context"
	"time"
)

// Metrics receives measurements of a node's part of the queue. Its methods may be called by any
// goroutine, and must be quick. prom.NewQueue makes one for Prometheus.
type Metrics interface {
	// Sent: the servers have taken n messages of one of this node's actors, the first of them so
	// long after it was sent.
	Sent(n int, after time.Duration)
	// Taken: an actor has taken in n letters, the first of them so long after the servers had it.
	// The node with the reader tells, here and below.
	Taken(n int, after time.Duration)
	// GivenUp: a letter has become a dead one.
	GivenUp()
	// State is told every few seconds: how many letters wait, the age of the oldest, how many
	// actors are in trouble, and how many dead letters there are. Where the reader was, all are 0.
	State(waiting int, oldest time.Duration, troubles int, dead uint64)
}

// noMetrics is the default.
type noMetrics struct{}

func (noMetrics) Sent(int, time.Duration)               {}
func (noMetrics) Taken(int, time.Duration)              {}
func (noMetrics) GivenUp()                              {}
func (noMetrics) State(int, time.Duration, int, uint64) {}

// tellEvery is how often Metrics.State is told.
const tellEvery = 5 * time.Second

// tell tells how the queue is until the reading ends.
func (r *reading) tell() {
	m := r.q.cfg.Metrics
	defer m.State(0, 0, 0, 0)
	if m == (noMetrics{}) {
		return
	}
	for sleep(r.ctx, nil, tellEvery) {
		ctx, cancel := context.WithTimeout(r.ctx, apiTime)
		o := r.q.figures(ctx)
		cancel()
		age := time.Duration(0)
		if !o.Oldest.IsZero() {
			age = time.Since(o.Oldest)
		}
		m.State(o.Waiting, age, o.InTrouble, o.Dead)
	}
}
