// SPDX-License-Identifier: MIT

package game

// The hit points that a player heals per second. Healing is faster in a town.
const (
	restAbroad = 2
	restInTown = 20
)

// rest returns how much a player heals in a second. It has a deliberate bug, which docs/operate/hotfix.md fixes while
// the game runs: HP never exceeds MaxHP, so the town's rate never applies.
func (l *Line) rest(h *Hero) int32 {
	if l.inTown(&h.Creature) && h.HP > h.MaxHP {
		return restInTown
	}
	return restAbroad
}
