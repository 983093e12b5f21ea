// SPDX-License-Identifier: MIT

// The size of the state of a room that lasts.
//
// Other actors compare their documents after each turn, which a room with a crowd cannot afford. The room can instead
// save up to four times MaxDocBytes. Near that limit, it undoes the handlers and commands that would exceed MaxDocBytes.
// The rules may use the reserve, so players can still join and leave. room_size_commands.go chooses the commands to check.

package room

import (
	"context"
	"fmt"
	"slices"

	"github.com/troupe-go/troupe/internal/cause"
	"github.com/troupe-go/troupe/internal/private"
)

// These are multiples of MaxDocBytes.
const (
	checkedAbove = 0.75
	// pausedAbove leaves the rest of the reserve to the results of the players who leave.
	pausedAbove = 3
)

// causeUnsavable is the PauseCause of a room whose rules have used up the reserve.
const causeUnsavable = "its state is too large or cannot be saved; raise orm.Config.MaxDocBytes, or correct the rules"

// uncheckedHandlers run the package's own work, or have their own check.
var uncheckedHandlers = []string{messageHandler, commandHandler, "AbortRoom", "DeleteRoom"}

// A sizeGuard is a troupe.Attachment and a cause.Observer. Only a room that lasts has one.
type sizeGuard struct {
	cause.NoDocuments
	private.Reserve
	room   *roomCore
	source cause.Source
	// hasOverflowed reports that a change has restarted the previous instance.
	hasOverflowed bool
	// undo is nil unless the running turn is checked. It reports false if the turn has saved its changes.
	undo     func() bool
	commands commandSizes
}

func (r *roomCore) openReserve() {
	if d := &r.record.Data; !d.Place && !d.Endless {
		return
	}
	r.sizeGuard = &sizeGuard{
		Reserve: r.service.documents().OpenReserve(r, r.data), room: r,
		hasOverflowed: r.service.overflows.take(r.self).count > 0,
	}
	r.Attach(r.sizeGuard)
}

// isChecking reports whether changes need a check. g may be nil.
func (g *sizeGuard) isChecking() bool {
	return g != nil && (g.hasOverflowed || g.Usage() > checkedAbove)
}

func (*sizeGuard) TurnEnd() {}

func (*sizeGuard) Deactivate(context.Context) error { return nil }

// Bind implements cause.Observer.
func (g *sizeGuard) Bind(source cause.Source) { g.source = source }

// BeginTurn implements cause.Observer.
func (g *sizeGuard) BeginTurn() {
	if !g.isChecking() {
		return
	}
	switch code := g.source.Cause(); {
	case code.Kind == cause.Durable:
		g.undo = func() bool { return true } // package orm undoes a failed attempt, together with its offset
		g.Watch()
	case code.Kind == cause.Handler && !slices.Contains(uncheckedHandlers, code.Handler):
		g.undo = g.room.service.documents().Checkpoint(g.room)
		g.Watch()
	}
}

// CheckTurn implements cause.Observer.
func (g *sizeGuard) CheckTurn() error {
	if g.undo == nil {
		return nil
	}
	err := g.Check()
	if err == nil || !g.undo() {
		return nil
	}
	return err
}

// KeepTurn implements cause.Observer.
func (g *sizeGuard) KeepTurn(string) { g.endCheck() }

// UndoTurn implements cause.Observer.
func (g *sizeGuard) UndoTurn() { g.endCheck() }

// Interrupt implements cause.Observer. A rollback of the outer handler would also undo the inner one.
func (g *sizeGuard) Interrupt() (resume func()) {
	g.endCheck()
	return func() {}
}

// endCheck lets the rest of the turn use the reserve. g may be nil.
func (g *sizeGuard) endCheck() {
	if g != nil {
		g.undo = nil
		g.Unwatch()
	}
}

// beginTransaction lets an atomic handler or a step change a full state, unless the state grows. g may be nil.
func (g *sizeGuard) beginTransaction() {
	if g.isChecking() && g.undo == nil {
		g.Watch()
	}
}

// hasUsedReserve reports whether the rules must stop growing the state.
func (r *roomCore) hasUsedReserve() bool {
	return r.record.Data.lasts() && r.sizeGuard != nil && r.sizeGuard.Usage() > pausedAbove
}

// checkSize runs at each check of the room.
func (r *roomCore) checkSize() {
	d := &r.record.Data
	switch {
	case r.sizeGuard == nil || !d.lasts():
	case r.sizeGuard.Refusal() != nil:
		r.restartIfUnsavable(r.service.documents().CheckSizes(r))
	case r.hasUsedReserve() && !d.isPaused():
		r.beginPause(causeUnsavable, wallClock())
		r.tellViewers(true)
	}
}

// restartIfUnsavable returns to the last save if err is not nil. Only a panic ends an instance without a save.
func (r *roomCore) restartIfUnsavable(err error) {
	if err == nil {
		return
	}
	r.service.overflows.add(r.self)
	r.guard(func() { panic(fmt.Errorf("room: restarting from the last save: %w", err)) })
}
