// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"os"
	"os/exec"

	"github.com/troupe-go/troupe/internal/proctest"
)

// A contender is one server of the game.
type contender interface {
	// migrate prepares the empty database.
	migrate(ctx context.Context, at site) error
	// command returns the command that starts the server.
	command(at site) *exec.Cmd
	// signIn connects a device, and returns when the client has the player's wallet.
	signIn(ctx context.Context, at site, d *device) (player, wallet, error)
	// queries returns the SQL for the id, gold and swords of all players, and for the number of ledger entries.
	queries() (wallets, ledger string)
}

// A boardFiller is a contender with a leaderboard. Its players are rankedPlayers.
type boardFiller interface {
	// fillBoard adds count other players with the scores 2, 4, 6 and so on, in random order.
	// It is called before any player signs in, and may restart the server.
	fillBoard(ctx context.Context, w *world, count int) error
}

// A site is where a server runs.
type site struct {
	database  string // a URL
	firstPort int    // of portsPerServer free ports on loopback
}

const portsPerServer = 6

// players returns the address for clients. Nakama also takes the port below it.
func (s site) players() string { return proctest.Addr(s.playersPort()) }

func (s site) playersPort() int { return s.firstPort + 1 }

// consolePort is that of the admin page. Nakama also takes the third port below it.
func (s site) consolePort() int { return s.firstPort + 5 }

// serverCommand passes on no setting of the caller's environment, such as GOGC, except that of `compare -cpu`.
func serverCommand(env []string, program string, args ...string) *exec.Cmd {
	cmd := exec.Command(program, args...)
	cmd.Env = append(env, "GOMAXPROCS="+os.Getenv("GOMAXPROCS"))
	return cmd
}

// A device keeps a guest's credential between sign-ins. The zero value is a new guest.
type device struct{ secret, id string }

type wallet struct {
	Gold   int64 `json:"gold"`
	Swords int64 `json:"sword"`
}

type ping struct {
	N    int32   `json:"n"`
	X    float32 `json:"x"`
	Y    float32 `json:"y"`
	Text string  `json:"text"`
}

type position struct{ x, y float32 }

type entry struct {
	Player string `json:"player"`
	Score  int64  `json:"score"`
}

type standing struct {
	Rank int64   `json:"rank"`
	Near []entry `json:"near"`
}

// A player is one connected client. It makes one call at a time.
type player interface {
	echo(ctx context.Context, p ping) (ping, error)
	buy(ctx context.Context) (wallet, error)
	trade(ctx context.Context, seller string) (wallet, error)
	// join takes a seat in a room; rooms are numbered from 1. see gets the positions of the room's
	// players, at least when they change, one call at a time.
	join(ctx context.Context, room, seat int, see func(position)) error
	move(to position) error
	close()
}

// A rankedPlayer can use the leaderboard.
type rankedPlayer interface {
	submit(ctx context.Context, score int64) (best int64, err error)
	top(ctx context.Context) ([]entry, error)
	rank(ctx context.Context) (standing, error)
}
