// SPDX-License-Identifier: MIT

// Command studio is a game server that keeps its own protocol, .proto file and packages. docs/start/existing-server.md explains it.
//
//	go run . -bots 20
package main

import (
	"cmp"
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"flag"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/console"
	"github.com/troupe-go/troupe/examples/studio/bag"
	"github.com/troupe-go/troupe/examples/studio/bots"
	"github.com/troupe-go/troupe/examples/studio/dice"
	"github.com/troupe-go/troupe/examples/studio/gateway"
	"github.com/troupe-go/troupe/examples/studio/guild"
	"github.com/troupe-go/troupe/examples/studio/player"
	"github.com/troupe-go/troupe/examples/studio/protocol"
	"github.com/troupe-go/troupe/examples/studio/social"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/mysql"
	"github.com/troupe-go/troupe/server"
)

//go:generate go run github.com/troupe-go/troupe/cmd/troupe gen ./...

// settings are the studio's own configuration.
type settings struct {
	key   protocol.Key
	oldDB string
	bots  int
}

func main() {
	own := &settings{key: protocol.Key(cmp.Or(os.Getenv("TICKET_KEY"), rand.Text()))}
	flag.StringVar(&own.oldDB, "old-db", "", "`DSN` of the MySQL database from which players move into documents")
	flag.IntVar(&own.bots, "bots", 0, "let this `number` of bots play for 10 s, and print their audit")
	cfg := assembly(own)
	cfg.Dev = true // remove this line from a real game, and run that with troupe dev
	server.Main(cfg)
}

// assembly returns the server. Its parts read own after the flags are parsed.
func assembly(own *settings) server.Config {
	return server.Config{
		Name: "studio", HTTP: server.Off, AdminHTTP: "127.0.0.1:8180",
		Kinds:     []troupe.Kind{troupe.Virtual[player.Player]("player"), guild.Kind(), troupe.Virtual[dice.Table]("table")},
		Documents: []*orm.Type{player.Document, bag.Document, social.Document, guild.Document, dice.Document},
		Parts: []server.Part{
			gate.Part(gate.PartConfig{Clients: "127.0.0.1:8700", Dialog: gateway.Dialog(own.key)}),
			room.Part(room.Config{PublicRooms: true}),
			{Name: "bots", Needs: []string{"gate"}, Start: own.startBots},
			{Name: "old-db", Setup: own.openOldDB},
			mq.Part(mq.Config{}),
			mysql.Part(mysql.Options{}),
			console.Part(console.Config{}),
		},
	}
}

func (own *settings) openOldDB(ctx context.Context, s *server.Server) error {
	if own.oldDB == "" {
		return nil
	}
	db, err := sql.Open("mysql", own.oldDB)
	if err != nil {
		return err
	}
	db.SetMaxOpenConns(8)
	s.OnStop(func(context.Context) error { return db.Close() })
	troupe.Provide(s.Node(), db)
	return db.PingContext(ctx)
}

func (own *settings) startBots(_ context.Context, s *server.Server) error {
	if own.bots <= 0 {
		return nil
	}
	addresses := s.Addresses()
	listener := slices.IndexFunc(addresses, func(a server.Address) bool { return a.Label == "Clients" })
	if listener < 0 {
		return errors.New("-bots needs the listener of -clients")
	}
	s.Go(func(ctx context.Context) error {
		report, err := bots.Run(ctx, bots.Config{Dial: bots.TCP(addresses[listener].Value), Key: own.key, Count: own.bots}, time.After(10*time.Second))
		if ctx.Err() != nil {
			return nil
		}
		if err == nil {
			fmt.Println(report)
		}
		return err
	})
	return nil
}
