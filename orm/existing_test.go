// SPDX-License-Identifier: MIT

package orm_test

import (
	"context"
	"errors"
	"log/slog"
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/troupetest"
)

const startingGold = 100

type donorData struct {
	Gold   int64
	Outbox orm.Outbox
}

// donor gets its starting gold in OnActivate, unless the node has the service noStartingGold.
type donor struct {
	troupe.Actor
	doc orm.Doc[donorData]
}

type noStartingGold struct{}

// refusedDonor is an ID whose OnActivate fails after its load.
const refusedDonor = 404

var errRefusedDonor = errors.New("no such donor")

func (d *donor) OnActivate(ctx context.Context) error {
	if err := d.doc.Load(ctx, d); err != nil {
		return err
	}
	if d.ID() == refusedDonor {
		return errRefusedDonor
	}
	if _, none := troupe.Service[noStartingGold](d); !none && !d.doc.Exists() {
		d.doc.Data.Gold = startingGold
	}
	return d.doc.Save(ctx)
}

type donation struct {
	From, Gold int64
	Note       string
}

// existingMethod is a handler as the generator writes it for //troupe:existing. fallback may be nil.
func existingMethod(name string, number int32, fallback func(*donor, *donation) error) *troupe.Method[donation, struct{}] {
	return &troupe.Method[donation, struct{}]{
		Name: name, Number: number, Durable: true, Existing: true,
		Invoke: func(ctx context.Context, self any, args *donation, _ *struct{}) error {
			d := self.(*donor)
			var otherwise func(context.Context) error
			if fallback != nil {
				otherwise = func(context.Context) error { return fallback(d, args) }
			}
			return troupe.RunIfStored(ctx, d, func(context.Context) error {
				d.doc.Data.Gold += args.Gold
				return nil
			}, otherwise)
		},
	}
}

var (
	donorRefund = existingMethod("Refund", 1, nil)
	donorGift   = existingMethod("Gift", 2, func(d *donor, gift *donation) error {
		return troupe.PostDurable(donorOf(d, gift.From), donorRefund, time.Time{}, *gift)
	})
	donorBroken = existingMethod("Broken", 3, func(*donor, *donation) error { return errors.New("broken") })
	donorErase  = &troupe.Method[donation, struct{}]{
		Name: "Erase", Number: 5, Durable: true,
		Invoke: func(ctx context.Context, self any, _ *donation, _ *struct{}) error {
			return self.(*donor).doc.Delete(ctx)
		},
	}
	donorRun = &troupe.Method[struct{}, struct{}]{
		Name: "Run", Number: 4,
		Invoke: func(ctx context.Context, self any, _, _ *struct{}) error {
			script, _ := troupe.Service[*donorScript](self.(*donor))
			return script.Run(ctx, self.(*donor))
		},
	}
)

var donorBook = &troupe.Method[donation, struct{}]{
	Name: "Book", Number: 6, Step: true,
	Invoke: func(_ context.Context, self any, args *donation, _ *struct{}) error {
		d := &self.(*donor).doc.Data
		if d.Gold += args.Gold; d.Gold < 0 {
			return errors.New("not enough gold")
		}
		return nil
	},
}

// donorBounce and donorToss return a gift through their own handler, as a durable and as a one-way message.
var (
	donorBounce = returningMethod("Bounce", 7, func(to troupe.Handle, m *troupe.Method[donation, struct{}], gift donation) error {
		return troupe.PostDurable(to, m, time.Time{}, gift)
	})
	donorToss = returningMethod("Toss", 8, troupe.Post)
)

func returningMethod(name string, number int32, send func(troupe.Handle, *troupe.Method[donation, struct{}], donation) error) (m *troupe.Method[donation, struct{}]) {
	return existingMethod(name, number, func(d *donor, gift *donation) error {
		return send(donorOf(d, gift.From), m, donation{From: d.ID(), Gold: gift.Gold})
	})
}

// donorScript is a service that all nodes share.
type donorScript struct {
	Run func(context.Context, *donor) error
}

