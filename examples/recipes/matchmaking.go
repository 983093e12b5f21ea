// SPDX-License-Identifier: MIT

package recipes

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

// Search starts the search for an opponent.
//
//troupe:client
func (p *Player) Search(ctx context.Context) error {
	d := &p.doc.Data
	if !d.Searching {
		if err := MatchmakerOf(p).DurableJoin(Ticket{p.ID(), d.Score, time.Now()}); err != nil {
			return err
		}
		d.Searching, d.Match = true, 0
	}
	return p.doc.Save(ctx)
}

// CancelSearch asks the matchmaker to end the search. A match may still come first.
//
//troupe:client
func (p *Player) CancelSearch(ctx context.Context) error {
	if err := MatchmakerOf(p).DurableLeave(p.ID()); err != nil {
		return err
	}
	return p.doc.Save(ctx)
}

// SearchEnded is sent exactly once for each search. The match is 0 if the search was canceled.
//
//troupe:durable
func (p *Player) SearchEnded(_ context.Context, match int64) error {
	p.doc.Data.Searching, p.doc.Data.Match = false, match
	return nil
}

// Ticket is a waiting player.
type Ticket struct {
	Player, Rating int64
	Since          time.Time
}

// MatchmakerData is the persistent state of the matchmaker.
type MatchmakerData struct {
	Waiting   []Ticket
	LastMatch int64
	Outbox    orm.Outbox
}

// Matchmaker is a singleton that pairs waiting players.
type Matchmaker struct {
	troupe.Actor
	doc orm.Doc[MatchmakerData]
}

// OnActivate loads the tickets and starts pairing.
func (m *Matchmaker) OnActivate(ctx context.Context) error {
	if err := m.doc.Load(ctx, m); err != nil {
		return err
	}
	_, err := m.Every(time.Second, m.pair)
	return err
}

// Join adds a ticket.
//
//troupe:durable
func (m *Matchmaker) Join(_ context.Context, t Ticket) error {
	m.doc.Data.Waiting = append(m.doc.Data.Waiting, t)
	return nil
}

// Leave removes the player's ticket, unless the player already has a match.
//
//troupe:durable
func (m *Matchmaker) Leave(_ context.Context, player int64) error {
	d := &m.doc.Data
	i := slices.IndexFunc(d.Waiting, func(t Ticket) bool { return t.Player == player })
	if i < 0 {
		return nil
	}
	if err := PlayerOf(m, player).DurableSearchEnded(0); err != nil {
		return err
	}
	d.Waiting = slices.Delete(d.Waiting, i, i+1)
	return nil
}

// pair matches neighbors by rating. The allowed difference is 100, plus 10 per second of waiting.
func (m *Matchmaker) pair(context.Context) {
	d := &m.doc.Data
	slices.SortStableFunc(d.Waiting, func(a, b Ticket) int { return cmp.Compare(a.Rating, b.Rating) })
	for i := 0; i+1 < len(d.Waiting); {
		a, b := d.Waiting[i], d.Waiting[i+1]
		waited := max(time.Since(a.Since), time.Since(b.Since))
		if b.Rating-a.Rating > 100+10*int64(waited.Seconds()) {
			i++
			continue
		}
		if err := MatchOf(m, d.LastMatch+1).DurableBegin(a.Player, b.Player); err != nil {
			m.Logger().Warn("matchmaker: pairing postponed", "err", err) // the outbox is full
			return
		}
		d.LastMatch++
		d.Waiting = slices.Delete(d.Waiting, i, i+2)
	}
}

// MatchData is the persistent state of a match.
type MatchData struct {
	Players [2]int64
	Outbox  orm.Outbox
}

// Match is one game between two players.
type Match struct {
	troupe.Actor
	doc orm.Doc[MatchData]
}

// OnActivate loads the match.
func (m *Match) OnActivate(ctx context.Context) error { return m.doc.Load(ctx, m) }

// Begin notifies both players. If the second send fails, the first is rolled back.
//
//troupe:durable
func (m *Match) Begin(_ context.Context, a, b int64) error {
	for _, player := range []int64{a, b} {
		if err := PlayerOf(m, player).DurableSearchEnded(m.ID()); err != nil {
			return err
		}
	}
	m.doc.Data.Players = [2]int64{a, b}
	return nil
}
