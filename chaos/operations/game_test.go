// SPDX-License-Identifier: MIT

//go:build unix

package operations

import (
	"context"
	"log/slog"
	"net/http"
	"os"
	"strconv"
	"testing"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/console"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/observe/prom"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/postgres"
	"github.com/troupe-go/troupe/server"
)

func TestMain(m *testing.M) {
	if !proctest.IsChild() {
		os.Exit(m.Run())
	}
	server.Main(server.Config{
		Name:      "game",
		Kinds:     []troupe.Kind{troupe.Virtual[player]("player")},
		Documents: []*orm.Type{orm.Document[playerData]("player")},
		// Other tests may saturate the machine, and overload is a warning of its own.
		Node:    troupe.Config{Late: -1, Logger: slog.New(slog.NewTextHandler(os.Stderr, nil))},
		Cluster: troupe.ClusterConfig{Ballast: -1, LowDisk: -1},
		Parts: []server.Part{
			postgres.Part(postgres.Options{}), mq.Part(mq.Config{}), console.Part(console.Config{}), prom.Part(prom.Options{}),
			gate.Part(gate.PartConfig{Authenticate: func(_ context.Context, r *http.Request) (gate.Identity, error) {
				id, err := strconv.ParseInt(r.URL.Query().Get("id"), 10, 64)
				return gate.Identity{Player: troupe.ID("player", id)}, err
			}}),
		},
	})
}

type playerData struct {
	Gifts  int64
	Outbox orm.Outbox
}

// player sends a durable message to the next player with each request of its client.
type player struct {
	troupe.Actor
	doc orm.Doc[playerData]
}

func (p *player) OnActivate(ctx context.Context) error { return p.doc.Load(ctx, p) }

type none struct{}

var receive = &troupe.Method[none, none]{
	MethodInfo: troupe.MethodInfo{Name: "Receive", Number: 1, Durable: true},
	Invoke: func(_ context.Context, self any, _, _ *none) error {
		self.(*player).doc.Data.Gifts++
		return nil
	},
}

var give = &troupe.Method[none, none]{
	MethodInfo: troupe.MethodInfo{Name: "Give", Number: 2, Access: troupe.AccessClient},
	Invoke: func(_ context.Context, self any, _, _ *none) error {
		p := self.(*player)
		return troupe.PostDurable(troupe.HandleOf(p, troupe.ID("player", p.ID()+1)), receive, time.Time{}, none{})
	},
}

func (*player) TroupeMethods() []troupe.AnyMethod { return []troupe.AnyMethod{receive, give} }
