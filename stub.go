// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/troupe-go/troupe/internal/backoff"
	"github.com/troupe-go/troupe/internal/sleep"
)

// Stub declares a sharded service with a fixed number of shards (see Shards). Each shard is one
// actor on one of the nodes that host the kind (see Role and Disabled). ShardOf maps a key to
// its shard. Shards are activated when the node starts.
func Stub[T any, P ActorPtr[T]](name string, options ...Option) Kind {
	return newKind[T, P](name, classStub, options)
}

// Singleton declares a Stub with one shard: one actor in the whole cluster.
func Singleton[T any, P ActorPtr[T]](name string, options ...Option) Kind {
	k := newKind[T, P](name, classStub, options)
	k.single = true
	return k
}

// ShardOf returns the shard of a stub with that many shards to which an integer
// key belongs. It is the same on every node and in every version.
func ShardOf(key int64, shards int) int64 { return int64(mix64(uint64(key)) % uint64(shards)) }

// ShardOfName is ShardOf for a string key.
func ShardOfName(key string, shards int) int64 { return int64(hashName(key) % uint64(shards)) }

// StubFor returns a handle to the shard of a stub kind to which an integer key
// belongs.
func StubFor(from Caller, kindName string, key int64) Handle {
	return HandleOf(from, ID(kindName, ShardOf(key, kindCount(from, kindName))))
}

// StubForName is StubFor for a string key.
func StubForName(from Caller, kindName, key string) Handle {
	return HandleOf(from, ID(kindName, ShardOfName(key, kindCount(from, kindName))))
}

// kindCount returns the number of shards or members of a kind, at least 1.
func kindCount(from Caller, kindName string) int {
	n, _ := callerNode(from)
	if n == nil {
		return 1
	}
	k := n.kindOf(kindName)
	if k == nil {
		return 1
	}
	return k.members()
}

// members returns the number of shards of a stub, or the size of a pool.
func (k *kind) members() int {
	if k.class == classPool {
		return k.size
	}
	return k.shards
}

// Broadcast sends a one-way message to every shard of a stub kind on any node, or to every
// member of this node's pool. To reach all nodes, publish to a topic. It tries all receivers
// and returns the first error.
//
// Used by generated code; applications rarely need it.
func Broadcast[A, R any](from Caller, kindName string, m *Method[A, R], args A) error {
	n, _ := callerNode(from)
	if n == nil {
		return errNoSender
	}
	k := n.kindOf(kindName)
	if k == nil {
		return fmt.Errorf("broadcast: %w", n.unknownKind(kindName))
	}
	if k.class != classPool && k.class != classStub {
		return fmt.Errorf("broadcast: %w: %q is a %s kind, want a stub or a pool", ErrBadConfig, kindName, classNames[k.class])
	}
	var first error
	for i := range kindCount(from, kindName) {
		if err := Post(HandleOf(from, ID(kindName, int64(i))), m, args); err != nil && first == nil {
			first = err
		}
	}
	return first
}

// startShards activates the shards of a stub on a standalone node. They then run before the first
// message, and a failing OnActivate makes Start fail.
func (k *kind) startShards(ctx context.Context) error {
	var err error
	for attempt := 1; ; attempt++ {
		err = k.activateShards(ctx, err)
		if !errors.Is(err, ErrFenced) || attempt == maxFencedStarts || !sleep.For(ctx, shardPeriod) {
			return err
		}
	}
}

// maxFencedStarts allows for the last writes of a predecessor that has not yet noticed the loss of its lease.
const maxFencedStarts = 12

