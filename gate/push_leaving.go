// SPDX-License-Identifier: MIT

// Pushes that are lost when a node leaves the cluster.
//
// A push has no acknowledgment that its sender waits for. A node that crashes can therefore lose pushes, and no
// other node knows which. Each gate then tells the clients to which that node can have pushed; see push_senders.go.
// A node that stops gracefully avoids that: it confirms its own messages, and sends each other node a receipt for theirs.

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
	// lastCrash is when a node last left without confirming its pushes.
	lastCrash time.Time
	// reportDue is when the gate tells its clients that this node has lost its lease, or zero.
	reportDue time.Time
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
func (l *leavingNodes) left(nodeSession uint64, own bool) (graceful bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	graceful = l.graceful[nodeSession]
	delete(l.graceful, nodeSession)
	if !graceful {
		l.lastCrash = time.Now()
	}
	if !graceful && own {
		l.reportDue = time.Now().Add(crashReportDelay)
	}
	return graceful
}

func (l *leavingNodes) crashedWithin(d time.Duration) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return time.Since(l.lastCrash) < d
}

// postpone delays a pending report of a lost lease.
func (l *leavingNodes) postpone() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.reportDue.IsZero() {
		l.reportDue = time.Now().Add(crashReportDelay)
	}
}

// takeReport reports whether the report of a lost lease is due, once for each report.
func (l *leavingNodes) takeReport(now time.Time) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	due := !l.reportDue.IsZero() && !now.Before(l.reportDue)
	if due {
		l.reportDue = time.Time{}
	}
	return due
}

// noteLeft reports the unconfirmed pushes to a member that has left, because their sessions may be at other
// gates. It returns whether the member has confirmed its own pushes.
func (c *Cluster) noteLeft(m troupe.Member) (graceful bool) {
	if c.leaving.left(m.Session, m.Name == c.node.Name()) {
		c.reportLost(c.tracker.abandon(m.Name))
		return true
	}
	messages, forgotten := c.tracker.inDoubt(m.Name) // the node may join again
	for _, message := range messages {
		c.reportTracked(message)
	}
	if forgotten {
		c.broadcastLoss(&lossReport{Gradual: true})
	}
	return false
}

// noteStaying handles a member that has joined or changed.
func (c *Cluster) noteStaying(m troupe.Member) {
	switch {
	case m.Name == c.node.Name():
		c.leaving.postpone()
	case m.Draining && c.leaving.drains(m.Session):
		go c.trustWithoutReceipts(m) // it ends within leaveTimeout
	}
}

// trustWithoutReceipts counts a draining node as graceful if it sends no receipts, because it has not
// called Join and cannot push.
func (c *Cluster) trustWithoutReceipts(m troupe.Member) {
	ctx, cancel := context.WithTimeout(context.Background(), leaveTimeout)
	defer cancel()
	_, err := troupe.Invoke(ctx, c.receiverOf(m.Name), leavingMethod, leavingArgs{})
	if hasNotJoined(err) {
		c.leaving.finished(m.Session)
		c.tracker.ignore(m.Name, m.Session)
	}
}

// hasNotJoined reports whether a call has failed because its target's node has not called Join.
func hasNotJoined(err error) bool { return errors.Is(err, troupe.ErrUnknownKind) }

// reportLostLease tells all clients that they may have missed pushes, if this node has lost its lease. The other
// nodes have refused pushes to its gate until it joined again. It is called once a second.
func (g *Gate) reportLostLease(now time.Time) {
	c := g.cluster()
	if c != nil && c.member(c.node.Name()) && c.leaving.takeReport(now) {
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
			if err := c.takeLeave(ctx, node); err != nil && !hasNotJoined(err) {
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

// inDoubt returns the unconfirmed messages to a gate, and whether it has forgotten some. Their tracking continues.
func (t *deliveryTracker) inDoubt(gate string) (messages []trackedMessage, forgotten bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if tr := t.to[gate]; tr != nil {
		return slices.Clone(tr.pending), tr.forgotten > 0
	}
	return nil, false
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
	Name: "Leaving", Number: 5,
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
