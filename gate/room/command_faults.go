// SPDX-License-Identifier: MIT

// The commands that have panicked on one node, and for which players.

package room

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe"
)

// keepFailuresFor is how long a panic can pause its room. Its player then counts only as a victim.
const keepFailuresFor = 10 * time.Minute

// A commandID names a command of a kind of room.
type commandID struct {
	Kind   string
	Method int32
}

// A commandFailure is a player for whom a command has panicked, and has not succeeded since.
type commandFailure struct {
	Command commandID
	Player  troupe.Ref
	// Recent reports that the command has not succeeded for any player of the node since.
	Recent bool
	// Victim reports that the player's room has continued, so the player may have lost its stake.
	Victim bool `json:",omitzero"`

	first, last time.Time // of the panics; last is zero if they were not on this node
	kept        time.Time // the last panic, or the last check of the paused room
	paused      bool      // the command has paused the room
	mayBeFixed  bool      // this node has started after the panics
}

func (f commandFailure) isSame(other commandFailure) bool {
	return f.Command == other.Command && f.Player == other.Player
}

// faultyCommands has the commands that have panicked on one node. Any goroutine may use it.
type faultyCommands struct {
	hasAny     atomic.Bool
	firstPanic chan struct{} // is closed when hasAny is set

	mu       sync.RWMutex
	commands map[commandID]*faultyCommand
	failures map[troupe.Ref][]commandFailure // by room
	victims  victims
	verdicts []commandVerdict
	judged   time.Time // of the last sample to which the watchdog has responded
}

type faultyCommand struct {
	firstRoom troupe.Ref // of the first panic
	succeeded time.Time
	panicked  time.Time
}

func (f *faultyCommands) addPanic(room, player troupe.Ref, method int32) {
	f.mu.Lock()
	defer f.mu.Unlock()
	now := time.Now()
	failure := f.addLocked(room, commandFailure{Command: commandID{Kind: room.Kind, Method: method}, Player: player, first: now})
	failure.last, failure.kept, failure.mayBeFixed = now, now, false
	f.commands[failure.Command].panicked = now
}

// adopt adds the failures that a room has stored.
func (f *faultyCommands) adopt(room troupe.Ref, stored []commandFailure) {
	for _, failure := range stored {
		f.mu.Lock()
		f.addLocked(room, failure)
		f.mu.Unlock()
	}
}

// addLocked adds a failure unless the node has it, and returns the node's.
func (f *faultyCommands) addLocked(room troupe.Ref, failure commandFailure) *commandFailure {
	if f.commands == nil {
		f.commands, f.failures = map[commandID]*faultyCommand{}, map[troupe.Ref][]commandFailure{}
		f.hasAny.Store(true)
		close(f.firstPanic)
	}
	if f.commands[failure.Command] == nil {
		f.commands[failure.Command] = &faultyCommand{firstRoom: room}
	}
	i := slices.IndexFunc(f.failures[room], failure.isSame)
	if i < 0 {
		i, f.failures[room] = len(f.failures[room]), append(f.failures[room], failure)
	}
	return &f.failures[room][i]
}

// addSuccess ends a player's failure in a room.
func (f *faultyCommands) addSuccess(room, player troupe.Ref, method int32) {
	f.mu.Lock()
	defer f.mu.Unlock()
	id := commandID{Kind: room.Kind, Method: method}
	if command := f.commands[id]; command != nil {
		command.succeeded = time.Now()
		f.dropLocked(room, commandFailure{Command: id, Player: player}.isSame)
	}
}

// dropOthers ends the failures in a room that are not in a list.
func (f *faultyCommands) dropOthers(room troupe.Ref, list []commandFailure) {
	f.drop(room, func(old commandFailure) bool { return !slices.ContainsFunc(list, old.isSame) })
}

