// SPDX-License-Identifier: MIT

package troupe_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"log/slog"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
)

// Cron and daylight saving time: a time that is skipped fires at the end of the gap, and a time
// that occurs twice fires once. Actor.Cron runs a function on an actor's turn by such a
// schedule.
func ExampleParseCron() {
	reset, err := troupe.ParseCron("CRON_TZ=Europe/Berlin 30 2 * * *", nil)
	if err != nil {
		fmt.Println(err)
		return
	}
	at := time.Date(2026, 3, 28, 12, 0, 0, 0, time.UTC)
	for range 2 { // in the night to 29 March, clocks skip 02:30
		at, _ = reset.Next(at)
		fmt.Println(at)
	}
	_, err = troupe.ParseCron("0 25 * * *", nil)
	fmt.Println(err)
	// Output:
	// 2026-03-29 03:00:00 +0200 CEST
	// 2026-03-30 02:30:00 +0200 CEST
	// troupe: bad cron specification "0 25 * * *": column 3: hour: 25 is not in 0-23
}

// Quests are a player's tasks of the day.
type Quests struct {
	troupe.Actor
	schedule troupe.CronSchedule
	state    *QuestState
}

// QuestState is the persistent state, stored for example by package orm.
type QuestState struct {
	Done      int
	LastReset time.Time
}

// OnActivate sets the timer before it checks for a missed reset, so that no reset falls between
// the two.
func (q *Quests) OnActivate(ctx context.Context) error {
	const daily = "0 4 * * *"
	var err error
	if q.schedule, err = troupe.ParseCron(daily, time.UTC); err != nil {
		return err
	}
	q.state, _ = troupe.Service[*QuestState](q) // loaded
	if _, err = q.Cron(daily, time.UTC, q.resetIfDue); err != nil {
		return err
	}
	q.resetIfDue(ctx)
	return nil
}

func (q *Quests) resetIfDue(context.Context) {
	if due, ok := q.schedule.Next(q.state.LastReset); ok && !due.After(time.Now()) {
		q.state.Done, q.state.LastReset = 0, time.Now()
	}
}

// Done returns how many tasks are done today.
func (q *Quests) Done(context.Context) (int, error) { return q.state.Done, nil }

// A daily reset that is never missed. Cron fires only for active actors, so a player who is
// offline at 04:00 would miss it. Keep the time of the last reset in the actor's state, and
// check at each activation whether a reset is due.
func ExampleActor_Cron() {
	ctx := context.Background()
	node, err := troupe.New(troupe.Config{})
	if err != nil {
		log.Fatal(err)
	}
	if err := errors.Join(node.Register(troupe.Virtual[Quests]("quests")), node.Start(ctx)); err != nil {
		log.Fatal(err)
	}
	defer node.Stop(ctx)
	stored := &QuestState{Done: 3, LastReset: time.Now().Add(-48 * time.Hour)}
	troupe.Provide(node, stored)

	var done int
	err = node.Call(ctx, troupe.ID("quests", 42), "Done", &done)
	fmt.Println(done, err)
	fmt.Println("reset just now:", time.Since(stored.LastReset) < time.Hour)
	// Output:
	// 0 <nil>
	// reset just now: true
}

// Match asks a slow rating service and stays responsive.
type Match struct {
	troupe.Actor
	rating int
}

// Rate starts the work and returns at once.
func (m *Match) Rate(_ context.Context, answer chan int, rated chan struct{}) error {
	return troupe.Go(m,
		func(ctx context.Context) (int, error) {
			// Not on the turn: may block, must not touch m.
			select {
			case rating := <-answer:
				return rating, nil
			case <-ctx.Done():
				return 0, ctx.Err()
			}
		},
		func(rating int, err error) {
			// On the turn again: may change m.
			if err == nil {
				m.rating = rating
			}
			close(rated)
		})
}

// Rating returns the latest rating.
func (m *Match) Rating(context.Context) (int, error) { return m.rating, nil }

