// SPDX-License-Identifier: MIT

// What an earlier queue has left in the database.

package oldqueue

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

const (
	readersTable, backupTable = "mq", "troupe_queue"
	mainReaderKey             = "mq/0"
	// retiredVersion is the version of the main reader's document after an import. The earlier queue refuses
	// that version, and then neither stores nor delivers a message.
	retiredVersion = 2
	// requestTimeout bounds one request to the database.
	requestTimeout = 30 * time.Second
)

// reader is the document of a stream's reader.
type reader struct {
	// All messages of the era up to Floor are done, except those of the receivers in Late from Next on.
	Era, Floor uint64
	Late       []struct {
		To   troupe.Ref
		Next uint64
	}
	// Read is the last message that was read, and ReadAt is when it was stored, in nanoseconds since 1970.
	Read   uint64
	ReadAt int64
	// Layout and Raises are set only for the main stream.
	Layout Layout
	Raises []raise
}

func (r *reader) offset() troupe.Mark { return troupe.Mark{Era: r.Era, Seq: r.Read} }

// Layout lists the voters that have run the embedded servers of a cluster.
type Layout struct {
	// Cluster numbers the folder of three servers.
	Cluster uint64
	Servers []string
	// From is set while the single server of that voter has the streams that three servers are to take over.
	From string
}

// IsReplicated reports whether the streams were on three servers.
func (l Layout) IsReplicated() bool { return len(l.Servers) > 1 && l.From == "" }

// raise is an increase of the number of partitions.
type raise struct {
	To int
	// Ends has the end of each stream that was in use. An actor's message beyond it does not count as stored.
	Ends []troupe.Mark
	// At is when the raise was complete, in microseconds since 1970, or 0.
	At int64
}

// Database is a snapshot of the small rows of an earlier queue.
type Database struct {
	store   orm.Store
	readers map[string]reader
	backup  backup
}

// Read returns nil if the database has never had an earlier queue. It only reads, and that queue may run meanwhile.
func Read(ctx context.Context, store orm.Store) (*Database, error) {
	d := &Database{store: store, readers: make(map[string]reader), backup: backup{store: store}}
	err := scan(ctx, store, tableNamed(readersTable), "", func(row *orm.Row) error {
		var r reader
		if err := json.Unmarshal(row.Data, &r); err != nil {
			return fmt.Errorf("row %s: %w", row.Key, err)
		}
		d.readers[row.Key] = r
		return nil
	})
	if err == nil {
		err = d.backup.readHead(ctx) // second, so that a running reader cannot seem to be ahead
	}
	main := d.reader(Main)
	if err != nil || main.Era == 0 && main.Layout.Cluster == 0 && d.backup.head.Generation == 0 {
		return nil, err
	}
	return d, nil
}

func (d *Database) reader(p Partition) reader {
	if p == Main {
		return d.readers[mainReaderKey]
	}
	return d.readers[fmt.Sprint("mq_partition/", int(p))]
}

// pauseRecord returns a reader's second document. While the reader is paused, that document has the reader's offset, and
// in ReadAt the time until which the delivered messages were sent. Its Late has the receivers of dead letters.
func (d *Database) pauseRecord(p Partition) reader {
	return d.readers[fmt.Sprintf("mq/%d/paused", p)]
}

// deliveredUntil returns a time after which no delivered message of a stream was sent, in microseconds since 1970.
func (d *Database) deliveredUntil(p Partition) int64 {
	if r, pause := d.reader(p), d.pauseRecord(p); pause.Era != 0 && pause.offset() == r.offset() {
		return time.Unix(0, pause.ReadAt).UnixMicro()
	}
	return time.Now().UnixMicro()
}

// Layout returns where the files of a cluster's queue are.
func (d *Database) Layout() Layout { return d.reader(Main).Layout }

// partitions returns all streams that have a reader, in the order in which a receiver has used them.
func (d *Database) partitions() []Partition {
	all := []Partition{Main}
	for _, r := range d.reader(Main).Raises {
		for i := 0; r.At != 0 && i < r.To; i++ {
			all = append(all, Partition(r.To+i))
		}
	}
	return all
}

