// SPDX-License-Identifier: MIT

// Examples of activation, supervision and shutdown.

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

// Mule carries one thing.
type Mule struct{ troupe.Actor }

// Carry panics once the gate is open.
func (m *Mule) Carry(_ context.Context, started, gate chan struct{}) error {
	close(started)
	<-gate
	panic("the mule falls")
}

// Feed is a one-way message.
func (m *Mule) Feed(context.Context) error { return nil }

// No message is dropped silently: a message that no handler processes becomes a dead letter
// with a reason, and is counted. Here the supervisor stops an actor that has messages in its
// mailbox.
func ExampleDeadLetter() {
	ctx := context.Background()
	letters := make(chan troupe.DeadLetter, 10)
	node, err := troupe.New(troupe.Config{
		Logger:     slog.New(slog.DiscardHandler),
		DeadLetter: func(d troupe.DeadLetter) { letters <- d },
	})
	if err != nil {
		log.Fatal(err)
	}
	err = node.Register(troupe.Virtual[Mule]("mule", troupe.Supervise(troupe.Supervision{Directive: troupe.Stop})))
	if err := errors.Join(err, node.Start(ctx)); err != nil {
		log.Fatal(err)
	}
	defer node.Stop(ctx)

	mule := troupe.ID("mule", 1)
	started, gate := make(chan struct{}), make(chan struct{})
	_ = node.Send(mule, "Carry", started, gate)
	<-started
	for range 2 {
		_ = node.Send(mule, "Feed")
	}
	close(gate)
	for range 2 {
		letter := <-letters
		fmt.Println(letter.To, letter.Method, letter.Reason)
	}
	fmt.Println(node.Count("mule", troupe.CountDropStopped))
	fmt.Println(node.Call(ctx, mule, "Feed", nil)) // a new one
	// Output:
	// mule/1 Feed troupe: actor stopped
	// mule/1 Feed troupe: actor stopped
	// 2
	// <nil>
}

// Scores keeps points until it is deactivated.
type Scores struct {
	troupe.Actor
	points int
}

// Win adds points.
func (s *Scores) Win(_ context.Context, points int) error {
	s.points += points
	return nil
}

// OnDeactivate is the place to save.
func (s *Scores) OnDeactivate(context.Context) error {
	fmt.Println("saved", s.points)
	return nil
}

// Graceful shutdown: Stop refuses new external messages, lets the actors handle their queued
// messages, and deactivates them. Its context limits how long that may take.
func ExampleNode_Stop() {
	ctx := context.Background()
	node, err := troupe.New(troupe.Config{})
	if err != nil {
		log.Fatal(err)
	}
	if err := errors.Join(node.Register(troupe.Virtual[Scores]("scores")), node.Start(ctx)); err != nil {
		log.Fatal(err)
	}
	for range 1000 {
		if err := node.Send(troupe.ID("scores", 1), "Win", 2); err != nil {
			fmt.Println(err)
		}
	}
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	fmt.Println("stopped", node.Stop(ctx))

	err = node.Send(troupe.ID("scores", 1), "Win", 2)
	fmt.Println("refused", errors.Is(err, troupe.ErrStopped))
	// Output:
	// saved 2000
	// stopped <nil>
	// refused true
}
