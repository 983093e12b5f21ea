// SPDX-License-Identifier: MIT

package queue

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/clustertime"
	"github.com/troupe-go/troupe/internal/loglimit"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/internal/sleep"
	"github.com/troupe-go/troupe/orm"
)

var (
	// ErrConfig means that a setting or a name is invalid. The text names it.
	ErrConfig = errors.New("mq: bad configuration")
	// ErrNotReady means that the database or a partition is unavailable.
	ErrNotReady = errors.New("mq: the queue is not there")

	errNoDatabase = fmt.Errorf("%w: the node has no database: give it an *orm.DB with troupe.Provide before Start", ErrConfig)
)

func notReady(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%w: %w", ErrNotReady, err)
}

// Config has the settings of mq.Config, which has their meanings and defaults, and two hooks.
type Config struct {
	Keep, KeepDead, KeepEvents time.Duration
	Tries                      int
	GiveUp                     time.Duration
	Metrics                    Metrics

	// Convert, if set, fills a new log with the content of an earlier queue. It is called again after an error.
	Convert func(context.Context, *Import) error
	// OnDead, if set, is called after a dead letter has been stored. It must not block.
	OnDead func(*DeadLetter)
}

// Metrics is mq.Metrics.
type Metrics interface {
	Sent(n int, after time.Duration)
	Taken(n int, after time.Duration)
	GivenUp()
	State(waiting int, oldest time.Duration, troubles int, dead uint64)
}

type noMetrics struct{}

func (noMetrics) Sent(int, time.Duration)               {}
func (noMetrics) Taken(int, time.Duration)              {}
func (noMetrics) GivenUp()                              {}
func (noMetrics) State(int, time.Duration, int, uint64) {}

func (c Config) withDefaults() (Config, error) {
	const day = 24 * time.Hour
	c.Keep, c.KeepDead, c.KeepEvents = cmp.Or(c.Keep, 10*time.Minute), cmp.Or(c.KeepDead, 30*day), cmp.Or(c.KeepEvents, 7*day)
	c.Tries, c.GiveUp = cmp.Or(c.Tries, 15), cmp.Or(c.GiveUp, day)
	if c.Metrics == nil {
		c.Metrics = noMetrics{}
	}
	switch {
	case min(c.Keep, c.KeepDead, c.KeepEvents) < time.Minute:
		return c, fmt.Errorf("%w: Config.Keep, KeepDead and KeepEvents must be at least a minute", ErrConfig)
	case c.Tries < 0 || c.GiveUp < 0:
		return c, fmt.Errorf("%w: Config.Tries and GiveUp must not be negative", ErrConfig)
	}
	return c, nil
}

// Queue is a node's part of the queue. It is a service of that node. Any goroutine may call its methods.
type Queue struct {
	node    *troupe.Node
	log     *slog.Logger
	repeats loglimit.Limiter
	cfg     Config
	clock   *clustertime.Clock

	ctx    context.Context // ends with the node, or with Stop
	cancel context.CancelFunc
	db     atomic.Pointer[database]
	// local has the partitions that run on this node.
	local    [MaxPartitions]atomic.Pointer[partition]
	routes   routes
	loads    atomic.Uint32 // of heads; see orm.FirstToken
	expected chan struct{} // has an element when the sweep must be alerted
	problems problems

	mu           sync.Mutex
	goroutines   sync.WaitGroup
	isStopped    bool
	unsubscribed []*worker
}

// Joiner is the type of Join. Package troupetest shares one with its servers, which also observes the queue.
type Joiner func(*troupe.Node, Config) (*Queue, error)

// Join adds the queue to a node, as its troupe.Carrier. Call it before Start. The node needs an *orm.DB by then.
// The caller must call Stop.
func Join(node *troupe.Node, cfg Config) (*Queue, error) {
	cfg, err := cfg.withDefaults()
	if err != nil {
		return nil, err
	}
	if err := node.Register(kinds()...); err != nil {
		return nil, err
	}
	q := &Queue{node: node, log: node.Logger(), cfg: cfg, clock: clustertime.Require(node), expected: make(chan struct{}, 1)}
	q.problems.log, q.problems.open = q.log, make(map[fault]*problem)
	q.ctx, q.cancel = context.WithCancel(node.Inspect().Context())
	troupe.Provide(node, q)
	troupe.Provide[troupe.Carrier](node, q)
	q.spawn(q.reportExpected)
	return q, nil
}

// spawn runs a goroutine that ends with q.ctx. It reports false instead after Stop.
func (q *Queue) spawn(run func()) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	if !q.isStopped {
		q.goroutines.Go(run)
	}
	return !q.isStopped
}

// Stop waits for the queue's goroutines. Call it after the node's Stop, and before the database is closed.
func (q *Queue) Stop(ctx context.Context) error {
	q.cancel()
	q.mu.Lock()
	q.isStopped = true
	q.mu.Unlock()
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		q.goroutines.Wait()
	}()
	select {
	case <-ended:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("mq: stop: the function of a consumer group, or a request to the database, is still running: %w", ctx.Err())
	}
}

// Wait returns when all partitions are available, or with ErrNotReady when ctx ends.
func (q *Queue) Wait(ctx context.Context) error {
	for {
		err := q.Overview(ctx).Err
		if err == nil || !sleep.For(ctx, minPause) {
			return err
		}
	}
}

// database is the node's DB, with what the queue needs of it.
type database struct {
	*orm.DB
	outboxes     private.Outboxes
	outboxTables []string
	tables       *tables
}

// database returns nil if the node has none. A DB may be provided after Join.
func (q *Queue) database() *database {
	if db := q.db.Load(); db != nil {
		return db
	}
	db, _ := troupe.Service[*orm.DB](q.node)
	if db == nil {
		return nil
	}
	outboxes := private.Of(db).(private.Outboxes)
	q.db.CompareAndSwap(nil, &database{db, outboxes, outboxes.OutboxTables(), newTables(private.Of(db).Store())})
	return q.db.Load()
}

// storedName returns an actor under the name that its kind had before any rename.
func (q *Queue) storedName(ref troupe.Ref) troupe.Ref {
	_, ref.Kind = q.database().KindNames(ref.Kind)
	return ref
}

// currentName is the reverse of storedName.
func (q *Queue) currentName(ref troupe.Ref) troupe.Ref {
	ref.Kind, _ = q.database().KindNames(ref.Kind)
	return ref
}

// Receiver returns the receiver of a stored message, under the name of this build.
func (q *Queue) Receiver(m *Message) troupe.Ref { return q.currentName(m.To) }

// Sender names the sender of a stored message, for an operator.
func (q *Queue) Sender(m *Message) string { return m.sender(q.currentName) }
