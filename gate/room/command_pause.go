// SPDX-License-Identifier: MIT

// The pause of a room in which a broken command keeps a player from moving.

package room

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/troupe-go/troupe"
)

// verdictTime is how long after a player's first panic its node has the verdict of the cluster.
const verdictTime = 3 * maintainEvery

// failures returns those of the players who are still in the game. It returns none while Rules.NoCommandPause applies.
func (r *roomCore) failures() []commandFailure {
	d := &r.record.Data
	if r.rules.NoCommandPause && !d.hasStakes() {
		return nil
	}
	return slices.DeleteFunc(r.service.faulty.failuresIn(r.self), func(f commandFailure) bool {
		i := r.indexOf(f.Player)
		return !d.plays(Seat(i)) || d.Members[i].Left
	})
}

// blockingFailure returns the earliest failure that is no fault of its client.
func (r *roomCore) blockingFailure() (earliest commandFailure, found bool) {
	failures := r.failures()
	for _, f := range failures {
		hasPausedBefore := f.Command.Method == r.record.Data.BrokenCommand
		isBroken := hasPausedBefore || r.service.faulty.isBroken(f) || r.failsForAll(failures, f.Command)
		isEarliest := !found || f.first.Before(earliest.first)
		if isBroken && isEarliest {
			earliest, found = f, true
		}
	}
	return earliest, found
}

// failsForAll reports whether a command fails for all players of a room with more than one. Its state can be the cause.
func (r *roomCore) failsForAll(failures []commandFailure, command commandID) bool {
	failing, playing := 0, 0
	for _, f := range failures {
		if f.Command == command {
			failing++
		}
	}
	for _, m := range r.record.Data.Members {
		if m.Status != Gone && !m.Left {
			playing++
		}
	}
	return failing > 1 && failing == playing
}

// pauseIfBlocked pauses a running room from the first panic of a broken command.
func (r *roomCore) pauseIfBlocked() {
	f, blocked := r.blockingFailure()
	if !blocked {
		return
	}
	d := &r.record.Data
	d.BrokenCommand = f.Command.Method
	r.service.faulty.keep(r.self, d.BrokenCommand)
	since := later(f.first.Round(0), d.Resumed)
	if r.rules.NoCommandPause { // the room has played on until its first stake, and that time must not count toward MaxPause
		since = later(since, wallClock().Add(-failoverTime))
	}
	r.beginPause(fmt.Sprintf("its command %s keeps panicking", r.commandName(f.Command.Method)), since)
	r.resumeAt = 0 // as soon as the command no longer blocks
	r.tellViewers(true)
}

func (r *roomCore) commandName(method int32) string {
	for _, kind := range r.Node().Kinds() {
		i := slices.IndexFunc(kind.Methods, func(m troupe.AnyMethod) bool { return m.Info().Number == method })
		if kind.Name == r.self.Kind && i >= 0 {
			return kind.Methods[i].Info().Name
		}
	}
	return strconv.Itoa(int(method))
}

// awaitsVerdict reports whether a due timeout must wait, because a command has just begun to panic.
func (r *roomCore) awaitsVerdict(deadline time.Time) bool {
	return slices.ContainsFunc(r.failures(), func(f commandFailure) bool {
		wait := verdictTime
		if !r.service.faulty.isJudged(f) { // only the watchdog knows the earlier victims
			wait = failoverTime
		}
		isNew := f.first.Before(deadline) && time.Since(f.first) < wait
		return isNew || r.service.faulty.isBroken(f) // the verdict can arrive after pauseIfBlocked
	})
}

// mayRetry reports whether a paused room runs a command. Only a player for whom it has panicked can show that
// it works again. The success of an opponent would let the clock of that player run.
func (r *roomCore) mayRetry(m *member, method int32) bool {
	if r.unloaded || r.record.Data.BrokenCommand == 0 || m.Left {
		return false
	}
	return r.service.faulty.hasFailure(r.self, m.Player, method)
}

// retry runs a command of a paused room, and keeps its changes only if it succeeds. The pause lasts while another player is blocked.
func (r *roomCore) retry(player troupe.Ref, method int32, run func() ([]byte, error), rollBack func() bool) ([]byte, error) {
	d := &r.record.Data
	reply, err := run()
	if err != nil {
		rollBack()
		return nil, err
	}
	r.noteSuccess(player, method)
	if next, blocked := r.blockingFailure(); blocked {
		d.BrokenCommand = next.Command.Method
	}
	_ = r.Do(func(ctx context.Context) { // or else the next instance resumes
		if d.isPaused() {
			r.maintainPause(ctx)
		}
	})
	return reply, nil
}

// noteSuccess follows a command that has returned nil. It ends only that player's failure.
func (r *roomCore) noteSuccess(player troupe.Ref, method int32) {
	d := &r.record.Data
	r.service.faulty.addSuccess(r.self, player, method)
	isOfMethod := func(f commandFailure) bool { return f.Command.Method == method }
	if d.BrokenCommand == method && !slices.ContainsFunc(r.failures(), isOfMethod) {
		d.BrokenCommand = 0
	}
}
