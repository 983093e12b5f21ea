// SPDX-License-Identifier: MIT

package compat

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/troupe-go/troupe"
	harbor "github.com/troupe-go/troupe/chaos/compat/4c534c84"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/rollout"
)

// The files of the applied table versions, which have the names of westernItems and chineseItems.
const (
	itemsInWindows1252 = "ID,Name\r\n1,\xc9p\xe9e\r\n2,C\x9cur d\x92or\r\n"
	itemsInGBK         = "ID,Name\r\n1,\xb3\xa4\xbd\xa3\r\n2,\xd2\xa9\xcb\xae\r\n"
)

// TestWrite4c534c84 stores new worlds in the folder of -write, which must not exist. It takes about two minutes.
func TestWrite4c534c84(t *testing.T) {
	if *write == "" {
		t.Skip("-write is not set")
	}
	if err := os.Mkdir(*write, 0o755); err != nil {
		t.Fatal(err)
	}
	var all sync.WaitGroup
	for _, world := range harborWorlds {
		all.Go(func() {
			t.Run(world.String(), func(t *testing.T) {
				s := world.create(t)
				s.writeHarbor(t, world.voters)
				s.save(t, filepath.Join(*write, world.folder()))
			})
		})
	}
	all.Wait()
}

func (s site) writeHarbor(t *testing.T, voters int) {
	var isCut atomic.Bool
	build := harborBuild{voters: voters, groups: newConsumers(), queue: mq.Config{Tries: 1}}
	build.prepare = func(node running) {
		troupe.Provide(node.Node(), harbor.Policy(acceptProcessed))
		carrier, _ := troupe.Service[troupe.Carrier](node.Node())
		troupe.Provide[troupe.Carrier](node.Node(), brokenLink{carrier, &isCut})
	}
	s.runHarbor(t, build, func(w harborRun) {
		w.writeDeadLetters()
		w.writeAccountsAndZone()
		w.writeTables()
	})

	build.queue = mq.Config{Tries: 1000, Keep: time.Minute}
	s.runHarbor(t, build, harborRun.writeParked)

	build.queue = mq.Config{Tries: 1000}
	var due time.Time
	s.runHarbor(t, build, func(w harborRun) {
		w.writePartitions()
		isCut.Store(true)
		w.writeOutbox()
		due = time.Now().Add(30 * time.Second)
		w.writeReminders(due)
	})
	if time.Now().After(due) {
		t.Fatal("the reminders became due before the shutdown")
	}
}

// acceptProcessed is the policy of all players and of the ledger while a world is written.
func acceptProcessed(p harbor.Payment) error {
	if p == backlog[0] || p == handledEvent || slices.Contains(processed, p) {
		return nil
	}
	return errors.New(deadReason)
}

// brokenLink is a queue that the outboxes cannot reach while isCut is set.
type brokenLink struct {
	troupe.Carrier
	isCut *atomic.Bool
}

// Carry implements troupe.Carrier.
func (l brokenLink) Carry(ctx context.Context, from troupe.Ref, letters []troupe.Letter) (uint64, error) {
	if l.isCut.Load() {
		return 0, mq.ErrNotReady
	}
	return l.Carrier.Carry(ctx, from, letters)
}

func (w harborRun) writeDeadLetters() {
	w.check(w.queue().Wait(w.ctx))
	w.joinGroup(ledgerGroup, acceptProcessed)
	w.joinGroup(auditGroup, nil)
	w.payEastAndWest(backlog[0])
	w.expectReceived(east, backlog[0])
	w.expectReceived(west, backlog[0])
	w.check(w.player(payer).Pay(w.ctx, jinxed, deadPayment))
	w.await("the dead message", func() bool { return len(w.deadLetters()) == 1 })

	w.check(w.player(payer).Spend(w.ctx, handledEvent))
	w.check(w.player(payer).Spend(w.ctx, deadEvent))
	w.expectEvents(ledgerGroup, handledEvent)
	w.expectEvents(auditGroup, handledEvent, deadEvent)
	w.await("the dead event", func() bool { return len(w.deadLetters()) == 2 })
}

