// SPDX-License-Identifier: MIT

package private

import (
	"context"
	"strconv"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
)

// Outboxes is also implemented by the DB of an orm.DB. The queue reads the saved outboxes with it. Times of
// type int64 are those of troupe.Letter.At.
type Outboxes interface {
	// Key returns the document key of an actor, like orm.Doc.Load.
	Key(actor troupe.Ref) (string, error)
	// OutboxTables returns the names of the tables whose types have an outbox, in order.
	OutboxTables() []string
	// NextDue returns the first time in a period at which an outbox is due, or the end of the period. It blocks.
	NextDue(ctx context.Context, from, until time.Time) (time.Time, error)
	// Unsent returns the times of the immediate messages in the saved outboxes with a key. It needs no type
	// for the tables, and reads documents of any version. It blocks.
	Unsent(ctx context.Context, tables []string, key string) ([]int64, error)
	// SendersUntil returns the keys of all saved outboxes that have an immediate message up to a time, and
	// possibly some more. It reports false if it cannot list them with one short query for each table. It blocks.
	SendersUntil(ctx context.Context, tables []string, sent int64) (keys map[string]bool, ok bool)
}

// The tables of the queue.
const (
	// QueueLogTable has the fenced rows and the recent rows of each partition. A key begins with the
	// partition's number and a slash.
	QueueLogTable = "troupe_queue_log"
	// QueueItemsTable has the rows that can stay for a long time.
	QueueItemsTable = "troupe_queue_items"
)

// QueueLogScope returns the scope of a key of QueueLogTable; see ScopeTo. The first partition is stored with the
// library's own rows, and each other partition has a place of its own.
func QueueLogScope(key string) troupe.Ref {
	number, _, _ := strings.Cut(key, "/")
	partition, _ := strconv.ParseInt(number, 10, 64) // any other key is stored with the first partition
	if partition == 0 {
		return troupe.ID("mq", 0)
	}
	return troupe.ID(QueueLogTable, partition)
}
