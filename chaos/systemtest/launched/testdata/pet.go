// SPDX-License-Identifier: MIT

package grown

import "github.com/troupe-go/troupe"

// Pet gives the flow charts a palette.
type Pet struct {
	troupe.Actor
	meals int
}

// eat counts a meal.
//
//troupe:chart
func (p *Pet) eat() { p.meals++ }
