// SPDX-License-Identifier: MIT

package troupe

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/troupe-go/troupe/internal/sleep"
	"github.com/troupe-go/troupe/internal/txn"
)

// A transaction is a chain of ordinary calls. Each actor runs its steps, adds the writes of its
// documents and calls the next actor, so it keeps its turn until the outcome comes back. The last
// actor gives all writes to the database as one group. There is no coordinator and no log.
//
// The numbers are used in code and tests.
//
//   - X1: all or nothing. The database's commit of the group is the only decision.
//   - X2: nil and ErrNotCommitted are final. An actor accepts only "committed", "never sent" and
//     "excluded" as an outcome. In every other case it resolves the outcome from the database.
//   - X3: a participant keeps its turn until it knows the outcome, so uncommitted state is not visible.
//   - X4: actors are acquired in one order, and a wait against that order is short. Probes end
//     the remaining deadlocks; see transaction_deadlock.go.
//   - X5: a rollback keeps the unsaved changes from before the step.

// MaxParticipants is the maximum number of actors in one transaction.
const MaxParticipants = 16

// DefaultDeadlockTimeout is the default of Config.DeadlockTimeout.
const DefaultDeadlockTimeout = 250 * time.Millisecond

var (
	// ErrNotCommitted: the transaction has changed nothing, and never will. It matches only the error
	// of Atomically or RunAtomic itself, and not the error of a call whose handler returned that error.
	ErrNotCommitted error = &sentinel{code: 36, text: "troupe: transaction not committed"}
	// ErrConflict: a transaction that an actor began was rolled back, after Config.DeadlockTimeout or to
	// end a deadlock. Another transaction may be waiting for that actor, so retry in a later turn.
	ErrConflict error = &sentinel{code: 34, text: "troupe: transaction conflict, try again"}
	// ErrInStep: a step of a transaction attempted a call, a save or another transaction. Or an atomic
	// handler attempted a step of its own actor, a Release, or a load from a second database.
	ErrInStep error = &sentinel{code: 35, text: "troupe: not allowed in a step of a transaction"}
)

// Step is the call of a handler that is marked //troupe:step, as part of a transaction. The generated
// Step methods of a reference create it. It has no effect until it is passed to Atomically, and it
// can be passed again for a retry.
type Step struct {
	to     Ref
	method string
	args   []byte
	err    error // of the encoding
}

// StepOf encodes the arguments of a step. Generated Step methods call it.
//
// Used by generated code; applications rarely need it.
func StepOf[A, R any](h Handle, m *Method[A, R], args A) Step {
	s := Step{to: h.Ref(), method: m.Name}
	m.untyped()
	if m.AppendArgs != nil {
		s.args = m.AppendArgs(nil, &args)
		return s
	}
	s.args, s.err = m.core.codecs.args.append(nil, reflect.ValueOf(&args).Elem())
	return s
}

// Atomically runs steps on up to MaxParticipants actors as one transaction: the documents of all of
// them change, or none does. from is a node or an actor, which may be one of the participants.
// docs/guides/data/transactions.md is the guide.
//
// The steps of from run first, and those of kinds with StepsLast run last. Otherwise the actors are sorted by
// kind, name and ID. The steps of one actor run in the given order. The first step that fails determines the error.
//
//	err := troupe.Atomically(ctx, from,
//		PlayerOf(from, ann).StepSwap(trade, sword, gold),
//		PlayerOf(from, bob).StepSwap(trade, gold, sword))
//
// If it returns nil, all steps are durable. If the error matches ErrNotCommitted, nothing has
// changed; the error also wraps the cause, such as the error of a step. After any other error the
// outcome is unknown, but it is still all or nothing. Errors have type *CallError.
//
// Atomically blocks until the deadline of ctx, or for Config.CallTimeout. A caller that is a
// participant blocks until it knows the outcome or its activation ends, regardless of ctx.
func Atomically(ctx context.Context, from Caller, steps ...Step) error {
	if len(steps) == 0 {
		return nil
	}
	n, _ := callerNode(from)
	if n == nil {
		return steps[0].refuse(errNoSender).error()
	}
	ctx, end := StartSpan(ctx, from, SpanInfo{Kind: SpanTransaction})
	err := ErrPanic // unless transact returns
	defer func() { end(err) }()
	result, err := n.transact(ctx, from, steps)
	if err == nil {
		err = result.error()
	}
	n.transactions.count(result, err)
	return err
}

