// SPDX-License-Identifier: MIT

// The backup that a standalone node has kept of its streams.

package oldqueue

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/mq/internal/natsmsg"
	"github.com/troupe-go/troupe/orm"
)

const (
	// headKey sorts before the keys of the records, which are GENERATION/STREAM/SEQ.
	headKey = "0"
	// deadStream stands for the stream of dead letters.
	deadStream Partition = -1
)

// backup is a Source.
type backup struct {
	store orm.Store
	head  struct {
		// Generation is 0 if there is no backup.
		Generation int64 `json:"generation"`
		// Ends has the last record that was copied from each stream.
		Ends      map[Partition]troupe.Mark `json:"ends"`
		Forgotten int64                     `json:"forgotten"`
		Doubt     int64                     `json:"doubt"`
		Consumers []Consumer                `json:"consumers"`
	}
}

func (b *backup) readHead(ctx context.Context) error {
	rows, err := find(ctx, b.store, tableNamed(backupTable), orm.Query{Limit: 1})
	if len(rows) == 0 || rows[0].Key != headKey {
		return err
	}
	if err := json.Unmarshal(rows[0].Data, &b.head); err != nil {
		return fmt.Errorf("the head of the table %s: %w", backupTable, err)
	}
	return nil
}

func (b *backup) Stream(_ context.Context, p Partition, _ uint64) (Stream, error) {
	end := b.head.Ends[p]
	return Stream{Era: end.Era, Last: end.Seq, Forgotten: b.head.Forgotten, Doubt: b.head.Doubt}, nil
}

func (b *backup) EachRecord(ctx context.Context, p Partition, _ string, visit func(*Record) error) error {
	prefix := fmt.Sprintf("%016x/%02x/", b.head.Generation, int(p-deadStream))
	return scan(ctx, b.store, tableNamed(backupTable), prefix, func(row *orm.Row) error {
		seq, isInStream := strings.CutPrefix(row.Key, prefix)
		if !isInStream {
			return errEndScan
		}
		var r Record
		_, err := fmt.Sscanf(seq, "%x", &r.Seq)
		if err == nil {
			err = json.Unmarshal(row.Data, &r)
		}
		if err != nil {
			return fmt.Errorf("row %s of the table %s: %w", row.Key, backupTable, err)
		}
		if r.Seq > b.head.Ends[p].Seq { // its write was interrupted, so it does not count as stored
			return errEndScan
		}
		return visit(&r)
	})
}

func (b *backup) EachDead(ctx context.Context, visit func(*Record) error) error {
	return b.EachRecord(ctx, deadStream, ">", visit)
}

func (b *backup) Consumers(context.Context) ([]Consumer, error) { return b.head.Consumers, nil }

func (b *backup) EachEvent(ctx context.Context, visit func(*Record, func(*Consumer) bool) error) error {
	return b.EachRecord(ctx, Main, ">", func(r *Record) error {
		if natsmsg.EventOf(r.Subject) == "" {
			return nil
		}
		return visit(r, func(c *Consumer) bool { return r.Seq >= c.Next })
	})
}

// DeleteBackup deletes the records of the backup, which have players' data. Call it only when the log exists. It blocks.
func DeleteBackup(ctx context.Context, store orm.Store) error {
	table := tableNamed(backupTable)
	for q := (orm.Query{Limit: pageRows, After: &orm.Position{Key: headKey}}); ; {
		rows, err := find(ctx, store, table, q)
		if len(rows) == 0 {
			return err
		}
		if err := remove(ctx, store, table, rows, q.After.Key == headKey); err != nil {
			return fmt.Errorf("delete the earlier queue's rows in the table %s: %w", backupTable, err)
		}
		q.After.Key = rows[len(rows)-1].Key
	}
}

func remove(ctx context.Context, store orm.Store, table *orm.Table, rows []orm.Row, isFirstWrite bool) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	if isFirstWrite {
		if err := store.Migrate(ctx, []*orm.Table{table}); err != nil {
			return err
		}
	}
	var group orm.Group
	for i := range rows {
		group = append(group, orm.Write{Table: table, Key: rows[i].Key, Mode: orm.Remove})
	}
	_, err := store.Save(ctx, []orm.Group{group})
	return err
}

// EachPending is queue.EachPending for the backup. It reports false if the database has no complete copy.
func (d *Database) EachPending(ctx context.Context, visit func(troupe.Ref, *troupe.Arrival)) (bool, error) {
	if !d.hasCompleteCopy() {
		return d.isUnused(ctx)
	}
	for _, p := range d.partitions() {
		err := d.backup.EachRecord(ctx, p, ">", func(r *Record) error {
			if to, method, invalid := natsmsg.ParseMessage(r.Subject); invalid == nil {
				offset := offsetOf(p, d.backup.head.Ends[p].Era, r.Seq)
				visit(to, &troupe.Arrival{At: offset.At, Partitions: offset.Partitions, Method: method, Args: r.Data, JSON: r.Header.IsJSON()})
			}
			return nil
		})
		if err != nil {
			return false, err
		}
	}
	return true, nil
}
