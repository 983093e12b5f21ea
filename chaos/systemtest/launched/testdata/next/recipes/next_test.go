// SPDX-License-Identifier: MIT

package recipes

import (
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
)

// deploy restarts the node with another value of a setting.
func deploy[T any](w *world, setting *T, value T) {
	w.stop()
	before := *setting
	*setting = value
	w.t.Cleanup(func() { *setting = before })
	w.start()
}

func (w *world) must(err error) {
	w.t.Helper()
	require.NoError(w.t, err)
}

func (w *world) kills(want int64) {
	w.t.Helper()
	kills, err := w.player(1).Kill(w.t.Context())
	w.must(err)
	require.Equal(w.t, want, kills)
}

func TestQuestIsResetOnceADay(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		for range 2 { // on the first day, the player is not stored yet
			w.kills(1)
			w.kills(2)
			w.restart(time.Hour)
			w.kills(3)
			w.must(w.player(1).ClaimDaily(t.Context()))
			w.kills(4)
			w.restart(day)
		}
	})
}

func TestEachDayGrantsATicket(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		w.create(1)
		for _, c := range []struct {
			absence time.Duration
			tickets int64
		}{{0, 0}, {3 * day, 3}, {time.Hour, 3}, {day, 4}} {
			w.restart(c.absence)
			w.create(1)
			d, _ := w.stored(1)
			require.Equal(t, c.tickets, d.Tickets)
		}
	})
}

// TestChangedSchedule claims at each full hour. Virtual time starts on a Saturday.
func TestChangedSchedule(t *testing.T) {
	const daily, weekly = "0 5 * * *", "0 5 * * FRI"
	for _, c := range []struct {
		from, to string
		hours    []int // of the rewards, since the first midnight
	}{
		{daily, "0 4 * * *", []int{7, 29, 52}},
		{daily, "0 6 * * *", []int{7, 29, 54}},
		{daily, "CRON_TZ=Asia/Tokyo 0 5 * * *", []int{7, 29, 44}},
		{daily, weekly, []int{7, 29}},
		{weekly, daily, []int{7, 29, 53}},
		{daily, "0 5,6 * * *", []int{7, 29, 30, 53, 54}},
		{daily, "@every 10h", []int{7, 29, 39, 49, 59}},
	} {
		runAt(t, nil, 7*time.Hour, func(t *testing.T, w *world) {
			deploy(w, &resetAt, c.from)
			var hours []int
			for hour := 7; hour < 60; hour++ {
				if err := w.player(1).ClaimDaily(t.Context()); !errors.Is(err, ErrClaimed) {
					w.must(err)
					hours = append(hours, hour)
				}
				if hour == 12 {
					deploy(w, &resetAt, c.to)
				}
				w.restart(time.Hour)
			}
			require.Equal(t, c.hours, hours, "from %s to %s", c.from, c.to)
		})
	}
}

func TestScheduleThatNeverFiresPaysNothing(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		deploy(w, &resetAt, "0 5 31 6 *")
		require.ErrorContains(t, w.player(1).ClaimDaily(t.Context()), "never fires")
	})
}

func TestChangedStamina(t *testing.T) {
	for _, c := range []struct {
		every           time.Duration
		max, now, later int64
	}{
		{150 * time.Second, 20, 12, 20},
		{10 * time.Minute, 20, 12, 15},
		{5 * time.Minute, 100, 12, 18},
		{5 * time.Minute, 15, 12, 15},
		{5 * time.Minute, 10, 10, 10},
	} {
		run(t, func(t *testing.T, w *world) {
			w.must(w.player(1).Explore(t.Context()))
			w.must(w.player(1).Explore(t.Context()))
			w.restart(10 * time.Minute)
			w.hasStamina(1, 12)
			deploy(w, &staminaEvery, c.every)
			deploy(w, &maxStamina, c.max)
			w.hasStamina(1, c.now)
			w.restart(30 * time.Minute)
			w.hasStamina(1, c.later)
			w.must(w.player(1).Drink(t.Context()))
			w.hasStamina(1, c.max)
		})
	}
}

