// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/flow"
)

//go:generate go run github.com/troupe-go/troupe/cmd/troupe gen

// Item is something to win.
type Item int32

func items() []flow.Choice {
	return []flow.Choice{{Value: "0", Name: "nothing"}, {Value: "1", Name: "Bread"}, {Value: "4", Name: "Iron sword"}}
}

// Monster is a kind of monster.
type Monster int32

// Monsters of the wood.
const (
	Slime Monster = 1
	Wolf  Monster = 2
)

// Slain: a player has helped to kill a monster.
//
//troupe:event 击杀
type Slain struct{ Monster Monster }

// Wood is where wolves live.
type Wood struct {
	troupe.Actor
	wolves []*wolf
	player float64 // where somebody walks about
}

// wolf is a thing in an actor: its owner steps it.
type wolf struct {
	number        int
	x, home, goal float64
	prey          *float64
	bites         int
	mind          *flow.Run[wolf]
}

// String names the wolf on the page.
func (w *wolf) String() string { return fmt.Sprint("Wolf ", w.number) }

const (
	wolves = 30
	think  = 100 * time.Millisecond
)

// OnActivate lets the wolves think ten times a second.
func (w *Wood) OnActivate(context.Context) error {
	charts, ok := troupe.Service[*flow.Charts](w)
	if !ok {
		return flow.ErrOwner
	}
	charts = charts.In(w)
	for i := range wolves {
		home := float64(i * 40)
		mind, err := flow.Begin[wolf](charts, "monster/common")
		if err != nil {
			return err
		}
		w.wolves = append(w.wolves, &wolf{number: i + 1, x: home, home: home, mind: mind})
	}
	_, err := w.Every(think, func(context.Context) {
		w.player = math.Mod(w.player+3, wolves*40)
		for _, one := range w.wolves {
			if one.prey = nil; math.Abs(w.player-one.x) < 90 {
				one.prey = &w.player
			}
			one.mind.Step(one, time.Now())
		}
	})
	return err
}

// Wake brings the wood to life.
func (w *Wood) Wake(context.Context) error { return nil }

// ledAway: it is farther from its home than that.
//
//troupe:chart 被引开
//troupe:param beyond =100 0..2000 steps
func (w *wolf) ledAway(beyond float64) bool { return math.Abs(w.x-w.home) > beyond }

// seesPrey: somebody is near.
//
//troupe:chart 发现猎物
func (w *wolf) seesPrey() bool { return w.prey != nil }

// hunger is from 0 to 9.
//
//troupe:chart 饥饿
func (w *wolf) hunger() int64 { return int64(9 - w.bites%10) }

// goHome walks to its home.
//
//troupe:chart 回家
func (w *wolf) goHome() flow.Status { return w.walk(w.home, 1) }

// wander walks to some place about its home.
//
//troupe:chart 闲逛
//troupe:param pace =0.5 0..3 share of its speed
func (w *wolf) wander(t *flow.Turn, pace float64) flow.Status {
	if t.First() {
		w.goal = w.home + rand.Float64()*60 - 30
	}
	return w.walk(w.goal, pace)
}

// chase runs after the prey until it can bite.
//
//troupe:chart 追赶
//troupe:param pace =1 0..3 share of its speed
func (w *wolf) chase(pace float64) flow.Status {
	if w.prey == nil {
		return flow.Failed
	}
	return w.walk(*w.prey, pace)
}

// bite bites the prey.
//
//troupe:chart 撕咬
func (w *wolf) bite() { w.bites++ }

func (w *wolf) walk(to, pace float64) flow.Status {
	step := 4 * pace
	if math.Abs(to-w.x) <= step {
		return flow.Done
	}
	w.x += math.Copysign(step, to-w.x)
	return flow.Running
}

// Player has quests.
type Player struct {
	troupe.Actor
	states []flow.State
	quests flow.Runs[Player]
	gold   int64
}

// OnActivate offers the quest.
func (p *Player) OnActivate(context.Context) error {
	if err := p.quests.Start(p, &p.states); err != nil {
		return err
	}
	return p.quests.Begin("quest/wolves")
}

// Wake brings the player to life.
func (p *Player) Wake(context.Context) error { return nil }

// say shows the player a text.
//
//troupe:chart 说
func (p *Player) say(text string) { p.Logger().Info(text) }

// pay gives gold and an item.
//
//troupe:chart 奖励
//troupe:param gold =0 0..100000
func (p *Player) pay(gold int64, item Item) { p.gold += gold + int64(item) }
