// SPDX-License-Identifier: MIT

//go:build linux

package hosts

import (
	"context"
	"encoding/json"
	"log/slog"
	"net/http"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/postgres"
	"github.com/troupe-go/troupe/server"
)

// state is the document of a player, and the response of the route /play.
type state struct {
	// Played counts the requests, and Rewarded the durable messages that they have caused.
	Played, Rewarded int
	Node             string
	// Padding makes a save larger than one packet.
	Padding string
	Outbox  orm.Outbox
}

type player struct {
	troupe.Actor
	doc orm.Doc[state]
}

func (p *player) OnActivate(ctx context.Context) error { return p.doc.Load(ctx, p) }

func (p *player) play(ctx context.Context) (state, error) {
	data := &p.doc.Data
	data.Played++
	data.Node, data.Padding = p.Node().Name(), strings.Repeat("x", 3000)
	if err := troupe.PostDurable(troupe.HandleOf(p, p.Ref()), reward, time.Time{}, struct{}{}); err != nil {
		return state{}, err
	}
	return state{Played: data.Played, Rewarded: data.Rewarded, Node: data.Node}, p.doc.Save(ctx)
}

type result struct {
	JSON []byte `troupe:"1"`
}

var play = &troupe.Method[struct{}, result]{
	MethodInfo: troupe.MethodInfo{Name: "Play", Number: 1},
	Invoke: func(ctx context.Context, self any, _ *struct{}, r *result) error {
		s, err := self.(*player).play(ctx)
		if err == nil {
			r.JSON, err = json.Marshal(s)
		}
		return err
	},
}

var reward = &troupe.Method[struct{}, struct{}]{
	MethodInfo: troupe.MethodInfo{Name: "Reward", Number: 2, Durable: true},
	Invoke: func(_ context.Context, self any, _, _ *struct{}) error {
		self.(*player).doc.Data.Rewarded++
		return nil
	},
}

func (*player) TroupeMethods() []troupe.AnyMethod { return []troupe.AnyMethod{play, reward} }

func servePlay(w http.ResponseWriter, r *http.Request) {
	id, err := strconv.ParseInt(r.URL.Query().Get("id"), 10, 64)
	var played result
	if err == nil {
		played, err = troupe.Invoke(r.Context(), troupe.HandleOf(server.FromContext(r.Context()).Node(), troupe.ID("player", id)), play, struct{}{})
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	_, _ = w.Write(played.JSON) // the test has given up
}

// serveQuery reads all players on this node, so the database's response has several packets.
func serveQuery(w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(r.Context()), 15*time.Second)
	defer cancel()
	if _, err := orm.Find[state](ctx, server.FromContext(ctx).DB()); err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
	}
}

// runGame is the program of a node.
func runGame() {
	routes := server.Part{Name: "routes", Setup: func(_ context.Context, s *server.Server) error {
		s.Handle("POST /play", http.HandlerFunc(servePlay))
		s.Handle("POST /query", http.HandlerFunc(serveQuery))
		return nil
	}}
	server.Main(server.Config{
		Name:      clusterName,
		Kinds:     []troupe.Kind{troupe.Virtual[player]("player")},
		Documents: []*orm.Type{orm.Document[state]("player")},
		Parts:     []server.Part{postgres.Part(postgres.Options{}), mq.Part(mq.Config{}), routes},
		// Other tests may saturate the machine, and overload is a warning of its own.
		Node:    troupe.Config{Late: -1, Logger: slog.New(slog.NewTextHandler(os.Stderr, nil))},
		Cluster: troupe.ClusterConfig{Ballast: -1, LowDisk: -1},
	})
}
