// SPDX-License-Identifier: MIT

// Pushes that are lost when a node leaves the cluster.
//
// A push has no acknowledgment that its sender waits for. A node that crashes can therefore lose pushes to
// any session, and no other node knows which. Each gate then tells all its clients. A node that stops
// gracefully avoids that: it confirms its own messages, and sends each other node a receipt for theirs.

package gate

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
)

const (
	// leaveTimeout bounds the exchange of a stopping node with another node.
	leaveTimeout = 2 * time.Second
	// reorderDelay is how long a stopping node waits for a missing message, which its query may have overtaken.
	reorderDelay = 100 * time.Millisecond
	// crashReportDelay lets the other nodes learn of a membership change. Until then they can lose further pushes.
	crashReportDelay = time.Second
)

// leavingNodes records how other nodes leave the cluster. The zero value is ready to use.
type leavingNodes struct {
	mu sync.Mutex
	// graceful has an entry for the Member.Session of each draining node. It is true when the node has lost nothing.
	graceful map[uint64]bool
	// crashDue is when the gate tells its clients of a crash, or zero.
	crashDue time.Time
}

// drains records that a node is draining, and reports whether that is new.
func (l *leavingNodes) drains(nodeSession uint64) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	_, known := l.graceful[nodeSession]
	if !known {
		l.setLocked(nodeSession, false)
	}
	return !known
}

func (l *leavingNodes) finished(nodeSession uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.setLocked(nodeSession, true)
}

func (l *leavingNodes) setLocked(nodeSession uint64, graceful bool) {
	if l.graceful == nil {
		l.graceful = make(map[uint64]bool)
	}
	l.graceful[nodeSession] = graceful
}

// left records that a node has left, and reports whether it did so gracefully.
func (l *leavingNodes) left(nodeSession uint64) (graceful bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	graceful = l.graceful[nodeSession]
	delete(l.graceful, nodeSession)
	if !graceful {
		l.crashDue = time.Now().Add(crashReportDelay)
	}
	return graceful
}

// postpone delays a pending report of a crash.
func (l *leavingNodes) postpone() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.crashDue.IsZero() {
		l.crashDue = time.Now().Add(crashReportDelay)
	}
}

// takeCrash reports whether the report of a crash is due, once for each report.
func (l *leavingNodes) takeCrash(now time.Time) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	due := !l.crashDue.IsZero() && !now.Before(l.crashDue)
	if due {
		l.crashDue = time.Time{}
	}
	return due
}

// noteLeaving handles a membership change. A node that has lost its own lease counts as crashed too,
// because the other nodes refuse pushes to its gate until it has joined again.
func (c *Cluster) noteLeaving(e troupe.MemberEvent) {
	m := e.Member
	own := m.Name == c.node.Name()
	switch {
	case e.Left:
		if c.leaving.left(m.Session) {
			c.reportLost(c.tracker.abandon(m.Name))
		}
	case own:
		c.leaving.postpone()
	case m.Draining && c.leaving.drains(m.Session):
		go c.trustWithoutReceipts(m) // it ends within leaveTimeout
	}
}

// trustWithoutReceipts counts a draining node as graceful if it sends no receipts: because it has not
// called Join and cannot push, or because it runs 3cb83bd7 or an earlier release.
func (c *Cluster) trustWithoutReceipts(m troupe.Member) {
	ctx, cancel := context.WithTimeout(context.Background(), leaveTimeout)
	defer cancel()
	_, err := troupe.Invoke(ctx, c.receiverOf(m.Name), leavingMethod, leavingArgs{})
	if unsupported(err) {
		c.leaving.finished(m.Session)
		c.tracker.ignore(m.Name, m.Session)
	}
}

// unsupported reports whether a call has failed because its target has no such kind or method.
func unsupported(err error) bool {
	return errors.Is(err, troupe.ErrUnknownKind) || errors.Is(err, troupe.ErrUnknownMethod)
}

// reportCrash tells all clients that they may have missed pushes, if a node has crashed. It is called once a second.
func (g *Gate) reportCrash(now time.Time) {
	c := g.cluster()
	if c != nil && c.member(c.node.Name()) && c.leaving.takeCrash(now) {
		c.applyLoss(g, &lossReport{All: true})
	}
}

// reportLost reports lost messages to all gates, because the gate that they were sent to is gone.
func (c *Cluster) reportLost(lost []trackedMessage) {
	for _, m := range lost {
		c.reportTracked(m)
		if m.again != nil && m.again.Loss != nil && m.again.Loss.All {
			c.broadcastLoss(m.again.Loss)
		}
	}
}

// finisher implements shutdown.Finisher without adding a method to Cluster.
type finisher Cluster

