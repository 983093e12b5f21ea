// SPDX-License-Identifier: MIT

// A running partition: it loads the state machine, and commits its changes in groups.

package queue

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/backoff"
	"github.com/troupe-go/troupe/internal/sleep"
	"github.com/troupe-go/troupe/orm"
)

// partition lives as long as one instance of its actor. Any goroutine may call its methods, after opened is closed.
type partition struct {
	q      *Queue
	number int
	actor  *troupe.Actor
	fence  troupe.Fence
	tables *tables

	ctx    context.Context // ends with the instance
	cancel context.CancelFunc
	tasks  sync.WaitGroup
	opened chan struct{}
	// closing asks for a last commit, after which closed is closed.
	closing, closed chan struct{}
	work            chan struct{} // has an element when a commit may be due

	delivery *delivery
	groups   *groups
	sweeper  *sweeper // nil except in the first partition
	// claims serializes the requests that read a row and then change it.
	claims claims
	// partitions is head.Partitions as the database has it.
	partitions atomic.Int32
	// hasIDs is set when an ID has been stored since they were last expired.
	hasIDs atomic.Bool

	mu    sync.Mutex
	state *state
	// batch is that of state.next.
	batch *batch
}

// batch lets requests wait for a change.
type batch struct{ taken, saved chan struct{} }

func newBatch() *batch { return &batch{make(chan struct{}), make(chan struct{})} }

var (
	errEnded       = errors.New("the partition has stopped or moved")
	errNoPartition = errors.New("the queue has no such partition")
)

// tidyEvery is how long rows stay after their messages are done, if no other commit removes them.
const tidyEvery = time.Second

func retryPauses() backoff.Backoff {
	return backoff.Backoff{Min: 50 * time.Millisecond, Max: 2 * time.Second}
}

func newPartition(q *Queue, number int, actor *troupe.Actor) *partition {
	p := &partition{
		q: q, number: number, actor: actor, fence: actor.Fence(), tables: q.database().tables, batch: newBatch(),
		opened: make(chan struct{}), closing: make(chan struct{}), closed: make(chan struct{}), work: make(chan struct{}, 1),
	}
	p.ctx, p.cancel = context.WithCancel(q.ctx)
	return p
}

// run returns when the partition has ended, and all its goroutines have.
func (p *partition) run() {
	defer p.tasks.Wait()
	defer close(p.closed)
	defer p.cancel()
	var w *writer
	err := p.repeat(func() (err error) {
		w, err = p.open()
		return err
	})
	if err == nil {
		p.start()
		err = p.commitChanges(w)
	}
	switch {
	case p.ctx.Err() != nil, err == nil:
	case errors.Is(err, errNoPartition):
		p.actor.Passivate()
	default:
		p.actor.Fenced() // a later instance reads what the database has
	}
}

// repeat calls attempt until it succeeds, the partition ends, or the error is one that no repetition can fix.
func (p *partition) repeat(attempt func() error) error {
	for pauses := retryPauses(); ; {
		err := attempt()
		if err == nil || p.ctx.Err() != nil || errors.Is(err, orm.ErrFenced) || errors.Is(err, errNoPartition) {
			p.q.problems.set(faultDatabase.in(p.number), nil)
			return err
		}
		p.q.problems.set(faultDatabase.in(p.number), err)
		if !sleep.For(p.ctx, pauses.Next()) {
			return err
		}
	}
}

func (p *partition) open() (*writer, error) {
	if err := p.tables.create(p.ctx); err != nil {
		return nil, err
	}
	if p.number != 0 { // its first head is from a split, whose insert must not find a row
		exists, err := p.tables.get(p.ctx, p.tables.log, headKey(p.number), nil)
		if err != nil {
			return nil, err
		}
		if !exists {
			return nil, errNoPartition
		}
	}
	w, h, err := p.tables.fence(p.ctx, p.number, orm.FirstToken(p.fence, p.q.loads.Add(1)))
	if err == nil && h.Era == 0 {
		h, err = createLog(p.ctx, w, p.q.cfg.Convert)
	}
	if err != nil {
		return nil, err
	}
	p.state, err = w.load(p.ctx, h, time.Now())
	return w, err
}

// start begins the work on a loaded state.
func (p *partition) start() {
	s := p.state
	p.partitions.Store(int32(s.head.Partitions))
	p.hasIDs.Store(true)
	p.delivery, p.groups = newDelivery(p, s.head.Era, sum(s.head.Parked) > 0), newGroups(p)
	for _, g := range s.journal.segments {
		p.delivery.add(g.entries)
	}
	if p.number == 0 {
		p.sweeper = newSweeper(p)
		p.tasks.Go(p.sweeper.run)
	}
	p.tasks.Go(p.delivery.run)
	p.tasks.Go(p.releaseReceipts)
	p.tasks.Go(p.maintain)
	p.tasks.Go(p.watchMembers)
	close(p.opened)
	signal(p.work) // a split may be under way
}

func (p *partition) watchMembers() {
	unwatch := p.q.node.WatchMembers(func(e troupe.MemberEvent) {
		p.delivery.resume()
		if p.sweeper != nil {
			p.sweeper.alert()
		}
		if e.Left {
			p.groups.forgetNode(e.Member.Name)
		}
	})
	defer unwatch()
	<-p.ctx.Done()
}

