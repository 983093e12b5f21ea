// SPDX-License-Identifier: MIT

package troupe_test

import (
	"context"
	"errors"
	"fmt"
	"log"

	"github.com/troupe-go/troupe"
)

// Guilds is a sharded service. Each shard holds the guilds whose keys map to it.
type Guilds struct {
	troupe.Actor
	members map[int64]int
}

// Join adds a member to a guild.
func (g *Guilds) Join(_ context.Context, guild int64) (int, error) {
	if g.members == nil {
		g.members = map[int64]int{}
	}
	g.members[guild]++
	return g.members[guild], nil
}

// A stub spreads a service over many actors and nodes. It has a fixed number of shards, and a
// key always belongs to the same shard.
func ExampleStub() {
	ctx := context.Background()
	node, err := troupe.New(troupe.Config{})
	if err != nil {
		log.Fatal(err)
	}
	err = node.Register(troupe.Stub[Guilds]("guilds", troupe.Shards(8)))
	if err := errors.Join(err, node.Start(ctx)); err != nil {
		log.Fatal(err)
	}
	defer node.Stop(ctx)

	for _, guild := range []int64{7, 8, 7} {
		shard := troupe.StubFor(node, "guilds", guild).Ref()
		var members int
		err := node.Call(ctx, shard, "Join", &members, guild)
		fmt.Println("guild", guild, "in", shard, "members", members, err)
	}
	fmt.Println("shards", node.Active("guilds"))
	// Output:
	// guild 7 in guilds/4 members 1 <nil>
	// guild 8 in guilds/0 members 1 <nil>
	// guild 7 in guilds/4 members 2 <nil>
	// shards 8
}