func (w harborRun) writeAccountsAndZone() {
	var players []troupe.Ref
	for _, name := range sailors {
		players = append(players, w.register(name).Identity.Player)
	}
	w.check(room.Open(w.ctx, w.Node(), w.zone().Ref(), "", players[0]))
	for _, c := range []harbor.Creature{hero, wolf, dragon} {
		w.check(w.zone().Place(w.ctx, c))
	}
	w.expectZone(hero, wolf)
}

func (w harborRun) writeTables() {
	for _, file := range []string{itemsInWindows1252, itemsInGBK} {
		plan, err := w.tables().Plan(w.ctx, map[string][]byte{"Items.csv": []byte(file)})
		w.check(err)
		w.check(plan.Apply(w.ctx, "new names", rollout.AtOnce()))
	}
	w.expectItems(chineseItems)
}

// writeParked waits for mq.Config.Keep.
func (w harborRun) writeParked() {
	w.joinGroup(auditGroup, nil)
	w.check(w.player(payer).Spend(w.ctx, oldEvent))
	w.expectEvents(auditGroup, handledEvent, deadEvent, oldEvent)
	w.payEastAndWest(backlog[1])
	w.awaitPending(2, 0)
	time.Sleep(time.Minute)
	w.awaitPending(2, 2)
	time.Sleep(10 * time.Second) // for the purge that follows; the next run counts the parked messages again
}

func (w harborRun) writePartitions() {
	w.equal("east and west share a partition", troupe.ShardOf(east, 2) == troupe.ShardOf(west, 2), false)
	w.joinGroup(auditGroup, nil)
	w.check(w.player(payer).Spend(w.ctx, recentEvent))
	w.expectEvents(auditGroup, handledEvent, deadEvent, oldEvent, recentEvent)
	w.check(w.player(customer).With(w.queue().As(w.ctx, "shop", "order 1")).DurableReceive(shopPayment))

	w.payEastAndWest(backlog[2])
	w.check(w.player(payer).Pay(w.ctx, punctual, processed[0]))
	w.expectReceived(punctual, processed[0])
	w.check(w.queue().RaisePartitions(w.ctx, 2))
	w.payEastAndWest(backlog[3])
	w.check(w.player(payer).Pay(w.ctx, punctual, processed[1]))
	w.expectReceived(punctual, processed...)
	w.awaitPending(7, 2)
	w.await("the empty outbox", func() bool { return len(w.document(payer).Outbox.Out) == 0 })
}

// writeOutbox runs while the outboxes cannot reach the queue. As after a crash, payer does not learn that the queue has
// stored its first two messages.
func (w harborRun) writeOutbox() {
	w.payEastAndWest(backlog[4])
	w.payEastAndWest(backlog[5])
	w.check(w.player(payer).Spend(w.ctx, outboxEvent))
	box := w.document(payer).Outbox
	w.equal("the messages in the outbox", len(box.Out), 5)
	link, _ := troupe.Service[troupe.Carrier](w.Node())
	_, err := link.(brokenLink).Carrier.Carry(w.ctx, w.player(payer).Ref(), box.Out[:2])
	w.check(err)
	w.awaitPending(9, 2)
}

func (w harborRun) writeReminders(due time.Time) {
	w.check(w.player(promiser).Promise(w.ctx, heir, distantPayment, time.Date(2200, 1, 1, 0, 0, 0, 0, time.UTC)))
	w.check(w.player(promiser).Promise(w.ctx, heir, overdue[1], due.Add(time.Millisecond)))
	w.check(w.player(promiser).Promise(w.ctx, heir, overdue[0], due))
}

func (w harborRun) payEastAndWest(payment harbor.Payment) {
	w.check(w.player(payer).Pay(w.ctx, east, payment))
	w.check(w.player(payer).Pay(w.ctx, west, payment))
}

// awaitPending waits until the readers of all servers together have that many messages.
func (w harborRun) awaitPending(waiting, parked int) {
	w.t.Helper()
	var got [2]int
	w.poll(func() bool {
		got = [2]int{}
		for _, node := range w.servers {
			status := shared[*mq.Queue](node).Status(w.ctx)
			got[0] += status.Waiting
			got[1] += status.Parked
		}
		return got == [2]int{waiting, parked}
	})
	w.equal("the waiting and the parked messages", got, [2]int{waiting, parked})
}
