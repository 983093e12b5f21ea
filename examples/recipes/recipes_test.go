// SPDX-License-Identifier: MIT

package recipes

import (
	"context"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/troupetest"
	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func gold(n int64) Goods { return Goods{"gold", n} }

var sword = Goods{"sword", 1}

// world is a standalone node whose database and queue survive its crashes.
type world struct {
	t     *testing.T
	store *ormtest.Memory
	queue *troupetest.Queue
	db    *orm.DB
	node  *troupe.Node
}

// run runs a test in virtual time.
func run(t *testing.T, test func(t *testing.T, w *world)) {
	synctest.Test(t, func(t *testing.T) {
		w := &world{t: t, store: ormtest.NewMemory(), queue: troupetest.NewQueue(t)}
		w.start()
		defer w.crash()
		test(t, w)
		require.Empty(t, w.queue.Dead())
	})
}

func (w *world) start() {
	quiet := slog.New(slog.DiscardHandler)
	var err error
	w.db, err = orm.Open(w.t.Context(), w.store, orm.Config{Types: Documents(), Logger: quiet})
	require.NoError(w.t, err)
	w.node, err = troupe.New(troupe.Config{Logger: quiet})
	require.NoError(w.t, err)
	troupe.Provide(w.node, w.db)
	if w.queue != nil {
		w.queue.Join(w.node)
	}
	require.NoError(w.t, w.node.Register(Kinds()...))
	require.NoError(w.t, w.node.Start(w.t.Context()))
}

// crash stops the node without saving.
func (w *world) crash() {
	canceled, cancel := context.WithCancel(context.Background())
	cancel()
	_ = w.db.Close(canceled)
	w.node.Abort()
}

// outage crashes the node and starts it again after d.
func (w *world) outage(d time.Duration) {
	w.crash()
	time.Sleep(d)
	w.start()
}

// settle waits for durable messages, including those that a crash has interrupted.
func settle() { time.Sleep(20 * time.Second) }

func (w *world) player(id int64) PlayerRef { return PlayerOf(w.node, id) }

func (w *world) status(id int64) Status {
	s, err := w.player(id).Status(w.t.Context())
	require.NoError(w.t, err)
	return s
}

func (w *world) create(ids ...int64) {
	for _, id := range ids {
		require.NoError(w.t, w.player(id).Create(w.t.Context()))
	}
}

// stored returns a player's saved document, and whether there is one.
func (w *world) stored(id int64) (d PlayerData, found bool) {
	found, err := w.db.Read(w.t.Context(), w.player(id).Ref(), &d)
	require.NoError(w.t, err)
	return d, found
}

// absent checks that the players have neither a document nor an inbox.
func (w *world) absent(ids ...int64) {
	w.t.Helper()
	for _, id := range ids {
		d, found := w.stored(id)
		require.False(w.t, found, "player %d: %+v", id, d)
		var inbox InboxData
		found, err := w.db.Read(w.t.Context(), InboxOf(w.node, id).Ref(), &inbox)
		require.NoError(w.t, err)
		require.False(w.t, found, "inbox %d: %+v", id, inbox)
	}
}

func (w *world) mails(id int64) map[int64]Mail {
	mails, err := w.player(id).Mails(w.t.Context())
	require.NoError(w.t, err)
	return mails
}

// shortenMailLifetime saves the virtual week in which the queue would poll.
func shortenMailLifetime(t *testing.T) {
	before := mailLifetime
	mailLifetime = 5 * time.Minute
	t.Cleanup(func() { mailLifetime = before })
}

// owns checks a player's gold and swords.
func (w *world) owns(id, gold, swords int64) {
	w.t.Helper()
	s := w.status(id)
	require.Equal(w.t, [2]int64{gold, swords}, [2]int64{s.Gold, s.Swords}, "gold and swords of player %d", id)
}

func TestDailyReset(t *testing.T) {
	synctest.Test(t, func(t *testing.T) { // virtual time starts at midnight UTC
		w := &world{t: t, store: ormtest.NewMemory()} // no queue: it would poll for days
		w.start()
		defer w.crash()
		ctx := t.Context()
		require.NoError(t, w.player(1).ClaimDaily(ctx))
		w.outage(5*time.Hour - time.Second)
		require.ErrorIs(t, w.player(1).ClaimDaily(ctx), ErrClaimed)

		time.Sleep(2 * time.Second) // the player is active at 05:00
		require.False(t, w.status(1).Claimed)
		require.NoError(t, w.player(1).ClaimDaily(ctx))

		w.outage(72 * time.Hour) // three missed resets count as one
		require.False(t, w.status(1).Claimed)
		require.NoError(t, w.player(1).ClaimDaily(ctx))
		require.ErrorIs(t, w.player(1).ClaimDaily(ctx), ErrClaimed)
		w.owns(1, 300, 0)
	})
}

func TestStamina(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		has := func(points int64, wait time.Duration) {
			t.Helper()
			gotPoints, seconds, err := w.player(1).Stamina(t.Context())
			require.NoError(t, err)
			require.Equal(t, points, gotPoints)
			require.InDelta(t, wait.Seconds(), seconds, 1)
		}
		has(maxStamina, 0)
		for range 4 {
			require.NoError(t, w.player(1).Explore(t.Context()))
		}
		w.outage(24 * time.Minute)
		has(4, 76*time.Minute)
		require.ErrorIs(t, w.player(1).Explore(t.Context()), ErrNoStamina)
		w.outage(2 * time.Minute)
		require.NoError(t, w.player(1).Explore(t.Context()))
		has(0, 99*time.Minute) // the minute toward the next point is kept
		w.outage(48 * time.Hour)
		has(maxStamina, 0)
		w.owns(1, 100, 0)
	})
}

