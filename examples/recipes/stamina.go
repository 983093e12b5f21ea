// SPDX-License-Identifier: MIT

package recipes

import (
	"context"
	"time"

	"github.com/troupe-go/troupe"
)

// ErrNoStamina refuses an action that costs more points than the player has.
var ErrNoStamina = &troupe.UserError{Code: 20, Text: "not enough stamina"}

const (
	maxStamina   = 20
	staminaEvery = 5 * time.Minute // the time in which one point returns
)

// regainStamina adds the points that have returned since StaminaAt, and
// returns the player's points. StaminaAt is zero while the stamina is full.
func (p *Player) regainStamina() int64 {
	d := &p.Doc.Data
	if d.StaminaAt.IsZero() {
		return maxStamina
	}
	if now := time.Now(); d.StaminaAt.After(now) { // the clock was set back
		d.StaminaAt = now
	}
	gained := time.Since(d.StaminaAt) / staminaEvery
	d.Stamina = min(d.Stamina+int64(gained), maxStamina)
	d.StaminaAt = d.StaminaAt.Add(gained * staminaEvery)
	if d.Stamina == maxStamina {
		d.StaminaAt = time.Time{}
	}
	return d.Stamina
}

// Stamina returns the player's points, and the time until all have returned.
//
//troupe:client
func (p *Player) Stamina(context.Context) (points, seconds int64, err error) {
	points = p.regainStamina()
	missing := time.Duration(maxStamina-points) * staminaEvery
	wait := max(time.Until(p.Doc.Data.StaminaAt.Add(missing)), 0)
	return points, int64(wait.Seconds()), nil
}

// spendStamina takes all of the points, or none.
func (p *Player) spendStamina(points int64) error {
	d, available := &p.Doc.Data, p.regainStamina()
	switch {
	case points < 0:
		return ErrInvalid
	case points > available:
		return ErrNoStamina
	}
	d.Stamina = available - points
	if d.StaminaAt.IsZero() {
		d.StaminaAt = time.Now()
	}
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

// ExploreOnce is Explore for a client that repeats its request after a timeout.
//
//troupe:client
//troupe:atomic
func (p *Player) ExploreOnce(ctx context.Context, request string) error {
	return p.once(request, func() error { return p.Explore(ctx) })
}
