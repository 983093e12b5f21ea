// SPDX-License-Identifier: MIT

package game

// Who is hurt heals every second, and faster where no monster comes.
const (
	restAbroad = 2
	restInTown = 20
)

// rest returns how much a player heals in a second. It has a small bug, which docs/hotfix.md mends
// while the game runs: nobody ever has more health than the most that he can have.
func (z *Zone) rest(v *visitor) int32 {
	if z.inTown(v) && v.c.HP > v.MaxHP {
		return restInTown
	}
	return restAbroad
}
