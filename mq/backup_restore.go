// SPDX-License-Identifier: MIT

// The restore of the streams from the backup (M17).
//
// The restored streams begin an era (M9), so the receivers' offsets no longer detect a repetition. The restore
// therefore compares each message with its receiver's saved offset, while nothing is delivered. It replaces a
// processed message with an internal one, from which the sender learns that the message was stored (M2).
// A restore changes nothing in the database. If it is interrupted, the next start repeats it.

package mq

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/postman"
	"github.com/troupe-go/troupe/orm"
)

// restoredLimit is the least size limit of a restored stream, in bytes.
const restoredLimit = 64 << 30

const reasonUnreadable = "in doubt: the queue was restored from the database, and the receiver's document cannot be read"

// restore is one restore into a server that nothing else uses.
type restore struct {
	q      *Queue
	db     *orm.DB
	js     jetstream.JetStream
	head   backupHead
	raises raiseList

	streams map[partition]*stream
	// offsets is as in needs, for the eras of the head.
	offsets  map[partition]*offsets
	outboxes map[troupe.Ref]*orm.Outbox // nil: unreadable
	dead     map[string]bool            // the IDs of the dead letters
	acks     []jetstream.PubAckFuture

	pending, events, deadLetters int
	undone                       repairCounts
}

// restoreFiles replaces the files of the single server with streams from the backup. replaced is the server
// of the present files, or nil. restoreFiles stops it. isLater: those files are known to be from after the backup.
func (q *Queue) restoreFiles(ctx context.Context, db *orm.DB, from backupStore, head backupHead, replaced ownServer, isLater bool) error {
	stopReplaced := sync.OnceFunc(func() { stopServer(replaced) })
	defer stopReplaced()
	// The server does not sync each message, so its files get their final name only when they are complete.
	cfg := q.cfg
	cfg.SyncLater, cfg.DataDir = true, filepath.Join(q.cfg.DataDir, "restoring")
	if err := os.RemoveAll(cfg.DataDir); err != nil {
		return err
	}
	server, err := startSingle(&cfg, q.log)
	if err != nil {
		return err
	}
	r := &restore{q: q, db: db, head: head}
	err = r.run(ctx, server, from, replaced)
	stopServer(server)
	stopReplaced()
	if err == nil {
		err = filesLabel{Game: cmp.Or(head.Game, readLabel(q.cfg.singleFolder()).Game)}.write(cfg.singleFolder())
	}
	if err == nil {
		err = replaceFolder(q.cfg.singleFolder(), cfg.singleFolder())
	}
	if err := errors.Join(err, os.RemoveAll(cfg.DataDir)); err != nil {
		return fmt.Errorf("restore the queue from the database: %w", err)
	}
	q.log.Info("mq: queue restored from the database", "pending", r.pending, "events", r.events, "dead_letters", r.deadLetters)
	if isLater || r.undone != (repairCounts{}) {
		r.undone.pending = r.pending
		q.logRepair(q.cfg.Name, r.undone)
	}
	return nil
}

// replaceFolder syncs the files in next, and moves next to folder. Outdated files stay in one folder next to it.
func replaceFolder(folder, next string) error {
	err := filepath.WalkDir(next, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		file, err := os.OpenFile(path, os.O_RDWR, 0)
		if err != nil {
			return err
		}
		return errors.Join(file.Sync(), file.Close())
	})
	if err == nil {
		err = os.RemoveAll(folder + ".outdated")
	}
	if err == nil {
		err = os.Rename(folder, folder+".outdated")
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return os.Rename(next, folder)
}

func (r *restore) run(ctx context.Context, server ownServer, from backupStore, replaced ownServer) error {
	nc, js, err := r.q.connectOwn(server)
	if err != nil {
		return err
	}
	defer nc.Close()
	r.js, r.outboxes, r.dead = js, make(map[troupe.Ref]*orm.Outbox), make(map[string]bool)
	if err := r.createStreams(ctx); err != nil {
		return err
	}
	if err := r.addAll(ctx, from); err != nil {
		return err
	}
	if replaced != nil {
		r.undone, err = r.addUndone(ctx, replaced)
		if err != nil {
			return err
		}
	}
	return r.awaitAcks(ctx)
}

