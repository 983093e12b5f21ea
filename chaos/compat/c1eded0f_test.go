// SPDX-License-Identifier: MIT

package compat

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"sync"
	"testing"

	"google.golang.org/protobuf/proto"

	"github.com/troupe-go/troupe"
	arena "github.com/troupe-go/troupe/chaos/compat/af935beb"
	casino "github.com/troupe-go/troupe/chaos/compat/c1eded0f"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/internal/protomsg/testpb/opaquepb"
	"github.com/troupe-go/troupe/internal/protomsg/testpb/openpb"
	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/server"
)

// TestStoredC1eded0f opens the worlds of package c1eded0f twice, and continues them.
func TestStoredC1eded0f(t *testing.T) { testCasinos(t, "c1eded0f/testdata/v*", arena.Voter) }

// TestStoredC1eded0fStandalone does the same for standalone nodes.
func TestStoredC1eded0fStandalone(t *testing.T) {
	testCasinos(t, "c1eded0f/testdata/standalone/v*", arena.Standalone)
}

func testCasinos(t *testing.T, pattern string, node fairNode) {
	t.Parallel() // the subtests mostly wait for timers
	var all sync.WaitGroup
	for _, dir := range storedVersions(t, pattern) {
		for _, d := range databases {
			all.Go(func() {
				t.Run(filepath.Base(dir)+"/"+d.name, func(t *testing.T) {
					s := site{database: d, dir: t.TempDir()}
					s.address, s.tables = d.restore(t, dir)
					unpack(t, filepath.Join(dir, d.name+".node.tar.gz"), s.dir)
					if isCluster := node(s.dir, nil).Node.Cluster != nil; isCluster || !d.isShared() {
						s.importQueue(t, s.dir)
					}
					// This fault fails each attempt to resume, but does not pause a running room.
					failResume := func(r *casino.Rules) { r.Status = func(room.Seat, room.Status) { panic("not corrected yet") } }
					s.runCasino(t, node, casino.Build{Break: failResume}, casinoRun.resume)
					s.runCasino(t, node, casino.Build{}, casinoRun.reopen)
				})
			})
		}
	}
	all.Wait()
}

// casinoRun is one run of the program of c1eded0f. In each stored world:
//
//   - The tables "open", "aborted" and "resumed" have four players each. Player n has paid in 100*n, and has bet 10*n.
//   - Player 3 of each table has left, and player 4 has its seat. Only "open" has delivered the result of player 3.
//   - "open" rests, and is listed. The other tables are paused, and their player 2 has left during the pause.
//   - Three looters have bags, and have published them. One event is handled, one is in the stream, and one is in its outbox.
type casinoRun struct {
	running
	queue  *mq.Queue
	events chan *openpb.Bag
}

// runCasino calls visit with a started server, which has the node of a fair.
func (s site) runCasino(t *testing.T, node fairNode, build casino.Build, visit func(casinoRun)) {
	t.Helper()
	w := casinoRun{running: running{harness: newHarness(t)}, events: make(chan *openpb.Bag, 100)}
	store, err := s.open(w.ctx, s.address, s.tables)
	w.check(err)
	cfg := casino.Assembly()
	cfg.Node, cfg.DataDir, cfg.Store = node(s.dir, store).Node, s.dir, store
	cfg.Node.Logger = w.logger()
	w.Server, err = server.New(w.ctx, cfg)
	w.check(err)
	defer w.close()
	troupe.Provide(w.Node(), &build)
	w.queue, _ = server.Shared[*mq.Queue](w.Server)
	w.check(w.Start(w.ctx))
	visit(w)
}

func (w casinoRun) resume() {
	w.expectBags("handled", "in stream", "in outbox")
	w.expectEvents("in outbox", "in stream")

	w.expectListings("open", room.Listing{Key: "open", Label: "牌桌 open", Players: 3, MaxPlayers: 5})
	w.check(w.gambler("open", 5).Sit(w.ctx, "", false, 500))
	w.check(w.table("open").Move(w.ctx, room.Pot, 0, 100))
	w.leave("open", 1, 2, 4, 5)

	for _, key := range []string{"aborted", "resumed"} {
		err := w.gambler(key, 5).Sit(w.ctx, key, false, 500)
		w.equal(fmt.Sprintf("joining %q fails with ErrPaused, got %v", key, err), errors.Is(err, room.ErrPaused), true)
		w.expectListings(key)
		w.expectResult(key, 3, -30, false)
		w.equal("the gold of a player who has left during the pause", w.player(gamblerRef(key, 2)).Gold, int64(-200))
	}
	w.check(w.table("aborted").AbortRoom(w.ctx))
	for _, n := range []int{1, 2, 4} {
		w.expectResult("aborted", n, 10, true)
	}
}

