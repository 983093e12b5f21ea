// SPDX-License-Identifier: MIT

package recipes

import (
	"context"
	"time"
)

const maxOffline = 8 * time.Hour // a longer absence earns no more

// earnOffline pays 1 gold per miner for each minute since MinedUntil.
func (p *Player) earnOffline() {
	d := &p.Doc.Data
	if !d.MinedUntil.IsZero() { // zero at the first login with this feature
		absence := min(max(time.Since(d.MinedUntil), 0), maxOffline)
		absence += d.BegunMinute
		d.Unclaimed += d.Miners * int64(absence/time.Minute)
		d.BegunMinute = absence % time.Minute // counts toward the next absence
	}
	d.MinedUntil = time.Now()
}

// ClaimOffline moves the offline earnings to the player's gold, and returns
// them.
//
//troupe:client
//troupe:atomic
func (p *Player) ClaimOffline(context.Context) (int64, error) {
	d := &p.Doc.Data
	earned := d.Unclaimed
	d.Gold += earned
	d.Unclaimed = 0
	return earned, nil
}
