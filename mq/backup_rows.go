// SPDX-License-Identifier: MIT

// The stored form of the backup (M17), in the table troupe_queue. One row is the head. Each other row is
// one message of a stream. This is format version 1.

package mq

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

const (
	backupTable  = "troupe_queue"
	backupFormat = 1
	// headKey sorts before the keys of all messages.
	headKey = "0"
	// deadStream stands for the stream of dead letters, which has no eras.
	deadStream partition = -1
	// A query returns up to maxPage rows. After large rows or a timeout, it returns about pageBytes.
	minPage, maxPage = 4, 256
	pageBytes        = 8 << 20
)

// The headers of restored messages.
const (
	// headerStored is when the message was first stored, in nanoseconds since 1970.
	headerStored = "Troupe-Stored"
	// headerProcessed is the subject of the processed message that an internal message stands for.
	headerProcessed = "Troupe-Processed"
)

// backupHead describes the messages in the backup. Every write includes it, and so is fenced.
type backupHead struct {
	// Generation is the first part of the messages' keys. It is 0 before the first complete copy.
	Generation int64 `json:"generation"`
	// Game tells the databases of different games apart. It is the era in which the game first had this field.
	Game uint64 `json:"game,omitempty"`
	// Opened is when a node last opened the backup, in microseconds since 1970. Older versions drop both fields.
	Opened int64 `json:"opened,omitempty"`
	// Ends has the last message that was copied from each stream.
	Ends map[partition]troupe.Mark `json:"ends"`
	// Forgotten and Doubt are the greatest metaForgotten at the complete copy, and the greatest metaDoubt.
	Forgotten int64            `json:"forgotten,omitempty"`
	Doubt     int64            `json:"doubt,omitempty"`
	Consumers []backupConsumer `json:"consumers,omitempty"`
}

// backupConsumer is a consumer of the events stream.
type backupConsumer struct {
	Name    string   `json:"name"`
	Filter  string   `json:"filter,omitempty"`
	Filters []string `json:"filters,omitempty"`
	// Next is a sequence number of the main stream. The consumer has handled all its events before it.
	Next uint64 `json:"next"`
}

// receives reports whether the consumer gets an event. only is the event's headerConsumer.
func (c *backupConsumer) receives(event, only string) bool {
	matches := strings.HasSuffix(c.Filter, ".event."+event)
	for _, filter := range c.Filters {
		matches = matches || strings.HasSuffix(filter, ".event."+event)
	}
	return matches && (only == "" || only == c.Name)
}

// backupMessage is the data of a message's row.
type backupMessage struct {
	Subject string      `json:"subject"`
	Header  nats.Header `json:"header,omitempty"`
	Data    []byte      `json:"data,omitempty"`
}

// backupMessageOf keeps the time of m, and drops the server's headers except for the message ID.
func backupMessageOf(m *jetstream.RawStreamMsg) backupMessage {
	header := nats.Header{headerStored: {strconv.FormatInt(m.Time.UnixNano(), 10)}}
	for key, values := range m.Header {
		if key == jetstream.MsgIDHeader || !strings.HasPrefix(key, "Nats-") {
			header[key] = values
		}
	}
	return backupMessage{m.Subject, header, m.Data}
}

// raw is the reverse of backupMessageOf.
func (m *backupMessage) raw(seq uint64) *jetstream.RawStreamMsg {
	return &jetstream.RawStreamMsg{Subject: m.Subject, Sequence: seq, Header: m.Header, Data: m.Data, Time: firstStored(m.Header, time.Time{})}
}

// firstStored returns the time in headerStored, or else the stream's time.
func firstStored(header nats.Header, inStream time.Time) time.Time {
	nanos, err := strconv.ParseInt(header.Get(headerStored), 10, 64)
	if err != nil {
		return inStream
	}
	return time.Unix(0, nanos)
}

// rowID identifies a message within a generation.
type rowID struct {
	stream partition
	seq    uint64
}

// key sorts the dead letters first, and then the streams in the order in which receivers read them.
func (id rowID) key(generation int64) string {
	return fmt.Sprintf("%016x/%02x/%016x", generation, int(id.stream-deadStream), id.seq)
}

func parseRowKey(key string) (generation int64, id rowID, err error) {
	_, err = fmt.Sscanf(key, "%x/%x/%x", &generation, &id.stream, &id.seq)
	id.stream += deadStream
	return generation, id, err
}

