// SPDX-License-Identifier: MIT

package troupe

import (
	"fmt"
	"slices"
	"time"

	"github.com/troupe-go/troupe/internal/backoff"
	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
	"github.com/troupe-go/troupe/internal/instance"
)

// Directive is the action that a supervisor takes when an actor's handler panics. With each directive, that
// turn's changes of the actor's documents are undone, and those of earlier turns are saved.
type Directive uint8

const (
	// Restart discards the instance and creates a new instance, which runs Spawn's init
	// function and OnActivate again. Queued messages are kept. Timers, subscriptions and
	// children of the old instance end.
	Restart Directive = iota
	// Resume continues with the next message and the same instance.
	Resume
	// Stop stops the actor. Queued messages are refused with ErrActorStopped. The next message
	// activates a virtual actor again. A shard starts again by itself.
	Stop
	// Escalate stops the actor and makes its parent fail with the same cause. Without a parent,
	// it acts like Stop.
	Escalate
)

// Supervision is the failure policy of a kind.
type Supervision struct {
	// Directive is what happens after a panic. Defaults to Restart.
	Directive Directive
	// MaxRestarts limits the restarts during the period Within. Above the limit, the actor is
	// stopped instead. The defaults are 10 restarts and 1 minute. -1 means no limit.
	MaxRestarts int
	Within      time.Duration
	// Backoff is the delay before the second consecutive restart; the first is immediate. The
	// delay doubles up to MaxBackoff, and is reset after the period Within without a panic.
	// Messages are queued during the delay. The defaults are 100 ms and 10 s.
	Backoff    time.Duration
	MaxBackoff time.Duration
}

func (s Supervision) withDefaults() (Supervision, error) {
	if s.Directive > Escalate {
		return s, fmt.Errorf("unknown directive %d", s.Directive)
	}
	if s.MaxRestarts < -1 || s.Within < 0 || s.Backoff < 0 || s.MaxBackoff < 0 {
		return s, fmt.Errorf("negative value")
	}
	if s.MaxRestarts == 0 {
		s.MaxRestarts = 10
	}
	if s.Within == 0 {
		s.Within = time.Minute
	}
	if s.Backoff == 0 {
		s.Backoff = 100 * time.Millisecond
	}
	if s.MaxBackoff == 0 {
		s.MaxBackoff = 10 * time.Second
	}
	s.MaxBackoff = max(s.MaxBackoff, s.Backoff)
	return s, nil
}

// restartState is the failure history of one actor.
type restartState struct {
	count int           // restarts since start
	row   int           // consecutive restarts, each at most Within after the previous one
	start time.Duration // node time of the first restart in count
	last  time.Duration
}

// decide is the pure core of supervision: it returns what to do about a
// failure at node time now, and how long to wait first.
func (s Supervision) decide(r *restartState, now time.Duration) (Directive, time.Duration) {
	if s.Directive != Restart {
		return s.Directive, 0
	}
	if r.count == 0 || now-r.start > s.Within {
		r.count, r.start = 0, now
	}
	if r.row > 0 && now-r.last > s.Within {
		r.row = 0
	}
	if s.MaxRestarts >= 0 && r.count >= s.MaxRestarts {
		return Stop, 0
	}
	r.count++
	r.row++
	r.last = now
	if r.row == 1 {
		return Restart, 0
	}
	return Restart, backoff.Backoff{Min: s.Backoff, Max: s.MaxBackoff}.Pause(r.row - 2)
}

// retry queues a message whose handler panicked for another attempt after the restart. It reports
// false, with the error for the message's sender, if the kind has no Retries or they are used up.
// The caller must then call fail.
func (c *cell) retry(t *runner, p *panicError) (again bool, err error) {
	if c.kind.retries == 0 {
		return false, p
	}
	kept := t.kept
	t.kept = envelope{}
	m := &meta{}
	if t.env.meta != nil {
		*m = *t.env.meta
	}
	if m.tries >= c.kind.retries {
		err = &poisonError{p}
		c.kind.count(CountDropPoison, 1)
		c.kind.node.deadLetter(DeadLetter{To: c.ref(), Method: kept.m.Info().Name, From: m.from, Reason: ErrPoison})
		kept.m.drop(kept)
		return false, err
	}
	m.tries++
	kept.meta = m
	c.fail(p)
	if c.state == stateGone { // the supervisor has stopped the actor, so there is no retry
		kept.m.drop(kept)
		return false, p
	}
	// The retry runs before anything that was queued behind the message.
	if x := c.extra(); len(x.rest) > 0 { // resume goes on with these messages before the system lane
		x.rest = slices.Insert(x.rest, 0, kept)
	} else {
		x.again = slices.Insert(x.again, 0, kept)
		c.pushSystemOwned((*cell).resumeHanded)
	}
	return true, nil
}

