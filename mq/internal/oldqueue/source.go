// SPDX-License-Identifier: MIT

package oldqueue

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"math/bits"
	"slices"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/mq/internal/natsmsg"
)

// Source has the stored content of an earlier queue. Its methods block. They end with the first error of visit.
type Source interface {
	// Stream describes the stream of a partition. The result is zero if that stream is missing. read is
	// the sequence number for Stream.ReadAt.
	Stream(ctx context.Context, p Partition, read uint64) (Stream, error)
	// EachRecord visits the records of a stream up to Stream.Last in order, including the parked ones. It may omit those
	// whose subject does not match NAME.filter.
	EachRecord(ctx context.Context, p Partition, filter string, visit func(*Record) error) error
	// EachDead visits the dead letters in order.
	EachDead(ctx context.Context, visit func(*Record) error) error
	// Consumers returns the consumers of events.
	Consumers(ctx context.Context) ([]Consumer, error)
	// EachEvent visits each event once, with a function that reports whether a consumer may still need that event.
	EachEvent(ctx context.Context, visit func(r *Record, isWaiting func(*Consumer) bool) error) error
}

// Stream is the state of a stream. Forgotten and Doubt are in microseconds since 1970.
type Stream struct {
	// Era is that of the offsets. The era has the sequence numbers after Begin, up to Last.
	Era, Begin, Last uint64
	// Forgotten is the time until which sent messages may have been purged. Doubt is the time until which
	// sent messages may have been delivered in an earlier era.
	Forgotten, Doubt int64
	// Witness is the latest offset that the stream's reader is known to have saved in the database.
	Witness troupe.Mark
	// ReadAt is when the last message that the reader has read was stored, in nanoseconds since 1970, or 0 if that is unknown.
	ReadAt int64
}

// Record is a stored NATS message.
type Record struct {
	Seq     uint64         `json:"-"`
	Time    time.Time      `json:"-"`
	Subject string         `json:"subject"`
	Header  natsmsg.Header `json:"header"`
	Data    []byte         `json:"data"`
}

// The headers that only the earlier queue has used.
const (
	headerID = "Nats-Msg-Id"
	// headerStored is when a restored message was first stored, in nanoseconds since 1970.
	headerStored = "Troupe-Stored"
	headerProto  = "Troupe-Proto"
	// headerKept marks the messages of a sender whose deleted document keeps its outbox until they are read.
	headerKept = "Troupe-Kept"
	// headerConsumer names the only consumer that an event is for.
	headerConsumer = "Troupe-Consumer"
	// headerRetryOf has the sequence number of the message that a retry repeats. For a message of a partition,
	// headerRetryFrom has the partition, the era and the sequence number.
	headerRetryOf, headerRetryFrom = "Troupe-Retry-Of", "Troupe-Retry-From"

	headerReason, headerTries, headerFrom = "Troupe-Reason", "Troupe-Tries", "Troupe-From"
)

// storedAt is in microseconds since 1970.
func (r *Record) storedAt() int64 {
	if nanos := r.Header.Int(headerStored); nanos != 0 {
		return time.Unix(0, nanos).UnixMicro()
	}
	return r.Time.UnixMicro()
}

// isFromActor is false for the messages of programs, of Queue.As, and for retries.
func (r *Record) isFromActor() bool { return r.Header.Int(natsmsg.Number) != 0 }

// isMessage is true for an invalid subject, and false for events and for the queue's own records.
func (r *Record) isMessage() bool {
	_, rest, _ := strings.Cut(r.Subject, ".")
	isPlaceholder := strings.Count(rest, ".") == 2 && strings.HasSuffix(rest, ".troupe-sent")
	return rest != "mq.0.read" && rest != "mq.0.here" && !isPlaceholder && natsmsg.EventOf(r.Subject) == ""
}

// Partition identifies a stream with its reader. Partition i of K is K+i.
type Partition int

// Main is the only partition of 1. With more partitions, it still has the events and the messages from no actor.
const Main Partition = 0

// among returns K.
func (p Partition) among() int { return 1 << (bits.Len(uint(p)|1) - 1) }

func (p Partition) index() int { return int(p) % p.among() }

func (p Partition) has(to troupe.Ref) bool {
	if to.Name != "" {
		return int(troupe.ShardOfName(to.Name, p.among())) == p.index()
	}
	return int(troupe.ShardOf(to.ID, p.among())) == p.index()
}

// StreamName returns the name of the partition's stream in the queue with a name.
func (p Partition) StreamName(queue string) string {
	if p == Main {
		return queue
	}
	return fmt.Sprintf("%s_%dof%d", queue, p.index()+1, p.among())
}

// deadID returns the message ID that the dead letter of a message has.
func (p Partition) deadID(at troupe.Mark) string {
	if p == Main {
		return fmt.Sprintf("%d-%d", at.Era, at.Seq)
	}
	return fmt.Sprintf("%s-%d-%d", p.StreamName(""), at.Era, at.Seq)
}

// Consumer is a consumer of events. That of a consumer group has Filter, and that of a program has Filters.
type Consumer struct {
	Name    string   `json:"name"`
	Filter  string   `json:"filter"`
	Filters []string `json:"filters"`
	// Next is the first event that it may not have handled, in the numbering of its Source.
	Next uint64 `json:"next"`
}

// IsGroup reports whether mq.Work has created the consumer.
func (c *Consumer) IsGroup() bool {
	event := natsmsg.EventOf(c.Filter)
	return event != "" && (strings.HasSuffix(c.Name, "-"+event) || strings.Contains(c.Name, "~"))
}

func (c *Consumer) events() (names []string) {
	for _, filter := range append(slices.Clone(c.Filters), c.Filter) {
		if event := natsmsg.EventOf(filter); event != "" {
			names = append(names, event)
		}
	}
	return names
}

// group returns the consumer group that takes over the consumer's events.
func (c *Consumer) group() string {
	if c.Filter == "" {
		return natsmsg.BridgeGroup
	}
	return groupOf(c.Name, natsmsg.EventOf(c.Filter))
}

// groupOf returns the group in the name of a consumer. That is group-event, or its first 100 bytes with ~ and a hash.
func groupOf(consumer, event string) string {
	plain, hash, isHashed := strings.Cut(consumer, "~")
	for end := len(plain); isHashed && end > 0; end-- {
		if sum := sha256.Sum256([]byte(plain[:end] + " " + event)); hex.EncodeToString(sum[:16]) == hash {
			return plain[:end]
		}
	}
	return strings.TrimSuffix(plain, "-"+event)
}
