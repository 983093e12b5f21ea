// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"flag"
	"fmt"
	"io"
	"net/http"
	"net/http/pprof"
	"os"
	"runtime"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/console"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/internal/proctest/testbed"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/postgres"
	"github.com/troupe-go/troupe/server"
)

//go:generate go run github.com/troupe-go/troupe/cmd/troupe gen -go bots/game.go

// These differ from the defaults, so that a node is idle soon after its last player has left, and so
// that waiting workers do not hide leaked goroutines.
const (
	idleAfter = 8 * time.Second // longer than gate.Timeouts.Announce
	resumeFor = 5 * time.Second
	maxParked = 8
)

// runNode is the main function of a node. It takes the flags of package server, -ttl and -break.
func runNode() {
	runtime.MemProfileRate = 32 << 10
	broken := flag.Bool("break", false, "leak resources and skip saves")
	cfg := assembly()
	cfg.Node.Late = -1 // all nodes share the CPUs of one machine, so admission control would refuse most logins
	cfg.Parts = append(cfg.Parts,
		postgres.Part(postgres.Options{}),
		server.Route("GET /usage", http.HandlerFunc(testbed.ServeUsage)),
		server.Route("GET /debug/pprof/", http.HandlerFunc(pprof.Index)),
		server.Route("GET /ready", http.HandlerFunc(serveReady)),
		server.Route("GET /players", http.HandlerFunc(servePlayers)),
		server.Part{Name: "defects", Setup: func(_ context.Context, s *server.Server) error {
			troupe.Provide(s.Node(), defects(*broken))
			return nil
		}})
	flag.DurationVar(&cfg.Cluster.TTL, "ttl", 0, "node lease")
	cfg.RegisterFlags(flag.CommandLine)
	flag.Parse()
	server.Main(cfg)
}

// assembly returns the game without the parts that only real processes need.
func assembly() server.Config {
	return server.Config{
		Name:      clusterName,
		Kinds:     []troupe.Kind{troupe.Virtual[Player]("player", troupe.IdleAfter(idleAfter))},
		Documents: documents(),
		Node:      troupe.Config{MaxParked: maxParked},
		Parts: []server.Part{
			gate.Part(gate.PartConfig{Authenticate: login, Gate: gate.Config{Timeouts: gate.Timeouts{Resume: resumeFor}}}),
			console.Part(console.Config{}),
		},
	}
}

func documents() []*orm.Type { return []*orm.Type{orm.Document[PlayerData]("player")} }

// login is a guest login, like that of the starter game. The request's body is the player's secret.
func login(_ context.Context, r *http.Request) (gate.Identity, error) {
	secret, err := io.ReadAll(r.Body)
	hash := sha256.Sum256(secret)
	return gate.Identity{Player: troupe.Name("player", hex.EncodeToString(hash[:12]))}, err
}

// serveReady offers the readiness probe on the address for players, because the admin address is loopback.
func serveReady(w http.ResponseWriter, r *http.Request) {
	server.FromContext(r.Context()).AdminHandler().ServeHTTP(w, r)
}

// servePlayers responds with the number of active players on this node.
func servePlayers(w http.ResponseWriter, r *http.Request) {
	fmt.Fprint(w, server.FromContext(r.Context()).Node().Active("player"))
}

// PlayerData is a player's document.
//
//troupe:live 1
type PlayerData struct {
	Gold     int64 `live:"owner"`
	Receipts []int64
}

// Player is the actor of one player.
type Player struct {
	troupe.Actor
	doc    orm.Doc[PlayerData]
	client gate.Presence
	view   live.View
}

// OnActivate loads the document and shows it to the player's client.
func (p *Player) OnActivate(ctx context.Context) error {
	if err := p.doc.Load(ctx, p); err != nil {
		return err
	}
	return p.view.Show(p, &p.doc, live.Owner(&p.client))
}

// Session receives the events of the gateway.
func (p *Player) Session(_ context.Context, e gate.SessionEvent) error { return p.client.Handle(p, e) }

// Buy stores a receipt before it replies.
//
//troupe:client
func (p *Player) Buy(ctx context.Context, receipt int64) error {
	if broken, _ := troupe.Service[defects](p); broken {
		if err := leak(); err != nil || receipt%100 == 0 {
			return err
		}
	}
	p.doc.Data.Gold--
	p.doc.Data.Receipts = append(p.doc.Data.Receipts, receipt)
	return p.doc.Save(ctx)
}

// defects is the value of -break, which shows that each check can fail.
type defects bool

// leak starts a goroutine that holds a file and memory forever.
func leak() error {
	file, err := os.Open(os.DevNull)
	go func() {
		memory := make([]byte, 128<<10)
		time.Sleep(24 * time.Hour)
		runtime.KeepAlive([]any{file, memory})
	}()
	return err
}
