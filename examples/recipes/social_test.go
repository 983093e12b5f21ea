// SPDX-License-Identifier: MIT

package recipes

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/orm"
)

func TestFriends(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		ctx := t.Context()
		sees := func(id int64, want ...Friend) {
			t.Helper()
			settle()
			got, err := w.player(id).Friends(ctx)
			require.NoError(t, err)
			require.Equal(t, want, got)
		}
		w.create(1, 2)
		require.ErrorIs(t, w.player(1).SetFriend(ctx, 1, true), ErrInvalid)
		require.NoError(t, w.player(1).SetFriend(ctx, 2, true))
		w.outage(time.Second)
		require.NoError(t, w.player(1).SetOnline(ctx, true))
		sees(1)
		sees(2, Friend{ID: 1}) // a request does not show the status
		require.NoError(t, w.player(2).SetFriend(ctx, 1, true))
		sees(1, Friend{2, true, false})
		time.Sleep(5 * time.Minute)
		sees(2, Friend{1, true, true})
		require.NoError(t, w.player(1).SetOnline(ctx, false))
		sees(2, Friend{1, true, false})

		require.NoError(t, w.player(1).SetOnline(ctx, true))
		require.NoError(t, w.node.Inspect().Panic(ctx, w.player(1).Ref())) // no logout is reported
		time.Sleep(2 * beatEvery)
		sees(2, Friend{1, true, false})

		require.NoError(t, w.player(2).SetFriend(ctx, 1, false))
		sees(1)
		sees(2)
	})
}

// TestFullFriendLists fills both lists of a player, who is then erased.
func TestFullFriendLists(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		const first, declined = 2, 2 + maxFriends + maxAddedBy
		ctx := t.Context()
		w.create(1)
		for id := int64(first); id < declined; id++ {
			w.create(id)
			if id < first+maxFriends {
				require.NoError(t, w.player(1).SetFriend(ctx, id, true))
			} else {
				require.NoError(t, w.player(id).SetFriend(ctx, 1, true))
			}
		}
		settle()
		require.ErrorIs(t, w.player(1).SetFriend(ctx, declined, true), ErrFull)
		require.NoError(t, w.player(declined).SetFriend(ctx, 1, true))
		require.NoError(t, w.player(first).SetFriend(ctx, 1, true))
		settle()
		popular, _ := w.stored(1)
		require.True(t, popular.AddedBy[first], "a full list still takes an acceptance")
		require.False(t, popular.AddedBy[declined])

		require.NoError(t, w.player(1).Erase(ctx))
		settle()
		w.absent(1)
		for id := int64(first); id <= declined; id++ {
			d, _ := w.stored(id)
			require.Zero(t, len(d.Added)+len(d.AddedBy), "player %d", id)
		}
	})
}

func TestGuild(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		ctx, ann, bob, cat := t.Context(), w.player(1), w.player(2), w.player(3)
		sees := func(player PlayerRef, want ...int64) {
			t.Helper()
			got, err := player.GuildMembers(ctx)
			require.NoError(t, err)
			require.Equal(t, want, got)
		}
		require.ErrorIs(t, ann.JoinGuild(ctx, "Diggers", false), ErrNotFound)
		require.NoError(t, ann.JoinGuild(ctx, "Diggers", true))
		require.ErrorIs(t, ann.JoinGuild(ctx, "Miners", true), ErrInGuild)
		require.ErrorIs(t, bob.JoinGuild(ctx, "Diggers", true), ErrNameTaken)
		require.NoError(t, bob.JoinGuild(ctx, "Diggers", false))
		require.NoError(t, cat.JoinGuild(ctx, "Diggers", false))
		w.outage(time.Second)
		ann, bob, cat = w.player(1), w.player(2), w.player(3)
		sees(cat, 1, 2, 3)

		require.ErrorIs(t, bob.RemoveMember(ctx, 3), ErrNotLeader)
		require.NoError(t, ann.Erase(ctx))
		require.NoError(t, bob.RemoveMember(ctx, 3), "the oldest member has become the leader")
		sees(bob, 2)
		sees(cat)

		require.NoError(t, bob.LeaveGuild(ctx))
		for id := int64(10); id < 10+maxMembers; id++ {
			require.NoError(t, w.player(id).JoinGuild(ctx, "Diggers", id == 10))
		}
		require.ErrorIs(t, bob.JoinGuild(ctx, "Diggers", false), ErrFull)
		sees(bob)
	})
}

