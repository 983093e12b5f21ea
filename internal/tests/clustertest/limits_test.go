// SPDX-License-Identifier: MIT

package clustertest

import (
	"log/slog"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/transport/memory"
	"github.com/troupe-go/troupe/troupetest"
)

func TestGlobalTopicMessageThatWasNeverWrittenIsReported(t *testing.T) {
	readers := func() []troupe.Kind { return []troupe.Kind{troupe.Virtual[Reader]("reader", OnNode("n2"))} }
	inNarrowCluster(t, narrowConfig{kinds: readers}, func(t *testing.T, c *narrowCluster) {
		require.NoError(t, c.Node(0).Call(bg, troupe.ID("reader", 1), "Subscribe", nil))
		time.Sleep(time.Second) // n0 learns of the subscription
		c.Crash(2)
		time.Sleep(linkDelay)
		require.NoError(t, troupe.Publish(c.Node(0), "news", News{Seq: 1}))

		time.Sleep(3 * TTL)
		letters := c.letters()
		require.Len(t, letters, 1)
		require.Equal(t, troupe.Ref{Node: "n2"}, letters[0].To)
		require.Equal(t, "news", letters[0].Method)
		require.ErrorIs(t, letters[0].Reason, troupe.ErrUnreachable)
		c.requireWarning("topic message lost", "durable messages")
	})
}

func TestMessagesBeyondTheBacklogOfAStartingNodeAreReported(t *testing.T) {
	testlevel.Landing(t, "sends 80 MiB")
	const count = 160
	large := Parcel{make([]byte, 512<<10)}
	log := &logText{}
	cfg := troupetest.Config{
		Nodes: 2, Voters: 1, Logger: slog.New(slog.NewTextHandler(log, nil)),
		Kinds: func(int) []troupe.Kind {
			return []troupe.Kind{troupe.Virtual[Depot]("depot", onLastNode(), troupe.OnFull(troupe.Wait))}
		},
	}
	InCluster(t, cfg, func(t *testing.T, c *troupetest.Cluster, w *World) {
		c.Network().Set("n0", "n2", memory.Faults{Delay: 300 * time.Millisecond})
		sent := make(chan error, count)
		stopWatching := c.Node(1).WatchMembers(func(event troupe.MemberEvent) {
			if event.Member.Name != "n2" || len(sent) > 0 {
				return
			}
			go func() {
				for id := range int64(count) {
					sent <- c.Node(1).Send(troupe.ID("depot", id), "Take", int64(1), int64(1), large)
				}
			}()
		})
		c.Add()
		time.Sleep(5 * time.Second)
		stopWatching()
		for range count {
			require.NoError(t, <-sent)
		}
		require.NotEmpty(t, w.letters())
		require.Equal(t, count, w.Count()+len(w.letters()))
		require.EqualValues(t, len(w.letters()), c.Node(2).Count("depot", troupe.CountDropUnreachable))
		require.Regexp(t, "too many messages wait for a node to start.*RebalanceRate", log.take())
	})
}