func TestChangedOfflineLimit(t *testing.T) {
	for limit, earned := range map[time.Duration]int64{time.Hour: 60, day: 600} {
		saved := documents{"player": {"player/1": []byte(`{"Miners":1}`)}}
		runAt(t, saved, 0, func(t *testing.T, w *world) {
			w.create(1)
			w.restart(2 * time.Hour)
			w.create(1)
			deploy(w, &maxOffline, limit)
			w.restart(10 * time.Hour)
			w.earnsOffline(1, 120+earned)
		})
	}
}

func (w *world) writeMails(count int) {
	for range count {
		w.must(w.player(1).WriteMail(w.t.Context(), 2, "a long text", gold(1)))
		time.Sleep(10 * time.Millisecond) // empties the outbox
	}
	settle()
}

func TestChangedInboxLimits(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		ctx := t.Context()
		w.create(2)
		w.must(w.player(1).Grant(ctx, gold(1000)))
		deploy(w, &maxMails, 400) // more than an outbox holds
		w.writeMails(401)
		deploy(w, &maxMails, 10)
		w.writeMails(1)
		require.Len(t, w.mails(2), 400)
		w.owns(1, 600, 0)

		purchase := Mail{Subject: "Thanks", Attachment: sword}
		deploy(w, &maxShopMails, 400)
		require.ErrorIs(t, InboxOf(w.node, 2).Deliver(ctx, purchase), ErrFull)
		deploy(w, &maxShopMails, 600)
		w.must(w.player(2).ReceiveMail(ctx, purchase))
		settle()
		require.Equal(t, purchase, w.mails(2)[401])

		w.must(w.player(2).Erase(ctx))
		settle()
		w.absent(2)
		w.owns(1, 1000, 0)
	})
}

func TestChangedMailLifetime(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		w.create(2)
		w.must(w.player(1).Grant(t.Context(), gold(3)))
		for _, lifetime := range []time.Duration{2 * time.Hour, time.Hour, 3 * time.Hour} {
			deploy(w, &mailLifetime, lifetime)
			w.writeMails(1)
		}
		for hour := range int64(3) { // each mail keeps its own lifetime
			w.restart(time.Hour)
			settle()
			w.owns(1, hour+1, 0)
		}
	})
}

func TestShorterTextsSpareMailInTransit(t *testing.T) {
	var down atomic.Bool
	run(t, func(t *testing.T, w *world) {
		w.queue.Before = func(troupe.Ref, []troupe.Letter) error {
			if down.Load() {
				return errors.New("the queue is down")
			}
			return nil
		}
		w.create(2)
		w.must(w.player(1).Grant(t.Context(), gold(1)))
		down.Store(true)
		w.writeMails(1)
		w.outage(0)
		deploy(w, &maxText, 5)
		down.Store(false)
		time.Sleep(2 * time.Minute)
		require.Len(t, w.mails(2), 1)
	})
}

func TestOpenOfferGainsAField(t *testing.T) {
	saved := documents{"player": {
		"player/1": []byte(`{"Gold":5,"Trades":1,"Offer":{"Seller":1,"Buyer":2,"Number":1,"Goods":{"Item":"gold","Count":5},"Price":{"Item":"sword","Count":1}}}`),
		"player/2": []byte(`{"Items":{"sword":1}}`),
	}}
	runAt(t, saved, 0, func(t *testing.T, w *world) {
		offer := Offer{Seller: 1, Buyer: 2, Number: 1, Goods: gold(5), Price: sword}
		w.must(w.player(2).AcceptTrade(t.Context(), offer))
		require.ErrorIs(t, w.player(2).AcceptTrade(t.Context(), offer), ErrNotFound)
		w.owns(2, 5, 0)
	})
}