// transact runs a transaction on the caller's node. An error means an unknown outcome.
func (n *Node) transact(ctx context.Context, from Caller, steps []Step) (txResult, error) {
	_, c := from.callerOf()
	waiting := cmp.Or(c, n.inherit(ctx).cell) // the actor whose turn this is
	if waiting.inStep() {
		return steps[0].refuse(ErrInStep), nil
	}
	if waiting.uncommitted() == byAtomic {
		if i := slices.IndexFunc(steps, func(s Step) bool { return s.to == waiting.ref() }); i >= 0 {
			return steps[i].refuse(fmt.Errorf("%w: an atomic handler cannot run a step of its own actor", ErrInStep)), nil
		}
	}
	if s, err := n.checkSteps(steps); err != nil {
		return s.refuse(err), nil
	}
	if _, ok := ctx.Deadline(); !ok {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, n.cfg.CallTimeout)
		defer cancel()
	}
	retry := lockRetry{until: time.Now().Add(txn.LockTimeout)}
	for {
		result, err := n.attempt(ctx, from, waiting, steps)
		again := false
		switch {
		case err != nil || result.Committed:
		case result.Yielded: // a caller that holds no actor with steps is no part of the deadlock
			again = waiting == nil || !waiting.kind.hasSteps
		case result.Locked && (waiting == nil || !waiting.kind.stepsLast): // a market must not wait for one player
			again = retry.wait(ctx)
		}
		if !again {
			return result, err
		}
	}
}

// checkSteps returns the first invalid step, and the reason.
func (n *Node) checkSteps(steps []Step) (Step, error) {
	actors := make([]Ref, 0, MaxParticipants)
	for _, s := range steps {
		switch {
		case s.to.IsZero():
			return s, fmt.Errorf("%w: a Step, or the reference that made it, is the zero value", ErrNoActor)
		case s.err != nil:
			return s, s.err
		case n.kindOf(s.to.Kind) == nil:
			return s, n.unknownKind(s.to.Kind)
		case slices.Contains(actors, s.to):
		case len(actors) == MaxParticipants:
			return s, fmt.Errorf("%w: a transaction can have %d actors", ErrTooLarge, MaxParticipants)
		default:
			actors = append(actors, s.to)
		}
	}
	return steps[0], n.checkTransactionSize(txRequest{Steps: steps})
}

// attempt runs valid steps once. waiting is the actor whose turn it is, or nil.
func (n *Node) attempt(ctx context.Context, from Caller, waiting *cell, steps []Step) (txResult, error) {
	_, c := from.callerOf()
	order := n.actorOrder()
	request := txRequest{Steps: order.sort(c, steps)}
	first := request.Steps[0]
	own := c != nil && first.to == c.ref()
	w := txWait{node: n, holder: waiting, steps: request.Steps}
	if own {
		_, w.steps = splitSteps(request.Steps)
	}
	needed := waiting != nil && waiting.kind.hasSteps // other transactions may wait for the caller
	if needed && len(w.steps) > 0 {
		w.mode = order.waitMode(waiting.ref(), w.steps[0].to)
	}
	until := untilDelivered
	if needed && !own {
		until = untilTurnsEnd
	}
	if refused, ok := n.approach(ctx, from, w, until); !ok {
		return refused, nil
	}
	if own {
		result, err := c.participate(ctx, new(request), w)
		if err != nil {
			err = &CallError{To: c.ref(), Method: first.method, Sent: true, Err: err}
		}
		return result, err
	}
	w.mode = w.mode.afterSending()
	return forwardSteps(ctx, from, request, w)
}

// approachGoal is what a caller waits for before any step runs.
type approachGoal uint8

const (
	// untilDelivered: earlier messages have reached the actors that get their steps from another
	// participant (P1).
	untilDelivered approachGoal = iota
	// untilTurnsEnd: each actor has also ended its present turn. That is the last moment at which a
	// caller that is no participant can give up. Of several such callers that wait for each other, one
	// is therefore still approaching, and can yield (X4).
	untilTurnsEnd
)

// approach is the part of the caller's wait w that precedes all steps.
func (n *Node) approach(ctx context.Context, from Caller, w txWait, until approachGoal) (refused txResult, ok bool) {
	await, steps := n.awaitTurnEnd, w.steps
	if len(steps) > 0 && until == untilDelivered {
		await = func(ctx context.Context, ref Ref) error { return n.awaitDelivery(ctx, from, ref) }
		_, steps = splitSteps(steps)
	}
	if len(steps) == 0 || n.cluster == nil && until == untilDelivered {
		return txResult{}, true
	}
	if _, c := from.callerOf(); c != nil {
		c.turn.handOn() // to an actor that the turn has woken
	}
	callers := n.inherit(ctx).chain
	ctx, cancel := withReserve(ctx)
	defer cancel()
	result, _ := w.run(ctx, func(ctx context.Context) (txResult, error) {
		for ; len(steps) > 0; _, steps = splitSteps(steps) {
			s := steps[0]
			if callers.contains(s.to) || w.holder != nil && s.to == w.holder.ref() {
				break // the step fails with ErrCallCycle
			}
			if err := await(ctx, s.to); err != nil {
				return s.refuse(err), nil
			}
		}
		return txResult{}, nil
	})
	return result, result.Cause == nil
}