func (*donor) TroupeMethods() []troupe.AnyMethod {
	return []troupe.AnyMethod{donorRefund, donorGift, donorBroken, donorRun, donorErase, donorBook, donorBounce, donorToss, donorPrize}
}

func donorOf(from troupe.Caller, id int64) troupe.Handle {
	return troupe.HandleOf(from, troupe.ID("donor", id))
}

// donors is a node whose database and queue survive its crashes.
type donors struct {
	t      *testing.T
	store  *ormtest.Memory
	queue  *troupetest.Queue
	db     *orm.DB
	node   *troupe.Node
	script donorScript
}

func withDonors(t *testing.T, test func(t *testing.T, w *donors)) {
	synctest.Test(t, func(t *testing.T) {
		w := &donors{t: t, store: ormtest.NewMemory(), queue: troupetest.NewQueue(t)}
		w.start()
		defer w.crash()
		test(t, w)
	})
}

func (w *donors) start() {
	quiet := slog.New(slog.DiscardHandler)
	var err error
	w.db, err = orm.Open(w.t.Context(), w.store, orm.Config{Types: []*orm.Type{orm.Document[donorData]("donor")}, Logger: quiet})
	require.NoError(w.t, err)
	w.node, err = troupe.New(troupe.Config{Logger: quiet})
	require.NoError(w.t, err)
	troupe.Provide(w.node, w.db)
	troupe.Provide(w.node, &w.script)
	w.queue.Join(w.node)
	require.NoError(w.t, errors.Join(w.node.Register(troupe.Virtual[donor]("donor")), w.node.Start(w.t.Context())))
}

func (w *donors) crash() {
	canceled, cancel := context.WithCancel(context.Background())
	cancel()
	require.NotErrorIs(w.t, w.db.Close(canceled), orm.ErrClosed)
	w.node.Abort()
}

func (w *donors) run(id int64, script func(context.Context, *donor) error) error {
	w.script.Run = script
	_, err := troupe.Invoke(w.t.Context(), donorOf(w.node, id), donorRun, struct{}{})
	return err
}

func (w *donors) activate(id int64) {
	require.NoError(w.t, w.run(id, func(context.Context, *donor) error { return nil }))
}

// give takes one gold from the sender, and sends it in a durable message.
func (w *donors) give(from, to int64, m *troupe.Method[donation, struct{}], note string) error {
	return w.run(from, func(ctx context.Context, d *donor) error {
		if err := troupe.PostDurable(donorOf(d, to), m, time.Time{}, donation{from, 1, note}); err != nil {
			return err
		}
		d.doc.Data.Gold--
		return d.doc.Save(ctx)
	})
}

// stored returns the gold of the stored donors among the first five.
func (w *donors) stored() map[int64]int64 {
	all := make(map[int64]int64)
	for id := range int64(5) {
		var data donorData
		found, err := w.db.Read(w.t.Context(), troupe.ID("donor", id), &data)
		require.NoError(w.t, err)
		if found {
			all[id] = data.Gold
		}
	}
	return all
}

func TestCallOfExistingHandlerCreatesNoActor(t *testing.T) {
	withDonors(t, func(t *testing.T, w *donors) {
		w.activate(1)
		_, err := troupe.Invoke(t.Context(), donorOf(w.node, 2), donorRefund, donation{Gold: 5})
		require.ErrorIs(t, err, troupe.ErrNoActor)
		require.NoError(t, troupe.Post(donorOf(w.node, 2), donorRefund, donation{Gold: 5}))
		_, err = troupe.Invoke(t.Context(), donorOf(w.node, 3), donorGift, donation{From: 1, Gold: 7})
		require.NoError(t, err)
		time.Sleep(10 * time.Minute)
		require.Equal(t, map[int64]int64{1: startingGold + 7}, w.stored())
		require.Len(t, w.store.Documents("donor"), 1, "no tombstone is left")

		require.NoError(t, troupe.Post(donorOf(w.node, 2), donorRefund, donation{Gold: 5}))
		w.activate(2)
		require.EqualValues(t, startingGold, w.stored()[2], "the next message creates the actor as usual")
	})
}