func TestChangedFriendLimits(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		const last, stranger = 301, 302 // more friends than an outbox holds
		ctx := t.Context()
		deploy(w, &maxFriends, 300)
		deploy(w, &maxAddedBy, 400)
		w.create(1, stranger)
		for id := int64(2); id <= last; id++ {
			w.must(w.player(id).SetFriend(ctx, 1, true))
			w.must(w.player(1).SetFriend(ctx, id, true))
			time.Sleep(10 * time.Millisecond)
		}
		settle()
		deploy(w, &maxFriends, 2)
		deploy(w, &maxAddedBy, 3)
		w.must(w.player(1).SetFriend(ctx, 2, true))
		w.must(w.player(2).SetFriend(ctx, 1, true))
		require.ErrorIs(t, w.player(1).SetFriend(ctx, stranger, true), ErrFull)
		w.must(w.player(stranger).SetFriend(ctx, 1, true))
		for _, every := range []time.Duration{5 * time.Second, time.Minute} {
			settle()
			deploy(w, &beatEvery, every)
			w.must(w.player(2).SetOnline(ctx, true))
			time.Sleep(3 * time.Minute)
			friends, err := w.player(1).Friends(ctx)
			w.must(err)
			require.Len(t, friends, 300)
			require.Equal(t, Friend{2, true, true}, friends[0])
		}

		require.Error(t, w.player(1).Erase(ctx), "the outbox is full")
		settle()
		w.must(w.player(1).Erase(ctx))
		settle()
		for id := int64(1); id <= stranger; id++ {
			d, _ := w.stored(id)
			require.Zero(t, len(d.Added)+len(d.AddedBy), "player %d", id)
		}
	})
}

func TestOldOrdersAreDropped(t *testing.T) {
	var saved documents
	for order := range 3 {
		runAt(t, saved, time.Duration(order)*200*day, func(t *testing.T, w *world) {
			w.create(1)
			w.must(w.player(1).Fulfill(t.Context(), fmt.Sprint(order), gold(1<<order)))
			saved = w.backup()
		})
	}
	runAt(t, saved, 400*day, func(t *testing.T, w *world) {
		w.must(w.player(1).Refund(t.Context(), "1", gold(800)))
		w.owns(1, 5, 0)
		d, _ := w.stored(1)
		require.Equal(t, map[string]map[string]int64{"gold": {orderHash("2"): 4}}, d.Granted)
	})
}

func TestNewGuildInheritsNothing(t *testing.T) {
	for _, payOut := range []bool{false, true} {
		run(t, func(t *testing.T, w *world) {
			ctx := t.Context()
			deploy(w, &needsInvitation, true)
			deploy(w, &paysOutBank, payOut)
			guild := GuildNamed(w.node, "Diggers")
			w.must(w.player(1).JoinGuild(ctx, "Diggers", true))
			_, err := guild.Fund(ctx, 1500, []int64{3})
			w.must(err)
			w.must(w.player(1).LeaveGuild(ctx))
			w.must(w.player(2).JoinGuild(ctx, "Diggers", true)) // while the payout is in the outbox
			bank, err := guild.Fund(ctx, 0, nil)
			w.must(err)
			require.Zero(t, bank)
			require.ErrorIs(t, w.player(3).JoinGuild(ctx, "Diggers", false), ErrInvalid)
			settle()
			if payOut {
				w.owns(1, 1500, 0)
			}
		})
	}
}

func TestChangedGuildRules(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		join := func(id int64, name string, found bool) error { return w.player(id).JoinGuild(t.Context(), name, found) }
		const long = "The Diggers of the Northern Hills"
		deploy(w, &maxGuildName, 40)
		w.must(join(1, long, true))
		deploy(w, &maxGuildName, 10)
		deploy(w, &foldCase, strings.ToLower)
		w.must(join(2, long, false))
		require.ErrorIs(t, join(3, long+"!", true), ErrBadName)
		w.must(join(3, "Miners", true))
		require.ErrorIs(t, join(4, "MINERS", true), ErrNameTaken)

		deploy(w, &maxMembers, 1)
		w.must(join(2, long, false))
		require.ErrorIs(t, join(4, long, false), ErrFull)
		deploy(w, &maxMembers, 3)
		w.must(join(4, long, false))
		members, err := w.player(1).GuildMembers(t.Context())
		w.must(err)
		require.Equal(t, []int64{1, 2, 4}, members)
	})
}