// activateShards makes one attempt. previous is the result for a shard whose concurrent activation, as by restartShard, has failed.
func (k *kind) activateShards(ctx context.Context, previous error) error {
	errs := make(chan error, k.shards)
	for i := range k.shards {
		c, err := k.resolve(ID(k.name, int64(i)))
		if err != nil {
			return err
		}
		accepted := c.pushSystem(func(c *cell) {
			if c.state == stateGone {
				errs <- previous
				return
			}
			if c.state == stateFresh {
				t := c.turn
				t.env, t.failure = envelope{}, ErrStopped
				if !c.activate(t) {
					errs <- fmt.Errorf("%v: %w", c.ref(), t.failure)
					return
				}
			}
			errs <- nil
		})
		if !accepted {
			errs <- previous
		}
	}
	for range k.shards {
		select {
		case err := <-errs:
			if err != nil {
				return err
			}
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

// maxShardPause bounds the pause between the attempts of restartShard.
const maxShardPause = 5 * time.Second

// shardEnded is called on the turn when the instance of a shard ends on a standalone node. A shard
// that works without being called would otherwise stay inactive. In a cluster, runShards activates it.
func (k *kind) shardEnded(shard int64) {
	if k.restarting[shard].CompareAndSwap(false, true) {
		k.restartShard(shard, 0)
	}
}

// restartShard activates a shard after a pause, and repeats that until the shard has an instance. The
// pause doubles after each failed activation.
func (k *kind) restartShard(shard int64, failures int) {
	pause := backoff.Backoff{Min: shardPeriod, Max: maxShardPause}.Pause(failures)
	k.node.afterFunc(pause, uint64(shard), func() {
		if k.node.draining.Load() {
			return
		}
		c, err := k.resolve(ID(k.name, shard))
		if err != nil { // the node is stopping
			return
		}
		accepted := c.pushSystem(func(c *cell) {
			defer func() { // OnActivate may end the goroutine
				switch c.state {
				case stateActive:
					k.restarting[shard].Store(false)
				case waitsBackoff: // the supervisor's pause applies
					k.restartShard(shard, 0)
				default:
					k.restartShard(shard, failures+1)
				}
			}()
			c.restart()
		})
		if !accepted {
			k.restartShard(shard, failures)
		}
	})
}

// Enable makes this node host a stub kind that it registered with Disabled. The node's share of
// the shards moves to it one at a time, without losing a message. Enable blocks until the
// change is committed, not until the shards have moved. Other nodes see the change shortly
// afterwards, also in Members. A second call does nothing, and neither does a call on a
// standalone node, which hosts every kind.
//
// It fails with ErrUnknownKind, with ErrBadConfig if the kind is not a stub or has a Role that
// this node lacks, and with ErrStopped before Start and after Stop. It fails with ErrNoQuorum
// or ErrLeaseLost if the change cannot be committed; the kind then stays disabled, and Enable
// can be retried.
func (n *Node) Enable(ctx context.Context, kindName string) error {
	k := n.kindOf(kindName)
	switch {
	case k == nil:
		return fmt.Errorf("enable: %w", n.unknownKind(kindName))
	case k.class != classStub:
		return fmt.Errorf("enable: %w: %q is a %s kind, want a stub", ErrBadConfig, kindName, classNames[k.class])
	case n.state.Load() != nodeRunning:
		return fmt.Errorf("enable %q: %w", kindName, ErrStopped)
	case n.cluster == nil:
		return nil
	case !n.cluster.hasRole(k):
		return fmt.Errorf("enable: %w: %q is for roles %q, this node has %q", ErrBadConfig, kindName, k.roles, n.cluster.cfg.Roles)
	}
	if err := n.cluster.enable(ctx, k); err != nil {
		return fmt.Errorf("enable %q: %w", kindName, metaError(err))
	}
	return nil
}

// hasRole reports whether this node's roles allow it to host a kind.
func (cl *cluster) hasRole(k *kind) bool {
	roles := cl.cfg.Roles
	if cl.cfg.Voter {
		roles = append(slices.Clone(roles), roleVoter)
	}
	return k.mayHost(roles)
}

// enable announces to the cluster that this node hosts k. A session that opens concurrently may
// announce k too. If enable fails, the next load report withdraws that announcement.
func (cl *cluster) enable(ctx context.Context, k *kind) error {
	return cl.updateInfo(ctx, k)
}
