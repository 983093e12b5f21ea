// SPDX-License-Identifier: MIT

package mq

import "time"

// Metrics receives measurements of a node's part of the queue. Its methods may be called by any
// goroutine, and must be quick. prom.NewQueue makes one for Prometheus.
type Metrics interface {
	// Sent reports that the queue has stored n messages of one of this node's actors. after is the
	// time since the first of them was sent.
	Sent(n int, after time.Duration)
	// Taken reports that an actor has processed n messages. after is the time since the first of them
	// was stored. Only nodes that run a partition call it.
	Taken(n int, after time.Duration)
	// GivenUp reports a new dead letter.
	GivenUp()
	// State is called every 5 s on each node that runs partitions, with the number of their pending messages, the
	// age of the oldest, and the numbers of delayed receivers and of dead letters. When the last
	// partition leaves the node, it is called with zeros.
	State(waiting int, oldest time.Duration, troubles int, dead uint64)
}
