// SPDX-License-Identifier: MIT

// The commands of clients, which reach a room from the gate or through the player's actor.
//
// A client addresses its commands to its player, which adds the pass, so a client cannot activate a room.
// The gateway asks the player for the room and the pass, and then sends the commands to the room itself.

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
	"github.com/troupe-go/troupe/internal/instance"
	"github.com/troupe-go/troupe/internal/private"
)

// flushTimeout bounds how long a player holds its turn for a gate that asks for its route.
const flushTimeout = 500 * time.Millisecond

var errCommandPanicked = errors.New("room: the command has panicked")

// Commands calls the command of a room that has the given method number, with encoded arguments.
//
// Used by generated code; applications do not need it.
type Commands func(ctx context.Context, self any, seat Seat, method int32, args []byte) (reply []byte, err error)

// roomOf returns the logic of a game's room.
func roomOf(self any) (*roomCore, error) {
	r, ok := self.(interface{ core() *roomCore })
	if !ok {
		return nil, fmt.Errorf("%w: %T does not embed room.Room", troupe.ErrBadConfig, self)
	}
	if r.core().service == nil {
		return nil, errRoomNotStarted
	}
	return r.core(), nil
}

// Dispatch runs a command for the holder of a pass. self is the game's room. The error of a one-way
// command is dropped, so that a client cannot fill the log.
//
// Used by generated code; applications do not need it.
func Dispatch(ctx context.Context, self any, commands Commands, pass int64, method int32, args []byte, oneWay bool) (reply []byte, err error) {
	r, err := roomOf(self)
	if err != nil {
		return nil, err
	}
	seat, ok := r.seatOf(pass)
	isFromClient := roomlink.HasSession(args)
	session, args := roomlink.CutSession(args)
	switch {
	case !ok || r.record.Data.isReplaced(seat, session):
		err = ErrNoSeat
	case isFromClient:
		err = r.checkFloats(method, args)
	}
	if err == nil {
		reply, err = r.runCommand(seat, method, len(args), func() ([]byte, error) { return commands(ctx, self, seat, method, args) })
	}
	if oneWay {
		return nil, nil
	}
	return reply, err
}

// checkFloats refuses NaN and infinite floats in the encoded arguments of a command.
func (r *roomCore) checkFloats(method int32, args []byte) error {
	err := r.service.floats[commandID{Kind: r.self.Kind, Method: method}].Check(args)
	if err != nil {
		return fmt.Errorf("%w: %s: %w", troupe.ErrBadArguments, r.commandName(method), err)
	}
	return nil
}

// runCommand has the checks of each command. It saves no change of a command that panics; see command_panics.go.
func (r *roomCore) runCommand(seat Seat, method int32, argBytes int, run func() ([]byte, error)) (reply []byte, err error) {
	if !r.record.Data.plays(seat) {
		return nil, ErrNoSeat
	}
	player, isRetry := r.PlayerAt(seat), r.record.Data.isPaused()
	if isRetry && !r.mayRetry(&r.record.Data.Members[seat], method) {
		return nil, ErrPaused
	}
	var rollBack func() bool
	isSuspect := r.service.faulty.needsCopy(r.self, method)
	switch treatment := r.treatmentOf(seat, method, isSuspect); {
	case treatment == refuseCall && isRetry:
		return nil, ErrPaused
	case treatment == refuseCall:
		return nil, errCommandPanicked
	case treatment == runWithCopy:
		var end func()
		rollBack, end = r.beginUndoable()
		defer end()
	}
	defer func() {
		cause := recover()
		if cause == nil {
			return
		}
		r.undoCommand(player, method, cause, rollBack)
		reply, err = nil, errCommandPanicked
		if isRetry {
			err = ErrPaused
		}
	}()
	if isRetry {
		return r.retry(player, method, run, rollBack)
	}
	if r.sizeGuard != nil {
		reply, err = r.sizeGuard.runCommand(seat, method, argBytes, run)
	} else {
		reply, err = run()
	}
	hasFailedBefore := isSuspect || method == r.record.Data.BrokenCommand
	if err == nil && hasFailedBefore {
		r.noteSuccess(player, method)
	}
	return reply, err
}

// beginUndoable copies the room's state. rollBack restores the copy, and drops the continuations of the futures
// since then. It reports false if the changes were saved. The caller must call end on the same turn.
func (r *roomCore) beginUndoable() (rollBack func() bool, end func()) {
	instances, _ := troupe.Service[private.Instances](r)
	actor, scopes, scope := instances.ActorOf(r), instances.(instance.Scopes[troupe.Actor]), new(instance.Scope)
	scopes.SetScope(actor, scope)
	restore := r.service.documents().Checkpoint(r)
	rollBack = func() bool {
		scope.RolledBack = restore()
		return scope.RolledBack
	}
	return rollBack, func() { scopes.SetScope(actor, nil) }
}

