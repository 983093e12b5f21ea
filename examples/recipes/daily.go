// SPDX-License-Identifier: MIT

package recipes

import (
	"context"
	"errors"
	"time"

	"github.com/troupe-go/troupe"
)

const resetAt = "0 5 * * *" // 05:00 every day

// startDailyReset is called by OnActivate, after the document is loaded.
func (p *Player) startDailyReset() (err error) {
	if p.reset, err = troupe.ParseCron(resetAt, time.UTC); err != nil {
		return err
	}
	if _, fires := p.reset.Next(time.Now()); !fires {
		return errors.New("resetAt never fires")
	}
	check := func() {
		if p.Doc.Exists() { // a reset would create an unknown player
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
	if !now.Before(d.NextReset) {
		d.Claimed = false // reset your quests here too
	}
	d.NextReset = p.nextReset(d.NextReset, now)
}

// nextReset returns the time to store. It also corrects a stored time from another schedule, or from a wrong clock.
func (p *Player) nextReset(stored, now time.Time) time.Time {
	next, _ := p.reset.Next(now)
	second, _ := p.reset.Next(next)
	if now.Before(stored) && !stored.After(second) {
		return stored // a clock that is a little behind must not repeat a reset
	}
	scheduled, _ := p.reset.Next(stored.Add(-time.Second))
	hasMoved := !scheduled.Equal(stored)
	isShortDay := next.After(stored) && next.Sub(stored) < second.Sub(next)/2
	if hasMoved && isShortDay {
		return second // a reset that has moved from 05:00 to 06:00 must not come twice
	}
	return next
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
