// SPDX-License-Identifier: MIT

// Package world is a game with a bug: who is hit gets healthier.
package world

import (
	"context"

	"github.com/troupe-go/troupe"
)

// Player is an actor.
type Player struct {
	troupe.Actor
	hp, hits int64
}

// Hit is a handler, which contains the bug two functions deep.
func (p *Player) Hit(_ context.Context, n int64) (int64, error) {
	p.hits++
	p.damage(n)
	return p.hp, nil
}

// Hits returns how many messages the player has had.
func (p *Player) Hits(context.Context) (int64, error) { return p.hits, nil }

func (p *Player) damage(n int64) { p.hp += armour(n) } // the bug

func armour(n int64) int64 { return n / 2 }

// Distance has no look at its stack, and is never quiet.
//
//go:noinline
func Distance(a, b int64) int64 {
	if a > b {
		return a - b
	}
	return a - b // another bug
}
