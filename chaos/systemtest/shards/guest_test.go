// SPDX-License-Identifier: MIT

package shards

import (
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/chaos/internal/roomgame/bots"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/gate/room"
)

// A guest is an account with its client.
type guest struct {
	game    *game
	ref     troupe.Ref
	account *client.Account
	session *client.Client

	mu     sync.Mutex
	player live.Mirror[bots.PlayerDataState]
	arena  live.Mirror[bots.ArenaDataState]
}

func (g *game) guests(count int) (all []*guest) {
	for range count {
		all = append(all, &guest{game: g, account: &client.Account{URL: g.URL()}})
	}
	return all
}

func (g *guest) String() string { return g.ref.String() }

func (g *guest) signUp() error {
	var reply client.AccountReply
	if err := g.account.Do(g.game.t.Context(), "guest", client.AccountRequest{}, &reply); err != nil {
		return err
	}
	g.ref = troupe.ID("player", reply.Account.Characters[0].Player)
	return nil
}

// register gives the account a name.
func (g *guest) register() error {
	request := client.AccountRequest{Name: fmt.Sprint("knight", g.ref.ID), Password: "a long and unusual password"}
	return g.account.Do(g.game.t.Context(), "register", request, new(client.AccountReply))
}

// login returns when the client shows its player.
func (g *guest) login() error {
	g.mu.Lock()
	g.player = live.Mirror[bots.PlayerDataState]{}
	g.mu.Unlock()
	session, err := client.Dial(g.game.t.Context(), client.Config{Login: g.account.Login, CallTimeout: patience, OnPush: g.onPush})
	if err != nil {
		return err
	}
	g.session = session
	g.game.t.Cleanup(func() { _ = session.Close() }) // logout may have closed it
	g.game.await("the player's state", func() bool { return g.state().Level > 0 })
	return nil
}

// logout also removes the player from memory.
func (g *guest) logout() error {
	if err := g.session.Close(); err != nil {
		return err
	}
	return g.game.passivate(g.ref)
}

func (g *guest) onPush(push client.Push) {
	g.mu.Lock()
	defer g.mu.Unlock()
	_, playerErr := g.player.Take(push.Event, push.Data)
	_, arenaErr := g.arena.Take(push.Event, push.Data)
	if err := errors.Join(playerErr, arenaErr); err != nil {
		g.game.t.Error(err)
	}
}

func (g *guest) state() bots.PlayerDataState {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.player.State
}

func (g *guest) search() error {
	return bots.NewPlayerClient(g.session).Play(g.game.t.Context(), "ranked")
}

// join returns when the player has a seat.
func (g *guest) join() error {
	if err := g.search(); err != nil {
		return err
	}
	g.game.await("a seat", func() bool { return g.state().At.Playing })
	return nil
}

// visit returns when the player has a seat in a public lounge.
func (g *guest) visit(mode string) error {
	if err := bots.NewPlayerClient(g.session).Visit(g.game.t.Context(), mode); err != nil {
		return err
	}
	g.game.await("a seat", func() bool { return g.state().At.Playing })
	return nil
}

func (g *guest) host() error { return bots.NewPlayerClient(g.session).Host(g.game.t.Context()) }

func (g *guest) room() troupe.Ref {
	at := g.state().At
	return troupe.Name(at.Kind, at.Room)
}

// sees reports whether the client shows a seat of its room with a status.
func (g *guest) sees(seat int32, status room.Status) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	seats := g.arena.State.Room.Members
	return int(seat) < len(seats) && room.Status(seats[seat].Status) == status
}

// hostsOf returns the first player of each room.
func hostsOf(all []*guest) []*guest {
	return slices.DeleteFunc(slices.Clone(all), func(g *guest) bool { return g.state().At.Seat != 0 })
}

func (g *guest) kickoff() error { return bots.NewArenaClient(g.session).Kickoff(g.game.t.Context()) }

func (g *guest) turn() int32 {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.arena.State.Turn
}

func (g *guest) awaitTwoTurns() error {
	first := g.turn()
	g.game.await("two turns", func() bool { return g.turn() >= first+2 })
	return nil
}

func (g *guest) quit() error { return bots.NewArenaClient(g.session).Quit(g.game.t.Context()) }

func (g *guest) awaitPrize() error {
	g.game.await("the prize", func() bool { return g.state().Gold == 1 })
	return nil
}
