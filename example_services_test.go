// SPDX-License-Identifier: MIT

// Examples of shared services: dependencies, pools, stubs, topics, IDs, metrics and tracing.

package troupe_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"log/slog"
	"strings"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
)

// Dictionary is a dependency. It is not an actor, and is safe for concurrent use.
type Dictionary struct{ words map[string]string }

// Translator looks words up.
type Translator struct {
	troupe.Actor
	dictionary *Dictionary
}

// OnActivate finds the dictionary.
func (t *Translator) OnActivate(context.Context) error {
	var ok bool
	if t.dictionary, ok = troupe.Service[*Dictionary](t); !ok {
		return fmt.Errorf("no dictionary was provided")
	}
	return nil
}

// Translate translates.
func (t *Translator) Translate(_ context.Context, word string) (string, error) {
	return t.dictionary.words[strings.ToLower(word)], nil
}

// Dependency injection: the node creates actors, so they have no constructor arguments. Provide
// registers a value with the node, and Service looks it up by type.
func ExampleProvide() {
	ctx := context.Background()
	node, err := troupe.New(troupe.Config{})
	if err != nil {
		log.Fatal(err)
	}
	troupe.Provide(node, &Dictionary{words: map[string]string{"dragon": "Drache"}})
	if err := node.Register(troupe.Virtual[Translator]("translator")); err != nil {
		log.Fatal(err)
	}
	if err := node.Start(ctx); err != nil {
		log.Fatal(err)
	}
	defer node.Stop(ctx)

	var word string
	err = node.Call(ctx, troupe.ID("translator", 1), "Translate", &word, "Dragon")
	fmt.Println(word, err)
	// Output:
	// Drache <nil>
}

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

// Weather is what is published. All messages of a topic have one type.
type Weather struct{ Sky string }

// Farm subscribes to the weather when it is activated.
type Farm struct {
	troupe.Actor
	sky         string
	unsubscribe func()
}

// OnActivate subscribes: a subscription ends with the instance.
func (f *Farm) OnActivate(context.Context) error {
	var err error
	f.unsubscribe, err = troupe.Subscribe(f, "weather", func(_ context.Context, w Weather) { f.sky = w.Sky })
	return err
}

// Sky returns the last weather that the farm received.
func (f *Farm) Sky(context.Context) (string, error) { return f.sky, nil }

// Close ends the subscription.
func (f *Farm) Close(context.Context) error {
	f.unsubscribe()
	return nil
}

// Publish/subscribe: Publish puts a message into the mailbox of every actor that has subscribed
// to the topic.
func ExampleSubscribe() {
	ctx := context.Background()
	node, err := troupe.New(troupe.Config{})
	if err != nil {
		log.Fatal(err)
	}
	if err := errors.Join(node.Register(troupe.Virtual[Farm]("farm")), node.Start(ctx)); err != nil {
		log.Fatal(err)
	}
	defer node.Stop(ctx)

	sky := func(id int64) string {
		var s string
		if err := node.Call(ctx, troupe.ID("farm", id), "Sky", &s); err != nil {
			fmt.Println(err)
		}
		return s
	}
	sky(1) // activates
	sky(2)
	fmt.Println(troupe.Publish(node, "weather", Weather{"rain"}))
	fmt.Println(sky(1), sky(2))

	_ = node.Call(ctx, troupe.ID("farm", 2), "Close", nil)
	fmt.Println(troupe.Publish(node, "weather", Weather{"sun"}))
	fmt.Println(sky(1), sky(2))

	fmt.Println(troupe.Publish(node, "weather", "hail")) // not a Weather
	// Output:
	// <nil>
	// rain rain
	// <nil>
	// sun rain
	// publish "weather": troupe: bad arguments: subscribers take troupe_test.Weather, got string
}

// Chat is a topic that each tavern owns.
const Chat troupe.ActorTopic[string] = "chat"

// Tavern publishes to its own topic.
type Tavern struct{ troupe.Actor }

// Say sends a line to the tavern's guests.
func (t *Tavern) Say(_ context.Context, line string) error { return Chat.Publish(t, line) }

// Guest listens to the tavern with its own ID.
type Guest struct {
	troupe.Actor
	lines []string
}

// OnActivate subscribes, so that the subscription continues after a move or a restart.
func (g *Guest) OnActivate(context.Context) error {
	_, err := Chat.Subscribe(g, troupe.ID("tavern", g.ID()), func(_ context.Context, line string) {
		g.lines = append(g.lines, line)
	})
	return err
}

// Lines returns what the guest has received.
func (g *Guest) Lines(context.Context) ([]string, error) { return g.lines, nil }

// An actor topic belongs to one actor, and costs nothing on nodes that do not use it.
func ExampleActorTopic() {
	ctx := context.Background()
	node, err := troupe.New(troupe.Config{})
	if err != nil {
		log.Fatal(err)
	}
	err = node.Register(troupe.Virtual[Tavern]("tavern"), troupe.Virtual[Guest]("guest"))
	if err := errors.Join(err, node.Start(ctx)); err != nil {
		log.Fatal(err)
	}
	defer node.Stop(ctx)

	lines := func(id int64) (list []string) {
		if err := node.Call(ctx, troupe.ID("guest", id), "Lines", &list); err != nil {
			fmt.Println(err)
		}
		return list
	}
	lines(1) // activates
	lines(2)
	fmt.Println(node.Call(ctx, troupe.ID("tavern", 1), "Say", nil, "hello"))
	fmt.Println(lines(1), lines(2))
	// Output:
	// <nil>
	// [hello] []
}

