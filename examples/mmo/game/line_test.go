// SPDX-License-Identifier: MIT

package game

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/internal/testlevel"
)

func requireRefusal(t *testing.T, err error, want *troupe.UserError) {
	t.Helper()
	var status *client.StatusError
	require.ErrorAs(t, err, &status)
	require.Equal(t, want.Code, status.User, status.Text)
}

func TestFullLineOpensAnother(t *testing.T) {
	inWorldWith(t, strawTables, func(w *drillWorld) {
		t, ctx := w.t, w.t.Context()
		var players []*drillPlayer
		for i := range 4 {
			players = append(players, w.enterAt(fmt.Sprint("Hero", i), i%3, 1, 600, 600))
		}
		first, last := players[0], players[3]
		lines, err := last.Lines(ctx)
		require.NoError(t, err)
		require.Len(t, lines, 2)
		require.Equal(t, []int32{3, 1, 3}, []int32{lines[0].Players, lines[1].Players, lines[0].MaxPlayers})
		require.Len(t, first.sees(KindHero), 3)
		require.Len(t, last.sees(KindHero), 1)

		seat := last.own().Serial
		requireRefusal(t, last.SwitchLine(ctx, lines[0].Key), room.ErrFull)
		requireRefusal(t, last.SwitchLine(ctx, "1~3"), ErrNoLine)
		require.NoError(t, first.SwitchLine(ctx, lines[1].Key))
		time.Sleep(time.Second)
		require.Equal(t, lines[1].Key, first.at().Room)
		require.Equal(t, [2]float32{600, 600}, first.own().Pos)
		require.Equal(t, []any{lines[1].Key, seat}, []any{last.at().Room, last.own().Serial}, "a refused player keeps its hero")

		first.teleport(2, 600, 600)
		requireRefusal(t, first.SwitchLine(ctx, lines[1].Key), ErrNoLine)
	})
}

// rareTables have a slime in zone 2 that returns after ten minutes.
var rareTables = map[string]string{
	"Zones.csv":    rareZones,
	"Monsters.csv": "ID,Name,HP,XP,Gold,Respawn\n1,Golden Slime,1,8,5000,600\n2,Wolf,1,1,0,\n",
}

const rareZones = "ID,Name,Town,East,West,Spawns[1].Monster,Spawns[1].Count,Spawns[1].X,Spawns[1].Y\n" +
	"1,West,640|640,2,,,,,\n2,East,640|640,,1,1,1,200,200\n"

func TestRareMonsterStaysDead(t *testing.T) {
	testlevel.Landing(t, "three nodes for ten minutes")
	inWorldWith(t, rareTables, func(w *drillWorld) {
		t, ann := w.t, w.enterAt("Ann", 0, 2, 210, 200)
		require.Len(t, ann.sees(KindFoe), 1)
		ann.huntUntil(func() bool { return len(ann.sees(KindFoe)) == 0 })
		require.NoError(t, ann.SwitchToOtherLine(t.Context()))
		time.Sleep(2 * time.Second)
		require.Equal(t, "2~2", ann.at().Room)
		require.Empty(t, ann.lineState().Monsters, "another line has no second one")

		require.NoError(t, ann.ReturnHome(t.Context()))
		monsters := func() int32 {
			zone, err := ZoneOf(w.anyNode(), 2).Status(t.Context())
			require.NoError(t, err)
			require.Len(t, zone.Lines, 2)
			return zone.Monsters
		}
		time.Sleep(9 * time.Minute)
		require.Zero(t, monsters())
		time.Sleep(time.Minute)
		require.EqualValues(t, 1, monsters())
	})
}

func TestLineFollowsNewTables(t *testing.T) {
	inWorldWith(t, rareTables, func(w *drillWorld) {
		t, ann := w.t, w.enterAt("Ann", 0, 2, 210, 200)
		ann.huntUntil(func() bool { return len(ann.sees(KindFoe)) == 0 })
		apply := func(zones string) []*Monster {
			require.NoError(t, os.WriteFile(filepath.Join(w.contentDir, "Zones.csv"), []byte(zones), 0o600))
			w.RestartAll()
			time.Sleep(10 * time.Second)
			return ann.lineState().Monsters
		}
		require.Empty(t, apply(strings.Replace(rareZones, "1,1,200,200", "1,1,300,300", 1)), "a new home revives no monster")
		require.Len(t, apply("ID,Name,Cap,Spawns[1].Monster,Spawns[1].Count\n1,West,,,\n2,East,7,2,3\n"), 3)
		lines, err := ann.Lines(t.Context())
		require.NoError(t, err)
		require.EqualValues(t, 7, lines[0].MaxPlayers)
	})
}

func TestReturnHomeLeadsToTheSquare(t *testing.T) {
	inWorldWith(t, strawTables, func(w *drillWorld) {
		ann := w.enterAt("Ann", 0, 1, 100, 100)
		for zone := range int64(2) {
			ann.teleport(1+zone, 100, 100)
			require.NoError(w.t, ann.ReturnHome(w.t.Context()))
			time.Sleep(time.Second)
			require.Equal(w.t, []any{int64(1), [2]float32{640, 684}}, []any{ann.self().Zone, ann.own().Pos})
		}
	})
}