// drop ends the failures in a room that match.
func (f *faultyCommands) drop(room troupe.Ref, match func(commandFailure) bool) {
	if !f.hasAny.Load() {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.dropLocked(room, match)
}

func (f *faultyCommands) dropLocked(room troupe.Ref, match func(commandFailure) bool) {
	rest := slices.DeleteFunc(f.failures[room], match)
	if len(rest) == 0 {
		delete(f.failures, room)
	} else {
		f.failures[room] = rest
	}
}

// needsCopy reports whether a command has panicked, or another command has restarted this room.
func (f *faultyCommands) needsCopy(room troupe.Ref, method int32) bool {
	if !f.hasAny.Load() {
		return false
	}
	f.mu.RLock()
	defer f.mu.RUnlock()
	for id, command := range f.commands {
		if id == (commandID{Kind: room.Kind, Method: method}) || command.firstRoom == room {
			return true
		}
	}
	return false
}

// hasPanickedWithin reports whether a command has recently panicked in any room of the node.
func (f *faultyCommands) hasPanickedWithin(period time.Duration, id commandID) bool {
	f.mu.RLock()
	defer f.mu.RUnlock()
	command := f.commands[id]
	return command != nil && time.Since(command.panicked) < period
}

// hasFailure reports whether a command has panicked for a player of a room, and has not succeeded since.
func (f *faultyCommands) hasFailure(room, player troupe.Ref, method int32) bool {
	f.mu.RLock()
	defer f.mu.RUnlock()
	failures := f.failures[room]
	for i := range failures {
		if failures[i].Player == player && failures[i].Command.Method == method {
			return true
		}
	}
	return false
}

// failuresIn returns the failures in a room.
func (f *faultyCommands) failuresIn(room troupe.Ref) []commandFailure {
	if !f.hasAny.Load() {
		return nil
	}
	f.mu.RLock()
	defer f.mu.RUnlock()
	return f.copyLocked(room)
}

func (f *faultyCommands) copyLocked(room troupe.Ref) []commandFailure {
	list := slices.Clone(f.failures[room])
	for i := range list {
		last := list[i].last
		list[i].Recent = !last.IsZero() && !f.commands[list[i].Command].succeeded.After(last)
	}
	return list
}

// keep delays the expiry of the failures in a room that a command has paused.
func (f *faultyCommands) keep(room troupe.Ref, method int32) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for i := range f.failures[room] {
		failure := &f.failures[room][i]
		failure.kept, failure.paused = time.Now(), failure.Command.Method == method
	}
}

// sample expires failures, and returns as many of the others as a verdict needs. The node's victims follow those.
func (f *faultyCommands) sample() (sample []commandFailure) {
	f.mu.Lock()
	defer f.mu.Unlock()
	type group struct {
		command commandID
		recent  bool
	}
	groups := map[group][]commandFailure{}
	for room := range f.failures {
		f.dropLocked(room, func(old commandFailure) bool { return time.Since(old.kept) > keepFailuresFor })
		for _, next := range f.copyLocked(room) {
			if !next.paused && time.Since(next.first) > verdictTime {
				f.victims.add(next)
			}
			key := group{next.Command, next.Recent}
			isNewPlayer := !slices.ContainsFunc(groups[key], func(old commandFailure) bool { return old.Player == next.Player })
			if isNewPlayer && len(groups[key]) < playersDespiteSuccess {
				groups[key] = append(groups[key], next)
				sample = append(sample, next)
			}
		}
	}
	if len(sample) == 0 {
		return nil
	}
	return append(sample, f.victims.failures()...)
}

func (f *faultyCommands) setVerdicts(verdicts []commandVerdict, judged time.Time) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.verdicts, f.judged = verdicts, judged
}

// isJudged reports whether the watchdog has responded since a failure has begun.
func (f *faultyCommands) isJudged(failure commandFailure) bool {
	f.mu.RLock()
	defer f.mu.RUnlock()
	return f.judged.After(failure.first)
}

// isBroken reports whether the last verdict applies to a failure.
func (f *faultyCommands) isBroken(failure commandFailure) bool {
	f.mu.RLock()
	defer f.mu.RUnlock()
	return slices.ContainsFunc(f.verdicts, func(v commandVerdict) bool {
		applies := v.Verdict == broken || v.Verdict == brokenIfRecent && failure.Recent
		return v.Command == failure.Command && applies
	})
}
