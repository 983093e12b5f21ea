// SPDX-License-Identifier: MIT

// Delivery tracking: detects pushes and session commands that were lost between nodes.

package gate

import (
	"context"
	"errors"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
)

// When the connection between two nodes breaks, messages to a gate get lost of which the
// sender was told that they are under way. So they are numbered. Their sender keeps what they
// were for, and asks the gate which of them have not come: an order to end a session is sent
// again, and of a push that is missing the session's client is told.

// trailEvery is how often a gate is asked while something is under way to it. What is
// missing then is older than that.
const trailEvery = time.Second

// trailTimeout is how long a gate that does not answer is asked.
const trailTimeout = time.Minute

// maxTrail bounds the messages under way to one gate that are remembered.
const maxTrail = 1 << 16

// trails are the messages from this node to the gates of others. The zero value is ready to
// use after init.
type trails struct {
	sender uint64 // names this process

	mu sync.Mutex
	to map[string]*trail
}

// A trail is what went to one gate and is not known to have arrived.
type trail struct {
	next    uint64          // number of the next message, from 1 on
	pending []underWay      // those before it
	old     uint64          // messages below this were sent before the last question
	asking  bool            // a timer runs, or a question
	silent  time.Time       // since when there is no answer
	without map[uint64]bool // stays of the gate's node with a release that answers nothing
}

// underWay is what to do about a message that got lost.
type underWay struct {
	sessions []uint64   // whose clients miss a push
	batch    [][]uint64 // the same, for each push of a batch
	again    *endArgs   // to be sent again
}

func (t *trails) init() {
	t.sender, t.to = rand.Uint64()|1, make(map[string]*trail)
}

// remember returns what is to be done should m get lost. Nothing, and false, for messages
// that are repeated, answered, or of no account.
func remember(m *gateMessage) (u underWay, ok bool) {
	switch {
	case m.Deliver != nil && !m.Deliver.Push.Volatile:
		u.sessions = m.Deliver.Sessions
	case m.Missed != nil:
		u.sessions = []uint64{m.Missed.Session}
	case m.End != nil:
		u.again = m.End
	case m.Batch != nil:
		for i := range m.Batch.Items {
			if item := &m.Batch.Items[i]; !item.Volatile {
				u.batch = append(u.batch, item.Sessions)
			}
		}
	}
	return u, len(u.sessions) > 0 || len(u.batch) > 0 || u.again != nil
}

