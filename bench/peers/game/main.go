// SPDX-License-Identifier: MIT

// Game measures the cases game/*: one game on troupe, Nakama and Colyseus. Each sample starts
// PostgreSQL and one server, plays as that server's clients, and checks all results.
// It also measures the cases year/* and zone/*.
// With the arguments "serve" and a game, this program is troupe's server.
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/troupe-go/troupe/bench/compare"
)

// A scenario is the work of a case. The case's N is the number of players.
type scenario func(ctx context.Context, w *world, players int) error

var scenarios = map[string]scenario{
	"echo":            echo,
	"room":            room,
	"arena/keys":      arenas(200 * time.Millisecond),
	"arena/stick":     arenas(tick),
	"resting":         resting,
	"guest/new":       newGuests,
	"guest/returning": returningGuests,
	"purchase/steady": purchases(400),
	"purchase/rush":   purchases(withoutPauses),
	"trade/steady":    trades(200),
	"trade/rush":      trades(withoutPauses),
	"idle":            idle,
	"board/submit":    onBoard(400, latencyTime, (*board).submit),
	"board/top":       onBoard(200, steadyTime, (*board).checkTop),
	"board/rank":      onBoard(200, steadyTime, (*board).checkRank),
	"zone/crowd":      crowd,
	"zone/journey":    loneJourney,
	"zone/traffic":    steadyJourneys,
	"zone/portal":     portalRush,
}

// contendersOf returns the functions that prepare the servers of a scenario, by name.
func contendersOf(scenario string) map[string]func(context.Context) (contender, error) {
	game := "actors"
	if strings.HasPrefix(scenario, "arena/") || scenario == "resting" {
		game = "arena"
	}
	if strings.HasPrefix(scenario, "zone/") {
		game = "zone"
	}
	return map[string]func(context.Context) (contender, error){
		compare.Ours: func(context.Context) (contender, error) { return newTroupeServer(game) },
		"nakama":     newNakamaServer,
		"colyseus":   newColyseusServer,
	}
}

func main() {
	if len(os.Args) > 2 && os.Args[1] == "serve" {
		game := os.Args[2]
		os.Args = slices.Delete(os.Args, 1, 3)
		serve(games[game]())
		return
	}
	child := flag.String("child", "", "CASE,CONTENDER")
	n := flag.Int("n", 0, "players")
	runs := flag.Int("runs", 1, "runs")
	flag.Parse()
	name, who, _ := strings.Cut(*child, ",")
	short := strings.TrimPrefix(name, "game/")
	if strings.HasPrefix(name, "zone/") {
		short = path.Dir(name) // the last element is the number of players
	}
	play, prepare := scenarios[short], contendersOf(short)[who]
	var known []compare.Case
	if play != nil && prepare != nil {
		known = []compare.Case{{Name: name, Contenders: []compare.Contender{{Name: who, New: func(b *compare.B) func(n int) {
			server, err := prepare(b.Context)
			compare.Must(err)
			return func(int) { compare.Must(playInNewWorld(b, server, play)) }
		}}}}}
	}
	if strings.HasPrefix(name, "year/") {
		known = []compare.Case{yearCase(name, who)}
	}
	if err := compare.RunChild(os.Stdout, known, name, who, *n, *runs); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}
