// SPDX-License-Identifier: MIT

// The presence of a room's players, and its viewers.

package room

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
)

var errResultInTransit = errors.New("room: a result is in transit to the player; repeat the erasure")

// viewer is a client that receives the room's state.
type viewer struct {
	gate.Viewer
	silence int // checks since the last heartbeat of the connected client
	since   time.Time
	// The player's actor has moved from formerNode to node.
	node, formerNode string
	moved            time.Time

	name       string
	offline    bool // the last heartbeat had no client
	knowsPause bool // the player was told that the room is paused
}

// isConnected reports whether the client's heartbeats arrive. v may be nil.
func (v *viewer) isConnected() bool { return v != nil && !v.offline && v.silence <= reportWithin }

// nodes returns the nodes that the player needs. Its actor can report from a new node before this node learns of a crash.
func (v *viewer) nodes() []string {
	if time.Since(v.moved) < heartbeat && v.formerNode != "" {
		return []string{v.Session.Gate, v.node, v.formerNode}
	}
	return []string{v.Session.Gate, v.node}
}

// beat records the presence of a player or a spectator, and shows the room to its client. It
// responds only if the player has to correct its state.
func (r *roomCore) beat(m roomBeat) {
	if _, joining := r.holds[m.Pass]; joining { // a check would drop the hold
		return
	}
	r.noteFailures()
	if r.service.monitor.current.Load().failures[m.Viewer.Session.Gate].left { // the player does not know that yet
		m.Viewer, m.Interrupted = gate.Viewer{}, true
	}
	d := &r.record.Data
	seat, seated := r.seatOf(m.Pass)
	holdsSeat := seated && !d.Members[seat].Done
	hasUnknownPass := m.Pass != 0 && !holdsSeat
	if hasUnknownPass || r.show(m.From, m.Viewer, m.Name) != nil {
		send(r, m.From, unknownNotice{From: r.self, Pass: m.Pass})
		return
	}
	r.rename(m.From, m.Name)
	r.tellPause(m)
	if !holdsSeat {
		return
	}
	if !m.Viewer.IsZero() {
		d.noteSession(seat, m.Viewer.Session.ID)
	}
	if !m.Seated {
		send(r, m.From, r.seated(m.Pass, seat))
	}
	if v := r.viewers[m.From]; v != nil && v.node != m.Node {
		v.node, v.formerNode, v.moved = m.Node, v.node, time.Now()
	}
	if m.Interrupted {
		r.interrupt(seat)
	}
	r.setStatus(seat, presence(!m.Viewer.IsZero()))
}

// seated returns the message that tells a player its seat.
func (r *roomCore) seated(pass int64, seat Seat) seatedNotice {
	return seatedNotice{From: r.self, Pass: pass, Seated: true, Seat: seat, Code: r.record.Data.Code}
}

func (r *roomCore) tellSeated(entries []entry) {
	d := &r.record.Data
	for _, e := range entries {
		if seat, ok := d.seatOf(e.Pass); ok && !d.Members[seat].Done {
			send(r, e.Player, r.seated(e.Pass, seat))
		}
	}
}

// recallPlayers asks the present players for the heartbeats from which a new instance gets its viewers.
// A player who does not respond is absent until it does.
func (r *roomCore) recallPlayers() {
	d := &r.record.Data
	if d.ended() || !slices.ContainsFunc(d.Members, r.isRecalled) {
		return
	}
	for i, m := range d.Members {
		if r.isRecalled(m) {
			send(r, m.Player, r.seated(m.Pass, Seat(i)))
		}
	}
	r.recalling = true
	r.After(recallTime, func(context.Context) {
		r.recalling = false
		for i, m := range d.Members {
			if r.lacksView(m) {
				r.interrupt(Seat(i))
			}
		}
	})
}

// isRecalled reports whether a new instance asks for a player. A large room also asks the absent ones. It saves their
// arrival late, and they may have left for another zone while it could not run.
func (r *roomCore) isRecalled(m member) bool {
	mayBePresent := m.Status == Present || m.Status == Absent && r.large != nil
	return mayBePresent && !m.Left
}

func (r *roomCore) lacksView(m member) bool {
	return r.isRecalled(m) && r.viewers[m.Player] == nil
}