// RefuseDeferral implements instance.DeferralGuard.
func (handlerGuard) RefuseDeferral(handler string) string {
	if handler != commandHandler {
		return ""
	}
	return "a room's command cannot defer its reply; return at once, and send the result as an event"
}

// undoCommand discards the changes of a command that has panicked. If it cannot roll them back, the panic
// continues, and restarts the room. rollBack may be nil.
func (r *roomCore) undoCommand(player troupe.Ref, method int32, cause any, rollBack func() bool) {
	r.service.faulty.addPanic(r.self, player, method)
	rolledBack := rollBack != nil && rollBack()
	isNews := r.commands.notePanic(player, method)
	if isNews {
		r.Logger().Error("room: command panicked", "room", r.self, "player", player, "command", r.commandName(method),
			"panic", fmt.Sprint(cause), "stack", string(debug.Stack()))
	}
	if !rolledBack {
		panic(cause)
	}
}

// RoomCommand receives a command from a player's actor. Generated code calls Dispatch in its
// place if the room has commands. Games do not call it.
//
//troupe:secret args
func (r *Room[S, T, R]) RoomCommand(_ context.Context, pass int64, method int32, args []byte, oneWay bool) (reply []byte, err error) {
	if oneWay {
		return nil, nil
	}
	return nil, errNoCommand(&r.Actor, method)
}

func errNoCommand(room *troupe.Actor, method int32) error {
	return fmt.Errorf("%w: %s has no command %d; run \"troupe gen\"", troupe.ErrUnknownMethod, room.Ref().Kind, method)
}

// RoomCall passes a command to the player's room, and returns its reply. Generated clients call it.
//
//troupe:client
//troupe:nohistory
//troupe:secret args
func (p *Player[D, T, R]) RoomCall(ctx context.Context, kind string, method int32, args []byte) (reply []byte, err error) {
	p.View.Unchanged()
	return p.core().RoomCall(ctx, kind, method, args)
}

func (p *playerCore) RoomCall(ctx context.Context, kind string, method int32, args []byte) (reply []byte, err error) {
	stay, args := roomlink.CutStay(args)
	if !p.forwards(kind, stay) {
		return nil, ErrNoSeat
	}
	response, err := p.passCommand(ctx, method, roomlink.WithSession(args), false)
	if failed, ok := errors.AsType[*troupe.CallError](err); ok {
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
	p.core().RoomSend(kind, method, args)
	return nil
}

func (p *playerCore) RoomSend(kind string, method int32, args []byte) {
	stay, args := roomlink.CutStay(args)
	if p.forwards(kind, stay) {
		_, _ = p.passCommand(context.Background(), method, roomlink.WithSession(args), true) // a one-way command can be lost
	}
}

// passCommand sends a command to the player's room, with the player's pass.
func (p *playerCore) passCommand(ctx context.Context, method int32, args []byte, oneWay bool) (reply []byte, err error) {
	s := &p.state.Stored
	switch {
	case !p.service.isHosted(s.Room.Kind):
		return nil, ErrPaused
	case oneWay:
		return nil, troupe.SendFrom(p, s.Room, commandHandler, s.Pass, method, args, true)
	}
	var response []byte
	err = troupe.CallFrom(ctx, p, s.Room, commandHandler, &response, s.Pass, method, args, false)
	return response, err
}

// forwards reports whether a command was sent for the player's current seat.
func (p *playerCore) forwards(kind string, stay roomlink.Stay) bool {
	hasSeat := p.playsIn(kind) || p.maySeeSeatIn(kind)
	return hasSeat && p.notice.allows(stay, p.state.Stored.Pass)
}

func (p *playerCore) playsIn(kind string) bool {
	return p.state != nil && p.state.Playing && p.state.Kind == kind
}

// route returns the player's seat, if it has one.
func (p *playerCore) route(ctx context.Context, m routeRequest) (seat routeReply, err error) {
	p.view.Unchanged()
	if !p.state.Playing {
		return seat, nil
	}
	if m.Flush {
		ctx, cancel := context.WithTimeout(ctx, flushTimeout)
		defer cancel()
		_, err = call[noReply](ctx, p, p.service.addressOf(p.state.Stored.Room), wakeRequest{})
	}
	return routeReply{From: p.state.Stored.Room, Pass: p.state.Stored.Pass}, err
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
	seat, err := call[routeReply](ctx, r.node, player, routeRequest{Flush: flush})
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
