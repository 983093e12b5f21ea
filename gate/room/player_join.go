// SPDX-License-Identifier: MIT

// The methods with which a player and its party join a running room.

package room

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/userjson"
)

// joinTries is the number of rooms that JoinAny and JoinOrOpen try. The last room of JoinOrOpen is a new one.
const joinTries = 5

// JoinOrOpen seats the player and its party in the fullest Public room of a kind and mode that accepts
// them. If there is none, it opens one. A repetition returns nil. Choose the mode on the server,
// because each mode has an actor.
//
// JoinOrOpen fails with ErrNotFree, ErrPartyNotReady, ErrPartyTooLarge or ErrTooManyAttempts, or with an error of
// Options.Enter, Rules.Open or Rules.Join. After an error without a code, each player gets either its seat or an aborted result.
//
//troupe:ignore
func (p *Player[D, T, R]) JoinOrOpen(ctx context.Context, kind, mode string) error {
	return p.core().JoinOrOpen(ctx, kind, mode)
}

func (p *playerCore) JoinOrOpen(ctx context.Context, kind, mode string) error {
	return p.joinPublic(ctx, kind, mode, true)
}

// JoinAny is JoinOrOpen, but fails with ErrNoRoom instead of opening a room. Call it before Search
// to fill the vacant seats of matches.
//
//troupe:ignore
func (p *Player[D, T, R]) JoinAny(ctx context.Context, kind, mode string) error {
	return p.core().JoinAny(ctx, kind, mode)
}

func (p *playerCore) JoinAny(ctx context.Context, kind, mode string) error {
	return p.joinPublic(ctx, kind, mode, false)
}

// SkipLastRoom makes the next JoinOrOpen, JoinAny or Travel by mode choose another room than the player's present or last one.
// To change tables, call it before Travel, or with Leave and a join in the same handler.
//
//troupe:ignore
func (p *Player[D, T, R]) SkipLastRoom() { p.core().SkipLastRoom() }

func (p *playerCore) SkipLastRoom() {
	if p.state == nil {
		return
	}
	s := &p.state.Stored
	switch {
	case s.Pass != 0:
		p.skipped = s.Room
	case len(s.Past) > 0:
		p.skipped = s.Past[len(s.Past)-1].Room
	}
}

// JoinRoom seats the player and its party in a room whose Access is ByKey or Public. If a member of the
// party is searching or playing, the player joins alone. A repetition returns nil.
//
// JoinRoom fails with ErrNoRoom, ErrLocked, ErrFull, ErrBanned or ErrPaused, and as JoinOrOpen does.
//
//troupe:ignore
func (p *Player[D, T, R]) JoinRoom(ctx context.Context, room troupe.Ref) error {
	return p.core().JoinRoom(ctx, room)
}

func (p *playerCore) JoinRoom(ctx context.Context, room troupe.Ref) error {
	return p.joinKnown(ctx, troupe.Name(room.Kind, room.Name), ByKey)
}

// JoinByCode is JoinRoom for the State.Code of a room that is not Locked. Case, spaces and hyphens in
// the code do not matter.
//
//troupe:ignore
func (p *Player[D, T, R]) JoinByCode(ctx context.Context, kind, code string) error {
	return p.core().JoinByCode(ctx, kind, code)
}

func (p *playerCore) JoinByCode(ctx context.Context, kind, code string) error {
	room := troupe.Ref{Kind: kind}
	if code, valid := parseCode(code); valid {
		room.Name = keyOfCode(code)
	}
	return p.joinKnown(ctx, room, ByCode)
}

// OpenRoom opens a room for the player and its party, which others can join by its State.Code. The player
// has the seat 0. Rules.Open reads settings with Opening.Settings; it may be nil. The rules need MaxPlayers.
//
// OpenRoom fails as JoinOrOpen does.
//
//troupe:ignore
func (p *Player[D, T, R]) OpenRoom(ctx context.Context, kind, mode string, settings any) error {
	return p.core().OpenRoom(ctx, kind, mode, settings)
}

func (p *playerCore) OpenRoom(ctx context.Context, kind, mode string, settings any) error {
	err := p.requireJoin(&p.refusedOpenings)
	if err != nil {
		return err
	}
	code, room := p.service.drawRoom(kind)
	request := holdRequest{Mode: mode, Access: ByCode, Code: code}
	err = p.service.checkMode(kind, mode)
	if err == nil && settings != nil {
		request.Settings, err = userjson.Marshal(settings)
	}
	if err == nil {
		defer p.beatParty()
		request.Players, err = p.gatherParty(ctx)
	}
	if err == nil {
		_, err = p.join(ctx, room, request, p.refusedOpenings.count)
	}
	return p.service.reportConfig(p.Logger(), err)
}