// number gives m its number. It reports whether somebody has to ask for it from now on.
func (t *trails) number(gate string, stay uint64, m *gateMessage) (ask bool) {
	m.Sender, m.Number = 0, 0
	u, ok := remember(m)
	if !ok {
		return false
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	tr := t.to[gate]
	if tr == nil {
		tr = &trail{next: 1}
		t.to[gate] = tr
	}
	if len(tr.pending) >= maxTrail || tr.without[stay] {
		return false
	}
	m.Sender, m.Number = t.sender, tr.next
	tr.next++
	tr.pending = append(tr.pending, u)
	ask = !tr.asking
	tr.asking = true
	return ask
}

// refused forgets a message that was not sent: its sender knows.
func (t *trails) refused(gate string, number uint64) {
	if number == 0 {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if tr := t.to[gate]; tr != nil && number >= tr.first() {
		tr.pending[number-tr.first()] = underWay{}
	}
}

// first is the number of the oldest message.
func (tr *trail) first() uint64 { return tr.next - uint64(len(tr.pending)) }

// question returns which messages to ask for: from the first to before upTo.
func (t *trails) question(gate string) (first, upTo uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	tr := t.to[gate]
	first, upTo = tr.first(), tr.old
	tr.old = tr.next
	return first, upTo
}

// answered takes an answer into account, and returns what to do. more: there is something left
// to ask for.
func (t *trails) answered(gate string, upTo uint64, missing []uint64) (lost []underWay, more bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	tr := t.to[gate]
	tr.silent = time.Time{}
	first := tr.first()
	for _, n := range missing {
		if n >= first && n < upTo {
			lost = append(lost, tr.pending[n-first])
		}
	}
	if upTo > first {
		clear(tr.pending[:upTo-first])
		if tr.pending = tr.pending[upTo-first:]; len(tr.pending) == 0 {
			tr.pending = nil
		}
	}
	tr.asking = len(tr.pending) > 0
	return lost, tr.asking
}

// unanswered reports whether to ask again.
func (t *trails) unanswered(gate string, stay uint64, err error) (more bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	tr := t.to[gate]
	if tr.silent.IsZero() {
		tr.silent = time.Now()
	}
	switch {
	case errors.Is(err, troupe.ErrUnknownMethod): // of the release before
		tr.without = map[uint64]bool{stay: true}
	case errors.Is(err, troupe.ErrStopped) || time.Since(tr.silent) > trailTimeout:
	default:
		return true
	}
	tr.pending, tr.asking, tr.silent = nil, false, time.Time{}
	return false
}

// askLater asks a gate what has arrived, until it has all.
func (c *Cluster) askLater(gate string) {
	time.AfterFunc(trailEvery, func() {
		if c.askGate(gate) {
			c.askLater(gate)
		}
	})
}

func (c *Cluster) askGate(gate string) (more bool) {
	first, upTo := c.trails.question(gate)
	if upTo <= first {
		return true // all are younger than the last question
	}
	stay, _ := c.stayOf(gate)
	ctx, cancel := context.WithTimeout(context.Background(), trailEvery)
	defer cancel()
	to := troupe.HandleOf(c.speaker(), troupe.Ref{Kind: kindHear, Node: gate})
	reply, err := troupe.Invoke(ctx, to, missingMethod, missingArgs{Sender: c.trails.sender, First: first, UpTo: upTo})
	if err != nil {
		return c.trails.unanswered(gate, stay, err)
	}
	lost, more := c.trails.answered(gate, reply.UpTo, reply.Missing)
	c.makeGood(gate, lost)
	return more
}

// makeGood deals with messages to a gate that got lost.
func (c *Cluster) makeGood(gate string, lost []underWay) {
	missed := make(map[uint64]uint64)
	for _, u := range lost {
		if u.again != nil {
			_ = c.tell(c.speaker(), gate, &gateMessage{End: u.again}) // its error means that the session is gone
		}
		for _, ids := range append(u.batch, u.sessions) {
			for _, id := range ids {
				missed[id]++
			}
		}
	}
	for id, n := range missed {
		_ = c.tell(c.speaker(), gate, &gateMessage{Missed: &missedArgs{Session: id, Count: n}}) // the same
	}
}

// arrivals are the numbers that a gate has heard from one sender.
type arrivals struct {
	first, next uint64              // all between them have come, but for gaps
	gaps        map[uint64]struct{} // may still come, or be asked for
	at          time.Time           // of the last one
}

// maxGaps bounds what is missing in one answer.
const maxGaps = 1 << 12

// forgetArrivals is when a sender that says nothing is forgotten: another process has its name.
const forgetArrivals = 10 * time.Minute

// arrived notes a message.
func (a *arrivals) arrived(number uint64) {
	switch {
	case a.next == 0 || number > a.next+maxTrail: // what was before it went to another process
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

// missing returns which numbers from first to before upTo have not come, and up to where the
// answer holds. What is before first nobody will ask for any more.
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

// allArrivals are those of a gate by their senders. The zero value is ready to use. hearActor
// uses it, of which there may be two for a moment when its node ends or comes back.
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
	reply.Missing, reply.UpTo = a.missing(args.First, min(args.UpTo, args.First+maxTrail))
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
	MethodInfo: troupe.MethodInfo{Name: "Missing", Number: 3},
	Invoke: func(_ context.Context, self any, args *missingArgs, reply *missingReply) error {
		c, ok := troupe.Service[*Cluster](self.(*hearActor))
		if !ok {
			return errNotJoined
		}
		*reply = c.arrivals.missing(args)
		return nil
	},
}
