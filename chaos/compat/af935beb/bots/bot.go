// SPDX-License-Identifier: MIT

// Package bots also has a Bot that plays the arena, for the tests and for cmd/bots.
package bots

import (
	"errors"
	"math"
	"slices"
	"sync"

	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/live"
)

// Bot mirrors what the page shows, for the tests and cmd/bots. Its methods are safe for concurrent use.
type Bot struct {
	mu      sync.Mutex
	player  live.Mirror[PlayerDataState]
	arena   live.Mirror[ArenaDataState]
	runners live.SpaceMirror[RunnerState]
}

// Take applies a push of the bot's session.
func (b *Bot) Take(push client.Push) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	_, playerErr := b.player.Take(push.Event, push.Data)
	_, arenaErr := b.arena.Take(push.Event, push.Data)
	_, runnersErr := b.runners.Take(push.Event, push.Data)
	return errors.Join(playerErr, arenaErr, runnersErr)
}

// Player returns a copy of the player's state.
func (b *Bot) Player() PlayerDataState {
	b.mu.Lock()
	defer b.mu.Unlock()
	state := b.player.State
	state.At.Party.Members = slices.Clone(state.At.Party.Members)
	return state
}

// Arena returns a copy of the state of the match.
func (b *Bot) Arena() ArenaDataState {
	b.mu.Lock()
	defer b.mu.Unlock()
	state := b.arena.State
	state.Room.Members, state.Scores = slices.Clone(state.Room.Members), slices.Clone(state.Scores)
	return state
}

// Pos returns the position of the bot's runner, or zeros without a runner.
func (b *Bot) Pos() [2]float32 {
	b.mu.Lock()
	defer b.mu.Unlock()
	for runner := range b.runners.All() {
		if runner.State.Seat == b.player.State.At.Seat {
			return runner.State.Pos
		}
	}
	return [2]float32{}
}

// Aim returns the direction from the bot's runner to the nearest coin.
func (b *Bot) Aim() (x, y float32) {
	pos, nearest := b.Pos(), math.Inf(1)
	for _, coin := range b.Arena().Coins {
		dx, dy := coin.X-pos[0], coin.Y-pos[1]
		if distance := math.Hypot(float64(dx), float64(dy)); distance < nearest {
			nearest, x, y = distance, dx, dy
		}
	}
	return x, y
}