func (p *playerCore) requireJoin(limit *attemptLimit) error {
	switch {
	case p.state == nil:
		return errPlayerNotStarted
	case troupe.InStep(p):
		return p.service.reportConfig(p.Logger(), errSeatInStep)
	case !limit.allows():
		return ErrTooManyAttempts
	}
	return p.requireFree()
}

// gatherParty returns the player, followed by the other members of its party. Call beatParty afterward.
func (p *playerCore) gatherParty(ctx context.Context) ([]troupe.Ref, error) {
	members, err := p.askParty(ctx, playRequest{From: p.Ref()})
	others := slices.DeleteFunc(members, func(member troupe.Ref) bool { return member == p.Ref() })
	return slices.Insert(others, 0, p.Ref()), err
}

func (p *playerCore) joinKnown(ctx context.Context, room troupe.Ref, access Access) error {
	if p.playsIn(room.Kind) && p.state.Room == room.Name {
		return nil
	}
	err := p.requireJoin(&p.attempts)
	if err != nil {
		return err
	}
	err = p.lookUp(ctx, room, p.service.rooms[room.Kind] && isKey(room.Name), ErrNoRoom)
	if err != nil {
		return err
	}
	defer p.beatParty()
	players, err := p.gatherParty(ctx)
	if err != nil && !errors.Is(err, ErrPartyNotReady) {
		return err
	}
	_, err = p.join(ctx, room, holdRequest{Access: access, Players: players}, p.attempts.count)
	if errors.Is(err, errMemberBusy) && p.state.isFree() {
		_, err = p.join(ctx, room, holdRequest{Access: access, Players: players[:1]}, p.attempts.count)
	}
	return err
}

func (p *playerCore) joinPublic(ctx context.Context, kind, mode string, mayOpen bool) error {
	skipped := p.skipped
	p.skipped = troupe.Ref{}
	isRepeated := p.playsIn(kind) && p.state.Stored.Mode == mode
	if isRepeated && p.state.Stored.Room != skipped {
		return nil
	}
	err := p.requireJoin(&p.refusedPublicJoins)
	if err != nil {
		return err
	}
	_, err = p.service.directoryOf(kind, mode)
	if err != nil {
		return p.service.reportConfig(p.Logger(), err)
	}
	defer p.beatParty()
	players, err := p.gatherParty(ctx)
	if err != nil {
		return err
	}
	wanted := roomRequest{Kind: kind, Seats: len(players), MayOpen: mayOpen}
	if skipped.Kind == kind {
		wanted.Tried, wanted.Skipped = []string{skipped.Name}, skipped.Name
	}
	countRefusal := sync.OnceFunc(p.refusedPublicJoins.count)
	return p.tryPublicRooms(ctx, mode, wanted, func(room troupe.Ref, setup roomSetup) (tryNext bool, err error) {
		return p.join(ctx, room, holdRequest{roomSetup: setup, Players: players}, countRefusal)
	})
}

// tryPublicRooms calls join for the rooms that the directory picks, while join asks for the next.
func (p *playerCore) tryPublicRooms(ctx context.Context, mode string, wanted roomRequest, join func(troupe.Ref, roomSetup) (tryNext bool, err error)) error {
	directory, err := p.service.directoryOf(wanted.Kind, mode)
	if err != nil {
		return err
	}
	wanted.Lines = p.service.linesOf(wanted.Kind, mode)
	for try := 1; try <= joinTries; try++ {
		wanted.OnlyNew = wanted.MayOpen && try == joinTries
		wanted.PrefersNewest = try == joinTries-1
		picked, err := call[pickReply](ctx, p, directory, pickRequest{From: p.Ref(), Wanted: wanted})
		if err != nil {
			return p.service.reportConfig(p.Logger(), err)
		}
		if picked.Refusal != nil {
			return picked.Refusal
		}
		tryNext, err := join(picked.From, roomSetup{Mode: mode, Access: Public, Code: picked.Code})
		if !tryNext || wanted.OnlyNew {
			return err
		}
		wanted.Tried = append(wanted.Tried, picked.From.Name)
	}
	return ErrNoRoom
}

// errMemberBusy means that an absent member has a seat or a search, which its party does not know.
var errMemberBusy = fmt.Errorf("%w", ErrPartyNotReady)

// errHoldLost means that a hold has expired, or that its room has restarted.
var errHoldLost = errors.New("room: the held place was lost, try again")

