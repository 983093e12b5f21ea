// SPDX-License-Identifier: MIT

// The queue of a standalone node in the command copy-database. The rows of the backup (M17) move with the other
// tables. But with the embedded store of an older version, only the queue's files have the pending messages.

package mq

import (
	"context"
	"errors"
	"fmt"
	"log/slog"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

// mover works without a running queue. Part shares it with package server.
type mover struct{ cfg Config }

// MoveQueue copies the queue's files to the backup in the store to, unless that is current. If to cannot have a backup,
// MoveQueue restores the files from the backup in from. to must have the rows of from, and documents must have the types of
// all receivers. note is for the operator.
func (m mover) MoveQueue(ctx context.Context, from, to orm.Store, documents orm.Config) (note string, err error) {
	source, sourceHasBackup := backupIn(from)
	target, targetHasBackup := backupIn(to)
	if len(m.cfg.Servers) > 0 || !sourceHasBackup && !targetHasBackup {
		return "", nil
	}
	q, db, err := m.stoppedQueue(ctx, to, documents)
	if err != nil {
		return "", fmt.Errorf("open the queue: %w", err)
	}
	defer func() { err = errors.Join(err, q.node.Stop(ctx), db.Close(ctx)) }()
	if targetHasBackup {
		return q.backUpFiles(db, target)
	}
	note, err = q.restoreFrom(db, source)
	if err != nil {
		return "", err
	}
	return note, source.removeCopy(ctx, to)
}

// removeCopy deletes the copy of the backup from a store that does not maintain it. After a later move, the node
// would otherwise report its messages as dead letters.
func (t backupStore) removeCopy(ctx context.Context, store orm.Store) error {
	for {
		rows, err := store.Find(ctx, t.table, orm.Query{Limit: minPage})
		if errors.Is(err, orm.ErrSchema) {
			return nil
		}
		if err != nil || len(rows) == 0 {
			return err
		}
		group := make(orm.Group, len(rows))
		for i, row := range rows {
			group[i] = t.removal(row.Key)
		}
		if err := store.Migrate(ctx, []*orm.Table{t.table}); err != nil { // a store may need that in each process
			return err
		}
		if _, err := store.Save(ctx, []orm.Group{group}); err != nil {
			return fmt.Errorf("delete from the table %s: %w", backupTable, err)
		}
	}
}

// borrowed lets a DB read documents by their keys, without changing the tables or closing the store.
type borrowed struct{ orm.Store }

func (borrowed) Migrate(context.Context, []*orm.Table) error { return nil }

func (borrowed) Close() error { return nil }

func (s borrowed) Find(ctx context.Context, t *orm.Table, q orm.Query) ([]orm.Row, error) {
	rows, err := s.Store.Find(ctx, &orm.Table{Name: t.Name}, q)
	if errors.Is(err, orm.ErrSchema) { // the type is new in this build
		return nil, nil
	}
	return rows, err
}

// stoppedQueue returns a queue on a node that never starts. The caller stops the node, and closes the DB.
func (m mover) stoppedQueue(ctx context.Context, store orm.Store, documents orm.Config) (*Queue, *orm.DB, error) {
	cfg, err := m.cfg.withDefaults()
	if err != nil {
		return nil, nil, err
	}
	quiet := slog.New(slog.DiscardHandler)
	documents.Logger = quiet
	db, err := orm.Open(ctx, borrowed{store}, documents)
	if err != nil {
		return nil, nil, err
	}
	node, err := troupe.New(troupe.Config{Logger: quiet})
	if err != nil {
		return nil, nil, errors.Join(err, db.Close(ctx))
	}
	troupe.Provide(node, db)
	q := newQueue(node, cfg)
	q.ctx = ctx
	return q, db, nil
}

func (q *Queue) backUpFiles(db *orm.DB, table backupStore) (note string, err error) {
	const complete = "The target also has the pending messages of the queue."
	head, err := table.readHead(q.ctx)
	if err != nil {
		return "", err
	}
	if current, err := q.isCurrent(q.ctx, head); err != nil || current {
		return complete, err
	}
	if !q.cfg.hasSingleFiles() {
		reader, err := readerInDatabase(q.ctx, q.node, mainStream)
		if err != nil || reader.Era == 0 {
			return "", err
		}
		return fmt.Sprintf("Warning: the queue's files are not in %s, so the target lacks the messages that wait in them. "+
			"Make the first start with the server's own -data, as a standalone server: it then copies them.", q.cfg.DataDir), nil
	}
	if err := q.checkRepaired(); err != nil {
		return "", err
	}
	b := q.newBackup(db, table)
	if err := b.fence(q.ctx); err != nil {
		return "", err
	}
	server, err := q.openBackup(b)
	if err != nil {
		return "", err
	}
	b.nc.Close()
	stopServer(server)
	return complete, nil
}

// checkRepaired fails if the queue's files have messages that a database restore has rolled back.
func (q *Queue) checkRepaired() error {
	server, err := startSingle(&q.cfg, q.log)
	if err != nil {
		return err
	}
	defer stopServer(server)
	_, isLater, err := q.compareFiles(q.ctx, server, backupHead{}, false)
	if err == nil && isLater {
		return fmt.Errorf("the source is older than the queue's files in %s; run cancel-copy, start the server on the source until it "+
			`logs "queue repaired", and copy again`, q.cfg.DataDir)
	}
	return err
}

func (q *Queue) restoreFrom(db *orm.DB, table backupStore) (note string, err error) {
	head, err := table.readHead(q.ctx)
	if err != nil || head.Generation == 0 {
		return "", err
	}
	server, _, err := q.startFromBackup(q.ctx, db, table, head)
	if err != nil {
		return "", err
	}
	stopServer(server)
	return fmt.Sprintf("The pending messages of the queue are in %s, so keep this -data.", q.cfg.DataDir), nil
}
