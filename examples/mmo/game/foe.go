// SPDX-License-Identifier: MIT

package game

import (
	"cmp"
	"fmt"
	"time"

	"github.com/troupe-go/troupe/examples/mmo/content"
	"github.com/troupe-go/troupe/flow"
)

// foe is the behavior of a monster. It is not stored, so it begins again when its line moves to another node.
type foe struct {
	*Monster
	line         *Line
	mind         *flow.Run[foe] // nil if its chart is missing
	kind         content.Monster
	goalX, goalY float32
	prey         *Hero
	bitten       time.Time
}

const (
	// Monsters act in every foeTicks-th tick. Clients interpolate their steps.
	foeTicks  = 4
	biteRange = 22
	biteEvery = time.Second
)

// String names the monster for those who watch it think.
func (f *foe) String() string {
	return fmt.Sprintf("%s %d, %s", f.Name, f.Serial, f.line.Doc.Data.Map.Name)
}

func (l *Line) foeOf(m *Monster) *foe {
	if f := l.foes[m.Serial]; f != nil && f.Monster == m {
		return f
	}
	f := &foe{Monster: m, line: l}
	f.kind, _ = l.content.monster(int32(m.ID))                                           // without its row, it stands still and gives nothing
	mind, err := flow.Begin[foe](l.zoneCharts(), cmp.Or(f.kind.Chart, "monster/common")) // older tables name none
	if err != nil {
		l.Logger().Error("a monster without a mind", "monster", m.ID, "error", err)
	}
	f.mind, l.foes[m.Serial] = mind, f
	return f
}

func (l *Line) runMonsters(now time.Time) {
	for _, m := range l.Doc.Data.Monsters {
		if f := l.foeOf(m); f.mind != nil {
			f.mind.Step(f, now)
		}
	}
}

// The conditions and actions of monsters. Their charts decide when each one runs.

// ledAway: it is farther from its home than its radius and that.
//
//troupe:chart 被引开
//troupe:param beyond =220 0..2000 units
func (f *foe) ledAway(beyond float32) bool {
	return distance(f.X(), f.Y(), f.Home.X, f.Home.Y) > f.Home.Radius+beyond
}

// seesPrey: a player is near, whom it has chosen or chooses now.
//
//troupe:chart 发现猎物
func (f *foe) seesPrey() bool {
	if f.prey != nil && !f.canHunt() {
		f.prey = nil
	}
	if f.prey == nil && f.line.Doc.Data.Tick%(foeTicks*3) == int64(f.Serial)%3*foeTicks { // a search costs more than a step
		f.prey = f.nearestHero()
	}
	return f.prey != nil
}

// goHome walks to its home.
//
//troupe:chart 回家
func (f *foe) goHome(t *flow.Turn) flow.Status {
	f.prey = nil
	return f.toHome(t, 1)
}

// wander walks to some place about its home.
//
//troupe:chart 闲逛
//troupe:param pace =0.5 0..3 share of its speed
func (f *foe) wander(t *flow.Turn, pace float32) flow.Status { return f.toHome(t, pace) }

// chase runs after the prey until it can bite.
//
//troupe:chart 追赶
//troupe:param pace =1 0..3 share of its speed
func (f *foe) chase(pace float32) flow.Status {
	if f.prey == nil {
		return flow.Failed
	}
	if f.far(&f.prey.Creature) <= biteRange {
		return flow.Done
	}
	f.walk(f.prey.X(), f.prey.Y(), pace)
	return flow.Running
}

// bite bites the prey, once a second at most.
//
//troupe:chart 撕咬
func (f *foe) bite() {
	if f.prey != nil {
		f.line.strike(f)
	}
}

func (f *foe) toHome(t *flow.Turn, pace float32) flow.Status {
	if t.First() {
		f.goalX, f.goalY = somewhere(f.Home)
	}
	if f.walk(f.goalX, f.goalY, pace) {
		return flow.Done
	}
	return flow.Running
}

// walk makes one step toward a position, and reports whether the monster has arrived.
func (f *foe) walk(toX, toY, pace float32) bool {
	x, y := f.place()
	d := distance(x, y, toX, toY)
	step := pace * f.kind.Speed * float32(tickEvery.Seconds()) * foeTicks
	if d <= step {
		return true
	}
	f.Pos = [2]float32{inside(x + (toX-x)/d*step), inside(y + (toY-y)/d*step)}
	return false
}

// canHunt reports whether the prey can still be chased.
func (f *foe) canHunt() bool {
	h := f.prey
	isHere := f.line.Doc.Data.Heroes[h.Seat] == h
	return isHere && !f.line.inTown(&h.Creature) && f.far(&h.Creature) < f.kind.Aggro*2
}

func (f *foe) nearestHero() (best *Hero) {
	l := f.line
	for c := range l.area.Near(f.X(), f.Y(), f.kind.Aggro) {
		isPrey := c.Kind == KindHero && !l.inTown(c)
		if isPrey && (best == nil || f.far(c) < f.far(&best.Creature)) {
			best = l.Doc.Data.Heroes[c.Seat]
		}
	}
	return best
}
