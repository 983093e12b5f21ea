// SPDX-License-Identifier: MIT

package game

import (
	"context"
	"fmt"
	"maps"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/internal/testlevel"
)

func TestDeployKeepsMonstersAndLoot(t *testing.T) {
	inWorldWith(t, strawTables, func(w *drillWorld) {
		ann := w.enterAt("Ann", 0, 2, 560, 640)
		w.spawn(2, slime, 100, 560, 640)
		own := ann.own()
		for _, c := range ann.sees(KindFoe) {
			if d := c.far(&own); d > lootRange+2 && d < attackRange-2 && len(ann.sees(KindLoot)) < 5 {
				require.NoError(w.t, ann.Attack(w.t.Context(), c.Serial))
				time.Sleep(attackEvery)
			}
		}
		monsters, loot := ann.sees(KindFoe), ann.sees(KindLoot)
		require.NotEmpty(w.t, loot)
		w.Stop(w.nodeOf(ann.lineRef()))
		time.Sleep(2 * time.Second)
		require.Equal(w.t, monsters, ann.sees(KindFoe))
		require.Equal(w.t, loot, ann.sees(KindLoot))
	})
}

// The machine of Ann's actor dies. Bob then finishes the monster that Ann has wounded.
func TestRewardsSurviveTheCrashOfThePlayersNode(t *testing.T) {
	tables := maps.Clone(strawTables)
	tables["Monsters.csv"] = "ID,Name,HP,XP,Gold\n1,Slime,16,16,32\n2,Wolf,1,0,0\n"
	inWorldWith(t, tables, func(w *drillWorld) {
		bob := w.enterAt("Bob", 0, 2, 560, 640)
		safe := w.nodeOf(bob.lineRef())
		doomed := 1 + safe%2 // neither Bob's node nor the line's
		ann := w.enterAt("Ann", doomed, 2, 560, 640)
		w.spawn(2, slime, 1, 560, 640)
		isWounded := func() bool {
			prey, _ := ann.nearest(KindFoe)
			return prey.HP < prey.MaxHP
		}
		ann.huntUntil(isWounded)
		w.Pause(doomed) // a dead machine closes no connection
		bob.huntUntil(func() bool { return len(bob.sees(KindFoe)) == 0 })
		w.crashAndRestart(doomed)
		require.GreaterOrEqual(w.t, ann.self().XP, int64(9))
		require.EqualValues(w.t, 16, ann.self().XP+bob.self().XP)
		require.EqualValues(w.t, 2*startGold+32, ann.self().Gold+bob.self().Gold)
	})
}

// seats returns how many lines have a hero of each player. It leaves out lines that do not reply within timeout.
func (w *drillWorld) seats(from *troupe.Node, timeout time.Duration) map[int64]int {
	seats := map[int64]int{}
	for key := range w.lines.Range { // a player opens another line while its zone's line is away
		ctx, cancel := context.WithTimeout(w.t.Context(), timeout)
		d, err := w.line(ctx, from, key.(string))
		cancel()
		if err != nil {
			continue // its node is away
		}
		for _, h := range d.Heroes {
			if h != nil {
				seats[h.ID]++
			}
		}
	}
	return seats
}

func TestCrashAfterATravelLeavesNoGhost(t *testing.T) {
	inWorldWith(t, strawTables, func(w *drillWorld) {
		west, east := w.enterAt("West", 0, 1, 600, 600).lineRef(), w.enterAt("East", 0, 2, 600, 600).lineRef()
		doomed := 0
		for doomed == w.nodeOf(west) || doomed == w.nodeOf(east) {
			doomed++
		}
		ann, witness := w.enterAt("Ann", doomed, 1, 600, 600), w.Node(w.nodeOf(west))
		require.NoError(w.t, ann.actor().Teleport(w.t.Context(), 2, 640, 400))
		w.Crash(doomed)
		for range failover / tickEvery {
			// If the crashed node led Raft, a slow election takes the other nodes into the last 1/5 of
			// their 3 s leases. They then hold their actors' messages until a renewal succeeds.
			require.Equal(w.t, 1, w.seats(witness, time.Second)[ann.ref.ID])
			time.Sleep(tickEvery)
		}
		require.Equal(w.t, [2]float32{640, 400}, ann.own().Pos)
	})
}

