// SPDX-License-Identifier: MIT

package compat

import (
	"bytes"
	"context"
	"errors"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/troupe-go/troupe"
	game "github.com/troupe-go/troupe/chaos/compat/b20e2b3"
	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/rollout"
)

// storeGame creates a world of package b20e2b3 in each database and packs it into dir.
// It runs only with -write. TestStoredB20e2b3 describes the result.
func storeGame(t *testing.T, dir string) {
	createFolder(t, dir)
	for _, d := range databases {
		s := site{database: d, dir: t.TempDir(), address: d.create(t, game.Types()), tables: prefix}
		writeHistory(t, s)
		first := writeBacklog(t, s)
		writeOffline(t, s, first)
		pack(t, s.dir, filepath.Join(dir, d.name+".node.tar.gz"))
		d.save(t, s.address, dir, game.Types())
	}
}

// writeHistory stores completed work, a dead letter, the rollout versions and a chart run.
func writeHistory(t *testing.T, s site) {
	w := s.assemble(t, 1)
	defer w.close()
	troupe.Provide(w.Node, game.Policy(func(_ int64, g game.Gift) error {
		if g == deadGift {
			return errors.New(deadReason)
		}
		return nil
	}))
	w.start()
	ctx := w.ctx

	// A group receives events only after its consumer exists, which the API does not report.
	ledger, audit := w.listen(ledgerGroup), w.listen(auditGroup)
	w.await("both consumer groups", func() bool {
		w.buy(ann, "probe")
		return ledger.has(ann, "probe") && audit.has(ann, "probe")
	})
	w.buy(ann, "acknowledged")
	w.await("the first event", func() bool { return ledger.has(ann, "acknowledged") && audit.has(ann, "acknowledged") })

	w.give(ann, bob, "processed")
	w.check(w.player(ann).Give(ctx, dee, deadGift))
	w.await("the first message and the dead letter", func() bool { return len(w.show(bob).Gifts) == 1 && len(w.deadLetters()) == 1 })

	for i, text := range prices[:3] {
		w.check(w.Prices.Apply(ctx, priceFiles(i), text, rollout.AtOnce(), rollout.By("operator")))
	}
	w.check(w.Prices.Apply(ctx, priceFiles(3), prices[3], rollout.Only(playerRef(ann)), rollout.By("tester")))

	// The run starts on the built-in chart. The applied version doubles the reward.
	w.check(w.player(hunter).Accept(ctx, "hunt"))
	w.check(w.player(hunter).Slay(ctx, "boar"))
	charts := w.Charts.Files()
	charts["hunt.json"] = bytes.Replace(charts["hunt.json"], []byte(`"gold": 100`), []byte(`"gold": 200`), 1)
	w.check(w.Quests.Apply(ctx, charts, "double reward", rollout.AtOnce()))
	w.check(w.player(hunter).Slay(ctx, "wolf"))
}

// writeBacklog stores pending messages and events. It returns the first message from eve as
// the queue would deliver it.
func writeBacklog(t *testing.T, s site) troupe.Arrival {
	w := s.assemble(t, 1000)
	defer w.close()
	troupe.Provide(w.Node, game.Policy(func(int64, game.Gift) error { return errors.New("not now") }))
	w.start()
	ctx := w.ctx

	audit := w.listen(auditGroup)
	w.give(ann, bob, "retried 1")
	w.check(w.Sell(ctx, "order 1", bob, gift(shop, "retried")))
	w.give(ann, bob, "retried 2")
	w.buy(ann, "pending 1")
	w.buy(ann, "pending 2")
	w.await("the events", func() bool { return audit.has(ann, "pending 1") && audit.has(ann, "pending 2") })
	w.await("a failed delivery", func() bool { return w.Queue.Status(ctx).InTrouble == 1 })

	// Actors that activate from here on cannot reach the queue.
	troupe.Provide[troupe.Carrier](w.Node, offline{})
	w.give(eve, cid, "processed, in stream and outbox")
	w.give(eve, cid, "in stream and outbox")
	w.give(eve, cid, "in outbox")
	w.buy(eve, "in outbox")
	w.check(errors.Join(w.Gate.Stop(ctx), w.Node.Stop(ctx)))

	// The queue stores three more messages that no node reads. As after a crash, eve does
	// not learn that two of hers were stored.
	box := w.outbox(eve)
	_, at, err := w.Queue.Carry(ctx, playerRef(eve), box.Last, box.Out[:1])
	w.check(err)
	_, _, err = w.Queue.Carry(ctx, playerRef(eve), at, box.Out[1:2])
	w.check(err)
	w.check(w.Sell(ctx, "order 2", cid, gift(shop, "unread")))
	return troupe.Arrival{At: at, From: playerRef(eve).String(), Method: box.Out[0].Method, Args: box.Out[0].Args}
}

// writeOffline runs without the queue, and stores everything that has a deadline.
func writeOffline(t *testing.T, s site, first troupe.Arrival) {
	w := s.assemble(t, 0)
	defer w.close()
	ctx := w.ctx
	w.check(w.Queue.Stop(ctx))
	w.check(w.Node.Start(ctx))

	// As after a crash, the queue does not learn that cid processed this message.
	_, err := troupe.DeliverLetters(ctx, w.Node, playerRef(cid), []troupe.Arrival{first})
	w.check(err)
	w.give(ann, bob, "in outbox")

	due := time.Now().Add(10 * time.Second) // the nap of the chart is as long
	w.check(w.player(sleeper).Accept(ctx, "nap"))
	w.check(w.player(timer).Schedule(ctx, dee, distantGift, time.Date(2200, 1, 1, 0, 0, 0, 0, time.UTC)))
	w.check(w.player(timer).Schedule(ctx, dee, gift(timer, "overdue 2"), due.Add(time.Millisecond)))
	w.check(w.player(timer).Schedule(ctx, dee, gift(timer, "overdue 1"), due))
	w.check(errors.Join(w.Gate.Stop(ctx), w.Node.Stop(ctx)))
	if time.Now().After(due) {
		t.Fatal("the reminders became due before the node stopped; write the world again")
	}
	if got := []int{len(w.outbox(ann).Out), len(w.outbox(eve).Out), len(w.outbox(timer).Out)}; !slices.Equal(got, []int{1, 4, 3}) {
		t.Fatalf("the outboxes of ann, eve and timer have %v messages", got)
	}
}

func (w *world) outbox(player int64) orm.Outbox {
	box, _, err := w.DB.StoredOutbox(w.ctx, playerRef(player))
	w.check(err)
	return box
}

// offline is a message broker that cannot be reached.
type offline struct{}

func (offline) Carry(_ context.Context, _ troupe.Ref, last troupe.Mark, _ []troupe.Letter) (uint64, troupe.Mark, error) {
	return 0, last, mq.ErrNotReady
}
