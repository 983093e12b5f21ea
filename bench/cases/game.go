// SPDX-License-Identifier: MIT

package cases

import (
	"fmt"
	"strings"
	"time"

	"github.com/troupe-go/troupe/bench/compare"
)

// gameCases run one game on troupe, Nakama and Colyseus. peers/game has the work. Their N is the number of players.
func gameCases() []compare.Case {
	all := []compare.Case{
		{Name: "echo", N: 200, About: "a call that returns a small struct, 4,000 a second"},
		{Name: "room", N: 200, About: "one player for one second, in a room of 10 that ticks and gets each player's move 20 times a second"},
		{Name: "arena/keys", N: 200, About: "one room for one second, in which 4 players chase coins at 20 Hz and steer 5 times a second"},
		{Name: "arena/stick", N: 200, About: "one such room for one second, whose players steer 20 times a second"},
		{Name: "guest/new", N: 1000, About: "a new guest signs in, connects and receives the starting goods, 32 at a time"},
		{Name: "guest/returning", N: 1000, About: "a guest signs in after a restart of the server, 32 at a time"},
		{Name: "purchase/steady", N: 200, About: "a purchase that is stored with a ledger entry before the reply, 400 a second"},
		{Name: "purchase/rush", N: 200, About: "a purchase, by 200 players without pauses"},
		{Name: "trade/steady", N: 200, About: "a transaction of two players with two ledger entries, 200 a second"},
		{Name: "trade/rush", N: 200, About: "a trade, by 200 players without pauses"},
		{Name: "idle", N: 2000, About: "one of 2,000 connected players for one second; and the memory of a player"},
		{Name: "board/submit", N: 200, About: "a new best score on a leaderboard of 20,000 players, 400 a second"},
		{Name: "board/top", N: 200, About: "the best 100 of that leaderboard, 200 a second"},
		{Name: "board/rank", N: 200, About: "a player's rank with 5 neighbors on each side, 200 a second"},
	}
	for i := range all {
		c := &all[i]
		c.Contenders = []compare.Contender{{Name: compare.Ours, Program: "game"}, {Name: "nakama", Program: "game"}}
		if !strings.HasPrefix(c.Name, "board/") {
			c.Contenders = append(c.Contenders, compare.Contender{Name: "colyseus", Program: "game"})
		}
		c.Name = "game/" + c.Name
		c.About = "CPU time of the server and PostgreSQL for " + c.About
		c.Long, c.SmokeN, c.Runs = true, 20, 1
		if c.Name == "game/arena/stick" {
			c.SmokeN = 0 // it has the code of arena/keys
		}
		c.Timeout = 10 * time.Minute // the first sample of Nakama compiles its plugin
	}
	return append(all, compare.Case{
		Name: "game/resting", N: 2000, Long: true, Runs: 1, Timeout: 10 * time.Minute,
		About:      "CPU time of the server and PostgreSQL for one second, with 1,000 rooms without a tick whose players are offline",
		Contenders: []compare.Contender{{Name: compare.Ours, Program: "game"}},
	})
}

// openWorldCases run an open world whose zones are rooms. peers/game has the work. Their N is the number of players.
func openWorldCases() (all []compare.Case) {
	for _, c := range []struct {
		name, about string
		players     []int
	}{
		{"crowd", "one second in which all players move 10 times in one cell", []int{100, 500, 1000}},
		{"journey", "a single journey out of a zone or into it", []int{50, 1000}},
		{"traffic", "a journey, while each player travels once in five minutes", []int{50, 1000}},
		{"portal", "a journey, when all players take one portal at once", []int{1000}},
	} {
		for i, players := range c.players {
			next := compare.Case{
				Name: fmt.Sprintf("zone/%s/%d", c.name, players), N: players, Long: true, Runs: 1, Timeout: 10 * time.Minute,
				About:      "CPU time of the server and PostgreSQL for " + c.about,
				Contenders: []compare.Contender{{Name: compare.Ours, Program: "game"}},
			}
			if i == 0 {
				next.SmokeN = 20
			}
			all = append(all, next)
		}
	}
	return all
}
