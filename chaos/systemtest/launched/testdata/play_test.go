// SPDX-License-Identifier: MIT

// TestGuidesExtendTheTutorial adds this file to the game with all guides.

package main

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/gatetest"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/jobs"
	"github.com/troupe-go/troupe/leaderboard"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"

	"mygame/bots"
	"mygame/game"
	tutorial "mygame/tutorial"
)

// report is the reader's own consumer of events.
func report(context.Context, game.LevelUp) error { return nil }

const (
	secret    = "a secret"
	savedGold = 20 // of each player of the tutorial
	unknown   = 77 // the ID of no player
)

type world struct {
	*testing.T
	*gatetest.Cluster
}

// A bot is a player's device. The tutorial's calls keep their numbers, so one client suits both games.
type bot struct {
	bots.PlayerClient
	device  client.Account
	session *client.Client
	id      int64

	mu     sync.Mutex
	mirror live.Mirror[bots.PlayerDataState]
	chat   []string
}

func TestPlay(t *testing.T) {
	t.Setenv("PAYMENT_SECRET", secret)
	synctest.Test(t, func(t *testing.T) {
		var grown atomic.Bool
		w := world{t, gatetest.Start(t, troupetest.Config{Nodes: 1, Disk: true, Server: func(int) server.Config {
			cfg := assembly()
			if grown.Load() {
				addGuides(&cfg)
			} else {
				cfg.Kinds, cfg.Documents = tutorial.Kinds(), tutorial.Documents()
			}
			return cfg
		}})}
		ann, bob, dormant := w.savePlayer(), w.savePlayer(), w.savePlayer()
		grown.Store(true)
		w.RestartAll()

		w.login(ann)
		w.login(bob)
		id, err := ann.MyID(t.Context())
		require.NoError(t, err)
		require.Equal(t, ann.id, id)
		w.shop(ann)
		w.socialize(ann, bob, dormant)
		w.playInGuild(ann, bob)
		w.digShaft(ann, bob)
		w.stayAway(ann)
		w.changeWinners(bob, dormant)

		require.NoError(t, game.PlayerOf(w.Node(0), bob.id).Erase(t.Context()))
		members, err := ann.GuildMembers(t.Context())
		require.NoError(t, err)
		require.Equal(t, []int64{ann.id}, members)

		w.login(dormant)
		w.owns(dormant, savedGold+1+500)
		mails, err := dormant.Mails(t.Context())
		require.NoError(t, err)
		require.Len(t, mails, 1)
		found, err := w.Server(0).DB().Read(t.Context(), troupe.ID("player", unknown), new(game.PlayerData))
		require.NoError(t, err)
		require.False(t, found, "a client has created another player")
	})
}

// savePlayer plays the tutorial's game with a new guest, and logs out.
func (w world) savePlayer() *bot {
	b := &bot{device: client.Account{HTTP: w.HTTPClient()}}
	w.login(b)
	for range savedGold + 5 {
		require.NoError(w, b.Dig(w.Context()))
	}
	_, err := b.Donate(w.Context())
	require.NoError(w, err)
	var info client.AccountReply
	require.NoError(w, b.device.Do(w.Context(), "info", client.AccountRequest{}, &info))
	b.id = info.Account.Characters[0].Player
	require.NoError(w, b.session.Close())
	return b
}

func (w world) login(b *bot) {
	b.session = w.Dial(troupe.Ref{}, client.Config{Login: b.device.Login, OnPush: func(push client.Push) {
		b.mu.Lock()
		defer b.mu.Unlock()
		if push.Event == 2 {
			b.chat = append(b.chat, string(push.Data))
		}
		if _, err := b.mirror.Take(push.Event, push.Data); err != nil {
			w.Error(err)
		}
	}})
	b.PlayerClient = bots.NewPlayerClient(b.session)
}

// sees waits for durable messages, and returns the state that the client has received.
func (b *bot) sees() bots.PlayerDataState {
	time.Sleep(5 * time.Second)
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.mirror.State
}

func (w world) owns(b *bot, gold int64) {
	w.Helper()
	state := b.sees()
	require.Equal(w, gold, state.Gold)
	require.NotContains(w, state.Items, "gold")
}

// shop leaves ann with 600 gold and a sword.
func (w world) shop(ann *bot) {
	ctx := w.Context()
	w.owns(ann, savedGold)
	body := fmt.Sprintf(`{"order": "A-1", "player": %d, "goods": {"item": "gold", "count": 500}}`, ann.id)
	signature := hmac.New(sha256.New, []byte(secret))
	signature.Write([]byte(body))
	request, err := http.NewRequestWithContext(ctx, "POST", "http://game/paid", strings.NewReader(body))
	require.NoError(w, err)
	request.Header.Set("Signature", hex.EncodeToString(signature.Sum(nil)))
	response, err := w.HTTPClient().Do(request)
	require.NoError(w, err)
	require.NoError(w, response.Body.Close())
	w.owns(ann, savedGold+500)

	require.NoError(w, ann.Buy(ctx, "order", "sword"))
	require.NoError(w, ann.Buy(ctx, "order", "sword"))
	require.NoError(w, ann.ClaimDaily(ctx))
	require.NoError(w, ann.ExploreOnce(ctx, "expedition"))
	require.NoError(w, ann.ExploreOnce(ctx, "expedition"))
	gift := game.Gift{Name: "launch", Gold: 7, Expires: time.Now().Add(time.Hour)}
	require.NoError(w, game.GiftsOf(w.Node(0)).Add(ctx, gift))
	require.NoError(w, ann.CollectGifts(ctx))
	require.NoError(w, game.PlayerOf(w.Node(0), ann.id).Reimburse(ctx, 3))
	w.owns(ann, 600)
	require.Equal(w, map[string]int64{"sword": 1}, ann.sees().Items)
}

