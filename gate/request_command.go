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
	// askRouteAfterError replaces askRouteEvery after a failed query.
	askRouteAfterError = 10 * time.Second
	// maxRoomWait bounds how long a request waits for the commands before it. After that, the session does not wait
	// again for stalledFor, so that a room that hangs does not stop its players.
	maxRoomWait = 5 * time.Second
	stalledFor  = 30 * time.Second
)

// commandPath is the state of a session that has had a seat, or has sent a room command. The session's lock guards it.
type commandPath struct {
	route   roomlink.Route
	valid   bool
	nextAsk time.Time
	// used is the route of the last direct command.
	used         roomlink.Route
	stalledUntil time.Time
	seat         knownSeat
	// waited counts the ticks since the probe of a seated client, from 1 on.
	waited int16
}

// commandPathLocked creates s.commands if necessary. The session has not recorded the requests up to lastRequest then.
func (s *session) commandPathLocked(lastRequest uint64) *commandPath {
	if s.commands == nil {
		s.commands = &commandPath{seat: knownSeat{HasAsked: lastRequest != 0}}
	}
	return s.commands
}

// endRouteLocked makes the session ask again before its next direct command.
func (s *session) endRouteLocked() {
	if s.commands != nil {
		s.commands.valid = false
	}
}

// routeOf returns the route of a request to the player, or the zero Route if the player must receive it. args replace
// the arguments of a command, and are a buffer of Gate.buffers, or nil. routeOf blocks while the session changes its path.
func (s *session) routeOf(node *troupe.Node, r *frame.Request, method string) (route roomlink.Route, args *[]byte) {
	isCommand := method == roomlink.CallMethod || method == roomlink.SendMethod
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.commands == nil && !isCommand {
		return route, nil
	}
	p := s.commandPathLocked(r.Seq - 1)
	c, wellFormed := splitCommand(r.Args)
	c.oneWay = r.Flags&frame.FlagOneWay != 0
	if !isCommand || !wellFormed || c.oneWay != (method == roomlink.SendMethod) {
		s.awaitCommandsLocked()
		s.endRouteLocked()
		p.seat.noteRequest(r.Ack)
		return route, nil
	}
	c.session, c.stay = s.id, p.seat.stayOf(r.Ack)
	if c.stay == p.seat.Stay.Before() { // the player refuses it
		return route, c.encode(&s.g.buffers, 0)
	}
	route = s.currentRouteLocked(node)
	if route.Room.IsZero() {
		route = s.fallbackRouteLocked(node)
	}
	isForRoom := route.Room.Kind == string(c.kind) && c.stay == roomlink.StayOf(route.Pass)
	if route.Room.IsZero() || !isForRoom {
		s.endRouteLocked()
		return roomlink.Route{}, c.encode(&s.g.buffers, 0)
	}
	p.used = route
	return route, c.encode(&s.g.buffers, route.Pass)
}

// currentRouteLocked returns the valid route, or asks for one if that is due. It releases the session's lock meanwhile.
func (s *session) currentRouteLocked(node *troupe.Node) (route roomlink.Route) {
	p := s.commands
	if p.valid {
		return p.route
	}
	if !time.Now().Before(p.nextAsk) && !s.isStalledLocked() {
		route, _ = s.askRouteLocked(node, true)
	}
	return route
}

// fallbackRouteLocked returns the zero Route once a command may pass through the player. While the room has not run the
// direct commands, that command could overtake them, so it stays on their path. The session's lock is released meanwhile.
func (s *session) fallbackRouteLocked(node *troupe.Node) roomlink.Route {
	s.awaitCommandsLocked()
	if !s.isStalledLocked() {
		return roomlink.Route{}
	}
	route, responded := s.askRouteLocked(node, false)
	if !responded {
		return s.commands.used
	}
	return route
}

// isStalledLocked reports whether the session has stopped waiting for direct commands that may still run.
func (s *session) isStalledLocked() bool {
	_, pending := s.unconfirmed.routed[s.commands.used.Room]
	return pending && time.Now().Before(s.commands.stalledUntil)
}

// askRouteLocked calls roomlink.Rooms.Route. It releases the session's lock meanwhile.
func (s *session) askRouteLocked(node *troupe.Node, flush bool) (route roomlink.Route, responded bool) {
	p, now := s.commands, time.Now()
	rooms, ok := troupe.Service[roomlink.Rooms](node)
	if !ok {
		return route, false
	}
	p.valid = true // a push during the query clears it
	err := s.waitLocked(time.Second, func(ctx context.Context) (err error) {
		route, err = rooms.Route(ctx, s.who.Player, flush)
		return err
	})
	p.route, p.valid, p.nextAsk = route, p.valid && !route.Room.IsZero(), now.Add(askRouteEvery)
	if err != nil {
		s.g.log.Debug("gate: no route to the room, commands pass through the player", "player", s.who.Player, "error", err)
		p.nextAsk = now.Add(askRouteAfterError)
	}
	return route, err == nil
}

// awaitCommandsLocked waits until the room has run the direct commands. It releases the session's lock meanwhile.
func (s *session) awaitCommandsLocked() {
	p := s.commands
	if p == nil {
		return
	}
	room := p.used.Room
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

// waitLocked runs wait without the session's lock. Each wait takes at most a third of Timeouts.Call.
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

// A roomCommand has the parts of TroupeCommandArgs, and what the gate adds to them.
type roomCommand struct {
	kind, args []byte
	method     uint64
	session    uint64        // 0 is not sent
	stay       roomlink.Stay // only for the player, which may have another seat when the command arrives
	oneWay     bool
}

// splitCommand accepts only the known fields in their order.
func splitCommand(args []byte) (c roomCommand, ok bool) {
	kind, fields := cutBytes(args, tagKind)
	if len(fields) == 0 || fields[0] != tagMethod {
		return c, false
	}
	method, size := wire.Varint(fields[1:])
	if size <= 0 {
		return c, false
	}
	inner, rest := cutBytes(fields[1+size:], tagArgs)
	return roomCommand{kind: kind, method: method, args: inner}, len(rest) == 0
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

// encode returns the arguments of RoomCommand in a buffer of the pool, or those for the player if pass is 0.
func (c *roomCommand) encode(pool *sync.Pool, pass int64) *[]byte {
	buf, ok := pool.Get().(*[]byte)
	if !ok {
		buf = new([]byte)
	}
	b, added := (*buf)[:0], make([]byte, 0, roomlink.StayBytes+roomlink.SessionBytes)
	if pass == 0 {
		b = wire.PutBytes(b, tagKind, c.kind)
		added = roomlink.AppendStay(added, c.stay)
	} else {
		b = wire.PutVarint(b, tagPass, uint64(pass))
	}
	added = roomlink.AppendSession(added, c.session)
	b = wire.PutVarint(b, tagMethod, c.method)
	b = wire.PutVarint(b, tagArgs, uint64(len(added)+len(c.args)))
	b = append(append(b, added...), c.args...)
	if c.oneWay && pass != 0 {
		b = append(b, tagOneWay, 1)
	}
	*buf = b
	return buf
}
