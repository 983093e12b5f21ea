// SPDX-License-Identifier: MIT

// The sender's outbox appends saved messages to the main stream. The reader, a singleton actor, reads
// that stream and delivers each message on its receiver's turn. The invariants Q1 to Q6 are in
// durable.go of package troupe. This package adds:
//
//   - M1: a message leaves its outbox only after the save that contains it has committed.
//   - M2: an append names the sender's previous message, and the stream refuses it if the sender's
//     last message is another one. The sender then looks that one up. So a lost response, a crash or
//     a paused process never causes a second copy.
//   - M3: the reader activates the senders whose stored outboxes have due messages, so a message
//     does not depend on its sender staying in memory.
//   - M6: the reader saves in its document the offsets at which its successor resumes.
//   - M7: a message that cannot be delivered is kept as a dead letter.
//   - M8: messages are purged after Config.Keep. A sender's message that is older than those purged,
//     and not in the stream, is in doubt: it becomes a dead letter, never a second copy.
//   - M9: a stream that is new, or has lost its end, begins an era, and offsets of an older era
//     are smaller.
//   - M10: a restored database is older than the stream. Before any sender continues, messages that
//     were pending at the backup are made pending again, and those sent later become dead letters. An unread
//     message that its sender does not know proves a restore, so a deleted sender keeps its outbox until the
//     readers are beyond its messages. The history keeps what a repair removes, in case the backup was the wrong one.
//   - M11: purging does not wait for any receiver. A pending message is copied to the parked stream,
//     and the reader's index points there, before the main stream loses it.
//   - M16: a sender that has not saved that a message is stored repeats it, and a stream that has lost its
//     files cannot refuse it. So a new era records until when delivered messages were sent, and its reader
//     dead-letters the actors' messages up to that time. A reader knows that time exactly, and saves it when
//     it stops or loses the servers. After a crash, its successor takes the time of its own activation.
//   - M17: a standalone node copies each message to its database before the message counts as stored or is
//     delivered. A start without the queue's files restores them; see backup.go.
//   - M18: such a node trusts only files that continue that copy. After a database restore, it restores the files
//     instead of repairing them, and dead-letters their later messages. It sets the files of another game aside.

package mq

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/ballast"
	"github.com/troupe-go/troupe/internal/clustertime"
	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/internal/postman"
	"github.com/troupe-go/troupe/internal/serving"
	"github.com/troupe-go/troupe/internal/wallclock"
	"github.com/troupe-go/troupe/orm"
)

// ErrNotReady means that the queue's servers are unreachable, have no majority, or refuse the request.
// Messages wait in their senders' outboxes.
var ErrNotReady = errors.New("mq: the queue is not there")

// Queue is a node's part of the queue: its connection and, on some voters, a server. Any
// goroutine may call its methods.
type Queue struct {
	node *troupe.Node
	log  *slog.Logger
	cfg  Config

	ctx    context.Context // ends with Stop
	cancel context.CancelFunc
	done   sync.WaitGroup // of host, readers and workers

	opening [2 * maxPartitions]attempts // by partition; to open or compare its stream
	disk    disk                        // used only by host
	copied  uint64                      // used only by host: the NATS cluster to which it has copied the streams of a single server
	wake    chan struct{}               // has an element when host should run its checks now
	joined  time.Time
	reach   *serving.Check
	// pinged is the connection of the last ping, if that has succeeded.
	pinged atomic.Pointer[pingedPath]
	// unavailable is true if the last check of the queue has failed. Only host uses it.
	unavailable bool
	missing     missingParts
	// triedStart: the first start of a standalone node's server has succeeded or failed.
	triedStart atomic.Bool
	// Only host uses inherited and hasOldBackup; see inheritBackup.
	inherited, hasOldBackup bool

	// process is nil in a cluster. release lets the successor of a standalone node begin.
	process *identity.Process
	release func(context.Context) error

	view      view
	positions positions
	// agreed is true when this node has verified that the database is not older than any partition (M15).
	agreed    atomic.Bool
	comparing attempts // runs that comparison
	// checked is true, by partition, when the messages from before this node's start need no comparison; see unread.go.
	checked [2 * maxPartitions]atomic.Bool

	// denied is true on a gateway-only node, which may not use the embedded servers.
	denied atomic.Bool
	// hasSenders is true once an actor of this node has sent a message.
	hasSenders atomic.Bool
	// hasPrograms is true once this node has sent or read a message that is from no actor.
	hasPrograms atomic.Bool

	versions  versions // of Config.Servers
	problems  problems
	refused   refusals
	dialError atomic.Pointer[error] // of the last attempt to connect that failed

	mu   sync.Mutex
	site site
	// connected is closed and replaced when site gets a connection.
	connected chan struct{}
	streams   [2 * maxPartitions]*stream  // by partition; nil: to be opened
	readers   [2 * maxPartitions]*reading // by partition; the last that has run on this node
}

