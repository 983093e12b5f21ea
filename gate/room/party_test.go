// SPDX-License-Identifier: MIT

package room_test

import (
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/internal/testlevel"
)

// gather connects players, and puts them into one party.
func (w *world) gather(ids ...int64) (friends []*bot, code string) {
	w.t.Helper()
	for _, id := range ids {
		friends = append(friends, w.connect(id))
	}
	code, err := friends[0].CreateParty(w.t.Context())
	require.NoError(w.t, err)
	for _, friend := range friends[1:] {
		require.NoError(w.t, friend.JoinParty(w.t.Context(), code))
	}
	time.Sleep(100 * time.Millisecond)
	return friends, code
}

func TestPartySearchesAndPlaysTogether(t *testing.T) {
	inWorld(t, 3, func(t *testing.T, w *world) {
		ctx := t.Context()
		friends, code := w.gather(1, 2)
		ann, bob, stranger := friends[0], friends[1], w.connect(3)
		members := bob.me().At.Party.Members
		require.Len(t, members, 2)
		assert.True(t, members[0].Name == "name 1" && members[0].Present && members[1].Self && !members[0].Self)

		require.NoError(t, ann.Play(ctx, "race"))
		w.within(time.Second, "both search", func() bool { return bob.me().At.Searching })
		require.NoError(t, bob.Leave(ctx))
		w.within(time.Second, "both have canceled", func() bool { return !ann.me().At.Searching })

		require.NoError(t, w.call(playerRef(1), "Set", 4, ""))
		require.NoError(t, bob.Play(ctx, "race"))
		time.Sleep(100 * time.Millisecond)
		require.NoError(t, w.call(playerRef(1), "Set", 9, ""))
		require.NoError(t, stranger.Play(ctx, "race"))
		w.within(5*time.Second, "the match", func() bool { return len(ann.cars()) == 3 })
		assert.Equal(t, []int32{0, 0, 1}, ann.seesRace().Parties)
		assert.Equal(t, []int32{4, 0, 0}, ann.seesRace().Levels, "the tickets of the search")

		require.NoError(t, ann.Leave(ctx))
		requireRefused(t, ann.Play(ctx, "race"), room.ErrPartyNotReady)
		requireRefused(t, ann.Private(ctx, "table", ""), room.ErrPartyNotReady)
		require.NoError(t, bob.race.Quit(ctx))
		time.Sleep(time.Second)

		require.NoError(t, bob.Private(ctx, "table", ""))
		time.Sleep(time.Second)
		assert.Len(t, ann.seesTable().Hands, 1)
		assert.Equal(t, code, ann.me().At.Party.Code)
	})
}

func TestFriendsWhoStartAtOnceGetOneRoom(t *testing.T) {
	inWorld(t, 1, func(t *testing.T, w *world) {
		friends, _ := w.gather(1, 2, 3)
		for range 10 {
			var calls sync.WaitGroup
			for _, friend := range friends {
				calls.Go(func() { _ = friend.Private(t.Context(), "race", "") }) // two are refused
			}
			calls.Wait()
			time.Sleep(200 * time.Millisecond)
			require.Len(t, friends[0].cars(), 3)
			require.NoError(t, friends[0].race.Quit(t.Context()))
			time.Sleep(200 * time.Millisecond)
		}
		assert.Equal(t, 10, w.rooms())
	})
}

