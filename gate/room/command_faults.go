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

// keepFailuresFor is how long a panic counts, unless it has paused its room.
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

	first, last time.Time // of the panics
	kept        time.Time // the last panic, or the last check of the paused room
}

// faultyCommands has the commands that have panicked on one node. Any goroutine may use it.
type faultyCommands struct {
	hasAny     atomic.Bool
	firstPanic chan struct{} // is closed when hasAny is set

	mu       sync.RWMutex
	commands map[commandID]*faultyCommand
	failures map[troupe.Ref][]commandFailure // by room
	verdicts []commandVerdict
}

type faultyCommand struct {
	firstRoom troupe.Ref // of the first panic
	succeeded time.Time
}

func (f *faultyCommands) addPanic(room, player troupe.Ref, method int32) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.commands == nil {
		f.commands, f.failures = map[commandID]*faultyCommand{}, map[troupe.Ref][]commandFailure{}
		f.hasAny.Store(true)
		close(f.firstPanic)
	}
	id, now := commandID{Kind: room.Kind, Method: method}, time.Now()
	if f.commands[id] == nil {
		f.commands[id] = &faultyCommand{firstRoom: room}
	}
	list := f.failures[room]
	i := slices.IndexFunc(list, func(old commandFailure) bool { return old.Command == id && old.Player == player })
	if i < 0 {
		i, list = len(list), append(list, commandFailure{Command: id, Player: player, first: now})
	}
	list[i].last, list[i].kept = now, now
	f.failures[room] = list
}

// addSuccess ends the failures of a command in a room that match.
func (f *faultyCommands) addSuccess(room troupe.Ref, method int32, match func(player troupe.Ref) bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	id := commandID{Kind: room.Kind, Method: method}
	if command := f.commands[id]; command != nil {
		command.succeeded = time.Now()
		f.dropLocked(room, func(old commandFailure) bool { return old.Command == id && match(old.Player) })
	}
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
		list[i].Recent = !f.commands[list[i].Command].succeeded.After(list[i].last)
	}
	return list
}

// keep delays the expiry of the failures in a room.
func (f *faultyCommands) keep(room troupe.Ref) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for i := range f.failures[room] {
		f.failures[room][i].kept = time.Now()
	}
}

// sample expires failures, and returns as many of the others as a verdict needs.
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
			key := group{next.Command, next.Recent}
			isNewPlayer := !slices.ContainsFunc(groups[key], func(old commandFailure) bool { return old.Player == next.Player })
			if isNewPlayer && len(groups[key]) < playersDespiteSuccess {
				groups[key] = append(groups[key], next)
				sample = append(sample, next)
			}
		}
	}
	return sample
}

func (f *faultyCommands) setVerdicts(verdicts []commandVerdict) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.verdicts = verdicts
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
