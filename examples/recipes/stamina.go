// SPDX-License-Identifier: MIT

package recipes

import (
	"context"
	"time"
)

const (
	maxStamina   = 20
	staminaEvery = 5 * time.Minute // the time in which one point returns
)

// Stamina returns the player's points, and the time until all have returned.
//
//troupe:client
func (p *Player) Stamina(context.Context) (points, seconds int64, err error) {
	wait := max(time.Until(p.Doc.Data.StaminaFull), 0)
	missing := int64((wait + staminaEvery - 1) / staminaEvery) // rounded up
	return maxStamina - missing, int64(wait.Seconds()), nil
}

// spendStamina takes points, or fails and changes nothing.
func (p *Player) spendStamina(points int64) error {
	d := &p.Doc.Data
	wait := max(time.Until(d.StaminaFull), 0)
	wait += time.Duration(points) * staminaEvery
	if wait > maxStamina*staminaEvery {
		return ErrNoStamina
	}
	d.StaminaFull = time.Now().Add(wait)
	return nil
}

// Explore costs 5 points of stamina, and earns 20 gold.
//
//troupe:client
//troupe:atomic
func (p *Player) Explore(context.Context) error {
	if err := p.spendStamina(5); err != nil {
		return err
	}
	p.Doc.Data.Gold += 20
	return nil
}
