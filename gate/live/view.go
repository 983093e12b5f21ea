// SPDX-License-Identifier: MIT

package live

import (
	"context"
	"fmt"
	"log/slog"
	"reflect"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/internal/roomlink"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/internal/shadow"
)

// Actor is the actor that holds a View or Space. Every type that embeds troupe.Actor
// implements it.
type Actor interface {
	troupe.Caller
	Ref() troupe.Ref
	Fence() troupe.Fence
	Node() *troupe.Node
	Attach(att troupe.Attachment)
	Do(fn func(ctx context.Context)) error
	After(d time.Duration, fn func(ctx context.Context)) troupe.Timer
}

// A View synchronizes the data of one Source to the owner's client (see Owner) and to the
// viewers added with Add. Keep it in the actor's struct and use it only on the actor's
// turn. The zero value is ready for Show.
//
// Clients see the actor's in-memory state as of the end of a turn, in order. If a client
// must see a result only after it is stored, return the result from a handler that has
// called Save.
type View struct {
	privateHolder
	actor   Actor
	typ     *shown
	subject shadow.Subject
	options options
	seq     uint64
	look    shadow.Look

	player   string          // the actor's own key in `each` maps
	session  uint64          // the owner's session that has received a snapshot; 0 if there is none
	misses   int             // Presence.Missed at that snapshot
	refused  bool            // the owner's snapshot exceeded MaxBytes
	failed   gate.SessionRef // the owner's session to which a push last failed
	failedAt time.Time

	guests roster
	fresh  []troupe.Ref     // the guests that need a snapshot
	group  audience         // the other guests, except those whose snapshots exceeded MaxBytes
	events []roomlink.Event // they wait for the next diff
	size   sizeWatch

	pace   pace
	timer  troupe.Timer // of the next diff, while pace.armed
	turns  *turnLog     // nil until the first call of Unchanged
	traced *trace       // nil without an audit function or an open admin page
	stats  Stats
	warned bool // a snapshot above MaxBytes has been logged
	taken  bool // Add has logged ErrSlotTaken
	// saved: a save has caused a diff in this turn. A second diff at its end costs less than a timer's turn.
	saved bool
}

// Show starts to synchronize src. Call it in OnActivate, and for a document after Load.
// Players receive a full snapshot as soon as they have a session.
//
// Show returns ErrConfig for unsupported types and for a second view of one type with the
// same Owner. It also returns errors from src.
func (v *View) Show(actor Actor, src Source, opts ...Option) error {
	if v.actor != nil && v.subject.Live != nil {
		return fmt.Errorf("%w: Show was already called on this view", ErrConfig)
	}
	subject, err := src.Watch(v)
	if err != nil {
		return err
	}
	typ, err := typeOf(subject.Type)
	if err != nil {
		return err
	}
	if err := typ.sight.Suits("view", shadow.Owner|shadow.All, true); err != nil {
		return fmt.Errorf("%w: %v: %w", ErrConfig, subject.Type, err)
	}
	o := options{every: 50 * time.Millisecond, maxBytes: 128 << 10}
	for _, option := range opts {
		option(&o)
	}
	if err := o.resolve(typ.sight, subject); err != nil {
		return err
	}
	if o.owner != nil && !o.owner.Own(int32(typ.number), true) {
		return fmt.Errorf("%w: %v: the owner already has a view with number %d", ErrConfig, subject.Type, typ.number)
	}
	if v.actor == nil {
		actor.Attach(attachedView{v})
		v.privateHolder = private.Hold[roomlink.Events](viewEvents{v})
	}
	v.actor, v.typ, v.subject, v.options = actor, typ, subject, o
	v.guests, v.seq = newRoster(actor, typ), 0
	v.player = keyOf(actor.Ref())
	v.session, v.refused, v.fresh, v.group = 0, false, nil, nil
	v.traced, v.stats, v.warned, v.taken = nil, Stats{}, false, false
	v.size = sizeWatch{}
	if o.owner != nil {
		o.owner.Find(actor)
	}
	for i := range o.hooks {
		v.call(&o.hooks[i])
	}
	return nil
}

// keyOf returns the key of an actor in `each` maps.
func keyOf(ref troupe.Ref) string {
	if ref.Name != "" {
		return shadow.PlayerName(ref.Name)
	}
	return shadow.PlayerID(ref.ID)
}

