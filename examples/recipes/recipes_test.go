// SPDX-License-Identifier: MIT

package recipes

import (
	"math"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm/ormtest"
)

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

func TestDailyResetCreatesNoPlayer(t *testing.T) {
	runAt(t, nil, 5*time.Hour-time.Minute, func(t *testing.T, w *world) {
		w.create(1)
		require.NoError(t, w.player(1).Erase(t.Context()))
		w.status(2)
		time.Sleep(2 * time.Minute) // both are active at 05:00
		w.restart(0)
		w.absent(1, 2)
	})
}

func TestStaminaRefusesBadCosts(t *testing.T) {
	var p Player
	for _, cost := range []int64{maxStamina + 1, 30_744_575, math.MaxInt64} {
		require.ErrorIs(t, p.spendStamina(cost), ErrNoStamina, cost)
	}
	for _, cost := range []int64{-1, math.MinInt64} {
		require.ErrorIs(t, p.spendStamina(cost), ErrInvalid, cost)
	}
	require.NoError(t, p.spendStamina(maxStamina))
	require.Zero(t, p.regainStamina())
}

func TestBegunMinutesArePaid(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		w.saveVeterans(veteranData{Miners: 1}, 1)
		w.create(1)
		for range 60 {
			w.outage(119 * time.Second)
			w.create(1)
		}
		w.earnsOffline(1, 119)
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
			w.earnsOffline(1, c.earned)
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

func TestFullInboxFitsItsDocument(t *testing.T) {
	testlevel.Landing(t, "saves a large inbox 500 times")
	run(t, func(t *testing.T, w *world) {
		w.create(1, 2)
		require.ErrorIs(t, w.player(2).WriteMail(t.Context(), 1, strings.Repeat("\x01", 1000), Goods{}), ErrInvalid)
		for range maxMails {
			require.NoError(t, w.player(2).WriteMail(t.Context(), 1, strings.Repeat("\t\r\n\"", 250), Goods{}))
			time.Sleep(100 * time.Millisecond)
		}
		for i := range maxShopMails - maxMails {
			require.NoError(t, w.player(1).ReceiveMail(t.Context(), Mail{Text: strings.Repeat("line\n", 200), Attachment: Goods{longID(i), 1}}))
			time.Sleep(100 * time.Millisecond)
		}
		settle()
		w.restart(time.Second)
		require.Len(t, w.mails(1), maxShopMails)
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
		{"the buyer lacks the price", func(w *world) error {
			dear, err := w.player(1).OfferTrade(w.t.Context(), 2, sword, gold(101))
			require.NoError(w.t, err)
			return accept(w, dear)
		}, ErrNotEnoughGold, false},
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
