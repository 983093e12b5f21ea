// SPDX-License-Identifier: MIT

package game

import (
	"cmp"
	"context"
	"math"
	"math/rand/v2"
	"time"

	"github.com/troupe-go/troupe/gate/room"
)

// page/steering.js repeats ticksPerSecond, size, margin and speed.
const (
	maxPlayers       = 4
	coins            = 8 // on the floor at any time
	ticksPerSecond   = 20
	countdownSeconds = 3
	matchSeconds     = 30
	maxBacklog       = 10               // the steps that can wait for a tick
	payAfter         = 10 * time.Second // how long a coin of an open arena waits for others

	size   = 480 // of the square floor
	margin = 16  // between the wall and the center of a runner or a coin
	speed  = 8   // per step
	reach  = 22  // the distance at which a runner collects a coin
)

// ArenaData is the state of a match. It is saved automatically, so the match continues after a deploy
// or a crash. Fields with a live tag are synchronized to the players and spectators.
//
//troupe:live 2
type ArenaData struct {
	Room      room.Info    `live:"all"`       // the players' names and presence, and whether the match is over
	Scores    []int32      `live:"all"`       // by seat
	Coins     [coins]Point `live:"all,whole"` // whole: with all fields of Point
	Countdown int32        `live:"all"`       // seconds until the start
	Seconds   int32        `live:"all"`       // of play that are left
	Ticks     int32        // the clock: unlike the time of day, it stops during a deploy
	Runners   []*Runner    // by seat; synchronized by Rules.Spaces
	Endless   bool         `live:"all"` // an open arena: players come and go, and there is no clock
}

// Point is a place on the floor.
type Point struct{ X, Y float32 }

// Runner is a player's figure. It is in a space, so clients can interpolate its position.
//
//troupe:live 3 space
type Runner struct {
	Pos     [2]float32 `live:"all,step=1/32,pack=16"`
	Seat    room.Seat  `live:"all"`
	Ack     int32      `live:"all"` // the number of the last step that Pos includes
	Backlog int32      `live:"all"` // len(Steps) after the last tick
	Steps   []Step     // wait for their ticks
	Rating  int32      // before the match
	Party   int        // the same for friends
	Paid    int32      // the coins that the player has got during its stay
}

// Step is a player's input for one tick.
type Step struct {
	Number int32
	Dir    [2]float32 // at most 1 long
}

// Arena is the actor of one match. It handles one command or tick at a time, so it needs no locks.
type Arena struct {
	room.Room[ArenaData, Ticket, Prize]
}

// OnActivate runs before the match opens, and again after a restart.
func (a *Arena) OnActivate(ctx context.Context) error {
	return a.Start(ctx, room.Rules[Ticket, Prize]{
		Open: a.open, Join: a.join, Tick: a.tick, Timeout: a.pay, Result: a.prize,
		MaxPlayers: maxPlayers, Endless: true, // tick ends the timed matches
		Every:  time.Second / ticksPerSecond,
		Spaces: []room.Space{room.SpaceOf(&a.Doc.Data.Runners)},
		Grace:  15 * time.Second, // a longer absence loses the seat
	})
}

// open sets the clock, and scatters the coins. It runs once.
func (a *Arena) open(_ context.Context, o room.Opening[Ticket]) error {
	d := &a.Doc.Data
	d.Endless = o.Mode == "open"
	if !d.Endless {
		d.Countdown, d.Seconds = countdownSeconds, matchSeconds
	}
	for i := range d.Coins {
		d.Coins[i] = randomPoint()
	}
	return nil
}

// join puts a new runner into its corner. In an open arena, the seat can be that of a player who has left.
func (a *Arena) join(seat room.Seat, p room.Entrant[Ticket]) error {
	corners := [maxPlayers][2]float32{{60, 60}, {size - 60, size - 60}, {size - 60, 60}, {60, size - 60}}
	d := &a.Doc.Data
	if int(seat) == len(d.Runners) {
		d.Runners, d.Scores = append(d.Runners, nil), append(d.Scores, 0)
	}
	d.Runners[seat] = &Runner{Pos: corners[seat], Seat: seat, Rating: p.Ticket.Rating, Party: p.Party}
	d.Scores[seat] = 0
	return nil
}

// Walk queues one step of the caller's runner. A length of 1 or more is full speed.
// The server fills in seat, but a client can send any number, x and y.
//
//troupe:client
func (a *Arena) Walk(_ context.Context, seat room.Seat, number int32, x, y float32) error {
	length := max(math.Hypot(float64(x), float64(y)), 1)
	r := a.Doc.Data.Runners[seat]
	if len(r.Steps) == maxBacklog {
		r.Steps = r.Steps[1:]
	}
	r.Steps = append(r.Steps, Step{Number: number, Dir: [2]float32{float32(float64(x) / length), float32(float64(y) / length)}})
	return nil
}

// tick lets each runner take one step, so a client that sends more steps is no faster.
func (a *Arena) tick() {
	d := &a.Doc.Data
	for _, r := range d.Runners {
		mayRun := d.Countdown == 0 && a.StatusAt(r.Seat) != room.Gone
		if mayRun && len(r.Steps) > 0 {
			a.run(r, r.Steps[0].Dir)
			r.Ack, r.Steps = r.Steps[0].Number, r.Steps[1:]
			r.Backlog = int32(len(r.Steps))
		}
	}
	if d.Endless {
		return
	}
	d.Ticks++
	elapsed := d.Ticks / ticksPerSecond
	d.Countdown = max(countdownSeconds-elapsed, 0)
	d.Seconds = min(max(countdownSeconds+matchSeconds-elapsed, 0), matchSeconds)
	if d.Seconds == 0 {
		a.End()
	}
}

// run moves a runner, and collects the coins within its reach. page/steering.js predicts the same movement.
func (a *Arena) run(r *Runner, dir [2]float32) {
	d := &a.Doc.Data
	for axis := range r.Pos {
		r.Pos[axis] = min(max(r.Pos[axis]+speed*dir[axis], margin), size-margin)
	}
	for i, coin := range d.Coins {
		if math.Hypot(float64(coin.X-r.Pos[0]), float64(coin.Y-r.Pos[1])) < reach {
			d.Scores[r.Seat]++
			d.Coins[i] = randomPoint()
			if d.Endless && d.Room.Deadline.IsZero() {
				a.SetTimeout(payAfter)
			}
		}
	}
}

// pay gives the players of an open arena their coins during their stays, so that they keep them whatever happens to the arena.
func (a *Arena) pay() {
	d := &a.Doc.Data
	for _, r := range d.Runners {
		unpaid := d.Scores[r.Seat] - r.Paid
		if unpaid == 0 || a.StatusAt(r.Seat) == room.Gone {
			continue
		}
		err := a.Settle(r.Seat, Prize{Gold: int64(unpaid)})
		if err == nil { // or else prize has these coins
			r.Paid += unpaid
		}
	}
}

// prize returns what a player gets, at the end or when the player leaves. The rating changes by the
// Elo formula, against each player of another party. A private match has only one party.
func (a *Arena) prize(seat room.Seat) Prize {
	own, collected := a.Doc.Data.Runners[seat], a.Doc.Data.Scores[seat]
	if a.Doc.Data.Endless {
		return Prize{Gold: int64(collected - own.Paid), Earlier: int64(own.Paid)}
	}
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
