// SPDX-License-Identifier: MIT

// The order in which transactions acquire actors, and deadlocks among them (X4).
//
// Every cycle of transactions contains a wait against the order of the actors, and such a wait is
// normally limited by Config.DeadlockTimeout. That is not enough in three cases: an actor with
// StepsLast would always lose against the transactions that queue for it; a caller that is no
// participant cannot give up without losing the outcome; and the order can change in an upgrade.
//
// A waiting actor therefore sends probes, which ask the nodes of other actors what those wait for
// (edge chasing). An actor that is found to wait for the sender yields: it stops waiting, and resolves
// its transaction as after a timeout. So a stale probe can cause a conflict, but no wrong outcome.

package troupe

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/troupe-go/troupe/internal/sleep"
)

// StepsLast makes transactions acquire the actors of this kind after those of all other kinds. Use
// it for actors that many transactions share, such as guilds and markets: other transactions then
// hold them only for the commit. A transaction that such an actor begins takes precedence over the
// transactions of other kinds that wait for it.
//
// Such an actor commits the transactions that wait for it in batches. Its other messages can overtake
// those transactions, and a step runs again if its batch fails because of another transaction.
//
// The order applies to the whole cluster while any member has the option, so a rolling upgrade can add
// or remove it.
func StepsLast() Option {
	return option("StepsLast", func(c *kindConfig) error { c.stepsLast = true; return nil })
}

// actorOrder is the order in which transactions acquire actors. It changes only when a node with
// other options joins or leaves. Probes end the deadlocks between transactions of two orders.
type actorOrder struct {
	node      *Node
	announced []uint32 // view.stepsLast
}

func (n *Node) actorOrder() actorOrder {
	o := actorOrder{node: n}
	if n.cluster != nil {
		if v := n.cluster.view.Load(); v != nil {
			o.announced = v.stepsLast
		}
	}
	return o
}

func (o actorOrder) last(r Ref) bool {
	k := o.node.kindOf(r.Kind)
	return k != nil && (k.stepsLast || slices.Contains(o.announced, k.hash))
}

func (o actorOrder) compare(a, b Ref) int {
	return cmp.Or(compareBools(o.last(a), o.last(b)),
		cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name), cmp.Compare(a.ID, b.ID), cmp.Compare(a.Node, b.Node))
}

// waitMode returns the mode in which holder, which other transactions may need, waits for next.
func (o actorOrder) waitMode(holder, next Ref) waitMode {
	switch {
	case o.compare(next, holder) >= 0:
		return waitInOrder
	case o.last(holder) && next.Kind != holder.Kind:
		return waitPreferred
	}
	return waitLimited
}

// sort returns the steps in the order in which they run: first those of c, which holds its turn
// already. c may be nil.
func (o actorOrder) sort(c *cell, steps []Step) []Step {
	ordered := slices.Clone(steps)
	slices.SortStableFunc(ordered, func(a, b Step) int {
		if c != nil {
			if order := compareBools(a.to != c.ref(), b.to != c.ref()); order != 0 {
				return order
			}
		}
		return o.compare(a.to, b.to)
	})
	return ordered
}

// compareBools sorts false before true.
func compareBools(a, b bool) int {
	switch {
	case a == b:
		return 0
	case b:
		return -1
	}
	return 1
}

// Probes are timed in fractions of Config.DeadlockTimeout.
const (
	urgentProbes = 25 // in the first DeadlockTimeout of an urgent wait
	slowProbe    = 2  // DeadlockTimeouts between other probes, so that limited waits end first
	// maxProbed bounds the actors that one round of probes visits.
	maxProbed = 4 * MaxParticipants
)

// sendProbes returns when the wait ends.
func (w *watchedWait) sendProbes() {
	for {
		w.probe(bareContext{w.ctx})
		if !sleep.For(w.ctx, w.pause(time.Since(w.began))) {
			return
		}
	}
}