// endOf returns the complete raise that has ended a stream, or nil.
func (d *Database) endOf(p Partition) *raise {
	for _, r := range d.reader(Main).Raises {
		if r.At != 0 && len(r.Ends) == p.among() {
			return &r
		}
	}
	return nil
}

// hasCompleteCopy reports whether the backup has all pending messages. It is outdated if a cluster, or
// a node with its own NATS servers, has used the database since.
func (d *Database) hasCompleteCopy() bool {
	for _, p := range d.partitions() {
		if r := d.reader(p); d.backup.head.Ends[p].Less(r.offset()) && (r.Read > 0 || p == Main) {
			return false
		}
	}
	return d.backup.head.Generation != 0 && len(d.Layout().Servers) == 0
}

// isUnused reports whether the queue is known to have never had a message.
func (d *Database) isUnused(ctx context.Context) (bool, error) {
	// This is Floor of the pause record if the reader has stopped in order, and no program has sent a message.
	const noPrograms = 2
	if main := d.reader(Main); main.Read > 0 || len(main.Raises) > 0 || d.pauseRecord(Main).Floor != noPrograms {
		return false, nil
	}
	boxes, err := openOutboxes(ctx, d.store)
	if err != nil {
		return false, err
	}
	hasSent, err := boxes.hasSent(ctx) // an actor may have sent its first message after the reader's stop
	return !hasSent, err
}

// IsSelfContained reports whether an import needs nothing but the database. It blocks.
func (d *Database) IsSelfContained(ctx context.Context) (bool, error) {
	if d.hasCompleteCopy() {
		return true, nil
	}
	return d.isUnused(ctx)
}

// retire keeps earlier versions from delivering the imported messages again. It changes no content, so
// an interrupted import can be repeated.
func (d *Database) retire(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	table := tableNamed(readersTable)
	if err := d.store.Migrate(ctx, []*orm.Table{table}); err != nil {
		return err
	}
	row, err := d.store.LoadFence(ctx, table, mainReaderKey, orm.FirstToken(orm.Fence{}, 1))
	if fenced, ok := errors.AsType[*orm.FencedError](err); ok {
		row, err = d.store.LoadFence(ctx, table, mainReaderKey, orm.FirstToken(fenced.Row.Fence(), 1))
	}
	if err != nil {
		return err
	}
	if row.Token.Seq++; row.Data == nil {
		row.Data = []byte("{}")
	}
	outcomes, err := d.store.Save(ctx, []orm.Group{{{Table: table, Key: mainReaderKey, Token: row.Token, Schema: retiredVersion, Data: row.Data}}})
	if err == nil && outcomes[0] != orm.Saved {
		return fmt.Errorf("the earlier queue is still running: %w", orm.ErrFenced)
	}
	return err
}

func tableNamed(name string) *orm.Table {
	return &orm.Table{Name: name, Extract: func(int, []byte) ([]any, error) { return nil, nil }}
}

// find treats a missing table as empty.
func find(ctx context.Context, store orm.Store, table *orm.Table, q orm.Query) ([]orm.Row, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	rows, err := store.Find(ctx, table, q)
	if err != nil && !errors.Is(err, orm.ErrSchema) {
		return nil, fmt.Errorf("read the table %s: %w", table.Name, err)
	}
	return rows, nil
}

// pageRows is small, because a row can have a megabyte.
const pageRows = 128

// errEndScan ends a scan without an error.
var errEndScan = errors.New("end of the scan")

// scan visits the rows that follow a key.
func scan(ctx context.Context, store orm.Store, table *orm.Table, after string, visit func(*orm.Row) error) error {
	for q := (orm.Query{Limit: pageRows, After: &orm.Position{Key: after}}); ; {
		rows, err := find(ctx, store, table, q)
		for i := 0; i < len(rows) && err == nil; i++ {
			err = visit(&rows[i])
			q.After.Key = rows[i].Key
		}
		if errors.Is(err, errEndScan) {
			return nil
		}
		if err != nil || len(rows) < pageRows {
			return err
		}
	}
}
