// SPDX-License-Identifier: MIT

package recipes

import (
	"context"
	"encoding/json"
	"log/slog"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

// released returns the documents that the recipes of a released commit have saved. Player 1 has claimed the
// daily reward, mailed 5 gold to player 2, offered a sword, and used the other recipes of that commit.
func released(t *testing.T, commit string) (saved documents) {
	file, err := os.ReadFile("testdata/" + commit + ".json")
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal(file, &saved))
	return saved
}

func TestReleasedPlayers(t *testing.T) {
	for _, release := range []struct {
		commit                           string
		gold                             int64
		hasOrders, hasRefunds, hasGuilds bool // friends came with orders, and stamina with guilds
	}{
		{"595afab", 1095, false, false, false},
		{"47e34258", 1595, true, false, false},
		{"977a3622", 1595, true, false, false},
		{"3cb83bd7", 1595, true, true, false}, // af935beb has the same recipes
		{"c1eded0f", 1595, true, true, false},
		{"3ea76194", 1635, true, true, true},
	} {
		t.Run(release.commit, func(t *testing.T) {
			runAt(t, released(t, release.commit), 7*time.Minute, func(t *testing.T, w *world) {
				ctx, ann, bob, want := t.Context(), w.player(1), w.player(2), release.gold
				w.owns(1, want, 2)
				w.owns(2, 140, 0)
				require.ErrorIs(t, ann.ClaimDaily(ctx), ErrClaimed)
				if release.hasGuilds {
					points, seconds, err := ann.Stamina(ctx)
					require.NoError(t, err)
					require.Equal(t, [2]int64{11, 43 * 60}, [2]int64{points, seconds})
					require.ErrorIs(t, bob.JoinGuild(ctx, "Diggers ", true), ErrNameTaken)
					require.NoError(t, bob.JoinGuild(ctx, "Diggers ", false))
					members, err := ann.GuildMembers(ctx)
					require.NoError(t, err)
					require.Equal(t, []int64{1, 2}, members)
				}
				w.hasStamina(2, maxStamina)
				if release.hasRefunds {
					require.NoError(t, ann.Fulfill(ctx, "A-2", gold(7)))
				}
				if release.hasOrders {
					friends, err := ann.Friends(ctx)
					require.NoError(t, err)
					require.Equal(t, []Friend{{ID: 2, Accepted: true}}, friends)
					require.NoError(t, ann.Fulfill(ctx, "A-1", gold(500)))
					w.owns(1, want, 2)
					require.ErrorIs(t, ann.Refund(ctx, "A-1", Goods{}), ErrInvalid, "the order has no stored goods")
					require.NoError(t, ann.Refund(ctx, "A-1", gold(500)))
					want -= 500
				}
				require.NoError(t, bob.AcceptTrade(ctx, Offer{Seller: 1, Buyer: 2, Number: 1, Goods: sword, Price: gold(100)}))
				require.NoError(t, bob.ClaimMail(ctx, 1))
				settle()

				w.restart(5 * time.Hour)
				require.NoError(t, w.player(1).ClaimDaily(ctx))
				w.hasStamina(1, maxStamina)
				w.owns(1, want+200, 1)
				w.owns(2, 45, 1)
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
