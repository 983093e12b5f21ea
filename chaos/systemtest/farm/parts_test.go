// SPDX-License-Identifier: MIT

//go:build linux && amd64 && cgo

package main

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"net/http"
	"slices"
	"testing"
	"testing/fstest"
	"time"

	"go.opentelemetry.io/otel/trace/noop"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/flow"
	"github.com/troupe-go/troupe/flow/editor"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/hotfix"
	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/leaderboard"
	"github.com/troupe-go/troupe/matchmaking"
	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/observe/otel"
	"github.com/troupe-go/troupe/observe/prom"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/mongo"
	"github.com/troupe-go/troupe/orm/mysql"
	"github.com/troupe-go/troupe/orm/postgres"
	"github.com/troupe-go/troupe/orm/sqlite"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/table"
)

// TestMain makes the test binary the game's program too.
func TestMain(m *testing.M) {
	if !proctest.IsChild() {
		m.Run()
		return
	}
	server.Main(withEveryPart())
}

type (
	CropID int32
	Crop   struct {
		ID    CropID `table:"key"`
		Name  string
		Price int64
	}
	Tables struct{ Crops table.Of[CropID, Crop] }
)

func cropTable(price int) []byte { return fmt.Appendf(nil, "ID,Name,Price\n1,wheat,%d\n", price) }

func sweepChart(ribbons int) string {
	return fmt.Sprintf(`{"chart": "sweep", "self": "Exhibitor", "root": {"id": "root", "steps": [
		{"id": "pay", "do": "award", "with": {"ribbons": %d}}, {"id": "rest", "wait": "2d"}]}}`, ribbons)
}

func withEveryPart() server.Config {
	cfg := assembly()
	cfg.Node.CallTimeout = patience
	cfg.Admin.Dev = true // the editor's request to hold a run has no reason
	cfg.Kinds = append(cfg.Kinds,
		troupe.Virtual[Exhibitor]("exhibitor", troupe.PlaceBy(troupe.PlaceLocal)), troupe.Virtual[Contest]("contest"),
		troupe.Stub[Scale]("scale", troupe.Shards(1), troupe.Disabled()))
	cfg.Documents = append(cfg.Documents, orm.Document[Stall]("stall"), orm.Document[Ring]("ring", orm.ShortLived()))
	cfg.Parts[slices.IndexFunc(cfg.Parts, func(p server.Part) bool { return p.Name == "gate" })] = gate.Part(gate.PartConfig{Dialog: attachBob})
	pairs := matchmaking.ByRating[Ticket](nil, matchmaking.RatingRule{Size: 2})
	cfg.Parts = append(cfg.Parts,
		postgres.Part(postgres.Options{}), mysql.Part(mysql.Options{}), sqlite.Part(sqlite.Options{}), mongo.Part(mongo.Options{}),
		account.MailPart(),
		mq.Part(mq.Config{Tries: 1}),
		room.Part(room.Config{MaxParty: 2}),
		matchmaking.Part(matchmaking.Config[Ticket]{Rule: pairs, Begin: room.Begin[Ticket]("contest")}),
		leaderboard.Part(leaderboard.Config{
			Boards:   map[leaderboard.Board]leaderboard.Rules{"harvest": {Reward: reward, Winners: 1}},
			Families: map[leaderboard.Family]leaderboard.Rules{"crop": {}},
		}),
		flow.Part(flow.Config{Palettes: []flow.Palette{ChartPalette()}, Files: fstest.MapFS{"sweep.json": {Data: []byte(sweepChart(1))}}}),
		editor.Part(),
		table.Part[Tables](fstest.MapFS{"Crops.csv": {Data: cropTable(10)}}),
		hotfix.Part(hotfix.Config{}),
		prom.Part(prom.Options{}),
		otel.Part(noop.NewTracerProvider(), otel.Options{}),
		server.Route("GET /exhibitors/{name}", http.HandlerFunc(serveToken)),
		server.Part{Name: "fair", After: []string{"queue"}, Setup: setUpFair},
	)
	return cfg
}

func reward(from troupe.Caller, _ leaderboard.Season, winner leaderboard.Entry) troupe.Step {
	return PlayerAt(from, winner.Player).StepCompensate(777)
}

func setUpFair(_ context.Context, s *server.Server) error {
	s.Admin().Mount("live", live.Handler(s.Node()))
	queue, _ := server.Shared[*mq.Queue](s)
	return mq.Work(queue, "press", "prize", func(context.Context, Prize) error { return nil })
}

// attachBob is the login of a protocol whose frames are lines: a route from the client, and a body from the server.
func attachBob(context.Context, net.Conn) (gate.Identity, gate.Framing, error) {
	return gate.Identity{Player: troupe.Name("exhibitor", "bob")}, gate.Framing{
		Size:   func(start []byte) int { return bytes.IndexByte(start, '\n') + 1 },
		Decode: func(line []byte) (gate.Frame, error) { return gate.Frame{Route: string(bytes.TrimSpace(line))}, nil },
		Encode: func(b []byte, m gate.Frame) []byte { return append(append(b, m.Body...), '\n') },
	}, nil
}

// serveToken lets an exhibitor connect without an account.
func serveToken(w http.ResponseWriter, r *http.Request) {
	s := server.FromContext(r.Context())
	keys, _ := server.Shared[*gate.Keys](s)
	player := troupe.Name("exhibitor", r.PathValue("name"))
	fmt.Fprint(w, keys.Sign(gate.Claims{Purpose: gate.PurposeLogin, Player: player, Expires: time.Now().Add(patience)}))
}
