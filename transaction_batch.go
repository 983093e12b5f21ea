// SPDX-License-Identifier: MIT

// Batches: an actor with StepsLast commits many transactions that end with it as one group.
//
// The transaction that has the turn is the leader. After its steps have succeeded, the actor runs those
// of the waiting transactions, the followers, each after a before-image of its own. The group has the
// actor's final state and the writes of all earlier participants. It is atomic, so each of them can
// resolve on its own row as usual, and needs to know nothing of batches (X1, X2).
//
//   - A follower refuses: it is rolled back alone. It may have seen uncommitted steps, so it is answered
//     only after the commit, and runs again if there is none (X3).
//   - A follower panics: the same, but it is answered in any case, and no further step runs on this
//     instance. If the commit then fails, the leader fails too, and the other followers run after the restart.
//   - The batch is not committed: a participant is fenced or has resolved, a row is locked, refused or
//     written twice, the size limit is exceeded, or the request was lost. The database does not name the
//     transaction at fault, so the batch is halved until that one is alone. Only then is a failure final.
//     The actor's own resolve has excluded the failed group, so the same writes can be sent again.
//   - The actor cannot learn the outcome: neither do the transactions in the group, whose earlier
//     participants resolve.
//   - A transaction has too little time left: it is refused before its steps run.

package troupe

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/troupe-go/troupe/internal/cluster/metastore"
	"github.com/troupe-go/troupe/internal/txn"
)

const (
	// maxBatchTime is how long a batch takes more followers.
	maxBatchTime = 10 * time.Millisecond
	// batchMargin is the time that a transaction needs in a batch, in addition to that of a commit.
	// Without it, the oldest transactions of an overloaded actor would expire in every batch, and fail it.
	batchMargin = 2 * maxBatchTime
)

// commitWithWaiting is participate for the last participant, if that has StepsLast.
func commitWithWaiting(ctx context.Context, c *cell, leader *txRequest) (txResult, error) {
	backlog := backlogOf(&c.mailbox)
	backlog.lead()
	if next, _ := backlog.peek(); next == nil && leader.batchLimit == 0 {
		return c.participate(ctx, leader, txWait{})
	}
	ctx, cancel := leader.withReserve(ctx)
	defer cancel()
	for {
		b := txBatch{cell: c, backlog: backlog}
		result, err := b.run(ctx, leader)
		if err != nil || result.Committed || len(b.followers) == 0 || b.panicked {
			return result, err
		}
		leader.batchLimit = b.half()
	}
}

// txBatch is one attempt to commit a batch. It belongs to the leader's turn.
type txBatch struct {
	participation
	backlog *txBacklog // where followers come from, and return to
	group   txn.Batch
	// accepted are the transactions whose steps have succeeded, including the leader.
	accepted  []*txRequest
	followers []txFollower
	panicked  bool
}

// txFollower is a transaction that the batch has taken out of the mailbox.
type txFollower struct {
	envelope
	span *span
	// result holds if the batch commits.
	result   txResult
	panicked bool
}

// run returns the outcome of the leader in this attempt, as participate does.
func (b *txBatch) run(ctx context.Context, leader *txRequest) (txResult, error) {
	defer b.finish(time.Now())
	defer b.end()
	if s, err := b.begin(ctx, leader); err != nil {
		return s.refuseWrite(err), nil
	}
	b.group = b.docs.(txn.Batcher).Batch() // package orm has the only implementation
	if _, err := b.join(ctx, leader); err != nil {
		return leader.Steps[0].refuse(err), nil
	}
	began, limit := time.Now(), cmp.Or(leader.batchLimit, math.MaxInt)
	if s, err := b.runSteps(ctx, leader); err != nil {
		return s.refuse(err), nil
	}
	b.accepted = append(b.accepted, leader)
	for more := true; more && 1+len(b.followers) < limit && time.Since(began) < maxBatchTime; {
		more = b.addFollower()
	}
	prepared, err := b.prepare(ctx)
	if err != nil {
		return leader.Steps[0].refuse(err), nil
	}
	return b.commit(ctx, leader.Steps[0], b.group, prepared)
}

func (b *txBatch) join(ctx context.Context, request *txRequest) (rollBack func(), err error) {
	deadline, _ := ctx.Deadline() // the context of a call has one
	return b.group.Join(request.Prepared, time.Until(deadline)-batchMargin)
}

