// SPDX-License-Identifier: MIT

// A player's search for a match.

package room

import (
	"context"
	"errors"
	"fmt"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/matchmaking"
)

// Search enters a queue of package matchmaking. If the player is in a party, all its members search
// together. A repetition of the running search returns nil.
//
// Search fails with ErrNotFree, ErrPartyNotReady or ErrPartyTooLarge.
//
//troupe:ignore
func (p *Player[D, T, R]) Search(ctx context.Context, queue string) error {
	return p.core().Search(ctx, queue)
}

func (p *playerCore) Search(ctx context.Context, queue string) error {
	if p.state != nil && p.searchesIn(queue) {
		return p.save(ctx)
	}
	err := p.requireFree()
	if err != nil {
		return err
	}
	if !p.game.hasQueues() {
		err = fmt.Errorf("%w: Search needs matchmaking.Part with a %v in server.Config.Parts", troupe.ErrBadConfig, p.game.configType())
		return p.service.reportConfig(p.Logger(), err)
	}
	maxInQueue, maxInAll := p.game.maxParty(queue)
	members, err := p.askParty(ctx, searchRequest{From: p.Ref(), Queue: queue, MaxParty: maxInQueue})
	if errors.Is(err, ErrPartyTooLarge) && maxInAll == 1 {
		_ = p.service.reportConfig(p.Logger(), errNoPartySearch) // the client gets ErrPartyTooLarge
	}
	if err != nil {
		return err
	}
	return p.search(ctx, queue, members)
}

func (p *playerCore) searchesIn(queue string) bool {
	search := &p.state.Stored.Search
	return p.state.Searching && search.Queue == queue && !search.Canceled
}

func (p *playerCore) search(ctx context.Context, queue string, members []troupe.Ref) error {
	p.endSearch(p.state.Stored.Search.Match) // a free player has no seat in a match
	return p.game.search(ctx, queue, members)
}

// cancelSearch ends the search of the player and of its party.
func (p *playerCore) cancelSearch(ctx context.Context) error {
	together := len(p.state.Stored.Search.Party) > 0
	err := p.game.seeker().Cancel(ctx)
	if err == nil && together {
		p.tellParty(cancelRequest{From: p.Ref()})
	}
	return err
}

// Matchmaking receives the events of package matchmaking.
func (p *Player[D, T, R]) Matchmaking(ctx context.Context, e matchmaking.Event) error {
	return p.typed.ownSeeker.Handle(ctx, e) // before Start, the core has no Seeker
}

// Matchmaking implements matchmaking.Actor.
func (p *playerCore) Matchmaking(ctx context.Context, e matchmaking.Event) error {
	return p.game.seeker().Handle(ctx, e)
}

// acceptsOffers is false while the reservation for an aborted match has not been checked.
func (p *playerCore) acceptsOffers() bool { return p.client.Online() && p.state.Stored.Pass == 0 }

// searchChanged copies the search to the fields that the client sees.
func (p *playerCore) searchChanged() {
	s := p.state
	s.Searching, s.Expired = s.Stored.Search.Waiting() && !s.Playing, s.Stored.Search.Expired
	if s.Searching && s.Stored.Pass == 0 {
		p.setRoom(troupe.Ref{})
	}
	p.beatParty()
}

// endSearch ends the search or the seat of a match, without a save of its own.
func (p *playerCore) endSearch(match string) {
	if !p.game.hasQueues() || match == "" {
		return
	}
	p.deferSave = true
	_ = p.game.seeker().Leave(context.Background(), match) // only its save could fail
	p.deferSave = false
}

// saveSearch is the Save of the Seeker.
func (p *playerCore) saveSearch(ctx context.Context) error {
	if p.deferSave {
		return nil
	}
	return p.save(ctx)
}
