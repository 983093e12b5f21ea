// SPDX-License-Identifier: MIT

package compat

import (
	"context"
	"fmt"
	"maps"
	"net"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/troupe-go/troupe"
	game "github.com/troupe-go/troupe/chaos/compat/b20e2b3"
	"github.com/troupe-go/troupe/chaos/compat/b20e2b3/bots"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/rollout"
	"github.com/troupe-go/troupe/transport/memory"
)

// The players of the stored world.
const (
	shop    int64 = iota // no actor: the sender in World.Sell
	ann                  // sends to bob and dee
	bob                  // had a failing handler
	cid                  // has messages that no node has read from the stream
	dee                  // receives the reminders and the dead letter
	eve                  // sends to cid, and could not reach the queue
	timer                // holds the reminders
	hunter               // is in the middle of the chart "hunt"
	sleeper              // is in the middle of the chart "nap"
)

const (
	ledgerGroup = "ledger" // has pending events
	auditGroup  = "audit"  // had received every event in the stream
	deadReason  = "the gift is cursed"
)

var (
	deadGift    = gift(ann, "dead letter 世界")
	distantGift = gift(timer, "due in the year 2200")
	// prices are the versions of the rollout. The third is active, and ann has the fourth.
	prices = []string{"sword 10", "sword 20", "sword 30", "sword 40"}
)

// TestStoredB20e2b3 opens the worlds of package b20e2b3 and completes their pending work.
// Then it opens the result again, to check what the current version wrote.
//
// The assertions use only the public API, so they remain valid when a storage format
// changes. The text of each stored gift and event says where it was at shutdown:
//
//	processed, acknowledged  completed; must not be repeated
//	retried                  in the stream, after the receiver's handler failed
//	unread, pending          in the stream, and not yet delivered
//	in outbox                only in the sender's document
//	in stream and outbox     stored by the queue, but the sender missed the acknowledgement
//	overdue                  a reminder that became due after the shutdown
//
// Nothing in the world expires before the year 2095.
func TestStoredB20e2b3(t *testing.T) {
	// The subtests mostly wait for timers, so they run concurrently regardless of -parallel.
	var all sync.WaitGroup
	for _, dir := range storedVersions(t, "b20e2b3/testdata/v*") {
		for _, d := range databases {
			for variant, r := range d.variants() {
				all.Go(func() {
					t.Run(filepath.Base(dir)+"/"+d.name+variant, func(t *testing.T) {
						s := site{database: d, dir: t.TempDir()}
						unpack(t, filepath.Join(dir, d.name+".node.tar.gz"), s.dir)
						s.address, s.tables = d.restore(t, dir)
						s.importQueue(t, s.dir)
						gifts := resume(t, s, r)
						reopen(t, s, gifts)
					})
				})
			}
		}
	}
	all.Wait()
}

// resume opens the stored world. It returns the gifts that the players have afterwards.
func resume(t *testing.T, s site, r *raise) inboxes {
	w := s.assemble(t)
	defer w.close()
	if r != nil {
		r.install(w.Node, w.Queue)
		troupe.Provide(w.Node, game.Policy(func(int64, game.Gift) error { return r.accept() }))
	}
	if w.start(); r != nil {
		r.run(w.harness)
	}
	ledger := w.listen(ledgerGroup)

	// No sender is called before its messages arrive: the queue must activate the senders.
	gifts := inboxes{}
	gifts.add(ann, bob, "processed", "retried 1", "retried 2", "in outbox")
	gifts.add(shop, bob, "retried")
	gifts.add(eve, cid, "processed, in stream and outbox", "in stream and outbox", "in outbox")
	gifts.add(shop, cid, "unread")
	gifts.add(timer, dee, "overdue 1", "overdue 2")
	w.expect(gifts)
	w.await("the pending events", func() bool {
		return ledger.has(ann, "pending 1") && ledger.has(ann, "pending 2") && ledger.has(eve, "in outbox")
	})

	dead := w.deadLetters()
	if len(dead) != 1 || dead[0].To != playerRef(dee) || dead[0].Method != "Receive" || !strings.Contains(dead[0].Reason, deadReason) {
		t.Fatalf("dead letters: got %+v, want one for dee", dead)
	}
	w.check(w.Queue.SendAgain(w.ctx, dead[0].Number))
	gifts.add(ann, dee, deadGift.Text)
	w.expect(gifts)
	w.exchange(gifts, "after the upgrade")
	w.play(ledger, 1)
	if ledger.has(ann, "acknowledged") {
		t.Error("an acknowledged event was delivered again")
	}

	// The hunt has seen the boar and one of three wolves.
	w.check(w.player(hunter).Slay(w.ctx, "wolf"))
	w.equal("the hunter after two wolves", w.show(hunter), game.Summary{Notes: []string{"hunt started"}, Quests: []string{"hunt"}})
	w.await("the end of the nap", func() bool { return len(w.show(sleeper).Notes) > 0 })
	w.equal("the sleeper", w.show(sleeper), game.Summary{Notes: []string{"nap ended"}, Quests: []string{"nap"}})

	w.expectPrices(2, 3, storedActs)
	w.check(w.Prices.Undo(w.ctx, "end the trial", rollout.By("operator")))
	w.check(w.Prices.Undo(w.ctx, "too expensive", rollout.By("operator")))
	return gifts
}

