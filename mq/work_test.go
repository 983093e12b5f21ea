// SPDX-License-Identifier: MIT

package mq

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
)

// calls counts the calls of Work functions.
type calls struct {
	mu    sync.Mutex
	count map[string]int
}

// work joins a group whose calls are counted as "label text".
func (c *calls) work(w *world, label, group, event string, do func(context.Context) error) {
	require.NoError(w.t, Work(w.queue, group, event, func(ctx context.Context, e entry) error {
		c.mu.Lock()
		if c.count == nil {
			c.count = make(map[string]int)
		}
		c.count[label+" "+e.Text]++
		c.mu.Unlock()
		if do == nil {
			return nil
		}
		return do(ctx)
	}))
}

func (c *calls) take() map[string]int {
	c.mu.Lock()
	defer c.mu.Unlock()
	count := c.count
	c.count = nil
	return count
}

func (w *world) emit(event, text string) {
	require.NoError(w.t, w.try("a", entry{Event: true, To: event, Text: text}))
}

// TestWorkStartsAtItsCall: a group gets the events published right after Work, and none from before.
func TestWorkStartsAtItsCall(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		var c calls
		w := newWorld(t, Config{})
		w.setup = func() { c.work(w, "early", "early", "tick", nil) }
		w.start().emit("tick", "1")
		time.Sleep(5 * time.Second)
		c.work(w, "late", "late", "tick", nil)
		w.emit("tick", "2")
		time.Sleep(5 * time.Second)
		require.Equal(t, map[string]int{"early 1": 1, "early 2": 1, "late 2": 1}, c.take())
	})
}

// TestSlowWorkRunsOnce: events that wait for a free slot do not use up their time.
func TestSlowWorkRunsOnce(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		var c calls
		w := newWorld(t, Config{}).start()
		c.work(w, "slow", "slow", "tick", func(ctx context.Context) error {
			sleep(ctx, nil, 25*time.Second)
			return ctx.Err()
		})
		want := make(map[string]int)
		for i := range 3 * workAtOnce {
			w.emit("tick", fmt.Sprint(i))
			want[fmt.Sprint("slow ", i)] = 1
		}
		time.Sleep(3 * time.Minute)
		require.Equal(t, want, c.take())
	})
}

// TestConsumerNames: distinct groups, events and programs never share a consumer, and a consumer that an
// older version created keeps its events.
func TestConsumerNames(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		var c calls
		w := newWorld(t, Config{Programs: map[string]Program{"p-c": {Events: []string{"c", "c"}}}}).start()
		s := w.stream()
		_, err := s.events.CreateConsumer(t.Context(), jetstream.ConsumerConfig{
			Durable: "a-b-c", FilterSubject: "game.*.*.event.c", DeliverPolicy: jetstream.DeliverNewPolicy, AckPolicy: jetstream.AckExplicitPolicy,
		})
		require.NoError(t, err)
		w.emit("c", "old")
		time.Sleep(time.Second)
		longest := strings.Repeat("e", troupe.MaxEventName)
		c.work(w, "1", "a", "b-c", nil)
		c.work(w, "2", "a-b", "c", nil)
		c.work(w, "3", "p", "c", nil)
		c.work(w, "4", strings.Repeat("g", 5000), longest, nil)
		for _, event := range []string{"b-c", "c", longest} {
			w.emit(event, event[:1])
		}
		time.Sleep(5 * time.Second)
		require.Equal(t, map[string]int{"1 b": 1, "2 old": 1, "2 c": 1, "3 c": 1, "4 e": 1}, c.take())
		program, err := s.events.Consumer(t.Context(), "p-c")
		require.NoError(t, err)
		require.EqualValues(t, 2, program.CachedInfo().NumPending)

		require.ErrorIs(t, w.try("a", entry{Event: true, To: longest + "e"}), troupe.ErrBadArguments)
		require.ErrorIs(t, Work(w.queue, "g", longest+"e", func(context.Context, entry) error { return nil }), ErrConfig)
		w.stop()
		w.cfg.Programs = map[string]Program{"a-b-c": {Events: []string{"other"}}, "p-c": {Events: []string{"other"}}}
		program, err = w.start().stream().events.Consumer(t.Context(), "p-c")
		require.NoError(t, err)
		require.Equal(t, []string{"game.*.*.event.other"}, program.CachedInfo().Config.FilterSubjects)
		require.Contains(t, w.problem(faultProgram).Cause, "rename the program")
	})
}

// TestFailedEventIsDeadLetter: an operator sees it, and sends it again to its group only.
func TestFailedEventIsDeadLetter(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		var c calls
		w := newWorld(t, Config{Tries: 3}).start()
		w.faults.Store("mailer", handlerFails)
		c.work(w, "ranking", "ranking", "tick", nil)
		c.work(w, "mailer", "mailer", "tick", func(context.Context) error {
			if w.faultOf("mailer") == handlerFails {
				return errors.New("no mail server")
			}
			return nil
		})
		w.emit("tick", "1")
		time.Sleep(time.Minute)
		require.Equal(t, map[string]int{"mailer 1": 3, "ranking 1": 1}, c.take())
		dead := w.dead()
		require.Len(t, dead, 1)
		require.Equal(t, []string{"consumer mailer-tick", "tick", "no mail server"}, []string{dead[0].Actor, dead[0].Method, dead[0].Reason})
		w.faults.Clear()
		require.NoError(t, w.queue.SendAgain(t.Context(), dead[0].Number))
		time.Sleep(time.Minute)
		require.Equal(t, map[string]int{"mailer 1": 1}, c.take())
		require.Empty(t, w.dead())
	})
}

