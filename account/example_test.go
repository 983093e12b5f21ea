// SPDX-License-Identifier: MIT

package account_test

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

// MinerData is the persistent state of a miner.
type MinerData struct{ Gold int64 }

// Miner is a player's actor.
type Miner struct {
	troupe.Actor
	doc orm.Doc[MinerData]
}

func (m *Miner) OnActivate(ctx context.Context) error { return m.doc.Load(ctx, m) }

// Erase is called when the player's account is deleted.
func (m *Miner) Erase(ctx context.Context) error { return m.doc.Delete(ctx) }

// A guest registers on a phone, and then signs in on a tablet.
func Example() {
	ctx := context.Background()
	s, stop := startExample(ctx, server.Config{
		Kinds:     []troupe.Kind{troupe.Virtual[Miner]("player")},
		Documents: []*orm.Type{orm.Document[MinerData]("player")},
		Parts: []server.Part{
			gate.Part(gate.PartConfig{}),
			account.Part(account.Config{}),
		},
	})
	defer stop()

	phone := &client.Account{URL: s.URL()}
	_, err := phone.Login(ctx) // creates a guest; a game passes phone.Login to client.Dial
	panicOn(err)
	credentials := client.AccountRequest{Name: "ann", Password: "seven lanterns below"}
	panicOn(phone.Do(ctx, "register", credentials, nil))

	tablet := &client.Account{URL: s.URL()}
	err = tablet.Do(ctx, "signin", client.AccountRequest{Name: "ann", Password: "a wrong guess"}, nil)
	if refusal, ok := errors.AsType[*client.AccountError](err); ok {
		fmt.Println("refused:", refusal.Code)
	}
	panicOn(tablet.Do(ctx, "signin", credentials, nil))

	accounts, _ := troupe.Service[*account.Accounts](s.Node())
	ann, err := accounts.ByName(ctx, "ann")
	panicOn(err)
	fmt.Println(ann.Name, "has", len(ann.Devices), "devices")
	// Output:
	// refused: wrong
	// ann has 2 devices
}

// startExample starts a server in a temporary directory. A game calls server.Main instead.
func startExample(ctx context.Context, cfg server.Config) (s *server.Server, stop func()) {
	dir, err := os.MkdirTemp("", "example")
	panicOn(err)
	cfg.DataDir = dir
	cfg.HTTP, cfg.AdminHTTP = "127.0.0.1:0", "off"
	s, err = server.New(ctx, cfg)
	panicOn(err)
	panicOn(s.Start(ctx))
	return s, func() { panicOn(errors.Join(s.Stop(ctx), os.RemoveAll(dir))) }
}

func panicOn(err error) {
	if err != nil {
		panic(err)
	}
}
