// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"sync/atomic"
	"time"
	"unsafe"

	"github.com/troupe-go/troupe/internal/instance"
)

// turnContext is the context of a hook, or of a handler whose message has a deadline or a caller. It
// starts a runtime timer only if Done is called.
type turnContext struct {
	cell     *cell
	chain    *chainLink    // the actors that wait for this turn
	deadline atomic.Int64  // node time; 0: stamped on first use
	ended    atomic.Uint32 // 0, turnIsAsked once inner exists, or turnIsOver
	inner    atomic.Pointer[innerContext]
}

const (
	turnIsAsked = 1 + iota
	turnIsOver
)

// innerContext is the real context behind a turnContext. The first call of Done creates it.
type innerContext struct {
	context.Context
	cancel context.CancelFunc
}

// turnKey finds the running cell in contexts derived from a handler's.
type turnKey struct{}

// newTurnContext takes a context from the slab of the goroutine: one
// allocation serves slabSize turns.
func (t *runner) newTurnContext(c *cell, m *meta) *turnContext {
	if len(t.slab) == 0 {
		t.slab = make([]turnContext, slabSize)
	}
	tc := &t.slab[0]
	t.slab = t.slab[1:]
	tc.cell, tc.chain = c, m.chain
	if m.deadline != 0 {
		tc.deadline.Store(m.deadline)
	}
	return tc
}

const slabSize = 16

// Deadline returns the deadline that came with the message.
func (t *turnContext) Deadline() (time.Time, bool) {
	n := t.cell.kind.node
	return n.begin.Add(time.Duration(t.stamped())), true
}

func (t *turnContext) stamped() int64 {
	if d := t.deadline.Load(); d != 0 {
		return d
	}
	n := t.cell.kind.node
	t.deadline.CompareAndSwap(0, n.now()+int64(n.cfg.CallTimeout))
	return t.deadline.Load()
}

// Done is closed at the deadline, when the turn ends, or when the node stops.
func (t *turnContext) Done() <-chan struct{} {
	if t.ended.Load() != turnIsOver {
		t.cell.expectBlocking()
	}
	return t.context().Done()
}

// Err returns what ended the context.
func (t *turnContext) Err() error {
	if inner := t.inner.Load(); inner != nil {
		return inner.Err()
	}
	if t.ended.Load() == turnIsOver {
		return context.Canceled
	}
	if d := t.deadline.Load(); d != 0 && t.cell.kind.node.now() >= d {
		return context.DeadlineExceeded
	}
	return t.cell.kind.node.base.Err()
}

// Value returns the cell or its actor for troupe's own keys, and forwards others.
func (t *turnContext) Value(key any) any {
	switch key.(type) {
	case turnKey:
		return t
	case instance.ActorKey:
		return currentActor(t.cell)
	}
	if inner := t.inner.Load(); inner != nil {
		return inner.Value(key)
	}
	return t.cell.kind.node.base.Value(key)
}

func (t *turnContext) context() context.Context {
	if inner := t.inner.Load(); inner != nil {
		return inner
	}
	d, _ := t.Deadline()
	made := &innerContext{}
	made.Context, made.cancel = context.WithDeadline(t.cell.kind.node.stripeOf(t.cell.hash()).base, d)
	if !t.inner.CompareAndSwap(nil, made) {
		made.cancel()
	}
	if !t.ended.CompareAndSwap(0, turnIsAsked) && t.ended.Load() == turnIsOver {
		t.inner.Load().cancel()
	}
	return t.inner.Load()
}

// end cancels the context after the turn. Only goroutines that the handler has left running still
// hold it then.
func (t *turnContext) end() {
	if t.ended.CompareAndSwap(0, turnIsOver) {
		return // Done was never called
	}
	t.ended.Store(turnIsOver)
	t.inner.Load().cancel()
}

// cellContext is the context of handlers of plain sends: the actor's own, with
// no deadline, ended when the node stops. It is the cell itself, so that a
// local send allocates nothing.
type cellContext cell

// Deadline reports that there is none.
func (c *cellContext) Deadline() (time.Time, bool) { return time.Time{}, false }

// Done is closed when the node stops.
func (c *cellContext) Done() <-chan struct{} {
	(*cell)(c).expectBlocking()
	return c.kind.node.base.Done()
}

// Err returns an error when the node stops.
func (c *cellContext) Err() error { return c.kind.node.base.Err() }

// Value returns the cell or its actor for troupe's own keys.
func (c *cellContext) Value(key any) any {
	switch key.(type) {
	case turnKey:
		return c
	case instance.ActorKey:
		return currentActor((*cell)(c))
	}
	return c.kind.node.base.Value(key)
}

// isTurnContext reports whether ctx is a handler's own context. A call under such a context need
// not select on ctx.Done: the sweeper enforces the deadline, and a stopping node ends all calls.
func isTurnContext(ctx context.Context) bool {
	if c, ok := ctx.(*spanContext); ok {
		ctx = c.Context
	}
	switch ctx.(type) {
	case *turnContext, *cellContext:
		return true
	}
	return false
}

// background and todo identify the types of context.Background and context.TODO, which carry no
// deadline or values. Both types have size zero, so the type identifies the context. Comparing the
// interface values would cost a function call per message.
var background, todo = typeOf(context.Background()), typeOf(context.TODO())

func typeOf(ctx context.Context) unsafe.Pointer { return *(*unsafe.Pointer)(unsafe.Pointer(&ctx)) }

// callFrom is what a call inherits from the context it is made under.
type callFrom struct {
	deadline int64 // node time, 0: none
	cell     *cell // the actor whose handler's context it is
	chain    *chainLink
	trace    *TraceContext
}

// inherit reads ctx. It does not read a clock.
func (n *Node) inherit(ctx context.Context) callFrom {
	switch t := ctx.(type) {
	case *turnContext:
		return t.inherit()
	case *cellContext:
		return callFrom{cell: (*cell)(t)}
	case *spanContext:
		from := n.inherit(t.Context)
		from.trace = &t.span.trace
		return from
	}
	if t := typeOf(ctx); t == background || t == todo {
		return callFrom{}
	}
	var from callFrom
	switch t := ctx.Value(turnKey{}).(type) {
	case *turnContext:
		from = t.inherit()
	case *cellContext:
		from.cell = (*cell)(t)
	}
	from.trace = n.traceIn(ctx)
	if d, ok := ctx.Deadline(); ok {
		from.deadline = max(int64(d.Sub(n.begin)), 1)
	}
	return from
}

func (t *turnContext) inherit() callFrom {
	return callFrom{deadline: t.deadline.Load(), cell: t.cell, chain: t.chain}
}