// TestExpiringEvents: events that a stopped group or program would lose, by age or by size, become dead
// letters first. Those of a removed group do not.
func TestExpiringEvents(t *testing.T) {
	testlevel.Long(t, "much traffic over minutes of virtual time")
	for name, cfg := range map[string]Config{"age": {KeepEvents: time.Minute}, "size": {MaxBytes: 4 << 20}} {
		t.Run(name, func(t *testing.T) {
			inVirtualTime(t, func(t *testing.T) {
				var c calls
				cfg.Programs = map[string]Program{"shop": {Events: []string{"tick"}}}
				w := newWorld(t, cfg).start()
				c.work(w, "", "stopped", "tick", nil)
				c.work(w, "", "removed", "tick", nil)
				time.Sleep(5 * time.Second)
				w.stop()
				w.start().stream()
				require.NoError(t, w.queue.RemoveGroup(t.Context(), "removed", "tick"))
				c.work(w, "running", "running", "tick", nil)
				for range 100 {
					w.emit("tick", "")
				}
				for range 100 {
					require.NoError(t, w.try("a", entry{Event: true, To: "other", Padding: make([]byte, 15<<10)}))
					time.Sleep(time.Second)
				}
				// A check notes the age of the events, and a later one purges them. Each can be one period late.
				time.Sleep(2 * applyEvery)
				require.Zero(t, w.stream().countIn(t, w.stream().events, "game.*.*.event.tick"))
				dead := make(map[string]int)
				for _, d := range w.dead() {
					dead[d.Consumer]++
				}
				require.Equal(t, map[string]int{"stopped-tick": 100, "shop": 100}, dead)
				require.Equal(t, map[string]int{"running ": 100}, c.take())
				require.NotZero(t, w.problem(faultBehind))
				require.Zero(t, w.problem(faultDropped))
			})
		})
	}
}

// TestEventsExpireWhenDeadLettersAreFull: the loss is reported, and half of the stream stays free for messages.
func TestEventsExpireWhenDeadLettersAreFull(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inVirtualTime(t, func(t *testing.T) {
		cfg := Config{Keep: time.Minute, MaxBytes: 1 << 20, Programs: map[string]Program{"shop": {Events: []string{"tick"}}}}
		w := newWorld(t, cfg).start()
		w.stream()
		for range 50 {
			require.NoError(t, w.try("a", entry{Event: true, To: "tick", Padding: make([]byte, 10<<10)}))
			time.Sleep(3 * time.Second)
		}
		require.Contains(t, w.problem(faultDead).Cause, "events")
		require.Contains(t, w.problem(faultDropped).Cause, "expired before consumer shop")
		require.InDelta(t, 10, len(w.dead()), 3)
	})
}

// TestManyFailingEvents: they do not stop the other events of their group, and are reported.
func TestManyFailingEvents(t *testing.T) {
	testlevel.Long(t, "much traffic over minutes of virtual time")
	inVirtualTime(t, func(t *testing.T) {
		w := newWorld(t, Config{}).start()
		var handled atomic.Bool
		require.NoError(t, Work(w.queue, "mailer", "tick", func(_ context.Context, e entry) error {
			if e.Text == "" {
				return errors.New("no address")
			}
			handled.Store(true)
			return nil
		}))
		for range jetstreamMaxAckPending + 1 {
			w.publish("game.shop.eu.event.tick", "{}")
		}
		w.emit("tick", "valid")
		time.Sleep(time.Second)
		require.True(t, handled.Load())
		time.Sleep(time.Minute)
		require.Contains(t, w.problem(faultEvents).Cause, "no address")
	})
}

func TestDecodingErrorsHaveNoSecrets(t *testing.T) {
	type reset struct {
		PIN   int8            `troupe:",secret"`
		Birth time.Time       `troupe:",secret"`
		Codes map[string]int8 `troupe:",secret"`
	}
	for _, event := range []string{`{"PIN": 4711}`, `{"Birth": "4711"}`, `{"Codes": {"4711": 4711}}`} {
		err := json.Unmarshal([]byte(event), new(reset))
		require.ErrorContains(t, withoutSecrets(err, reflect.TypeFor[entry]()), "4711")
		require.NotContains(t, withoutSecrets(err, reflect.TypeFor[reset]()).Error(), "4711")
	}
}

func TestEventWithEmbeddedTimeArrivesWhole(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		w := newWorld(t, Config{})
		w.start()
		got := make(chan serialTime, 1)
		require.NoError(t, Work(w.queue, "stamps", "tick", func(_ context.Context, e entry) error {
			got <- *e.Stamp
			return nil
		}))
		sent := serialTime{time.Now().UTC(), 7}
		require.NoError(t, w.try("a", entry{Event: true, To: "tick", Stamp: &sent}))
		require.Equal(t, sent, <-got)
	})
}
