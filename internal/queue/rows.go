// SPDX-License-Identifier: MIT

// The stored form of the queue. This is format version 1. Each row is JSON.
//
//	troupe_queue_log    PARTITION/head
//	                    PARTITION/journal/SEQ      []Message; SEQ is that of the first one
//	                    PARTITION/receipts/NUMBER  receiptRow
//	troupe_queue_items  dead/NUMBER                DeadLetter
//	                    event/GROUP/SEQ            Message
//	                    id/DIGEST                  idRow
//	                    parked/BUCKET/DIGEST/SEQ   Message; DIGEST is that of the receiver

package queue

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

const format = 1

// MaxPartitions is also the number of buckets. Partition p of n has the buckets b with b%n == p.
const MaxPartitions = 32

// head is the fenced row of a partition.
type head struct {
	// Era is that of the offsets that receivers store. It is 0 until the log is ready for use.
	Era uint64
	// End is the last sequence number.
	End uint64
	// Partitions is the number of partitions that this one belongs to. It is doubled until it reaches Target.
	Partitions, Target int
	// Horizon is that of rule L2. Released is the greatest receiptRow.End among the released receipts.
	Horizon  int64
	Released uint64
	// LastReceipts and LastDead are the numbers of the newest such rows.
	LastReceipts, LastDead uint64
	// Parked and Dead count those rows by bucket.
	Parked, Dead [MaxPartitions]int
	// Streams has the last message of each external stream.
	Streams map[string]Position
	// Groups is empty except in the first partition, which has all events.
	Groups []subscription
}

func (h *head) owns(partition, bucket int) bool { return bucket%h.Partitions == partition }

// subscription is the interest of a consumer group in the events of one name.
type subscription struct {
	// ID is in the keys of its events. A later subscription with the same names has another.
	ID           uint64
	Group, Event string
	// Waiting counts its events.
	Waiting int
	// Removed reports that its rows are being deleted.
	Removed bool
}

// receiptRow identifies messages of actors.
type receiptRow struct {
	// End is head.End after the newest of these messages.
	End uint64
	// Tables names the tables that can have the senders' outboxes.
	Tables []string
	// Sent has the times of the messages, by the document key of their sender. A sender never uses a time twice.
	Sent map[string][]int64
}

// idRow records a Message.ID.
type idRow struct {
	Stored int64
	// Bucket is that of the receiver. Only its partition deletes the row.
	Bucket int
}

// DeadLetter is a message or an event that could not be processed.
type DeadLetter struct {
	// Number orders the dead letters of all partitions by time.
	Number  uint64
	Message Message
	// Group is the consumer group that has not processed an event.
	Group  string
	Reason string
	Tries  int
	// At is when the message became a dead letter, in microseconds since 1970.
	At int64
	// RolledBack marks an imported dead letter whose sending a database restore has undone.
	RolledBack bool
}

// bucketOf depends only on the key, because a kind can be renamed.
func bucketOf(to troupe.Ref) int {
	switch {
	case to.IsZero():
		return 0
	case to.Name != "":
		return int(troupe.ShardOfName(to.Name, MaxPartitions))
	}
	return int(troupe.ShardOf(to.ID, MaxPartitions))
}

func digest(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:16])
}

const (
	deadPrefix = "dead/"
	idsPrefix  = "id/"
	allParked  = "parked/"
	// afterPrefix, appended to a prefix, sorts behind all keys with that prefix.
	afterPrefix = "~"
)

// numbered returns the key of a row among others that are sorted by number.
func numbered(prefix string, number uint64) string { return fmt.Sprintf("%s%016x", prefix, number) }

func headKey(partition int) string        { return fmt.Sprintf("%02d/head", partition) }
func journalPrefix(partition int) string  { return fmt.Sprintf("%02d/journal/", partition) }
func receiptsPrefix(partition int) string { return fmt.Sprintf("%02d/receipts/", partition) }
func eventPrefix(group uint64) string     { return numbered("event/", group) + "/" }
func idKey(id string) string              { return idsPrefix + digest(id) }
func parkedPrefix(bucket int) string      { return fmt.Sprintf("%s%02d/", allParked, bucket) }

func receiverPrefix(to troupe.Ref) string {
	return parkedPrefix(bucketOf(to)) + digest(fmt.Sprintf("%q %d %q", to.Kind, to.ID, to.Name)) + "/"
}

func parkedKey(m *Message) string { return numbered(receiverPrefix(m.To), m.Seq) }

func encode(value any) ([]byte, error) {
	return json.Marshal(value, json.OmitZeroStructFields(true), json.Deterministic(true), jsontext.AllowInvalidUTF8(true))
}

func decode(row *orm.Row, into any) error {
	if row.Schema > format {
		return fmt.Errorf("row %s of the queue: %w", row.Key, orm.ErrNewer)
	}
	if err := json.Unmarshal(row.Data, into); err != nil {
		return fmt.Errorf("row %s of the queue: %w", row.Key, err)
	}
	return nil
}
