// SPDX-License-Identifier: MIT

package game

import (
	"math"
	"time"
)

func (l *Line) tick() {
	d, begin := &l.Doc.Data, time.Now()
	d.Tick++
	d.Node = l.Node().Name()
	switch d.Tick % foeTicks {
	case 0:
		l.runMonsters(begin)
	case 1:
		l.runLoot()
	}
	if d.Tick%ticksPerSecond == 0 {
		l.everySecond()
	}
	if d.Tick%settleTicks == 0 {
		l.settle()
	}
	l.meter.note(time.Since(begin))
}

func (l *Line) everySecond() {
	d := &l.Doc.Data
	_ = l.followTables() // a zone without a row keeps its last one
	for h := range l.heroes {
		h.HP = min(h.HP+l.rest(h), h.MaxHP)
	}
	for _, m := range d.Monsters {
		if m.isBoss() {
			l.showBoss(m)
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
