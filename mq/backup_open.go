// SPDX-License-Identifier: MIT

// The start of a single server with a backup (M17): it continues with its own files, or restores them.

package mq

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/orm"
)

// backupDatabase returns the node's database if that can keep a backup, and otherwise nil.
func (q *Queue) backupDatabase() (*orm.DB, backupStore) {
	db, ok := troupe.Service[*orm.DB](q.node)
	if !ok || db == nil {
		return nil, backupStore{}
	}
	table, ok := backupIn(private.Of(db).Store())
	if !ok {
		return nil, backupStore{}
	}
	return db, table
}

// backupIn returns the table of the backup, if the store can keep one and may outlive the queue's files: on a
// server, or as the embedded store's backup.
func backupIn(store orm.Store) (table backupStore, ok bool) {
	isShared := !store.Capabilities().Exclusive
	_, hasBackups := store.(interface{ Backup(io.Writer) error })
	return newBackupStore(store), isShared || hasBackups
}

func (q *Queue) newBackup(db *orm.DB, table backupStore) *backup {
	return &backup{
		backupStore: table, q: q, db: db, requests: make(chan backupRequest, backupRows),
		closing: make(chan struct{}), ended: make(chan struct{}),
		handled: make(map[handledEvent]bool), streams: make(map[partition]*stream), rows: make(map[rowID]backupRow),
	}
}

// openBackup starts the single server, and makes it agree with a backup that has been fenced.
func (q *Queue) openBackup(b *backup) (ownServer, error) {
	server, continues, err := q.startFromBackup(q.ctx, b.db, b.backupStore, b.head)
	if err != nil {
		return nil, err
	}
	if err := b.open(q.ctx, server, continues); err != nil {
		stopServer(server)
		return nil, err
	}
	return server, nil
}

// startStandalone starts the server of a standalone node, and connects to it.
func (q *Queue) startStandalone() error {
	db, table := q.backupDatabase()
	if db == nil {
		return q.startWithoutBackup()
	}
	if !q.process.Holds() { // opening the backup would fence a successor
		return fmt.Errorf("%w: the node cannot renew its lease in the database", ErrNotReady)
	}
	defer q.reportSlowStart()()
	b := q.newBackup(db, table)
	err := b.fence(q.ctx)
	// Earlier versions needed fewer privileges and tables. With a wrapper that skips Migrate, the table stays missing.
	if errors.Is(err, orm.ErrRefused) || errors.Is(err, orm.ErrSchema) {
		q.log.Error("mq: the database refuses the queue's backup, so a start with an empty -data loses messages", "err", err,
			"remedy", "grant the privileges in docs/operate/databases.md, including DELETE and CREATE, and restart with the same -data")
		return q.startWithoutBackup()
	}
	if err != nil {
		return err
	}
	server, err := q.openBackup(b)
	if err != nil {
		return err
	}
	b.start()
	q.noteChecked() // by compareFiles
	err = q.connect(site{server: server, replicas: 1, backup: b})
	if err != nil {
		b.close()
	}
	return err
}

var errRestoring = errors.New("the node is restoring the queue from the database, or copying it there")

// reportSlowStart makes a start that takes long a problem, until the result is called.
func (q *Queue) reportSlowStart() (end func()) {
	ctx, cancel := context.WithCancel(q.ctx)
	f := faultUnavailable
	f.remedy = "wait, and check the load of the database; messages wait in their senders' outboxes"
	q.done.Go(func() {
		for sleep(ctx, nil, readLater) {
			q.problems.report(f, errRestoring)
		}
	})
	return cancel
}

// maxStartWait limits awaitStart.
const maxStartWait = 30 * time.Second

// awaitStart waits while a standalone node that already serves players starts its server for the first time.
func (q *Queue) awaitStart(ctx context.Context) {
	if q.process == nil || len(q.cfg.Servers) > 0 {
		return
	}
	for end := time.Now().Add(maxStartWait); !q.triedStart.Load() && time.Now().Before(end); {
		if q.node.Health().State != "running" || !sleep(ctx, q.ctx, 10*time.Millisecond) {
			return
		}
	}
}

