// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/bench/compare"
	"github.com/troupe-go/troupe/transport"
	"github.com/troupe-go/troupe/troupetest"
)

const events troupe.ActorTopic[int64] = "events"

// The rooms live on one node and the players on another. No other node uses a topic.
const (
	roomNode   = voters
	playerNode = voters + 1
)

// topicUse selects the kind of topic, and counts the messages that arrive.
type topicUse struct {
	global   bool
	received atomic.Int64
}

// attendee is a room or the player with the same id.
type attendee struct{ troupe.Actor }

func (a *attendee) topic() string { return "room/" + strconv.FormatInt(a.ID(), 10) }

// Hello returns the index of the log entry that claimed the actor.
func (a *attendee) Hello(context.Context) (uint64, error) { return a.Fence().Epoch, nil }

// Enter calls the player's room.
func (a *attendee) Enter(ctx context.Context) error {
	return troupe.CallFrom(ctx, a, troupe.ID("room", a.ID()), "Hello", nil)
}

// Listen subscribes to the player's room.
func (a *attendee) Listen(context.Context) (err error) {
	use, _ := troupe.Service[*topicUse](a)
	count := func(context.Context, int64) { use.received.Add(1) }
	if use.global {
		_, err = troupe.Subscribe(a, a.topic(), count)
	} else {
		_, err = events.Subscribe(a, troupe.ID("room", a.ID()), count)
	}
	return err
}

// Announce publishes to the room's topic.
func (a *attendee) Announce(context.Context) error {
	if use, _ := troupe.Service[*topicUse](a); use.global {
		return troupe.Publish(a, a.topic(), a.ID())
	}
	return events.Publish(a, a.ID())
}

// on places actors on a node, or on the first one if that node is gone.
func on(node int) troupe.Option {
	return troupe.PlaceBy(func(_ troupe.Ref, hosts []troupe.Host, _ int) int {
		return max(slices.IndexFunc(hosts, func(h troupe.Host) bool { return h.Node == nodeName(node) }), 0)
	})
}

// topicWorld has a room and a player for each topic.
type topicWorld struct {
	*troupetest.Cluster
	*meter
	topicUse
	topics int
	probes int64
}

func newTopicWorld(t *testing.T, size, topics int, global bool) *topicWorld {
	w := &topicWorld{meter: newMeter(), topics: topics}
	w.global = global
	w.Cluster = troupetest.Start(t, troupetest.Config{
		Nodes: size, TTL: troupe.DefaultTTL,
		Kinds: func(int) []troupe.Kind {
			return []troupe.Kind{troupe.Virtual[attendee]("room", on(roomNode)), troupe.Virtual[attendee]("player", on(playerNode))}
		},
		Setup: func(_ int, n *troupe.Node) { troupe.Provide(n, &w.topicUse) },
		Node: func(_ int, cfg *troupe.Config) {
			inner := cfg.Cluster.Transport
			cfg.Cluster.Transport = func(tc transport.Config) transport.Config {
				tc = inner(tc)
				tc.Network = meteredNetwork{tc.Network, w.meter, cfg.Name}
				return tc
			}
		},
	})
	setDelays(w.Network())
	w.callAll(playerNode, "player", "Enter")
	time.Sleep(10 * time.Second) // until the loads are reported
	return w
}

// callAll calls every room or every player from a node.
func (w *topicWorld) callAll(node int, kind, method string) {
	const callers = 256
	var wg sync.WaitGroup
	for first := range callers {
		wg.Go(func() {
			for i := first; i < w.topics; i += callers {
				compare.Must(w.Node(node).Call(context.Background(), troupe.ID(kind, firstID+int64(i)), method, nil))
			}
		})
	}
	wg.Wait()
}

// logIndex claims a new actor to find the end of the log.
func (w *topicWorld) logIndex() float64 {
	var index uint64
	w.probes++
	compare.Must(w.Node(roomNode).Call(context.Background(), troupe.ID("room", w.probes), "Hello", &index))
	return float64(index)
}

// growth is by how much the log and the heap of all nodes have grown.
type growth struct{ entries, bytes, heap float64 }

// measure returns the growth during a fixed time that begins with f.
func (w *topicWorld) measure(f func()) growth {
	heap, index := heapBytes(), w.logIndex()
	c := w.during(func() {
		end := time.NewTimer(20 * time.Second)
		f()
		<-end.C
	})
	return growth{w.logIndex() - index, c[counter{what: "log bytes"}], heapBytes() - heap}
}

// use lets each player subscribe and each room publish once. It returns the growth, without the
// log entries of a cluster at rest.
func (w *topicWorld) use() growth {
	rest := w.measure(func() {})
	g := w.measure(func() {
		w.callAll(playerNode, "player", "Listen")
		time.Sleep(10 * time.Second)
		w.callAll(roomNode, "room", "Announce")
	})
	compare.Check("messages", int(w.received.Swap(0)), w.topics)
	return growth{g.entries - rest.entries, g.bytes - rest.bytes, g.heap}
}

func globalTopics(t *testing.T, b *compare.B, n int) { topics(t, b, n, true) }
func actorTopics(t *testing.T, b *compare.B, n int)  { topics(t, b, n, false) }

// topics measures two clusters. The nodes share a heap, so the cost of a node that uses no topic is
// the difference between them.
func topics(t *testing.T, b *compare.B, n int, global bool) {
	const size, more = playerNode + 1, 4
	var small, large growth
	synctest.Test(t, func(t *testing.T) { large = newTopicWorld(t, size+more, n, global).use() })
	synctest.Test(t, func(t *testing.T) {
		w := newTopicWorld(t, size, n, global)
		small = w.use()
		w.Crash(roomNode)
		time.Sleep(troupe.DefaultTTL + 3*time.Second)
		w.callAll(0, "room", "Announce")
		time.Sleep(time.Second)
		b.Report("delivered_after_crash_percent", 100*float64(w.received.Load())/float64(n))
	})
	b.Report("log_entries", small.entries)
	b.Report("log_kb", small.bytes/1e3)
	b.Report("topic_bytes_unused_node", (large.heap-small.heap)/more/float64(n))
	b.Report("topic_bytes_five_nodes", small.heap/float64(n))
}