// reopen opens the world that resume left.
func reopen(t *testing.T, s site, gifts inboxes) {
	w := s.assemble(t)
	defer w.close()
	w.start()

	w.exchange(gifts, "after the restart")
	w.play(w.listen(ledgerGroup), 2)
	w.equal("number of dead letters", len(w.deadLetters()), 0)
	n, err := w.player(timer).Cancel(w.ctx, dee, distantGift)
	w.check(err)
	w.equal("number of pending reminders", n, 1)

	// The reward is 200 from the applied chart, plus 7 from the run's variable.
	w.check(w.player(hunter).Slay(w.ctx, "wolf"))
	w.equal("the hunter after three wolves", w.show(hunter), game.Summary{Gold: 207, Notes: []string{"hunt started"}})
	w.equal("the sleeper", w.show(sleeper), game.Summary{Notes: []string{"nap ended"}, Quests: []string{"nap"}})

	acts := append([]string{"operator undo 2: too expensive", "operator undo 3: end the trial"}, storedActs...)
	w.expectPrices(1, 1, acts)
	w.check(w.Prices.Undo(w.ctx, "still too expensive", rollout.By("operator")))
	w.expectPrices(0, 0, append([]string{"operator undo 1: still too expensive"}, acts...))
}

// storedActs is the stored history of the rollout, newest first. Numbers are indexes of prices.
var storedActs = []string{"tester apply 3: sword 40", "operator apply 2: sword 30", "operator apply 1: sword 20", "operator apply 0: sword 10"}

// expectPrices checks the version of the node, the version of ann and the rollout's history.
func (w *world) expectPrices(active, trial int, acts []string) {
	w.t.Helper()
	is := func(v *rollout.Version, i int) bool { return v != nil && v.Value == prices[i] }
	w.await(fmt.Sprintf("price version %d, and %d for ann", active, trial), func() bool {
		return is(w.Prices.Active(), active) && is(w.Prices.For(playerRef(bob)), active) && is(w.Prices.For(playerRef(ann)), trial)
	})
	status, err := w.Prices.Status(w.ctx)
	w.check(err)
	w.equal("number of price versions", len(status.Versions), len(prices))
	for i, id := range status.Versions {
		files, err := w.Prices.Files(w.ctx, id)
		w.check(err)
		w.equal("files of version "+id, files, priceFiles(i))
		w.equal("id of the files", rollout.ID(files), id)
	}
	var got []string
	for _, a := range status.Acts {
		got = append(got, fmt.Sprintf("%s %s %d: %s", a.By, a.Do, slices.Index(status.Versions, a.Version), a.Why))
	}
	w.equal("rollout history", got, acts)
}

func priceFiles(version int) map[string][]byte {
	return map[string][]byte{"prices.txt": []byte(prices[version])}
}

// play connects the generated client as eve and buys her nth rope.
func (w *world) play(ledger *purchases, n int32) {
	w.t.Helper()
	var (
		mu      sync.Mutex
		account live.Mirror[game.Account]
		zone    live.SpaceMirror[game.Creature]
	)
	session, err := client.Dial(w.ctx, client.Config{
		Login: func(context.Context) (client.Ticket, error) {
			now := time.Now()
			claims := gate.Claims{Player: playerRef(eve), Purpose: gate.PurposeLogin, Issued: now.UnixMilli(), Expires: now.Add(time.Minute)}
			return client.Ticket{Addr: w.Gate.Name(), Token: w.Keys.Sign(claims)}, nil
		},
		Dial: func(context.Context, string) (net.Conn, error) {
			near, far := memory.Pipe()
			go w.Gate.ServeConn(far)
			return near, nil
		},
		OnPush: func(p client.Push) {
			mu.Lock()
			defer mu.Unlock()
			if _, err := account.Take(p.Event, p.Data); err != nil {
				w.t.Error("account push:", err)
			}
			if _, err := zone.Take(p.Event, p.Data); err != nil {
				w.t.Error("zone push:", err)
			}
		},
	})
	w.check(err)
	defer session.Close()
	player := bots.NewPlayerClient(session)
	count, err := player.Buy(w.ctx, "rope")
	w.check(err)
	w.equal("number of ropes", count, n)
	if player.Slay(w.ctx, "wolf") == nil {
		w.t.Error("a client without level 3 could call Slay")
	}
	w.check(player.Travel(w.ctx, 1, 12.5, 640))
	w.await("the account and the zone at the client", func() bool {
		mu.Lock()
		defer mu.Unlock()
		return maps.Equal(account.State.Bag, map[string]int32{"in outbox": 1, "rope": n}) &&
			zone.Own() != nil && zone.Own().State == game.Creature{Pos: [2]float32{12.5, 640}, HP: 100}
	})
	w.await("the new event", func() bool { return ledger.has(eve, "rope") })
}

