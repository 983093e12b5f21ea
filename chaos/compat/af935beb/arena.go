// SPDX-License-Identifier: MIT

package game

import (
	"cmp"
	"context"
	"math"
	"math/rand/v2"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/room"
)

const (
	maxPlayers       = 4
	coins            = 8 // on the floor at any time
	ticksPerSecond   = 20
	countdownSeconds = 3
	matchSeconds     = 30

	size   = 480 // of the square floor
	margin = 16  // between the wall and the center of a runner or a coin
	speed  = 8   // per tick
	reach  = 22  // the distance at which a runner collects a coin
)

// ArenaData is the state of a match. It is saved automatically, so the match continues after a deploy
// or a crash. Fields with a live tag are synchronized to the players and spectators.
//
//troupe:live 2
type ArenaData struct {
	Room      room.Info    `live:"all"` // the players' names and presence, and whether the match is over
	Scores    []int32      `live:"all"` // by seat
	Coins     [coins]Point `live:"all"`
	Countdown int32        `live:"all"` // seconds until the start
	Seconds   int32        `live:"all"` // of play that are left
	Ticks     int32        // the clock: unlike the time of day, it stops during a deploy
	Runners   []*Runner    // by seat; synchronized by Rules.Spaces
}

// Point is a place on the floor.
type Point struct{ X, Y float32 }

// Runner is a player's figure. It is in a space, so clients can interpolate its position.
//
//troupe:live 3 space
type Runner struct {
	Pos    [2]float32 `live:"all,step=1/32,pack=16"`
	Seat   room.Seat  `live:"all"`
	Dir    [2]float32 // at most 1 long
	Rating int32      // before the match
	Party  int        // the same for friends
}

// ErrBadDirection reaches the client with its code and text.
var ErrBadDirection = &troupe.UserError{Code: 1, Text: "a direction needs two finite numbers"}

// Arena is the actor of one match. It handles one command or tick at a time, so it needs no locks.
type Arena struct {
	room.Room[ArenaData, Ticket, Prize]
}

// OnActivate runs before the match opens, and again after a restart.
func (a *Arena) OnActivate(ctx context.Context) error {
	return a.Start(ctx, room.Rules[Ticket, Prize]{
		Open: a.open, Tick: a.tickAtSpeed, Result: a.prize,
		Every:  time.Second / ticksPerSecond,
		Spaces: []room.Space{room.SpaceOf(&a.Doc.Data.Runners)},
		Grace:  5 * time.Minute, // a longer absence loses the match
	})
}

// open puts each runner into a corner, and scatters the coins. It runs once.
func (a *Arena) open(_ context.Context, o room.Opening[Ticket]) error {
	corners := [maxPlayers][2]float32{{60, 60}, {size - 60, size - 60}, {size - 60, 60}, {60, size - 60}}
	d := &a.Doc.Data
	d.Countdown, d.Seconds = countdownSeconds, matchSeconds
	d.Scores = make([]int32, len(o.Players))
	for seat, p := range o.Players {
		d.Runners = append(d.Runners, &Runner{Pos: corners[seat], Seat: room.Seat(seat), Rating: p.Ticket.Rating, Party: p.Party})
	}
	for i := range d.Coins {
		d.Coins[i] = randomPoint()
	}
	return nil
}

// Steer sets the direction of the caller's runner. A length of 1 or more is full speed.
// The server fills in seat, but a client can send any x and y.
//
//troupe:client
func (a *Arena) Steer(_ context.Context, seat room.Seat, x, y float32) error {
	length := max(math.Hypot(float64(x), float64(y)), 1)
	if math.IsNaN(length) || math.IsInf(length, 0) {
		return ErrBadDirection
	}
	a.Doc.Data.Runners[seat].Dir = [2]float32{float32(float64(x) / length), float32(float64(y) / length)}
	return nil
}

// tick advances the match by one step.
func (a *Arena) tick() {
	d := &a.Doc.Data
	for _, r := range d.Runners {
		if d.Countdown == 0 && a.StatusAt(r.Seat) == room.Present {
			a.run(r)
		}
	}
	d.Ticks++
	elapsed := d.Ticks / ticksPerSecond
	d.Countdown = max(countdownSeconds-elapsed, 0)
	d.Seconds = min(max(countdownSeconds+matchSeconds-elapsed, 0), matchSeconds)
	if d.Seconds == 0 {
		a.End()
	}
}

// run moves a runner, and collects the coins within its reach.
func (a *Arena) run(r *Runner) {
	d := &a.Doc.Data
	for axis := range r.Pos {
		r.Pos[axis] = min(max(r.Pos[axis]+speed*r.Dir[axis], margin), size-margin)
	}
	for i, coin := range d.Coins {
		if math.Hypot(float64(coin.X-r.Pos[0]), float64(coin.Y-r.Pos[1])) < reach {
			d.Scores[r.Seat]++
			d.Coins[i] = randomPoint()
		}
	}
}

// prize returns what a player gets, at the end or when the player leaves. The rating changes by the
// Elo formula, against each player of another party. A private match has only one party.
func (a *Arena) prize(seat room.Seat) Prize {
	own := a.Doc.Data.Runners[seat]
	var change float64
	for _, other := range a.Doc.Data.Runners {
		if other.Party != own.Party {
			outcome := float64(cmp.Compare(a.score(seat), a.score(other.Seat))+1) / 2 // 1 for a win, 0.5 for a draw
			expected := 1 / (1 + math.Pow(10, float64(other.Rating-own.Rating)/400))
			change += 16 * (outcome - expected)
		}
	}
	return Prize{Gold: int64(max(a.score(seat), 0)), Rating: int32(math.Round(change))}
}

// score ranks a player who has left below all others.
func (a *Arena) score(seat room.Seat) int32 {
	if a.StatusAt(seat) == room.Gone {
		return -1
	}
	return a.Doc.Data.Scores[seat]
}

func randomPoint() Point {
	return Point{X: margin + rand.Float32()*(size-2*margin), Y: margin + rand.Float32()*(size-2*margin)}
}
