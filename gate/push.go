// SPDX-License-Identifier: MIT

package gate

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"runtime/debug"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/internal/frame"
)

// Fence orders the activations of one actor: generation first, then epoch. The
// zero Fence is not checked.
type Fence struct {
	Generation uint64 `troupe:"1"`
	Epoch      uint64 `troupe:"2"`
}

// Before reports whether f belongs to an older activation than g.
func (f Fence) Before(g Fence) bool {
	if f.Generation != g.Generation {
		return f.Generation < g.Generation
	}
	return f.Epoch < g.Epoch
}

// Push is an event for clients.
type Push struct {
	// Event is the application's number for the type of Data.
	Event int32
	// Data is sent unchanged. All receivers share it, so do not modify it afterward. The
	// limit is MaxPushBytes. A push to a gate on another node is also limited by the
	// node's MaxMessageBytes. Send larger data in parts.
	Data []byte
	// Volatile marks data that the next push replaces, such as positions. Volatile pushes
	// are not buffered for a resume, and are dropped while a client falls behind. Other
	// pushes reach the client exactly once and in order, or the client is told to reload.
	Volatile bool
	// From and Fence identify the activation that pushes. The gate refuses an activation's
	// pushes after it has received one from a newer activation of the same actor, and tells
	// the client that a push is missing.
	From  troupe.Ref
	Fence Fence
}

// MaxPushBytes limits the data of one push. Clients accept frames of up to 4 MiB.
const MaxPushBytes = 4<<20 - 1<<10

// checkSize refuses a push that is too large for any client, so that the sender
// gets the error.
func (p *Push) checkSize() error {
	if len(p.Data) > MaxPushBytes {
		return fmt.Errorf("gate: push of event %d: %w: %d bytes, the limit is %d", p.Event, troupe.ErrTooLarge, len(p.Data), MaxPushBytes)
	}
	return nil
}

// kept returns p with a copy of its data. The data of a Batch is valid only
// until Send returns.
func (p Push) kept() Push {
	p.Data = bytes.Clone(p.Data)
	return p
}

// Deliver queues p for the sessions in ids that are at this gate, and returns how many
// accepted it. It encodes the body once and does not block. Pushes for sessions that moved
// to another gate are forwarded.
//
// Deliver returns the first error that occurs: ErrStale (no session received the push),
// ErrNoSession, ErrSlow or troupe.ErrTooLarge. ErrTooLarge has two causes. If the push
// exceeds MaxPushBytes, no session receives it. If the push can never fit within the
// gate's Limits, the client is told that a push is missing.
func (g *Gate) Deliver(p Push, ids ...uint64) (taken int, err error) {
	if err := p.checkSize(); err != nil {
		return 0, err
	}
	if !g.fences.admit(p.From, p.Fence) {
		g.metrics.Dropped(p.Event, "stale")
		g.undelivered(&p, ids...)
		return 0, ErrStale
	}
	body := encodePush(p)
	var elsewhere map[string][]uint64
	for _, id := range ids {
		to, e := g.deliver(id, p, body)
		switch {
		case to != "":
			if elsewhere == nil {
				elsewhere = make(map[string][]uint64)
			}
			elsewhere[to] = append(elsewhere[to], id)
		case e == nil:
			taken++
		case err == nil && !errors.Is(e, errOffline):
			err = e
		}
	}
	for to, ids := range elsewhere {
		if e := g.cfg.Peers.Forward(to, ids, p.kept()); e != nil && err == nil {
			err = e
		} else if e == nil {
			taken += len(ids)
		}
	}
	return taken, err
}

// deliver gives a push to a session that is here or being fetched. If the
// session has moved, it returns the name of the new gate.
func (g *Gate) deliver(id uint64, p Push, body []byte) (to string, err error) {
	for {
		if expected, err := g.postpone(id, p); expected {
			return "", err
		}
		s, _, to := g.locate(id)
		if s == nil {
			if to == "" {
				g.undelivered(&p, id)
				return "", ErrNoSession
			}
			return to, nil
		}
		if err := s.push(p, body); !errors.Is(err, ErrNoSession) {
			return "", err
		}
		g.remove(s) // it has closed, and may be elsewhere
	}
}

func encodePush(p Push) []byte {
	body := binary.AppendUvarint(make([]byte, 0, len(p.Data)+5), uint64(uint32(p.Event)))
	return append(body, p.Data...)
}

// Broadcast queues p for every session of this gate.
func (g *Gate) Broadcast(p Push) (taken int, err error) {
	all := g.snapshot()
	ids := make([]uint64, len(all))
	for i, s := range all {
		ids[i] = s.id
	}
	return g.Deliver(p, ids...)
}

// Kick ends a session and shows text to the client. It returns ErrNoSession if the session
// does not exist or has moved to another gate. SessionRef.Kick follows a moved session.
func (g *Gate) Kick(id uint64, text string) error {
	return g.end(id, frame.Goodbye{Reason: frame.ReasonKicked, Text: cut(text, frame.MaxTextBytes)})
}

