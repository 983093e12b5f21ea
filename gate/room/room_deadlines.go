// SPDX-License-Identifier: MIT

// The periodic work of a room, and its rest between deadlines.

package room

import (
	"context"
	"slices"
	"time"
)

// reportTime is how soon a room looks again for a report that it has requested.
const reportTime = 200 * time.Millisecond

// maintain runs once per maintainEvery while an open room is in memory.
func (r *roomCore) maintain(ctx context.Context) {
	if r.yieldsToKind() {
		return
	}
	r.idle++
	r.checks++
	r.record.Data.correctTimes(time.Now())
	r.countSilence()
	r.expireHolds()
	r.saves.expire()
	r.checkSize()
	if r.record.Data.isPaused() {
		r.maintainPause(ctx)
	}
	r.advance(ctx)
	d, now := &r.record.Data, time.Now()
	if !d.exists() {
		return
	}
	r.saveIfAtRisk(ctx)
	if !d.ended() && d.hasPresent() {
		r.service.monitor.refresh()
	}
	next := r.nextDeadline()
	deletionDue := r.isComplete() && r.service.monitor.reached(r.phaseEnd)
	switch {
	case deletionDue && r.service.canSave():
		err := r.delete(ctx)
		if err != nil {
			r.Logger().Warn("room: deletion delayed", "error", err)
		}
	case r.mayRest() && next.Sub(now) > minRest:
		r.rest(next)
	default:
		d.renewLease(now)
	}
	r.updateListing()
}

// advance takes the steps that the record asks for now.
func (r *roomCore) advance(ctx context.Context) {
	d := &r.record.Data
	if !d.exists() {
		return
	}
	r.pauseIfStalled(r.advanced)
	r.advanced = time.Now()
	r.noteFailures()
	if d.isRunning() {
		r.pauseIfBlocked()
	}
	r.storeFailures()
	if d.isRunning() {
		r.expireGrace()
		r.expireTimeout()
		r.expireHeldResults()
	}
	if d.isRunning() && r.service.monitor.reached(r.phaseEnd) {
		r.expireDuration()
	}
	r.decide(ctx)
	r.publish()
	r.report()
	r.dismissBanned()
	r.deliver(ctx)
	r.book(ctx)
	r.continueSave(ctx)
}

func (r *roomCore) expireDuration() {
	if r.record.Data.isEmpty() {
		r.End()
	} else {
		r.abort("it has exceeded Rules.MaxDuration")
	}
}

// expireTimeout calls Rules.Timeout, or sets a timer if it is due before the next check.
func (r *roomCore) expireTimeout() {
	d := &r.record.Data
	r.alarm.Stop()
	if d.Timeout == 0 {
		return
	}
	r.settleTimeout()
	if !r.service.monitor.reached(r.timeoutEnd) {
		wait := time.Until(r.timeoutEnd())
		isDistantAtFirstCheck := r.checks == 0 && wait > maintainEvery
		hasJustPassed := wait <= 0 && wait > -maintainEvery
		awaitsReport := isDistantAtFirstCheck || hasJustPassed
		if awaitsReport {
			wait = reportTime
		}
		if wait > 0 && wait <= maintainEvery {
			r.alarm = r.After(wait, r.advance)
		}
		return
	}
	if r.awaitsVerdict(r.timeoutEnd()) || !r.reachesPlayers(r.timeoutEnd()) {
		return
	}
	d.Timeout = 0
	if r.rules.Timeout == nil {
		r.End() // a place logs the missing rule
		return
	}
	r.guard(r.rules.Timeout)
}

// isComplete reports whether the room has ended, and has nothing left to deliver.
func (r *roomCore) isComplete() bool {
	d := &r.record.Data
	unconfirmed := len(d.Owed) > 0 || slices.ContainsFunc(d.Members, func(m member) bool { return !m.Done })
	inTransit := len(r.delivering) > 0 || d.hasUnbooked()
	return d.Finished && !unconfirmed && !inTransit
}

// nextDeadline returns when the room has to act, if no message arrives.
func (r *roomCore) nextDeadline() (next time.Time) {
	d := &r.record.Data
	if r.isComplete() {
		return r.phaseEnd()
	}
	for m := range d.stays {
		if r.awaitsDelivery(m) {
			next = earlier(next, later(m.Retry, time.Now()))
		}
	}
	if d.isPaused() {
		if d.awaitsPauseEnd() {
			next = earlier(next, r.pauseEnd())
		}
		return earlier(next, time.Now().Add(restingResumeEvery))
	}
	if !d.ended() {
		next = earlier(next, r.phaseEnd())
	}
	if d.Timeout > 0 {
		next = earlier(next, r.timeoutEnd())
	}
	if !d.ended() && !d.Place && d.isEmpty() {
		next = earlier(next, r.emptyEnd())
	}
	for i := range d.Members {
		switch m := &d.Members[i]; {
		case m.Status == Absent && !d.ended():
			next = earlier(next, r.graceEnd(m))
		case d.isHeld(m):
			next = earlier(next, r.heldEnd(m))
		}
	}
	return next
}

// mayRest reports whether nothing happens in the room before its next deadline.
func (r *roomCore) mayRest() bool {
	saving := len(r.delivering) > 0 || len(r.saves.waiting) > 0 || r.record.Data.hasUnbooked()
	waiting := len(r.holds) > 0 || len(r.failures()) > 0 // for a joining player, or for the verdict on a command
	mustStay := saving || waiting || slices.ContainsFunc(r.record.Data.Members, r.cannotReturn)
	return r.isIdle() && !mustStay
}

// isIdle reports whether neither the rules nor a client use the room.
func (r *roomCore) isIdle() bool {
	d := &r.record.Data
	needsTurns := r.rules.Tick != nil || d.hasPresent()
	running := d.isRunning() && needsTurns
	used := len(r.viewers) > 0 || r.idle < restAfter
	return !running && !used
}

// rest removes the room from memory until a message arrives, or the watchdog activates it.
func (r *roomCore) rest(until time.Time) {
	d := &r.record.Data
	d.Due, r.resting = until, true
	for i := range d.Members {
		if d.Members[i].Status == Gone { // the player may be erased without telling this room
			d.Members[i].Name = ""
		}
	}
	r.Passivate()
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}
