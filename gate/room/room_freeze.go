// SPDX-License-Identifier: MIT

// A node stops its actors while it cannot save. Rooms and players tell their clients before they stop.

package room

import (
	"context"

	"github.com/troupe-go/troupe/internal/expiry"
)

// A freezeWatch is a troupe.Attachment that calls its function when the actor stops for the database.
type freezeWatch struct{ freezing func() }

var _ expiry.FreezeObserver = freezeWatch{}

func (freezeWatch) TurnEnd() {}

func (freezeWatch) Deactivate(context.Context) error { return nil }

func (w freezeWatch) Freezing() { w.freezing() }

func (r *roomCore) freezing() {
	if r.service == nil || !r.record.Data.exists() || r.record.Data.ended() {
		return
	}
	r.setFrozen(true)
	r.view.Now()
	_ = r.Do(func(context.Context) { r.setFrozen(false) }) // or else the next instance responds to the heartbeats
}

func (r *roomCore) setFrozen(frozen bool) {
	r.frozen = frozen
	r.publish()
	r.tellViewers(frozen || r.record.Data.isPaused())
}

// freezing tells the client, because the room's notice would wait in the mailbox. The next heartbeat corrects State.Paused.
func (p *playerCore) freezing() {
	if p.state == nil || !p.state.Playing || !p.client.Online() {
		return
	}
	p.state.Paused = true
	p.view.Now()
	_ = p.Do(func(context.Context) { p.beat() }) // or else the next instance begins without State.Paused
}
