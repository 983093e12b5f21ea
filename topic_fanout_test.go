// SPDX-License-Identifier: MIT

package troupe_test

import (
	"bytes"
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/cluster/frame"
	"github.com/troupe-go/troupe/internal/tests/clustertest"
	"github.com/troupe-go/troupe/transport"
	"github.com/troupe-go/troupe/troupetest"
)

const texts troupe.ActorTopic[string] = "texts"

// bodyCounter counts the frames that contain a body.
type bodyCounter struct {
	body          []byte
	frames, bytes atomic.Int64
}

func (c *bodyCounter) Intercept(_, _ string, _ transport.Lane, b []byte, deliver func([]byte)) {
	if bytes.Contains(b, c.body) {
		c.frames.Add(1)
		c.bytes.Add(int64(len(b)))
	}
	deliver(b)
}

func interceptWith(cfg *troupe.Config, interceptor transport.Interceptor) {
	inMemory := cfg.Cluster.Transport
	cfg.Cluster.Transport = func(tc transport.Config) transport.Config {
		tc = inMemory(tc)
		tc.Intercept = interceptor
		return tc
	}
}

// run runs f on the turn of an actor that is placed on that node.
func (w topicWorld) run(node int, ref troupe.Ref, f func(a *ticker) error) {
	w.t.Helper()
	require.NoError(w.t, w.Node(node).Call(bg, ref, "Run", nil, f))
}

// subscribeTo returns a function for run that passes the messages of room 0 to f.
func subscribeTo[M any](topic troupe.ActorTopic[M], f func(M)) func(*ticker) error {
	return func(a *ticker) error {
		_, err := topic.Subscribe(a, roomRef(0), func(_ context.Context, message M) { f(message) })
		return err
	}
}

// publishOnce waits for the subscriptions, lets room 0 publish, and lets the message arrive.
func publishOnce[M any](w topicWorld, topic troupe.ActorTopic[M], message M) {
	w.t.Helper()
	time.Sleep(time.Second)
	w.run(0, roomRef(0), func(a *ticker) error { return topic.Publish(a, message) })
	time.Sleep(time.Second)
}

func TestActorTopicBytesOnTheWire(t *testing.T) {
	const users, otherNodes, bytesPerUser, headBytes = 60, 2, 12, 64
	text := strings.Repeat("text", 1000)
	wire := &bodyCounter{body: []byte(text)}
	cfg := troupetest.Config{Node: func(_ int, c *troupe.Config) { interceptWith(c, wire) }}
	inTopicWorld(t, cfg, func(t *testing.T, w topicWorld) {
		var received atomic.Int64
		for id := range users {
			w.run(id%w.Size(), userRef(int64(id)), subscribeTo(texts, func(got string) { received.Add(int64(len(got))) }))
		}
		publishOnce(w, texts, text)
		require.EqualValues(t, users*len(text), received.Load())
		require.EqualValues(t, otherNodes, wire.frames.Load())
		require.Less(t, int(wire.bytes.Load()), otherNodes*(len(text)+headBytes)+users*bytesPerUser)
	})
}

// The list of subscribers exceeds the transport's limit of a frame, and the body has almost the greatest size.
func TestActorTopicSplitsALongListOfSubscribers(t *testing.T) {
	const limit = 16 << 10
	text := strings.Repeat("x", limit-10)
	wire := &bodyCounter{body: []byte(text)}
	cfg := troupetest.Config{
		Nodes: 2,
		Node: func(_ int, c *troupe.Config) {
			c.MaxMessageBytes = limit
			interceptWith(c, wire)
		},
		Kinds: func(int) []troupe.Kind {
			return []troupe.Kind{troupe.Virtual[ticker]("room", clustertest.OnNode("n0")), troupe.Virtual[ticker]("user", clustertest.OnNode("n1"))}
		},
	}
	inTopicWorld(t, cfg, func(t *testing.T, w topicWorld) {
		const users, keyBytes = 200, 600
		var received atomic.Int64
		for id := range users {
			w.run(1, troupe.Name("user", fmt.Sprintf("%0*d", keyBytes, id)), subscribeTo(texts, func(string) { received.Add(1) }))
		}
		publishOnce(w, texts, text)
		require.Empty(t, w.deadLetters())
		require.EqualValues(t, users, received.Load())
		require.EqualValues(t, 3, wire.frames.Load())
	})
}

// Subscribers on the owner's node, and those of one frame, each change their own copy.
func TestActorTopicSubscribersShareNothingMutable(t *testing.T) {
	type item struct{ Counts []int }
	type bag struct{ Items [1]item }
	const bags troupe.ActorTopic[bag] = "bags"
	inTopicWorld(t, troupetest.Config{Nodes: 2}, func(t *testing.T, w topicWorld) {
		var counts []int
		for id := range 6 {
			w.run(id%2, userRef(int64(id)), subscribeTo(bags, func(b bag) {
				w.locked(func() {
					b.Items[0].Counts[0]++
					counts = append(counts, b.Items[0].Counts[0])
				})
			}))
		}
		publishOnce(w, bags, bag{[1]item{{[]int{1}}}})
		w.locked(func() { require.Equal(t, []int{2, 2, 2, 2, 2, 2}, counts) })
	})
}