// cellOf returns the cell of an actor, which may be nil, and whether the actor is certainly on this
// node. Unlike a message, it creates no cell.
func (n *Node) cellOf(ref Ref) (c *cell, here bool) {
	k := n.kindOf(ref.Kind)
	if k == nil {
		return nil, false
	}
	c = k.find(ref)
	if !k.clustered {
		return c, ref.Node == "" || ref.Node == n.name
	}
	return c, c != nil && c.where.Load() == whereHere
}

// awaitDelivery returns when the messages that this node has sent to an actor are in its mailbox.
// A step that travels through other participants could overtake them otherwise.
func (n *Node) awaitDelivery(ctx context.Context, from Caller, ref Ref) error {
	if c, here := n.cellOf(ref); here || c == nil && ref.Node == "" {
		return nil
	}
	if found, err := Invoke(bareContext{ctx}, HandleOf(from, ref), txProbeMethod, txProbe{}); err == nil && found.Here {
		return nil
	}
	return n.awaitTurnEnd(ctx, ref) // the actor is moving or inactive
}

// awaitTurnEnd is awaitDelivery, and also waits for the end of the turn that the actor is running.
// It does not wait for the messages in the mailbox. An error is the cause, without a CallError.
func (n *Node) awaitTurnEnd(ctx context.Context, ref Ref) error {
	for pause := time.Millisecond; ctx.Err() == nil; pause = flushPause {
		if c, here := n.cellOf(ref); here {
			ended := make(chan struct{})
			if c == nil || !c.pushSystem(func(*cell) { close(ended) }) {
				return nil
			}
			select {
			case <-ended:
				return nil
			case <-ctx.Done():
				return contextError(ctx)
			}
		}
		h := sendingOf(n.WhileDraining(), ref)
		r, err := h.call(bareContext{ctx}, &envelope{m: flushMethod})
		var failed *CallError
		switch {
		case !errors.As(err, &failed):
			n.release(flushMethod, r)
			return nil
		case errors.Is(failed.Err, ErrTimeout):
			return ErrTimeout
		case ref.Node != "" || !errors.Is(failed.Err, ErrNotOwner) && !errors.Is(failed.Err, ErrUnreachable):
			return failed.Err
		}
		// Unlike other calls, a flush neither opens a connection nor waits for the next owner.
		_, _ = Invoke(bareContext{ctx}, HandleOf(n.WhileDraining(), ref), txProbeMethod, txProbe{}) // the next flush reports a failure
		sleep.For(ctx, pause)
	}
	return contextError(ctx)
}

// bareContext hides the turn and the trace of a context, for calls that no handler receives.
type bareContext struct{ context.Context }

func (bareContext) Value(any) any { return nil }

// InStep reports whether from is an actor that is running a step of a transaction, or an atomic
// handler. Code that these share with other handlers can use it to skip effects that cannot be rolled back.
func InStep(from Caller) bool {
	_, c := callerNode(from)
	return c.uncommitted() != byNothing
}

// inStep may be called on any goroutine, and with a nil cell.
func (c *cell) inStep() bool { return c != nil && c.kind.hasSteps && c.uncommitted() == byStep }

// registerSteps adds the handler of transactions, and refuses steps that could not work.
func (k *kind) registerSteps() error {
	k.byNumber[txMethod.Number] = txMethod.untyped()
	for _, m := range []erased{txProbeMethod.untyped(), visitMethod.untyped()} {
		if _, taken := k.byNumber[m.Info().Number]; !taken {
			k.byNumber[m.Info().Number] = m
		}
	}
	for _, m := range k.methods {
		info := m.Info()
		if !info.Step {
			continue
		}
		k.hasSteps = true
		problem := ""
		switch {
		case len(m.resultTypes()) > 0 || info.Access != AccessServer:
			return fmt.Errorf("%w: %s.%s: a step returns only an error and has AccessServer", ErrBadHandler, k.typ.Elem(), info.Name)
		case k.class == classPool:
			problem = "the members of a pool are interchangeable"
		case k.reentrant:
			problem = "Reentrant would let other handlers see uncommitted state"
		case k.retries > 0:
			problem = "Retries could run a transaction twice"
		case k.inline:
			problem = "Inline handlers must not block, and a step waits for the commit"
		default:
			continue
		}
		return fmt.Errorf("%w: kind %q cannot have the step %s: %s", ErrBadConfig, k.name, info.Name, problem)
	}
	return nil
}
