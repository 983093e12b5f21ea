// SPDX-License-Identifier: MIT

package game

import (
	"cmp"
	"slices"

	"github.com/troupe-go/troupe/examples/mmo/content"
)

// WorldBoss lives in each line of the first zone. It is not a row of Monsters, so that it also exists with
// the tables that an older world has stored. The IDs of rows are positive.
const WorldBoss int32 = -1

func worldBoss() content.Monster {
	const ring, potion = 5, 1
	return content.Monster{
		ID: WorldBoss, Name: "Bone Giant", Look: 4, HP: 12000, Damage: 14, Speed: 4, Aggro: 30, XP: 6000, Gold: 2000, Respawn: 30,
		Drops: []content.Drop{{Item: ring, Chance: 0.3}, {Item: potion, Chance: 1}},
	}
}

func worldBossHome() content.Spawn {
	return content.Spawn{Monster: WorldBoss, Count: 1, X: 830, Y: 800, Radius: 20}
}

// rankedAttackers is the length of a boss's damage ranking.
const rankedAttackers = 5

// BossFight is what all players of a line see of its boss, also from afar.
type BossFight struct {
	Name      string // empty in a line without a boss
	HP, MaxHP int32
	Home      [2]float32
	Ranking   []Attacker
}

// Attacker is a place in a damage ranking.
type Attacker struct {
	Name   string
	Damage int32
}

func (m *Monster) isBoss() bool { return m.ID == int64(WorldBoss) || m.ID == int64(cryptLord) }

// showBoss runs once a second, because each change is pushed to the whole line.
func (l *Line) showBoss(m *Monster) {
	fight := BossFight{Name: m.Name, HP: m.HP, MaxHP: m.MaxHP}
	fight.Home = [2]float32{m.Home.X, m.Home.Y}
	for _, h := range l.bestAttackers(m) {
		fight.Ranking = append(fight.Ranking, Attacker{h.Name, m.Damage[h.ID]})
	}
	l.Doc.Data.Boss = fight
	l.tellLowerPlaces(m)
}

// DamagePlace tells an attacker its own place, if BossFight.Ranking is too short for it.
//
//troupe:live 6 event
type DamagePlace struct {
	Place  int32 `live:"all"` // counted from 1
	Damage int32 `live:"all"`
}

func (l *Line) tellLowerPlaces(m *Monster) {
	for i, h := range l.attackersByDamage(m) {
		if i >= rankedAttackers {
			l.EmitTo(h.Seat, &DamagePlace{Place: int32(i + 1), Damage: m.Damage[h.ID]})
		}
	}
}

// attackers returns the heroes in the line who have hurt a monster.
func (l *Line) attackers(m *Monster) (heroes []*Hero) {
	for h := range l.heroes {
		if m.Damage[h.ID] > 0 {
			heroes = append(heroes, h)
		}
	}
	return heroes
}

func (l *Line) attackersByDamage(m *Monster) []*Hero {
	heroes := l.attackers(m)
	slices.SortStableFunc(heroes, func(a, b *Hero) int { return cmp.Compare(m.Damage[b.ID], m.Damage[a.ID]) })
	return heroes
}

func (l *Line) bestAttackers(m *Monster) []*Hero {
	heroes := l.attackersByDamage(m)
	return heroes[:min(len(heroes), rankedAttackers)]
}
