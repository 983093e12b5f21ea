// SPDX-License-Identifier: MIT

// The part of one actor in a transaction, from its before-image to the outcome.

package troupe

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/troupe-go/troupe/internal/cause"
	"github.com/troupe-go/troupe/internal/txn"
)

// txPhase is how far a participant has come. It only advances.
type txPhase uint8

const (
	// phaseNew: the actor has no before-image, and nothing to undo.
	phaseNew txPhase = iota
	// phaseUnsent: the writes of the actor have not left it, so it may roll back.
	phaseUnsent
	// phaseInDoubt: the writes may be committed, so a rollback needs a final outcome (X2).
	phaseInDoubt
	// The final outcomes.
	phaseCommitted
	phaseNotCommitted
)

// participation is one actor in one transaction, or in one batch. It belongs to the actor's turn.
// Defer end before any other call.
type participation struct {
	cell  *cell
	docs  txn.Participant // from phaseUnsent on
	phase txPhase
	// unresolved is why the actor stays in phaseInDoubt. It is nil after a panic.
	unresolved error
}

// begin takes the before-image. If it fails, it returns the step to blame.
func (p *participation) begin(ctx context.Context, request *txRequest) (Step, error) {
	if s, err := p.cell.kind.checkOwnSteps(request); err != nil {
		return s, err
	}
	docs, err := participantOf(p.cell)
	if err == nil && request.hasPartners() {
		err = docs.AwaitWrites(ctx)
	}
	if err == nil {
		docs, err = request.visitor.wrap(docs)
	}
	if err == nil {
		err = docs.Begin(ctx)
	}
	if err == nil {
		p.docs, p.phase = docs, phaseUnsent
	}
	return request.Steps[0], err
}

// checkOwnSteps returns the first of the receiver's steps whose method is not a step, and the reason.
func (k *kind) checkOwnSteps(request *txRequest) (Step, error) {
	own, _ := splitSteps(request.Steps)
	for _, s := range own {
		switch m, ok := k.byName[s.method]; {
		case !ok:
			return s, k.unknownMethod(s.method) // this node may be older than the caller's
		case !m.Info().Step:
			return s, fmt.Errorf("%w: %s.%s is not a step: mark it //troupe:step", ErrAccess, k.name, s.method)
		}
	}
	return Step{}, nil
}

// participantOf returns the documents of an actor.
func participantOf(c *cell) (found txn.Participant, err error) {
	for _, a := range c.extra().attachments {
		provider, ok := a.(txn.Provider)
		if !ok {
			continue
		}
		if p := provider.Participant(); p != nil && found != nil {
			return nil, fmt.Errorf("%w: %v has documents in two databases, a commit needs them in one", ErrBadConfig, c.ref())
		} else if p != nil {
			found = p
		}
	}
	if found == nil {
		return nil, fmt.Errorf("%w: %v has no document to commit: load an orm.Doc in OnActivate", ErrBadConfig, c.ref())
	}
	return found, nil
}

// runSteps runs the actor's steps of a request, until one fails. It returns that step.
func (p *participation) runSteps(ctx context.Context, request *txRequest) (Step, error) {
	request.restoreDone(p.cell.turn)
	own, _ := splitSteps(request.Steps)
	for _, s := range own {
		method := s.method // the closure would copy all of s
		if err := runStep(ctx, p.cell, s, func() cause.Cause { return stepCause(request, method) }); err != nil {
			return s, err
		}
	}
	return Step{}, nil
}