// Add sends a full snapshot to a client at the end of this turn, and changes afterward. A
// client that was already added receives a new snapshot if the viewer is newer. When the
// actor's instance ends or its node crashes, each player's actor receives an event for
// which Change.Renews is true, and should then have its client added again.
//
// The view replaces another view of its type in the viewer's slot. If that slot holds the
// player's own view, Add refuses the viewer and logs an error.
func (v *View) Add(who gate.Viewer) {
	if err := v.TryAdd(who); err != nil && !v.taken {
		v.taken = true
		v.log().Error("live: viewer refused", "actor", v.actor.Ref(), "player", who.Player, "type", v.subject.Type.String(), "error", err)
	}
}

// TryAdd is Add that returns ErrSlotTaken instead of logging it.
func (v *View) TryAdd(who gate.Viewer) error {
	was, known := v.guests.viewers[who.Player]
	if who.IsZero() || v.subject.Live == nil || known && (was == who || who.Before(was)) {
		return nil
	}
	if who.Owns(v.guests.view) {
		return ErrSlotTaken
	}
	if known && was.Slot != who.Slot {
		v.Remove(who.Player)
	}
	v.group.remove(was)
	v.guests.add(who)
	v.fresh = append(v.fresh, who.Player)
	return nil
}

// Remove undoes Add. The client's mirror becomes empty, unless another view of this type
// has replaced this one. If this view had replaced another that still has the client as a
// viewer, the player's actor receives an event for which Change.Renews is true.
func (v *View) Remove(player troupe.Ref) {
	was, known := v.guests.viewers[player]
	if !known {
		return
	}
	v.group.remove(was)
	v.tell(was, v.gone())
	v.guests.remove(was)
	if v.Len() == 0 {
		v.events = nil
	}
}

// Len returns how many clients were added and not removed.
func (v *View) Len() int { return len(v.guests.viewers) }

// Now sends the current state before the turn ends. A client whose gate is on this node
// then receives the state before the handler's reply. In a step of a transaction, Now does
// nothing, because the state is not committed.
func (v *View) Now() {
	if v.subject.Live != nil && !troupe.InStep(v.actor) {
		v.run(time.Now())
	}
}

// owner returns the owner's Presence if it has a session.
func (v *View) owner() *gate.Presence {
	if p := v.options.owner; p != nil && !p.Session().IsZero() {
		return p
	}
	return nil
}

// isNew reports whether the owner's client needs a snapshot now. After a failed push, the view waits
// for 1 s before it tries the same session and gate again.
func (v *View) isNew() bool {
	p := v.owner()
	if p == nil {
		return false
	}
	if p.Session().ID == v.session && p.Missed() == v.misses {
		return false
	}
	return p.Session() != v.failed || time.Since(v.failedAt) > time.Second
}

func (v *View) watched() bool {
	return v.subject.Live != nil && (v.owner() != nil || v.Len() > 0 || len(v.options.hooks) > 0 || v.traced != nil)
}

// TurnEnd implements troupe.Attachment.
func (v *View) TurnEnd() {
	defer v.pace.endTurn()
	if !v.watched() {
		return
	}
	mayDiffer, saved := v.turns.take(), v.saved
	v.saved = false
	if len(v.fresh) > 0 || v.isNew() {
		v.run(time.Now())
		return
	}
	if !mayDiffer {
		return
	}
	now := time.Now()
	if wait := v.pace.wait(now); wait > 0 && !saved {
		if v.pace.arm() {
			v.timer = v.actor.After(wait, func(context.Context) { v.pace.fire() })
		}
		return
	}
	v.run(now)
}

// An attachedView adds methods for package troupe, which View must not export.
type attachedView struct{ *View }

// Tick implements cause.TickObserver.
func (v attachedView) Tick(period time.Duration) { v.pace.tick(period, v.options.every) }

// InstanceMoves implements instance.MoveObserver.
func (v attachedView) InstanceMoves() { v.guests.moves = true }

// Deactivate implements troupe.Attachment. It sends the final changes.
func (v *View) Deactivate(context.Context) error {
	v.Look()
	return nil
}

// InstanceEnded implements troupe.Ender. The actor's next instance does not know this
// instance's viewers, so their actors receive an event for which Change.Renews is true,
// and add their clients again. The owner's gate activates the actor again, because the
// next instance may have different data.
func (v *View) InstanceEnded() {
	v.guests.end()
	if p := v.owner(); p != nil {
		v.guests.track(gate.Viewer{Session: p.Session()}, gate.OwnerEnded)
	}
}

