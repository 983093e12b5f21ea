// SPDX-License-Identifier: MIT

package main

import (
	"errors"
	"math"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/cmd/troupe/internal/scaffold/_arena/bots"
	"github.com/troupe-go/troupe/cmd/troupe/internal/scaffold/_arena/game"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/gatetest"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

// TestGeneratedCode fails if "go generate ./..." has not run since a change of a handler, a directive or a stored struct.
func TestGeneratedCode(t *testing.T) { troupetest.CheckGenerated(t) }

// The other tests play on a cluster with real clients. Time is virtual, so sleeping takes no real time.

func TestOpenArena(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cluster := start(t, 1)
		ann, bob, eve := connect(t, cluster), connect(t, cluster), connect(t, cluster)
		must(t, ann.Play(t.Context()))
		await(t, "the arena", ann.running)
		ann.chase(t, 40*time.Second) // longer than a timed match
		first, coins := ann.Player().At, int64(ann.Arena().Scores[0])

		must(t, bob.Play(t.Context()))
		must(t, ann.Leave(t.Context()))
		await(t, "ann's gold", func() bool { return ann.Player().Gold > 0 })
		if got := ann.Player(); got.Gold != coins || got.Rating != 1000 {
			t.Errorf("ann sees %+v, want %d gold and the same rating", got, coins)
		}
		must(t, eve.Play(t.Context()))
		await(t, "eve's seat", eve.running)
		if got := eve.Player().At; got.Room != first.Room || got.Seat != first.Seat {
			t.Errorf("eve is at %+v, want ann's former seat %+v", got, first)
		}
		if got := eve.Arena().Scores; !slices.Equal(got, []int32{0, 0}) {
			t.Errorf("the scores are %v, want none of ann's coins", got)
		}
	})
}

func TestMatchThroughDeploy(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cluster := start(t, 3)
		ann, bob, eve := connect(t, cluster), connect(t, cluster), connect(t, cluster)
		must(t, ann.Rename(t.Context(), "Ann"))
		must(t, ann.PlayRanked(t.Context()))
		must(t, bob.PlayRanked(t.Context()))
		await(t, "the match", ann.running)
		must(t, eve.Watch(t.Context(), ann.Player().At.Room))
		ann.chase(t, 10*time.Second) // bob stands still
		seat, before := ann.Player().At.Seat, eve.Arena()

		cluster.RestartAll()
		ann.awaitClock(t)
		eve.awaitClock(t)
		if got := eve.Arena().Scores[seat]; got == 0 || got != before.Scores[seat] {
			t.Errorf("ann's score is %d after the deploy, and was %d", got, before.Scores[seat])
		}
		ann.chase(t, 5*time.Second)
		await(t, "the end", func() bool { return eve.Arena().Room.Over })
		coins := int64(eve.Arena().Scores[seat])
		if coins <= int64(before.Scores[seat]) {
			t.Errorf("ann has collected no coin since the deploy")
		}

		cluster.RestartAll() // must not repeat the results
		time.Sleep(time.Minute)
		if got := ann.Player(); got.Gold != coins || got.Rating != 1008 || got.At.Playing {
			t.Errorf("ann sees %+v, want %d gold, a rating of 1008 and no seat", got, coins)
		}
		if got := bob.Player().Rating; got != 992 {
			t.Errorf("bob's rating is %d, want 992", got)
		}
		top, err := eve.Top(t.Context())
		if want := (bots.Standing{Name: "Ann", Coins: coins}); err != nil || len(top) == 0 || top[0] != want {
			t.Errorf("the leaderboard is %v, %v, want %v first", top, err, want)
		}
	})
}

