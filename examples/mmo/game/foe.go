// SPDX-License-Identifier: MIT

package game

import (
	"github.com/troupe-go/troupe/flow"
)

// The conditions and actions of monsters. Their charts decide when each one runs.

// ledAway: it is farther from its home than its radius and that.
//
//troupe:chart 被引开
//troupe:param beyond =220 0..2000 units
func (f *foe) ledAway(beyond float32) bool {
	return distance(f.c.X(), f.c.Y(), f.home.X, f.home.Y) > f.home.Radius+beyond
}

// seesPrey: a player is near, whom it has chosen or chooses now.
//
//troupe:chart 发现猎物
func (f *foe) seesPrey() bool {
	if f.prey != nil && !f.z.huntable(f) {
		f.prey = nil
	}
	if f.prey == nil && f.z.ticks%(foeTicks*3) == int64(f.handle)%3*foeTicks { // a search costs more than a step
		f.prey = f.z.nearest(f)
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
	if f.c.far(&f.prey.c) <= biteRange {
		return flow.Done
	}
	f.walk(f.prey.c.X(), f.prey.c.Y(), pace)
	return flow.Running
}

// bite bites the prey, once a second at most.
//
//troupe:chart 撕咬
func (f *foe) bite() {
	if f.prey != nil {
		f.z.strike(f)
	}
}

func (f *foe) toHome(t *flow.Turn, pace float32) flow.Status {
	if t.First() {
		f.goalX, f.goalY = f.z.somewhere(f.home)
	}
	if f.walk(f.goalX, f.goalY, pace) {
		return flow.Done
	}
	return flow.Running
}

// walk makes one step toward a position, and reports whether the monster has arrived.
func (f *foe) walk(toX, toY, pace float32) bool {
	x, y := f.c.place()
	d := distance(x, y, toX, toY)
	step := pace * f.kind.Speed * float32(f.z.period.Seconds()) * foeTicks
	if d <= step {
		return true
	}
	f.c.Pos = [2]float32{inside(x + (toX-x)/d*step), inside(y + (toY-y)/d*step)}
	return false
}

// huntable reports whether the prey can still be chased.
func (z *Zone) huntable(f *foe) bool {
	v := f.prey
	return z.visitors[v.ID] == v && !z.inTown(v) && v.c.far(&f.c) < f.kind.Aggro*2
}

// nearest returns a player within the monster's reach, from its own cell or the adjacent ones.
func (z *Zone) nearest(f *foe) *visitor {
	var best *visitor
	reach := f.kind.Aggro
	for _, c := range z.space.Near(f.c.place()) {
		if c.Kind != KindHero {
			continue
		}
		if d, v := c.far(&f.c), z.visitors[c.ID]; v != nil && d < reach && !z.inTown(v) {
			best, reach = v, d
		}
	}
	return best
}

// strike bites the prey, at most once per biteEvery.
func (z *Zone) strike(f *foe) {
	if z.now.Before(f.bitten) {
		return
	}
	f.bitten = z.now.Add(biteEvery)
	v := f.prey
	damage := max(f.kind.Damage-v.Defense+int32(z.rand.IntN(3)), 1)
	z.hit(f.handle, v.handle, damage)
	if v.c.HP -= damage; v.c.HP > 0 {
		_ = PlayerOf(z, v.ID).SendHealth(v.c.HP, false)
		return
	}
	f.prey = nil
	v.c.HP = v.MaxHP
	v.c.Pos[0], v.c.Pos[1] = z.table.Square()
	_ = PlayerOf(z, v.ID).SendHealth(v.MaxHP, true)
	z.putBack(v)
}
