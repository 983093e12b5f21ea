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
	p.resetIfDue() // for a player who was offline at 05:00
	_, err = p.Cron(resetAt, time.UTC, func(context.Context) { p.resetIfDue() })
	return err
}

func (p *Player) resetIfDue() {
	if d := &p.Doc.Data; !time.Now().Before(d.NextReset) {
		d.Claimed = false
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
	d.NextReset, _ = p.reset.Next(time.Now())
	d.Gold += 100
	return p.Doc.Save(ctx)
}