func TestActiveActorWithoutDocumentIsNotStored(t *testing.T) {
	withDonors(t, func(t *testing.T, w *donors) {
		w.activate(1)
		troupe.Provide(w.node, noStartingGold{})
		w.activate(2)
		w.activate(3)
		require.NoError(t, errors.Join(w.give(1, 2, donorGift, ""), w.give(1, 3, donorRefund, "")))
		time.Sleep(10 * time.Second)
		require.Equal(t, map[int64]int64{1: startingGold - 1}, w.stored())

		require.NoError(t, w.run(2, func(_ context.Context, d *donor) error {
			d.doc.Data.Gold = 10 // not saved yet
			return nil
		}))
		_, err := troupe.Invoke(t.Context(), donorOf(w.node, 2), donorRefund, donation{Gold: 5})
		require.NoError(t, err)
		time.Sleep(10 * time.Minute)
		require.Equal(t, map[int64]int64{1: startingGold - 1, 2: 15}, w.stored())
		require.Len(t, w.queue.Dead(), 1, "the refund for donor 3")
	})
}

func TestFailedFallbackIsDeadLetterAndCreatesNoActor(t *testing.T) {
	withDonors(t, func(t *testing.T, w *donors) {
		require.NoError(t, w.give(1, 2, donorBroken, ""))
		time.Sleep(time.Hour)
		require.Len(t, w.queue.Dead(), 1)
		require.Equal(t, map[int64]int64{1: startingGold - 1}, w.stored())
	})
}

func TestLaterMessageOfBatchCreatesNoReceiverForEarlierOnes(t *testing.T) {
	withDonors(t, func(t *testing.T, w *donors) {
		require.NoError(t, w.run(1, func(ctx context.Context, d *donor) error {
			for _, m := range []*troupe.Method[donation, struct{}]{donorGift, donorGift, donorErase} {
				require.NoError(t, troupe.PostDurable(donorOf(d, 2), m, time.Time{}, donation{From: 1, Gold: 1}))
			}
			d.doc.Data.Gold -= 2
			return d.doc.Save(ctx)
		}))
		time.Sleep(10 * time.Minute)
		require.Equal(t, map[int64]int64{1: startingGold}, w.stored())
	})
}

func TestRefundInTheMicrosecondOfTheLastMessage(t *testing.T) {
	withDonors(t, func(t *testing.T, w *donors) {
		w.activate(1)
		require.NoError(t, w.run(2, func(ctx context.Context, d *donor) error {
			return errors.Join(troupe.PostDurable(donorOf(d, 1), donorRefund, time.Time{}, donation{}), d.doc.Delete(ctx))
		}))
		synctest.Wait()
		require.NoError(t, w.give(1, 2, donorGift, ""))
		time.Sleep(10 * time.Minute)
		require.Equal(t, map[int64]int64{1: startingGold}, w.stored())
	})
}

// Donors 0 and 1 are stored, 2 was deleted, and 3 and 4 never existed.
func TestGiftsToMissingActorsReturnOnceThroughCrashes(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	for seed := range uint64(10) {
		withDonors(t, func(t *testing.T, w *donors) {
			w.activate(0)
			w.activate(1)
			require.NoError(t, w.run(2, func(ctx context.Context, d *donor) error { return d.doc.Delete(ctx) }))
			r := rand.New(rand.NewPCG(seed, 0))
			for range 60 {
				require.NoError(t, w.give(r.Int64N(2), r.Int64N(5), donorGift, ""))
				time.Sleep(time.Millisecond << r.IntN(17))
				if r.IntN(4) == 0 {
					w.crash()
					w.start()
				}
				require.Len(t, w.stored(), 2, "seed %d", seed)
			}
			time.Sleep(10 * time.Minute)
			stored := w.stored()
			require.EqualValues(t, 2*startingGold, stored[0]+stored[1], "seed %d", seed)
			require.Len(t, w.store.Documents("donor"), 2, "seed %d: no tombstone is left", seed)
			require.Empty(t, w.queue.Dead())
		})
	}
}

