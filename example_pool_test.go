// SPDX-License-Identifier: MIT

package troupe_test

import (
	"context"
	"errors"
	"fmt"
	"log"

	"github.com/troupe-go/troupe"
)

// Path finds paths on a map. It is stateless, so any member of the pool can handle a request.
type Path struct{ troupe.Actor }

// Find returns the length of the path and the ID of the pool member.
func (p *Path) Find(_ context.Context, from, to int) (int, int64, error) {
	return max(from-to, to-from), p.ID(), nil
}

// A pool limits concurrency: it has a fixed number of actors on each node. Pick chooses a
// member round-robin. PickFor chooses the same member for the same key, which keeps the
// messages of a key in order.
func ExamplePool() {
	ctx := context.Background()
	node, err := troupe.New(troupe.Config{})
	if err != nil {
		log.Fatal(err)
	}
	if err := errors.Join(node.Register(troupe.Pool[Path]("path", troupe.Size(2))), node.Start(ctx)); err != nil {
		log.Fatal(err)
	}
	defer node.Stop(ctx)

	used := map[int64]int{}
	for range 10 {
		var length int
		var member int64
		if err := node.Call(ctx, troupe.Pick(node, "path").Ref(), "Find", troupe.Results(&length, &member), 3, 8); err != nil {
			fmt.Println(err)
		}
		used[member]++
	}
	fmt.Println(used)
	for _, key := range []int64{41, 42, 41} {
		fmt.Println(key, "goes to", troupe.PickFor(node, "path", key).Ref())
	}
	// Output:
	// map[0:5 1:5]
	// 41 goes to path/1
	// 42 goes to path/0
	// 41 goes to path/1
}