func (q *Queue) startWithoutBackup() error {
	server, err := startSingle(&q.cfg, q.log)
	if err != nil {
		return err
	}
	return q.connect(site{server: server, replicas: 1})
}

// fence reads the head, and makes the writes of a predecessor fail. It also checks that rows can be removed.
func (b *backup) fence(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, backupTimeout)
	defer cancel()
	if err := b.store.Migrate(ctx, []*orm.Table{b.table}); err != nil {
		return fmt.Errorf("create the table %s: %w", backupTable, err)
	}
	if err := b.removeAll(ctx, []string{rowID{}.key(0)}); err != nil {
		return err
	}
	row, err := b.store.LoadFence(ctx, b.table, headKey, orm.FirstToken(orm.Fence{}, 1))
	if err != nil {
		return fmt.Errorf("load the table %s: %w", backupTable, err)
	}
	b.token = row.Token
	b.head, err = decodeHead(row)
	return err
}

// startFromBackup starts the single server, on restored files unless its own continue the backup (M18).
// continues reports that the backup was made from the server's files.
func (q *Queue) startFromBackup(ctx context.Context, db *orm.DB, table backupStore, head backupHead) (server ownServer, continues bool, err error) {
	if err := q.selectFiles(ctx, head); err != nil {
		return nil, false, err
	}
	current, err := q.isCurrent(ctx, head)
	if err != nil {
		return nil, false, err
	}
	isLater := false
	if !current || q.cfg.hasSingleFiles() {
		server, err = startSingle(&q.cfg, q.log)
		if err != nil {
			return nil, false, err
		}
		continues, isLater, err = q.compareFiles(ctx, server, head, current)
		if err != nil {
			stopServer(server)
			return nil, false, err
		}
		if continues || !current {
			return server, continues, nil
		}
	}
	if err := q.restoreFiles(ctx, db, table, head, server, isLater); err != nil {
		return nil, false, err
	}
	server, err = startSingle(&q.cfg, q.log)
	return server, false, err
}

// compareFiles reports whether the files of a server continue a backup, or else whether they are known to be later than
// the database. If the backup is not current, it has the reader repair such files.
func (q *Queue) compareFiles(ctx context.Context, server ownServer, head backupHead, current bool) (continues, isLater bool, err error) {
	nc, js, err := q.connectOwn(server)
	if err != nil {
		return false, false, err
	}
	defer nc.Close()
	if current {
		opened := readLabel(q.cfg.singleFolder()).Opened
		if opened != 0 && head.Opened != 0 && opened != head.Opened {
			return false, opened > head.Opened, nil
		}
		if has, err := q.hasMessagesOf(ctx, js, head); !has {
			return false, false, err
		}
	}
	raises, err := q.currentRaises(ctx)
	if err != nil {
		return false, false, err
	}
	var main *stream
	for _, p := range raises.partitions() {
		s, err := q.openOwnStream(ctx, js, p)
		if err != nil {
			return false, false, err
		}
		main = cmp.Or(main, s)
		copied := troupe.Mark{}
		if current {
			copied = head.Ends[p]
		}
		switch err := q.compareFully(ctx, s, copied); {
		case errors.Is(err, errRestored) && current:
			return false, true, nil
		case errors.Is(err, errRestored):
			return false, true, main.storeWitness(ctx, toRepair)
		case errors.Is(err, errToRepair): // the backup may have been copied from the files before their repair
			return current, true, nil
		case err != nil:
			return false, false, err
		}
	}
	return current, false, nil
}

// isCurrent reports whether there is a backup, and no reader has gone beyond it. A reader does that in a
// cluster, with Config.Servers, and in a version without the backup.
func (q *Queue) isCurrent(ctx context.Context, head backupHead) (bool, error) {
	if head.Generation == 0 {
		return false, nil
	}
	ctx, cancel := context.WithTimeout(ctx, backupTimeout)
	defer cancel()
	raises, err := q.currentRaises(ctx)
	if err != nil {
		return false, err
	}
	for _, p := range raises.partitions() {
		data, err := readerInDatabase(ctx, q.node, p)
		if err != nil {
			return false, err
		}
		readerIsAhead := data.Read > 0 && head.Ends[p].Less(data.place())
		if readerIsAhead {
			return false, nil
		}
	}
	return true, nil
}

