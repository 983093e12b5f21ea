// SPDX-License-Identifier: MIT

// Package bots has the generated client, and a Bot that mirrors its state.
package bots

import (
	"errors"
	"slices"
	"sync"

	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/live"
)

// Bot mirrors the state that a client receives. Its methods are safe for concurrent use.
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
