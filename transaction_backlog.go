// SPDX-License-Identifier: MIT

// The order in which an actor with StepsLast takes its messages, so that transactions form batches.

package troupe

import (
	"slices"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/internal/core/mpsc"
)

// txBacklog is the last stage of the mailbox of an actor with StepsLast. It holds back the transactions
// that end at the actor, and lets the other messages pass. The transactions are due when the messages
// that were in the queue at the end of the last batch are handled. So those messages wait for one batch
// at most, and cannot starve the transactions.
//
// No step overtakes an earlier message. A message overtakes a transaction only if its sender cannot
// notice that; see mayBeOvertaken (P1).
//
// The backlog is part of the mailbox: mailbox.pop returns its messages, so a move, a restart or a stop
// treats them like all others. It belongs to the consumer, except for len.
type txBacklog struct {
	box     *mailbox
	waiting []envelope
	// ahead is how many more messages to take from the queue before waiting is due.
	ahead int
	// ordered: nothing may overtake waiting, until it is empty. Its last entry may be any message.
	ordered bool
	// fromRest: the followers are messages that have waited for the activation, and do not pass through pop.
	fromRest bool
	// spent is the time of the batches since other messages could last pass.
	spent  time.Duration
	length atomic.Int64 // of waiting
}

// backlogOf returns the backlog of a mailbox, and makes it on first use. Only the consumer calls it.
func backlogOf(b *mailbox) *txBacklog {
	x := b.extra()
	if x.backlog.Load() == nil {
		x.backlog.Store(&txBacklog{box: b})
	}
	return x.backlog.Load()
}

// len may be called on any goroutine, and with a nil backlog.
func (q *txBacklog) len() int {
	if q == nil {
		return 0
	}
	return int(q.length.Load())
}

// lastStepsIn returns the request of a transaction that ends at the receiver of e, or nil.
func lastStepsIn(e *envelope) *txRequest {
	if e.m != erased(&txMethod.core) || e.meta == nil {
		return nil
	}
	if request := (*txRequest)(e.ptr); request.endsHere() {
		return request
	}
	return nil
}

// mayBeOvertaken reports whether e is a transaction that later messages may pass. Its sender sends
// nothing until it has the reply or has given up. By then an earlier participant has made the outcome
// final, and a local call is dropped. But another node's transaction of one actor could still commit.
func mayBeOvertaken(e *envelope) bool {
	request := lastStepsIn(e)
	return request != nil && (len(request.Prepared) > 0 || e.meta.call != nil)
}

// pop is mailbox.pop.
func (q *txBacklog) pop(e *envelope) mpsc.PopResult {
	active := q.box.cell().state == stateActive
	for len(q.waiting) == 0 || active && q.ahead > 0 && len(q.waiting) != q.box.kind.limit {
		r := q.box.extra().pop(q.box, e)
		if r == mpsc.Empty && len(q.waiting) > 0 {
			q.ahead = 0
			break
		}
		if r != mpsc.Popped || !active || !q.holdBack(e) {
			return r
		}
	}
	*e = shift(&q.waiting)
	q.length.Store(int64(len(q.waiting)))
	return mpsc.Popped
}

// holdBack takes over a message that has left the queue, or reports false if it is to be handled now.
func (q *txBacklog) holdBack(e *envelope) bool {
	q.ahead--
	switch ends := lastStepsIn(e) != nil; {
	case ends && len(q.waiting) == 0:
		q.ahead, q.ordered = q.box.depth(), !mayBeOvertaken(e)
	case ends:
		q.ordered = q.ordered || !mayBeOvertaken(e)
	case q.ordered && len(q.waiting) > 0:
		q.ahead = 0
	default:
		return false
	}
	q.waiting, *e = append(q.waiting, *e), envelope{}
	q.length.Store(int64(len(q.waiting)))
	return true
}

// lead selects the messages that are due after the running transaction. Its batches take their followers
// from those, with peek and take. Each batch ends with endBatch.
func (q *txBacklog) lead() {
	rest := q.box.extra().rest
	q.fromRest = len(rest) > 0
	slices.SortStableFunc(rest, func(a, b envelope) int { return compareBools(mayBeOvertaken(&a), mayBeOvertaken(&b)) })
}

// due returns the list that lead has selected. Only the backlog's own methods call it.
func (q *txBacklog) due() *[]envelope {
	if q.fromRest {
		return &q.box.extra().rest
	}
	return &q.waiting
}

// peek returns the next message if it is a transaction that ends at the actor, and otherwise nil.
func (q *txBacklog) peek() (*txRequest, *meta) {
	due := *q.due()
	if len(due) == 0 || lastStepsIn(&due[0]) == nil {
		return nil, nil
	}
	return lastStepsIn(&due[0]), due[0].meta
}

// take removes the transaction that peek has returned.
func (q *txBacklog) take() envelope { return shift(q.due()) }

// putBack returns taken transactions to the front.
func (q *txBacklog) putBack(taken []envelope) {
	due := q.due()
	*due = slices.Insert(*due, 0, taken...)
}

// endBatch lets the messages that have waited for a commit pass the remaining transactions. Batches
// that send nothing, because their leaders refuse, count as one until they have taken maxBatchTime.
func (q *txBacklog) endBatch(sent bool, took time.Duration) {
	q.length.Store(int64(len(q.waiting)))
	q.spent += took
	if (sent || q.spent >= maxBatchTime) && !q.ordered {
		q.ahead, q.spent = q.box.depth()-len(q.waiting), 0
	}
}

// shift removes the first message of a list, and returns it.
func shift(list *[]envelope) envelope {
	e := (*list)[0]
	(*list)[0] = envelope{}
	*list = (*list)[1:]
	return e
}
