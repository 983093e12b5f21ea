// SPDX-License-Identifier: MIT

package server_test

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"time"

	"github.com/troupe-go/troupe"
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

func (m *Miner) Dig(context.Context) (int64, error) {
	m.doc.Data.Gold += 10
	return m.doc.Data.Gold, nil
}

// miningGame returns the server. A Config serves one node, once.
func miningGame() server.Config {
	return server.Config{
		Name:      "mine",
		Kinds:     []troupe.Kind{troupe.Virtual[Miner]("miner")},
		Documents: []*orm.Type{orm.Document[MinerData]("miner")},
	}
}

// Main is the whole main function of a game. It runs until the process receives a signal.
func ExampleMain() {
	server.Main(miningGame())
}

// Config.Middleware wraps the routes for players, including the login and the gateway.
func ExampleConfig_middleware() {
	cfg := miningGame()
	cfg.Middleware = middleware
	server.Main(cfg)
}

// middleware limits the time of each request, and logs it.
func middleware(next http.Handler) http.Handler {
	limited := http.TimeoutHandler(next, 30*time.Second, "timeout")
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/gate" { // http.TimeoutHandler does not support WebSockets
			next.ServeHTTP(w, r)
			return
		}
		begun := time.Now()
		limited.ServeHTTP(w, r)
		slog.Info("request", "path", r.URL.Path, "client", r.RemoteAddr, "took", time.Since(begun))
	})
}

// The server runs twice on one data directory. Stop saves the actors, so the gold survives.
func Example() {
	ctx := context.Background()
	dir, err := os.MkdirTemp("", "example")
	panicOn(err)
	defer os.RemoveAll(dir)

	for range 2 {
		cfg := miningGame()
		cfg.DataDir = dir
		cfg.HTTP, cfg.AdminHTTP = "off", "off"
		s, err := server.New(ctx, cfg)
		panicOn(err)
		panicOn(s.Start(ctx))

		var gold int64
		panicOn(s.Node().Call(ctx, troupe.ID("miner", 42), "Dig", &gold))
		fmt.Println("gold:", gold)
		panicOn(s.Stop(ctx))
	}
	// Output:
	// gold: 10
	// gold: 20
}

func panicOn(err error) {
	if err != nil {
		panic(err)
	}
}
