// SPDX-License-Identifier: MIT

package matchmaking_test

import (
	"context"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/matchmaking"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

// TestRepeatedSearch: a repetition keeps the place, and never takes a player out of a match (MM1).
func TestRepeatedSearch(t *testing.T) {
	run(t, setup{}, func(t *testing.T, w *world) {
		w.enter(1)
		first := w.state(1)
		time.Sleep(settle)
		w.enter(1)
		require.Equal(t, first.Since, w.state(1).Since)
		require.ErrorIs(t, w.search(1, ticket{Rating: 5}), matchmaking.ErrSearching)
		require.ErrorIs(t, w.call(1, "Search", nil, "other", ticket{}, nil), matchmaking.ErrSearching)

		w.enter(2, 3)
		time.Sleep(settle)
		require.ErrorIs(t, w.search(1, ticket{}), matchmaking.ErrMatched)
		require.ErrorIs(t, w.cancel(1), matchmaking.ErrMatched)
		require.NoError(t, w.call(1, "Leave", nil, "an earlier match"))
		require.NoError(t, w.call(3, "Leave", nil, ""))
		time.Sleep(settle)
		require.Equal(t, [][]int64{{1, 2}}, w.groups())
		id := w.matches()[0].ID
		require.Equal(t, id, w.state(1).Match)
		require.EqualValues(t, 1, w.state(2).Seat)

		require.NoError(t, w.call(1, "Leave", nil, id))
		w.enter(1)
		time.Sleep(settle)
		require.Equal(t, [][]int64{{1, 2}, {3, 1}}, w.groups())
		require.Empty(t, w.store.Documents("troupe_match"))
	})
}

func TestSearchRightAfterCancel(t *testing.T) {
	run(t, setup{}, func(t *testing.T, w *world) {
		w.enter(1)
		require.NoError(t, w.cancel(1))
		require.NoError(t, w.cancel(1))
		require.NoError(t, w.search(1, ticket{Serial: 2}))
		time.Sleep(time.Millisecond) // searches of the same instant have no order
		w.enter(2)
		time.Sleep(settle)
		require.Equal(t, [][]int64{{1, 2}}, w.groups())
		require.Equal(t, 2, w.matches()[0].Players()[0].Ticket.Serial)
	})
}

// TestCancelBeforeDecision: hero 1 has accepted while hero 2 is busy. The cancellation wins (MM2),
// and hero 2 keeps its waiting time (MM3).
func TestCancelBeforeDecision(t *testing.T) {
	run(t, setup{}, func(t *testing.T, w *world) {
		w.enter(1, 2)
		since := w.state(2).Since
		time.Sleep(1500 * time.Millisecond)
		require.NoError(t, w.Node(0).Send(heroRef(2), "Block", 2*time.Second))
		time.Sleep(time.Second)
		require.NotEmpty(t, w.state(1).Offer)
		require.NoError(t, w.cancel(1))
		time.Sleep(settle)
		require.Empty(t, w.groups())
		require.Zero(t, w.state(1))

		w.enter(3)
		time.Sleep(time.Second)
		require.Equal(t, [][]int64{{2, 3}}, w.groups())
		require.InDelta(t, time.Since(since), w.matches()[0].Parties[0].Waited, float64(time.Second))
	})
}

// Block keeps the hero busy.
func (*hero) Block(_ context.Context, d time.Duration) error {
	time.Sleep(d)
	return nil
}

// TestCancelAfterDecision: the match wins. If Begin then aborts it, only the other player returns to the queue.
func TestCancelAfterDecision(t *testing.T) {
	for name, result := range map[string]error{"begun": nil, "aborted": matchmaking.ErrAbort} {
		t.Run(name, func(t *testing.T) {
			slow := func(context.Context, match) error {
				time.Sleep(settle)
				return result
			}
			run(t, setup{begin: slow}, func(t *testing.T, w *world) {
				w.enter(1, 2)
				since := w.state(2).Since
				time.Sleep(settle)
				require.ErrorIs(t, w.cancel(1), matchmaking.ErrMatched)
				require.ErrorIs(t, w.search(1, ticket{}), matchmaking.ErrMatched)
				time.Sleep(settle)
				require.Equal(t, result == nil, w.state(1).Match != "")
				require.False(t, w.state(1).Waiting())
				require.Equal(t, result != nil, w.state(2).Waiting())
				require.Equal(t, since, w.state(2).Since)
			})
		})
	}
}

func TestBeginIsRepeated(t *testing.T) {
	var calls atomic.Int32
	failing := func(context.Context, match) error {
		switch calls.Add(1) {
		case 1:
			return errInjected
		case 2:
			panic(errInjected)
		}
		return nil
	}
	run(t, setup{begin: failing}, func(t *testing.T, w *world) {
		w.enter(1, 2)
		time.Sleep(3 * settle)
		require.EqualValues(t, 3, calls.Load())
		require.Equal(t, w.matches()[0].ID, w.state(2).Match)
	})
}

// TestAbsentPlayer: an absent player gets no match, keeps its place for a while, and then expires (MM5).
func TestAbsentPlayer(t *testing.T) {
	run(t, setup{}, func(t *testing.T, w *world) {
		w.enter(1, 2)
		time.Sleep(1500 * time.Millisecond) // the queue proposes both before it learns of the absence
		w.absent.Store(int64(1), true)
		w.absent.Store(int64(2), true)
		w.enter(3)
		time.Sleep(expiry - settle)
		require.Empty(t, w.groups())

		w.absent.Delete(int64(2))
		time.Sleep(expiry)
		require.Equal(t, [][]int64{{2, 3}}, w.groups())
		require.Equal(t, matchmaking.State{Expired: true}, w.state(1))
	})
}

// TestTicketExpiresAfterCrash: no actor sees the end of the session, and the player is not activated.
func TestTicketExpiresAfterCrash(t *testing.T) {
	run(t, setup{cluster: troupetest.Config{Disk: true}}, func(t *testing.T, w *world) {
		w.enter(1)
		w.Crash(0)
		w.Restart(0)
		w.enter(2)
		time.Sleep(2 * expiry)
		require.Equal(t, matchmaking.State{Expired: true}, w.state(1))
		time.Sleep(settle)
		require.Empty(t, w.groups())
		require.True(t, w.state(2).Waiting(), "a present player does not expire")
	})
}

// TestPlaceSurvivesCrash: the oldest tickets go first, although they return to the queue last.
func TestPlaceSurvivesCrash(t *testing.T) {
	run(t, setup{cluster: troupetest.Config{Disk: true}}, func(t *testing.T, w *world) {
		w.enter(1, 2, 3)
		w.Crash(0)
		w.Restart(0)
		for id := int64(3); id > 0; id-- {
			require.True(t, w.state(id).Waiting())
			time.Sleep(700 * time.Millisecond)
		}
		time.Sleep(settle)
		require.Equal(t, [][]int64{{1, 2}}, w.groups())
	})
}

// TestCrashAfterDecision: the match begins although none of its players is active.
func TestCrashAfterDecision(t *testing.T) {
	var ready atomic.Bool
	failing := func(context.Context, match) error {
		if !ready.Load() {
			return errInjected
		}
		return nil
	}
	run(t, setup{cluster: troupetest.Config{Disk: true}, begin: failing}, func(t *testing.T, w *world) {
		w.enter(1, 2)
		time.Sleep(settle)
		w.Crash(0)
		ready.Store(true)
		w.Restart(0)
		time.Sleep(4 * settle)
		require.Equal(t, [][]int64{{1, 2}}, w.groups())
		require.Empty(t, w.store.Documents("troupe_match"))
		require.Equal(t, w.matches()[0].ID, w.state(1).Match)
	})
}

// TestCrashBeforeDecision: both players have saved an offer that no match remembers.
func TestCrashBeforeDecision(t *testing.T) {
	var crashed atomic.Bool
	refuseDecision := func(_ context.Context, keys []string) error {
		if !crashed.Load() && slices.ContainsFunc(keys, func(key string) bool { return strings.HasPrefix(key, "troupe.matchmaking") }) {
			return errInjected
		}
		return nil
	}
	run(t, setup{cluster: troupetest.Config{Disk: true}, save: refuseDecision}, func(t *testing.T, w *world) {
		w.enter(1, 2)
		time.Sleep(settle)
		lost := w.state(1).Offer
		require.NotEmpty(t, lost)
		w.Crash(0)
		crashed.Store(true)
		w.Restart(0)
		require.True(t, w.state(1).Waiting() && w.state(2).Waiting())
		time.Sleep(2 * settle)
		require.Equal(t, [][]int64{{1, 2}}, w.groups())
		require.NotEqual(t, lost, w.matches()[0].ID)
		require.NotZero(t, w.store.RowTokens("troupe_match")["troupe.matchmaking.match/@"+lost].Seq, "a write makes the abort final")
	})
}

// TestStuckPlayer: the oldest player does not respond. The others find a match without that player.
func TestStuckPlayer(t *testing.T) {
	run(t, setup{}, func(t *testing.T, w *world) {
		w.enter(1, 2, 3)
		require.NoError(t, w.Node(0).Send(heroRef(1), "Block", 4*settle))
		time.Sleep(2 * settle)
		require.Equal(t, [][]int64{{2, 3}}, w.groups())
		time.Sleep(3 * settle)
		require.True(t, w.state(1).Waiting())
	})
}

func TestErasedPlayerLeavesQueue(t *testing.T) {
	run(t, setup{}, func(t *testing.T, w *world) {
		w.enter(1, 2)
		time.Sleep(1500 * time.Millisecond)
		require.NoError(t, w.call(1, "Erase", nil))
		w.enter(3)
		time.Sleep(settle)
		require.Equal(t, [][]int64{{2, 3}}, w.groups())
		require.NotContains(t, w.store.Documents("hero"), "hero/1")
	})
}

// TestParty: a party waits for all its members, and stays together (MM4).
func TestParty(t *testing.T) {
	run(t, setup{rule: byRating(matchmaking.RatingRule{Size: 3})}, func(t *testing.T, w *world) {
		require.NoError(t, w.search(1, ticket{}, 2))
		require.NoError(t, w.search(9, ticket{}, 1, 2), "an outsider cannot join the party")
		w.enter(3)
		time.Sleep(settle)
		require.Empty(t, w.groups())
		require.NoError(t, w.search(2, ticket{}, 2, 1, 1))
		time.Sleep(settle)
		require.Equal(t, [][]int64{{3, 1, 2}}, w.groups())
		require.Len(t, w.matches()[0].Parties, 2)

		time.Sleep(expiry)
		require.Equal(t, matchmaking.State{Expired: true}, w.state(9))
	})
}

func TestQueuesAreSeparate(t *testing.T) {
	run(t, setup{cluster: troupetest.Config{Nodes: 3}}, func(t *testing.T, w *world) {
		queues := []string{"eu/排位", "us"}
		for id := range int64(4) {
			require.NoError(t, w.call(id, "Search", nil, queues[id%2], ticket{}, nil))
		}
		time.Sleep(settle)
		require.Len(t, w.matches(), 2)
		for _, m := range w.matches() {
			for _, p := range m.Players() {
				require.Equal(t, queues[p.Ref.ID%2], m.Queue)
			}
		}
	})
}

// TestRush: a round starts a match for each full group, also above the limit of one round.
func TestRush(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	run(t, setup{rule: byRating(matchmaking.RatingRule{Size: 100})}, func(t *testing.T, w *world) {
		for id := range int64(2500) {
			require.NoError(t, w.search(id, ticket{}))
		}
		time.Sleep(settle + time.Second)
		require.Len(t, w.groups(), 25)
		require.Len(t, slices.Compact(slices.Sorted(slices.Values(slices.Concat(w.groups()...)))), 2500)
	})
}

func TestBadSearch(t *testing.T) {
	run(t, setup{}, func(t *testing.T, w *world) {
		for _, queue := range []string{"", strings.Repeat("q", 129), "\xff"} {
			require.ErrorContains(t, w.call(1, "Search", nil, queue, ticket{}, nil), "queue name")
		}
		require.ErrorContains(t, w.search(1, ticket{Note: strings.Repeat("n", 1024)}), "the limit is 1024")
		require.ErrorContains(t, w.search(1, ticket{}, 2, 3, 4), "MaxParty")
		require.ErrorContains(t, w.call(1, "Search", nil, "duel", ticket{}, []troupe.Ref{{}}), "zero reference")
		huge := []troupe.Ref{troupe.Name("hero", strings.Repeat("n", 1<<20))}
		require.ErrorContains(t, w.call(1, "Search", nil, "duel", ticket{}, huge), "the limit is 512")
		require.Zero(t, w.state(1))
	})
}

// errorCounter counts the errors that this package logs.
type errorCounter struct {
	slog.Handler
	count *atomic.Int32
}

func (errorCounter) Enabled(context.Context, slog.Level) bool { return true }
func (c errorCounter) WithAttrs([]slog.Attr) slog.Handler     { return c }

func (c errorCounter) Handle(_ context.Context, r slog.Record) error {
	if r.Level == slog.LevelError && strings.HasPrefix(r.Message, "matchmaking:") {
		c.count.Add(1)
	}
	return nil
}

// TestInvalidGroups: the queue logs the groups that it cannot use, and starts the others.
func TestInvalidGroups(t *testing.T) {
	rule := func(_ string, waiting []party) [][]party {
		if len(waiting) < 5 {
			return nil
		}
		stranger := party{Players: []matchmaking.Player[ticket]{{Ref: heroRef(99)}}}
		return [][]party{nil, {{}}, {stranger}, {waiting[0], waiting[0]}, {waiting[1], waiting[2]}, {waiting[2], waiting[3]}}
	}
	logged := errorCounter{slog.DiscardHandler, new(atomic.Int32)}
	run(t, setup{rule: rule, cluster: troupetest.Config{Logger: slog.New(logged)}}, func(t *testing.T, w *world) {
		w.enter(1, 2, 3, 4, 5)
		time.Sleep(settle)
		require.Equal(t, [][]int64{{2, 3}}, w.groups())
		require.EqualValues(t, 1, logged.count.Load())
	})
}

func TestRulePanics(t *testing.T) {
	var calls atomic.Int32
	rule := func(_ string, waiting []party) [][]party {
		if calls.Add(1) == 1 {
			panic(errInjected)
		}
		return [][]party{waiting}
	}
	run(t, setup{rule: rule}, func(t *testing.T, w *world) {
		w.enter(1, 2)
		time.Sleep(2 * settle)
		require.Equal(t, [][]int64{{1, 2}}, w.groups())
	})
}

func TestBadConfig(t *testing.T) {
	rule := byRating(matchmaking.RatingRule{Size: 2})
	begin := func(context.Context, *troupe.Node, match) error { return nil }
	for want, cfg := range map[string]matchmaking.Config[ticket]{
		"Rule":     {Begin: begin},
		"Begin":    {Rule: rule},
		"MaxParty": {Rule: rule, Begin: begin, MaxParty: -1},
		"Expiry":   {Rule: rule, Begin: begin, Expiry: 60},
	} {
		_, err := server.New(t.Context(), server.Config{DataDir: t.TempDir(), HTTP: "off", AdminHTTP: "off", Parts: []server.Part{matchmaking.Part(cfg)}})
		require.ErrorIs(t, err, troupe.ErrBadConfig)
		require.ErrorContains(t, err, want)
	}
}
