// SPDX-License-Identifier: MIT

// Package crowd has the actors of the cases life/*, isolation/* and groups/*.
package crowd

import (
	"context"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
)

//go:generate go tool troupe gen

// Kinds returns the kinds of the package. The options apply to the players.
func Kinds(options ...troupe.Option) []troupe.Kind {
	return []troupe.Kind{
		troupe.Virtual[Player]("player", options...), troupe.Local[Pet]("pet"), troupe.Virtual[Saver]("saver"), troupe.Virtual[Zone]("zone"),
	}
}

// Done counts the work that has not ended. A node must provide a *Done.
type Done struct{ sync.WaitGroup }

func done(from troupe.Caller) error {
	d, _ := troupe.Service[*Done](from)
	d.Done()
	return nil
}

// Player is a virtual actor with 8 bytes of state.
type Player struct {
	troupe.Actor
	gold int64
}

// Earn adds gold, and returns the sum.
//
//troupe:ask
func (p *Player) Earn(_ context.Context, gold int64) (int64, error) {
	p.gold += gold
	return p.gold, nil
}

// Leave passivates the player.
func (p *Player) Leave(context.Context) error {
	p.Passivate()
	return nil
}

// Pass sends a ball back and forth.
func (p *Player) Pass(_ context.Context, other, left int64) error {
	if left <= 1 {
		return done(p)
	}
	return PlayerOf(p, other).SendPass(p.ID(), left-1)
}

// Pay makes calls to another player.
func (p *Player) Pay(ctx context.Context, other, calls int64) error {
	for range calls {
		if _, err := PlayerOf(p, other).Earn(ctx, 1); err != nil {
			return err
		}
	}
	return done(p)
}

// PayWithoutBlocking is Pay with asynchronous calls, one after another.
func (p *Player) PayWithoutBlocking(ctx context.Context, other, calls int64) error {
	if calls == 0 {
		return done(p)
	}
	PlayerOf(p, other).AskEarn(ctx, 1).Then(func(ctx context.Context, _ int64, err error) {
		if err == nil {
			err = p.PayWithoutBlocking(ctx, other, calls-1)
		}
		if err != nil {
			panic(err)
		}
	})
	return nil
}

// Breed spawns children, one after another. Each handles one message, and stops.
func (p *Player) Breed(_ context.Context, left int64) error {
	if left == 0 {
		return done(p)
	}
	pet, err := troupe.Spawn[Pet](p, "pet", nil)
	if err != nil {
		return err
	}
	return PetAt(p, pet).SendRun(p.ID(), left)
}

// Pet is the child of a player.
type Pet struct{ troupe.Actor }

// Run responds to the owner, and stops.
func (p *Pet) Run(_ context.Context, owner, left int64) error {
	p.Stop()
	return PlayerOf(p, owner).SendBreed(left - 1)
}

// Work is a place in which a Saver blocks.
type Work string

// The kinds of Work.
const (
	InHandler      Work = "handler"
	InTimer        Work = "timer"
	InHook         Work = "hook"
	InContinuation Work = "continuation"
)

// SaveTime is how long a Saver blocks.
const SaveTime = 5 * time.Millisecond

// Saver is an actor that waits for a database.
type Saver struct {
	troupe.Actor
	savesAtStop bool
}

func (s *Saver) save() {
	time.Sleep(SaveTime)
	_ = done(s) // it never fails
}

// Fan makes the savers from 1 to count save at once.
func (s *Saver) Fan(_ context.Context, in Work, count int64) error {
	for id := range count {
		if err := SaverOf(s, 1+id).SendSave(in); err != nil {
			return err
		}
	}
	return nil
}

// Save blocks once.
func (s *Saver) Save(ctx context.Context, in Work) error {
	switch in {
	case InHandler:
		s.save()
	case InTimer:
		s.After(10*time.Millisecond, func(context.Context) { s.save() })
	case InHook:
		s.savesAtStop = true
		s.Stop()
	case InContinuation:
		PlayerOf(s, s.ID()).AskEarn(ctx, 1).Then(func(context.Context, int64, error) { s.save() })
	}
	return nil
}

// OnDeactivate implements troupe.Deactivator.
func (s *Saver) OnDeactivate(context.Context) error {
	if s.savesAtStop {
		s.save()
	}
	return nil
}

// TickPeriod is that of a Zone.
const TickPeriod = 50 * time.Millisecond

// Zone is an actor with a game loop.
type Zone struct {
	troupe.Actor
	lastTick time.Time
	gaps     []time.Duration
}

// OnActivate starts the loop.
func (z *Zone) OnActivate(context.Context) error {
	_, err := z.Every(TickPeriod, func(context.Context) {
		if !z.lastTick.IsZero() {
			z.gaps = append(z.gaps, time.Since(z.lastTick))
		}
		z.lastTick = time.Now()
	})
	return err
}

// TakeGaps returns the times between the ticks since its last call.
func (z *Zone) TakeGaps(context.Context) (gaps []time.Duration, err error) {
	gaps, z.gaps = z.gaps, nil
	return gaps, nil
}