// A handler may block, but its actor handles no other message meanwhile. Go runs slow work on
// another goroutine and continues on the actor's turn, so the actor stays responsive.
func ExampleGo() {
	ctx := context.Background()
	node, err := troupe.New(troupe.Config{})
	if err != nil {
		log.Fatal(err)
	}
	if err := errors.Join(node.Register(troupe.Virtual[Match]("match")), node.Start(ctx)); err != nil {
		log.Fatal(err)
	}
	defer node.Stop(ctx)

	match := troupe.ID("match", 1)
	answer, rated := make(chan int), make(chan struct{})
	fmt.Println(node.Call(ctx, match, "Rate", nil, answer, rated))
	var rating int
	fmt.Println(node.Call(ctx, match, "Rating", &rating), rating) // not blocked
	answer <- 1800
	<-rated
	fmt.Println(node.Call(ctx, match, "Rating", &rating), rating)
	// Output:
	// <nil>
	// <nil> 0
	// <nil> 1800
}

// Depot buys from a slow supplier.
type Depot struct {
	troupe.Actor
	stock int
}

// Order returns at once.
func (d *Depot) Order(_ context.Context, saved chan int) error {
	return troupe.Go(d,
		func(context.Context) (int, error) { return 12, nil }, // the supplier
		func(delivered int, err error) {
			if err != nil {
				return
			}
			d.stock += delivered
			err = d.Do(func(ctx context.Context) { saved <- d.save(ctx) })
			if err != nil {
				d.Logger().Error("the delivery is not saved", "err", err)
			}
		})
}

// save stands for a write to a database, or a call to another actor.
func (d *Depot) save(context.Context) int { return d.stock }

// To save or to make a call after off-turn work, use Do. The continuation of Go has no context.
// Do provides one, on the actor's turn and before the next message.
func ExampleActor_Do() {
	ctx := context.Background()
	node, err := troupe.New(troupe.Config{})
	if err != nil {
		log.Fatal(err)
	}
	if err := errors.Join(node.Register(troupe.Virtual[Depot]("depot")), node.Start(ctx)); err != nil {
		log.Fatal(err)
	}
	defer node.Stop(ctx)

	saved := make(chan int, 1)
	fmt.Println(node.Call(ctx, troupe.ID("depot", 1), "Order", nil, saved))
	fmt.Println("saved", <-saved)
	// Output:
	// <nil>
	// saved 12
}

// Houses stands for a database.
type Houses struct {
	mu    sync.Mutex
	rooms map[int64]int
	saved chan int64
}

// House is in memory only while it is in use.
type House struct {
	troupe.Actor
	store *Houses
	rooms int
}

// OnActivate loads the state. An error would be returned to every waiting caller.
func (h *House) OnActivate(context.Context) error {
	h.store, _ = troupe.Service[*Houses](h)
	h.store.mu.Lock()
	defer h.store.mu.Unlock()
	h.rooms = h.store.rooms[h.ID()]
	return nil
}

// OnDeactivate saves. An error would keep the actor in memory.
func (h *House) OnDeactivate(context.Context) error {
	h.store.mu.Lock()
	h.store.rooms[h.ID()] = h.rooms
	h.store.mu.Unlock()
	h.store.saved <- h.ID()
	return nil
}

// Build adds a room.
func (h *House) Build(context.Context) (int, error) {
	h.rooms++
	return h.rooms, nil
}

// Only active actors use memory. A virtual actor is passivated when it is idle, or when too
// many are active, and its next message activates it again. No message is lost in between.
func ExampleVirtual() {
	ctx := context.Background()
	store := &Houses{rooms: map[int64]int{}, saved: make(chan int64, 1)}
	node, err := troupe.New(troupe.Config{})
	if err != nil {
		log.Fatal(err)
	}
	troupe.Provide(node, store)
	err = node.Register(troupe.Virtual[House]("house",
		troupe.IdleAfter(20*time.Millisecond), // to see it happen; the default is ten minutes
		troupe.MaxActive(100_000),
	))
	if err != nil {
		log.Fatal(err)
	}
	if err := node.Start(ctx); err != nil {
		log.Fatal(err)
	}
	build := func(id int64) {
		var rooms int
		err := node.Call(ctx, troupe.ID("house", id), "Build", &rooms)
		fmt.Println("house", id, "rooms", rooms, err)
	}
	build(1)
	fmt.Println("passivated", <-store.saved)
	build(1)
	if err := node.Stop(ctx); err != nil {
		fmt.Println(err)
	}
	fmt.Println("stopped", <-store.saved)
	// Output:
	// house 1 rooms 1 <nil>
	// passivated 1
	// house 1 rooms 2 <nil>
	// stopped 1
}

