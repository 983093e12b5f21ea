// SPDX-License-Identifier: MIT

// The requests to the database.

package queue

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/orm"
)

// requestTimeout bounds one request to the database or to a partition.
const requestTimeout = 15 * time.Second

// tables is the queue's part of a database. It is safe for concurrent use.
type tables struct {
	store      orm.Store
	log, items *orm.Table
	areCreated atomic.Bool
}

func newTables(store orm.Store) *tables {
	noColumns := func(int, []byte) ([]any, error) { return nil, nil }
	return &tables{
		store: store,
		log:   &orm.Table{Name: private.QueueLogTable, Extract: noColumns},
		items: &orm.Table{Name: private.QueueItemsTable, Extract: noColumns},
	}
}

func (t *tables) create(ctx context.Context) error {
	if t.areCreated.Load() {
		return nil
	}
	if err := t.store.Migrate(ctx, []*orm.Table{t.log, t.items}); err != nil {
		return fmt.Errorf("create the queue's tables: %w", err)
	}
	t.areCreated.Store(true)
	return nil
}

// Prepare creates the queue's tables, and fails if the database's user may not delete their rows. It blocks.
func Prepare(ctx context.Context, store orm.Store) error {
	t := newTables(store)
	if err := t.create(ctx); err != nil {
		return err
	}
	const unusedKey = "unused"
	probe := orm.Group{{Table: t.log, Key: unusedKey, Mode: orm.Remove}, {Table: t.items, Key: unusedKey, Mode: orm.Remove}}
	if _, err := store.Save(ctx, []orm.Group{probe}); errors.Is(err, orm.ErrRefused) {
		return fmt.Errorf("the queue cannot delete its rows: %w; grant the privilege DELETE to the database's user", err)
	}
	return nil // any other error is temporary, and the saves of documents report it
}

// find returns up to limit rows that follow a key. It omits those without the prefix.
func (t *tables) find(ctx context.Context, table *orm.Table, prefix, after string, limit int) ([]orm.Row, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	if table == t.log {
		ctx = private.ScopeTo(ctx, private.QueueLogScope(prefix))
	}
	rows, err := t.store.Find(ctx, table, orm.Query{Limit: limit, After: &orm.Position{Key: max(prefix, after)}})
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", table.Name, err)
	}
	for i := range rows {
		if !strings.HasPrefix(rows[i].Key, prefix) {
			return rows[:i], nil
		}
	}
	return rows, nil
}

// get reads a row, and reports whether it exists. into may be nil.
func (t *tables) get(ctx context.Context, table *orm.Table, key string, into any) (bool, error) {
	last := len(key) - 1
	justBefore := key[:last] + string(key[last]-1) + afterPrefix
	rows, err := t.find(ctx, table, key[:last], justBefore, 1)
	if err != nil || len(rows) == 0 || rows[0].Key != key {
		return false, err
	}
	if into == nil {
		return true, nil
	}
	return true, decode(&rows[0], into)
}

// A query returns whole rows, also those behind the prefix. So a pager begins with a small page.
const (
	firstPage, maxPage = 2, 256
	pageGrowth         = 8
	pageBytes          = 4 << 20
)

// pageAfter returns the limit of the query that follows a result.
func pageAfter(rows []orm.Row) int {
	largest := 1
	for i := range rows {
		largest = max(largest, len(rows[i].Data))
	}
	return max(firstPage, min(pageGrowth*len(rows), maxPage, pageBytes/largest))
}

// errEndScan ends a scan without an error.
var errEndScan = errors.New("end of the scan")

// scan calls visit for the pages of rows that have a prefix and follow a key.
func (t *tables) scan(ctx context.Context, table *orm.Table, prefix, after string, visit func([]orm.Row) error) error {
	for limit := firstPage; ; {
		rows, err := t.find(ctx, table, prefix, after, limit)
		if len(rows) == 0 {
			return err
		}
		if err := visit(rows); errors.Is(err, errEndScan) {
			return nil
		} else if err != nil || len(rows) < limit {
			return err
		}
		after, limit = rows[len(rows)-1].Key, pageAfter(rows)
	}
}

// each is scan for decoded rows.
func each[T any](ctx context.Context, t *tables, table *orm.Table, prefix, after string, visit func(key string, value *T) error) error {
	return t.scan(ctx, table, prefix, after, func(rows []orm.Row) error {
		for i := range rows {
			value := new(T)
			if err := decode(&rows[i], value); err != nil {
				return err
			}
			if err := visit(rows[i].Key, value); err != nil {
				return err
			}
		}
		return nil
	})
}

func decodeMessages(rows []orm.Row) ([]*Message, error) {
	messages := make([]*Message, len(rows))
	for i := range rows {
		messages[i] = new(Message)
		if err := decode(&rows[i], messages[i]); err != nil {
			return nil, err
		}
	}
	return messages, nil
}

// writer commits the changes of one partition. It is not safe for concurrent use.
type writer struct {
	*tables
	partition int
	token     orm.Token
	// savedHead is the data of the head row.
	savedHead []byte
}

// fence makes the writer the only one of its partition, and returns the head. That is zero for a new log.
func (t *tables) fence(ctx context.Context, partition int, first orm.Token) (*writer, head, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	var h head
	row, err := t.store.LoadFence(ctx, t.log, headKey(partition), first)
	if err == nil && row.Data != nil {
		err = decode(&row, &h)
	}
	return &writer{t, partition, row.Token, row.Data}, h, err
}

// load reads the rows of a partition that stay in memory.
func (w *writer) load(ctx context.Context, h head, now time.Time) (*state, error) {
	s := &state{partition: w.partition, head: h}
	err := each(ctx, w.tables, w.log, journalPrefix(w.partition), "", func(_ string, messages *[]Message) error {
		entries := make([]*entry, len(*messages))
		for i, m := range *messages {
			entries[i] = &entry{Message: m}
		}
		s.journal.addSegment(entries, now)
		return nil
	})
	if err != nil {
		return nil, err
	}
	prefix := receiptsPrefix(w.partition)
	return s, each(ctx, w.tables, w.log, prefix, "", func(key string, row *receiptRow) error {
		number, err := strconv.ParseUint(strings.TrimPrefix(key, prefix), 16, 64)
		s.receipts.load(&storedReceipts{*row, number, now.Add(checkAfter)})
		return err
	})
}

// groupOf returns the writes of a change, or nil if it changes nothing.
func (w *writer) groupOf(c *change) (orm.Group, error) {
	data, err := encode(c.head)
	if err != nil || len(c.rows) == 0 && bytes.Equal(data, w.savedHead) {
		return nil, err
	}
	w.token.Seq++
	w.savedHead = data
	group := make(orm.Group, 0, 1+len(c.rows))
	group = append(group, orm.Write{Table: w.log, Key: headKey(w.partition), Token: w.token, Schema: format, Data: data})
	for _, row := range c.rows {
		write := orm.Write{Table: w.items, Key: row.key, Mode: orm.Remove}
		if row.inLog {
			write.Table = w.log
		}
		if row.value != nil {
			write.Mode, write.Schema = orm.Insert, format
			write.Data, err = encode(row.value)
			if err != nil {
				return nil, err
			}
		}
		group = append(group, write)
	}
	return group, nil
}

// save makes one attempt to commit. After any error but orm.ErrFenced, the caller may repeat it with the same group.
func (w *writer) save(ctx context.Context, group orm.Group) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	outcomes, err := w.store.Save(ctx, []orm.Group{group})
	if err == nil && outcomes[0] != orm.Saved {
		return orm.ErrFenced
	}
	return err
}