// poisonError is the error of a message that panicked in every try.
type poisonError struct{ last *panicError }

func (e *poisonError) Error() string { return ErrPoison.Error() + ": " + e.last.text }

func (e *poisonError) Unwrap() []error { return []error{ErrPoison, e.last} }

// restartNow ends the backoff.
func (c *cell) restartNow() {
	if c.state != waitsBackoff {
		return
	}
	c.state = stateFresh
	c.resume()
	if c.kind.class != classVirtual {
		c.restart() // unless one of the messages has activated it
	}
}

// fail is called on the turn with the cause of a failure.
func (c *cell) fail(cause error) {
	if c.state != stateActive {
		return
	}
	n := c.kind.node
	x := c.extra()
	c.undoChanges()
	directive, delay := c.kind.supervision.decide(&x.restarts, time.Duration(n.now()))
	if directive != Resume {
		c.saveKeptTurns()
		announceFailure(c, instance.Panic)
	}
	switch directive {
	case Resume:
	case Restart:
		c.kind.count(CountRestarts, 1)
		n.log.Warn("troupe: restarting actor", "actor", c.ref(), "after", delay, "cause", cause)
		c.resumeAfterRestart()
		c.dropInstance()
		c.kind.count(CountDeactivations, 1)
		c.state = stateFresh
		if delay > 0 {
			c.state = waitsBackoff
			n.after(delay, c, (*cell).restartNow)
		} else if c.kind.class != classVirtual {
			c.pushSystemOwned((*cell).restart)
		}
	case Escalate:
		parent := c.parent()
		c.terminate(cause, false)
		if parent != nil {
			parent.pushSystem(func(p *cell) { p.fail(cause) })
		}
	default:
		c.terminate(cause, false)
	}
}

// restart activates a new instance without waiting for a message. Actors that are not virtual need
// that to set up their timers and subscriptions. While the lease is in doubt, it leaves a shard to
// endLeaseWait (D1).
func (c *cell) restart() {
	unowned := c.kind.clustered && !c.owned()
	if c.state != stateFresh || unowned {
		return
	}
	if c.kind.clustered && c.extra().session.Gate() != core.GateLive {
		c.waitForLease()
		return
	}
	c.turn.env = envelope{}
	c.activate(c.turn)
}

// dropInstance discards the instance and everything that belongs to it. It does not run
// OnDeactivate, because the instance's state may be corrupt.
func (c *cell) dropInstance() {
	c.endInstance()
	c.stopChildren()
	c.actor = nil
	if x := c.ext.Load(); x != nil && x.deferred != nil {
		deferred := x.deferred
		x.deferred = nil
		for _, f := range deferred {
			f(c) // f finds that the instance is gone
		}
	}
}

// endActivation drops the instance, and counts the deactivation. Unlike a restart, it stops tracking
// the actor's use.
func (c *cell) endActivation() {
	c.dropInstance()
	c.kind.count(CountDeactivations, 1)
	c.untrack()
}

// endInstance cancels the timers and subscriptions of the instance.
func (c *cell) endInstance() {
	c.actor.actorBase().ended.Store(true)
	if k := c.kind; k.class == classStub && !k.clustered {
		k.shardEnded(c.key.ID)
	}
	if c.timers != 0 {
		c.timers = 0
		c.kind.node.timers.orphans()
	}
	x := c.ext.Load()
	if x == nil {
		return
	}
	x.mu.Lock()
	subscribed := x.subscribed
	x.subscribed = nil
	x.mu.Unlock()
	for s := range subscribed {
		s.cancel()
	}
	c.endInterests(x)
	x.failReplies()
	if x.closing {
		c.dropUnsentFutures()
	}
	if c.kind.node.aborted.Load() {
		announceFailure(c, instance.Abort)
	}
	for _, a := range x.attachments {
		if e, ok := a.(Ender); ok {
			c.kind.node.guard("InstanceEnded", e.InstanceEnded, "actor", c.ref())
		}
	}
	x.attachments, x.wakeup, c.observed = nil, nil, false
	x.timerGap = 0
}
