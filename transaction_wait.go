// SPDX-License-Identifier: MIT

// The wait of a transaction for its remaining actors. transaction_deadlock.go explains the probes.

package troupe

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"
)

// waitMode says how a wait ends if it is part of a deadlock (X4).
type waitMode uint8

const (
	// waitInOrder follows the order of the actors, or holds no actor that other transactions need.
	waitInOrder waitMode = iota
	// waitLimited goes against the order, and ends with ErrConflict after Config.DeadlockTimeout.
	waitLimited
	// waitPreferred is the waitLimited of an actor with StepsLast for another kind. Other waits yield to it.
	waitPreferred
	// waitForOutcome: the caller is no participant, and has sent its steps. It could not resolve their
	// outcome, so it has no limit and does not yield.
	waitForOutcome
	// waitForOutcomePreferred is waitForOutcome against the order. Other waits yield to it.
	waitForOutcomePreferred
)

// limited reports whether the wait ends after Config.DeadlockTimeout.
func (m waitMode) limited() bool { return m == waitLimited || m == waitPreferred }

// urgent reports whether the holder probes at once, with probes that also make limited waits yield.
func (m waitMode) urgent() bool { return m == waitPreferred || m == waitForOutcomePreferred }

// yields reports whether a probe can end the wait.
func (m waitMode) yields() bool { return m != waitForOutcome && m != waitForOutcomePreferred }

// afterSending returns the mode in which a caller that is no participant waits for the outcome.
func (m waitMode) afterSending() waitMode {
	if m.limited() {
		return waitForOutcomePreferred
	}
	return waitForOutcome
}

// txWait is the wait of a transaction for its remaining actors. It is constant while it runs.
type txWait struct {
	node   *Node
	holder *cell  // keeps its turn during the wait; nil if the caller is no actor
	steps  []Step // that have not run
	mode   waitMode
}

// run calls wait, which returns as forwardSteps does, with a context that ends at the limit or when
// the holder has to yield.
func (w txWait) run(ctx context.Context, wait func(context.Context) (txResult, error)) (txResult, error) {
	if w.holder == nil {
		return wait(ctx)
	}
	watched, limit := w.watch(ctx), w.node.cfg.DeadlockTimeout
	if w.mode.limited() {
		var cancel context.CancelFunc
		watched.ctx, cancel = context.WithTimeout(watched.ctx, limit)
		defer cancel()
	}
	watched.start()
	defer watched.stop()
	result, err := wait(watched.ctx)
	switch cause := context.Cause(watched.ctx); {
	case result.Committed || ctx.Err() != nil:
	case errors.Is(result.Cause, context.Canceled) && errors.Is(cause, ErrConflict):
		result.Cause, result.Yielded = cause, true
	case w.mode.limited() && errors.Is(result.Cause, context.DeadlineExceeded):
		result.Cause = fmt.Errorf("%w: no commit within Config.DeadlockTimeout, %v", ErrConflict, limit)
	}
	return result, err
}

// watchedWait is a txWait of an actor while it runs. Probes can see it, and it sends its own.
type watchedWait struct {
	txWait
	ctx         context.Context // of the wait
	cancel      context.CancelCauseFunc
	lazy        lazyDeadline // zero unless ctx points to it
	began       time.Time
	firstProbes *time.Timer
	probing     sync.WaitGroup
}

// watch derives the context of the wait from ctx.
func (w txWait) watch(ctx context.Context) *watchedWait {
	watched := &watchedWait{txWait: w, began: time.Now()}
	// Only a participant waits in order with the context of a turn, so that turn outlasts the wait.
	turn, isTurn := ctx.(*turnContext)
	deadline, _ := ctx.Deadline()
	if isTurn && w.mode == waitInOrder && deadline.Sub(watched.began) > w.pause(0) {
		watched.lazy.turn = turn
		watched.lazy.Context, watched.cancel = context.WithCancelCause(w.node.base)
		watched.ctx = &watched.lazy
	} else {
		watched.ctx, watched.cancel = context.WithCancelCause(ctx)
	}
	return watched
}

// start makes the wait visible to probes, and schedules its own.
func (w *watchedWait) start() {
	w.node.transactions.addWait(w)
	w.probing.Add(1)
	w.firstProbes = time.AfterFunc(w.pause(0), w.supervise)
}

// supervise runs from the time of the first probes to the end of the wait.
func (w *watchedWait) supervise() {
	defer w.probing.Done()
	if turn := w.lazy.turn; turn != nil {
		stop := context.AfterFunc(turn, func() { w.cancel(turn.Err()) })
		defer stop()
	}
	w.sendProbes()
}

// stop returns when the wait is no longer visible and sends no probes.
func (w *watchedWait) stop() {
	w.node.transactions.removeWait(w)
	w.cancel(nil)
	if !w.firstProbes.Stop() {
		w.probing.Wait()
	}
}

// lazyDeadline stands in for a cancelable child of a turn's context, which would start the turn's timer.
// Nearly all waits end before their first probes. For the others, watchedWait.supervise enforces the deadline.
type lazyDeadline struct {
	context.Context // a cancelable child of the node's context
	turn            *turnContext
}

// Deadline returns the deadline of the turn.
func (c *lazyDeadline) Deadline() (time.Time, bool) { return c.turn.Deadline() }

// Err distinguishes the deadline from a cancellation.
func (c *lazyDeadline) Err() error {
	err := c.Context.Err()
	if err != nil && errors.Is(context.Cause(c.Context), context.DeadlineExceeded) {
		return context.DeadlineExceeded
	}
	return err
}

// Value returns the turn for troupe's own key, and forwards others.
func (c *lazyDeadline) Value(key any) any {
	if _, ok := key.(turnKey); ok {
		return c.turn
	}
	return c.Context.Value(key)
}
