// SPDX-License-Identifier: MIT

// Delivery tracking: detects pushes and session commands that were lost between nodes.

package gate

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
)

// When the connection between two nodes breaks, messages that were sent
// successfully can be lost. The sender therefore numbers its messages to each
// gate, remembers their recipients, and periodically asks the gate which
// numbers are missing. A lost command, such as the end of a session, is sent again.
// A lost push is not: its client is told that it has missed a push. If a lost message is
// older than the last maxTracked, all clients of the gate are told. push_renewal.go covers
// the frames of package live, and push_leaving.go the end of the sender's or the gate's node.

// deliveryQueryEvery is the interval between queries while messages to a gate
// are unconfirmed. A query covers only messages that are at least that old.
const deliveryQueryEvery = time.Second

// deliveryQueryTimeout is how long the sender keeps querying a gate that does
// not respond, and whose node has left the cluster.
const deliveryQueryTimeout = time.Minute

// maxTracked limits the unconfirmed messages per gate whose recipients are remembered.
const maxTracked = 1 << 16

// deliveryTracker tracks the messages from this node to the gates of other
// nodes. Call init before use.
type deliveryTracker struct {
	sender uint64 // random ID of this process

	mu sync.Mutex
	to map[string]*sentLog
}

// A sentLog has the unconfirmed messages to one gate.
type sentLog struct {
	next    uint64           // number of the next message, from 1 on
	pending []trackedMessage // the messages that precede next
	// forgotten counts the unconfirmed messages that precede pending.
	forgotten uint64
	old       uint64          // messages below this number were sent before the last query
	asking    bool            // a query is scheduled or in progress
	silent    time.Time       // since when the gate has not responded
	without   map[uint64]bool // by Member.Session: the gate's release does not support queries
	losses    lossStreak      // of frames
}

// trackedMessage describes an unconfirmed message by what must be done if it is
// lost.
type trackedMessage struct {
	sessions []uint64     // whose clients miss a push
	batch    [][]uint64   // the same, for each push of a batch
	viewers  [][]uint64   // whose viewers are renewed, for each frame of package live in a batch
	again    *gateMessage // to be sent again
}

func (t *deliveryTracker) init() {
	t.sender, t.to = rand.Uint64()|1, make(map[string]*sentLog)
}

// remember returns what must be done if m is lost. It reports false for a
// message that needs no tracking, because it is repeated anyway, has a reply,
// or is a volatile push of the game.
func remember(m *gateMessage) (u trackedMessage, ok bool) {
	switch {
	case m.Deliver != nil && !m.Deliver.Push.Volatile:
		u.sessions = m.Deliver.Sessions
		if p := &m.Deliver.Push; p.removesView() {
			// The copy has no fence, because the actor's next instance does not know the viewer.
			removal := Push{Event: p.Event, Data: p.kept().Data}
			u.again = &gateMessage{Deliver: &deliverArgs{Sessions: slices.Clone(u.sessions), Push: removal}}
		}
	case m.Missed != nil:
		u.sessions = []uint64{m.Missed.Session}
	case m.End != nil:
		u.again = &gateMessage{End: m.End}
	case m.Loss != nil:
		u.again = &gateMessage{Loss: m.Loss}
	case m.Source != nil && m.Source.Change != OwnerEnded:
		u.again = &gateMessage{Source: m.Source.repeated()}
	case m.Batch != nil:
		u.batch, u.viewers = m.Batch.recipients()
	}
	return u, len(u.sessions) > 0 || len(u.batch) > 0 || len(u.viewers) > 0 || u.again != nil
}

// removesView reports whether p is the push of package live that empties a mirror. No snapshot makes up for its loss.
// A client ignores it if it has received a snapshot since.
func (p *Push) removesView() bool {
	const kindMask, kindGone = 3, 2 // see the header in package live
	return p.Event == liveEvent && len(p.Data) > 0 && p.Data[0]&kindMask == kindGone
}

