// SPDX-License-Identifier: MIT

package docs

import "testing"

func TestWorldGuidesQuoteTheExample(t *testing.T) {
	for _, name := range []string{"maps", "loot", "crowds"} {
		checkRecipes(t, readPage(t, "guides/world/"+name+".md"), "../examples/mmo/game/*.go")
	}
	checkRecipes(t, readPage(t, "guides/world/lasting.md"), "../examples/room/lasting/*.go")
}