// Look implements shadow.Watcher.
func (v *View) Look() {
	if v.watched() {
		v.run(time.Now())
		v.saved = true
	}
}

// Gone implements shadow.Watcher.
func (v *View) Gone() {
	v.Look()
	for player := range v.guests.viewers {
		v.Remove(player)
	}
	if p := v.options.owner; p != nil {
		p.Own(v.guests.view, false)
	}
	if p := v.owner(); p != nil {
		v.tellOwner(p, v.gone())
	}
	v.subject = shadow.Subject{}
}

// run diffs the data, pushes the changes to existing viewers, and pushes a snapshot to new viewers.
func (v *View) run(now time.Time) {
	found := v.differences(now)
	changed := v.changes()
	if v.isNew() {
		p := v.owner()
		p.Own(v.guests.view, true) // the game may have reset its Presence
		v.session, v.misses = p.Session().ID, p.Missed()
		data, ok := v.everything(p.Viewer(v.actor), shadow.Owner, v.player)
		v.refused = !ok
		v.tellOwner(p, data)
		if !ok {
			v.tellOwner(p, v.gone())
		}
	}
	if len(v.fresh) > 0 {
		v.showToFresh()
	}
	if changed {
		v.scheduleRetry()
	}
	hadEvents := v.sendEvents()
	took := time.Since(now)
	v.stats.Looks++
	v.stats.Time += took
	if v.pace.disarm() {
		v.timer.Stop()
	}
	v.pace.looked(now, took, changed || hadEvents, v.options.every)
	v.report(found)
}

// showToFresh pushes a snapshot to each guest that needs one.
func (v *View) showToFresh() {
	var large outflow
	for _, player := range v.fresh {
		who, still := v.guests.viewers[player]
		if !still || !v.group.add(who) {
			continue // removed again, or added twice
		}
		data, ok := v.everything(who, shadow.All, keyOf(player))
		switch {
		case !ok:
			v.tell(who, data)
			v.group.remove(who)
			v.tell(who, v.gone())
		case len(data) < leastShared:
			v.tell(who, data)
		default:
			var h head
			fields, _ := h.parse(data) // everything has written the header
			v.stats.Bytes += uint64(len(data))
			large.addSnapshot(v.actor, who, h, nil, fields)
		}
	}
	v.fresh = v.fresh[:0]
	v.guests.check(large.Send(v.actor))
}

// changes diffs the data, updates the shadow and pushes the differences. It reports whether there were any.
func (v *View) changes() bool {
	var want shadow.Audience
	owner := v.owner()
	if owner != nil && owner.Session().ID == v.session && !v.refused {
		want |= shadow.Owner
	}
	if v.group.len() > 0 {
		want |= shadow.All
	}
	l := &v.look
	l.Begin(want, "")
	var unchanged shadow.Filter
	document := v.subject.Document
	if document != nil {
		unchanged = document.Unchanged()
	}
	v.typ.encoder(v.guests.legacy == 0 && (owner == nil || owner.ListEdits())).DiffExcept(unchanged, l, v.subject.Live, v.subject.Shadow)
	if l.Count() == 0 {
		return false
	}
	if l.Stored && document != nil {
		document.Stale()
	}
	if l.Clamped > 0 {
		v.stats.Clamped += uint64(l.Clamped)
		warnIfClamped(v.actor, v.typ, v.subject.Live)
	}
	v.seq++
	h := v.head(sayChanges)
	var own map[string][]byte
	for player, b := range l.Each() {
		if own == nil {
			own = make(map[string][]byte)
		}
		own[player] = b
	}
	if mine := l.For(shadow.Owner); want&shadow.Owner != 0 && len(mine)+len(own[v.player]) > 0 {
		v.tellOwner(owner, h.with(mine, own[v.player]))
	}
	if want&shadow.All != 0 {
		v.tellGuests(h, l.For(shadow.All), own)
	}
	v.noteChanges(want, own)
	for i := range v.options.hooks {
		if hook := &v.options.hooks[i]; l.Changed(hook.spots) {
			v.changed(hook)
		}
	}
	return true
}

// tellGuests pushes the changes in all to the guests as a group. A guest that also has changes in own gets
// one separate push with both.
func (v *View) tellGuests(h *head, all []byte, own map[string][]byte) {
	rest := v.group
	if len(own) > 0 {
		rest = nil
		for player, who := range v.guests.viewers {
			if !v.group.has(who) {
				continue
			}
			if b, ok := own[keyOf(player)]; ok {
				v.tell(who, h.with(all, b))
			} else if len(all) > 0 {
				rest.add(who)
			}
		}
	}
	if len(all) == 0 {
		return
	}
	v.tellAudience(rest, h, h.with(all))
}