// The subscribers of one frame have their own types, and one that cannot decode the body affects no other.
func TestActorTopicSubscribersWithOtherTypes(t *testing.T) {
	type whole struct {
		Text  string
		Count int
	}
	type part struct{ Text string }
	inTopicWorld(t, troupetest.Config{Nodes: 2}, func(t *testing.T, w topicWorld) {
		var got []any
		note := func(message any) { w.locked(func() { got = append(got, message) }) }
		w.run(1, userRef(1), subscribeTo(troupe.ActorTopic[int]("t"), func(m int) { note(m) }))
		for id := int64(3); id < 10; id += 4 {
			w.run(1, userRef(id), subscribeTo(troupe.ActorTopic[part]("t"), func(m part) { note(m) }))
			w.run(1, userRef(id+2), subscribeTo(troupe.ActorTopic[whole]("t"), func(m whole) { note(m) }))
		}
		publishOnce(w, troupe.ActorTopic[whole]("t"), whole{"a", 7})
		w.locked(func() { require.ElementsMatch(t, []any{part{"a"}, part{"a"}, whole{"a", 7}, whole{"a", 7}}, got) })
		require.Len(t, w.deadLetters(), 1)
		require.Equal(t, userRef(1), w.deadLetters()[0].To)
	})
}

// The kinds alternate in the frame, because its receivers are sorted by ID.
func TestActorTopicFrameIsAuthorizedForEachKind(t *testing.T) {
	inTopicWorld(t, troupetest.Config{
		Nodes: 2,
		Roles: func(i int) []string { return [][]string{{"rooms"}, {"users"}}[i] },
		Kinds: func(int) []troupe.Kind {
			return []troupe.Kind{
				troupe.Virtual[ticker]("room", troupe.Role("rooms")), troupe.Virtual[ticker]("user", troupe.Role("users")),
				troupe.Virtual[ticker]("vault", troupe.Role("users"), troupe.Callers("gm")),
			}
		},
	}, func(t *testing.T, w topicWorld) {
		var received atomic.Int64
		for id := range int64(3) {
			w.run(1, userRef(id), subscribeTo(texts, func(string) { received.Add(1) }))
			w.run(1, troupe.ID("vault", id), subscribeTo(texts, func(string) { t.Error("a vault got the message") }))
		}
		publishOnce(w, texts, "text")
		require.EqualValues(t, 3, received.Load())
		refused := 0
		for _, d := range w.deadLetters() {
			require.ErrorIs(t, d.Reason, troupe.ErrAccess)
			if d.Method == "topic message" {
				refused++
			}
		}
		require.Equal(t, 3, refused)
	})
}

// frameDelayer keeps the frames for several receivers until the test delivers them.
type frameDelayer chan func()

func (d frameDelayer) Intercept(_, _ string, _ transport.Lane, b []byte, deliver func([]byte)) {
	if len(b) == 0 || b[0] != frame.TypeFanOut {
		deliver(b)
		return
	}
	kept := bytes.Clone(b)
	d <- func() { deliver(kept) }
}

// A frame arrives after the next activation of its publisher has sent a message to each subscriber.
func TestActorTopicFrameOfAnEarlierActivationIsFenced(t *testing.T) {
	delayed := make(frameDelayer, 1)
	cfg := troupetest.Config{Node: func(_ int, c *troupe.Config) { interceptWith(c, delayed) }}
	inTopicWorld(t, cfg, func(t *testing.T, w topicWorld) {
		room, users := roomRef(0), []troupe.Ref{userRef(1), userRef(4), userRef(7)}
		for _, user := range users {
			w.call(user, "Join", room)
		}
		w.call(room, "Tick")
		require.Len(t, delayed, 1)
		require.NoError(t, w.Node(0).Inspect().Move(bg, room, w.Name(1)))
		w.call(room, "Tick")
		(<-delayed)()
		time.Sleep(time.Second)
		for _, user := range users {
			require.Equal(t, []int64{2}, w.received(user, room))
		}
		require.Len(t, w.deadLetters(), len(users))
		for _, d := range w.deadLetters() {
			require.ErrorIs(t, d.Reason, troupe.ErrFenced)
		}
	})
}

// The subscribers of a global topic share its arguments. Those must outlast each handler, and each refusal.
func TestGlobalTopicSharedArguments(t *testing.T) {
	type note struct{ From, Text string }
	kinds := func(int) []troupe.Kind { return tickerKinds(troupe.MailboxLimit(1)) }
	inTopicWorld(t, troupetest.Config{Nodes: 2, Kinds: kinds}, func(t *testing.T, w topicWorld) {
		const users, busy = 6, 2
		sent := note{"from", "text"}
		var received atomic.Int64
		for id := range users {
			w.run(id%2, userRef(int64(id)), func(a *ticker) error {
				_, err := troupe.Subscribe(a, "notes", func(_ context.Context, got note) {
					if got == sent {
						received.Add(1)
					}
				})
				return err
			})
		}
		for id := range busy {
			require.NoError(t, w.Node(id).Send(userRef(int64(id)), "Sleep", 5*time.Second))
		}
		for range 2 {
			time.Sleep(time.Second)
			require.NoError(t, troupe.Publish(w.Node(0), "notes", sent))
		}
		time.Sleep(5 * time.Second)
		require.EqualValues(t, 2*users-busy, received.Load())
		require.Len(t, w.deadLetters(), busy)
	})
}

// Publish removes subscribers that no longer exist from the list that it reads.
func TestActorTopicListChangesDuringPublish(t *testing.T) {
	inTopicWorld(t, troupetest.Config{Nodes: 1}, func(t *testing.T, w topicWorld) {
		room := roomRef(0)
		for id := range int64(6) {
			w.call(userRef(id), "Join", room)
			troupe.AddSubscriber(w.Node(0), room, string(ticks), troupe.Ref{Kind: "missing", Node: w.Name(0), ID: id})
		}
		w.call(room, "Tick")
		w.requireComplete(t)
		require.Equal(t, 6, w.subscribers(room))
	})
}