// A crash follows each potion at once. The line has then not saved the healing.
func TestPotionHealsOnceThroughCrashes(t *testing.T) {
	testlevel.Landing(t, "three nodes for two minutes")
	inWorldWith(t, strawTables, func(w *drillWorld) {
		t, ann := w.t, w.enterAt("Ann", 0, 2, 200, 200)
		ann.grant(potion, 4)
		for i, victim := range []func() troupe.Ref{ann.lineRef, func() troupe.Ref { return ann.ref }} {
			require.NoError(t, ann.Use(t.Context(), potion))
			w.crashAndRestart(w.nodeOf(victim()))
			require.EqualValues(t, 40*(i+1), ann.lineState().hero(ann.ref.ID).Healed)
			require.EqualValues(t, 3-i, count(ann.self().Bag, potion))
		}
		w.isDatabaseDown.Store(true)
		time.Sleep(10 * time.Second)
		require.Error(t, ann.Use(t.Context(), potion), "its outcome is unknown")
		w.isDatabaseDown.Store(false)
		time.Sleep(failover)
		ann.teleport(1, 200, 200)
		used := 4 - count(ann.self().Bag, potion)
		require.EqualValues(t, 40*used, ann.lineState().hero(ann.ref.ID).Healed)
	})
}

func TestHeroLeavesABrokenLine(t *testing.T) {
	testlevel.Landing(t, "three nodes for two minutes")
	inWorldWith(t, strawTables, func(w *drillWorld) {
		t, ann := w.t, w.enterAt("Ann", 0, 2, 200, 200)
		w.spawn(2, slime, 1, 200, 200)
		ann.huntUntil(func() bool { return len(ann.sees(KindFoe)) == 0 })
		broken := ann.lineRef()
		w.brokenLine.Store(&broken.Name)
		w.Stop(w.nodeOf(broken))
		time.Sleep(time.Minute)
		require.NoError(t, ann.ReturnHome(t.Context()))
		time.Sleep(time.Second)
		require.EqualValues(t, 1, ann.view().Map.Zone)

		w.brokenLine.Store(nil)
		time.Sleep(time.Minute)
		d, err := w.line(t.Context(), w.anyNode(), broken.Name)
		require.NoError(t, err)
		require.Nil(t, d.hero(ann.ref.ID))
		require.EqualValues(t, 8, ann.self().XP)
		require.EqualValues(t, 1, ann.self().Zone, "the late result does not move the hero")
	})
}

func TestRepeatedStatsHealOnce(t *testing.T) {
	h := Hero{HP: 10}
	for _, step := range []struct{ drunk, hp int64 }{{0, 10}, {40, 50}, {40, 50}, {0, 50}, {55, 65}, {500, 100}} {
		h.apply(Stats{Level: 1, MaxHP: 100, Drunk: step.drunk})
		require.EqualValues(t, step.hp, h.HP, "%+v", step)
	}
}

// failures are what the world must survive, each on one node.
func (w *drillWorld) failures() []func(node int) {
	deploy := func(node int) {
		w.Stop(node)
		w.Restart(node)
	}
	partition := func(node int) {
		w.Isolate(node)
		time.Sleep(failover)
		w.Heal()
	}
	return []func(int){deploy, w.crashAndRestart, partition}
}

