// SPDX-License-Identifier: MIT

// A test for each mistake of hand-written gateways that docs/contributing/design/attached-connections.md lists.

package main

import (
	"io"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/examples/studio/bag"
	"github.com/troupe-go/troupe/examples/studio/bots"
	"github.com/troupe-go/troupe/examples/studio/guild/guildref"
	"github.com/troupe-go/troupe/examples/studio/pb"
	"github.com/troupe-go/troupe/examples/studio/protocol"
	"github.com/troupe-go/troupe/transport/memory"
)

func TestPushesSurviveANewActivation(t *testing.T) {
	for name, event := range map[string]func(world) error{
		"restart":     func(w world) error { w.Stop(homeNode); return nil },
		"crash":       func(w world) error { w.Crash(homeNode); time.Sleep(time.Second); return nil },
		"panic":       func(w world) error { return w.Node(homeNode).Inspect().Panic(w.t.Context(), w.player(1).Ref()) },
		"passivation": func(w world) error { return w.Node(homeNode).Inspect().Passivate(w.t.Context(), w.player(1).Ref()) },
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, func(t *testing.T, w world) {
				got, numbers := record(w.login(gateNode, 1)), numbersUpTo(200)
				w.mail(numbers[:20])
				require.NoError(t, event(w))
				w.mail(numbers[20:])
				require.Empty(t, received[*pb.Closed](got))
				require.Equal(t, numbers, got.mailNumbers())
			})
		})
	}
}

// TestTheClientFollowsALostChange loses a change that the client has already seen.
func TestTheClientFollowsALostChange(t *testing.T) {
	for name, event := range map[string]func(world) error{
		"crash": func(w world) error { w.Crash(homeNode); time.Sleep(time.Second); return nil },
		"panic": func(w world) error { return w.Node(homeNode).Inspect().Panic(w.t.Context(), w.player(1).Ref()) },
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, func(t *testing.T, w world) {
				c := w.login(gateNode, 1)
				w.mail([]int64{5})
				require.NoError(t, c.Look())
				require.NoError(t, event(w))
				require.NoError(t, c.Look())
			})
		})
	}
}

func TestRepliesAndPushesHaveOneOrder(t *testing.T) {
	inWorld(t, func(t *testing.T, w world) {
		c := w.login(gateNode, 1)
		got := record(c)
		for range 200 {
			require.NoError(t, protocol.Write(c, new(pb.Look)))
			w.mail([]int64{1})
		}
		gold := int64(bag.StartGold)
		for _, m := range got.all() {
			switch m := m.(type) {
			case *pb.Mail:
				gold += m.GetGold()
			case *pb.Looked:
				require.Equal(t, gold, m.Bag.Gold)
			}
		}
		require.Len(t, received[*pb.Looked](got), 200)
	})
}

func TestAStalledClientIsDisconnected(t *testing.T) {
	inWorld(t, func(t *testing.T, w world) {
		stalled, other := w.login(gateNode, 1), w.login(gateNode, 2)
		large := &pb.Item{Id: 1, Name: strings.Repeat("x", 32<<10)}
		begun := time.Now()
		for range 200 {
			require.NoError(t, w.player(1).Deliver(t.Context(), &pb.Mail{Attachment: &pb.Mail_Item{Item: large}}))
		}
		require.NoError(t, other.Look())
		require.Less(t, time.Since(begun), time.Second, "an actor has waited for the socket")
		time.Sleep(30 * time.Second)
		require.False(t, w.isOnline(1))
		_, err := stalled.Receive()
		require.ErrorIs(t, err, io.EOF)
	})
}

func TestALostPushEndsTheConnection(t *testing.T) {
	inWorld(t, func(t *testing.T, w world) {
		got, numbers := record(w.login(gateNode, 1)), numbersUpTo(100)
		w.Network().Set(w.Name(homeNode), w.Name(gateNode), memory.Faults{Delay: 30 * time.Millisecond})
		w.mail(numbers[:50])
		w.Network().Reset(w.Name(homeNode), w.Name(gateNode))
		w.mail(numbers[50:])
		arrived, closed := got.mailNumbers(), received[*pb.Closed](got)
		require.Equal(t, numbers[:len(arrived)], arrived, "a gap")
		require.Len(t, closed, 1)
		require.Equal(t, "reload", closed[0].Reason)
	})
}