// addFollower deals with the next waiting transaction. It reports whether the batch can take another.
func (b *txBatch) addFollower() (more bool) {
	c := b.cell
	request, m := b.backlog.peek()
	if request == nil {
		return false
	}
	if c.kind.clustered && !c.allowed(c.extra(), m, new(metastore.Row)) {
		return false
	}
	if m.call != nil && !m.call.IsWaiting() {
		e := b.backlog.take()
		c.discard(&e, CountDropExpired, ErrTimeout)
		b.cell.countForMove()
		return true
	}
	ctx := c.turn.newTurnContext(c, m)
	defer ctx.end()
	s, err := c.kind.node.checkTrust(m, request.Steps)
	if err == nil {
		s, err = c.kind.checkOwnSteps(request)
	}
	var rollBack func()
	if err == nil {
		s = request.Steps[0]
		rollBack, err = b.join(ctx, request)
	}
	switch {
	case errors.Is(err, txn.ErrBatchFull):
		return false
	case err != nil: // for a reason that does not depend on the batch
		b.answer(&txFollower{envelope: b.backlog.take()}, s.refuse(err), nil)
		return true
	}
	b.followers = append(b.followers, txFollower{envelope: b.backlog.take()})
	if f := &b.followers[len(b.followers)-1]; b.runFollower(ctx, f, request) {
		b.accepted = append(b.accepted, request)
	} else {
		rollBack()
		b.panicked = f.panicked
	}
	return !b.panicked
}

// runFollower runs the steps of f as if the turn were its own, and reports whether they have succeeded.
func (b *txBatch) runFollower(ctx context.Context, f *txFollower, request *txRequest) bool {
	t := b.cell.turn
	leaderMeta, leaderSpan := t.meta, t.span
	defer func() { f.span, t.meta, t.span = t.span, leaderMeta, leaderSpan }()
	if t.meta, t.span = f.meta, nil; f.meta.trace != nil {
		ctx = b.cell.traceTurn(ctx, t, &f.envelope, f.meta, false)
	}
	s, err := b.runSteps(ctx, request)
	if err == nil {
		s, err = request.Steps[0], ctx.Err()
	}
	if err != nil {
		var panicked *panicError
		f.result, f.panicked = s.refuse(err), errors.As(err, &panicked)
		return false
	}
	f.result.Committed = true
	return true
}

// prepare returns the writes of the actor and of all accepted transactions.
func (b *txBatch) prepare(ctx context.Context) ([][]byte, error) {
	writes, err := b.docs.Prepare(ctx)
	if err != nil {
		return nil, err
	}
	prepared := [][]byte{writes}
	for _, request := range b.accepted {
		if err := b.cell.kind.node.checkTransactionSize(txRequest{Prepared: append(slices.Clip(request.Prepared), writes)}); err != nil {
			return nil, err
		}
		prepared = append(prepared, request.Prepared...)
	}
	return prepared, nil
}

// half is the size of the batches that replace this one if it fails.
func (b *txBatch) half() int { return 1 + len(b.followers)/2 }

// finish answers the followers whose result is final, and returns the others to the mailbox.
func (b *txBatch) finish(began time.Time) {
	if b.phase == phaseCommitted && len(b.accepted) > 1 {
		b.cell.kind.node.transactions.countBatch(len(b.accepted))
	}
	var again []envelope
	for i := range b.followers {
		switch f := &b.followers[i]; {
		case b.phase == phaseCommitted || f.panicked:
			b.answer(f, f.result, nil)
		case b.phase == phaseInDoubt && f.result.Committed:
			b.answer(f, txResult{}, b.unknownOutcome())
		default:
			f.span.finish(nil)
			lastStepsIn(&f.envelope).batchLimit = b.half()
			again = append(again, f.envelope)
		}
	}
	b.backlog.putBack(again)
	b.backlog.endBatch(b.phase > phaseUnsent, time.Since(began))
}

// answer ends the call of a follower, as cell.serve does for the leader.
func (b *txBatch) answer(f *txFollower, result txResult, err error) {
	f.span.finish(err)
	b.cell.kind.count(CountTurns, 1)
	reply := txMethod.core.emptyReply()
	*(*txResult)(reply) = result
	if leader, ok := b.cell.turn.at.m.(*tapped); ok {
		tapFollower(leader.tap, &f.envelope, reply, err)
	}
	answer(f.m, f.meta, reply, err)
	f.m.drop(f.envelope)
	b.cell.countForMove()
}
