// SPDX-License-Identifier: MIT

// The saves of a room. Those for joins and results do not hold the turn, so they cost no tick.

package room

import (
	"context"
	"fmt"
	"maps"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/private"
)

// saves is what waits for the database.
type saves struct {
	waiting []func() // for a write that has not begun
	running bool
	replies map[fact]*pendingReply
}

// A fact is what a reply says about a pass. Once it is saved, it stays true.
type fact struct {
	pass int64
	kind factKind
}

type factKind uint8

const (
	factSeated factKind = iota
	factLeft            // without a result, which is held or waits for the end of a pause
	factDecided
	factDenied
)

type pendingReply struct {
	saved bool
	since time.Time
}

// expire forgets the replies that their players have not fetched.
func (s *saves) expire() {
	maps.DeleteFunc(s.replies, func(_ fact, p *pendingReply) bool { return p.saved && time.Since(p.since) > time.Minute })
}

// awaitSaved returns Pending until the database has a fact that is true now. The player then repeats its request.
func (r *roomCore) awaitSaved(ctx context.Context, request passRequest, kind factKind) (polled, error) {
	key := fact{request.Pass, kind}
	pending := r.saves.replies[key]
	if pending == nil {
		pending = &pendingReply{since: time.Now()}
		r.saves.replies[key] = pending
		r.afterSave(ctx, func() { pending.saved = true })
	}
	if !pending.saved {
		return polled{Pending: true}, nil
	}
	delete(r.saves.replies, key)
	return polled{}, nil
}

// afterSave calls then on the room's turn, once the present state is durable.
func (r *roomCore) afterSave(ctx context.Context, then func()) {
	r.saves.waiting = append(r.saves.waiting, then)
	r.continueSave(ctx)
}

// continueSave starts the next write. After a failure, package orm logs the cause, and the next check tries again.
func (r *roomCore) continueSave(ctx context.Context) {
	s := &r.saves
	if s.running || len(s.waiting) == 0 || !r.service.canSave() || r.postponeSave() {
		return
	}
	await, err := r.startSave(ctx)
	if err != nil {
		return
	}
	covered := len(s.waiting)
	if await == nil {
		s.complete(covered)
		return
	}
	err = troupe.Go(r, func(ctx context.Context) (bool, error) {
		ctx, cancel := context.WithTimeout(ctx, resultTimeout)
		defer cancel()
		return await(ctx)
	}, func(saved bool, err error) {
		s.running = false
		if saved {
			r.large.noteSaved()
			s.complete(covered)
		}
		if err == nil && len(s.waiting) > 0 {
			_ = r.Do(r.continueSave) // or else the next instance continues
		}
	})
	s.running = err == nil
}

// complete calls the first count functions that wait.
func (s *saves) complete(count int) {
	done := s.waiting[:count]
	s.waiting = s.waiting[count:]
	for _, then := range done {
		then()
	}
}

func (r *roomCore) startSave(ctx context.Context) (private.AwaitSave, error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	r.sizeGuard.endCheck()
	await, err := r.service.documents().StartSave(ctx, r)
	if isRefusedDocument(err) && !r.discarded {
		return nil, r.discardState(ctx, err)
	}
	return await, err
}

// save saves all documents, and holds the turn.
func (r *roomCore) save(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	r.sizeGuard.endCheck()
	err := r.record.Save(ctx)
	if isRefusedDocument(err) && !r.discarded {
		return r.discardState(ctx, err)
	}
	return err
}

// discardState follows a save that the database has refused. A room that lasts returns to its last save. Another room could never end, so
// it is aborted, and drops all that may be too large: the game's state, and the values of the results that no player has been sent. The payouts stay.
func (r *roomCore) discardState(ctx context.Context, cause error) error {
	if r.record.Data.lasts() {
		r.restartIfUnsavable(cause)
	}
	r.discarded = true
	r.abort(fmt.Sprintf("its state or its results cannot be saved: %v", cause))
	for m := range r.record.Data.stays {
		isUnsent := m.Failures == 0 && r.delivering[m.Pass].IsZero()
		if m.Outcome != nil && isUnsent {
			m.Outcome.Aborted, m.Outcome.Value = true, ""
		}
	}
	r.decide(ctx)
	if r.isOrphan() {
		return cause
	}
	r.record.Data.Discarded = true
	r.dropRules()
	err := r.doc.Delete(ctx)
	r.publish()
	return err
}

// dropRules removes the rules that an ended room still calls, because they would see an empty state.
func (r *roomCore) dropRules() { r.discarded, r.rules.Spaces, r.rules.Show = true, nil, nil }
