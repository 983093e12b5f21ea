// SPDX-License-Identifier: MIT

// A player's party.

package room

import (
	"context"
	"crypto/rand"
	"errors"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/matchmaking"
)

// CreateParty creates a party with the player as its leader, and returns its invitation code. For a
// player who is in a party, it returns the code of that party. The code is also in State.Party.
//
// CreateParty fails with ErrTooManyAttempts.
//
//troupe:client
func (p *Player[D, T, R]) CreateParty(ctx context.Context) (code string, err error) {
	return p.core().CreateParty(ctx)
}

func (p *playerCore) CreateParty(ctx context.Context) (code string, err error) {
	err = p.requireParties()
	if err != nil {
		return "", err
	}
	if p.state.Party.Code != "" {
		return p.state.Party.Code, nil
	}
	if !p.attempts.allows() {
		return "", ErrTooManyAttempts
	}
	p.attempts.count()
	for {
		code = p.service.drawPartyCode()
		err = p.enterParty(ctx, code, createPartyRequest{p.partyStatus()})
		if !errors.Is(err, errCodeTaken) {
			return code, err
		}
	}
}

// JoinParty joins the party of an invitation code, and leaves the previous party. Case, spaces and
// hyphens in the code do not matter.
//
// JoinParty fails with ErrNoParty, ErrRemovedFromParty, ErrFull or ErrTooManyAttempts, and with ErrNotFree during a search.
//
//troupe:client
//troupe:max 256
//troupe:secret code
func (p *Player[D, T, R]) JoinParty(ctx context.Context, code string) error {
	return p.core().JoinParty(ctx, code)
}

func (p *playerCore) JoinParty(ctx context.Context, code string) error {
	err := p.requireParties()
	if err != nil {
		return err
	}
	code, valid := parseCode(code)
	if p.state.Searching && code != p.state.Party.Code {
		return ErrNotFree
	}
	err = p.lookUp(ctx, troupe.Name(partyKind, code), valid, ErrNoParty)
	if err != nil {
		return err
	}
	return p.enterParty(ctx, code, joinPartyRequest{p.partyStatus()})
}

// LeaveParty leaves the player's party, if there is one. It ends the party's search, but not a seat.
//
//troupe:client
func (p *Player[D, T, R]) LeaveParty(ctx context.Context) error { return p.core().LeaveParty(ctx) }

func (p *playerCore) LeaveParty(ctx context.Context) error {
	if p.state == nil {
		return errPlayerNotStarted
	}
	err := p.leaveParty(ctx)
	if err != nil {
		return err
	}
	return p.save(ctx)
}

// RemoveFromParty removes the member with a PartyMember.ID, for example one who stays absent.
// That player cannot join this party again.
//
// RemoveFromParty fails with ErrNoParty or ErrNotLeader.
//
//troupe:client
func (p *Player[D, T, R]) RemoveFromParty(ctx context.Context, member int32) error {
	return p.core().RemoveFromParty(ctx, member)
}

func (p *playerCore) RemoveFromParty(ctx context.Context, member int32) error {
	if p.state == nil || p.state.Party.Code == "" {
		return ErrNoParty
	}
	_, err := call[noReply](ctx, p, p.party(), removeMemberRequest{From: p.Ref(), Member: member})
	return err
}

// PlayPrivately opens a room of the given kind for all members of the player's party, also for those
// who are absent. A player without a party gets a room alone. mode is passed to Rules.Open, which
// checks the number of players.
//
// PlayPrivately fails with ErrPartyNotReady, and with the errors of Open.
//
//troupe:ignore
func (p *Player[D, T, R]) PlayPrivately(ctx context.Context, kind, mode string) error {
	return p.core().PlayPrivately(ctx, kind, mode)
}

func (p *playerCore) PlayPrivately(ctx context.Context, kind, mode string) error {
	err := p.requireFree()
	if err != nil {
		return err
	}
	members, err := p.askParty(ctx, playRequest{From: p.Ref()})
	if err != nil {
		return err
	}
	defer p.beatParty()
	request := openRequest{Mode: mode, Party: p.state.Party.Code, Entries: entriesOf(members)}
	err = open(ctx, p, troupe.Name(kind, rand.Text()), request)
	return p.service.reportConfig(p.Logger(), err)
}

// core implements host, so that PlayPrivately can pass the playerCore as the caller.
func (p *playerCore) core() *playerCore { return p }

// denyParty refuses a seat for a party that lists the player by mistake: the player has just left or
// was erased, or a message between the two was lost.
func (p *playerCore) denyParty(code string) error {
	send(p, troupe.Name(partyKind, code), leavePartyRequest{From: p.Ref()})
	return ErrPartyNotReady
}

func (p *playerCore) requireParties() error {
	switch {
	case p.state == nil:
		return errPlayerNotStarted
	case p.service.cfg.MaxParty == 0:
		return p.service.reportConfig(p.Logger(), errNoParties)
	}
	return nil
}

