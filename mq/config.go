// SPDX-License-Identifier: MIT

package mq

import (
	"time"

	"github.com/troupe-go/troupe/internal/queue"
)

// ErrConfig means that a Config value or a name is invalid. The text names it.
var ErrConfig = queue.ErrConfig

// Config configures a Queue. It must be the same on all nodes. The zero value of a field is its default.
type Config struct {
	// Keep is how long the queue recognizes the repetition of a message of Queue.As. It is at least a minute, and
	// defaults to 10 minutes.
	Keep time.Duration
	// KeepDead is how long dead letters are kept. It is at least a minute, and defaults to 30 days.
	KeepDead time.Duration
	// KeepEvents is how long an event waits for a consumer group before it becomes a dead letter. It is at least a
	// minute, and defaults to a week.
	KeepEvents time.Duration

	// Tries is how often a handler may fail before its message or event becomes a dead letter, with
	// pauses that double from 100 ms to 5 minutes. Defaults to 15: a quarter of an hour.
	Tries int
	// GiveUp is the age at which a message becomes a dead letter if its receiver cannot be reached
	// or activated. Defaults to a day.
	GiveUp time.Duration

	// Metrics receives measurements. Defaults to none.
	Metrics Metrics
}

func (c *Config) internal() queue.Config {
	return queue.Config{Keep: c.Keep, KeepDead: c.KeepDead, KeepEvents: c.KeepEvents, Tries: c.Tries, GiveUp: c.GiveUp, Metrics: c.Metrics}
}