func TestSpectatorSeesTheBossAndHasNoHero(t *testing.T) {
	inWorldWith(t, strawTables, func(w *drillWorld) {
		ann := w.enterAt("Ann", 0, 1, 100, 100)
		require.Empty(w.t, ann.sees(KindFoe))
		require.NoError(w.t, ann.WatchLine(w.t.Context(), ann.at().Room))
		time.Sleep(10 * time.Second)
		require.Len(w.t, ann.sees(KindFoe), 1)
		w.RestartAll()
		time.Sleep(10 * time.Second)
		require.Len(w.t, ann.sees(KindFoe), 1, "a deploy keeps the spectator")
		require.Zero(w.t, ann.own())
		require.Nil(w.t, ann.lineState().hero(ann.ref.ID))
		_, err := ann.Join(w.t.Context())
		require.NoError(w.t, err)
		time.Sleep(time.Second)
		require.Equal(w.t, [2]float32{100, 100}, ann.own().Pos)
	})
}

func TestLogoutKeepsThePosition(t *testing.T) {
	inWorldWith(t, strawTables, func(w *drillWorld) {
		ann, bob := w.enterAt("Ann", 0, 2, 600, 600), w.enterAt("Bob", 1, 2, 600, 600)
		require.NoError(w.t, ann.Move(w.t.Context(), 620*Scale, 600*Scale))
		require.NoError(w.t, ann.session.Close())
		time.Sleep(time.Second)
		require.Len(w.t, bob.sees(KindHero), 1)
		self := ann.self()
		require.Equal(w.t, []float32{2, 620}, []float32{float32(self.Zone), self.X})
	})
}

func TestMonstersHunt(t *testing.T) {
	inWorld(t, func(w *drillWorld) {
		ann := w.enterAt("Ann", 0, 1, 200, 200)
		w.spawn(1, wolf, 3, 200, 200) // it sees farther than Spawn spreads them
		time.Sleep(4 * time.Second)
		require.Less(w.t, ann.own().HP, int32(startHP))
	})
}

func TestLineLearnsOfAllGear(t *testing.T) {
	inWorldWith(t, strawTables, func(w *drillWorld) {
		t, ann := w.t, w.enterAt("Ann", 0, 1, 600, 600)
		attack := func() int32 {
			time.Sleep(2 * tickEvery)
			return ann.lineState().hero(ann.ref.ID).Attack
		}
		require.EqualValues(t, 9, attack())
		_, err := ann.Buy(t.Context(), sword, 1, 1, 0)
		require.NoError(t, err)
		require.EqualValues(t, 15, attack())
		_, err = ann.Sell(t.Context(), sword, 1, 0, 0)
		require.NoError(t, err)
		require.EqualValues(t, 9, attack())
		ann.grant(sword, 1)
		require.EqualValues(t, 15, attack())
	})
}

// The quest pays once for five wolves, also with a restart in the middle.
func TestWolvesQuest(t *testing.T) {
	inWorldWith(t, strawTables, func(w *drillWorld) {
		const shield = 4
		ann := w.enterAt("Ann", 0, 2, 200, 200)
		ann.grant(shield, maxStack)
		ann.grant(shield, maxStack)
		ann.grant(shield, 1)
		slay := func(wolves int32) {
			w.spawn(2, wolf, wolves, 200, 200)
			ann.huntUntil(func() bool { return len(ann.sees(KindFoe)) == 0 })
			time.Sleep(3 * time.Second)
		}
		slay(3)
		require.EqualValues(w.t, startGold, ann.self().Gold)
		w.Stop(w.nodeOf(ann.ref))
		time.Sleep(5 * time.Second)
		slay(4)
		require.EqualValues(w.t, startGold+100, ann.self().Gold)
		require.EqualValues(w.t, 2*maxStack+2, count(ann.self().Bag, shield), "gifts and rewards add to a full stack")
	})
}

func TestBossPaysByDamageAndDropsPersonalLoot(t *testing.T) {
	testlevel.Landing(t, "a fight of five minutes")
	inWorldWith(t, strawTables, func(w *drillWorld) {
		const shield, ring = 4, 5
		t, home, boss := w.t, worldBossHome(), worldBoss()
		ann, bob := w.enterAt("Ann", 0, 1, home.X-70, home.Y), w.enterAt("Bob", 1, 1, home.X-70, home.Y)
		cid := w.enterAt("Cid", 2, 1, 100, 100)
		for _, p := range []*drillPlayer{ann, bob} {
			p.grant(shield, 1)
		}
		bob.huntUntil(func() bool { return len(bob.view().Boss.Ranking) == 1 })
		bob.teleport(1, 100, 100)
		ann.grant(sword, 1)
		ann.grant(ring, 1)
		ann.huntUntil(func() bool { return ann.view().Boss.HP == 0 })
		time.Sleep(tickEvery)
		ranking := cid.view().Boss.Ranking
		require.Len(t, ranking, 2, "a player far away sees the ranking")
		require.Equal(t, []string{"Ann", "Bob"}, []string{ranking[0].Name, ranking[1].Name})
		require.EqualValues(t, boss.HP, ranking[0].Damage+ranking[1].Damage)
		time.Sleep(3 * time.Second)
		require.InDelta(t, float64(ranking[0].Damage)/2, ann.self().XP, 1)
		require.InDelta(t, float64(ranking[1].Damage)/2, bob.self().XP, 1)
		require.Zero(t, cid.self().XP)

		loot := ann.lineState().Loot
		require.NotEmpty(t, loot, "Bob's potion")
		at := loot[len(loot)-1]
		cid.teleport(1, at.X(), at.Y())
		time.Sleep(3 * time.Second)
		require.Empty(t, cid.sees(KindLoot))
		require.Zero(t, count(cid.self().Bag, potion))
		bob.teleport(1, at.X(), at.Y())
		for bob.gather() {
		}
		time.Sleep(3 * time.Second)
		require.EqualValues(t, 1, count(bob.self().Bag, potion))
	})
}
