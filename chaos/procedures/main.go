// SPDX-License-Identifier: MIT

// Command procedures is the game on which the tests of this package run the procedures of the
// manual, as the guides print them. It has no code for any of them.
package main

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/chaos/letters"
	"github.com/troupe-go/troupe/console"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/mysql"
	"github.com/troupe-go/troupe/orm/postgres"
	"github.com/troupe-go/troupe/orm/sqlite"
	"github.com/troupe-go/troupe/server"
)

//go:generate go run github.com/troupe-go/troupe/cmd/troupe gen -go bots/bots.go

func main() {
	server.Main(server.Config{
		Name:      "mygame",
		Kinds:     append(letters.Kinds(time.Minute), troupe.Virtual[Player]("player")),
		Documents: append(letters.Documents(), orm.Document[playerData]("player")),
		Cluster:   troupe.ClusterConfig{Ballast: -1, LowDisk: -1},
		Parts: append([]server.Part{
			gate.Part(gate.PartConfig{Authenticate: func(_ context.Context, r *http.Request) (gate.Identity, error) {
				return gate.Identity{Player: troupe.Name("player", r.URL.Query().Get("player"))}, nil
			}}),
			postgres.Part(postgres.Options{}),
			mysql.Part(mysql.Options{}),
			sqlite.Part(sqlite.Options{}),
			mq.Part(mq.Config{Tries: 1}),
			console.Part(console.Config{}),
			server.Route("POST /pay/{order}", http.HandlerFunc(servePay)),
			server.Route("GET /books", http.HandlerFunc(serveBooks)),
		}, clockParts()...),
	})
}

type playerData struct {
	Gold   int64 `orm:"index"`
	Echoed int64
	Outbox orm.Outbox
}

// Player earns gold.
type Player struct {
	troupe.Actor
	doc orm.Doc[playerData]
}

// OnActivate loads the player.
func (p *Player) OnActivate(ctx context.Context) error { return p.doc.Load(ctx, p) }

// Earn adds 1 gold, and returns the total after it is saved.
//
//troupe:client
func (p *Player) Earn(ctx context.Context) (int64, error) {
	p.doc.Data.Gold++
	return p.doc.Data.Gold, p.doc.Save(ctx)
}

// Ping sends number through the queue to Echo, and returns the last number that has arrived.
//
//troupe:client
func (p *Player) Ping(_ context.Context, number int64) (int64, error) {
	return p.doc.Data.Echoed, PlayerAt(p, p.Ref()).DurableEcho(number)
}

// Echo receives the number of Ping. A negative number becomes a dead letter.
//
//troupe:durable
func (p *Player) Echo(_ context.Context, number int64) error {
	if number < 0 {
		return errors.New("negative number")
	}
	p.doc.Data.Echoed = number
	return nil
}

// Remind replaces the player's reminder, and reports whether the previous one was still waiting.
//
//troupe:client
func (p *Player) Remind(ctx context.Context, at time.Time) (bool, error) {
	self := PlayerAt(p, p.Ref())
	waiting := self.WithdrawEcho(0) > 0
	return waiting, errors.Join(self.At(at).DurableEcho(0), p.doc.Save(ctx))
}

// Erase deletes the player of an erased account.
func (p *Player) Erase(ctx context.Context) error { return p.doc.Delete(ctx) }