// backupStore is the table.
type backupStore struct {
	store orm.Store
	table *orm.Table
}

func newBackupStore(store orm.Store) backupStore {
	noColumns := func(int, []byte) ([]any, error) { return nil, nil }
	return backupStore{store, &orm.Table{Name: backupTable, Extract: noColumns}}
}

func decodeHead(row orm.Row) (head backupHead, err error) {
	if row.Data == nil {
		return head, nil
	}
	if row.Schema > backupFormat {
		return head, fmt.Errorf("the table %s: %w", backupTable, orm.ErrNewer)
	}
	if err := json.Unmarshal(row.Data, &head); err != nil {
		return head, fmt.Errorf("the head of the table %s: %w", backupTable, err)
	}
	return head, nil
}

// readHead returns the head without fencing its writer. It is zero if the table is missing.
func (t backupStore) readHead(ctx context.Context) (backupHead, error) {
	rows, err := t.store.Find(ctx, t.table, orm.Query{Limit: 1})
	if errors.Is(err, orm.ErrSchema) {
		return backupHead{}, nil
	}
	if err != nil || len(rows) == 0 || rows[0].Key != headKey {
		return backupHead{}, err
	}
	return decodeHead(rows[0])
}

// each calls visit for the messages of a generation, in the order of their keys.
func (t backupStore) each(ctx context.Context, generation int64, visit func(rowID, *backupMessage) error) error {
	after, limit := fmt.Sprintf("%016x", generation), minPage
	for {
		page, cancel := context.WithTimeout(ctx, backupTimeout)
		rows, err := t.store.Find(page, t.table, orm.Query{Limit: limit, After: &orm.Position{Key: after}})
		tooLarge := err != nil && page.Err() != nil && ctx.Err() == nil && limit > minPage
		cancel()
		if tooLarge {
			limit = minPage
			continue
		}
		if err != nil {
			return fmt.Errorf("read %s: %w", backupTable, err)
		}
		largest := 1
		for _, row := range rows {
			its, id, err := parseRowKey(row.Key)
			if err != nil || its != generation {
				return nil //nolint:nilerr // the keys of a generation are adjacent
			}
			after, largest = row.Key, max(largest, len(row.Data))
			var m backupMessage
			if err := json.Unmarshal(row.Data, &m); err != nil {
				return fmt.Errorf("row %s of %s: %w", row.Key, backupTable, err)
			}
			if err := visit(id, &m); err != nil {
				return err
			}
		}
		if len(rows) < limit {
			return nil
		}
		limit = max(minPage, min(2*limit, pageBytes/largest, maxPage))
	}
}

// keysExcept returns the keys of the messages that do not belong to a generation.
func (t backupStore) keysExcept(ctx context.Context, generation int64) (keys []string, err error) {
	const limit = 5000
	for after := headKey; ; {
		page, cancel := context.WithTimeout(ctx, backupTimeout)
		rows, err := t.keys(page, after, limit)
		cancel()
		if err != nil {
			return nil, fmt.Errorf("read %s: %w", backupTable, err)
		}
		for _, row := range rows {
			after = row.Key
			if its, _, err := parseRowKey(row.Key); err != nil || its != generation {
				keys = append(keys, row.Key)
			}
		}
		if len(rows) < maxPage {
			return keys, nil
		}
	}
}

func (t backupStore) keys(ctx context.Context, after string, limit int) ([]orm.Row, error) {
	if !t.store.Capabilities().Exclusive {
		return t.store.Tokens(ctx, t.table, after, limit)
	}
	return t.store.Find(ctx, t.table, orm.Query{Limit: min(limit, maxPage), After: &orm.Position{Key: after}})
}

// removeAll deletes rows without a fence. Only the last process that has fenced the head can make a generation
// current, so the caller lists the keys first, and then checks that it is that process.
func (t backupStore) removeAll(ctx context.Context, keys []string) error {
	for chunk := range slices.Chunk(keys, backupRows) {
		var group orm.Group
		for _, key := range chunk {
			group = append(group, t.removal(key))
		}
		request, cancel := context.WithTimeout(ctx, backupTimeout)
		_, err := t.store.Save(request, []orm.Group{group})
		cancel()
		if err != nil {
			return fmt.Errorf("delete from the table %s: %w", backupTable, err)
		}
	}
	return nil
}

func (t backupStore) removal(key string) orm.Write {
	return orm.Write{Table: t.table, Key: key, Mode: orm.Remove}
}