// reopen runs the corrected build, and checks that nothing is lost or repeated.
func (w casinoRun) reopen() {
	w.check(w.table("resumed").Move(w.ctx, room.Pot, room.Pot, 0)) // activates the table
	w.expectResult("resumed", 2, -20, false)
	w.expectListings("resumed", room.Listing{Key: "resumed", Label: "牌桌 resumed", Players: 2, MaxPlayers: 5})
	w.leave("resumed", 1, 4)
	for key, gold := range map[string][]int64{
		"open":    {90, -20, -30, -40, 0}, // player 1 has won the pot
		"aborted": {10, 10, -30, 10},      // the others get their bets back, and share that of player 3
		"resumed": {-10, -20, -30, 60},    // the last player gets the pot
	} {
		for i := range gold {
			w.expectResult(key, i+1, gold[i], key == "aborted" && i+1 != 3)
		}
	}
	w.expectListings("open")
	w.check(w.looter("in outbox").Loot(w.ctx, "new")) // it follows any repetition from that outbox
	w.expectEvents("new")
	w.expectBags("handled", "in stream")
}

func gamblerRef(key string, n int) troupe.Ref { return troupe.Name("player", fmt.Sprint(key, n)) }

func (w casinoRun) gambler(key string, n int) casino.PlayerRef {
	return casino.PlayerAt(w.Node(), gamblerRef(key, n))
}

func (w casinoRun) looter(name string) casino.PlayerRef { return casino.PlayerNamed(w.Node(), name) }

func (w casinoRun) table(key string) casino.TableRef { return casino.TableNamed(w.Node(), key) }

func (w casinoRun) player(ref troupe.Ref) casino.PlayerData {
	return readStored[casino.PlayerData](w.running, ref)
}

func (w casinoRun) leave(key string, players ...int) {
	for _, n := range players {
		w.check(w.gambler(key, n).Leave(w.ctx))
	}
}

func (w casinoRun) expectListings(mode string, want ...room.Listing) {
	w.t.Helper()
	var got []room.Listing
	w.poll(func() bool {
		var err error
		got, err = room.List(w.ctx, w.Node(), "table", mode)
		w.check(err)
		return len(got) == len(want)
	})
	w.equal("the listings of "+mode, fmt.Sprint(got), fmt.Sprint(want))
}

// expectResult waits for the only result of a player.
func (w casinoRun) expectResult(key string, n int, gold int64, aborted bool) {
	w.t.Helper()
	ref := gamblerRef(key, n)
	what := fmt.Sprint("the result of ", ref)
	w.await(what, func() bool { return len(w.player(ref).Receipts) > 0 })
	d := w.player(ref)
	r := d.Receipts[0]
	w.equal(what+": count, gold, paid, aborted", []any{len(d.Receipts), d.Gold, r.Paid, r.Aborted}, []any{1, gold, int64(100 * n), aborted})
	if !aborted {
		w.expectBag(what, r.Prize, key)
	}
}

func (w casinoRun) expectBag(what string, got *openpb.Bag, name string) {
	w.t.Helper()
	if want := casino.Bag(name); !proto.Equal(got, want) {
		w.t.Fatalf("%s:\n got %v\nwant %v", what, got, want)
	}
}

func (w casinoRun) expectBags(looters ...string) {
	for _, name := range looters {
		ref := troupe.Name("player", name)
		w.expectBag("the field", w.player(ref).Bag, name)
		var whole opaquepb.Bag
		_, err := w.DB().Read(w.ctx, ref, &whole)
		w.check(err)
		data, err := proto.Marshal(&whole)
		var open openpb.Bag
		w.check(errors.Join(err, proto.Unmarshal(data, &open)))
		w.expectBag("the whole document", &open, name)
	}
}

func (w casinoRun) joinGroup() {
	w.check(mq.Work(w.queue, "analytics", "loot", func(_ context.Context, bag *openpb.Bag) error {
		w.events <- bag
		return nil
	}))
}

// expectEvents joins the consumer group. The run must get each of the events once, and no other until its server has stopped.
func (w casinoRun) expectEvents(names ...string) {
	w.joinGroup()
	for len(names) > 0 {
		w.await(fmt.Sprintf("the events %q", names), func() bool { return len(w.events) > 0 })
		bag := <-w.events
		i := slices.Index(names, bag.GetName())
		w.equal(fmt.Sprintf("the event %q is expected", bag.GetName()), i >= 0, true)
		w.expectBag("the event", bag, names[i])
		names = slices.Delete(names, i, i+1)
	}
	w.t.Cleanup(func() { w.equal("the number of further events", len(w.events), 0) })
}