func TestPartyRules(t *testing.T) {
	inWorld(t, 1, func(t *testing.T, w *world) {
		ctx := t.Context()
		friends, code := w.gather(1, 2, 3)
		ann, bob, eve := friends[0], friends[1], w.connect(4)
		require.NoError(t, bob.JoinParty(ctx, code), "a repetition")
		requireRefused(t, eve.JoinParty(ctx, code), room.ErrFull)
		requireRefused(t, ann.Play(ctx, "race"), room.ErrPartyTooLarge)
		third := ann.me().At.Party.Members[2].ID
		requireRefused(t, bob.RemoveFromParty(ctx, third), room.ErrNotLeader)
		require.NoError(t, ann.RemoveFromParty(ctx, third))
		time.Sleep(100 * time.Millisecond)
		assert.Empty(t, friends[2].me().At.Party.Code)

		require.NoError(t, ann.Play(ctx, "race"))
		time.Sleep(100 * time.Millisecond)
		require.NoError(t, ann.LeaveParty(ctx))
		time.Sleep(100 * time.Millisecond)
		assert.False(t, ann.me().At.Searching || bob.me().At.Searching, "a departure ends the search")

		require.NoError(t, eve.JoinParty(ctx, " "+strings.ToLower(code[:5])+"-"+code[5:]+"\n"))
		require.NoError(t, eve.session.Close())
		time.Sleep(100 * time.Millisecond)
		requireRefused(t, bob.Play(ctx, "race"), room.ErrPartyNotReady)
		require.NoError(t, bob.Private(ctx, "table", ""), "an absent friend gets a seat")
	})
}

func TestPartySurvivesDeployAndEndsWithItsLastMember(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inWorld(t, 1, func(t *testing.T, w *world) {
		friends, code := w.gather(1, 2)
		w.RestartAll()
		time.Sleep(20 * time.Second)
		require.Len(t, friends[0].me().At.Party.Members, 2)
		for _, friend := range friends {
			require.NoError(t, friend.session.Close())
		}
		time.Sleep(partyGrace - 10*time.Second)
		assert.Zero(t, w.Node(0).Active("troupe.room.party"))
		require.Len(t, w.store.Documents("troupe_room"), 1)
		time.Sleep(25 * time.Second)
		assert.Empty(t, w.store.Documents("troupe_room"))

		ann := w.connect(1)
		time.Sleep(time.Second)
		assert.Empty(t, ann.me().At.Party.Code)
		requireRefused(t, ann.JoinParty(t.Context(), code), room.ErrNoParty)
	})
}

func TestWrongCodesAreLimitedAndWriteNothing(t *testing.T) {
	inWorld(t, 1, func(t *testing.T, w *world) {
		ctx := t.Context()
		_, code := w.gather(1)
		eve := w.connect(2)
		for _, malformed := range []string{"", "ABC", "UUUUUUUUUU", code + "0", "邀请码"} {
			requireRefused(t, eve.JoinParty(ctx, malformed), room.ErrNoParty)
		}
		for range 10 {
			requireRefused(t, eve.JoinParty(ctx, "0000000000"), room.ErrNoParty)
		}
		requireRefused(t, eve.JoinParty(ctx, code), room.ErrTooManyAttempts)
		time.Sleep(6 * time.Second)
		requireRefused(t, eve.JoinParty(ctx, "0000000000"), room.ErrNoParty)
		requireRefused(t, eve.JoinParty(ctx, "0000000000"), room.ErrTooManyAttempts)
		assert.Len(t, w.store.RowTokens("troupe_room"), 1)

		time.Sleep(6 * time.Second)
		require.NoError(t, eve.JoinParty(ctx, code))
	})
}

func TestLeadPassesAndRemovalLasts(t *testing.T) {
	inWorld(t, 1, func(t *testing.T, w *world) {
		ctx := t.Context()
		friends, code := w.gather(1, 2, 3)
		eve := friends[2]
		leader := eve.me().At.Party.Members[0].ID
		require.NoError(t, friends[0].session.Close())
		require.NoError(t, friends[1].session.Close())
		time.Sleep(10 * time.Second)
		requireRefused(t, eve.RemoveFromParty(ctx, leader), room.ErrNotLeader)
		time.Sleep(7 * time.Second)
		assert.True(t, eve.me().At.Party.Members[0].Self, "the first member who is present")
		require.NoError(t, eve.RemoveFromParty(ctx, leader))

		w.RestartAll()
		time.Sleep(5 * time.Second)
		requireRefused(t, w.connect(1).JoinParty(ctx, code), room.ErrRemovedFromParty)
		bob := w.connect(2)
		require.NoError(t, bob.LeaveParty(ctx))
		require.NoError(t, bob.JoinParty(ctx, code), "leaving is no removal")
	})
}
