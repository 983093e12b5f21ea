// SPDX-License-Identifier: MIT

package game

import (
	"context"
	"fmt"

	"github.com/troupe-go/troupe/jobs"
)

// maxCompensation stops an operator's typo before it reaches every player.
const maxCompensation = 100_000

// Compensate pays gold after an outage. An operator runs it on all players as a job, and support on one player.
//
//troupe:step
//troupe:job
//troupe:support
func (p *Player) Compensate(_ context.Context, gold int64) error {
	d := &p.Doc.Data
	switch {
	case gold < 1 || gold > maxCompensation:
		return fmt.Errorf("a compensation is 1 to %d gold", maxCompensation)
	case d.Name == "":
		return jobs.ErrSkip // the character was never created
	}
	d.book(gold, 0, 0)
	d.Compensated += gold
	return nil
}