// tellAudience sends a push with the head h to several guests.
func (v *View) tellAudience(to audience, h *head, data []byte) {
	for i := range to {
		g := &to[i]
		if n := g.Len(); n > 0 {
			v.stats.Bytes += uint64(len(data) * n)
			v.guests.check(h.inParts(g.slot, data, func(b []byte) error { return g.Push(v.actor, Event, b) }))
		}
	}
}

// tell pushes to one guest.
func (v *View) tell(who gate.Viewer, data []byte) {
	v.stats.Bytes += uint64(len(data))
	v.guests.check(v.head(sayPart).inParts(who.Slot, data, func(b []byte) error { return who.Session.Push(v.actor, Event, b) }))
}

// everything returns the full snapshot for one client. Above MaxBytes, ok is false and the snapshot is empty.
// It still replaces the client's previous view, and the caller must push gone after it.
func (v *View) everything(who gate.Viewer, audience shadow.Audience, player string) (data []byte, ok bool) {
	b := v.typ.blank()
	defer v.typ.blanks.Put(b)
	fields := b.encode(v.typ.sight, v.subject.Live, audience, player)
	h := v.head(sayEverything)
	h.fence, h.number = who.Fence, who.Number
	ok = len(fields) <= v.options.maxBytes
	if ok {
		v.warned = false
		v.noteSize(len(fields), audience, player)
		return h.with(fields), true
	}
	if !v.warned { // once for all viewers
		v.warned = true
		v.log().Error("live: snapshot exceeds MaxBytes, not sent", "actor", v.actor.Ref(), "type", v.subject.Type.String(),
			"bytes", len(fields), "limit", v.options.maxBytes, "largest", v.largest(audience, player))
	}
	return h.with(), false
}

// largest returns the field with the most bytes in a snapshot.
func (v *View) largest(audience shadow.Audience, player string) (path string) {
	most := 0
	for field, size := range v.typ.sight.Sizes(v.subject.Live, reflect.New(v.subject.Type).UnsafePointer(), audience, player) {
		if size > most {
			path, most = field, size
		}
	}
	return path
}

func (v *View) head(what uint64) *head {
	return &head{view: v.typ.number, what: what, source: v.guests.source, seq: v.seq}
}

// gone returns the push that removes this view from a client.
func (v *View) gone() []byte {
	v.seq++
	return v.head(sayGone).with()
}

// tellOwner pushes to the owner's client. After a failure, the client gets a new snapshot.
func (v *View) tellOwner(p *gate.Presence, data []byte) {
	v.stats.Bytes += uint64(len(data))
	err := v.head(sayPart).inParts(0, data, func(b []byte) error { return roomlink.Push(v.actor, p, Event, b) })
	if err != nil {
		v.session, v.failed, v.failedAt = 0, p.Session(), time.Now()
		v.guests.check(err)
	}
}

func (v *View) log() *slog.Logger { return v.actor.Node().Logger() }

// maxRounds bounds the consecutive calls of a hook that changes its own field.
const maxRounds = 8

// changed calls a hook, unless it has reached maxRounds.
func (v *View) changed(h *hook) {
	if h.rounds < maxRounds {
		v.call(h)
		return
	}
	h.rounds = 0
	if !h.warned {
		h.warned = true
		v.log().Error("live: On callback keeps changing its own field, loop stopped",
			"actor", v.actor.Ref(), "field", v.typ.sight.Details()[h.spots[0]].Path)
	}
}

// call runs a hook on a turn of its own.
func (v *View) call(h *hook) {
	if h.pending {
		return
	}
	h.pending = true
	// Do fails only if the actor has stopped, and the hook is then not needed.
	_ = v.actor.Do(func(ctx context.Context) {
		h.pending = false
		before := v.differs(h)
		h.fn(ctx)
		if !before && v.differs(h) {
			h.rounds++
		} else {
			h.rounds = 0
		}
	})
}

// differs reports whether the field of a hook has changed since the last diff.
func (v *View) differs(h *hook) bool {
	return v.subject.Live != nil && v.typ.sight.Differs(h.spots, v.subject.Live, v.subject.Shadow)
}