func TestOfflineEarnings(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		w.saveVeterans(veteranData{Miners: 3}, 1)
		for _, c := range []struct {
			absence time.Duration
			earned  int64
		}{{time.Hour, 0}, {90*time.Minute + 30*time.Second, 270}, {time.Second, 0}, {72 * time.Hour, 1440}} {
			w.outage(c.absence)
			w.create(1)
			earned, err := w.player(1).ClaimOffline(t.Context())
			require.NoError(t, err)
			require.Equal(t, c.earned, earned, "after %v", c.absence)
		}
		w.owns(1, 1710, 0)
	})
}

func TestMail(t *testing.T) {
	shortenMailLifetime(t)
	run(t, func(t *testing.T, w *world) {
		ctx := t.Context()
		w.create(2)
		require.NoError(t, w.player(1).Grant(ctx, gold(1000)))
		require.ErrorIs(t, w.player(1).WriteMail(ctx, 2, "", gold(-1)), ErrInvalid)
		require.ErrorIs(t, w.player(1).WriteMail(ctx, 2, "", gold(1001)), ErrNotEnoughGold)
		for range maxMails + 1 { // the last one finds the inbox full
			require.NoError(t, w.player(1).WriteMail(ctx, 2, "a gift", gold(5)))
		}
		w.outage(time.Second)
		settle()
		w.owns(1, 500, 0)
		require.Len(t, w.mails(2), maxMails)

		require.NoError(t, w.player(2).ClaimMail(ctx, 1))
		w.outage(time.Second)
		require.ErrorIs(t, w.player(2).ClaimMail(ctx, 1), ErrNotFound)
		settle()
		w.owns(2, 5, 0)

		w.outage(time.Second)
		time.Sleep(mailLifetime) // the others expire while the inbox is not in memory
		w.owns(1, 995, 0)
		w.owns(2, 5, 0)
	})
}

func TestMailFromAShop(t *testing.T) {
	shortenMailLifetime(t)
	run(t, func(t *testing.T, w *world) {
		ctx, purchase := t.Context(), Mail{Text: "your purchase", Attachment: sword}
		require.ErrorIs(t, w.player(2).ReceiveMail(ctx, purchase), ErrNotFound)
		settle()
		w.absent(2)
		w.create(2)
		for range maxMails {
			require.NoError(t, w.player(1).WriteMail(ctx, 2, "no attachment", Goods{}))
		}
		settle()
		require.Len(t, w.mails(2), maxMails)
		require.ErrorIs(t, w.player(2).ReceiveMail(ctx, Mail{Attachment: gold(-1)}), ErrInvalid)
		require.NoError(t, w.player(2).ReceiveMail(ctx, purchase))
		w.outage(2 * mailLifetime)
		time.Sleep(time.Minute) // the queue repeats the delivery that the crash has interrupted
		require.Equal(t, map[int64]Mail{maxMails + 1: purchase}, w.mails(2))
		require.NoError(t, w.player(2).ClaimMail(ctx, maxMails+1))
		settle()
		w.owns(2, 0, 1)
		w.absent(0)

		for range maxShopMails {
			require.NoError(t, InboxOf(w.node, 2).Deliver(ctx, purchase))
		}
		require.ErrorIs(t, InboxOf(w.node, 2).Deliver(ctx, purchase), ErrFull)
	})
}

func TestMailToAnErasedPlayerReturns(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		ctx := t.Context()
		w.create(2)
		require.NoError(t, w.player(1).Grant(ctx, gold(10)))
		require.NoError(t, w.player(1).WriteMail(ctx, 2, "before", gold(3)))
		settle()
		require.NoError(t, w.player(2).Erase(ctx))
		require.NoError(t, w.player(1).WriteMail(ctx, 2, "after", gold(4)))
		settle()
		w.absent(2)
		w.owns(1, 10, 0)
	})
}

