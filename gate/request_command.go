// SPDX-License-Identifier: MIT

// Room commands that bypass the player's actor.
//
// A client addresses its commands to its player. The gate asks that player for its seat, and then sends them to the
// room. The two paths have no order, so a session waits for the one before it uses the other. Each request to the player
// can change the seat, and each push from the player can report a new one. Both therefore end the route.

package gate

import (
	"context"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/internal/frame"
	"github.com/troupe-go/troupe/gate/internal/roomlink"
	"github.com/troupe-go/troupe/wire"
)

const (
	// askRouteEvery bounds the queries for a route. In between, commands without a route pass through the player.
	askRouteEvery = time.Second
	// askRouteAfterError replaces askRouteEvery after a failed query, such as one to a node of an older release.
	askRouteAfterError = 10 * time.Second
	// maxRoomWait bounds how long a request waits for the commands before it. After that, the session does not wait
	// again for stalledFor, so that a room that hangs does not stop its players.
	maxRoomWait = 5 * time.Second
	stalledFor  = 30 * time.Second
)

// commandPath is the state of a session that has sent a room command. The session's lock guards it.
type commandPath struct {
	route   roomlink.Route
	valid   bool
	nextAsk time.Time
	// flushed: no command has passed through the player since the last route.
	flushed bool
	// used is the room of the last direct command.
	used         troupe.Ref
	stalledUntil time.Time
}

// endRouteLocked makes the session ask again before its next direct command.
func (s *session) endRouteLocked() {
	if s.commands != nil {
		s.commands.valid = false
	}
}

// routeOf returns the route of a request to the player, or the zero Route if the player must receive it.
// fields are the arguments of a command without its kind. routeOf blocks while the session changes its path.
func (s *session) routeOf(node *troupe.Node, r *frame.Request, method string) (route roomlink.Route, fields []byte) {
	isCommand := method == roomlink.CallMethod || method == roomlink.SendMethod
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.commands == nil && !isCommand {
		return route, nil
	}
	if s.commands == nil {
		s.commands = new(commandPath)
	}
	p := s.commands
	kind, fields, wellFormed := splitCommand(r.Args)
	oneWay := r.Flags&frame.FlagOneWay != 0
	if isCommand && wellFormed && oneWay == (method == roomlink.SendMethod) {
		hasRoute := p.valid || s.askRouteLocked(node)
		if hasRoute && p.route.Room.Kind == string(kind) {
			p.used = p.route.Room
			return p.route, fields
		}
	}
	s.awaitCommandsLocked()
	p.valid, p.flushed = false, p.flushed && !isCommand
	return route, nil
}

// askRouteLocked reports whether the player has given a route. It releases the session's lock meanwhile.
func (s *session) askRouteLocked(node *troupe.Node) bool {
	p, now := s.commands, time.Now()
	rooms, ok := troupe.Service[roomlink.Rooms](node)
	mayOvertake := now.Before(p.stalledUntil) && p.flushed // a command that passes through the player
	if !ok || now.Before(p.nextAsk) && !mayOvertake {
		return false
	}
	p.valid = true // a push during the query clears it
	flush := !p.flushed
	var route roomlink.Route
	err := s.waitLocked(time.Second, func(ctx context.Context) (err error) {
		route, err = rooms.Route(ctx, s.who.Player, flush)
		return err
	})
	found := err == nil && !route.Room.IsZero()
	p.route, p.valid, p.flushed, p.nextAsk = route, p.valid && found, found, now.Add(askRouteEvery)
	if err != nil {
		s.g.log.Debug("gate: no route to the room, commands pass through the player", "player", s.who.Player, "error", err)
		p.nextAsk = now.Add(askRouteAfterError)
	}
	return found
}

// awaitCommandsLocked waits until the room has run the direct commands. It releases the session's lock meanwhile.
func (s *session) awaitCommandsLocked() {
	p := s.commands
	if p == nil {
		return
	}
	room := p.used
	last, pending := s.unconfirmed.routed[room]
	if !pending || time.Now().Before(p.stalledUntil) {
		return
	}
	err := s.waitLocked(maxRoomWait, func(ctx context.Context) error {
		err := s.g.cfg.Backend.(*nodeBackend).node.AwaitHandled(ctx, room)
		if err == nil {
			s.confirm(last.number, room)
		}
		return err
	})
	if err != nil {
		s.g.log.Debug("gate: room has not run earlier commands", "player", s.who.Player, "room", room, "error", err)
		p.stalledUntil = time.Now().Add(stalledFor)
	}
}

// waitLocked runs wait without the session's lock. Two such waits leave a third of Timeouts.Call for the request itself.
func (s *session) waitLocked(limit time.Duration, wait func(context.Context) error) error {
	s.mu.Unlock()
	defer s.mu.Lock()
	if call := s.g.cfg.Timeouts.Call; call > 0 {
		limit = min(limit, call/3)
	}
	ctx := &lazyDeadline{Context: s.g.ctx, at: time.Now().Add(limit), readers: &s.g.readers}
	defer ctx.end()
	return wait(ctx)
}

// The tags of TroupeCommandArgs in PROTOCOL.md, and of the arguments of RoomCommand, which has the same fields 2 and 3.
const (
	tagKind   = 1<<3 | 2
	tagPass   = 1 << 3
	tagMethod = 2 << 3
	tagArgs   = 3<<3 | 2
	tagOneWay = 4 << 3
)

// splitCommand accepts only the known fields in their order, so that a client cannot add a pass.
func splitCommand(args []byte) (kind, fields []byte, ok bool) {
	kind, fields = cutBytes(args, tagKind)
	if len(fields) == 0 || fields[0] != tagMethod {
		return nil, nil, false
	}
	_, size := wire.Varint(fields[1:])
	if size <= 0 {
		return nil, nil, false
	}
	_, rest := cutBytes(fields[1+size:], tagArgs)
	return kind, fields, len(rest) == 0
}

// cutBytes removes a field from the start of b. It leaves b whole if b begins otherwise.
func cutBytes(b []byte, tag byte) (value, rest []byte) {
	if len(b) == 0 || b[0] != tag {
		return nil, b
	}
	value, size := wire.Bytes(b[1:])
	if size <= 0 {
		return nil, b
	}
	return value, b[1+size:]
}

// commandArgs returns the arguments of RoomCommand in a buffer of the pool.
func commandArgs(pool *sync.Pool, pass int64, fields []byte, oneWay bool) *[]byte {
	buf, ok := pool.Get().(*[]byte)
	if !ok {
		buf = new([]byte)
	}
	*buf = append(wire.PutVarint((*buf)[:0], tagPass, uint64(pass)), fields...)
	if oneWay {
		*buf = append(*buf, tagOneWay, 1)
	}
	return buf
}