// Snowflake IDs are unique without coordination. An ID consists of the time, a worker number
// that no other generator has, and a counter. While the clock is a few seconds behind, Next
// returns an error instead of a duplicate.
func ExampleSnowflakes() {
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	ids, err := troupe.NewSnowflakes(troupe.SnowflakeConfig{
		Worker: 7,
		Clock:  func() time.Time { return now },
	})
	if err != nil {
		fmt.Println(err)
		return
	}
	id, err := ids.Next()
	parts, _ := ids.Decompose(id)
	fmt.Println(id, err, parts.Time.UTC(), parts.Worker, parts.Sequence)

	many := make([]int64, 3) // for little more than the cost of one
	fmt.Println(ids.NextN(many), many[2]-id)

	now = now.Add(-10 * time.Second)
	_, err = ids.Next()
	fmt.Println(errors.Is(err, troupe.ErrClockBackwards), err)

	now = now.Add(-time.Hour) // the clock was wrong: nobody waits for an hour
	next, err := ids.Next()
	fmt.Println(next-many[2], err)
	// Output:
	// 2006515713438674944 <nil> 2026-01-01 00:00:00 +0000 UTC 7 0
	// <nil> 3
	// true troupe: clock stepped backwards: 10s behind, at most 1s tolerated
	// 1 <nil>
}

// FormatSnowflake turns an ID into a short code for players. A typing mistake in the code gives
// an error instead of another player's ID.
func ExampleFormatSnowflake() {
	code, err := troupe.FormatSnowflake(2006515713438674944)
	fmt.Println(code, err)
	fmt.Println(troupe.ParseSnowflake("BZSRU PR8HY HYYS"))
	fmt.Println(troupe.ParseSnowflake("bzsru-pr8hy-yhys"))
	// Output:
	// bzsru-pr8hy-hyys <nil>
	// 2006515713438674944 <nil>
	// 0 troupe: invalid snowflake code: the check character does not match; look for a typing mistake
}

// tally is a Metrics that adds up. Package observe/prom has one for Prometheus.
type tally struct {
	troupe.NoMetrics // stays compatible when methods are added
	mu               sync.Mutex
	sums             map[string]int64
}

// Add is called on hot paths and must not block.
func (t *tally) Add(c troupe.Counter, kind string, n int64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.sums[kind+"."+c.String()] += n
}

// Parrot is an actor whose turns are counted.
type Parrot struct{ troupe.Actor }

// Say fails for long words.
func (p *Parrot) Say(_ context.Context, word string) error {
	if len(word) > 5 {
		panic("too long")
	}
	return nil
}

// Monitoring: the node reports counters and samples per kind to the Metrics interface. Each
// reason for dropping a message has its own counter.
func ExampleMetrics() {
	ctx := context.Background()
	metrics := &tally{sums: map[string]int64{}}
	node, err := troupe.New(troupe.Config{
		Logger:  slog.New(slog.DiscardHandler),
		Metrics: metrics,
	})
	if err != nil {
		log.Fatal(err)
	}
	if err := errors.Join(node.Register(troupe.Virtual[Parrot]("parrot")), node.Start(ctx)); err != nil {
		log.Fatal(err)
	}
	for _, word := range []string{"hello", "Polly", "cracker"} {
		_ = node.Call(ctx, troupe.ID("parrot", 1), "Say", nil, word)
	}
	if err := node.Stop(ctx); err != nil {
		fmt.Println(err)
	}
	fmt.Println(metrics.sums["parrot.turns"], metrics.sums["parrot.panics"], metrics.sums["parrot.restarts"])
	fmt.Println(node.Count("parrot", troupe.CountTurns)) // the node keeps them as well
	// Output:
	// 3 1 1
	// 3
}

// Hop forwards a call.
type Hop struct{ troupe.Actor }

// Jump jumps that many times and returns the trace that it finds.
func (h *Hop) Jump(ctx context.Context, times int) (string, error) {
	if times == 0 {
		trace, ok := troupe.TraceOf(ctx)
		return fmt.Sprintf("%x %t", trace.TraceID[:2], ok), nil
	}
	var seen string
	err := troupe.CallFrom(ctx, h, troupe.ID("hop", h.ID()+1), "Jump", &seen, times-1)
	return seen, err
}

// Distributed tracing: a W3C trace context is propagated with calls, through every actor and
// across nodes.
func ExampleWithTrace() {
	ctx := context.Background()
	node, err := troupe.New(troupe.Config{})
	if err != nil {
		log.Fatal(err)
	}
	if err := errors.Join(node.Register(troupe.Virtual[Hop]("hop")), node.Start(ctx)); err != nil {
		log.Fatal(err)
	}
	defer node.Stop(ctx)

	traced := troupe.WithTrace(ctx, troupe.TraceContext{TraceID: [16]byte{0xab, 0xcd}})
	var seen string
	err = node.Call(traced, troupe.ID("hop", 1), "Jump", &seen, 3)
	fmt.Println(seen, err)
	err = node.Call(ctx, troupe.ID("hop", 1), "Jump", &seen, 3)
	fmt.Println(seen, err)
	// Output:
	// abcd true <nil>
	// 0000 false <nil>
}