// hasMessagesOf reports whether each stream of a server has reached its end in the backup.
func (q *Queue) hasMessagesOf(ctx context.Context, js jetstream.JetStream, head backupHead) (bool, error) {
	for p, end := range head.Ends {
		name := q.cfg.Name + deadSuffix
		if p != deadStream {
			name = p.name(q.cfg.Name)
		}
		found, err := lookFor(ctx, js, name)
		if errors.Is(err, jetstream.ErrStreamNotFound) {
			return false, nil
		}
		if err != nil {
			return false, err
		}
		info := found.CachedInfo()
		otherEra := p != deadStream && eraOf(info) != end.Era
		if info.State.LastSeq < end.Seq || otherEra {
			return false, nil
		}
	}
	return true, nil
}

// connectOwn opens a further connection to a server in this process. The caller closes it.
func (q *Queue) connectOwn(server ownServer) (*nats.Conn, jetstream.JetStream, error) {
	nc, err := nats.Connect("", inProcess(server), nats.NoReconnect())
	if err != nil {
		return nil, nil, err
	}
	js, err := jetstream.New(nc, jetstream.WithDefaultTimeout(q.cfg.requestTimeout))
	if err != nil {
		nc.Close()
		return nil, nil, err
	}
	return nc, js, nil
}

// open makes the backup agree with the server, before anything else uses that server.
func (b *backup) open(ctx context.Context, server ownServer, continues bool) (err error) {
	b.nc, b.js, err = b.q.connectOwn(server)
	if err != nil {
		return err
	}
	b.saved = b.head.Ends
	err = b.catchUp(ctx, continues)
	if err == nil {
		err = b.labelFiles(ctx)
	}
	if err != nil {
		b.nc.Close()
		return fmt.Errorf("copy the queue to the database: %w", err)
	}
	return nil
}

// labelFiles gives the head and the server's files a new common label. After a crash between the two, the next start restores the files.
func (b *backup) labelFiles(ctx context.Context) error {
	folder, w := b.q.cfg.singleFolder(), b.newWrite()
	w.head.Game = cmp.Or(b.head.Game, readLabel(folder).Game, b.head.Ends[mainStream].Era)
	w.head.Opened = max(time.Now().UnixMicro(), b.head.Opened+1)
	if err := w.flush(ctx); err != nil {
		return err
	}
	b.label = filesLabel{Game: b.head.Game, Opened: b.head.Opened, Idle: len(b.rows) == 0}
	return b.label.write(folder)
}

func (b *backup) catchUp(ctx context.Context, continues bool) (err error) {
	if err := b.removeIncomplete(ctx); err != nil {
		return err
	}
	if continues {
		continues, err = b.resume(ctx)
	}
	if err != nil || continues {
		return err
	}
	if err := b.deadLetterOutdated(ctx); err != nil {
		return err
	}
	if err := b.copyAll(ctx); err != nil {
		return err
	}
	b.garbage, err = b.keysExcept(ctx, b.head.Generation)
	return err
}

// removeIncomplete removes the rows of interrupted copies, so that repeated failures do not fill the database.
func (b *backup) removeIncomplete(ctx context.Context) error {
	keys, err := b.keysExcept(ctx, b.head.Generation)
	if err != nil || len(keys) == 0 {
		return err
	}
	head, err := json.Marshal(b.head)
	if err != nil {
		return err
	}
	if err := b.commit(ctx, head, nil); err != nil { // see removeAll
		return err
	}
	return b.removeAll(ctx, keys)
}

const reasonOutdated = "in doubt: it was in the queue's backup when a version without that backup started, and may have been processed"

