// SPDX-License-Identifier: MIT

package mq

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/troupetest"
)

var modelSeeds = flag.Uint64("model.seeds", 0, "number of seeds of each model; TestModel then uses all backends (default: a few, and more in the long tests)")

// TestModel runs one seeded workload against an embedded server and against troupetest.Queue. Healthy
// traffic, three times what the stream holds, is mixed with failing handlers, actors that cannot be
// activated, odd names, a slow consumer group, lost connections, restarts and crashes. Every message has
// its effect once and in order, healthy ones within a bound, and the stream never fills up. The server
// runs it with one partition, with several, and with raises at random moments that crashes interrupt.
func TestModel(t *testing.T) {
	testlevel.Landing(t, "a model")
	seeds, backends := cmp.Or(*modelSeeds, 3), []string{"nats", "partitions", "raises", "troupetest"}
	if *modelSeeds == 0 && !testlevel.IsLong() {
		seeds, backends = 1, []string{"nats", "troupetest"}
	}
	for seed := range seeds {
		for _, backend := range backends {
			t.Run(fmt.Sprint(backend, "/", seed), func(t *testing.T) {
				inVirtualTime(t, func(t *testing.T) {
					w := newWorld(t, Config{MaxBytes: modelBytes, Keep: time.Minute})
					m := &model{world: w, random: rand.New(rand.NewPCG(seed, 32)), want: make(map[string][]string)}
					switch backend {
					case "troupetest":
						w.fake = troupetest.NewQueue(t)
					case "partitions":
						m.raises = map[int]int{0: 2 << (seed % 3)}
					case "raises":
						m.raises = map[int]int{20 + m.random.IntN(200): 2, 250 + m.random.IntN(300): 4 << (seed % 2)}
					}
					m.run()
				})
			})
		}
	}
}

const (
	modelBytes   = 1 << 20
	modelSeconds = 600
	// modelBound is how long a healthy message may take. A crash costs a sweep and its retry.
	modelBound = 15 * time.Second
)

type model struct {
	*world
	random *rand.Rand
	want   map[string][]string // by receiver: "sender number", in the order sent
	due    []promise
	events []string
	sent   int
	stored int         // invalid messages that were stored without validation
	raises map[int]int // the number of partitions, by the second of its raise

	raising sync.WaitGroup
	cancel  context.CancelFunc // of the raise

	handled sync.Map // "group event"
}

// promise is a message to a healthy receiver.
type promise struct {
	to, text string
	by       time.Time
}

func (m *model) run() {
	t := m.t
	senders := []string{"a", "b", "c.d", "e f"}
	receivers := []string{"x", "y", ".", "=2E", "*", ">", "\u3000名\n", strings.Repeat(".", 240)}
	refused := []string{strings.Repeat(".", 1400), strings.Repeat("x", 5000), "\xff", "a\x00b"}
	troubled := map[string]actorFault{"failing": handlerFails, "slow": handlerIsSlow, "damaged": cannotActivate, "damaged too": cannotActivate}
	for key, f := range troubled {
		m.faults.Store(key, f)
	}
	m.faults.Store("poisoned", handlerFails) // for good
	if m.fake == nil {
		m.setup = m.joinGroups
	}
	m.start()
	defer m.endRaise()
	require.NoError(t, m.try("a", entry{To: "poisoned"}))
	pick := func(from ...string) string { return from[m.random.IntN(len(from))] }
	restart := 130 + m.random.IntN(60)
	partitions := 1
	for second := range modelSeconds {
		if count, ok := m.raises[second]; ok {
			if partitions = count; m.random.IntN(3) > 0 {
				restart = second + m.random.IntN(6) // at some stage of the raise
			}
			m.beginRaise(count)
		}
		for range 2 {
			m.post(pick(senders...), pick(receivers...), true)
		}
		switch n := m.random.IntN(100); {
		case n < 20:
			m.post(pick(senders...), pick("failing", "slow", "damaged", "damaged too"), false)
		case n < 35:
			m.events = append(m.events, fmt.Sprint(second))
			require.NoError(t, m.try(pick(senders...), entry{Event: true, To: "tick", Text: fmt.Sprint(second), Padding: make([]byte, 500)}))
		case n < 38:
			require.ErrorContains(t, m.try(pick(senders...), entry{To: pick(refused...)}), "bad arguments: receiver")
		case n < 39:
			m.storeInvalid(refused[0])
		case n < 41 && m.fake == nil: // the server closes the connection, and the client gives up
			_ = m.queue.here().nc.Publish(strings.Repeat("x", 5000), nil)
		case n < 48:
			m.remind(fmt.Sprint("sleeper", m.random.IntN(40)), pick(receivers...), time.Duration(1+m.random.IntN(150))*time.Second)
		case n < 58 && m.fake == nil:
			m.postExternal(pick("x", "y", "damaged"))
		}
		if second == restart {
			m.endRaise()
			if restart += 130 + m.random.IntN(60); m.random.IntN(2) == 0 {
				m.stop()
			} else {
				m.crash()
			}
			if m.start(); partitions > 1 {
				m.beginRaise(partitions) // the operator repeats the command
			}
			for i := range m.due {
				m.due[i].by = time.Now().Add(modelBound)
			}
		}
		time.Sleep(time.Second)
		m.checkProgress()
	}
	for key := range troubled {
		m.faults.Store(key, healthy)
	}
	time.Sleep(20 * time.Minute) // the poisoned message uses up its tries
	m.endRaise()
	m.checkEnd()
	if m.fake == nil {
		require.Equal(t, partitions, m.queue.view.known().count())
	}
}