// join is joinOnce, but repeats a join that a move of the room has interrupted.
func (p *playerCore) join(ctx context.Context, room troupe.Ref, request holdRequest, countRefusal func()) (tryNext bool, err error) {
	return repeatIfHoldLost(func() (bool, error) { return p.joinOnce(ctx, room, request, countRefusal) })
}

func repeatIfHoldLost(join func() (tryNext bool, err error)) (tryNext bool, err error) {
	tryNext, err = join()
	if errors.Is(err, errHoldLost) {
		return join()
	}
	return tryNext, err
}

// joinOnce gets holds, and takes their seats. tryNext reports that the players are free, and that another room may accept them.
func (p *playerCore) joinOnce(ctx context.Context, room troupe.Ref, request holdRequest, countRefusal func()) (tryNext bool, err error) {
	held, err := p.holdPlaces(ctx, room, request)
	if err != nil {
		return true, err
	}
	return p.takeHeld(ctx, room, request.roomSetup, held, countRefusal)
}

// holdPlaces returns a refusal as its error.
func (p *playerCore) holdPlaces(ctx context.Context, room troupe.Ref, request holdRequest) (holdReply, error) {
	request.From = p.Ref()
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	held, err := call[holdReply](ctx, p, room, request)
	if err == nil && held.Refusal != nil {
		return held, held.Refusal
	}
	return held, err
}

// takeHeld lets each player save its pass with its stake, and takes the seats.
func (p *playerCore) takeHeld(ctx context.Context, room troupe.Ref, setup roomSetup, held holdReply, countRefusal func()) (tryNext bool, err error) {
	entries, err := p.reserveHeld(ctx, room, held)
	if err != nil {
		send(p, room, releaseRequest{Entries: held.Entries})
		_ = p.refundHeld(ctx, room, held.Entries) // or else the next heartbeat leads to the refund
		return false, err
	}
	reply, err := ask[seatReply](ctx, p, room, sitRequest{passRequest: p.passRequest(held.Entries[0].Pass), roomSetup: setup, Entries: entries})
	if err != nil { // the next heartbeat learns the outcome
		return false, err
	}
	if reply.Seated {
		p.takeSeat(reply.Seat, reply.Code)
		return false, nil
	}
	if reply.Refusal != nil {
		countRefusal() // it has cost two writes, and may have been a wrong password
	}
	err = p.refundHeld(ctx, room, held.Entries)
	if err != nil {
		return false, err
	}
	if reply.Refusal == nil {
		return true, errHoldLost
	}
	return !reply.NotOpened, reply.Refusal
}

// reserveHeld runs Options.Enter for the player, and then for the other members of its party.
func (p *playerCore) reserveHeld(ctx context.Context, room troupe.Ref, held holdReply) ([]entry, error) {
	own, err := p.reserve(ctx, Entry{Room: room, Mode: held.Mode}, held.Entries[0].Pass)
	if err != nil {
		return nil, err
	}
	others := held.Entries[1:]
	replies, err := callEach[reserveReply](ctx, p.Node(), others, func(pass int64) message {
		return reserveRequest{From: room, Pass: pass, Attempt: pass, Mode: held.Mode, Party: p.state.Party.Code}
	})
	if errors.Is(err, ErrNotFree) {
		return nil, errMemberBusy
	}
	if err != nil {
		return nil, err
	}
	entries := []entry{own}
	for i, reply := range replies {
		if len(reply.Entries) != 1 || reply.Entries[0].Pass != others[i].Pass {
			return nil, fmt.Errorf("%w: %v has reserved another seat", ErrPartyNotReady, others[i].Player)
		}
		entries = append(entries, reply.Entries[0])
	}
	return entries, nil
}

// refundHeld frees the players of passes that are certain to get no seat.
func (p *playerCore) refundHeld(ctx context.Context, room troupe.Ref, held []entry) error {
	if p.state.Stored.Pass != held[0].Pass { // the others were not asked
		return nil
	}
	_, err := callEach[noReply](ctx, p.Node(), held[1:], func(pass int64) message { return unknownNotice{From: room, Pass: pass, Attempt: pass} })
	return errors.Join(err, p.dropSeat(ctx))
}

// callEach calls the players of entries concurrently, each with the message for its pass, and returns the first error.
func callEach[Reply any](ctx context.Context, node *troupe.Node, entries []entry, messageFor func(pass int64) message) ([]Reply, error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	replies, errs := make([]Reply, len(entries)), make([]error, len(entries))
	var calls sync.WaitGroup
	for i, e := range entries {
		own := messageFor(e.Pass)
		calls.Go(func() { replies[i], errs[i] = call[Reply](ctx, node, e.Player, own) })
	}
	calls.Wait()
	return replies, cmp.Or(errs...)
}
