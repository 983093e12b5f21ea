// SPDX-License-Identifier: MIT

package leaderboard

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

const waiterKind = kindName + "_waiter"

// A ticket names the commit of a change.
type ticket struct {
	Durable bool
	Waiter  troupe.Ref
	Commit  uint64
}

// redeem waits for the commit. If it reports false, the caller repeats its request, and lets the board wait.
func (t *ticket) redeem(ctx context.Context, from troupe.Caller) bool {
	if t.Waiter.IsZero() {
		return t.Durable
	}
	_, err := troupe.Invoke(ctx, troupe.HandleOf(from, t.Waiter), awaitMethod, awaitArgs{t.Commit})
	return err == nil
}

// waiter is the child of a board that blocks in its place, for callers on any node.
type waiter struct {
	troupe.Actor
	progress *progress
}

type awaitArgs struct{ Commit uint64 }

var awaitMethod = &troupe.Method[awaitArgs, struct{}]{
	Name: "Await", Number: 1, ArgNames: []string{"commit"},
	Invoke: func(ctx context.Context, self any, args *awaitArgs, _ *struct{}) error {
		return self.(*waiter).progress.await(ctx, args.Commit)
	},
}

var waiterMethods = []troupe.AnyMethod{awaitMethod}

// TroupeMethods implements troupe.Dispatcher.
func (*waiter) TroupeMethods() []troupe.AnyMethod { return waiterMethods }

var errEnded = errors.New("leaderboard: the board has stopped before its commit; try again")

// progress counts the durable commits of one activation. Any goroutine may use it.
type progress struct {
	mu      sync.Mutex
	durable uint64
	err     error         // no further commit follows
	changed chan struct{} // nil unless a goroutine waits
}

func (p *progress) reached(commit uint64) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.durable >= commit
}

func (p *progress) reach(commit uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.durable = commit
	p.signal()
}

func (p *progress) fail(err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.err = err
	p.signal()
}

func (p *progress) signal() {
	if p.changed != nil {
		close(p.changed)
		p.changed = nil
	}
}

func (p *progress) await(ctx context.Context, commit uint64) error {
	for {
		changed, err := p.watch(commit)
		if changed == nil {
			return err
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return fmt.Errorf("%w: %w", orm.ErrUnsaved, ctx.Err())
		}
	}
}

// watch returns the outcome of a commit, or a channel while that is unknown.
func (p *progress) watch(commit uint64) (<-chan struct{}, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case p.durable >= commit:
		return nil, nil
	case p.err != nil:
		return nil, p.err
	case p.changed == nil:
		p.changed = make(chan struct{})
	}
	return p.changed, nil
}

// TurnEnd implements troupe.Attachment.
func (*progress) TurnEnd() {}

// Deactivate implements troupe.Attachment. Changes that were not sent are not confirmed either, so their callers repeat them.
func (*progress) Deactivate(context.Context) error { return nil }

// InstanceEnded implements troupe.Ender.
func (p *progress) InstanceEnded() { p.fail(errEnded) }

// HasNoState implements expiry.Stateless.
func (*progress) HasNoState() {}
