// SPDX-License-Identifier: MIT

// Several partitions: which one has a receiver, how their number is raised, and on which nodes they run.
//
// Partition p of n splits into p and p+n of 2n, in one commit. So the partitions form a tree, in which each one keeps
// its children active and passes the target number on to them. A node learns of a split from the refusal of a request.

package queue

import (
	"context"
	"errors"
	"fmt"
	"math/bits"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/sleep"
)

// routes has what a node knows of each partition's head.Partitions. It is safe for concurrent use.
type routes [MaxPartitions]atomic.Int32

// of returns the partition that has a receiver, or an ancestor of it.
func (r *routes) of(to troupe.Ref) int {
	bucket, partition := bucketOf(to), 0
	for n := 1; n < int(r[partition].Load()); n *= 2 {
		partition = bucket % (2 * n)
	}
	return partition
}

func (r *routes) clone() *routes {
	clone := new(routes)
	for i := range r {
		clone[i].Store(r[i].Load())
	}
	return clone
}

// routed is a part of each response to a request about a receiver.
type routed struct {
	// Partitions is 0, or head.Partitions of a partition that has refused the request with errMoved.
	Partitions int32 `troupe:"1"`
}

// routedResult turns errMoved into a response.
func (p *partition) routedResult(err error) (routed, error) {
	if errors.Is(err, errMoved) {
		return routed{p.partitions.Load()}, nil
	}
	return routed{}, err
}

// isMoved reports whether a request must be repeated at another partition, and updates the routes for that.
func (r *routes) isMoved(partition int, response routed) bool {
	if response.Partitions > r[partition].Load() {
		r[partition].Store(response.Partitions)
	}
	return response.Partitions != 0
}

// byPartition calls send concurrently for the messages of each partition, in their order. It calls it again with those that
// have been refused as moved. It returns the messages whose call has failed.
func (q *Queue) byPartition(messages []Message, send func(partition int, messages []Message) (routed, error)) (failed []Message, _ error) {
	var shares [MaxPartitions][]Message
	known := q.routes.clone() // a change between two messages of one receiver would let the second overtake the first
	for _, m := range messages {
		partition := known.of(m.To)
		shares[partition] = append(shares[partition], m)
	}
	var mu sync.Mutex
	var firstErr error
	sendShare := func(partition int) {
		unsent := shares[partition]
		response, err := send(partition, unsent)
		if err == nil && q.routes.isMoved(partition, response) {
			unsent, err = q.byPartition(unsent, send)
		}
		if err != nil {
			mu.Lock()
			defer mu.Unlock()
			if failed = append(failed, unsent...); firstErr == nil {
				firstErr = err
			}
		}
	}
	var others sync.WaitGroup
	own := -1
	for partition := range shares {
		switch {
		case len(shares[partition]) == 0:
		case own < 0:
			own = partition
		default:
			others.Go(func() { sendShare(partition) })
		}
	}
	if own >= 0 {
		sendShare(own)
	}
	others.Wait()
	return failed, firstErr
}

// atPartitionOf calls send until it has reached the partition of a receiver.
func (q *Queue) atPartitionOf(to troupe.Ref, send func(partition int) (routed, error)) error {
	for {
		partition := q.routes.of(to)
		if response, err := send(partition); err != nil || !q.routes.isMoved(partition, response) {
			return err
		}
	}
}

// childrenOf returns the partitions that one has split off until it was one of count.
func childrenOf(partition, count int) (children []int) {
	for n := 1 << bits.Len(uint(partition)); n < count; n *= 2 {
		children = append(children, partition+n)
	}
	return children
}

type raiseRequest struct {
	Target int `troupe:"1"`
}

// raiseOp raises head.Target, and returns it. It also activates its partition.
var raiseOp = newOperation("Raise", 14, func(p *partition, ctx context.Context, r *raiseRequest) (current raiseRequest, err error) {
	p.inspect(func(s *state) { current.Target = s.head.Target })
	if r.Target <= current.Target {
		return current, nil
	}
	err = p.commit(ctx, func(s *state) error {
		s.head.Target = max(s.head.Target, r.Target)
		current.Target = s.head.Target
		return nil
	})
	return current, err
})

// RaisePartitions increases the number of partitions, and waits until they all run. It fails with ErrConfig if count is no
// power of two up to MaxPartitions, or less than the present number.
func (q *Queue) RaisePartitions(ctx context.Context, count int) error {
	if count < 1 || count > MaxPartitions || count&(count-1) != 0 {
		return fmt.Errorf("%w: %d partitions: want 2, 4, 8, 16 or 32", ErrConfig, count)
	}
	for isAccepted := false; ; {
		current, err := raiseOp.call(ctx, q, 0, raiseRequest{count})
		if isAccepted = isAccepted || err == nil; current.Target > count {
			return fmt.Errorf("%w: the queue has %d partitions, and that number cannot be lowered", ErrConfig, current.Target)
		}
		if err == nil && q.Overview(ctx).running == count {
			return nil
		}
		if sleep.For(ctx, minPause) {
			continue
		}
		if isAccepted {
			return fmt.Errorf("%w: the raise has begun, and completes when the database is available", ErrNotReady)
		}
		return fmt.Errorf("%w: %w", ErrNotReady, err)
	}
}

// activateChildren starts the children that do not run, and gives them the target.
func (p *partition) activateChildren() {
	var target int
	p.inspect(func(s *state) { target = s.head.Target })
	var calls sync.WaitGroup
	for _, child := range childrenOf(p.number, int(p.partitions.Load())) {
		calls.Go(func() {
			ctx, cancel := context.WithTimeout(p.ctx, 2*maintainEvery)
			defer cancel()
			if _, err := raiseOp.call(ctx, p.q, child, raiseRequest{target}); p.ctx.Err() == nil {
				p.q.problems.set(faultPartition.in(child), err)
			}
		})
	}
	calls.Wait()
}

// placePartition assigns the partitions to the nodes in turn. With so few actors, a hash would put several on one node.
func placePartition(id troupe.Ref, hosts []troupe.Host, _ int) int {
	return int(uint64(id.ID) % uint64(len(hosts)))
}

// moveAfter is how long the nodes must stay the same before a partition moves. A move pauses it
// for about a second, so a node that restarts should cause none.
const moveAfter = 30 * time.Second

// placement tracks whether a partition still runs where placePartition wants it.
type placement struct {
	hosts []string
	// checkAt is zero once the partition has been checked for these hosts.
	checkAt time.Time
}

// correct moves a partition once the nodes have been the same for moveAfter. Passivation would not do: the
// next request arrives at once, and activates the partition on the same node.
func (c *placement) correct(p *partition) {
	node := p.q.node
	var hosts []string
	for _, m := range node.Members() {
		if !m.Draining && slices.Contains(m.Kinds, otherKind) {
			hosts = append(hosts, m.Name)
		}
	}
	if !slices.Equal(hosts, c.hosts) {
		c.hosts, c.checkAt = hosts, time.Now().Add(moveAfter)
	}
	if len(hosts) == 0 || c.checkAt.IsZero() || time.Now().Before(c.checkAt) {
		return
	}
	c.checkAt = time.Time{}
	if err := node.Inspect().Move(p.q.ctx, actorOf(p.number), hosts[p.number%len(hosts)]); err != nil {
		c.checkAt = time.Now().Add(moveAfter)
	}
}
