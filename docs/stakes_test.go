// SPDX-License-Identifier: MIT

package docs

import "testing"

// The guide to stakes shows the code that the model of rooms tests.
func TestStakesGuide(t *testing.T) {
	checkRecipes(t, readPage(t, "guides/rooms/stakes.md"), "../gate/room/internal/roommodel/cash/*.go")
}