// lookUp returns missing unless a room or a party is stored, and limits such failures.
func (p *playerCore) lookUp(ctx context.Context, ref troupe.Ref, valid bool, missing error) error {
	if !p.attempts.allows() {
		return ErrTooManyAttempts
	}
	if !valid {
		return missing
	}
	exists, err := p.service.exists(ctx, ref)
	if err != nil || exists {
		return err
	}
	p.attempts.count()
	return missing
}

func (p *playerCore) party() troupe.Ref { return troupe.Name(partyKind, p.state.Party.Code) }

// enterParty creates or joins a party. After an unknown outcome, the party removes the member when its grace time has passed.
func (p *playerCore) enterParty(ctx context.Context, code string, m message) error {
	reply, err := call[memberList](ctx, p, troupe.Name(partyKind, code), m)
	if err != nil {
		return err
	}
	if p.state.Party.Code != code {
		p.tellParty(leavePartyRequest{From: p.Ref()})
	}
	p.state.Party, p.partyVersion = Party{Code: code, Members: reply.Members}, reply.Version
	p.scheduleBeat()
	return p.save(ctx)
}

// leaveParty does not save the player's document.
func (p *playerCore) leaveParty(ctx context.Context) error {
	if p.state.Party.Code == "" {
		return nil
	}
	exists, err := p.service.exists(ctx, p.party())
	if err == nil && exists {
		_, err = call[noReply](ctx, p, p.party(), leavePartyRequest{From: p.Ref()})
	}
	if err != nil {
		return err
	}
	p.state.Party = Party{}
	return p.cancelPartySearch(ctx)
}

// askParty calls the party, and returns the players of its reply. A player without a party is the only member.
func (p *playerCore) askParty(ctx context.Context, m message) ([]troupe.Ref, error) {
	alone := []troupe.Ref{p.Ref()}
	if p.state.Party.Code == "" {
		return alone, nil
	}
	reply, err := call[playersReply](ctx, p, p.party(), m)
	if errors.Is(err, ErrNoParty) {
		p.state.Party = Party{}
		return alone, nil
	}
	return reply.Players, err
}

func (p *playerCore) tellParty(m message) {
	if p.state.Party.Code != "" {
		send(p, p.party(), m)
	}
}

func (p *playerCore) beatParty() {
	if p.state.Party.Code != "" {
		p.tellParty(partyBeat{p.partyStatus()})
	}
}

func (p *playerCore) partyStatus() memberStatus {
	s := p.state
	m := memberStatus{From: p.Ref(), Name: p.name(), Present: p.client.Online(), Version: p.partyVersion}
	m.Playing = s.Stored.Pass != 0 || s.Stored.Journey != nil
	if s.Searching {
		m.Queue = s.Stored.Search.Queue
	}
	return m
}

func (p *playerCore) belongsTo(party troupe.Ref) bool {
	return p.state.Party.Code != "" && party == p.party()
}

func (p *playerCore) updateParty(ctx context.Context, m memberList) error {
	if !p.belongsTo(m.From) {
		return nil
	}
	if len(m.Members) == 0 {
		return p.doubtParty(ctx)
	}
	p.state.Party.Members, p.partyVersion = m.Members, m.Version
	return nil
}

// doubtParty handles a party's message that it does not know the player. The player may have joined
// again since, so it asks.
func (p *playerCore) doubtParty(ctx context.Context) error {
	_, err := p.askParty(ctx, checkPartyRequest{From: p.Ref()})
	if err != nil || p.state.Party.Code != "" {
		return err
	}
	return p.cancelPartySearch(ctx)
}

// joinSearch and followCancel get the messages of a party in the same order in all members, so the members agree in the end.
func (p *playerCore) joinSearch(ctx context.Context, m searchNotice) error {
	isRepeated := p.searchesIn(m.Queue) && len(p.state.Stored.Search.Party) == len(m.Players)
	if !p.belongsTo(m.From) || isRepeated {
		return nil
	}
	if !p.state.isFree() {
		p.tellParty(cancelRequest{From: p.Ref()})
		return nil
	}
	return p.search(ctx, m.Queue, m.Players)
}

func (p *playerCore) followCancel(ctx context.Context, m cancelRequest) error {
	if !p.belongsTo(m.From) {
		return nil
	}
	return p.cancelPartySearch(ctx)
}

// cancelPartySearch ends a search with other players, unless it has found a match.
func (p *playerCore) cancelPartySearch(ctx context.Context) error {
	if !p.state.Searching || len(p.state.Stored.Search.Party) == 0 {
		return nil
	}
	err := p.game.seeker().Cancel(ctx)
	if errors.Is(err, matchmaking.ErrMatched) {
		return nil
	}
	return err
}
