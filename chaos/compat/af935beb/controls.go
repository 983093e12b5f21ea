// SPDX-License-Identifier: MIT

package game

import (
	"context"
	"sync"
	"sync/atomic"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
)

// Controls is the service by which a test steers and observes the game.
type Controls struct {
	// Speed is the number of steps that an arena makes in one tick.
	Speed atomic.Int32
	// Closed has the troupe.Ref of each player who has got gate.Closed.
	Closed sync.Map
}

func controls(from troupe.Caller) *Controls {
	c, _ := troupe.Service[*Controls](from)
	return c
}

func (a *Arena) tickAtSpeed() {
	for range controls(a).Speed.Load() {
		if a.Doc.Data.Seconds > 0 {
			a.tick()
		}
	}
}

// AddGold pays the reward of a level.
//
//troupe:step
func (p *Player) AddGold(_ context.Context, gold int64) error {
	p.Doc.Data.Gold += gold
	return nil
}

// Number returns the player's ID.
//
//troupe:client
func (p *Player) Number(context.Context) (int64, error) { return p.Ref().ID, nil }

// Session records the end of a session.
func (p *Player) Session(ctx context.Context, e gate.SessionEvent) error {
	if e.Change == gate.Closed {
		controls(p).Closed.Store(p.Ref(), true)
	}
	return p.Player.Session(ctx, e)
}
