// SPDX-License-Identifier: MIT

package talk

import (
	"context"
	"errors"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/live"
)

// room is a view and a space that the player can enter.
type room struct {
	sample live.Value[Sample]
	view   live.View
	ticker troupe.Timer // changes sample
	beast  Beast
	handle int32
	space  live.Space[Beast]
	stays  bool // the player enters again in each new session
}

// OnActivate opens the room.
func (p *Player) OnActivate(context.Context) error {
	r := &p.room
	place := func(b *Beast) (x, y float32) { return b.Pos[0], b.Pos[1] }
	if err := errors.Join(r.view.Show(p, &r.sample), r.space.Open(p, live.Grid{Size: 64, Cell: 64}, place)); err != nil {
		return err
	}
	r.handle = r.space.Add(&r.beast)
	return nil
}

// Visit writes the text into the view and the space, and shows them until the session ends.
//
//troupe:client
func (p *Player) Visit(_ context.Context, text string) error {
	r := &p.room
	r.sample.Data.Text, r.beast.Name, r.stays = text, text, false
	r.enter(p.client.Viewer(p))
	return nil
}

// Stay is Visit, also for later sessions.
//
//troupe:client
func (p *Player) Stay(ctx context.Context, text string) error {
	err := p.Visit(ctx, text)
	p.room.stays = true
	return err
}

func (r *room) enter(who gate.Viewer) {
	r.view.Add(who)
	r.space.Watch(r.handle, who)
	r.space.Tick()
}

// followSession does the tasks of a player's actor that docs/guides/players/shared-state.md lists for rooms.
func (p *Player) followSession(e gate.SessionEvent) {
	switch r := &p.room; {
	case p.client.Ended(p, e):
		r.view.Remove(p.Ref())
		r.space.Unwatch(p.Ref())
	case r.stays && e.Change.Renews():
		r.enter(p.client.Viewer(p))
	}
}

// Tick shows the view with interval as its text, and changes it at that interval. "0s" stops the changes.
//
//troupe:client
func (p *Player) Tick(_ context.Context, interval string) error {
	r := &p.room
	period, err := time.ParseDuration(interval)
	if err != nil {
		return err
	}
	r.sample.Data.Text = interval
	r.view.Add(p.client.Viewer(p))
	r.ticker.Stop()
	if period > 0 {
		r.ticker, err = p.Every(period, func(context.Context) { r.sample.Data.I32++ })
	}
	return err
}
