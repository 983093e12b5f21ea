// SPDX-License-Identifier: MIT

package rollout_test

import (
	"context"
	"errors"
	"fmt"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/rollout"
)

// Rules are the settings that operators change while the game runs.
type Rules struct{ GoldRate int }

// parseRules runs on every node. An error refuses the version.
func parseRules(_ context.Context, files map[string][]byte) (any, error) {
	rules := new(Rules)
	return rules, rollout.DecodeJSON(files, "rules.json", rules)
}

// An operator applies a file, has a misspelled one refused, and rolls back.
func Example() {
	ctx := context.Background()
	node, err := troupe.New(troupe.Config{})
	panicOn(err)
	set, err := rollout.Join(node, "rules", rollout.Prepare(parseRules)) // or in the Setup of a server.Part
	panicOn(err)
	panicOn(node.Start(ctx))
	defer func() { panicOn(node.Stop(ctx)) }()

	goldRate := func() int { // as in a player's handler
		if v := set.For(troupe.ID("player", 42)); v != nil {
			return v.Value.(*Rules).GoldRate
		}
		return 1 // the built-in value
	}
	panicOn(set.Apply(ctx, map[string][]byte{"rules.json": []byte(`{"GoldRate": 2}`)}, "gold weekend"))
	fmt.Println("rate:", goldRate())

	err = set.Apply(ctx, map[string][]byte{"rules.json": []byte(`{"GoldRat": 3}`)}, "even more gold")
	fmt.Println("refused:", errors.Is(err, rollout.ErrRefused))

	panicOn(set.Undo(ctx, "the weekend is over"))
	fmt.Println("rate:", goldRate())
	// Output:
	// rate: 2
	// refused: true
	// rate: 1
}

func panicOn(err error) {
	if err != nil {
		panic(err)
	}
}