// streamConfig has a higher limit than Config, because the parked messages return to the main stream, and the
// new volume may be smaller. The reader lowers the limit later.
func (r *restore) streamConfig(p partition, suffix string) jetstream.StreamConfig {
	c := r.q.cfg.streamConfig(p, suffix)
	c.MaxBytes = max(c.MaxBytes, restoredLimit)
	return c
}

func (r *restore) createStreams(ctx context.Context) (err error) {
	r.raises, err = r.q.currentRaises(ctx)
	if err != nil {
		return err
	}
	era := uint64(time.Now().UnixMicro())
	for _, end := range r.head.Ends {
		era = max(era, end.Era+1) // the predecessor's clock may be ahead
	}
	dead := r.streamConfig(mainStream, deadSuffix)
	dead.FirstSeq = r.head.Ends[deadStream].Seq + 1 // an operator's page may still show the old numbers
	if _, err := openOrCreate(ctx, r.js, dead, 1); err != nil {
		return err
	}
	r.streams, r.offsets = make(map[partition]*stream), make(map[partition]*offsets)
	for _, p := range r.raises.partitions() {
		data, err := readerInDatabase(ctx, r.q.node, p)
		if err != nil {
			return err
		}
		c := r.streamConfig(p, "")
		c.Metadata = map[string]string{
			metaEra: strconv.FormatUint(max(era, data.Era+1), 10), metaRestored: strconv.FormatUint(data.Era, 10),
			metaForgotten: strconv.FormatInt(r.head.Forgotten, 10), metaDoubt: strconv.FormatInt(r.head.Doubt, 10),
		}
		if _, err := openOrCreate(ctx, r.js, c, 1); err != nil {
			return err
		}
		if _, err := openOrCreate(ctx, r.js, r.streamConfig(mainStream, eventsSuffix), 1); err != nil {
			return err
		}
		r.streams[p], err = r.q.openOwnStream(ctx, r.js, p)
		if err != nil {
			return err
		}
		if data.Era == r.head.Ends[p].Era {
			r.offsets[p] = new(r.streams[p].offsetsOf(data))
		}
	}
	for _, c := range r.head.Consumers {
		config := jetstream.ConsumerConfig{Durable: c.Name, FilterSubject: c.Filter, FilterSubjects: c.Filters}
		if _, err := r.streams[mainStream].createConsumer(ctx, config, time.Now().Add(-time.Hour)); err != nil {
			return err
		}
	}
	return nil
}

// add restores one row.
func (r *restore) add(ctx context.Context, id rowID, m *backupMessage) error {
	if id.seq > r.head.Ends[id.stream].Seq { // see backup.commit
		return nil
	}
	if id.stream == deadStream {
		return r.addDead(ctx, m)
	}
	s := r.streams[id.stream]
	if s == nil { // the database was restored to a time before a raise was complete
		return nil
	}
	subject := m.Subject
	if processed := m.Header.Get(headerProcessed); processed != "" {
		subject = processed
	}
	if classOf(subject) == classEvent && subject == m.Subject {
		return r.addEvent(ctx, id, m)
	}
	rec := recordOf(m.raw(id.seq))
	rec.Subject = subject
	old := s.inEra(r.head.Ends[id.stream].Era)
	l := old.messageOf(rec)
	switch isMessage := classOf(subject) == classMessage; {
	case isMessage && l.Invalid == errAfterEnd.Error(): // its sender sends it again
		return nil
	case isMessage && l.Invalid == "" && rec.Number != 0: // the new era lies beyond the ends of earlier streams (M12)
		s = r.streams[partitionOf(l.To, r.raises.count())]
	}
	subject = s.name + strings.TrimPrefix(subject, old.name)
	pending := false
	if classOf(m.Subject) == classMessage {
		var err error
		pending, err = r.isPending(ctx, id, &l)
		if err != nil {
			return err
		}
	}
	if !pending {
		return r.addProcessed(ctx, s, subject, m)
	}
	r.pending++
	header := maps.Clone(m.Header)
	delete(header, headerRetryOf) // both refer to the old era
	delete(header, headerRetryFrom)
	return r.publish(ctx, &nats.Msg{Subject: subject, Header: header, Data: m.Data})
}

