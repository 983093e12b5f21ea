// SPDX-License-Identifier: MIT

package mq_test

import (
	"context"
	"encoding/json"
	"errors"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/protomsg/testpb/openpb"
	"github.com/troupe-go/troupe/internal/sleep"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

// calls counts the calls of the functions of consumer groups, as "GROUP TEXT".
type calls struct {
	mu    sync.Mutex
	count map[string]int
}

// work joins a group. do may be nil.
func (c *calls) work(s *server.Server, group, event string, do func(context.Context, entry) error) {
	err := mq.Work(queueOf(s), group, event, func(ctx context.Context, e entry) error {
		c.mu.Lock()
		if c.count == nil {
			c.count = make(map[string]int)
		}
		c.count[group+" "+e.Text]++
		c.mu.Unlock()
		if do == nil {
			return nil
		}
		return do(ctx, e)
	})
	if err != nil {
		panic(err)
	}
}

// takeAfter sleeps, and then returns the calls since the last take.
func (c *calls) takeAfter(d time.Duration) map[string]int {
	time.Sleep(d)
	synctest.Wait()
	c.mu.Lock()
	defer c.mu.Unlock()
	count := c.count
	c.count = nil
	return count
}

func once(keys []string) map[string]int {
	count := make(map[string]int)
	for _, key := range keys {
		count[key] = 1
	}
	return count
}

func (w *world) publishAll(name string, texts []string) {
	for _, text := range texts {
		w.publish(name, entry{Text: text})
		synctest.Wait()
	}
}

func TestGroupGetsTheEventsSinceItsFirstWork(t *testing.T) {
	inWorld(t, mq.Config{}, func(t *testing.T, w *world) {
		var c calls
		w.setup = func(_ int, s *server.Server) { c.work(s, "early", "tick", nil) }
		w.start().publish("tick", entry{Text: "1"})
		w.publish("other", entry{Text: "other"})
		time.Sleep(time.Second)
		c.work(w.server(), "late", "tick", nil)
		w.publish("tick", entry{Text: "2"})
		require.Equal(t, map[string]int{"early 1": 1, "early 2": 1, "late 2": 1}, c.takeAfter(moment))

		w.stop()
		texts := numbered("", 300) // more than the queue keeps in memory
		w.start().publishAll("tick", texts)
		require.Equal(t, once(numbered("early ", 300)), c.takeAfter(time.Second))
		c.work(w.server(), "late", "tick", nil)
		require.Equal(t, once(numbered("late ", 300)), c.takeAfter(time.Minute))
		wantEmptyTables(t, w.store)
	})
}

func TestEventsWaitForAFreeSlotWithoutUsingTheirTime(t *testing.T) {
	inWorld(t, mq.Config{}, func(t *testing.T, w *world) {
		var c calls
		c.work(w.start().server(), "slow", "tick", func(ctx context.Context, _ entry) error {
			sleep.For(ctx, 25*time.Second)
			return ctx.Err()
		})
		w.publishAll("tick", numbered("", 48))
		require.Equal(t, once(numbered("slow ", 16)), c.takeAfter(time.Second))
		require.Equal(t, once(numbered("slow ", 48)[16:]), c.takeAfter(3*time.Minute))
	})
}

func TestNamesOfGroupsAndEvents(t *testing.T) {
	inWorld(t, mq.Config{}, func(t *testing.T, w *world) {
		var c calls
		s, longGroup, longest := w.start().server(), strings.Repeat("g", 5000), strings.Repeat("e", troupe.MaxEventName)
		c.work(s, "a", "b-c", nil)
		c.work(s, "a-b", "c", nil)
		c.work(s, longGroup, longest, nil)
		for _, event := range []string{"b-c", "c", longest} {
			w.publish(event, entry{Text: event[:1]})
		}
		require.Equal(t, map[string]int{"a b": 1, "a-b c": 1, longGroup + " e": 1}, c.takeAfter(moment))
		for group, event := range map[string]string{"": "tick", "a.b": "tick", "a": "", "b": "a b", "c": longest + "e"} {
			require.ErrorIs(t, mq.Work(w.queue(), group, event, func(context.Context, entry) error { return nil }), mq.ErrConfig)
			require.ErrorIs(t, w.queue().RemoveGroup(t.Context(), group, event), mq.ErrConfig)
		}
	})
}

func TestFailedEventIsADeadLetterOfItsGroup(t *testing.T) {
	for reason, fault := range map[string]func(context.Context) error{
		errBug.Error():              func(context.Context) error { return errBug },
		"an error without a text":   func(context.Context) error { return errors.New("") },
		"panic: no mail server":     func(context.Context) error { panic("no mail server") },
		"context deadline exceeded": func(ctx context.Context) error { <-ctx.Done(); return ctx.Err() },
	} {
		t.Run(reason, func(t *testing.T) {
			inWorld(t, mq.Config{Tries: 3}, func(t *testing.T, w *world) {
				var c calls
				w.faults.Store("mailer", failing)
				c.work(w.start().server(), "ranking", "tick", nil)
				c.work(w.server(), "mailer", "tick", func(ctx context.Context, _ entry) error {
					if w.fault("mailer") != nil {
						return fault(ctx)
					}
					return nil
				})
				w.publish("tick", entry{Text: "1"})
				require.Equal(t, map[string]int{"mailer 1": 3, "ranking 1": 1}, c.takeAfter(2*time.Minute))
				dead := w.dead()
				require.Len(t, dead, 1)
				require.Equal(t, mq.DeadLetter{
					Number: dead[0].Number, At: dead[0].At, Consumer: "mailer", Actor: "consumer mailer", Method: "tick",
					From: "ledger/publisher", Reason: reason, Tries: 3, Args: []byte(`{"Text":"1"}`), JSON: true,
				}, dead[0])

				w.faults.Clear()
				require.NoError(t, w.queue().SendAgain(t.Context(), dead[0].Number))
				require.Equal(t, map[string]int{"mailer 1": 1}, c.takeAfter(time.Minute))
				wantEmptyTables(t, w.store)
			})
		})
	}
}

func TestManyFailingEventsDelayNoOther(t *testing.T) {
	testlevel.Landing(t, "much traffic")
	inWorld(t, mq.Config{}, func(t *testing.T, w *world) {
		var c calls
		c.work(w.start().server(), "mailer", "tick", func(_ context.Context, e entry) error {
			if e.Text != "valid" {
				return errBug
			}
			return nil
		})
		w.publishAll("tick", append(numbered("", 400), "valid"))
		require.Equal(t, 1, c.takeAfter(moment)["mailer valid"])
		time.Sleep(time.Minute)
		require.Contains(t, w.problem("events fail").Cause, errBug.Error())
	})
}

func TestEventsOfAStoppedGroupExpire(t *testing.T) {
	inWorld(t, mq.Config{KeepEvents: time.Minute}, func(t *testing.T, w *world) {
		var c calls
		c.work(w.start().server(), "stopped", "tick", nil)
		c.work(w.server(), "removed", "tick", nil)
		time.Sleep(moment)
		w.stop()
		c.work(w.start().server(), "running", "tick", nil)
		w.publishAll("tick", numbered("", 70))
		for range 2 {
			require.NoError(t, w.queue().RemoveGroup(t.Context(), "removed", "tick"))
		}
		require.Equal(t, once(numbered("running ", 70)), c.takeAfter(55*time.Second))
		require.Empty(t, w.dead())

		time.Sleep(30 * time.Second)
		dead := w.dead()
		require.Len(t, dead, 70)
		require.Contains(t, w.problem("consumer is too far behind").Cause, "stopped")
		require.NoError(t, w.queue().RemoveGroup(t.Context(), "stopped", "tick"))
		require.ErrorIs(t, w.queue().SendAgain(t.Context(), dead[0].Number), mq.ErrConfig)
		for _, d := range dead {
			require.Equal(t, "stopped", d.Consumer)
			require.NoError(t, w.queue().ThrowAway(t.Context(), d.Number))
		}
		wantEmptyTables(t, w.store)

		c.work(w.server(), "removed", "tick", nil)
		require.Empty(t, c.takeAfter(time.Second))
	})
}

func TestEventsOfALostWorkerGoToAnother(t *testing.T) {
	testlevel.Landing(t, "a cluster")
	for _, fault := range []string{"crash", "stop", "crash with the queue", "stop with the queue"} {
		t.Run(fault, func(t *testing.T) {
			inWorld(t, mq.Config{Tries: 1}, func(t *testing.T, w *world) {
				var c calls
				cluster := w.startCluster(3)
				victim := queueNodes(cluster)[0]
				if !strings.HasSuffix(fault, "queue") {
					victim = (victim + 1) % 3
				}
				c.work(cluster.Server(victim), "group", "tick", func(ctx context.Context, _ entry) error {
					<-ctx.Done()
					return ctx.Err()
				})
				time.Sleep(moment)
				w.publishAll("tick", numbered("", 5))
				require.Equal(t, once(numbered("group ", 5)), c.takeAfter(time.Second))
				c.work(cluster.Server((victim+1)%3), "group", "tick", nil)
				if strings.HasPrefix(fault, "crash") {
					cluster.Crash(victim)
				} else {
					cluster.Stop(victim)
				}
				require.Equal(t, once(numbered("group ", 5)), c.takeAfter(15*time.Second))
				require.Empty(t, w.dead())
			})
		})
	}
}

func TestBlockedGroupIsReported(t *testing.T) {
	inWorld(t, mq.Config{}, func(t *testing.T, w *world) {
		var c calls
		unblock := make(chan struct{})
		defer close(unblock)
		c.work(w.start().server(), "blocked", "tick", func(context.Context, entry) error {
			<-unblock
			return nil
		})
		w.publishAll("tick", numbered("", 20))
		time.Sleep(time.Minute)
		require.Contains(t, w.problem("consumer blocks").Cause, "group blocked")
		time.Sleep(30 * time.Minute)
		require.Contains(t, w.problem("consumer is too far behind").Cause, "20 events tick of the group blocked wait")
	})
}

func TestWorkDoesNothingOnAGateway(t *testing.T) {
	inWorld(t, mq.Config{}, func(t *testing.T, w *world) {
		const gateway = 3
		w.configure = func(node int, cfg *server.Config) {
			if node == gateway {
				cfg.Cluster.Roles = []string{"gate"}
			}
		}
		var c calls
		cluster := w.startCluster(4)
		c.work(cluster.Server(gateway), "on-gateway", "tick", nil)
		c.work(cluster.Server(0), "group", "tick", nil)
		w.publishAll("tick", []string{"1"})
		require.Equal(t, once([]string{"group 1"}), c.takeAfter(2*time.Minute))
		require.Empty(t, queueOf(cluster.Server(gateway)).Problems())
	})
}

func TestDecodingErrorsHaveNoSecrets(t *testing.T) {
	type reset struct {
		PIN   int8            `troupe:",secret"`
		Birth time.Time       `troupe:",secret"`
		Codes map[string]int8 `troupe:",secret"`
	}
	type open struct {
		PIN   int8
		Birth time.Time
		Codes map[string]int8
	}
	inWorld(t, mq.Config{Tries: 1}, func(t *testing.T, w *world) {
		require.NoError(t, mq.Work(w.start().queue(), "secret", "reset", func(context.Context, reset) error { return nil }))
		require.NoError(t, mq.Work(w.queue(), "open", "reset", func(context.Context, open) error { return nil }))
		for _, event := range []string{`{"PIN": 4711}`, `{"Birth": "4711"}`, `{"Codes": {"4711": 4711}}`} {
			w.publish("reset", json.RawMessage(event))
		}
		time.Sleep(time.Second)
		require.Len(t, w.dead(), 6)
		for _, d := range w.dead() {
			require.Equal(t, d.Consumer == "open", strings.Contains(d.Reason, "4711"), d.Reason)
		}
	})
}

// An event of the largest size arrives with the parts that encoding/json omits, also after a dead letter.
func TestEventArrivesWhole(t *testing.T) {
	inWorld(t, mq.Config{Tries: 1}, func(t *testing.T, w *world) {
		bodies, events := make(chan json.RawMessage, 4), make(chan entry, 4)
		require.NoError(t, mq.Work(w.start().queue(), "raw", "loot", func(_ context.Context, body json.RawMessage) error {
			bodies <- body
			return nil
		}))
		require.NoError(t, mq.Work(w.queue(), "typed", "loot", func(_ context.Context, e entry) error {
			events <- e
			return errBug
		}))
		unknown := []byte{0x78, 1}
		sent := entry{Stamp: &serialTime{time.Now().UTC(), 7}, Item: &openpb.Item{Id: 7, Sort: &openpb.Item_Potion{Potion: strings.Repeat("p", 35<<10)}}}
		sent.Item.ProtoReflect().SetUnknown(unknown)
		body, _ := json.Marshal(sent)
		sent.Text = strings.Repeat("x", orm.MaxLetterBytes-len(body)-20) // with the field Serial
		w.publish("loot", sent)
		time.Sleep(time.Second)
		require.NoError(t, w.queue().SendAgain(t.Context(), w.dead()[0].Number))
		time.Sleep(time.Second)

		require.Len(t, bodies, 1)
		require.Len(t, <-bodies, orm.MaxLetterBytes)
		require.Len(t, events, 2)
		for range 2 {
			got := <-events
			require.Equal(t, sent.Stamp, got.Stamp)
			require.Equal(t, sent.Item.GetPotion(), got.Item.GetPotion())
			require.EqualValues(t, unknown, got.Item.ProtoReflect().GetUnknown())
		}
	})
}