func TestEndedGuildIsDeleted(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		ctx := t.Context()
		w.create(1, 2)
		for i := range 10 {
			require.NoError(t, w.player(1).JoinGuild(ctx, fmt.Sprint("guild ", i%5), true))
			require.NoError(t, w.player(1).LeaveGuild(ctx))
		}
		require.NoError(t, w.player(2).JoinGuild(ctx, "guild 4", true))
		require.NoError(t, w.player(1).JoinGuild(ctx, "guild 4", false))
		require.NoError(t, w.player(1).LeaveGuild(ctx))
		settle()
		w.outage(time.Second)
		require.Len(t, w.store.Documents("guild"), 1)
		members, err := w.player(2).GuildMembers(ctx)
		require.NoError(t, err)
		require.Equal(t, []int64{2}, members)
	})
}

func TestGuildNames(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		player := int64(0)
		join := func(name string, found bool) error {
			player++
			return w.player(player).JoinGuild(t.Context(), name, found)
		}
		for name, others := range map[string][]string{
			"Diggers": {"Diggers ", " Diggers", "Diggers\u3164", "Diggers\ufe0f", "Dig\u200bgers", "Dig\u00adgers", "\u202eDiggers", "Diggers\u2800", "Ｄｉｇｇｅｒｓ"},
			"星 騎士団":   {"星\u3000騎士団", "星  騎士団", "星\u00a0騎士団"},
			"❤":       {"❤\ufe0f"},
			"Café":    nil, "한글": nil, "ガ": nil, "กิลด์": nil, "संघ": nil, "Hội": nil, strings.Repeat("名", 20): nil,
		} {
			require.NoError(t, join(name, true), name)
			for _, other := range others {
				require.ErrorIs(t, join(other, true), ErrNameTaken, "%+q", other)
				require.NoError(t, join(other, false), "%+q", other)
				d, _ := w.stored(player)
				require.Equal(t, name, d.Guild)
			}
		}
		for want, names := range map[error][]string{
			ErrBadName:   {"", " ", "\u3164", "\u200b\u3000", "a\x00b", strings.Repeat("名", 21), strings.Repeat("a", 9000)},
			ErrLookAlike: {"Cafe\u0301", "\u1112\u1161\u11ab글", "カ\u3099", "\u212aing", "\u0e34", "a\xff"},
		} {
			for _, name := range names {
				require.ErrorIs(t, join(name, true), want, "%+q", name)
			}
		}
	})
}

func TestRefundTakesTheGrantedGoods(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		w.create(1)
		for order, named := range map[string]Goods{"larger": gold(800), "smaller": gold(1), "other": sword, "no longer sold": {}} {
			require.NoError(t, w.player(1).Fulfill(t.Context(), order, gold(500)))
			w.outage(time.Second)
			require.NoError(t, w.player(1).Fulfill(t.Context(), order, named))
			w.owns(1, 500, 0)
			require.NoError(t, w.player(1).Refund(t.Context(), order, named))
			w.owns(1, 0, 0)
		}
	})
}

// withOrders returns a player whose orders have the longest IDs, and name 100 items of the longest names.
// The first ones are from a release that stored no goods.
func withOrders(t *testing.T, earlier, total int) documents {
	d := PlayerData{Orders: map[string]bool{}, Granted: map[string]map[string]int64{}}
	for i := range total {
		order, item := longID(i), longID(i%100)
		d.Orders[order] = true
		if i >= earlier {
			d.Granted[item] = orEmpty(d.Granted[item])
			d.Granted[item][orderHash(order)] = 1_000_000
		}
	}
	stored, err := json.Marshal(d)
	require.NoError(t, err)
	return documents{"player": {"player/1": stored}}
}

