// SPDX-License-Identifier: MIT

package recipes

import (
	"context"
	"time"

	"github.com/troupe-go/troupe"
)

const resetAt = "0 5 * * *" // 05:00 every day

// startDailyReset is called by OnActivate, after the document is loaded.
func (p *Player) startDailyReset() (err error) {
	if p.reset, err = troupe.ParseCron(resetAt, time.UTC); err != nil {
		return err
	}
	check := func() {
		if p.Doc.Exists() { // a reset would create an unknown or erased player
			p.resetIfDue()
		}
	}
	check() // for a player who was offline at 05:00
	_, err = p.Cron(resetAt, time.UTC, func(context.Context) { check() })
	return err
}

// resetIfDue resets the player once for each day. It stores a new player.
func (p *Player) resetIfDue() {
	d, now := &p.Doc.Data, time.Now()
	next, scheduled := p.reset.Next(now)
	if !scheduled {
		return
	}
	if !now.Before(d.NextReset) {
		d.NextReset = next
		d.Claimed = false // reset your quests here too
	}
	// The clock was over a day ahead, or the resets were less frequent.
	if second, _ := p.reset.Next(next); d.NextReset.After(second) {
		d.NextReset = next
	}
}

// ClaimDaily grants the daily reward.
//
//troupe:client
func (p *Player) ClaimDaily(ctx context.Context) error {
	p.resetIfDue() // the timer may fire a moment after 05:00
	d := &p.Doc.Data
	if d.Claimed {
		return ErrClaimed
	}
	d.Claimed = true
	d.Gold += 100
	return p.Doc.Save(ctx)
}