// rename updates the name of a player who is not Gone.
func (r *roomCore) rename(player troupe.Ref, name string) {
	d := &r.record.Data
	i := r.indexOf(player)
	if i >= 0 && d.Members[i].Status != Gone && d.Members[i].Name != name {
		d.Members[i].Name = name
		r.publish()
	}
}

func (r *roomCore) watch(_ context.Context, m watchRequest) (watchReply, error) {
	return watchReply{Paused: r.record.Data.isPaused()}, r.show(m.From, m.Viewer, m.Name)
}

// show makes a client a viewer. A client that is not connected stays one until hideAfter, so that
// it keeps its picture while it resumes its session.
func (r *roomCore) show(player troupe.Ref, who gate.Viewer, name string) error {
	v := r.viewers[player]
	if v != nil {
		v.name, v.offline = name, who.IsZero()
	}
	switch {
	case !r.record.Data.exists():
		return ErrNoRoom
	case who.IsZero():
		return nil
	case v != nil && v.Viewer == who:
		v.silence = 0
		return nil
	case r.record.Data.bans(player):
		return ErrBanned
	case v == nil && r.indexOf(player) < 0 && r.spectators() >= r.rules.MaxSpectators:
		return ErrFull
	}
	r.addViewer(who, v == nil)
	if v == nil {
		v = &viewer{name: name}
		r.viewers[player] = v
	}
	v.Viewer, v.since, v.silence = who, time.Now(), 0
	r.callShow(player)
	for _, s := range r.rules.Spaces {
		s.watch(who)
	}
	if r.record.Data.ended() { // no tick follows
		r.syncSpaces()
	}
	return nil
}

// spectators returns the number of connected viewers that are not in Members.
func (r *roomCore) spectators() int {
	count := 0
	for _, v := range r.viewers {
		if v.isConnected() {
			count++
		}
	}
	for _, m := range r.record.Data.Members {
		if r.viewers[m.Player].isConnected() {
			count--
		}
	}
	return count
}

func (r *roomCore) hide(player troupe.Ref) {
	r.events.exclude(player)
	delete(r.viewers, player)
	r.view.Remove(player)
	for _, s := range r.rules.Spaces {
		s.unwatch(player)
	}
}

// dismiss hides the room from a viewer, and tells its player. A player that is not connected may have
// been erased, and a message would create it again. That player learns of the dismissal by its next heartbeat.
func (r *roomCore) dismiss(player troupe.Ref) {
	if r.viewers[player].isConnected() {
		send(r, player, unknownNotice{From: r.self})
	}
	r.hide(player)
}

// setStatus changes the presence of a player who is still in the game. A paused room cannot tell the rules, and only notes who leaves.
func (r *roomCore) setStatus(seat Seat, status Status) {
	if !r.record.Data.plays(seat) {
		return
	}
	m := &r.record.Data.Members[seat]
	if r.record.Data.isPaused() {
		if status == Gone && !m.Left {
			m.Left, m.Since = true, time.Now()
		}
		return
	}
	changed := m.setStatus(status)
	if changed {
		r.reportStatus(seat)
	}
}

// reportStatus tells the game of the new status of seats, and then ends a room that has no players left.
func (r *roomCore) reportStatus(seats ...Seat) {
	d := &r.record.Data
	r.deciding++
	defer func() { r.deciding-- }()
	r.changed()
	for _, seat := range seats {
		if r.rules.Status != nil && !d.ended() {
			r.guard(func() { r.rules.Status(seat, d.Members[seat].Status) })
		}
	}
	r.endIfEmpty()
}

// countSilence counts one check for each player and viewer.
func (r *roomCore) countSilence() {
	for i := range r.record.Data.Members {
		silent := r.record.Data.Members[i].fallsSilent()
		if silent {
			r.interrupt(Seat(i))
		}
	}
	for player, v := range r.viewers {
		v.silence++
		if v.silence > hideAfter {
			r.hide(player)
		}
	}
}

