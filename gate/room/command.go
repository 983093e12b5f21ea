// SPDX-License-Identifier: MIT

// The commands of clients, which reach a room from the gate or through the player's actor.

package room

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"slices"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/internal/roomlink"
)

// panicLogEvery bounds the log lines about the panics of one room's commands.
const panicLogEvery = time.Minute

// flushTimeout bounds how long a player holds its turn for a gate that asks for its route.
const flushTimeout = 500 * time.Millisecond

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
	session, args := roomlink.CutSession(args)
	if !ok || !r.record.Data.plays(seat) || r.record.Data.isReplaced(seat, session) {
		return nil, ErrNoSeat
	}
	if r.record.Data.isPaused() {
		return nil, ErrPaused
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

// route returns the player's seat, or nil.
func (p *Player[D, T, R]) route(ctx context.Context, flush bool) (seat *message, err error) {
	p.View.Unchanged()
	if !p.state.Playing {
		return nil, nil
	}
	if flush {
		ctx, cancel := context.WithTimeout(ctx, flushTimeout)
		defer cancel()
		_, err = call(ctx, p, p.state.Stored.Room, message{Op: opWake})
	}
	return &message{From: p.state.Stored.Room, Pass: p.state.Stored.Pass}, err
}

// router implements roomlink.Rooms.
type router struct {
	node    *troupe.Node
	methods map[string]int32 // the number of RoomCommand, by kind
	hosted  atomic.Pointer[[]string]
}

func newRouter(node *troupe.Node) *router {
	r := &router{node: node, methods: map[string]int32{}}
	for _, kind := range node.Kinds() {
		for _, m := range kind.Methods {
			if m.Info().Name == commandHandler {
				r.methods[kind.Name] = m.Info().Number
			}
		}
	}
	return r
}

// Route implements roomlink.Rooms.
func (r *router) Route(ctx context.Context, player troupe.Ref, flush bool) (route roomlink.Route, err error) {
	if !r.hosts(player.Kind) {
		return route, nil
	}
	seat, err := call(ctx, r.node, player, message{Op: opRoute, Flush: flush})
	if err != nil || seat.Pass == 0 {
		return route, err
	}
	if !r.hosts(seat.From.Kind) {
		return route, fmt.Errorf("%w: this node does not host %s", troupe.ErrAccess, seat.From.Kind)
	}
	return roomlink.Route{Room: seat.From, Pass: seat.Pass, Method: r.methods[seat.From.Kind]}, nil
}

// hosts reports whether this node can run a kind. Only then is it certain to have access to all its handlers; see troupe.Callers.
func (r *router) hosts(kind string) bool {
	if hosted := r.hosted.Load(); hosted != nil {
		return slices.Contains(*hosted, kind)
	}
	members := r.node.Members()
	for _, m := range members {
		if m.Name == r.node.Name() && len(m.Kinds) > 0 { // a node without its database offers none
			r.hosted.Store(&m.Kinds)
			return slices.Contains(m.Kinds, kind)
		}
	}
	return len(members) == 0
}