// Importer imports records, and panics on some of them.
type Importer struct{ troupe.Actor }

// Import fails on the first attempt for every record, and always for a bad record.
func (i *Importer) Import(_ context.Context, record string) error {
	tries, _ := troupe.Service[map[string]int](i)
	tries[record]++
	if record == "bad" || tries[record] == 1 {
		panic("cannot read " + record)
	}
	return nil
}

// Retries redelivers a message after a panic and the restart, ahead of queued messages. A
// poison message, which fails every attempt, is dead-lettered. The handler must be idempotent.
func ExampleRetries() {
	ctx := context.Background()
	tries := map[string]int{}
	letters := make(chan troupe.DeadLetter, 1)
	node, err := troupe.New(troupe.Config{
		Logger:     slog.New(slog.DiscardHandler),
		DeadLetter: func(d troupe.DeadLetter) { letters <- d },
	})
	if err != nil {
		log.Fatal(err)
	}
	troupe.Provide(node, tries)
	quick := troupe.Supervise(troupe.Supervision{Backoff: time.Millisecond})
	if err := node.Register(troupe.Virtual[Importer]("importer", troupe.Retries(2), quick)); err != nil {
		log.Fatal(err)
	}
	if err := node.Start(ctx); err != nil {
		log.Fatal(err)
	}
	defer node.Stop(ctx)

	importer := troupe.ID("importer", 1)
	err = node.Call(ctx, importer, "Import", nil, "good")
	fmt.Println(tries["good"], err)
	err = node.Call(ctx, importer, "Import", nil, "bad")
	fmt.Println(tries["bad"], errors.Is(err, troupe.ErrPoison))
	letter := <-letters
	fmt.Println("dead letter:", letter.To, letter.Method, letter.Reason)
	// Output:
	// 2 <nil>
	// 3 true
	// dead letter: importer/1 Import troupe: poison message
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

// Arena spawns fights and watches them.
type Arena struct {
	troupe.Actor
	over chan string
}

// Fight is a child of the arena.
type Fight struct {
	troupe.Actor
	rounds int
}

// Open spawns a fight. The function sets up the new instance, also after a
// restart.
func (a *Arena) Open(_ context.Context, rounds int, over chan string) (troupe.Ref, error) {
	a.over = over
	ref, err := troupe.Spawn(a, "fight", func(f *Fight) { f.rounds = rounds })
	if err != nil {
		return troupe.Ref{}, err
	}
	return ref, a.Watch(ref)
}

// OnTerminated is called when a watched actor ends. A restart does not count as an end.
func (a *Arena) OnTerminated(_ context.Context, ref troupe.Ref, cause error) {
	a.over <- fmt.Sprint(ref.Kind, " is over: ", cause)
}

// Round plays a round and ends the fight with the last one.
func (f *Fight) Round(context.Context) (int, error) {
	f.rounds--
	if f.rounds == 0 {
		f.Stop()
	}
	return f.rounds, nil
}

// Spawn creates a local actor, here as the child of another actor. Children stop with their
// parent. Watch reports when an actor ends.
func ExampleSpawn() {
	ctx := context.Background()
	node, err := troupe.New(troupe.Config{})
	if err != nil {
		log.Fatal(err)
	}
	err = node.Register(troupe.Virtual[Arena]("arena"), troupe.Local[Fight]("fight"))
	if err := errors.Join(err, node.Start(ctx)); err != nil {
		log.Fatal(err)
	}
	defer node.Stop(ctx)

	over := make(chan string)
	var fight troupe.Ref
	err = node.Call(ctx, troupe.ID("arena", 1), "Open", &fight, 2, over)
	fmt.Println(fight.Kind, fight.Node, err) // and an id that no other fight will have
	for range 2 {
		var left int
		err = node.Call(ctx, fight, "Round", &left)
		fmt.Println("rounds left", left, err)
	}
	fmt.Println(<-over)
	fmt.Println(errors.Is(node.Call(ctx, fight, "Round", nil), troupe.ErrNoActor))
	// Output:
	// fight node <nil>
	// rounds left 1 <nil>
	// rounds left 0 <nil>
	// fight is over: <nil>
	// true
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

// Dice remembers the sum of its rolls.
type Dice struct {
	troupe.Actor
	sum int
}

// Roll panics on a seven.
func (d *Dice) Roll(_ context.Context, eyes int) (int, error) {
	d.sum += eyes
	if eyes > 6 {
		panic("no such side")
	}
	return d.sum, nil
}

// After a panic, the message is not retried and its caller receives ErrPanic. Other actors are
// not affected. The kind's Supervision decides what happens to the actor.
func ExampleSupervise() {
	ctx := context.Background()
	restart := troupe.Supervision{Backoff: 10 * time.Millisecond} // the default: a new instance
	resume := troupe.Supervision{Directive: troupe.Resume}        // go on as if nothing was
	stop := troupe.Supervision{Directive: troupe.Stop}            // a virtual actor comes back when needed
	node, err := troupe.New(troupe.Config{Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		log.Fatal(err)
	}
	err = node.Register(
		troupe.Virtual[Dice]("restarted", troupe.Supervise(restart)),
		troupe.Virtual[Dice]("resumed", troupe.Supervise(resume)),
		troupe.Virtual[Dice]("stopped", troupe.Supervise(stop)),
	)
	if err := errors.Join(err, node.Start(ctx)); err != nil {
		log.Fatal(err)
	}
	defer node.Stop(ctx)

	for _, kind := range []string{"restarted", "resumed", "stopped"} {
		var sum int
		_ = node.Call(ctx, troupe.ID(kind, 1), "Roll", &sum, 6)
		err := node.Call(ctx, troupe.ID(kind, 1), "Roll", &sum, 7)
		fmt.Println(kind, errors.Is(err, troupe.ErrPanic))
		err = node.Call(ctx, troupe.ID(kind, 1), "Roll", &sum, 1)
		fmt.Println(kind, sum, err)
	}
	// Output:
	// restarted true
	// restarted 1 <nil>
	// resumed true
	// resumed 14 <nil>
	// stopped true
	// stopped 1 <nil>
}

// Boss loses health until it is dead.
type Boss struct {
	troupe.Actor
	health int
	poison troupe.Timer
}

// Poison hurts the boss every period.
func (b *Boss) Poison(_ context.Context, every time.Duration) error {
	b.health = 3
	var err error
	b.poison, err = b.Every(every, func(context.Context) { b.hurt() })
	return err
}

// hurt runs on the boss's turn, like a handler.
func (b *Boss) hurt() {
	b.health--
	fmt.Println("health", b.health)
	if b.health > 0 {
		return
	}
	b.poison.Stop()
	b.After(10*time.Millisecond, func(context.Context) {
		died, _ := troupe.Service[chan string](b)
		died <- "the boss is gone"
	})
}

// An actor's timers fire on its turn and end with its instance. They need no goroutine and no
// runtime timer.
func ExampleActor_Every() {
	ctx := context.Background()
	node, err := troupe.New(troupe.Config{})
	if err != nil {
		log.Fatal(err)
	}
	died := make(chan string)
	troupe.Provide(node, died)
	if err := node.Register(troupe.Virtual[Boss]("boss")); err != nil {
		log.Fatal(err)
	}
	if err := node.Start(ctx); err != nil {
		log.Fatal(err)
	}
	defer node.Stop(ctx)

	if err := node.Call(ctx, troupe.ID("boss", 1), "Poison", nil, 5*time.Millisecond); err != nil {
		fmt.Println(err)
	}
	fmt.Println(<-died)

	// A period of zero would be a busy loop, and is refused.
	err = node.Call(ctx, troupe.ID("boss", 2), "Poison", nil, time.Duration(0))
	fmt.Println(err)
	// Output:
	// health 2
	// health 1
	// health 0
	// the boss is gone
	// call boss/2.Poison: troupe: timer period must be positive: 0s
}