// isDoneByReader reports whether the reader's saved offsets are beyond a message.
func (r *restore) isDoneByReader(id rowID, l *postman.Letter) bool {
	saved := r.offsets[id.stream]
	return saved != nil && !saved.isPending(l)
}

func (r *restore) addDead(ctx context.Context, m *backupMessage) error {
	r.dead[deadID(m.Header)] = true
	cfg := &r.q.cfg
	if firstStored(m.Header, time.Now()).Before(cfg.clock.Confirmed().Add(-cfg.KeepDead)) {
		return nil
	}
	r.deadLetters++
	return r.publish(ctx, &nats.Msg{Subject: m.Subject, Header: m.Header, Data: m.Data})
}

// isPending reports whether a message has neither been processed nor dead-lettered.
func (r *restore) isPending(ctx context.Context, id rowID, l *postman.Letter) (bool, error) {
	saved := r.offsets[id.stream]
	if r.isDoneByReader(id, l) || r.dead[id.stream.idPrefix()+deadLetterOf(l, "", 0).id] {
		return false, nil
	}
	if l.Invalid != "" {
		return true, nil
	}
	box, err := r.outboxOf(ctx, l.To)
	switch {
	case err != nil:
		return false, err
	case box != nil:
		return !hasPassed(box, &l.Arrival), nil
	case saved != nil && saved.late[l.To] != 0: // the receiver was failing already
		return true, nil
	}
	return false, r.q.addDeadLetter(ctx, r.streams[id.stream], deadLetterOf(l, reasonUnreadable, 0))
}

// hasPassed reports whether a receiver would skip a message as a repetition.
func hasPassed(box *orm.Outbox, l *troupe.Arrival) bool {
	switch l.Partitions {
	case 0:
		return !box.In.Less(l.At)
	case box.Partitions:
		return !box.InPartition.Less(l.At)
	}
	return box.Partitions > l.Partitions
}

// addEvent restores an event for the consumers that have not handled it.
func (r *restore) addEvent(ctx context.Context, id rowID, m *backupMessage) error {
	var waiting []string
	handled := false
	for _, c := range r.head.Consumers {
		switch {
		case !c.receives(eventOf(m.Subject), m.Header.Get(headerConsumer)):
		case id.seq >= c.Next:
			waiting = append(waiting, c.Name)
		default:
			handled = true
		}
	}
	if !handled {
		r.events++
		return r.publish(ctx, &nats.Msg{Subject: m.Subject, Header: m.Header, Data: m.Data})
	}
	for _, consumer := range waiting {
		r.events++
		header := maps.Clone(m.Header)
		header.Set(headerConsumer, consumer)
		if err := r.publish(ctx, &nats.Msg{Subject: m.Subject, Header: header, Data: m.Data}); err != nil {
			return err
		}
	}
	return r.addProcessed(ctx, r.streams[mainStream], m.Subject, m)
}

// addProcessed keeps what prevents the repetition of a message: its sender's number, or its ID.
func (r *restore) addProcessed(ctx context.Context, s *stream, subject string, m *backupMessage) error {
	header := nats.Header{}
	for _, key := range []string{headerNumber, headerAt, headerStored, jetstream.MsgIDHeader} {
		if value := m.Header.Get(key); value != "" {
			header.Set(key, value)
		}
	}
	parts := strings.SplitN(subject, ".", 4)
	if header.Get(headerNumber) == "" || len(parts) < 4 {
		return r.publish(ctx, &nats.Msg{Subject: s.name + barrierSubject, Header: header})
	}
	header.Set(headerProcessed, subject)
	return r.publish(ctx, &nats.Msg{Subject: strings.Join(parts[:3], ".") + sentSuffix, Header: header})
}

// publish appends a message without waiting for each acknowledgment.
func (r *restore) publish(ctx context.Context, m *nats.Msg) error {
	ack, err := r.js.PublishMsgAsync(m)
	if err != nil {
		return err
	}
	r.acks = append(r.acks, ack)
	if len(r.acks) < writesAtOnce {
		return nil
	}
	return r.awaitAcks(ctx)
}

func (r *restore) awaitAcks(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, backupTimeout)
	defer cancel()
	for _, ack := range r.acks {
		select {
		case <-ack.Ok():
		case err := <-ack.Err():
			return err
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	r.acks = r.acks[:0]
	return nil
}