func TestClientsCreateNoOtherPlayers(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		ctx, ann := t.Context(), w.player(1)
		require.NoError(t, ann.Grant(ctx, gold(10)))
		require.NoError(t, ann.SetFriend(ctx, 2, true))
		require.NoError(t, ann.SetFriend(ctx, 3, false))
		require.NoError(t, ann.WriteMail(ctx, 4, "", gold(5)))
		require.NoError(t, ann.WriteMail(ctx, 0, "", Goods{}))
		require.ErrorIs(t, ann.AcceptTrade(ctx, Offer{Seller: 5, Buyer: 1, Goods: sword, Price: gold(1)}), ErrNotFound)
		_, err := ann.OfferTrade(ctx, 6, gold(1), sword)
		require.NoError(t, err)
		require.NoError(t, ann.JoinGuild(ctx, "Diggers", true))
		require.ErrorIs(t, ann.RemoveMember(ctx, 6), ErrNotFound)
		for range 30 { // also while the emptied rows are removed
			time.Sleep(10 * time.Second)
			w.absent(0, 2, 3, 4, 5, 6)
		}
		w.outage(24 * time.Hour)
		w.absent(0, 2, 3, 4, 5, 6)
		w.owns(1, 10, 0)
		d, _ := w.stored(1)
		require.Empty(t, d.Added, "the request was declined")
	})
}

func TestTrade(t *testing.T) {
	offer := Offer{Seller: 1, Buyer: 2, Number: 1, Goods: sword, Price: gold(40)}
	cheaper := offer
	cheaper.Price = gold(1)
	accept := func(w *world, o Offer) error { return w.player(2).AcceptTrade(w.t.Context(), o) }
	for _, c := range []struct {
		name string
		do   func(w *world) error
		want error
		sold bool
	}{
		{"accepted", func(w *world) error { return accept(w, offer) }, nil, true},
		{"accepted twice", func(w *world) error { _ = accept(w, offer); return accept(w, offer) }, ErrNotFound, true},
		{"canceled", func(w *world) error { _ = w.player(1).CancelTrade(w.t.Context()); return accept(w, offer) }, ErrNotFound, false},
		{"other terms", func(w *world) error { return accept(w, cheaper) }, ErrNotFound, false},
		{"another buyer", func(w *world) error { return w.player(3).AcceptTrade(w.t.Context(), offer) }, ErrInvalid, false},
		{"the seller lacks the goods", func(w *world) error {
			more, err := w.player(1).OfferTrade(w.t.Context(), 2, Goods{"sword", 2}, gold(40))
			require.NoError(w.t, err)
			return accept(w, more)
		}, ErrNotEnough, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			run(t, func(t *testing.T, w *world) {
				ctx := t.Context()
				require.NoError(t, w.player(1).Grant(ctx, sword))
				require.NoError(t, w.player(2).Grant(ctx, gold(100)))
				got, err := w.player(1).OfferTrade(ctx, 2, sword, gold(40))
				require.NoError(t, err)
				require.Equal(t, offer, got)
				settle()
				got, err = w.player(2).LastOffer(ctx)
				require.NoError(t, err)
				require.Equal(t, offer, got)

				require.ErrorIs(t, c.do(w), c.want)
				w.outage(time.Second)
				if c.sold {
					w.owns(1, 40, 0)
					w.owns(2, 60, 1)
				} else {
					w.owns(1, 0, 1)
					w.owns(2, 100, 0)
				}
			})
		})
	}
}

// veteran is the player of a release without the recipes.
type veteran struct {
	troupe.Actor
	doc orm.Doc[veteranData]
}

type veteranData struct {
	Miners int64
	Items  map[string]int64
}

func (v *veteran) Set(ctx context.Context, d veteranData) error {
	if err := v.doc.Load(ctx, v); err != nil {
		return err
	}
	v.doc.Data = d
	return v.doc.Save(ctx)
}

// saveVeterans stores players with a release that lacks the recipes.
func (w *world) saveVeterans(d veteranData, ids ...int64) {
	t, ctx := w.t, w.t.Context()
	w.crash()
	db, err := orm.Open(ctx, w.store, orm.Config{Types: []*orm.Type{orm.Document[veteranData]("player")}})
	require.NoError(t, err)
	node, err := troupe.New(troupe.Config{Logger: slog.New(slog.DiscardHandler)})
	require.NoError(t, err)
	troupe.Provide(node, db)
	require.NoError(t, node.Register(troupe.Virtual[veteran]("player")))
	require.NoError(t, node.Start(ctx))
	for _, id := range ids {
		require.NoError(t, node.Call(ctx, troupe.ID("player", id), "Set", nil, d))
	}
	require.NoError(t, node.Stop(ctx))
	require.NoError(t, db.Close(ctx))
	w.start()
}

func TestPlayerFromBeforeTheRecipesExists(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		ctx := t.Context()
		w.saveVeterans(veteranData{Items: map[string]int64{"gold": 5000}}, 2, 3, 4)
		require.NoError(t, w.player(1).SetFriend(ctx, 2, true))
		require.NoError(t, w.player(3).Receive(ctx, gold(1)))
		require.NoError(t, w.player(4).Fulfill(ctx, "order", gold(2)))
		settle()
		w.outage(time.Second)
		w.owns(2, 5000, 0)
		w.owns(3, 5001, 0)
		w.owns(4, 5002, 0)
		friends, err := w.player(2).Friends(ctx)
		require.NoError(t, err)
		require.Equal(t, []Friend{{ID: 1}}, friends)
	})
}
