// SPDX-License-Identifier: MIT

package game

import (
	"context"
	"math"
	"time"
)

// tick runs the monsters, removes expired entries, and sends the changes to the clients.
func (z *Zone) tick(context.Context) {
	begin := time.Now()
	z.now = begin
	z.ticks++
	z.runFoes()
	z.runLoot()
	if begin.Sub(z.second) >= time.Second {
		z.second = begin
		z.everySecond()
	}
	z.space.Tick()
	z.meter.note(time.Since(begin))
}

// everySecond heals players, and removes those whose entry has expired.
func (z *Zone) everySecond() {
	if err := z.pace(); err != nil {
		z.Logger().Error("zone stands still", "error", err)
	}
	for _, v := range z.visitors {
		if z.now.After(v.until) {
			z.drop(v)
			continue
		}
		if v.c.HP < v.MaxHP {
			v.c.HP = min(v.c.HP+z.rest(v), v.MaxHP)
			// Nearby clients see the new HP in this tick. The player's actor is updated less often.
			if v.c.HP == v.MaxHP || v.c.HP%10 < 2 {
				_ = PlayerOf(z, v.ID).SendHealth(v.c.HP, false)
			}
		}
	}
}

func distance(ax, ay, bx, by float32) float32 {
	return float32(math.Hypot(float64(ax-bx), float64(ay-by)))
}

// meter records the durations of ticks.
type meter struct {
	last [100]time.Duration
	n    int
}

func (m *meter) note(d time.Duration) {
	m.last[m.n%len(m.last)] = d
	m.n++
}

func (m *meter) read() (mean, worst time.Duration) {
	n := min(m.n, len(m.last))
	if n == 0 {
		return 0, 0
	}
	var sum time.Duration
	for _, d := range m.last[:n] {
		sum += d
		worst = max(worst, d)
	}
	return sum / time.Duration(n), worst
}