// Replace ends a session because its player logged in elsewhere.
func (g *Gate) Replace(id uint64) error {
	return g.end(id, frame.Goodbye{Reason: frame.ReasonReplaced})
}

func (g *Gate) end(id uint64, bye frame.Goodbye) error {
	if g.postponeEnd(id, bye) {
		return nil
	}
	s := g.find(id)
	if s == nil {
		return ErrNoSession
	}
	isEnding := s.attached != nil && bye.Reason == frame.ReasonKicked && s.kickAfterMessages(bye)
	if !isEnding {
		isEnding = s.end(bye)
	}
	if !isEnding {
		return ErrNoSession
	}
	return nil
}

// push queues one push for this session.
func (s *session) push(p Push, body []byte) error {
	if !s.matchProtocol(&p) {
		s.g.metrics.Dropped(p.Event, "protocol")
		return errOffline
	}
	err := s.offer(p, body)
	switch {
	case err == nil:
		s.g.metrics.Pushed(p.Event, len(p.Data))
	case errors.Is(err, ErrSlow):
		s.g.metrics.Dropped(p.Event, "slow")
		switch {
		case p.Volatile:
		case s.g.cfg.OnSlow == SlowClose:
			s.g.tooSlow(s)
		default:
			s.warnSlow()
		}
	case errors.Is(err, ErrStale):
		s.g.metrics.Dropped(p.Event, "stale")
	case errors.Is(err, ErrNoSession):
		s.g.metrics.Dropped(p.Event, "gone")
	case errors.Is(err, errOffline):
		s.g.metrics.Dropped(p.Event, "offline")
	default:
		s.g.metrics.Dropped(p.Event, "size")
	}
	return err
}

func (s *session) offer(p Push, body []byte) (err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	defer func() {
		if err == nil {
			s.stats.pushes++
		} else {
			s.stats.dropped++
		}
	}()
	if s.state == sessionClosed {
		return ErrNoSession
	}
	if s.bye.Reason == frame.ReasonReplaced { // during a move; the session ends at its new gate
		return errOffline
	}
	if p.From == s.who.Player && p.Fence != (Fence{}) {
		if p.Fence.Before(s.fence) {
			if !p.Volatile {
				s.missLocked(1)
			}
			return ErrStale
		}
		s.fence = p.Fence
		s.endRouteLocked()
	}
	lim, cost := &s.g.cfg.Limits, len(body)+entryOverhead
	if p.Volatile {
		if s.link == nil {
			// A resume renews the viewers, but the Opened event comes before the first connection.
			s.skipped = s.skipped || s.issued == 0
			return errOffline
		}
		if over(s.out.volatileBytes, half(lim.QueueBytes)) || s.link.isBehindLocked(len(body)) {
			s.skipped = true
			return ErrSlow
		}
		s.out.enqueue(entry{kind: frame.KindPush, body: body})
		s.noteVolatileLocked()
		s.wakeForLocked(&p)
		return nil
	}
	if s.out.lost > 0 {
		cost += 2 * entryOverhead // a Lost frame precedes the push
	}
	if !s.hasRoomLocked(cost) {
		err = ErrSlow
		if lim.neverTakes(cost) {
			err = fmt.Errorf("gate: push of event %d: %w: %d bytes, see Limits.BurstBytes", p.Event, troupe.ErrTooLarge, len(p.Data))
		}
		s.missLocked(1)
		return err
	}
	if s.out.lost > 0 {
		s.addLostLocked()
	}
	if s.link != nil {
		s.link.noteBurstLocked(len(body))
	}
	s.out.add(frame.KindPush, body, s.link != nil)
	s.noteSeatLocked(body)
	s.measureLocked()
	s.wakeForLocked(&p)
	return nil
}

// errOffline means that a volatile push was dropped because the client is not
// connected, or any push because the session was replaced or has another protocol. Deliver does not report it.
var errOffline = errors.New("gate: offline")

func half(limit int) int {
	if limit < 0 {
		return limit
	}
	return limit / 2
}

func (g *Gate) tooSlow(s *session) {
	s.warnSlow()
	if s.end(frame.Goodbye{Reason: frame.ReasonSlow}) {
		g.metrics.Refused("slow")
	}
}

// tell sends a session event to the backend, and only logs a failure. The
// backend must not block.
func (g *Gate) tell(s *session, change Change, reason string) {
	if err := g.notify(g.ctx, s, change, reason); err != nil {
		g.log.Debug("gate: session event not delivered", "player", s.who.Player, "change", change, "error", err)
	}
}

func (g *Gate) notify(ctx context.Context, s *session, change Change, reason string) error {
	return g.report(ctx, SessionEvent{Change: change, Session: s.ref(), Identity: s.who, Reason: reason})
}

func (g *Gate) report(ctx context.Context, e SessionEvent) (err error) {
	defer func() {
		if p := recover(); p != nil {
			g.log.Error("gate: panic in backend", "player", e.Identity.Player, "panic", quote(fmt.Sprint(p)), "stack", string(debug.Stack()))
			err = errInternal
		}
	}()
	return g.cfg.Backend.SessionChanged(ctx, e)
}
