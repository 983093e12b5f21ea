// SPDX-License-Identifier: MIT

// The backup of a standalone node's queue, in its database (M17). It lets the node start with an empty disk.
//
// One goroutine copies the messages of all streams to the database, in stream order and in batches. A message
// counts as stored, and is delivered, only after that. So the backup has every message that has left an
// outbox or reached a receiver. backup_prune.go removes the rows that are no longer needed, and
// backup_restore.go creates new streams from the others. Nothing is delivered from the database itself.
//
// If the database is unavailable, messages wait in their outboxes and Queue.As fails.

package mq

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

const (
	// backupTimeout limits one request to the database, and the wait of a caller.
	backupTimeout = 10 * time.Second
	// backupRows and backupBytes limit one write. The last message may exceed backupBytes.
	backupRows  = 500
	backupBytes = 1 << 20
	// maxSingleReads is the most messages that are read with one request each. More are read with a cursor,
	// because a request takes milliseconds on a busy CPU, and the backup would fall further behind.
	maxSingleReads = 16
	// pruneEvery is the time between two calls of backup.prune.
	pruneEvery = 2 * time.Second
)

var (
	errBackupFenced = errors.New("another process has opened the queue's backup")
	errBackupEnded  = errors.New("the queue's server has stopped")
)

// backup belongs to one run of the embedded server. Any goroutine may call await, discard, copyAgain and
// noteHandled, also on a nil backup.
type backup struct {
	backupStore
	q  *Queue
	db *orm.DB
	nc *nats.Conn
	js jetstream.JetStream

	requests       chan backupRequest
	stop           context.CancelFunc
	closing, ended chan struct{}
	fenced         atomic.Bool

	mu sync.Mutex
	// saved is head.Ends as the database has it.
	saved map[partition]troupe.Mark
	// handled has the events that consumer groups have handled beyond their backupConsumer.Next.
	handled map[handledEvent]bool

	// The goroutine of run owns the other fields.
	token   orm.Token
	head    backupHead
	streams map[partition]*stream
	rows    map[rowID]backupRow
	// garbage has the keys of the rows to remove.
	garbage []string
	// incomplete: the streams have changed in a way that only a complete copy can follow.
	incomplete bool
	// label is that of the server's files.
	label filesLabel
}

type handledEvent struct {
	consumer string
	seq      uint64 // in the main stream
}

// backupRequest waits until the backup has a stream up to a mark.
type backupRequest struct {
	stream partition
	until  troupe.Mark
	// discard: the dead letter at the mark must be removed. again: all streams must be copied again.
	discard, again bool
	done           chan error
}

// await returns when the backup has the messages of a stream up to a sequence number. It blocks.
func (b *backup) await(ctx context.Context, stream partition, until troupe.Mark) error {
	if b == nil || until.Seq == 0 {
		return nil
	}
	b.mu.Lock()
	saved := b.saved[stream]
	b.mu.Unlock()
	if saved.Era == until.Era && saved.Seq >= until.Seq {
		return nil
	}
	return b.ask(ctx, backupRequest{stream: stream, until: until})
}

// awaitBackup is backup.await for a message of this stream.
func (s *stream) awaitBackup(ctx context.Context, seq uint64) error {
	return s.backup.await(ctx, s.part, troupe.Mark{Era: s.era, Seq: seq})
}

// discard removes a dead letter from the backup. It blocks.
func (b *backup) discard(ctx context.Context, number uint64) error {
	return b.ask(ctx, backupRequest{stream: deadStream, until: troupe.Mark{Seq: number}, discard: true})
}

// copyAgain replaces the backup, after messages were removed from the streams or added to the parked streams.
func (b *backup) copyAgain(ctx context.Context) error {
	return b.ask(ctx, backupRequest{again: true})
}

func (b *backup) ask(ctx context.Context, r backupRequest) (err error) {
	if b == nil {
		return nil
	}
	if !r.again {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, backupTimeout)
		defer cancel()
	}
	r.done = make(chan error, 1)
	for requests := b.requests; ; requests = nil {
		select {
		case requests <- r:
			continue
		case err = <-r.done:
		case <-b.ended:
			err = errBackupEnded
		case <-ctx.Done():
			err = ctx.Err()
		}
		if err != nil {
			return fmt.Errorf("%w: copy the message to the database: %w", ErrNotReady, err)
		}
		return nil
	}
}