// Join adds the queue to a node, so that its actors can send and receive durable messages. Call it on
// each node before Start, and provide an *orm.DB that has the types of Documents. It fails with
// ErrConfig only, and does not wait for the servers. In virtual time it logs a warning, because NATS can
// hang there; use troupetest.Queue in such tests.
func Join(node *troupe.Node, cfg Config) (*Queue, error) {
	cfg, err := cfg.withDefaults()
	if err != nil {
		return nil, err
	}
	if wallclock.Virtual() && !cfg.virtualTime {
		node.Logger().Warn("mq: NATS can hang in the virtual time of testing/synctest",
			"remedy", "use troupetest.Config.Server, or join a troupetest.Queue instead")
	}
	if len(cfg.Servers) == 0 {
		if err := os.MkdirAll(cfg.DataDir, 0o700); err != nil {
			return nil, fmt.Errorf("%w: Config.DataDir: %w", ErrConfig, err)
		}
	}
	q := newQueue(node, cfg)
	q.ctx, q.cancel = context.WithCancel(context.Background())
	partitions := troupe.Virtual[reader](partitionKind, troupe.IdleAfter(-1), troupe.PlaceBy(placeReader))
	if err := node.Register(troupe.Singleton[reader](kindName), partitions); err != nil {
		q.cancel()
		return nil, err
	}
	troupe.Provide[troupe.Carrier](node, q)
	troupe.Provide[postman.Reporter](node, consoleProblems{q})
	troupe.Provide(node, q)
	if len(cfg.Servers) > 0 && !cfg.SyncLater && !cfg.ServersSync {
		q.log.Warn("mq: cannot verify that the NATS servers sync to disk before they acknowledge; by default a power cut loses up to 2 minutes of messages",
			"remedy", "set jetstream.sync_interval to always on the servers and mq.Config.ServersSync here, or accept the risk with mq.Config.SyncLater")
	}
	if p, standalone := troupe.Service[*identity.Process](node); standalone {
		q.process, q.release = p, p.Hold()
		p.Dir = cmp.Or(p.Dir, cfg.DataDir)
	}
	q.done.Go(q.host)
	if len(cfg.Servers) > 0 {
		q.done.Go(q.watchVersions)
	}
	return q, nil
}

// newQueue returns a queue without a context, which runs no goroutine.
func newQueue(node *troupe.Node, cfg Config) *Queue {
	cfg.clock = clustertime.Require(node)
	q := &Queue{node: node, log: node.Logger(), cfg: cfg, disk: disk{dir: cfg.DataDir, marks: ballast.Marks{Low: leastDisk}}}
	monitor, _ := troupe.Service[*serving.Monitor](node)
	q.reach = monitor.Add(serving.Queue)
	q.missing.registers, _ = troupe.Service[serving.Registers[troupe.Member]](node)
	q.wake, q.connected, q.joined = make(chan struct{}, 1), make(chan struct{}), time.Now()
	q.view.reading, q.comparing.running = make(chan struct{}, 1), make(chan struct{}, 1)
	for p := range q.opening {
		q.opening[p].running = make(chan struct{}, 1)
	}
	q.problems.log, q.problems.open = q.log, make(map[problemKey]*problem)
	return q
}

// kindName is also the name of the reader's document.
const kindName = "mq"

// Documents returns the document types of the queue, for orm.Config.Types.
func Documents() []*orm.Type { return []*orm.Type{orm.Document[ReaderData](kindName)} }