func longID(i int) string { return fmt.Sprintf("%064d", i) }

// TestDocumentHoldsTheOrders checks the number in docs/guides/data/payments.md.
func TestDocumentHoldsTheOrders(t *testing.T) {
	for _, earlier := range []int{0, 9000} {
		runAt(t, withOrders(t, earlier, 9999), 0, func(t *testing.T, w *world) {
			require.NoError(t, w.player(1).Fulfill(t.Context(), longID(9999), gold(500)))
			w.outage(time.Second)
			w.owns(1, 500, 0)
			require.NoError(t, w.player(1).Refund(t.Context(), longID(9999), gold(800)))
			w.owns(1, 0, 0)
		})
	}
}

func TestTooManyOrdersStopNoSave(t *testing.T) {
	runAt(t, withOrders(t, 14_400, 14_400), 0, func(t *testing.T, w *world) {
		ctx, player := t.Context(), w.player(1)
		require.ErrorIs(t, player.Fulfill(ctx, "new", gold(500)), ErrFull)
		require.Equal(t, 503, w.pay("key", `{"order": "new", "player": 1, "goods": {"item": "gold", "count": 500}}`))
		require.NoError(t, player.Fulfill(ctx, longID(0), gold(500)), "a duplicate")
		require.NoError(t, player.Refund(ctx, longID(1), gold(30)))
		require.NoError(t, player.ClaimDaily(ctx))
		w.outage(time.Second)
		w.owns(1, 70, 0)
	})
}

// pay sends a callback that is signed with key, and returns its status.
func (w *world) pay(key, body string) int {
	mac := hmac.New(sha256.New, []byte(key))
	mac.Write([]byte(body))
	r, response := httptest.NewRequest("POST", "/paid", strings.NewReader(body)), httptest.NewRecorder()
	r.Header.Set("Signature", hex.EncodeToString(mac.Sum(nil)))
	PaymentCallback(w.node, []byte("key"))(response, r)
	return response.Code
}

func TestPayment(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		var down atomic.Bool
		w.store.Before = func(context.Context, []orm.Group) error {
			if down.Load() {
				return errors.New("the database is down")
			}
			return nil
		}
		const order = `{"order": "A-1", "player": 1, "goods": {"item": "gold", "count": 500}}`
		require.Equal(t, 404, w.pay("key", order))
		w.create(1)
		require.Equal(t, 403, w.pay("other", order))
		require.Equal(t, 400, w.pay("key", strings.Replace(order, "500", "-5", 1)))
		require.Equal(t, 400, w.pay("key", strings.Replace(order, "gold", "", 1)))
		w.owns(1, 0, 0)

		down.Store(true)
		require.Equal(t, 503, w.pay("key", order))
		require.Equal(t, 503, w.pay("key", order), "a duplicate of an order that is not saved")
		w.crash()
		down.Store(false)
		w.start()
		require.Equal(t, 200, w.pay("key", order))
		w.outage(time.Hour) // longer than the queue detects duplicates
		w.owns(1, 500, 0)
		require.Equal(t, 200, w.pay("key", order))
		require.Equal(t, 200, w.pay("key", strings.Replace(order, "A-1", "A-2", 1)))
		w.owns(1, 1000, 0)

		require.NoError(t, w.player(1).WriteMail(t.Context(), 1, "spent", gold(900)))
		refund := strings.Replace(order, "{", `{"refund": true, `, 1)
		for _, body := range []string{refund, refund, order} {
			require.Equal(t, 200, w.pay("key", body))
			w.owns(1, -400, 0)
		}
		require.ErrorIs(t, w.player(1).WriteMail(t.Context(), 1, "", gold(1)), ErrNotEnoughGold)
	})
}
