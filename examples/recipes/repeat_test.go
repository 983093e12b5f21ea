// SPDX-License-Identifier: MIT

package recipes

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/orm"
)

// A request is a call of player 1.
type request func(ctx context.Context, p PlayerRef) error

var (
	swordForSale = Offer{Seller: 2, Buyer: 1, Number: 1, Goods: sword, Price: gold(40)}
	goldForSale  = Offer{Seller: 1, Buyer: 2, Number: 1, Goods: gold(1), Price: sword}
)

// prepareRequests leaves player 1 with enough gold and stamina for one request, but not for two.
func (w *world) prepareRequests() {
	t, ctx := w.t, w.t.Context()
	w.saveVeterans(veteranData{Miners: 1}, 1)
	w.create(1, 2)
	w.outage(time.Minute)
	w.create(1) // 1 gold is unclaimed
	ann, bob := w.player(1), w.player(2)
	for range 3 {
		require.NoError(t, ann.Explore(ctx))
	}
	require.NoError(t, ann.Fulfill(ctx, "old", sword))
	require.NoError(t, ann.ReceiveMail(ctx, Mail{Attachment: gold(3)}))
	require.NoError(t, bob.Grant(ctx, sword))
	require.NoError(t, bob.SetFriend(ctx, 1, true))
	require.NoError(t, bob.JoinGuild(ctx, "Miners", true))
	_, err := bob.OfferTrade(ctx, 1, sword, gold(40))
	require.NoError(t, err)
	settle()
}

// state returns all that a request can change.
func (w *world) state() []any {
	settle()
	ann, _ := w.stored(1)
	bob, _ := w.stored(2)
	ann.Outbox, bob.Outbox = orm.Outbox{}, orm.Outbox{}
	members, err := w.player(1).GuildMembers(w.t.Context())
	require.NoError(w.t, err)
	return []any{ann, bob, members, w.mails(1), w.mails(2)}
}

// TestRepeatedRequests: a repeated request leaves the state of a single one, and reports no other cause.
func TestRepeatedRequests(t *testing.T) {
	join := func(ctx context.Context, p PlayerRef) error { return p.JoinGuild(ctx, "Miners ", false) }
	found := func(ctx context.Context, p PlayerRef) error { return p.JoinGuild(ctx, "Diggers", true) }
	offer := func(ctx context.Context, p PlayerRef) error {
		got, err := p.OfferTrade(ctx, 2, gold(1), sword)
		if err == nil && got != goldForSale {
			return fmt.Errorf("the offer is %+v", got)
		}
		return err
	}
	for _, c := range []struct {
		name       string
		before, do request
		repeated   error
	}{
		{name: "ClaimDaily", do: func(ctx context.Context, p PlayerRef) error { return p.ClaimDaily(ctx) }, repeated: ErrClaimed},
		{name: "ExploreOnce", do: func(ctx context.Context, p PlayerRef) error { return p.ExploreOnce(ctx, "r") }},
		{name: "ClaimOffline", do: func(ctx context.Context, p PlayerRef) error { _, err := p.ClaimOffline(ctx); return err }},
		{name: "WriteMailOnce", do: func(ctx context.Context, p PlayerRef) error { return p.WriteMailOnce(ctx, "r", 2, "", gold(40)) }},
		{name: "ClaimMail", do: func(ctx context.Context, p PlayerRef) error { return p.ClaimMail(ctx, 1) }, repeated: ErrNotFound},
		{name: "OfferTrade", do: offer},
		{name: "CancelTrade", before: offer, do: func(ctx context.Context, p PlayerRef) error { return p.CancelTrade(ctx) }},
		{name: "AcceptTrade", do: func(ctx context.Context, p PlayerRef) error { return p.AcceptTrade(ctx, swordForSale) }, repeated: ErrNotFound},
		{name: "add a friend", do: func(ctx context.Context, p PlayerRef) error { return p.SetFriend(ctx, 2, true) }},
		{name: "remove a friend", do: func(ctx context.Context, p PlayerRef) error { return p.SetFriend(ctx, 2, false) }},
		{name: "found a guild", do: found},
		{name: "join a guild", do: join},
		{name: "LeaveGuild", before: join, do: func(ctx context.Context, p PlayerRef) error { return p.LeaveGuild(ctx) }},
		{name: "RemoveMember", before: found, do: func(ctx context.Context, p PlayerRef) error { return p.RemoveMember(ctx, 1) }, repeated: ErrNotFound},
		{name: "Fulfill", do: func(ctx context.Context, p PlayerRef) error { return p.Fulfill(ctx, "new", sword) }},
		{name: "Refund", do: func(ctx context.Context, p PlayerRef) error { return p.Refund(ctx, "old", sword) }},
		{name: "Erase", before: join, do: func(ctx context.Context, p PlayerRef) error { return p.Erase(ctx) }},
	} {
		t.Run(c.name, func(t *testing.T) {
			var commit atomic.Int64 // the time until the database responds
			play := func(attempts func(t *testing.T, w *world)) (state []any) {
				run(t, func(t *testing.T, w *world) {
					w.store.After = func(context.Context, []orm.Group) error {
						time.Sleep(time.Duration(commit.Load()))
						return nil
					}
					w.prepareRequests()
					if c.before != nil {
						require.NoError(t, c.before(t.Context(), w.player(1)))
					}
					attempts(t, w)
					state = w.state()
				})
				return state
			}
			once := play(func(t *testing.T, w *world) { require.NoError(t, c.do(t.Context(), w.player(1))) })
			require.NotEqual(t, play(func(*testing.T, *world) {}), once, "the request must change something")
			require.Equal(t, once, play(func(t *testing.T, w *world) {
				commit.Store(int64(2 * time.Second))
				ctx, cancel := context.WithCancel(t.Context())
				time.AfterFunc(100*time.Millisecond, cancel) // the client gives up during the commit
				require.Error(t, c.do(ctx, w.player(1)))
				commit.Store(0)
				require.ErrorIs(t, c.do(t.Context(), w.player(1)), c.repeated)
				settle()
				w.outage(time.Second)
				require.ErrorIs(t, c.do(t.Context(), w.player(1)), c.repeated, "after a crash")
			}))
		})
	}
}

func TestRequestIDs(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		ctx, ann := t.Context(), w.player(1)
		for _, id := range []string{"", strings.Repeat("r", 65)} {
			require.ErrorIs(t, ann.ExploreOnce(ctx, id), ErrInvalid)
		}
		require.ErrorIs(t, ann.WriteMailOnce(ctx, "0", 1, "", gold(1)), ErrNotEnoughGold, "a refusal does not use the ID up")
		require.NoError(t, ann.Grant(ctx, gold(200)))
		for _, ids := range [][2]int{{0, 101}, {1, 101}} { // the last 100 are repeated
			for id := ids[0]; id < ids[1]; id++ {
				require.NoError(t, ann.WriteMailOnce(ctx, fmt.Sprint(id), 1, "", gold(1)))
			}
		}
		settle()
		w.owns(1, 100, 0) // the full inbox has returned one mail
		d, _ := w.stored(1)
		require.Len(t, d.Requests, 100)
	})
}
