// SPDX-License-Identifier: MIT

package room

import (
	"context"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

const (
	// leaderGrace is how long an absent leader keeps the lead, so that a reload does not pass it on.
	leaderGrace = 15 * time.Second
	// maxRemovedFromParty bounds the removed players that a party remembers. It forgets the oldest first.
	maxRemovedFromParty = 1024
)

// errCodeTaken makes the player draw another code.
var errCodeTaken = &troupe.UserError{Code: 1_001_000, Text: "room: the invitation code is taken"}

// party is the actor of an invitation code. It never waits for a player, so a player can call it.
type party struct {
	troupe.Actor
	service *service
	record  orm.Doc[record]

	activities map[troupe.Ref]activity
	activated  time.Time
	version    int64 // of the list that the members see
	idle       int   // checks since the last message
}

// activity is what a member has reported in its last heartbeat.
type activity struct {
	playing bool
	queue   string
}

// OnActivate continues the stored party.
func (p *party) OnActivate(ctx context.Context) (err error) {
	p.service, err = serviceOf(p)
	if err != nil {
		return err
	}
	p.activities, p.version = map[troupe.Ref]activity{}, rand.Int64N(1<<52)
	p.activated = time.Now()
	err = p.record.Load(ctx, p)
	if err != nil {
		return err
	}
	_, err = p.Every(maintainEvery, p.maintain)
	return err
}

// RoomMessage receives the messages of players and of the watchdog.
func (p *party) RoomMessage(ctx context.Context, data []byte) (reply []byte, err error) {
	p.idle = 0
	if p.record.Data.exists() {
		p.record.Data.renewLease(time.Now())
	}
	switch operationOf(data) {
	case opWake:
		return nil, nil
	case opCreate:
		return serve(ctx, data, p.create)
	case opJoin:
		return serve(ctx, data, p.join)
	case opLeave:
		return receive(ctx, data, p.leave)
	case opBeat:
		return note(data, p.beat)
	case opCheck:
		return receive(ctx, data, func(_ context.Context, m checkPartyRequest) error { return p.requireMember(m.From) })
	case opRemove:
		return receive(ctx, data, p.removeFor)
	case opPlay:
		return serve(ctx, data, p.play)
	case opSearch:
		return serve(ctx, data, p.search)
	case opCancel:
		return note(data, p.cancel)
	default:
		return nil, unknownOperation(data)
	}
}

func (p *party) requireMember(player troupe.Ref) error {
	if p.record.Data.indexOf(player) < 0 {
		return ErrNoParty
	}
	return nil
}

func (p *party) create(ctx context.Context, m createPartyRequest) (memberList, error) {
	if p.record.Data.exists() {
		return memberList{}, errCodeTaken
	}
	return p.admit(ctx, m.memberStatus)
}

func (p *party) join(ctx context.Context, m joinPartyRequest) (memberList, error) {
	if !p.record.Data.exists() {
		return memberList{}, ErrNoParty
	}
	return p.admit(ctx, m.memberStatus)
}

func (p *party) leave(ctx context.Context, m leavePartyRequest) error {
	return p.remove(ctx, p.record.Data.indexOf(m.From))
}

func (p *party) cancel(m cancelRequest) {
	if p.requireMember(m.From) != nil {
		send(p, m.From, memberList{From: p.Ref()})
		return
	}
	p.tellPresent(cancelRequest{From: p.Ref()})
}

func (p *party) admit(ctx context.Context, m memberStatus) (memberList, error) {
	d := &p.record.Data
	switch {
	case d.indexOf(m.From) >= 0:
	case slices.Contains(d.Removed, m.From):
		return memberList{}, ErrRemovedFromParty
	case len(d.Members) >= p.service.cfg.MaxParty:
		return memberList{}, ErrFull
	default:
		d.LastNumber++
		d.Members = append(d.Members, member{Player: m.From, Number: d.LastNumber, Since: time.Now()})
		d.renewLease(time.Now())
	}
	p.update(d.indexOf(m.From), m)
	p.publish()
	return p.listFor(m.From), p.record.Save(ctx)
}

// update records a member's heartbeat, and reports whether the list has changed.
func (p *party) update(i int, m memberStatus) bool {
	member, now := &p.record.Data.Members[i], activity{playing: m.Playing, queue: m.Queue}
	statusChanged := member.setStatus(presence(m.Present))
	changed := statusChanged || member.Name != m.Name || p.activities[m.From] != now
	member.Name, p.activities[m.From] = m.Name, now
	return changed
}

func (p *party) beat(m partyBeat) {
	i := p.record.Data.indexOf(m.From)
	if i < 0 {
		send(p, m.From, memberList{From: p.Ref()})
		return
	}
	changed := p.update(i, m.memberStatus)
	switch {
	case changed:
		p.publish()
	case m.Present && m.Version != p.version:
		send(p, m.From, p.listFor(m.From))
	}
}

// publish sends a new version of the list to the members who are present.
func (p *party) publish() {
	p.version++
	for _, m := range p.record.Data.Members {
		if m.Status == Present {
			send(p, m.Player, p.listFor(m.Player))
		}
	}
}

func (p *party) listFor(player troupe.Ref) memberList {
	list := memberList{From: p.Ref(), Version: p.version}
	for _, m := range p.record.Data.Members {
		list.Members = append(list.Members, PartyMember{
			ID: m.Number, Name: m.Name, Self: m.Player == player, Present: m.Status == Present, Busy: p.activities[m.Player] != activity{},
		})
	}
	return list
}

func (p *party) tellPresent(m message) {
	for _, member := range p.record.Data.Members {
		if member.Status == Present {
			send(p, member.Player, m)
		}
	}
}

func (p *party) players() (players []troupe.Ref) {
	for _, m := range p.record.Data.Members {
		players = append(players, m.Player)
	}
	return players
}

// play lets one member open a room for all. Until that member's next heartbeat, another member cannot do the same.
func (p *party) play(_ context.Context, request playRequest) (reply playersReply, err error) {
	err = p.requireMember(request.From)
	if err != nil {
		return reply, err
	}
	for _, m := range p.record.Data.Members {
		busy := m.Status == Present && p.activities[m.Player] != activity{}
		if busy && m.Player != request.From {
			return reply, ErrPartyNotReady
		}
	}
	p.activities[request.From] = activity{playing: true}
	return playersReply{Players: p.players()}, nil
}

// search tells all members to enter a queue.
func (p *party) search(_ context.Context, request searchRequest) (reply playersReply, err error) {
	err = p.requireMember(request.From)
	if err != nil {
		return reply, err
	}
	players := p.players()
	if len(players) > request.MaxParty {
		return reply, ErrPartyTooLarge
	}
	for _, m := range p.record.Data.Members {
		a := p.activities[m.Player]
		free := !a.playing && (a.queue == "" || a.queue == request.Queue)
		ready := m.Status == Present && free
		if !ready && m.Player != request.From {
			return reply, ErrPartyNotReady
		}
	}
	if len(players) > 1 {
		p.tellPresent(searchNotice{From: p.Ref(), Queue: request.Queue, Players: players})
	}
	return playersReply{Players: players}, nil
}

// removeFor removes a member at the request of the leader. The removed player cannot join again.
func (p *party) removeFor(ctx context.Context, request removeMemberRequest) error {
	err := p.requireMember(request.From)
	if err != nil {
		return err
	}
	if p.record.Data.indexOf(request.From) != 0 {
		return ErrNotLeader
	}
	members := p.record.Data.Members
	i := slices.IndexFunc(members, func(m member) bool { return m.Number == request.Member })
	if i >= 0 && members[i].Status == Present {
		send(p, members[i].Player, memberList{From: p.Ref()})
	}
	if i > 0 {
		removed := append(p.record.Data.Removed, members[i].Player)
		p.record.Data.Removed = removed[max(0, len(removed)-maxRemovedFromParty):]
	}
	return p.remove(ctx, i)
}

// passLead moves the first present member to the front, once the leader has been absent for leaderGrace.
func (p *party) passLead() {
	members := p.record.Data.Members
	i := slices.IndexFunc(members, func(m member) bool { return m.Status == Present })
	// After an outage, all members return at about the same time.
	if i <= 0 || time.Since(later(members[0].Since, p.activated)) < leaderGrace {
		return
	}
	leader := members[i]
	copy(members[1:], members[:i])
	members[0] = leader
	p.publish()
}

// remove removes the member with the index i, unless that is -1. It deletes a party without members.
func (p *party) remove(ctx context.Context, i int) error {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	d := &p.record.Data
	if i < 0 {
		return p.record.Save(ctx) // the save of the first call may have failed
	}
	player := d.Members[i].Player
	d.Members = slices.Delete(d.Members, i, i+1)
	if p.activities[player].queue != "" {
		p.tellPresent(cancelRequest{From: p.Ref()})
	}
	delete(p.activities, player)
	p.publish()
	if !d.exists() {
		return p.record.Delete(ctx)
	}
	return p.record.Save(ctx)
}

// maintain runs once per maintainEvery.
func (p *party) maintain(ctx context.Context) {
	p.idle++
	d, now := &p.record.Data, time.Now()
	d.correctTimes(now)
	for i := range d.Members {
		silent := d.Members[i].fallsSilent()
		if silent {
			d.Members[i].setStatus(Absent)
			p.publish()
		}
	}
	p.expireGrace(ctx)
	p.passLead()
	var next time.Time
	for _, m := range d.Members {
		next = earlier(next, p.graceEnd(m))
	}
	unused := !d.hasPresent() && p.idle >= restAfter
	switch {
	case !d.exists():
		p.Passivate()
	case unused && next.Sub(now) > minRest:
		d.Due = next
		p.Passivate()
	default:
		d.renewLease(now)
	}
}

func (p *party) graceEnd(m member) time.Time {
	return p.service.monitor.outages().end(m.Since, p.service.cfg.PartyGrace, m.returned)
}

// expireGrace removes the members who have been absent for Config.PartyGrace.
func (p *party) expireGrace(ctx context.Context) {
	for i := len(p.record.Data.Members) - 1; i >= 0; i-- {
		m := p.record.Data.Members[i]
		if m.Status != Absent || !p.service.monitor.confirmed(func() time.Time { return p.graceEnd(m) }) {
			continue
		}
		err := p.remove(ctx, i)
		if err != nil { // the write continues, and package orm logs the cause
			return
		}
	}
}