// expireGrace makes the players Gone whose grace time has passed. The game learns of the first when
// all are Gone, so that no player wins by the order of the seats.
func (r *roomCore) expireGrace() {
	if r.checks < reportWithin { // a panic may have undone the return of a player, who reports again
		return
	}
	var expired []Seat
	for i := range r.record.Data.Members {
		m := &r.record.Data.Members[i]
		if r.cannotReturn(*m) {
			m.Since = time.Now() // the grace time begins when the shard responds again
		}
		if m.Status == Absent && r.service.monitor.confirmed(func() time.Time { return r.graceEnd(m) }) {
			m.setStatus(Gone)
			expired = append(expired, Seat(i))
		}
	}
	if len(expired) > 0 {
		r.reportStatus(expired...)
	}
}

// cannotReturn reports whether a failed shard of the database keeps an absent player from logging in.
func (r *roomCore) cannotReturn(m member) bool {
	return m.Status == Absent && r.service.documents().OnFailedShard(m.Player)
}

// check returns the saved seat of a pass.
func (r *roomCore) check(ctx context.Context, request checkRequest) (reply seatReply, err error) {
	m := r.record.Data.holder(request.Pass)
	if m == nil {
		reply.polled, err = r.deny(ctx, request.passRequest)
		return reply, err
	}
	reply.polled, err = r.awaitSaved(ctx, request.passRequest, factSeated)
	if err != nil || reply.Pending {
		return reply, err
	}
	return seatReply{Seated: true, Seat: r.record.Data.seatOfStay(m), Code: r.record.Data.Code}, nil
}

// deny makes the lack of a seat final. Only a write excludes a late save by an earlier activation. If
// players can join, it must be a new write, because a later activation may have seated the player.
func (r *roomCore) deny(ctx context.Context, request passRequest) (polled, error) {
	d := &r.record.Data
	delete(r.holds, request.Pass)
	maps.DeleteFunc(r.offers, func(_ troupe.Ref, e entry) bool { return e.Pass == request.Pass })
	joinable := max(d.MaxPlayers, r.rules.MaxPlayers) > 0
	switch {
	case r.written && !joinable:
	case d.Opened.IsZero():
		return polled{}, r.deleteDocuments(ctx)
	case r.saves.replies[fact{request.Pass, factDenied}] == nil:
		r.record.MarkDirty()
	}
	if !d.exists() { // no check would repeat a failed save
		return polled{}, r.save(ctx)
	}
	return r.awaitSaved(ctx, request, factDenied)
}

// leave gives a seat up, and returns its saved result.
func (r *roomCore) leave(ctx context.Context, request leaveRequest) (reply leaveReply, err error) {
	d := &r.record.Data
	m := d.holder(request.Pass)
	if m == nil {
		reply.polled, err = r.deny(ctx, request.passRequest)
		return reply, err
	}
	if seat, ok := d.seatOf(m.Pass); ok {
		r.setStatus(seat, Gone)
	}
	r.decide(ctx)
	r.publish()
	m = d.holder(request.Pass) // a rollback replaces the members
	kind := factDecided
	if m.Outcome == nil {
		kind = factLeft
	}
	reply.polled, err = r.awaitSaved(ctx, request.passRequest, kind)
	if err != nil || reply.Pending {
		return reply, err
	}
	if m.Outcome == nil {
		return leaveReply{Paused: true, Held: d.isHeld(m) && !d.isPaused()}, nil
	}
	return leaveReply{Outcome: m.Outcome, Settlements: d.settlementsOf(m, m.Settled)}, nil
}

// erase removes a player and its name. The player gets no result, because a message would create it again.
func (r *roomCore) erase(ctx context.Context, m eraseRequest) error {
	d, player := &r.record.Data, m.From
	r.hide(player)
	r.dropHolds(func(h hold) bool { return h.player == player })
	delete(r.offers, player)
	if !d.exists() {
		return nil
	}
	for _, former := range slices.Clone(d.Owed) {
		if former.Player == player {
			d.forfeit(d.holder(former.Pass))
		}
	}
	if i := d.indexOf(player); i >= 0 {
		d.Members[i].Name = ""
		r.setStatus(Seat(i), Gone)
		d.forfeit(&d.Members[i])
	}
	r.changed()
	err := r.save(ctx)
	if err == nil && slices.Contains(slices.Collect(maps.Values(r.delivering)), player) {
		return errResultInTransit
	}
	return err
}
