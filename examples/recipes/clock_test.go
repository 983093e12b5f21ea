// SPDX-License-Identifier: MIT

package recipes

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// TestClockJumps uses each recipe shortly after the daily reset, and continues with a clock that has jumped.
func TestClockJumps(t *testing.T) {
	const start = 400*day + 5*time.Hour + 10*time.Second
	for _, c := range []struct {
		jump, nextReward time.Duration
		stamina, earned  int64
	}{
		{-30 * time.Second, day + 20*time.Second, 0, 0}, // today's reset comes again, and must not count
		{-8 * time.Hour, 32*time.Hour - 10*time.Second, 0, 0},
		{-365 * day, day - 10*time.Second, 0, 0},
		{8 * time.Hour, 16*time.Hour - 10*time.Second, maxStamina, 480},
		{365 * day, 0, maxStamina, 480},
	} {
		var saved documents
		runAt(t, nil, start, func(t *testing.T, w *world) {
			w.saveVeterans(veteranData{Miners: 1}, 1, 2, 3, 4)
			w.create(1, 2, 3, 4)
			ctx, ann := t.Context(), w.player(1)
			require.NoError(t, ann.Fulfill(ctx, "order", sword))
			require.NoError(t, ann.WriteMailOnce(ctx, "request", 2, "", sword))
			require.NoError(t, ann.SetFriend(ctx, 2, true))
			require.NoError(t, ann.JoinGuild(ctx, "Diggers", true))
			_, err := ann.OfferTrade(ctx, 2, gold(20), sword)
			require.NoError(t, err)
			require.NoError(t, ann.Explore(ctx))
			require.NoError(t, w.player(3).ClaimDaily(ctx))
			for range 4 {
				require.NoError(t, w.player(4).Explore(ctx))
			}
			settle()
			saved = w.backup()
		})
		t.Run(fmt.Sprint(c.jump), func(t *testing.T) {
			runAt(t, saved, start+c.jump, func(t *testing.T, w *world) {
				ctx, ann, bob := t.Context(), w.player(1), w.player(2)
				require.Equal(t, c.nextReward > 0, w.status(3).Claimed)
				w.hasStamina(1, max(c.stamina, 15))
				if c.stamina == 0 { // the rollback of a refusal must not keep the wrong time
					require.ErrorIs(t, w.player(4).Explore(ctx), ErrNoStamina)
				}
				w.earnsOffline(4, c.earned)

				require.NoError(t, ann.Fulfill(ctx, "order", sword))
				require.NoError(t, ann.WriteMailOnce(ctx, "request", 2, "", sword))
				require.NoError(t, bob.SetFriend(ctx, 1, true))
				require.NoError(t, bob.JoinGuild(ctx, "Diggers", false))
				require.NoError(t, ann.SetOnline(ctx, true))
				w.mails(2)
				settle()
				friends, err := bob.Friends(ctx)
				require.NoError(t, err)
				require.Equal(t, []Friend{{1, true, true}}, friends)
				if c.jump > mailLifetime {
					w.owns(1, 20, 1)
				} else {
					require.NoError(t, bob.ClaimMail(ctx, 1))
					settle()
					require.NoError(t, bob.AcceptTrade(ctx, Offer{Seller: 1, Buyer: 2, Number: 1, Goods: gold(20), Price: sword}))
					w.owns(1, 0, 1)
					w.owns(2, 20, 0)
				}

				w.restart(25 * time.Minute)
				w.hasStamina(4, max(c.stamina, 5))
				w.earnsOffline(4, 25)
				saved = w.backup()
			})
			runAt(t, saved, start+c.jump+c.nextReward-time.Second, func(t *testing.T, w *world) {
				if c.nextReward > 0 {
					require.ErrorIs(t, w.player(3).ClaimDaily(t.Context()), ErrClaimed)
				}
				time.Sleep(time.Second)
				require.NoError(t, w.player(3).ClaimDaily(t.Context()))
				w.owns(3, 200, 0)
			})
		})
	}
}