func TestDungeonKeepsItsProgress(t *testing.T) {
	testlevel.Landing(t, "three nodes for several minutes")
	inWorldWith(t, strawTables, func(w *drillWorld) {
		t, ctx := w.t, w.t.Context()
		ann, bob, cid := w.enterAt("Ann", 0, 1, 600, 600), w.enterAt("Bob", 1, 2, 600, 600), w.enterAt("Cid", 2, 1, 600, 600)
		ann.grant(sword, 1)
		ann.grant(4, 1)
		var entering sync.WaitGroup
		for p, party := range map[*drillPlayer]string{ann: "Lions", bob: "lions", cid: "Tigers"} {
			entering.Go(func() { assert.NoError(t, p.EnterDungeon(ctx, party)) })
		}
		entering.Wait()
		time.Sleep(2 * time.Second)
		dungeon := ann.lineRef()
		require.Equal(t, Crypt, ann.view().Map.Zone)
		require.Equal(t, dungeon, bob.lineRef())
		require.NotEqual(t, dungeon, cid.lineRef())
		fight := func(slain int32) {
			for ann.view().Dungeon.Slain < slain {
				ann.stepTo(700, 660)
				time.Sleep(attackEvery)
				ann.huntUntil(func() bool { return ann.view().Dungeon.Slain >= slain || len(ann.sees(KindFoe)) == 0 })
			}
		}
		for i, fail := range w.failures() {
			fight(int32(i + 1))
			time.Sleep(3 * time.Second) // the settlement saves the kill
			fail(w.nodeOf(dungeon))
			time.Sleep(failover)
			require.Equal(t, dungeon, ann.lineRef())
			require.EqualValues(t, i+1, ann.view().Dungeon.Slain)
			require.Len(t, ann.lineState().Monsters, 7-(i+1))
		}

		for _, p := range []*drillPlayer{ann, bob} {
			require.NoError(t, p.ReturnHome(ctx))
		}
		time.Sleep(time.Minute)
		require.NoError(t, ann.EnterDungeon(ctx, "Lions"))
		time.Sleep(time.Second)
		require.EqualValues(t, 3, ann.view().Dungeon.Slain, "an empty dungeon waits")
		fight(7)
		time.Sleep(lootingTime + 2*time.Second)
		require.EqualValues(t, 1, ann.view().Map.Zone, "a cleared dungeon sends its heroes home")
		require.EqualValues(t, 6*25+300, ann.self().XP)
		require.NoError(t, ann.EnterDungeon(ctx, "Lions"))
		time.Sleep(time.Second)
		require.NotEqual(t, dungeon, ann.lineRef())
		require.Zero(t, ann.view().Dungeon.Slain)
	})
}

func TestLoginReturnsToTheDungeonWhileItRuns(t *testing.T) {
	testlevel.Landing(t, "three nodes for seven minutes")
	inWorldWith(t, strawTables, func(w *drillWorld) {
		ann := w.enterAt("Ann", 0, 2, 600, 600)
		require.NoError(w.t, ann.EnterDungeon(w.t.Context(), "Lions"))
		for _, stay := range []struct {
			away time.Duration
			zone int64
		}{{time.Second, Crypt}, {keepEmpty + 2*time.Minute, 1}} {
			require.NoError(w.t, ann.session.Close())
			time.Sleep(stay.away)
			ann = w.logIn("Ann", 0, w.Dial)
			time.Sleep(3 * time.Second)
			require.Equal(w.t, stay.zone, ann.view().Map.Zone)
		}
	})
}

func TestDungeonHoldsOneParty(t *testing.T) {
	inWorldWith(t, strawTables, func(w *drillWorld) {
		for i := range maxParty {
			require.NoError(w.t, w.enterAt(fmt.Sprint("Hero", i), 0, 1, 600, 600).EnterDungeon(w.t.Context(), "Lions"))
		}
		late := w.enterAt("Late", 0, 2, 600, 600)
		hero, seat := late.own(), late.at()
		requireRefusal(w.t, late.EnterDungeon(w.t.Context(), "Lions"), room.ErrFull)
		requireRefusal(w.t, late.EnterDungeon(w.t.Context(), "x"), ErrName)
		time.Sleep(2 * time.Second)
		require.Equal(w.t, []any{hero, seat}, []any{late.own(), late.at()}, "a refused journey changes nothing")
	})
}

