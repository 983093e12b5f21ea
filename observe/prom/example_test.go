// SPDX-License-Identifier: MIT

package prom_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/observe/prom"
	"github.com/troupe-go/troupe/server"
)

// Miner is a player's actor.
type Miner struct{ troupe.Actor }

func (*Miner) Dig(context.Context) error { return nil }

// The part serves the metrics of the library and of the game.
func Example() {
	ctx := context.Background()
	mines := prometheus.NewGauge(prometheus.GaugeOpts{Name: "game_open_mines", Help: "Mines that are open."})
	mines.Set(3)
	s, err := server.New(ctx, server.Config{ // a game calls server.Main instead
		Node: troupe.Config{Name: "n1"},
		HTTP: server.Off, AdminHTTP: "127.0.0.1:0",
		Kinds: []troupe.Kind{troupe.Virtual[Miner]("miner")},
		Parts: []server.Part{prom.Part(prom.Options{}, mines)},
	})
	panicOn(err)
	panicOn(s.Start(ctx))
	defer func() { panicOn(s.Stop(ctx)) }()
	panicOn(s.Node().Call(ctx, troupe.ID("miner", 42), "Dig", nil))

	response, err := http.Get(s.AdminURL() + "/metrics") // as Prometheus does
	panicOn(err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	panicOn(err)
	for line := range strings.Lines(string(text)) {
		if strings.HasPrefix(line, "game_") || strings.HasPrefix(line, `troupe_active{kind="miner"`) {
			fmt.Print(line)
		}
	}
	// Output:
	// game_open_mines 3
	// troupe_active{kind="miner",node="n1"} 1
}

func panicOn(err error) {
	if err != nil {
		panic(err)
	}
}