func TestDurableMessageWithInvalidTextFailsAtSender(t *testing.T) {
	withDonors(t, func(t *testing.T, w *donors) {
		w.activate(2)
		require.ErrorIs(t, w.give(1, 2, donorGift, "七海之王"[:5]), troupe.ErrEncoding)
		time.Sleep(time.Minute)
		require.Equal(t, map[int64]int64{1: startingGold, 2: startingGold}, w.stored())
		require.Empty(t, w.queue.Dead())
	})
}

func TestGiftBetweenMissingActorsBecomesADeadLetter(t *testing.T) {
	withDonorCluster(t, func(t *testing.T, w *donorCluster) {
		w.create(1)
		w.activate(3) // an active actor without a document is missing too
		require.NoError(t, w.run(1, func(ctx context.Context, d *donor) error {
			return errors.Join(
				troupe.PostDurable(donorOf(d, 2), donorBounce, time.Time{}, donation{From: 1, Gold: 7}),
				troupe.PostDurable(donorOf(d, 3), donorBounce, time.Time{}, donation{From: 4, Gold: 7}),
				d.doc.Delete(ctx))
		}))
		time.Sleep(3 * time.Minute)
		require.Len(t, w.queue.Dead(), 2)
		require.Contains(t, w.queue.Dead()[0].Reason, "no receiver 9 times in a row")
		require.Equal(t, []string{"donor/1"}, w.rows())
		require.Empty(t, w.stored())
	})
}

func TestOneWayGiftBetweenMissingActorsBecomesADeadLetter(t *testing.T) {
	withDonorCluster(t, func(t *testing.T, w *donorCluster) {
		const pairs = 6
		for id := range int64(pairs) {
			if id%2 == 0 {
				w.activate(id)
				w.activate(id + pairs)
			}
			require.NoError(t, troupe.Post(donorOf(w.node, id), donorToss, donation{From: id + pairs}))
		}
		time.Sleep(time.Minute)
		require.EqualValues(t, pairs, w.deadLetters.Load())
		require.Contains(t, w.log.String(), "no receiver 9 times in a row")
		require.Empty(t, w.rows())
	})
}

func TestGiftReturnsThroughItsOwnHandler(t *testing.T) {
	withDonors(t, func(t *testing.T, w *donors) {
		w.activate(1)
		for range 20 {
			require.NoError(t, w.give(1, 2, donorBounce, ""))
		}
		time.Sleep(time.Minute)
		require.Equal(t, map[int64]int64{1: startingGold}, w.stored())
		require.Empty(t, w.queue.Dead())
	})
}

func TestMessageForAMissingActorIsADeadLetter(t *testing.T) {
	withDonorCluster(t, func(t *testing.T, w *donorCluster) {
		w.create(1)
		require.NoError(t, w.give(1, 2, donorRefund, "a gift"))
		require.NoError(t, w.run(1, func(_ context.Context, d *donor) error {
			return troupe.PostDurable(donorOf(d, 2), donorRefund, time.Now().Add(time.Minute), donation{Note: "a reminder"})
		}))
		_, err := troupe.Invoke(t.Context(), donorOf(w.node, 3), donorGift, donation{From: 4, Gold: 7, Note: "the refund of a fallback"})
		require.NoError(t, err)
		require.NoError(t, troupe.Post(donorOf(w.node, 2), donorRefund, donation{Note: "a one-way message"}))
		time.Sleep(10 * time.Second)
		require.Len(t, w.queue.Dead(), 2, "no retry can help")
		time.Sleep(3 * time.Minute)
		require.Len(t, w.queue.Dead(), 3)
		for _, dead := range w.queue.Dead() {
			require.Contains(t, dead.Reason, "no stored document")
		}
		require.EqualValues(t, 1, w.deadLetters.Load())
		require.Regexp(t, `one-way message dropped.* to=donor/2 method=Refund`, w.log.String())
		require.Equal(t, []string{"donor/1"}, w.rows())
	})
}
