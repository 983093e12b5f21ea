// SPDX-License-Identifier: MIT

package troupe_test

import (
	"context"
	"fmt"
	"log"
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