// deadLetterOutdated keeps the messages of a backup that was not restored, because a reader has gone beyond it with
// other files. That happens after a rollback to 977a3622 with an empty disk.
func (b *backup) deadLetterOutdated(ctx context.Context) error {
	current, err := b.q.isCurrent(ctx, b.head)
	if err != nil || current || b.head.Generation == 0 {
		return err
	}
	main, _, err := b.source(ctx, mainStream)
	if err != nil || main.era == b.head.Ends[mainStream].Era {
		return err
	}
	return b.each(ctx, b.head.Generation, func(id rowID, m *backupMessage) error {
		if id.stream == deadStream {
			_, err := main.publish(ctx, &nats.Msg{Subject: m.Subject, Header: m.Header, Data: m.Data})
			return err
		}
		from, to, method, err := parseMessageSubject(m.Subject)
		if err != nil {
			return nil //nolint:nilerr // an event, or an internal message
		}
		return b.q.addDeadLetter(ctx, main, deadLetter{
			to: to, method: method, args: m.Data, json: isJSON(m.Header), from: from, why: reasonOutdated, id: id.key(b.head.Generation),
		})
	})
}

// resume reads the rows, and reports whether the backup can follow the streams from its ends.
func (b *backup) resume(ctx context.Context) (canFollow bool, err error) {
	var deadLetters uint64
	err = b.each(ctx, b.head.Generation, func(id rowID, m *backupMessage) error {
		s, _, err := b.source(ctx, id.stream)
		if err != nil {
			return err
		}
		b.rows[id], _ = s.backupRowOf(id.stream, m.raw(id.seq))
		if id.stream == deadStream {
			deadLetters++
		}
		return nil
	})
	if err != nil {
		return false, err
	}
	for p, end := range b.head.Ends {
		_, from, err := b.source(ctx, p)
		if err != nil {
			return false, err
		}
		state := from.CachedInfo().State
		deadChanged := p == deadStream && (state.Msgs != deadLetters || state.LastSeq != end.Seq)
		if deadChanged || state.FirstSeq > end.Seq+1 {
			return false, nil
		}
	}
	return true, nil
}

// inheritBackup gives a voter of a new cluster the queue of the standalone node that had the database before. The
// servers then copy those files; see Layout.From. It reports whether the voter may report to the reader.
func (q *Queue) inheritBackup() (ready bool, err error) {
	db, table := q.backupDatabase()
	if q.inherited || db == nil || len(q.node.Voters()) == 0 {
		return true, nil
	}
	// A member announces its kinds when the cluster owns the database, and so after the standalone node has stopped.
	if !slices.ContainsFunc(q.node.Members(), func(m troupe.Member) bool { return len(m.Kinds) > 0 }) {
		return false, nil
	}
	ctx, cancel := context.WithTimeout(q.ctx, backupTimeout)
	defer cancel()
	reader, err := readerInDatabase(ctx, q.node, mainStream)
	if err != nil {
		return false, nil //nolint:nilerr // the reader needs the database too, and the saves report an outage
	}
	var head backupHead
	if len(reader.Layout.Servers) == 0 && reader.Era != 0 {
		head, err = table.readHead(ctx)
	}
	if err != nil {
		return false, err
	}
	current, err := q.isCurrent(ctx, head)
	if err != nil {
		return false, err
	}
	if current {
		server, _, err := q.startFromBackup(q.ctx, db, table, head)
		if err != nil {
			return false, err
		}
		stopServer(server)
		q.hasOldBackup = true
	}
	if err := q.cfg.removeLabel(); err != nil {
		return false, err
	}
	q.inherited = true
	return true, nil
}

// dropBackup deletes the backup of the standalone node, when the cluster's servers have its messages.
func (q *Queue) dropBackup() error {
	_, table := q.backupDatabase()
	b := &backup{backupStore: table, q: q}
	if err := b.fence(q.ctx); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(q.ctx, backupTimeout)
	defer cancel()
	if err := b.commit(ctx, nil, nil); err != nil && !errors.Is(err, errBackupFenced) { // another voter does the same
		return err
	}
	keys, err := table.keysExcept(q.ctx, 0)
	if err != nil {
		return err
	}
	if err := table.removeAll(q.ctx, keys); err != nil {
		return err
	}
	q.hasOldBackup = false
	return nil
}