// noteHandled records that a consumer group has handled an event, so that a successor does not repeat it.
func (b *backup) noteHandled(consumer string, header nats.Header) {
	if b == nil {
		return
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.handled[handledEvent{consumer, sourceOf(header)}] = true
}

// sourceOf returns the sequence number that an event had in the main stream, or 0.
func sourceOf(header nats.Header) (seq uint64) {
	var stream string
	_, _ = fmt.Sscan(header.Get("Nats-Stream-Source"), &stream, &seq) // the server sets it in every copy
	return seq
}

// isBroken reports whether the backup has to be opened again.
func (b *backup) isBroken() bool { return b != nil && (b.fenced.Load() || b.nc.IsClosed()) }

// start begins to serve requests. The caller calls close.
func (b *backup) start() {
	ctx, stop := context.WithCancel(context.Background())
	b.stop = stop
	go func() {
		defer close(b.ended)
		b.run(ctx)
	}()
}

// close removes the rows that the successor does not need. The server must still run.
func (b *backup) close() {
	if b == nil {
		return
	}
	close(b.closing)
	timeout := time.AfterFunc(b.q.cfg.requestTimeout/2, b.stop) // the successor is waiting
	<-b.ended
	timeout.Stop()
	b.stop()
	b.nc.Close()
}

func (b *backup) run(ctx context.Context) {
	tick := time.NewTicker(pruneEvery)
	defer tick.Stop()
	for {
		var err error
		select {
		case r := <-b.requests:
			requests := append(make([]backupRequest, 0, 1+len(b.requests)), r)
			for len(requests) < cap(requests) {
				requests = append(requests, <-b.requests)
			}
			err = b.serve(ctx, requests)
			for _, r := range requests {
				r.done <- err
			}
		case <-tick.C:
			err = b.prune(ctx, keepRows)
		case <-b.closing:
			if err := b.prune(ctx, 0); err != nil { // the successor only has more to restore
				b.q.log.Debug("mq: failed to prune the backup at shutdown", "err", err)
			}
			return
		}
		if ctx.Err() == nil {
			b.q.problems.set(faultBackup, err)
		}
	}
}

// serve fulfills all requests with as few writes as possible.
func (b *backup) serve(ctx context.Context, requests []backupRequest) error {
	wanted := make(map[partition]uint64)
	for _, r := range requests {
		end, known := b.head.Ends[r.stream]
		eraHasBegun := known && end.Era < r.until.Era
		if r.again || eraHasBegun {
			b.incomplete = true
		}
		if !r.again && !r.discard {
			wanted[r.stream] = max(wanted[r.stream], r.until.Seq)
		}
	}
	if b.incomplete {
		if err := b.copyAll(ctx); err != nil {
			return err
		}
	}
	w := b.newWrite()
	for p, until := range wanted {
		if err := b.follow(ctx, w, p, until); err != nil {
			return err
		}
	}
	for _, r := range requests {
		if r.discard {
			w.remove(rowID{deadStream, r.until.Seq})
		}
	}
	if len(wanted) > 0 {
		b.noteIdle(false)
	}
	return w.flush(ctx)
}

// noteIdle updates the label of the server's files.
func (b *backup) noteIdle(idle bool) {
	if b.label.Idle == idle || b.fenced.Load() {
		return
	}
	b.label.Idle = idle
	if err := b.label.write(b.q.cfg.singleFolder()); err != nil { // only the refusal of an empty database depends on it
		b.q.log.Debug("mq: failed to update the label of the queue's files", "err", err)
	}
}

// follow adds the messages of a stream up to a sequence number to w.
func (b *backup) follow(ctx context.Context, w *backupWrite, p partition, until uint64) error {
	s, from, err := b.source(ctx, p)
	if err != nil {
		return err
	}
	if _, known := w.head.Ends[p]; !known { // a raise has created it
		w.head.Ends[p] = troupe.Mark{Era: s.era}
	}
	end := w.head.Ends[p]
	add := func(m *jetstream.RawStreamMsg) error {
		end.Seq = m.Sequence
		w.head.Ends[p] = end
		if number, isRetry := retriedDeadLetter(s, m.Subject); isRetry { // so that no crash leaves both
			w.remove(rowID{deadStream, number})
		}
		return w.add(ctx, s, p, m)
	}
	if until > end.Seq+maxSingleReads {
		if err := s.scan(ctx, from, jetstream.ConsumerConfig{OptStartSeq: end.Seq + 1}, until, add); err != nil {
			return err
		}
	}
	for end.Seq < until {
		m, err := s.nextIn(ctx, from, ">", end.Seq+1)
		if m == nil {
			return err
		}
		if err := add(m); err != nil {
			return err
		}
	}
	return nil
}

// retriedDeadLetter returns the number of the dead letter that SendAgain has sent with a subject.
func retriedDeadLetter(s *stream, subject string) (number uint64, ok bool) {
	rest, ok := strings.CutPrefix(subject, s.name+"."+retrySender+".")
	if !ok {
		return 0, false
	}
	var era uint64
	_, err := fmt.Sscanf(rest, "%d-%d.", &era, &number)
	return number, err == nil && era == s.era
}

// source returns a stream on the backup's own connection, and the JetStream stream with its messages.
func (b *backup) source(ctx context.Context, p partition) (s *stream, from jetstream.Stream, err error) {
	part := max(p, mainStream)
	s = b.streams[part]
	if s == nil {
		s, err = b.q.openOwnStream(ctx, b.js, part)
		if err != nil {
			return nil, nil, err
		}
		b.streams[part] = s
	}
	if p == deadStream {
		return s, s.dead, nil
	}
	return s, s.messages, nil
}

// openOwnStream opens or creates a stream of a single server.
func (q *Queue) openOwnStream(ctx context.Context, js jetstream.JetStream, p partition) (*stream, error) {
	if p != mainStream {
		return q.openStream(ctx, js, p, replicasNone)
	}
	return q.openStream(ctx, js, p, 1)
}
