// SPDX-License-Identifier: MIT

package matchmaking_test

import (
	"fmt"

	"github.com/troupe-go/troupe/matchmaking"
)

// This rule pairs parties of equal size.
func ExampleRule() {
	type Ticket struct{}
	type Party = matchmaking.Party[Ticket]
	var mirror matchmaking.Rule[Ticket] = func(_ string, waiting []Party) (groups [][]Party) {
		open := map[int]Party{}
		for _, party := range waiting {
			size := len(party.Players)
			if other, ok := open[size]; ok {
				groups = append(groups, []Party{other, party})
				delete(open, size)
			} else {
				open[size] = party
			}
		}
		return groups
	}

	of := func(size int) Party { return Party{Players: make([]matchmaking.Player[Ticket], size)} }
	for _, group := range mirror("ranked", []Party{of(2), of(1), of(2)}) {
		fmt.Println(len(group[0].Players), "against", len(group[1].Players))
	}
	// Output: 2 against 2
}