// socialize leaves ann with 600 gold, and bob with 10. The dormant player gets 1 gold and a mail.
func (w world) socialize(ann, bob, dormant *bot) {
	ctx, gold := w.Context(), func(n int64) bots.Goods { return bots.Goods{Item: "gold", Count: n} }
	for _, id := range []int64{bob.id, dormant.id, unknown} {
		require.NoError(w, ann.SetFriend(ctx, id, true))
		for range 2 {
			require.NoError(w, ann.WriteMailOnce(ctx, fmt.Sprint(id), id, "Hello", gold(4)))
			require.NoError(w, ann.Give(ctx, fmt.Sprint("gift ", id), id, 1))
		}
	}
	require.NoError(w, bob.SetFriend(ctx, ann.id, true))
	w.owns(ann, 590)
	friends, err := ann.Friends(ctx)
	require.NoError(w, err)
	require.Equal(w, []bots.Friend{{ID: bob.id, Accepted: true, Online: true}}, friends)
	mails, err := bob.Mails(ctx)
	require.NoError(w, err)
	for id := range mails {
		require.NoError(w, bob.ClaimMail(ctx, id))
	}
	w.owns(bob, savedGold+5)

	_, err = ann.OfferTrade(ctx, bob.id, bots.Goods{Item: "sword", Count: 1}, gold(15))
	require.NoError(w, err)
	offer, err := bob.LastOffer(ctx)
	require.NoError(w, err)
	require.NoError(w, bob.AcceptTrade(ctx, offer))
	require.ErrorContains(w, bob.AcceptTrade(ctx, offer), game.ErrNotFound.Text, "bob cannot pay a second time")
	offer.Seller = unknown
	require.Error(w, bob.AcceptTrade(ctx, offer))
	_, err = ann.Donate(ctx)
	require.NoError(w, err)
	w.owns(ann, 600)
	w.owns(bob, 10)
}

func (w world) playInGuild(ann, bob *bot) {
	ctx := w.Context()
	require.NoError(w, ann.Rename(ctx, "Ann"))
	require.NoError(w, ann.JoinGuild(ctx, "Diggers", true))
	require.NoError(w, bob.JoinGuild(ctx, "Diggers", false))
	require.NoError(w, bob.JoinGuild(ctx, "Diggers ", false))
	require.Error(w, ann.RemoveMember(ctx, unknown))
	require.NoError(w, bob.Listen(ctx))
	require.NoError(w, ann.Say(ctx, "Hello"))
	require.Equal(w, "Diggers", bob.sees().Guild)
	bob.mu.Lock()
	defer bob.mu.Unlock()
	require.Equal(w, []string{"Ann: Hello"}, bob.chat)
}

// digShaft lets ann finish the tutorial's room, whose prize is a score on the leaderboard. Bob leaves early.
func (w world) digShaft(ann, bob *bot) {
	ctx := w.Context()
	require.NoError(w, ann.JoinShaft(ctx))
	require.NoError(w, ann.JoinShaft(ctx))
	require.NoError(w, bob.JoinShaft(ctx))
	require.True(w, ann.sees().At.Playing)
	require.Equal(w, ann.sees().At.Room, bob.sees().At.Room)
	require.NoError(w, bob.Leave(ctx))
	w.owns(bob, 10)
	for range 20 {
		require.NoError(w, bots.NewShaftClient(ann.session).Dig(ctx))
	}
	w.owns(ann, 650)
	top, err := bob.TopTen(ctx)
	require.NoError(w, err)
	require.Equal(w, []bots.Rank{{Name: "Ann", Score: 50}}, top)
	for range 2 {
		require.NoError(w, game.Weekly.EndSeason(ctx, w.Node(0), 1))
	}
	w.owns(ann, 1650)
	require.NoError(w, bob.session.Close())
}

// changeWinners changes the leaderboard in the middle of two seasons. Only the second season pays rank 2.
func (w world) changeWinners(first, second *bot) {
	ctx := w.Context()
	for i, rules := range []struct {
		winners int64
		reset   string
	}{{1, "@daily"}, {2, "@monthly"}} {
		submit := func() {
			for b, value := range map[*bot]int64{first: 9, second: 5} {
				score := leaderboard.Score{Player: troupe.ID("player", b.id), ID: fmt.Sprint("match ", i), Value: value}
				entry, err := game.Weekly.Submit(ctx, w.Node(0), score)
				require.NoError(w, err)
				require.Equal(w, value, entry.Score)
			}
		}
		submit()
		game.WeeklyRules.Winners, game.WeeklyRules.Reset = rules.winners, rules.reset
		w.RestartAll()
		submit() // repeated
		require.NoError(w, game.Weekly.EndSeason(ctx, w.Node(0), int64(2+i)))
		time.Sleep(5 * time.Second)
	}
}

// stayAway logs ann out for ten minutes, in which a job pays the players with miners.
func (w world) stayAway(ann *bot) {
	ctx, node := w.Context(), w.Node(0)
	require.NoError(w, ann.Hire(ctx))
	require.NoError(w, ann.session.Close())
	step := game.PlayerOf(node, 0).StepCompensate(5000)
	require.NoError(w, jobs.Start(ctx, node, "outage", step, jobs.Over[game.PlayerData](orm.Where("Miners", orm.Ge, 1))))
	time.Sleep(10*time.Minute + 30*time.Second)
	w.login(ann)
	require.InDelta(w, 6640, ann.sees().Gold, 10) // the miner earns while she is online
	earned, err := ann.ClaimOffline(ctx)
	require.NoError(w, err)
	require.EqualValues(w, 10, earned)
	points, _, err := ann.Stamina(ctx)
	require.NoError(w, err)
	require.EqualValues(w, 17, points)
}
