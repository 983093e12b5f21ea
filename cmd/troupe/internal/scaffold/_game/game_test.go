// SPDX-License-Identifier: MIT

package main

import (
	"errors"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/cmd/troupe/internal/scaffold/_game/bots"
	"github.com/troupe-go/troupe/cmd/troupe/internal/scaffold/_game/game"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/gatetest"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

// TestGeneratedCode fails if "go generate ./..." has not run since a change of a handler, a directive or a stored struct.
func TestGeneratedCode(t *testing.T) { troupetest.CheckGenerated(t) }

// TestHire plays on a cluster with real clients. Time is virtual, so sleeping takes no real time.
func TestHire(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cluster := gatetest.Start(t, troupetest.Config{
			Server: func(int) server.Config { return assembly() },
			Disk:   true, // for RestartAll
		})
		phone := newDevice(cluster)
		ann, bob := connect(t, cluster, phone), connect(t, cluster, newDevice(cluster))

		var refused *client.StatusError
		if err := ann.Hire(t.Context()); !errors.As(err, &refused) || refused.User != game.ErrNotEnoughGold.Code {
			t.Fatalf("hiring without gold: got %v, want %v", err, game.ErrNotEnoughGold)
		}
		for range 10 {
			if err := ann.Dig(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
		if err := ann.Hire(t.Context()); err != nil {
			t.Fatal(err)
		}

		time.Sleep(time.Minute)
		if got := ann.sees(); got.Miners != 1 || got.Gold < 59 || got.Gold > 61 {
			t.Errorf("after a minute: ann sees %+v, want 1 miner and about 60 gold", got)
		}
		if got := bob.sees(); got.Gold != 0 || got.Miners != 0 || got.Price != 10 {
			t.Errorf("bob sees %+v, want no gold, no miner and a price of 10", got)
		}

		cluster.RestartAll() // the clients reconnect, and the players are loaded from the database
		time.Sleep(time.Minute)
		if got := ann.sees(); got.Miners != 1 || got.Gold < 70 {
			t.Errorf("after a restart: ann sees %+v, want 1 miner and more gold", got)
		}

		laptop, login := newDevice(cluster), client.AccountRequest{Name: "Ann", Password: "correct horse"}
		if err := errors.Join(phone.Do(t.Context(), "register", login, nil), laptop.Do(t.Context(), "signin", login, nil)); err != nil {
			t.Fatal(err)
		}
		ann = connect(t, cluster, laptop)
		time.Sleep(time.Second)
		if got := ann.sees(); got.Miners != 1 {
			t.Errorf("on another device: ann sees %+v, want 1 miner", got)
		}
	})
}

// bot is a client that mirrors its player's state, as the page does.
type bot struct {
	bots.PlayerClient
	mu     sync.Mutex
	mirror live.Mirror[bots.PlayerDataState]
}

func newDevice(cluster *gatetest.Cluster) *client.Account {
	return &client.Account{HTTP: cluster.HTTPClient()}
}

// connect logs a device in. A new device gets a guest account.
func connect(t *testing.T, cluster *gatetest.Cluster, device *client.Account) *bot {
	t.Helper()
	b := &bot{}
	b.PlayerClient = bots.NewPlayerClient(cluster.Dial(troupe.Ref{}, client.Config{
		Login: device.Login,
		OnPush: func(push client.Push) {
			b.mu.Lock()
			defer b.mu.Unlock()
			if _, err := b.mirror.Take(push.Event, push.Data); err != nil {
				t.Error(err)
			}
		},
	}))
	return b
}

// sees returns the state that the client has received.
func (b *bot) sees() bots.PlayerDataState {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.mirror.State
}
