// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/troupe-go/troupe/internal/show"
)

// TransactionStats is a snapshot of the transactions of one node. Counters only increase.
type TransactionStats struct {
	// Committed, NotCommitted and Unknown count the results of Atomically on this node. Conflicts
	// counts those of NotCommitted that failed with ErrConflict.
	Committed, NotCommitted, Unknown, Conflicts int64
	// Resolved counts how often an actor of this node has learned an outcome from the database,
	// because no reply told it. Abandoned counts activations that ended without learning it.
	Resolved, Abandoned int64
	// Batched counts the transactions that an actor of this node with StepsLast has committed
	// together with others.
	Batched int64
	// InDoubt lists the actors that are asking the database for an outcome, oldest first. They
	// handle no messages until the database answers.
	InDoubt []InDoubt
}

// InDoubt is an actor that does not know the outcome of its transaction.
type InDoubt struct {
	Actor Ref
	Since time.Time
}

// Transactions returns the node's transaction counters. Any goroutine may call it. It does not wait
// for actors or for the database.
func (n *Node) Transactions() TransactionStats {
	t := &n.transactions
	t.mu.Lock()
	defer t.mu.Unlock()
	stats := t.counters
	for c, d := range t.inDoubt {
		stats.InDoubt = append(stats.InDoubt, InDoubt{Actor: c.ref(), Since: d.since})
	}
	slices.SortFunc(stats.InDoubt, func(a, b InDoubt) int { return a.Since.Compare(b.Since) })
	return stats
}

// transactionTable holds the counters, the actors in doubt and the waiting actors of a node.
type transactionTable struct {
	mu       sync.Mutex
	counters TransactionStats
	inDoubt  map[*cell]doubt
	waits    map[*cell][]*watchedWait // several if a handler begins transactions concurrently
}

type doubt struct {
	since  time.Time
	cancel context.CancelFunc // makes the actor give up
}

// count adds the result of Atomically.
func (t *transactionTable) count(result txResult, err error) {
	notCommitted := errors.Is(err, ErrNotCommitted)
	conflict := notCommitted && errors.Is(result.Cause, ErrConflict)
	t.mu.Lock()
	defer t.mu.Unlock()
	switch {
	case err == nil:
		t.counters.Committed++
	case notCommitted:
		t.counters.NotCommitted++
	default:
		t.counters.Unknown++
	}
	if conflict {
		t.counters.Conflicts++
	}
}

func (t *transactionTable) countBatch(transactions int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.counters.Batched += int64(transactions)
}

func (t *transactionTable) beginDoubt(c *cell, cancel context.CancelFunc) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.inDoubt == nil {
		t.inDoubt = make(map[*cell]doubt)
	}
	t.inDoubt[c] = doubt{time.Now(), cancel}
}

func (t *transactionTable) endDoubt(c *cell, resolved bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.inDoubt, c)
	if resolved {
		t.counters.Resolved++
	} else {
		t.counters.Abandoned++
	}
}

func (t *transactionTable) anyInDoubt(k *kind) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	for c := range t.inDoubt {
		if c.kind == k {
			return true
		}
	}
	return false
}

// abandon ends the activations of a kind that are in doubt, so that they can move to a node that
// reaches the database.
func (t *transactionTable) abandon(k *kind) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for c, d := range t.inDoubt {
		if c.kind == k {
			d.cancel()
		}
	}
}

// stepsOf describes the request of a transaction for a tap: one argument per step. It omits the
// encoded arguments and documents, which may contain secrets.
func stepsOf(e *envelope) []Argument {
	var list []Argument
	steps := txMethod.core.argsIn(e).Interface().(txRequest).Steps
	for _, s := range steps[:min(len(steps), MaxParticipants)] {
		list = append(list, Argument{Name: s.method, Value: show.JSON(s.to.String(), argumentRoom)})
	}
	return list
}

// tapFollower shows a transaction that a batch has taken past the tap. Its time counts as the leader's.
func tapFollower(t *tap, e *envelope, reply pointer, err error) {
	note := Message{At: time.Now(), Method: e.m.Info().Name, From: senderName(e.meta)}
	if !t.wants(note.At) {
		return
	}
	var result any
	if note.Args = stepsOf(e); err != nil {
		note.Error = clipError(err.Error())
	} else if e.m.getReply(reply, &result) == nil {
		note.Result = show.JSON(result, resultRoom)
	}
	t.keep(&note)
}
