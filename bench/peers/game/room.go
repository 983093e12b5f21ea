// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"errors"
	"sync/atomic"
	"time"
)

const (
	seats = 10
	tick  = 50 * time.Millisecond
	// seatSpacing is the distance in y between the paths of two seats.
	seatSpacing = 1000
)

// step returns the position after move number n of a seat. A position therefore tells whose it is,
// and when it was sent.
func step(seat, n int) position {
	return position{x: float32(n) + 0.25, y: float32(seatSpacing*seat) + float32(n)/2}
}

// An audience has what the players of all rooms have sent and seen. Player i has seat i%seats.
type audience struct {
	guests      []*guest
	began       time.Time
	warmUpMoves int
	sentAt      [][]atomic.Int64      // by player and move: the time since began
	newest      [][seats]atomic.Int64 // by viewer and seat: the number of a move
	seen        atomic.Int64          // moves after the warm-up, summed over the viewers
	wrong       atomic.Int64          // positions that no player has sent
	delays      latencies             // from a move until the first player of its room sees it
}

// room counts one player for one second as an operation. Each player moves once per tick.
func room(ctx context.Context, w *world, players int) error {
	guests, err := w.connectGuests(ctx, players)
	if err != nil {
		return err
	}
	warmUp, measured := int(w.scaled(warmUpTime)/tick), int(w.scaled(steadyTime)/tick)
	last := warmUp + measured
	a := newAudience(guests, warmUp, last)
	err = forEach(ctx, players, 1, func(ctx context.Context, i int) error {
		return guests[i].player.join(ctx, 1+i/seats, i%seats, func(p position) { a.see(i, p) })
	})
	if err != nil {
		return err
	}
	if err := a.play(ctx, 1, warmUp); err != nil {
		return err
	}
	err = w.measure(ctx, func() (float64, error) {
		return float64(players*measured) * tick.Seconds(), a.play(ctx, warmUp+1, last)
	})
	if err != nil {
		return err
	}
	err = w.processes.Await(ctx, serverLog, callTimeout, func() error {
		// A server that is short of CPU may drop moves, so the players repeat the last one.
		return errors.Join(a.play(ctx, last, last), expect("positions that are not final", a.behind(last), 0))
	})
	if err != nil {
		return err
	}
	w.b.Report("moves_seen_percent", 100*float64(a.seen.Load())/float64(players*seats*measured))
	a.delays.report(w.b)
	return expect("wrong positions", a.wrong.Load(), 0)
}

func newAudience(guests []*guest, warmUpMoves, moves int) *audience {
	a := &audience{guests: guests, began: time.Now(), warmUpMoves: warmUpMoves, newest: make([][seats]atomic.Int64, len(guests))}
	for range guests {
		a.sentAt = append(a.sentAt, make([]atomic.Int64, moves+1))
	}
	return a
}

// play sends the moves first to last of all players.
func (a *audience) play(ctx context.Context, first, last int) error {
	began, phases := time.Now(), fixedRandom().Perm(len(a.guests))
	return forEach(ctx, len(a.guests), len(a.guests), func(_ context.Context, i int) error {
		phase := tick * time.Duration(phases[i]) / time.Duration(len(phases))
		for n := first; n <= last; n++ {
			time.Sleep(time.Until(began.Add(phase + time.Duration(n-first)*tick)))
			a.sentAt[i][n].CompareAndSwap(0, int64(time.Since(a.began)))
			if err := a.guests[i].player.move(step(i%seats, n)); err != nil {
				return err
			}
		}
		return nil
	})
}

func (a *audience) see(viewer int, p position) {
	if p == (position{}) {
		return // before the seat's first move
	}
	seat, n := int(p.y/seatSpacing), int(p.x)
	if p != step(seat, n) {
		a.wrong.Add(1)
		return
	}
	previous := a.newest[viewer][seat].Swap(int64(n))
	if previous == int64(n) || n <= a.warmUpMoves {
		return
	}
	a.seen.Add(1)
	if viewer%seats == 0 {
		a.delays.add(time.Since(a.began) - time.Duration(a.sentAt[viewer+seat][n].Load()))
	}
}

// behind counts the positions in all views that are not those of move number n.
func (a *audience) behind(n int) (count int) {
	for viewer := range a.newest {
		for seat := range seats {
			if a.newest[viewer][seat].Load() != int64(n) {
				count++
			}
		}
	}
	return count
}
