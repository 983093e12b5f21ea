// SPDX-License-Identifier: MIT

package clustertest

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
)

// Bulletin is numbered like the arguments of Notes.Note.
type Bulletin struct {
	Seq  int64
	Data []byte
}

const bulletins troupe.ActorTopic[Bulletin] = "bulletins"

var office = troupe.ID("office", 1)

// Office publishes bulletins. Its messages of both forms have one sequence.
type Office struct {
	troupe.Actor
	seq int64
}

func (o *Office) Announce(_ context.Context, size int) error {
	o.seq++
	return bulletins.Publish(o, Bulletin{o.seq, make([]byte, size)})
}

// Alternate sends one message to each reader and then one bulletin, for each pair of sizes.
func (o *Office) Alternate(ctx context.Context, readers []troupe.Ref, sizes []int) (err error) {
	for ; len(sizes) > 0; sizes = sizes[2:] {
		o.seq++
		for _, reader := range readers {
			err = errors.Join(err, troupe.SendFrom(o, reader, "Take", int64(1), o.seq, Parcel{make([]byte, sizes[0])}))
		}
		err = errors.Join(err, o.Announce(ctx, sizes[1]))
	}
	return err
}

func (o *Office) Readers(context.Context) (int, error) { return bulletins.Subscribers(o), nil }

// Subscriber notes the bulletins of the office.
type Subscriber struct{ Depot }

func (s *Subscriber) OnActivate(ctx context.Context) error {
	_, err := bulletins.Subscribe(s, office, func(ctx context.Context, b Bulletin) { _ = s.Note(ctx, 1, b.Seq) }) // Note cannot fail
	return errors.Join(err, s.Depot.OnActivate(ctx))
}

func topicKinds() []troupe.Kind {
	return []troupe.Kind{
		troupe.Virtual[Office]("office", OnNode("n0")),
		troupe.Virtual[Subscriber]("reader", onLastNode()),
		troupe.Virtual[Subscriber]("patient", onLastNode(), troupe.OnFull(troupe.Wait)),
		troupe.Local[Subscriber]("spawned"),
	}
}

// subscribe returns that many subscribers of a kind on n2.
func (c *narrowCluster) subscribe(kind string, count int) (refs []troupe.Ref) {
	if kind != "spawned" {
		refs = c.activate(kind, int64(count))
	}
	for len(refs) < count {
		ref, err := troupe.Spawn(c.Node(2), kind, func(*Subscriber) {})
		require.NoError(c.t, err)
		refs = append(refs, ref)
	}
	time.Sleep(time.Second)
	var readers int
	require.NoError(c.t, c.Node(0).Call(bg, office, "Readers", &readers))
	require.Equal(c.t, count, readers)
	return refs
}

func TestTopicMessageCrossesALinkOnce(t *testing.T) {
	cases := map[string]struct {
		kind string
		idle time.Duration
	}{
		"virtual actors":                 {kind: "reader"},
		"virtual actors that wait":       {kind: "patient"},
		"spawned actors":                 {kind: "spawned"},
		"after their cells were removed": {kind: "reader", idle: 95 * time.Second},
	}
	for name, test := range cases {
		t.Run(name, func(t *testing.T) {
			inNarrowCluster(t, narrowConfig{kinds: topicKinds}, func(t *testing.T, c *narrowCluster) {
				const readers, size = 30, 100 << 10
				c.subscribe(test.kind, readers)
				time.Sleep(test.idle)
				require.NoError(t, c.Node(0).Call(bg, office, "Announce", nil, size))
				time.Sleep(2 * linkDelay) // the link carries five copies in that time
				require.Equal(t, readers, c.Count())
				c.requireHandled(readers)
			})
		})
	}
}

func TestTopicMessagesKeepTheirPlace(t *testing.T) {
	inNarrowCluster(t, narrowConfig{kinds: topicKinds}, func(t *testing.T, c *narrowCluster) {
		const small, large = 10, 40 << 10 // the transport lets frames of other actors overtake a large one
		readers := c.subscribe("patient", 2)
		rounds := [][]int{{large, small}, {small, large, small, small}, {large, large, small, large, large, small}}
		sent := 0
		for _, sizes := range rounds {
			require.NoError(t, c.Node(0).Call(bg, office, "Alternate", nil, readers, sizes))
			sent += len(sizes) * len(readers)
			c.requireHandled(sent)
		}
	})
}

func TestTopicMessagesWaitForTheSendQueue(t *testing.T) {
	inNarrowCluster(t, narrowConfig{kinds: topicKinds}, func(t *testing.T, c *narrowCluster) {
		const readers, count = 5, 60
		c.subscribe("reader", readers)
		for range count {
			require.NoError(t, c.Node(0).Call(bg, office, "Announce", nil, 16<<10))
		}
		c.requireHandled(readers * count)
	})
}

// The direct messages fill the send queue, and then wait in the cells of the subscribers.
func TestTopicMessagesKeepTheirPlaceBehindHeldMessages(t *testing.T) {
	inNarrowCluster(t, narrowConfig{kinds: topicKinds}, func(t *testing.T, c *narrowCluster) {
		readers := c.subscribe("patient", 4)
		sizes := slices.Repeat([]int{8 << 10, 10}, 40)
		require.NoError(t, c.Node(0).Call(bg, office, "Alternate", nil, readers, sizes))
		c.requireHandled(len(sizes) * len(readers))
	})
}

func TestTopicMessagesFollowMovingSubscribers(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inNarrowCluster(t, narrowConfig{kinds: topicKinds, maxHeld: 1 << 20}, func(t *testing.T, c *narrowCluster) {
		const readers, count = 40, 30
		c.subscribe("reader", readers)
		var publishing sync.WaitGroup
		n := c.Node(0)
		publishing.Go(func() {
			for range count {
				if err := n.Call(bg, office, "Announce", nil, 8<<10); err != nil {
					t.Error(err)
				}
				time.Sleep(linkDelay)
			}
		})
		c.Stop(2)
		publishing.Wait()
		c.requireHandled(readers * count)
	})
}

func TestTopicMessageBeyondTheLimitIsReported(t *testing.T) {
	inNarrowCluster(t, narrowConfig{kinds: topicKinds, maxHeld: 64 << 10}, func(t *testing.T, c *narrowCluster) {
		const readers, count = 4, 60
		c.subscribe("reader", readers)
		for range count {
			require.NoError(t, c.Node(0).Call(bg, office, "Announce", nil, 16<<10))
		}
		time.Sleep(time.Second)
		lost := c.letters()
		require.NotEmpty(t, lost)
		require.ErrorIs(t, lost[0].Reason, troupe.ErrBackpressure)
		require.Equal(t, readers*count, c.Count()+len(lost))
		require.EqualValues(t, len(lost), c.Node(0).Count("reader", troupe.CountDropFull))
		c.requireWarning("too many messages wait for a node", "MaxHeldBytes")
		c.CheckOrder(false)
	})
}