// TestWorldThroughFailures: six heroes hunt, gather and cross a border while each node is deployed, crashes and is
// cut off. No hero is ever in two lines. In the end, each hero is in one line, and the players have the
// experience, the gold and the drop of each dead monster exactly once.
func TestWorldThroughFailures(t *testing.T) {
	testlevel.Landing(t, "three nodes for several minutes")
	for seed := uint64(1); seed <= *seeds; seed++ {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { playThroughFailures(t, seed) })
		})
	}
}

// borderTables has a third zone for the world boss, which no hero visits.
func borderTables() map[string]string {
	tables := maps.Clone(strawTables)
	tables["Zones.csv"] = "ID,Name,Town,East,West\n3,Home,640|640,,\n1,West,640|640,2,\n2,East,640|640,,1\n"
	return tables
}

func playThroughFailures(t *testing.T, seed uint64) {
	const monsters = 300 // in each zone
	w := startWorldWith(t, seed, borderTables())
	camp := map[int64]float32{1: ZoneSize - 100, 2: 100}
	var players []*drillPlayer
	for i := range 6 {
		zone := int64(1 + i%2)
		players = append(players, w.enterAt(fmt.Sprint("Hero", i), i%3, zone, camp[zone], 640))
	}
	lines := []string{players[0].at().Room, players[1].at().Room}
	for zone, x := range camp {
		for range monsters / 100 {
			w.spawn(zone, slime, 100, x, 640)
		}
	}
	time.Sleep(6 * time.Second) // the monsters are saved

	playing, stop := context.WithCancel(t.Context())
	var all sync.WaitGroup
	journeys := make([]int, len(players))
	for i, p := range players {
		all.Go(func() { journeys[i] = p.roam(playing) })
	}
	for _, fail := range w.failures() {
		for node := range w.Size() {
			watching, stopWatching := context.WithCancel(t.Context())
			witness := w.Node((node + 1) % w.Size())
			var watcher sync.WaitGroup
			watcher.Go(func() { w.watchSeats(watching, witness) })
			fail(node)
			time.Sleep(5*time.Second + time.Duration(seed*37%100)*time.Millisecond)
			stopWatching()
			watcher.Wait()
		}
	}
	stop()
	all.Wait()
	time.Sleep(failover)

	var xp, gold, items int64
	seats := w.seats(w.anyNode(), time.Millisecond)
	for i, p := range players {
		self := p.self()
		xp, gold, items = xp+self.XP, gold+self.Gold-startGold, items+int64(count(self.Bag, jelly))
		require.Equal(t, 1, seats[p.ref.ID], p.name)
		require.Equal(t, p.name, p.own().Name)
		require.Greater(t, journeys[i], 3, p.name)
	}
	dead := int64(2 * monsters)
	for _, key := range lines {
		d, err := w.line(t.Context(), w.anyNode(), key)
		require.NoError(t, err)
		dead -= int64(len(d.Monsters))
		items += int64(len(d.Loot))
	}
	t.Logf("%d kills, %v journeys", dead, journeys)
	require.Greater(t, dead, int64(100))
	require.Equal(t, []int64{8 * dead, 6 * dead, dead}, []int64{xp, gold, items}, "experience, gold and drops")
}

// roam hunts and gathers, and then crosses the border, until ctx ends. It returns the number of its journeys.
func (p *drillPlayer) roam(ctx context.Context) (journeys int) {
	for ctx.Err() == nil {
		for range 3 {
			p.hunt()
			for ctx.Err() == nil && p.gather() {
			}
		}
		from := p.view().Map.Zone
		for ctx.Err() == nil && p.view().Map.Zone == from {
			p.stepTo(map[int64]float32{1: ZoneSize - 1, 2: 1}[from], p.own().Pos[1])
			time.Sleep(attackEvery)
		}
		journeys++
	}
	return journeys
}

func (w *drillWorld) watchSeats(ctx context.Context, from *troupe.Node) {
	for ctx.Err() == nil {
		time.Sleep(5*tickEvery + time.Millisecond)
		for player, seats := range w.seats(from, time.Millisecond) {
			if seats > 1 {
				w.t.Errorf("player %d is in %d lines", player, seats)
			}
		}
	}
}
