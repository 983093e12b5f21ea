// SPDX-License-Identifier: MIT

// The pause of a room whose rules panic, or whose state does not load. A paused room uses only its record.

package room

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

const (
	// resumeEvery is the number of checks between two attempts to resume. It exceeds the time in
	// which the default supervision delays a further restart.
	resumeEvery = 65
	// restingResumeEvery replaces resumeEvery while no client watches.
	restingResumeEvery = 5 * time.Minute
	// forgetPausesAfter is how long a room must run until its earlier pauses no longer count toward Rules.MaxPause.
	forgetPausesAfter = time.Hour
	maxCauseBytes     = 512
)

func (r *record) isPaused() bool { return !r.Paused.IsZero() }

func (r *record) isRunning() bool { return !r.ended() && !r.isPaused() }

// isFaultOfBuild reports whether a load would fail again until the game is corrected.
func isFaultOfBuild(err error) bool {
	isUnreadable := errors.Is(err, orm.ErrNewer) || errors.Is(err, orm.ErrData) || errors.Is(err, orm.ErrUpgrade)
	return isUnreadable || errors.Is(err, troupe.ErrPanic) || errors.Is(err, troupe.ErrBadConfig)
}

// pauseIfBroken runs at the start of an instance. fault is why the state is not loaded, or nil.
func (r *roomCore) pauseIfBroken(fault error) {
	d, panics := &r.record.Data, r.service.panics.take(r.self)
	hasJustResumed := d.isPaused() || panics.last.Sub(d.Resumed) < panicWindow
	keepsFailing := panics.count >= maxPanics || panics.count > 0 && hasJustResumed
	switch {
	case d.Finished || d.Aborted: // the results need no rules any more
	case fault != nil:
		r.beginPause("it cannot load: "+fault.Error(), wallClock())
	case keepsFailing && r.sizeGuard != nil && r.sizeGuard.hasOverflowed:
		r.beginPause(causeUnsavable, wallClock())
	case keepsFailing:
		r.beginPause("its rules keep panicking", wallClock())
	}
}

func (r *roomCore) beginPause(cause string, since time.Time) {
	d := &r.record.Data
	r.resumeAt, d.PauseCause = resumeEvery, cut(cause, maxCauseBytes)
	if d.isPaused() {
		return
	}
	if time.Since(d.Resumed) > forgetPausesAfter {
		d.PausedFor = 0
	}
	d.Paused = since
	r.stats().paused.Add(1)
	if d.lasts() {
		r.Logger().Error("room: paused", "cause", cause)
	} else {
		r.Logger().Error("room: paused", "cause", cause, "abort_at", r.pauseEnd())
	}
}

// pauseEnd returns when a paused room is aborted, or when one that lasts begins to pay its leavers.
func (r *roomCore) pauseEnd() time.Time {
	d := &r.record.Data
	return r.service.monitor.outages().end(d.Paused, r.rules.MaxPause-d.PausedFor, nil)
}

// maintainPause runs at each check of a paused room.
func (r *roomCore) maintainPause(ctx context.Context) {
	r.retryAfterRestart()
	f, blocked := r.blockingFailure()
	if blocked {
		r.service.faulty.keep(r.self, f.Command.Method)
	}
	d := &r.record.Data
	due := r.checks >= r.resumeAt && !blocked && !r.hasUsedReserve()
	isOverdue := d.awaitsPauseEnd() && r.service.monitor.reached(r.pauseEnd)
	isFull := d.PauseCause == causeUnsavable
	keepsLeaversWaiting := d.lasts() && d.awaitsPauseEnd()
	switch {
	case keepsLeaversWaiting && (isOverdue || isFull): // before an attempt to resume, which may panic
		r.releaseLeavers()
	case due && !r.unloaded:
		r.resume(ctx)
	case isOverdue:
		r.abort("it has exceeded Rules.MaxPause, because " + d.PauseCause)
	case due && !r.isOrphan():
		r.Passivate() // the next instance loads the state again
	}
}

// resume runs all rules that are due in one turn. If one of them panics again, neither the database
// nor a client has seen the attempt.
func (r *roomCore) resume(ctx context.Context) {
	d := &r.record.Data
	r.resuming = true
	defer func() { r.resuming = false }()
	r.reportStatus(r.endPause()...)
	for i := range d.Members {
		if r.viewers[d.Members[i].Player].isConnected() {
			r.setStatus(Seat(i), Present)
		} else {
			r.interrupt(Seat(i))
		}
	}
	if r.rules.Tick != nil {
		r.tick(ctx)
	}
	r.advance(ctx)
	r.Logger().Info("room: resumed")
	r.tellViewers(d.isPaused())
}

// tellViewers sends a change of State.Paused ahead of the next heartbeats.
func (r *roomCore) tellViewers(paused bool) {
	for player, v := range r.viewers {
		if v.isConnected() && v.knowsPause != paused {
			v.knowsPause = paused
			send(r, player, pauseNotice{From: r.self, Paused: paused})
		}
	}
}

// endPause extends the deadlines by the pause, and returns the seats whose players have left meanwhile, in that order.
func (r *roomCore) endPause() (gone []Seat) {
	d, now := &r.record.Data, wallClock()
	r.pause(outageOf(d.Paused, now))
	d.PausedFor = min(r.rules.MaxPause, r.rules.MaxPause-r.pauseEnd().Sub(now))
	d.Paused, d.PauseCause, d.Resumed = time.Time{}, "", now
	return d.takeLeavers()
}

// takeLeavers makes the players Gone who have left during the pause, and returns their seats in that order.
func (r *record) takeLeavers() (gone []Seat) {
	for i := range r.Members {
		if r.Members[i].Left {
			gone = append(gone, Seat(i))
		}
	}
	slices.SortStableFunc(gone, func(a, b Seat) int { return r.Members[a].Since.Compare(r.Members[b].Since) })
	for _, seat := range gone {
		r.Members[seat].Left = false
		r.Members[seat].setStatus(Gone)
	}
	return gone
}

// tellPause responds to a heartbeat whose player has an outdated State.Paused.
func (r *roomCore) tellPause(beat roomBeat) {
	v, paused := r.viewers[beat.From], r.record.Data.isPaused()
	if !v.isConnected() {
		return
	}
	v.knowsPause = paused
	if beat.Paused != paused {
		send(r, beat.From, pauseNotice{From: r.self, Paused: paused})
	}
}
