// SPDX-License-Identifier: MIT

// The commands of clients, which pass through the player's actor to its room.

package room

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"time"

	"github.com/troupe-go/troupe"
)

// panicLogEvery bounds the log lines about the panics of one room's commands.
const panicLogEvery = time.Minute

var errCommandPanicked = errors.New("room: the command has panicked")

// Commands calls the command of a room that has the given method number, with encoded arguments.
//
// Used by generated code; applications do not need it.
type Commands func(ctx context.Context, self any, seat Seat, method int32, args []byte) (reply []byte, err error)

// commander is implemented by the types that embed Room.
type commander interface {
	runCommand(ctx context.Context, self any, commands Commands, pass int64, method int32, args []byte) ([]byte, error)
}

// Dispatch runs a command for the holder of a pass. self is the game's room. The error of a one-way
// command is dropped, so that a client cannot fill the log.
//
// Used by generated code; applications do not need it.
func Dispatch(ctx context.Context, self any, commands Commands, pass int64, method int32, args []byte, oneWay bool) ([]byte, error) {
	r, ok := self.(commander)
	if !ok {
		return nil, fmt.Errorf("%w: %T does not embed room.Room", troupe.ErrBadConfig, self)
	}
	reply, err := r.runCommand(ctx, self, commands, pass, method, args)
	if oneWay {
		return nil, nil
	}
	return reply, err
}

// runCommand recovers a panic. A restart would let one client stop the game of the others, and
// undo their unsaved moves.
func (r *Room[S, T, R]) runCommand(ctx context.Context, self any, commands Commands, pass int64, method int32, args []byte) (reply []byte, err error) {
	seat, ok := r.record.Data.seatOf(pass)
	if !ok || !r.record.Data.plays(seat) {
		return nil, ErrNoSeat
	}
	defer func() {
		cause := recover()
		if cause == nil {
			return
		}
		reply, err = nil, errCommandPanicked
		if time.Since(r.lastPanic) >= panicLogEvery {
			r.lastPanic = time.Now()
			r.Logger().Error("room: command panicked", "player", r.PlayerAt(seat), "panic", fmt.Sprint(cause), "stack", string(debug.Stack()))
		}
	}()
	return commands(ctx, self, seat, method, args)
}

// RoomCommand receives a command from a player's actor. Generated code calls Dispatch in its
// place if the room has commands. Games do not call it.
//
//troupe:secret args
func (r *Room[S, T, R]) RoomCommand(_ context.Context, pass int64, method int32, args []byte, oneWay bool) (reply []byte, err error) {
	if oneWay {
		return nil, nil
	}
	return nil, fmt.Errorf("%w: %s has no command %d; run \"troupe gen\"", troupe.ErrUnknownMethod, r.Ref().Kind, method)
}

// RoomCall passes a command to the player's room, and returns its reply. Generated clients call it.
//
//troupe:client
//troupe:nohistory
//troupe:secret args
func (p *Player[D, T, R]) RoomCall(ctx context.Context, kind string, method int32, args []byte) (reply []byte, err error) {
	p.View.Unchanged()
	if !p.playsIn(kind) {
		return nil, ErrNoSeat
	}
	var response []byte
	err = troupe.CallFrom(ctx, p, p.state.Stored.Room, commandHandler, &response, p.state.Stored.Pass, method, args, false)
	var failed *troupe.CallError
	if errors.As(err, &failed) {
		return nil, failed.Err // the gateway then reports the command as if it had called the room itself
	}
	return response, err
}

// RoomSend passes a command to the player's room without waiting. Generated clients call it.
//
//troupe:client
//troupe:nohistory
//troupe:secret args
func (p *Player[D, T, R]) RoomSend(_ context.Context, kind string, method int32, args []byte) error {
	p.View.Unchanged()
	if p.playsIn(kind) {
		_ = troupe.SendFrom(p, p.state.Stored.Room, commandHandler, p.state.Stored.Pass, method, args, true) // a one-way command can be lost
	}
	return nil
}

func (p *Player[D, T, R]) playsIn(kind string) bool {
	return p.state != nil && p.state.Playing && p.state.Kind == kind
}
