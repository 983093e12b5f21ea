// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"sync/atomic"
	"time"
	"unsafe"

	"github.com/troupe-go/troupe/internal/core/pending"
	"github.com/troupe-go/troupe/internal/core/stripe"
	"github.com/troupe-go/troupe/internal/overload"
	"github.com/troupe-go/troupe/transport"
)

// A call is the record in which a caller waits for its reply. internal/core/pending has its states and
// invariants.
type call struct {
	pending.Call // must be the first field; see callOf

	meta  meta
	reply pointer
	// isAsync: the caller is a future. blocksActor: the caller is a turn that a stopping node may interrupt.
	isAsync, blocksActor atomic.Bool
	// hasSlot: the call holds a slot of this node's limiter; see releaseSlot.
	hasSlot atomic.Bool

	// These fields are for calls to other nodes. m decodes the reply. While the request is in
	// flight, env owns the arguments, for a retry, and link is its connection; otherwise link is
	// nil. target is the local cell of the callee.
	m      erased
	env    envelope
	link   atomic.Pointer[peerLink]
	target *cell
	moves  int

	room    scratch // for a small result
	encoded []byte  // see isolateReply
}

// callOf returns the call that begins with c, or nil.
func callOf(c *pending.Call) *call { return (*call)(pointer(c)) }

// This does not compile unless a call begins with its pending.Call.
var _ [0]struct{} = [unsafe.Offsetof(call{}.Call)]struct{}{}

// result locates the result of a call, which is valid until Node.release.
type result struct {
	at   pointer
	call *call   // nil: the call was not made through the table
	turn *runner // for an inline call, the runner whose scratch holds the result; otherwise nil
}

// sweepPeriod is that of the call table, whose sweeper also samples the scheduler latency.
const sweepPeriod = overload.SamplePeriod

// errShed is the error of a shed call that reaches its deadline.
var errShed = &refusal{ErrBusy}

func newCallTable(n *Node) *pending.Table {
	var probe overload.Probe
	return pending.NewTable(pending.Config{
		Now: n.now, Timeout: n.cfg.CallTimeout, SweepPeriod: sweepPeriod,
		NewCall:    func() *pending.Call { return &new(call).Call },
		ErrTimeout: ErrTimeout, ErrShed: errShed,
		OnBurst: func() { n.monitor.Burst(n.now()) },
		OnSweep: func(due time.Time) time.Duration {
			sample := probe.Measure(due)
			if n.monitor.Peers.Load() > 0 {
				n.cluster.samplePeerLimiters(n.now())
			}
			return n.monitor.Sample(sample, n.now(), n.log)
		},
	})
}

// beginCall returns a waiting call. from is the calling actor, or nil. deadline is in node time, and 0 for the
// default timeout. onEnd is nil for a caller that blocks.
func (n *Node) beginCall(from *cell, deadline int64, onEnd pending.Listener) *call {
	callerHash := stripe.OfGoroutine()
	if from != nil {
		callerHash = uint32(from.hash())
	}
	c := callOf(n.calls.Begin(callerHash, deadline, onEnd))
	c.meta.call, c.meta.reply = c, replyShared
	setFlag(&c.isAsync, onEnd != nil)
	setFlag(&c.blocksActor, from != nil && onEnd == nil)
	return c
}

// setFlag avoids the cost of a store if a recycled call has the value already.
func setFlag(flag *atomic.Bool, value bool) {
	if flag.Load() != value {
		flag.Store(value)
	}
}

// releaseSlot is called when the caller stops waiting, and by a callee that defers its reply.
func (n *Node) releaseSlot(c *call) {
	if c.hasSlot.Load() && c.hasSlot.Swap(false) {
		n.monitor.Local.Release()
	}
}

// complete passes the outcome to the caller. It reports false if the caller has given up; the
// callee must then release the reply.
func (c *call) complete(reply pointer, err error) bool {
	return c.completeSerial(c.Serial(), reply, err)
}

// completeSerial is complete for callees that hold the call by number only.
func (c *call) completeSerial(serial uint32, reply pointer, err error) bool {
	if !c.Move(serial, pending.Waiting, pending.Done) {
		return false
	}
	c.reply = reply
	c.Settle(err)
	return true
}

// settle wakes the caller of a call that was moved to done.
func (c *call) settle(reply pointer, err error) {
	c.reply = reply
	c.Settle(err)
}

// waitForCall blocks until the call has ended, or done is closed, which may be nil. It
// reports false in the latter case; the call must not be used afterwards.
func (n *Node) waitForCall(c *call, done <-chan struct{}) bool {
	if done == nil {
		<-c.Ended
		return true
	}
	select {
	case <-c.Ended:
	case <-done:
		if n.calls.Abandon(&c.Call) {
			return false
		}
		<-c.Ended
	}
	return true
}

// outcome returns the result of a call that has ended. If err is nil, the caller must release the result.
// Otherwise it must not use the call again.
func (n *Node) outcome(c *call) (result, error) {
	if err := c.Err; err != nil {
		if c.Phase() != pending.Abandoned {
			n.finishCall(c)
		}
		return result{}, err
	}
	r := result{at: c.reply, call: c}
	if r.at == nil {
		r.at = pointer(&c.room)
	}
	return r, nil
}

// release frees the result of a call to m, and recycles the call.
func (n *Node) release(m erased, r result) {
	switch {
	case r.turn != nil:
		n.putRunner(r.turn)
		return
	case r.call == nil || r.at != pointer(&r.call.room):
		m.putReply(r.at)
	}
	if r.call != nil {
		n.finishCall(r.call)
	}
}

// finishCall recycles a call that was completed.
func (n *Node) finishCall(c *call) {
	c.reply, c.m, c.encoded = nil, nil, nil
	c.target, c.moves = nil, 0
	if c.env.m != nil {
		c.env.m.drop(c.env)
		c.env = envelope{}
	}
	if c.link.Load() != nil {
		c.link.Store(nil)
	}
	if c.isAsync.Load() {
		c.meta = meta{}
	}
	if m := &c.meta; m.chain != nil || m.trace != nil || m.queued != 0 || m.deadline != 0 || m.tries != 0 {
		*m = meta{}
	}
	n.calls.Recycle(&c.Call)
}

// discardCall recycles a call whose request was not sent, unless the table has abandoned it.
func (n *Node) discardCall(c *call) {
	if c.Move(c.Serial(), pending.Waiting, pending.Done) {
		n.finishCall(c)
	}
}

// endSentCalls abandons the calls whose request was sent over a broken connection. They must not be
// reused, because their senders may still be inside send.
func (n *Node) endSentCalls(over transport.Link, cause error) {
	n.calls.End(func(c *pending.Call, phase pending.Phase) error {
		if link := callOf(c).link.Load(); phase == pending.Waiting && link != nil && link.Link == over {
			return cause
		}
		return nil
	})
}

// endAllCalls abandons every waiting call when the node is gone.
func (n *Node) endAllCalls() {
	n.calls.End(func(*pending.Call, pending.Phase) error { return ErrStopped })
}

// contextError returns ErrTimeout or ErrCanceled for a context that has ended.
func contextError(ctx context.Context) error {
	if ctx.Err() == context.DeadlineExceeded {
		return ErrTimeout
	}
	return ErrCanceled
}
