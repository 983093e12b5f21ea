// SPDX-License-Identifier: MIT

// Package duelist is the player of package duel.
package duelist

import (
	"context"

	"github.com/troupe-go/troupe/gate/conversations/internal/talk/duel"
	"github.com/troupe-go/troupe/gate/room"
)

//go:generate go run github.com/troupe-go/troupe/cmd/troupe gen -go ../duelbots/bots.go -proto duel.proto . ../duel

// Profile is the document of a player.
//
//troupe:live 11
type Profile struct {
	At   room.State `live:"owner"`
	Debt int32      `live:"owner"`
}

// Duelist takes part in duels.
//
//troupe:kind duelist
type Duelist struct {
	room.Player[Profile, int32, int32]
}

// OnActivate starts the player.
func (p *Duelist) OnActivate(ctx context.Context) error {
	return p.Start(ctx, room.Options[int32, int32]{Name: func() string { return p.Ref().String() }})
}

// Borrow adds to the debt, and then fails if the debt exceeds 10. Clients cannot call it.
//
//troupe:atomic
func (p *Duelist) Borrow(_ context.Context, amount int32) error {
	p.Doc.Data.Debt += amount
	if p.Doc.Data.Debt > 10 {
		return duel.ErrTooExpensive
	}
	return nil
}
