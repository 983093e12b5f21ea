// SPDX-License-Identifier: MIT

package troupe

import (
	"cmp"
	"context"
	"fmt"
	"reflect"
	"slices"
	"time"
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
//   - X4: actors are acquired in one order, and a wait against that order is short.
//   - X5: a rollback keeps the unsaved changes from before the step.

// MaxParticipants is the maximum number of actors in one transaction.
const MaxParticipants = 16

// DefaultDeadlockTimeout is the default of Config.DeadlockTimeout.
const DefaultDeadlockTimeout = 250 * time.Millisecond

var (
	// ErrNotCommitted: the transaction has changed nothing, and never will. It matches only the error
	// of Atomically itself, and not the error of a call whose handler returned that error.
	ErrNotCommitted error = &sentinel{code: 36, text: "troupe: transaction not committed"}
	// ErrConflict: a transaction that an actor began was rolled back after Config.DeadlockTimeout.
	// Another transaction may be waiting for that actor, so retry in a later turn.
	ErrConflict error = &sentinel{code: 34, text: "troupe: transaction conflict, try again"}
	// ErrInStep: a step of a transaction attempted a call, a save or another transaction.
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
	s := Step{to: h.ref, method: m.Name}
	if m.AppendArgs != nil {
		s.args = m.AppendArgs(nil, &args)
		return s
	}
	m.untyped()
	s.args, s.err = m.core.codecs.args.append(nil, reflect.ValueOf(&args).Elem())
	return s
}

// Atomically runs steps on up to MaxParticipants actors as one transaction: the documents of all of
// them change, or none does. The steps of one actor run in the given order. from is a node or an
// actor, which may be one of the participants. docs/transactions.md is the guide.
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
	err := ErrPanic // unless the caller's own step returns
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
	ordered, refused := n.orderSteps(c, steps)
	if ordered == nil {
		return refused, nil
	}
	request, own := txRequest{Steps: ordered}, c != nil && ordered[0].to == c.ref()
	if err := n.checkTransactionSize(request); err != nil {
		return ordered[0].refuse(err), nil
	}
	others := ordered
	if own {
		_, others = splitSteps(ordered)
	}
	var limit time.Duration
	if waiting != nil && waiting.kind.hasSteps && len(others) > 0 && n.compareActors(others[0].to, waiting.ref()) < 0 {
		limit = n.cfg.DeadlockTimeout // X4: every cycle of transactions contains such a call
	}
	if !own {
		return forwardSteps(ctx, from, request, limit)
	}
	if _, ok := ctx.Deadline(); !ok {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, n.cfg.CallTimeout)
		defer cancel()
	}
	result, err := c.participate(ctx, request, limit, false)
	if err != nil {
		err = &CallError{To: c.ref(), Method: ordered[0].method, Sent: true, Err: err}
	}
	return result, err
}

// orderSteps returns the steps in the order in which they run: first those of c, which holds its
// turn already. If the steps are invalid, it returns nil and the reason.
func (n *Node) orderSteps(c *cell, steps []Step) ([]Step, txResult) {
	actors := make([]Ref, 0, MaxParticipants)
	for _, s := range steps {
		switch {
		case s.to.IsZero():
			return nil, s.refuse(fmt.Errorf("%w: a Step, or the reference that made it, is the zero value", ErrNoActor))
		case s.err != nil:
			return nil, s.refuse(s.err)
		case n.kindOf(s.to.Kind) == nil:
			return nil, s.refuse(n.unknownKind(s.to.Kind))
		case slices.Contains(actors, s.to):
		case len(actors) == MaxParticipants:
			return nil, s.refuse(fmt.Errorf("%w: a transaction can have %d actors", ErrTooLarge, MaxParticipants))
		default:
			actors = append(actors, s.to)
		}
	}
	ordered := slices.Clone(steps)
	slices.SortStableFunc(ordered, func(a, b Step) int {
		if c != nil {
			if order := compareBools(a.to != c.ref(), b.to != c.ref()); order != 0 {
				return order
			}
		}
		return n.compareActors(a.to, b.to)
	})
	return ordered, txResult{}
}

// compareActors is the order in which transactions acquire actors (X4).
func (n *Node) compareActors(a, b Ref) int {
	last := func(r Ref) bool { k := n.kindOf(r.Kind); return k != nil && k.stepsLast }
	return cmp.Or(compareBools(last(a), last(b)),
		cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name), cmp.Compare(a.ID, b.ID), cmp.Compare(a.Node, b.Node))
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

// StepsLast makes transactions acquire the actors of this kind after those of all other kinds. Use
// it for actors that many transactions share, such as guilds and markets: they are then held only
// for the commit, and never wait for a player. All nodes must agree on the option.
func StepsLast() Option {
	return option("StepsLast", func(c *kindConfig) error { c.stepsLast = true; return nil })
}

// InStep reports whether from is an actor that is running a step of a transaction. Code that steps
// share with other handlers can use it to skip effects that cannot be rolled back.
func InStep(from Caller) bool {
	_, c := callerNode(from)
	return c.inStep()
}

// inStep may be called on any goroutine, and with a nil cell.
func (c *cell) inStep() bool {
	if c == nil || !c.kind.hasSteps {
		return false
	}
	x := c.ext.Load()
	return x != nil && x.inStep.Load()
}

// registerSteps adds the handler of transactions, and refuses steps that could not work.
func (k *kind) registerSteps() error {
	k.byNumber[txMethod.Number] = txMethod.untyped()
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
