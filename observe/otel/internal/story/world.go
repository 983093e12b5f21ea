// SPDX-License-Identifier: MIT

package story

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"go.opentelemetry.io/otel/trace"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/gatetest"
	"github.com/troupe-go/troupe/observe/otel"
	"github.com/troupe-go/troupe/observe/otel/internal/story/bots"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/troupetest"
)

// World is a cluster with players on n0, guilds on n1 and banks on n2.
type World struct {
	*gatetest.Cluster
	Queue *troupetest.Queue
	// Tracer is that of n0.
	Tracer *otel.Tracer
}

// Start starts a world, which stops when the test ends. before is troupetest.Queue.Before.
func Start(t *testing.T, provider trace.TracerProvider, opts otel.Options, before func(troupe.Ref, []troupe.Letter) error) *World {
	t.Helper()
	w, store := &World{Queue: troupetest.NewQueue(t)}, ormtest.NewMemory()
	w.Queue.Before = before
	var dbs []*orm.DB
	t.Cleanup(func() {
		for _, db := range dbs {
			_ = db.Close(context.Background()) // a crashed node has unsaved documents
		}
	})
	w.Cluster = gatetest.Start(t, troupetest.Config{
		Disk: true,
		Kinds: func(int) []troupe.Kind {
			return []troupe.Kind{
				troupe.Virtual[Player]("player", troupe.Role("0")),
				troupe.Virtual[Guild]("guild", troupe.Role("1")),
				troupe.Virtual[Bank]("bank", troupe.Role("2")),
			}
		},
		Roles: func(i int) []string { return []string{fmt.Sprint(i)} },
		Node: func(i int, cfg *troupe.Config) {
			tracer, err := otel.New(provider, opts)
			require.NoError(t, err)
			if cfg.Tracer = tracer; i == 0 {
				w.Tracer = tracer
			}
		},
		Setup: func(_ int, n *troupe.Node) {
			db, err := orm.Open(t.Context(), store, orm.Config{Types: []*orm.Type{orm.Document[Book]("book")}})
			require.NoError(t, err)
			dbs = append(dbs, db)
			troupe.Provide(n, db)
			w.Queue.Join(n)
		},
	})
	return w
}

// Client logs a player in at the gate of n0.
func (w *World) Client(id int64) bots.PlayerClient {
	player := troupe.ID("player", id)
	return bots.NewPlayerClient(w.Dial(player, client.Config{Login: w.Login(gate.Claims{Player: player, Gate: "n0"})}))
}

// Span is an ended span, as the SDK's recorder or a Collector reports it.
type Span struct {
	ID, Parent, Link string
	Name, Kind       string
	Attributes       map[string]string
}

// Tree prints spans below their parents, with siblings in alphabetical order. A trace that a link
// has started stands below the linked span, after "~".
func Tree(spans []Span) string { return subtree(spans, "", "") }

func subtree(spans []Span, parent, indent string) string {
	var children []string
	for _, s := range spans {
		if s.Parent+s.Link != parent {
			continue
		}
		line := indent
		if s.Link != "" {
			line += "~ "
		}
		line += s.Name + " (" + strings.ToLower(s.Kind) + ") " + s.Attributes["troupe.node"]
		if outcome := s.Attributes["troupe.outcome"]; outcome != "done" && outcome != "" {
			line += " " + outcome + ": " + s.Attributes["error.type"]
		}
		children = append(children, strings.TrimRight(line, " ")+"\n"+subtree(spans, s.ID, indent+"  "))
	}
	slices.Sort(children)
	return strings.Join(children, "")
}

// Purchase is the Tree of the first Player.Buy in a world.
const Purchase = `player/Buy (server) n0
  player/Buy (internal) n0
    guild/Join (client) n0
      activate guild (internal) n1
        load book (client) n1
      guild/Join (server) n1
        save book (client) n1
        send bank/Pay (producer) n1
          process bank/Pay (consumer) n2
`