// Stop ends the connection and this node's server. Call it after the node's Stop, and before
// the database is closed.
//
// A server that has lost its peers while it was catching up takes 5 s or more to end. Its files are
// consistent at any time, so Stop then returns nil when ctx ends, and the server ends in the background.
func (q *Queue) Stop(ctx context.Context) error {
	q.cancel()
	ended := make(chan struct{})
	var closing, behind atomic.Bool
	go func() {
		defer close(ended)
		q.done.Wait()
		behind.Store(catchingUp(q.here().server))
		closing.Store(true)
		q.leave()
		q.releaseDatabase(ctx)
	}()
	select {
	case <-ended:
		return nil
	case <-ctx.Done():
	}
	switch {
	case !closing.Load():
		return fmt.Errorf("mq: stop: a handler or a request is still running: %w", ctx.Err())
	case behind.Load():
		q.log.Info("mq: server was catching up, its shutdown continues in the background")
		return nil
	}
	return fmt.Errorf("mq: stop: the server is still shutting down: %w", ctx.Err())
}

func (q *Queue) releaseDatabase(ctx context.Context) {
	if q.release == nil {
		return
	}
	if err := q.release(ctx); err != nil {
		q.log.Warn("troupe: failed to release the database, a successor waits 3 s longer", "err", err)
	}
}

// Wait returns when the queue is available, or with ErrNotReady when ctx ends. Calling it is optional.
func (q *Queue) Wait(ctx context.Context) error {
	for {
		_, err := q.open(ctx)
		if err == nil {
			return nil
		}
		if !sleep(ctx, q.ctx, beginEvery) {
			return fmt.Errorf("%w: %w", ErrNotReady, err)
		}
	}
}

// apiTime bounds one request to the servers. Tests can set Config.requestTimeout instead.
const apiTime = 2 * time.Second

// open is openPartition for the main stream.
func (q *Queue) open(ctx context.Context) (*stream, error) {
	return q.openPartition(ctx, mainStream)
}

// openPartition returns the stream of a partition, and creates it if it is missing. It fails while the
// servers have no majority.
func (q *Queue) openPartition(ctx context.Context, p partition) (*stream, error) {
	q.mu.Lock()
	s := q.streams[p]
	q.mu.Unlock()
	if s != nil {
		return s, nil
	}
	err := q.opening[p].run(ctx, func() (err error) {
		s, err = q.tryOpen(ctx, p)
		return err
	})
	return s, err
}

// tryOpen is one attempt of openPartition.
func (q *Queue) tryOpen(ctx context.Context, p partition) (*stream, error) {
	q.mu.Lock()
	s, at := q.streams[p], q.site
	q.mu.Unlock()
	if s != nil {
		return s, nil
	}
	if err := q.notConnected(at.nc); err != nil {
		return nil, err
	}
	if at.layout.From != "" {
		return nil, fmt.Errorf("%w: %s copies its messages to the other servers", ErrNotReady, at.layout.From)
	}
	if len(q.cfg.Servers) > 0 {
		if err := q.versions.require(ctx, at.nc); err != nil {
			return nil, err
		}
	}
	if p != mainStream {
		if _, err := q.open(ctx); err != nil {
			return nil, err
		}
		at.replicas = replicasNone // see createPartition
	}
	s, err := q.openStream(ctx, at.js, p, at.replicas)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrNotReady, err)
	}
	s.backup = at.backup
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.site.nc == at.nc { // otherwise the connection has been replaced meanwhile
		q.streams[p] = s
	}
	return s, nil
}

// openForSenders is openPartition for appending messages. It fails while the database may be older than the
// stream, because the senders' stored messages must be examined first; see restored.go.
func (q *Queue) openForSenders(ctx context.Context, p partition) (*stream, error) {
	if err := q.compareAll(ctx); err != nil {
		return nil, err
	}
	s, err := q.openPartition(ctx, p)
	if err != nil || s.agrees.Load() {
		return s, err
	}
	err = q.opening[p].run(ctx, func() error {
		if s.agrees.Load() { // another sender has compared them meanwhile
			return nil
		}
		if err := q.compare(ctx, s); err != nil {
			return fmt.Errorf("%w: %w", ErrNotReady, err)
		}
		s.agrees.Store(true)
		return nil
	})
	if err != nil {
		return nil, err
	}
	return s, nil
}

// lost drops s from the cache after a timeout or an unexpected response, so that the stream is opened again.
func (q *Queue) lost(s *stream) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.streams[s.part] == s {
		q.streams[s.part] = nil
	}
}

// sleep waits for d. It reports false if ctx or other, which may be nil, ends first.
func sleep(ctx, other context.Context, d time.Duration) bool {
	var ended <-chan struct{}
	if other != nil {
		ended = other.Done()
	}
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return true
	case <-ctx.Done():
	case <-ended:
	}
	return false
}
