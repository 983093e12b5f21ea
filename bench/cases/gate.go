// SPDX-License-Identifier: MIT

package cases

import (
	"slices"
	"time"

	"github.com/troupe-go/troupe/bench/compare"
)

// gateCases are about servers of game clients: the processor time that they take. peers/gate
// has the work.
func gateCases() (all []compare.Case) {
	for _, transport := range []string{"tcp", "websocket"} {
		who := []compare.Contender{{Name: compare.Ours, Program: "gate"}, {Name: "byhand", Program: "gate"}, {Name: "pitaya", Program: "pitaya"}}
		if transport == "websocket" {
			who = append(who, compare.Contender{Name: "floor", Program: "gate"})
		}
		for _, c := range []compare.Case{
			{Name: "call", N: 15_000, SmokeN: 100, About: "1,000 players call a handler 5 times a second each. byhand is a server without a library for games; floor, too, over plain TCP"},
			{Name: "room", N: 30_000, SmokeN: 500, About: "20 rooms of 50 players tell them their state of 400 bytes 10 times a second, and get their inputs: per state that has arrived"},
			{Name: "large", N: 30_000, SmokeN: 100, About: "room, with states of 1,200 bytes"},
			{Name: "players", N: 15_000, SmokeN: 100, MaxRounds: 3, About: "room, with the server on one core and more and more rooms, until 1 % of the inputs take 200 ms into a state: a second divided by the most players that it held"},
			{Name: "login", N: 6_000, SmokeN: 100, About: "2,000 players a second connect and log in with a signed token"},
			{Name: "idle", N: 4_000, SmokeN: 20, About: "10,000 players say nothing but a heartbeat every 10 s: per heartbeat; and the memory of a session"},
		} {
			work := c.Name
			c.Name = "gate/" + transport + "/" + work
			c.Runs, c.Timeout, c.Contenders = 1, 2*time.Minute, who
			if c.Name == "gate/tcp/call" {
				c.About += ". attached is troupe with a game's own protocol"
				c.Contenders = append(slices.Clone(who), compare.Contender{Name: "attached", Program: "gate"})
			}
			all = append(all, c)
			if work == "call" || work == "room" || work == "idle" {
				c.Name, c.About = "gate/"+transport+"-tls/"+work, work+", over TLS 1.3"
				c.Contenders = who
				all = append(all, c)
			}
		}
	}
	return all
}
