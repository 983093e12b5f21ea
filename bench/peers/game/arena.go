// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"sync"
	"time"
)

const (
	arenaSeats = 4
	arenaCoins = 8
	arenaSize  = 480
	// arenaWarmUp lets Node.js compile the game.
	arenaWarmUp = 10 * time.Second
	arenaTime   = 20 * time.Second
)

// An arenaServer is a contender that runs the arena. The rules are in package arena.
type arenaServer interface {
	// openArena signs in a new guest for each seat, and starts their match. Rooms are numbered from 1.
	// The client of a seat passes each update of the room to views[seat].
	openArena(ctx context.Context, at site, room int, views *[arenaSeats]view) ([arenaSeats]steerer, error)
}

// A steerer sends a direction to its player's room, and does not wait for a reply.
type steerer func(direction position) error

// A scene is the state of an arena, as a client has it.
type scene struct {
	runners [arenaSeats]position
	scores  [arenaSeats]int
	coins   [arenaCoins]position
	seconds int // left; 0 before the match
}

// A view is the scene of one client. Its methods may be called concurrently.
type view struct {
	mu      sync.Mutex
	scene   scene
	updates int // that have moved a runner
}

func (v *view) set(s scene) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if s.runners != v.scene.runners {
		v.updates++
	}
	v.scene = s
}

func (v *view) get() (s scene, updates int) {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.scene, v.updates
}

// A match is one arena and its clients.
type match struct {
	views    [arenaSeats]view
	steerers [arenaSeats]steerer
}

type matches []match

// arenas counts one room for one second as an operation. Each player steers once per interval.
func arenas(interval time.Duration) scenario {
	return func(ctx context.Context, w *world, players int) error {
		all := make(matches, players/arenaSeats)
		err := forEach(ctx, len(all), 1, func(ctx context.Context, i int) (err error) {
			all[i].steerers, err = w.server.(arenaServer).openArena(ctx, w.site, 1+i, &all[i].views)
			return err
		})
		if err != nil {
			return err
		}
		if err := all.play(ctx, interval, w.scaled(arenaWarmUp)); err != nil {
			return err
		}
		var before, after progress
		cost, err := w.measureCost(ctx, func() (float64, error) {
			before = all.progress()
			err := all.play(ctx, interval, w.scaled(arenaTime))
			after = all.progress()
			return float64(len(all)) * after.at.Sub(before.at).Seconds(), err
		})
		if err != nil {
			return err
		}
		cost.report(w.b, "")
		w.b.Report("updates_per_second", float64(after.updates-before.updates)/cost.operations/arenaSeats)
		w.b.Report("coins_per_second", float64(after.coins-before.coins)/cost.operations)
		if err := all.check(ctx, w, interval, before); err != nil {
			return err
		}
		if _, stores := w.server.(troupeServer); !stores {
			return nil
		}
		return w.processes.Await(ctx, serverLog, callTimeout, func() error { return checkStoredArenas(ctx, w, all.progress()) })
	}
}

// play lets each player chase coins for a duration.
func (all matches) play(ctx context.Context, interval, d time.Duration) error {
	players := len(all) * arenaSeats
	return drive(ctx, players, float64(players)/interval.Seconds(), d, func(_ context.Context, i int) error {
		m, seat := &all[i/arenaSeats], i%arenaSeats
		s, _ := m.views[seat].get()
		return m.steerers[seat](s.chase(seat))
	})
}

// chase returns the direction to the nearer of two coins. Each seat has its own two, so that the runners do not converge.
func (s scene) chase(seat int) (direction position) {
	from, nearest := s.runners[seat], math.Inf(1)
	for _, coin := range s.coins[2*seat : 2*seat+2] {
		way := position{coin.x - from.x, coin.y - from.y}
		if distance := math.Hypot(float64(way.x), float64(way.y)); distance < nearest {
			direction, nearest = way, distance
		}
	}
	return direction
}

// progress is what the clients have received until a moment.
type progress struct {
	at             time.Time
	updates, coins int
	scenes         []scene // by player
}

func (all matches) progress() progress {
	p := progress{at: time.Now()}
	for i := range all {
		for seat := range arenaSeats {
			s, updates := all[i].views[seat].get()
			p.updates += updates
			p.coins += s.scores[seat]
			p.scenes = append(p.scenes, s)
		}
	}
	return p
}

// check verifies that each player has scored since the start of the measurement, which needs correct state
// and working commands. Then all runners stop, and the clients of each room must agree.
func (all matches) check(ctx context.Context, w *world, interval time.Duration, start progress) error {
	err := w.processes.Await(ctx, serverLog, callTimeout, func() error {
		return errors.Join(all.play(ctx, interval, interval), all.progress().checkAdvance(start))
	})
	if err != nil {
		return err
	}
	return w.processes.Await(ctx, serverLog, callTimeout, func() error {
		before := all.progress()
		for i := range all {
			for _, steer := range all[i].steerers {
				if err := steer(position{}); err != nil {
					return err
				}
			}
		}
		time.Sleep(4 * tick)
		after := all.progress()
		return errors.Join(expect("updates after all runners have stopped", after.updates-before.updates, 0), after.checkAgreement())
	})
}

func (p progress) checkAdvance(start progress) error {
	for i, now := range p.scenes {
		was, seat := start.scenes[i], i%arenaSeats
		if now.scores[seat] <= was.scores[seat] || now.seconds >= was.seconds {
			return fmt.Errorf("seat %d has not scored, or the clock has not run: from %+v to %+v", seat, was, now)
		}
	}
	return nil
}

func (p progress) checkAgreement() error {
	for i, s := range p.scenes {
		first := p.scenes[i-i%arenaSeats]
		s.seconds = first.seconds // the clock still runs
		if err := expect("the scenes of two clients", s, first); err != nil {
			return err
		}
	}
	return nil
}