// pause returns the time until the next round of probes.
func (w *txWait) pause(waited time.Duration) time.Duration {
	timeout := w.node.cfg.DeadlockTimeout
	if w.mode.urgent() && waited < timeout {
		return max(timeout/urgentProbes, time.Millisecond)
	}
	return slowProbe * timeout
}

// probe visits the actors that the holder waits for, directly or through other transactions.
func (w *watchedWait) probe(ctx context.Context) {
	n, p := w.node, txProbe{From: w.holder.ref(), Urgent: w.mode.urgent()}
	visit := actorsOf(w.steps)
	for i := 0; i < min(len(visit), maxProbed) && ctx.Err() == nil; i++ {
		found, _ := n.sendProbe(ctx, visit[i], p)
		for _, ref := range found.Awaited { // after an error, the next round tries again
			if ref != p.From && !slices.Contains(visit, ref) {
				visit = append(visit, ref)
			}
		}
	}
}

// txProbe says that From waits for the receiver. The zero probe only asks where the receiver is.
type txProbe struct {
	From   Ref  `troupe:"1"`
	Urgent bool `troupe:"2"`
}

type txProbeReply struct {
	// Awaited has the actors that the receiver goes on waiting for.
	Awaited []Ref `troupe:"1"`
	// Here: the probe has reached the node that has the receiver's mailbox.
	Here bool `troupe:"2"`
}

// txProbeMethod is answered on arrival, without the actor's turn.
var txProbeMethod = &Method[txProbe, txProbeReply]{
	Name: "transaction probe", Number: txProbeNumber,
	// A probe gets the turn if the actor turns out to be on the sender's node. The actor is not waiting then.
	Invoke: func(_ context.Context, _ any, _ *txProbe, reply *txProbeReply) error {
		reply.Here = true
		return nil
	},
}

func (n *Node) sendProbe(ctx context.Context, to Ref, p txProbe) (txProbeReply, error) {
	if c, here := n.cellOf(to); here {
		return n.transactions.answerProbe(c, p), nil
	}
	ctx, cancel := context.WithTimeout(ctx, slowProbe*n.cfg.DeadlockTimeout)
	defer cancel()
	return Invoke(ctx, HandleOf(n.WhileDraining(), to), txProbeMethod, p)
}

// onProbe answers a probe from another node. It does not block.
func (t *transactionTable) onProbe(c *cell, e envelope) error {
	defer e.m.drop(e)
	if e.meta.remote == nil {
		return fmt.Errorf("%w: transaction probe without a caller", ErrBadArguments)
	}
	reply := t.answerProbe(c, txProbeMethod.core.argsIn(&e).Interface().(txProbe))
	_, reply.Here = c.kind.node.cellOf(c.ref())
	e.meta.remote.reply(e.m, pointer(&reply), nil)
	return nil
}

// answerProbe makes c yield if it waits for the sender. c may be nil.
func (t *transactionTable) answerProbe(c *cell, p txProbe) (reply txProbeReply) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, w := range t.waits[c] {
		switch awaited := actorsOf(w.steps); {
		case w.mode.limited() && !p.Urgent: // it ends by itself
		case w.mode.yields() && slices.Contains(awaited, p.From):
			w.cancel(fmt.Errorf("%w: %v and %v wait for each other", ErrConflict, c.ref(), p.From))
		default:
			reply.Awaited = append(reply.Awaited, awaited...)
		}
	}
	return reply
}

func (t *transactionTable) addWait(w *watchedWait) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.waits == nil {
		t.waits = make(map[*cell][]*watchedWait)
	}
	t.waits[w.holder] = append(t.waits[w.holder], w)
}

func (t *transactionTable) removeWait(w *watchedWait) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.waits[w.holder] = slices.DeleteFunc(t.waits[w.holder], func(other *watchedWait) bool { return other == w })
	if len(t.waits[w.holder]) == 0 {
		delete(t.waits, w.holder)
	}
}

// actorsOf returns the actors of steps that are in the order in which they run.
func actorsOf(steps []Step) []Ref {
	var actors []Ref
	for _, s := range steps {
		actors = append(actors, s.to)
	}
	return slices.Compact(actors)
}