// TestASentMessageMayChange keeps the replies, which are the stored bag itself, in the queue of the player's own node.
func TestASentMessageMayChange(t *testing.T) {
	inWorld(t, func(t *testing.T, w world) {
		c := w.login(homeNode, 1)
		for range 3 {
			require.NoError(t, protocol.Write(c, new(pb.Look)))
			w.mail([]int64{1})
		}
		var earned []int64
		for _, m := range received[*pb.Looked](record(c)) {
			earned = append(earned, m.Bag.Gold-bag.StartGold)
		}
		require.Equal(t, []int64{0, 1, 2}, earned)
	})
}

func TestAPanicOfTheGuildDelaysNoPlayer(t *testing.T) {
	inWorld(t, func(t *testing.T, w world) {
		c, shard := w.login(gateNode, 1), guildref.GuildFor(w.Node(voterNode), 7).Ref()
		for i := range 30 {
			begun := time.Now()
			joined, err := bots.Ask[*pb.Joined](c, &pb.Join{Guild: 7}) // without its nested message
			require.NoError(t, err)
			require.Len(t, joined.Guild.Members, 1)
			require.True(t, i == 0 || time.Since(begun) < 100*time.Millisecond, "the shard has waited for a restart")
			time.Sleep(time.Second)
			require.NoError(t, w.ownerOf(shard).Inspect().Panic(t.Context(), shard))
		}
	})
}

func TestLogoutsDuringAPartition(t *testing.T) {
	inWorld(t, func(t *testing.T, w world) {
		leaves, stays := w.login(gateNode, 1), w.login(gateNode, 2)
		got := record(stays)
		w.Isolate(gateNode)
		w.Network().Reset(w.Name(homeNode), w.Name(gateNode))
		leaves.Close()
		time.Sleep(2 * time.Second)
		require.True(t, w.isOnline(2))
		w.Heal()
		time.Sleep(time.Minute)
		require.False(t, w.isOnline(1))
		require.True(t, w.isOnline(2))
		require.NoError(t, protocol.Write(stays, new(pb.Look)))
		require.Len(t, received[*pb.Looked](got), 1)
	})
}

func TestAReplacedClientCannotAct(t *testing.T) {
	inWorld(t, func(t *testing.T, w world) {
		first := w.login(gateNode, 1)
		got := record(first)
		w.Network().Set(w.Name(homeNode), w.Name(gateNode), memory.Faults{Delay: time.Second}) // delays the kick
		second := w.login(voterNode, 1)
		require.NoError(t, protocol.Write(first, new(pb.Buy)))
		closed := received[*pb.Closed](got)
		require.Len(t, closed, 1)
		require.Equal(t, "replaced", closed[0].Reason)
		require.NoError(t, second.Look())
		require.Empty(t, second.Bag.Items)
	})
}

func TestNothingLeavesBeforeTheCommit(t *testing.T) {
	inWorld(t, func(t *testing.T, w world) {
		c, commit := w.login(gateNode, 1), make(chan struct{})
		got := record(c)
		w.heldSaves.Store(&commit)
		require.NoError(t, protocol.Write(c, new(pb.Buy)))
		early := got.all()
		close(commit)
		require.Empty(t, early)
		require.Len(t, received[*pb.Bought](got), 1)
	})
}

func TestARefusalRollsTheMessageBack(t *testing.T) {
	inWorld(t, func(t *testing.T, w world) {
		c := w.login(gateNode, 1)
		w.mail([]int64{-bag.StartGold})
		_, err := bots.Ask[*pb.Bought](c, new(pb.Buy)) // adds the item before it pays
		require.ErrorContains(t, err, "code 1: not enough gold")
		require.NoError(t, c.Look())
		require.Empty(t, c.Bag.Items)
	})
}