// number assigns a number to m and tracks it, if m needs tracking. It reports
// whether the caller must start the periodic queries.
func (t *deliveryTracker) number(gate string, nodeSession uint64, m *gateMessage) (ask bool) {
	m.Sender, m.Number = 0, 0
	u, ok := remember(m)
	if !ok {
		return false
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	tr := t.to[gate]
	if tr == nil {
		tr = &sentLog{next: 1}
		t.to[gate] = tr
	}
	if tr.without[nodeSession] {
		return false
	}
	if len(tr.pending) >= maxTracked {
		tr.pending[0] = trackedMessage{}
		tr.pending = tr.pending[1:]
		tr.forgotten++
	}
	m.Sender, m.Number = t.sender, tr.next
	tr.next++
	tr.pending = append(tr.pending, u)
	ask = !tr.asking
	tr.asking = true
	return ask
}

// refused handles a message whose send has failed. The caller reports its ordinary pushes. The
// next query finds its frames and commands missing, unless the error is final for them.
func (t *deliveryTracker) refused(gate string, number uint64, err error) {
	if number == 0 {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	tr := t.to[gate]
	if tr == nil || number < tr.firstPending() {
		return
	}
	m := &tr.pending[number-tr.firstPending()]
	m.sessions, m.batch = nil, nil
	isEnd := m.again != nil && m.again.End != nil
	if isEnd || errors.Is(err, troupe.ErrTooLarge) {
		*m = trackedMessage{}
	}
}

// spreadAfterLoss is lossStreak.add for a gate that has had tracked messages.
func (t *deliveryTracker) spreadAfterLoss(gate string, sessions int) time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.to[gate].losses.add(sessions, time.Now())
}

// first is the number of the oldest unconfirmed message.
func (tr *sentLog) first() uint64 { return tr.firstPending() - tr.forgotten }

func (tr *sentLog) firstPending() uint64 { return tr.next - uint64(len(tr.pending)) }

// unknownLoss stands for a message whose recipients were forgotten.
func unknownLoss() trackedMessage {
	return trackedMessage{again: &gateMessage{Loss: &lossReport{All: true}}}
}

// confirm forgets the messages before upTo, and returns those of them that are missing.
func (tr *sentLog) confirm(upTo uint64, missing []uint64) (lost []trackedMessage) {
	first, firstPending := tr.first(), tr.firstPending()
	upTo = min(upTo, tr.next)
	if upTo <= first {
		return nil
	}
	unknown := false
	for _, n := range missing {
		switch {
		case n < first || n >= upTo:
		case n < firstPending:
			unknown = true
		default:
			lost = append(lost, tr.pending[n-firstPending])
		}
	}
	if unknown {
		lost = append(lost, unknownLoss())
	}
	if upTo <= firstPending {
		tr.forgotten = firstPending - upTo
		return lost
	}
	clear(tr.pending[:upTo-firstPending])
	tr.pending, tr.forgotten = tr.pending[upTo-firstPending:], 0
	if len(tr.pending) == 0 {
		tr.pending = nil
	}
	return lost
}

// question returns the range [first, upTo) of numbers for the next query. more reports whether
// any message is unconfirmed.
func (t *deliveryTracker) question(gate string) (first, upTo uint64, more bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	tr := t.to[gate]
	first, upTo = tr.first(), tr.old
	tr.old = tr.next
	tr.asking = len(tr.pending) > 0 // push_leaving.go also confirms messages
	return first, upTo, tr.asking
}

// answered processes the response to a query, and returns the lost messages.
// more reports whether unconfirmed messages remain.
func (t *deliveryTracker) answered(gate string, upTo uint64, missing []uint64) (lost []trackedMessage, more bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	tr := t.to[gate]
	tr.silent = time.Time{}
	lost = tr.confirm(upTo, missing)
	tr.asking = len(tr.pending) > 0
	return lost, tr.asking
}

// unanswered processes a failed query, and reports whether to query again. nodeSession is 0 if the
// gate's node is not a member.
func (t *deliveryTracker) unanswered(gate string, nodeSession uint64, err error) (more bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	tr := t.to[gate]
	if tr.silent.IsZero() {
		tr.silent = time.Now()
	}
	switch {
	case hasNotJoined(err):
		tr.without = map[uint64]bool{nodeSession: true}
	case nodeSession == 0 && time.Since(tr.silent) > deliveryQueryTimeout:
	default:
		return true
	}
	tr.pending, tr.forgotten, tr.asking, tr.silent = nil, 0, false, time.Time{}
	return false
}

// askLater queries a gate every deliveryQueryEvery until no message is
// unconfirmed.
func (c *Cluster) askLater(gate string) {
	time.AfterFunc(deliveryQueryEvery, func() {
		if c.askGate(gate) {
			c.askLater(gate)
		}
	})
}

func (c *Cluster) askGate(gate string) (more bool) {
	if c.stopped() {
		return false
	}
	first, upTo, more := c.tracker.question(gate)
	if upTo <= first {
		return more // all messages were sent after the last query
	}
	nodeSession, _ := c.memberSession(gate)
	ctx, cancel := context.WithTimeout(context.Background(), deliveryQueryEvery)
	defer cancel()
	for first < upTo { // a response covers at most maxTracked messages
		reply, err := c.queryMissing(ctx, gate, first, upTo)
		if err != nil {
			return c.tracker.unanswered(gate, nodeSession, err)
		}
		var lost []trackedMessage
		lost, more = c.tracker.answered(gate, reply.UpTo, reply.Missing)
		c.handleLost(gate, lost)
		if !more {
			break
		}
		first = reply.UpTo
	}
	return more
}

func (c *Cluster) queryMissing(ctx context.Context, gate string, first, upTo uint64) (missingReply, error) {
	return troupe.Invoke(ctx, c.receiverOf(gate), missingMethod, missingArgs{Sender: c.tracker.sender, First: first, UpTo: upTo})
}

// handleLost repeats the lost commands, and reports the lost pushes to their
// sessions.
func (c *Cluster) handleLost(gate string, lost []trackedMessage) {
	missed := make(map[uint64]uint64)
	for _, u := range lost {
		if u.again != nil {
			_ = c.tell(gate, u.again) // its error means that the session is gone
		}
		for _, ids := range append(u.batch, u.sessions) {
			for _, id := range ids {
				missed[id]++
			}
		}
	}
	for id, n := range missed {
		_ = c.tell(gate, &gateMessage{Missed: &missedArgs{Session: id, Count: n}}) // a failure causes a loss report
	}
	c.reportLostFrames(gate, lost)
}

// arrivals has the message numbers that a gate has received from one sender.
type arrivals struct {
	first, next uint64              // all numbers in [first, next) have arrived, except gaps
	gaps        map[uint64]struct{} // may still arrive, or be queried
	at          time.Time           // of the last one
}

// maxGaps limits the missing numbers in one response.
const maxGaps = 1 << 12

// forgetArrivals is the silence after which a sender is forgotten. A restarted
// node is a new sender, so entries would otherwise accumulate.
const forgetArrivals = 10 * time.Minute

// arrived records a message number.
func (a *arrivals) arrived(number uint64) {
	switch {
	case a.next == 0 || number > a.next+maxTracked: // the earlier numbers went to a previous process
		a.first, a.next, a.gaps = number, number+1, nil
	case number < a.first: // several actors push at the same moment
		a.gapsFrom(number+1, a.first)
		a.first = number
	case number < a.next:
		delete(a.gaps, number)
	default:
		a.gapsFrom(a.next, number)
		a.next = number + 1
	}
}

func (a *arrivals) gapsFrom(first, next uint64) {
	for n := first; n < next; n++ {
		if a.gaps == nil {
			a.gaps = make(map[uint64]struct{})
		}
		a.gaps[n] = struct{}{}
	}
}

// missing returns the numbers in [first, upTo) that have not arrived, and the
// end of the range that the result covers. It forgets the gaps before first,
// which the sender will not query again.
func (a *arrivals) missing(first, upTo uint64) (missing []uint64, until uint64) {
	for n := range a.gaps {
		if n < first {
			delete(a.gaps, n)
		}
	}
	for n := first; n < upTo; n++ {
		if _, gap := a.gaps[n]; gap || n < a.first || n >= a.next {
			if missing = append(missing, n); len(missing) == maxGaps {
				return missing, n + 1
			}
		}
	}
	return missing, upTo
}

// allArrivals has the arrivals of a gate by sender. The zero value is ready to
// use. It needs a lock because two instances of receiverActor can overlap
// briefly when the node stops or rejoins.
type allArrivals struct {
	mu sync.Mutex
	of map[uint64]*arrivals
}

// note notes a message from another node, if it has a number.
func (all *allArrivals) note(m *gateMessage) {
	if m.Number == 0 {
		return
	}
	all.mu.Lock()
	defer all.mu.Unlock()
	now := time.Now()
	a := all.of[m.Sender]
	if a == nil {
		for sender, other := range all.of {
			if now.Sub(other.at) > forgetArrivals {
				delete(all.of, sender)
			}
		}
		if all.of == nil {
			all.of = make(map[uint64]*arrivals)
		}
		a = new(arrivals)
		all.of[m.Sender] = a
	}
	a.at = now
	a.arrived(m.Number)
}

// missing answers missingArgs.
func (all *allArrivals) missing(args *missingArgs) (reply missingReply) {
	all.mu.Lock()
	defer all.mu.Unlock()
	a := all.of[args.Sender]
	if a == nil {
		a = new(arrivals)
	}
	reply.Missing, reply.UpTo = a.missing(args.First, min(args.UpTo, args.First+maxTracked))
	return reply
}

// missingArgs asks which messages of a sender have not come.
type missingArgs struct {
	Sender uint64 `troupe:"1"`
	First  uint64 `troupe:"2"`
	UpTo   uint64 `troupe:"3"`
}

type missingReply struct {
	UpTo    uint64   `troupe:"1"`
	Missing []uint64 `troupe:"2"`
}

// GateCall implements troupe.GateCall.
func (missingArgs) GateCall() {}

var missingMethod = &troupe.Method[missingArgs, missingReply]{
	Name: "Missing", Number: 3,
	Invoke: func(_ context.Context, self any, args *missingArgs, reply *missingReply) error {
		c, ok := troupe.Service[*Cluster](self.(*receiverActor))
		if !ok {
			return errNotJoined
		}
		*reply = c.arrivals.missing(args)
		return nil
	},
}