func TestFriends(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cluster := start(t, 1)
		ann, bob, eve := connect(t, cluster), connect(t, cluster), connect(t, cluster)
		code, err := ann.CreateParty(t.Context())
		must(t, err)
		must(t, bob.JoinParty(t.Context(), code))
		must(t, ann.PlayPrivate(t.Context()))
		await(t, "the private match", bob.running)
		bob.chase(t, 5*time.Second)
		time.Sleep(time.Minute)
		if got := bob.Player(); got.Gold == 0 || got.Rating != 1000 {
			t.Errorf("after a private match: bob sees %+v, want gold and the same rating", got)
		}

		must(t, bob.PlayRanked(t.Context()))
		time.Sleep(20 * time.Second)
		if got := ann.Player().At; !got.Searching {
			t.Fatalf("without an opponent: ann sees %+v, want her party's search", got)
		}
		must(t, eve.PlayRanked(t.Context()))
		await(t, "the ranked match", eve.running)
		must(t, eve.Leave(t.Context()))
		time.Sleep(time.Minute)
		got := []int32{ann.Player().Rating, bob.Player().Rating, eve.Player().Rating}
		if want := []int32{1008, 1008, 984}; !slices.Equal(got, want) {
			t.Errorf("after eve has left: the ratings are %v, want %v", got, want)
		}
		if got := ann.Player().At.Party; len(got.Members) != 2 {
			t.Errorf("ann's party is %+v, want both friends", got)
		}
	})
}

func TestBadInput(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ann := connect(t, start(t, 1))
		for _, name := range []string{"", " ", "two\nlines", "seventeen letters"} {
			refused(t, ann.Rename(t.Context(), name), game.ErrBadName)
		}
		refused(t, ann.Walk(t.Context(), 1, 1, 0), room.ErrNoSeat)
		must(t, ann.PlayPrivate(t.Context()))
		await(t, "the match", ann.running)

		time.Sleep(time.Second) // standing saves up no steps
		from := ann.Runner().Pos
		for number := range int32(40) { // too many steps, and too long ones
			must(t, ann.SendWalk(number, math.MaxFloat32, math.MaxFloat32))
			time.Sleep(time.Second / 40)
		}
		if got := ann.Runner().Pos[0] - from[0]; got < 100 || got > 120 {
			t.Errorf("ann has moved by %v on one axis, want the normal speed of about 113", got)
		}
	})
}

func start(t *testing.T, nodes int) *gatetest.Cluster {
	t.Helper()
	return gatetest.Start(t, troupetest.Config{
		Nodes:  nodes,
		Server: func(int) server.Config { return assembly() },
		Disk:   true, // for RestartAll
	})
}

// player is the client of a guest.
type player struct {
	bots.Bot
	bots.PlayerClient
	bots.ArenaClient
}

func connect(t *testing.T, cluster *gatetest.Cluster) *player {
	t.Helper()
	p := &player{}
	session := cluster.Dial(troupe.Ref{}, client.Config{
		Login: (&client.Account{HTTP: cluster.HTTPClient()}).Login,
		OnPush: func(push client.Push) {
			if err := p.Take(push); err != nil {
				t.Error(err)
			}
		},
	})
	p.PlayerClient, p.ArenaClient = bots.NewPlayerClient(session), bots.NewArenaClient(session)
	return p
}

// running reports whether the player's runner can move.
func (p *player) running() bool {
	at, arena := p.Player().At, p.Arena()
	begun := at.Playing && arena.Room.Key == at.Room && arena.Countdown == 0
	return begun && arena.Room.Members[at.Seat].Status == bots.Present
}

// awaitClock waits until the player sees the match's clock advance. One reading proves nothing after a
// restart, because a disconnected client keeps its last state.
func (p *player) awaitClock(t *testing.T) {
	t.Helper()
	last := p.Arena().Seconds
	await(t, "the match to continue", func() bool {
		arena := p.Arena()
		advanced := arena.Room.Key != "" && arena.Seconds < last
		last = arena.Seconds
		return advanced
	})
}

// chase collects coins for a while, and then stands still.
func (p *player) chase(t *testing.T, d time.Duration) {
	t.Helper()
	const tick = 50 * time.Millisecond
	for number := range int32(d / tick) {
		x, y := p.Aim()
		must(t, p.Walk(t.Context(), number, x, y))
		time.Sleep(tick)
	}
	time.Sleep(time.Second)
}

func await(t *testing.T, what string, done func() bool) {
	t.Helper()
	for end := time.Now().Add(time.Minute); !done(); time.Sleep(100 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatal("timed out waiting for", what)
		}
	}
}

func refused(t *testing.T, err error, want *troupe.UserError) {
	t.Helper()
	if refusal, ok := errors.AsType[*client.StatusError](err); !ok || refusal.User != want.Code {
		t.Errorf("got %v, want %v", err, want)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