// runStep calls the handler of a step. A panic becomes an error, so that the caller and the other
// participants learn of the rollback. The supervisor gets the panic after the turn, unless the actor has a txn.Guard.
func runStep(ctx context.Context, c *cell, s Step, describe func() cause.Cause) (err error) {
	err = admitStep(c, s, describe)
	if err != nil {
		return err
	}
	m := c.kind.byName[s.method]
	e, err := m.decodeArgs(slices.Clone(s.args)) // the handler may keep or change what refers to them
	if err != nil {
		return err
	}
	x := c.extra()
	x.uncommitted.Store(uint32(byStep))
	defer func() {
		x.uncommitted.Store(uint32(byNothing))
		if v := recover(); v != nil {
			p := newPanicError(c, s.method, v)
			discardUnsaved(c)
			if guardOf(c) == nil { // the restart of a room would undo the unsaved moves of its other players
				c.pushSystem(func(c *cell) { c.fail(p) })
			}
			err = p
		}
	}()
	defer attribute(c, attribute(c, doing{describe: describe}))
	reply, err := m.invoke(ctx, c.actor, &e, nil)
	m.putReply(reply)
	if err == nil {
		err = finishStep(c)
	}
	if err = refuseUnsaved(c, err); err == nil {
		c.endStep()
	}
	return err
}

// forward sends the prepared writes to the next participant, and returns as settle does.
func (p *participation) forward(ctx context.Context, next txRequest, w txWait) (txResult, error) {
	p.phase = phaseInDoubt
	result, err := forwardSteps(ctx, p.cell.actor.actorBase(), next, w)
	return p.settle(ctx, result, err == nil)
}

// commit sends the writes of all participants to the database, and returns as settle does. A failure
// is reported as that of s.
func (p *participation) commit(ctx context.Context, s Step, to txn.Committer, prepared [][]byte) (txResult, error) {
	p.phase = phaseInDoubt
	sent, err := to.Commit(ctx, prepared)
	if err == nil {
		return p.settle(ctx, txResult{Committed: true}, true)
	}
	return p.settle(ctx, s.refuseWrite(err), !sent)
}

// settle returns the final outcome. Unless the result is final already, it asks the database. After an
// error the actor stays in doubt, and its activation ends.
func (p *participation) settle(ctx context.Context, result txResult, final bool) (txResult, error) {
	if !final {
		result.Committed, p.unresolved = p.resolve()
	}
	p.cell.extra().metLock = result.Locked
	switch {
	case p.unresolved != nil:
		return txResult{}, p.unknownOutcome()
	case result.Committed:
		p.phase = phaseCommitted
	default:
		p.phase = phaseNotCommitted
		// The database does not name the stale participant, which would fail all its later transactions.
		if errors.Is(result.Cause, ErrFenced) {
			p.docs.CheckFences(ctx)
		}
	}
	return result, nil
}

// resolve asks the database for the outcome. The deadline of the transaction does not apply (X3).
func (p *participation) resolve() (committed bool, err error) {
	c, n := p.cell, p.cell.kind.node
	ctx, cancel := context.WithCancel(n.base)
	defer cancel()
	n.transactions.beginDoubt(c, cancel)
	defer func() { n.transactions.endDoubt(c, err == nil) }()
	if committed, err = p.docs.Resolve(ctx); err != nil && n.base.Err() != nil {
		// Stop reports it. The claim ends with the node lease, so the next activation fences at once.
		n.unsaved.add(c, errors.New("the outcome of a transaction is unknown"))
	}
	return committed, err
}

// doubt returns why the actor has stayed in phaseInDoubt.
func (p *participation) doubt() error { return cmp.Or(p.unresolved, ErrPanic) }

// unknownOutcome is the reply of an actor that stays in phaseInDoubt. It has only the text of the
// cause, which must not look like a refusal of the call.
func (p *participation) unknownOutcome() error {
	return fmt.Errorf("%w: outcome of the transaction is unknown to %v: %s", ErrFenced, p.cell.ref(), p.doubt().Error())
}

// end publishes the state, rolls it back, or ends the activation.
func (p *participation) end() {
	switch p.phase {
	case phaseNew:
	case phaseUnsent, phaseNotCommitted:
		p.docs.End(false)
	case phaseCommitted:
		p.docs.End(true)
	case phaseInDoubt:
		p.docs.Abandon(p.doubt())
	}
}