// inboxes lists gifts by receiver and sender. The queue orders messages only per sender.
type inboxes map[int64]map[string][]game.Gift

func (in inboxes) add(from, to int64, texts ...string) {
	for _, text := range texts {
		in.put(to, gift(from, text))
	}
}

func (in inboxes) put(to int64, g game.Gift) {
	if in[to] == nil {
		in[to] = make(map[string][]game.Gift)
	}
	in[to][g.From] = append(in[to][g.From], g)
}

func gift(from int64, text string) game.Gift {
	return game.Gift{From: fmt.Sprint("sender ", from), Text: text, Gold: int64(len(text))}
}

// expect waits for the gifts, and fails if a receiver has others or has them in another order.
func (w *world) expect(want inboxes) {
	w.t.Helper()
	for to, senders := range want {
		all := slices.Concat(slices.Collect(maps.Values(senders))...)
		var gifts []game.Gift
		w.poll(func() bool {
			gifts = w.show(to).Gifts
			return len(gifts) >= len(all)
		})
		got := inboxes{}
		for _, g := range gifts {
			got.put(to, g)
		}
		w.equal(fmt.Sprint("gifts of player ", to), got[to], senders)
	}
}

// exchange sends a new message on every route of the stored world. A duplicate of an
// older message would arrive before the new message, so expect detects it.
func (w *world) exchange(gifts inboxes, text string) {
	w.t.Helper()
	for _, route := range [][2]int64{{ann, bob}, {ann, dee}, {eve, cid}, {timer, dee}, {shop, bob}, {shop, cid}} {
		from, to := route[0], route[1]
		if from == shop {
			w.check(w.Sell(w.ctx, text, to, gift(from, text)))
		} else {
			w.give(from, to, text)
		}
		gifts.add(from, to, text)
	}
	w.expect(gifts)
}

// world is one run of the program. Its methods fail the test on errors.
type world struct {
	*game.World
	*harness
}

// assemble returns a world that is not started yet.
func (s site) assemble(t *testing.T) *world {
	t.Helper()
	w := &world{harness: newHarness(t)}
	store, err := s.open(w.ctx, s.address, s.tables)
	w.check(err)
	w.World, err = game.New(w.ctx, game.Config{
		Dir: s.dir, Store: store, Logger: w.logger(),
	})
	w.check(err)
	return w
}

func (w *world) start() {
	w.t.Helper()
	w.check(w.Node.Start(w.ctx))
	w.check(w.Queue.Wait(w.ctx))
}

func (w *world) close() { w.finish(w.Close(w.ctx)) }

func playerRef(id int64) troupe.Ref { return troupe.ID("player", id) }

func (w *world) player(id int64) game.PlayerRef { return game.PlayerOf(w.Node, id) }

func (w *world) show(player int64) game.Summary {
	w.t.Helper()
	s, err := w.player(player).Show(w.ctx)
	w.check(err)
	return s
}

func (w *world) give(from, to int64, text string) {
	w.t.Helper()
	w.check(w.player(from).Give(w.ctx, to, gift(from, text)))
}

func (w *world) deadLetters() []mq.DeadLetter {
	w.t.Helper()
	dead, err := w.Queue.DeadLetters(w.ctx, 0, 10)
	w.check(err)
	return dead
}

// purchases is the set of events that a consumer group has received.
type purchases struct{ seen sync.Map }

func (w *world) listen(group string) *purchases {
	w.t.Helper()
	p := &purchases{}
	w.check(w.OnPurchase(group, func(e game.Purchase) { p.seen.Store(e, true) }))
	return p
}

func (p *purchases) has(buyer int64, item string) bool {
	_, ok := p.seen.Load(game.Purchase{Buyer: buyer, Item: item})
	return ok
}