// commitChanges commits one change at a time. The requests that arrive meanwhile share the next one.
func (p *partition) commitChanges(w *writer) error {
	tidy := time.NewTicker(tidyEvery)
	defer tidy.Stop()
	for isLast := false; !isLast; {
		select {
		case <-p.work:
		case <-tidy.C:
			if !p.hasRecent() {
				continue
			}
		case <-p.closing:
			isLast = true
		case <-p.ctx.Done():
			return p.ctx.Err()
		}
		if err := p.commitNext(w); err != nil {
			return err
		}
	}
	return nil
}

// hasRecent reports whether the state has something that ages.
func (p *partition) hasRecent() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.state.journal.segments) > 0 || len(p.state.recent.events) > 0
}

func (p *partition) commitNext(w *writer) error {
	p.mu.Lock()
	c, b := p.state.take(time.Now()), p.batch
	hasMore := len(c.parked) > 0 || p.state.isSplitting()
	p.batch = newBatch()
	p.mu.Unlock()
	close(b.taken)

	group, err := w.groupOf(&c)
	if group != nil {
		err = p.save(w, group)
	}
	if err != nil {
		return err
	}
	if count := int32(c.head.Partitions); p.partitions.Swap(count) != count {
		p.delivery.forgetMoved()
	}
	p.delivery.noteParked(c.parked)
	p.delivery.add(c.appended)
	p.groups.add(c.queued)
	for i := range c.dead {
		p.q.noteDead(&c.dead[i])
	}
	if c.hasIDs {
		p.hasIDs.Store(true)
	}
	close(b.saved)
	if hasMore {
		signal(p.work)
	}
	return nil
}

// save repeats a commit until its outcome is known.
func (p *partition) save(w *writer, group orm.Group) error {
	hasFailed := false
	err := p.repeat(func() error {
		err := w.save(p.ctx, group)
		hasFailed = hasFailed || err != nil
		if errors.Is(err, orm.ErrSchema) { // the database is being restored
			return fmt.Errorf("%w: %w", orm.ErrFenced, err)
		}
		return err
	})
	if hasFailed && err == nil { // the receivers had the same trouble
		p.delivery.resume()
	}
	return err
}

// change calls apply with the state, as soon as the next change has room. It returns that change's batch.
func (p *partition) change(ctx context.Context, apply func(*state) error) (*batch, error) {
	for {
		p.mu.Lock()
		b := p.batch
		if !p.state.isFull() {
			err := apply(p.state)
			p.mu.Unlock()
			signal(p.work)
			return b, err
		}
		p.mu.Unlock()
		signal(p.work)
		if err := p.await(ctx, b.taken); err != nil {
			return nil, err
		}
	}
}

// commit is change, and waits until the database has everything that apply has seen or done. It returns the
// error of apply only then.
func (p *partition) commit(ctx context.Context, apply func(*state) error) error {
	b, refusal := p.change(ctx, apply)
	if b == nil {
		return refusal
	}
	if err := p.await(ctx, b.saved); err != nil {
		return err
	}
	return refusal
}

// inspect calls read with the state, which includes changes that are not committed yet.
func (p *partition) inspect(read func(*state)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	read(p.state)
}

func (p *partition) await(ctx context.Context, done <-chan struct{}) error {
	select {
	case <-done:
	case <-ctx.Done():
		return ctx.Err()
	case <-p.ctx.Done():
	}
	select {
	case <-done: // also the last commit counts
		return nil
	default:
		return errEnded
	}
}

// owns is state.owns for the committed state.
func (p *partition) owns(bucket int) bool { return bucket%int(p.partitions.Load()) == p.number }

// close commits what is done, so that the successor repeats little. It returns when ctx ends at the latest.
func (p *partition) close(ctx context.Context) {
	select {
	case <-p.opened:
		close(p.closing)
		_ = p.await(ctx, p.closed) // the successor needs nothing of that commit
	default:
	}
	p.cancel()
}

func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// claims is a set of locks by key. The zero value is ready for use.
type claims struct {
	mu   sync.Mutex
	held map[string]chan struct{}
}

// claim waits until no other caller has the key.
func (c *claims) claim(ctx context.Context, key string) (release func(), err error) {
	for {
		c.mu.Lock()
		released, isHeld := c.held[key]
		if !isHeld {
			if c.held == nil {
				c.held = make(map[string]chan struct{})
			}
			c.held[key] = make(chan struct{})
			c.mu.Unlock()
			return func() { c.release(key) }, nil
		}
		c.mu.Unlock()
		select {
		case <-released:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

func (c *claims) release(key string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	close(c.held[key])
	delete(c.held, key)
}

// commitClaimed is commit for a caller that has claimed a key. The claim must last until the outcome is known, so it is
// released later if ctx ends first.
func (p *partition) commitClaimed(ctx context.Context, release func(), apply func(*state) error) error {
	b, refusal := p.change(ctx, apply)
	if b == nil {
		release()
		return refusal
	}
	if err := p.await(ctx, b.saved); err != nil {
		p.q.spawn(func() {
			_ = p.await(p.ctx, b.saved) // after an error, the partition accepts nothing more
			release()
		})
		return err
	}
	release()
	return refusal
}