// beginRaise repeats a raise in the background until it succeeds, or until endRaise.
func (m *model) beginRaise(count int) {
	m.endRaise()
	ctx, cancel := context.WithCancel(m.t.Context())
	queue := m.queue
	m.cancel = cancel
	m.raising.Go(func() {
		for queue.RaisePartitions(ctx, count) != nil && sleep(ctx, nil, time.Second) {
		}
	})
}

func (m *model) endRaise() {
	if m.cancel != nil {
		m.cancel()
	}
	m.raising.Wait()
}

// remind sends a message for later. Its sender is passivated in the meantime if the delay is long.
func (m *model) remind(from, to string, delay time.Duration) {
	m.sent++
	text := fmt.Sprintf("reminder%d 0", m.sent)
	require.NoError(m.t, m.try(from, entry{To: to, Text: text, Delay: delay}))
	m.want[to] = append(m.want[to], text)
}

// postExternal sends a message as a program does, and repeats it until it is acknowledged.
func (m *model) postExternal(to string) {
	m.sent++
	text := fmt.Sprint("shop ", m.sent)
	for begin := time.Now(); m.as("shop", text, to, entry{Text: text}) != nil; time.Sleep(100 * time.Millisecond) {
		require.Less(m.t, time.Since(begin), modelBound)
	}
	m.want[to] = append(m.want[to], text)
}

func (m *model) joinGroups() {
	for group, takes := range map[string]time.Duration{"quick": 0, "slow": 25 * time.Second} {
		require.NoError(m.t, Work(m.queue, group, "tick", func(ctx context.Context, e entry) error {
			if takes > 0 && !sleep(ctx, nil, takes) {
				return ctx.Err()
			}
			m.handled.Store(group+" "+e.Text, true)
			return nil
		}))
	}
}

func (m *model) post(from, to string, isHealthy bool) {
	m.sent++
	text := fmt.Sprintf("%q %d", from, m.sent)
	require.NoError(m.t, m.try(from, entry{To: to, Text: text, Padding: make([]byte, 2000)}))
	m.want[to] = append(m.want[to], text)
	if isHealthy {
		m.due = append(m.due, promise{to, text, time.Now().Add(modelBound)})
	}
}

// storeInvalid sends a message as an outbox of an older version may have it.
func (m *model) storeInvalid(to string) {
	m.stored++
	carrier, _ := troupe.Service[troupe.Carrier](m.node)
	messages := []troupe.Letter{{Number: 1, At: time.Now().UnixMicro(), To: troupe.Name(m.kind, to), Method: "Record"}}
	for begin := time.Now(); ; time.Sleep(100 * time.Millisecond) {
		_, _, err := carrier.Carry(m.t.Context(), troupe.ID("old", int64(m.stored)), troupe.Mark{}, messages)
		if err == nil {
			return
		}
		require.Less(m.t, time.Since(begin), modelBound, "%v", err)
	}
}

func (m *model) checkProgress() {
	saved := m.saved()
	m.due = slices.DeleteFunc(m.due, func(p promise) bool { return slices.Contains(saved[p.to], p.text) })
	if len(m.due) > 0 && time.Now().After(m.due[0].by) {
		m.t.Fatalf("message %s to the healthy receiver %q has not arrived within %v; the log:\n%s", m.due[0].text, m.due[0].to, modelBound, &m.log)
	}
	if m.fake != nil {
		return
	}
	m.stream()
	for _, p := range m.queue.view.known().partitions() {
		if s, err := m.queue.openPartition(m.t.Context(), p); err == nil { // else the connection was just closed
			state, _, _ := s.state(m.t.Context())
			require.Less(m.t, state.Bytes, uint64(modelBytes)*9/10, "the stream %s fills up", s.name)
		}
	}
}

func (m *model) checkEnd() {
	t, saved := m.t, m.saved()
	bySender := func(texts []string) map[string][]string {
		all := make(map[string][]string)
		for _, text := range texts {
			sender := text[:strings.LastIndexByte(text, ' ')]
			all[sender] = append(all[sender], text)
		}
		return all
	}
	for to, want := range m.want {
		require.Equal(t, bySender(want), bySender(saved[to]), "receiver %q", to)
	}
	var dead []string
	if m.fake != nil {
		for _, d := range m.fake.Dead() {
			dead = append(dead, d.To.Name)
		}
		require.Len(t, m.fake.Events(), len(m.events))
	} else {
		for _, d := range m.dead() {
			dead = append(dead, d.To.Name)
		}
		for _, event := range m.events {
			for _, group := range []string{"quick", "slow"} {
				_, ok := m.handled.Load(group + " " + event)
				require.True(t, ok, "group %s has not handled event %s", group, event)
			}
		}
		status := m.queue.Status(t.Context())
		require.Equal(t, Status{Reader: m.node.Name()}, status)
		require.Empty(t, m.queue.Problems())
	}
	require.ElementsMatch(t, append(make([]string, m.stored), "poisoned"), dead)
}