func (f *finisher) Finish(ctx context.Context) {
	c := (*Cluster)(f)
	ctx, cancel := context.WithTimeout(ctx, leaveTimeout)
	defer cancel()
	c.sendLosses()
	var exchanges sync.WaitGroup
	for _, node := range c.peers() {
		exchanges.Go(func() {
			if err := c.takeLeave(ctx, node); err != nil && !unsupported(err) {
				c.node.Logger().Debug("gate: failed to confirm the last pushes", "to", node, "error", err)
			}
		})
	}
	exchanges.Wait()
}

// takeLeave confirms the messages to another node, and then sends that node the receipts.
func (c *Cluster) takeLeave(ctx context.Context, node string) error {
	if err := c.confirmNow(ctx, node); err != nil {
		return err
	}
	own, _ := c.memberSession(c.node.Name())
	args := leavingArgs{Node: c.node.Name(), Session: own, Receipts: c.arrivals.receipts()}
	_, err := troupe.Invoke(ctx, c.receiverOf(node), leavingMethod, args)
	return err
}

// confirmNow queries a gate until all messages to it are confirmed or handled as lost.
func (c *Cluster) confirmNow(ctx context.Context, gate string) error {
	first, end := c.tracker.unconfirmed(gate)
	for first < end {
		reply, err := c.queryMissing(ctx, gate, first, end)
		if err == nil && len(reply.Missing) > 0 {
			time.Sleep(reorderDelay)
			reply, err = c.queryMissing(ctx, gate, first, end)
		}
		if err != nil {
			return err
		}
		c.handleLost(gate, c.tracker.confirm(gate, reply.UpTo, reply.Missing))
		first = reply.UpTo
	}
	return nil
}

// unconfirmed returns the range [first, end) of the unconfirmed messages to a gate.
func (t *deliveryTracker) unconfirmed(gate string) (first, end uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if tr := t.to[gate]; tr != nil {
		return tr.first(), tr.next
	}
	return 0, 0
}

// confirm is sentLog.confirm for a gate that has unconfirmed messages.
func (t *deliveryTracker) confirm(gate string, upTo uint64, missing []uint64) []trackedMessage {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.to[gate].confirm(upTo, missing)
}

// abandon returns the unconfirmed messages to a gate as lost.
func (t *deliveryTracker) abandon(gate string) (lost []trackedMessage) {
	t.mu.Lock()
	defer t.mu.Unlock()
	tr := t.to[gate]
	if tr == nil {
		return nil
	}
	lost = tr.pending
	if tr.forgotten > 0 {
		lost = append(lost, unknownLoss())
	}
	tr.pending, tr.forgotten = nil, 0
	return lost
}

// ignore ends the tracking for a node whose release cannot confirm its last messages.
func (t *deliveryTracker) ignore(gate string, nodeSession uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if tr := t.to[gate]; tr != nil {
		tr.pending, tr.forgotten, tr.without = nil, 0, map[uint64]bool{nodeSession: true}
	}
}

// A receipt is the arrivals of one sender.
type receipt struct {
	Sender uint64   `troupe:"1"`
	First  uint64   `troupe:"2"`
	Next   uint64   `troupe:"3"`
	Gaps   []uint64 `troupe:"4"`
}

// receipts returns a receipt for each sender, unless it would be too large.
func (all *allArrivals) receipts() (receipts []receipt) {
	all.mu.Lock()
	defer all.mu.Unlock()
	for sender, a := range all.of {
		if len(a.gaps) <= maxGaps {
			receipts = append(receipts, receipt{Sender: sender, First: a.first, Next: a.next, Gaps: slices.Collect(maps.Keys(a.gaps))})
		}
	}
	return receipts
}

// leavingArgs is the last message of a node that stops gracefully. The zero value only tests for the method.
type leavingArgs struct {
	Node     string    `troupe:"1"`
	Session  uint64    `troupe:"2"`
	Receipts []receipt `troupe:"3"`
}

// GateCall implements troupe.GateCall.
func (leavingArgs) GateCall() {}

var leavingMethod = &troupe.Method[leavingArgs, struct{}]{
	MethodInfo: troupe.MethodInfo{Name: "Leaving", Number: 5},
	Invoke: func(_ context.Context, self any, args *leavingArgs, _ *struct{}) error {
		return self.(interface{ nodeLeaves(*leavingArgs) error }).nodeLeaves(args) // see packetMethod
	},
}

func (a *receiverActor) nodeLeaves(args *leavingArgs) error {
	c, ok := troupe.Service[*Cluster](a)
	if !ok {
		return errNotJoined
	}
	if args.Node == "" {
		return nil
	}
	first, end := c.tracker.unconfirmed(args.Node)
	for _, r := range args.Receipts {
		if r.Sender != c.tracker.sender || first == end {
			continue
		}
		missing := r.Gaps
		for n := max(first, r.First-min(r.First, maxTracked)); n < r.First; n++ {
			missing = append(missing, n)
		}
		c.reportLost(c.tracker.confirm(args.Node, r.Next, missing))
	}
	c.leaving.finished(args.Session)
	return nil
}
