// SPDX-License-Identifier: MIT

package orm

import "github.com/troupe-go/troupe/internal/enum"

// Counter identifies a monotonic counter.
type Counter uint8

// The counters of a DB.
const (
	// CountFlushes counts transactions that the database confirmed.
	CountFlushes Counter = iota
	// CountDocuments and CountBytes count the documents and bytes of those transactions.
	CountDocuments
	CountBytes
	// CountRetries counts transactions that failed and were retried.
	CountRetries
	// CountFenced counts groups that were refused because of a newer owner.
	CountFenced
	// CountRefused counts groups that cannot be saved in their current state.
	CountRefused
	// CountLoads counts loaded documents.
	CountLoads
	// CountBacklogRefusals counts loads, transactions and atomic handlers that failed with ErrBacklog.
	CountBacklogRefusals
	// CountOutboxRefusals counts durable messages, events and reminders that failed with troupe.ErrOutboxFull.
	CountOutboxRefusals
	// CountHistoryMerges counts how often unsaved history entries were merged into one.
	CountHistoryMerges
	numCounters
)

var counterNames = [numCounters]string{
	"flushes", "documents", "bytes", "retries", "fenced", "refused", "loads", "backlog_refusals", "outbox_refusals", "history_merges",
}

// String returns the snake-case name, for metric systems.
func (c Counter) String() string { return counterNames[c] }

// Counters lists all counters, for adapters.
func Counters() []Counter { return enum.Below(numCounters) }

// Sample names a distribution.
type Sample uint8

// The samples of a DB, each in seconds.
const (
	// SampleFlushSeconds is the duration of a confirmed transaction.
	SampleFlushSeconds Sample = iota
	// SampleQueueSeconds is the age of a group's oldest change when the group was confirmed. There
	// is one value per group.
	SampleQueueSeconds
	// SampleLoadSeconds is the time that the database took to load a document.
	SampleLoadSeconds
	numSamples
)

var sampleNames = [numSamples]string{"flush_seconds", "queue_seconds", "load_seconds"}

// String returns the snake-case name, for metric systems.
func (s Sample) String() string { return sampleNames[s] }

// Samples lists all samples, for adapters.
func Samples() []Sample { return enum.Below(numSamples) }

// Metrics receives measurements. Its methods are called from any goroutine, once per transaction,
// group or load. They must be fast and must not block. Gauges, such as the age of the oldest
// unsaved change, are in DB.Stats. Package observe/prom exports both to Prometheus. Embed NoMetrics
// to stay compatible with methods that are added later.
type Metrics interface {
	// Add adds n to a counter.
	Add(c Counter, n int64)
	// Observe records one value of a sample.
	Observe(s Sample, value float64)
}

// NoMetrics is a Metrics that does nothing.
type NoMetrics struct{}

// Add does nothing.
func (NoMetrics) Add(Counter, int64) {}

// Observe does nothing.
func (NoMetrics) Observe(Sample, float64) {}
