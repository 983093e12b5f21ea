// SPDX-License-Identifier: MIT

package mq

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
)

// keyIn returns the key of a ledger in a partition.
func keyIn(p partition, prefix string) string {
	for i := 0; ; i++ {
		if key := fmt.Sprint(prefix, i); p.has(troupe.Name("ledger", key)) {
			return key
		}
	}
}

func (w *world) partition(p partition) *stream {
	s, err := w.queue.openPartition(w.t.Context(), p)
	require.NoError(w.t, err)
	return s
}

// rows returns the stored documents of a table as text.
func (w *world) rows(table *orm.Type) (all string) {
	rows, err := w.store.Find(w.t.Context(), table.Table(), orm.Query{Limit: 100})
	require.NoError(w.t, err)
	for _, row := range rows {
		all += string(row.Data)
	}
	return all
}

// outboxOfOld stands for the outbox of a sender that never learns what was stored.
type outboxOfOld struct {
	w        *world
	messages []troupe.Letter
}

// add appends a message, or an event if to is empty.
func (o *outboxOfOld) add(to, text string) *outboxOfOld {
	time.Sleep(time.Millisecond)
	l := troupe.Letter{Number: uint64(len(o.messages) + 1), At: time.Now().UnixMicro(), Method: "tick"}
	if to != "" {
		l.To, l.Method, l.Args = troupe.Name("ledger", to), "Record", append([]byte{2<<3 | 2, byte(len(text))}, text...)
	}
	o.messages = append(o.messages, l)
	return o
}

// carry sends all messages again, as a successor on another node would.
func (o *outboxOfOld) carry() (uint64, error) {
	o.w.queue.positions.expire(0)
	o.w.queue.positions.expire(0)
	number, _, err := o.w.queue.Carry(o.w.t.Context(), troupe.ID("old", 1), troupe.Mark{}, o.messages)
	return number, err
}

func (o *outboxOfOld) carryAll() {
	o.w.t.Helper()
	number, err := o.carry()
	require.NoError(o.w.t, err)
	require.EqualValues(o.w.t, len(o.messages), number)
}

func TestPartitionsNest(t *testing.T) {
	for count := 2; count <= maxPartitions; count *= 2 {
		sizes := make(map[partition]int)
		for i := range 100 * count {
			for _, to := range []troupe.Ref{troupe.ID("a", int64(i-50)), troupe.Name("a", fmt.Sprint(i))} {
				p := partitionOf(to, count)
				sizes[p]++
				require.Equal(t, partitionOf(to, count/2), p.within(count/2))
				to.Kind = "renamed"
				require.True(t, p.has(to))
			}
		}
		require.Len(t, sizes, count)
		for _, p := range partitionsOf(count) {
			require.InDelta(t, 200, sizes[p], 60)
		}
	}
}

// TestFormatsOfOnePartition: until a raise, nothing is stored that older versions do not know.
func TestFormatsOfOnePartition(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		w := newWorld(t, Config{}).start()
		stored := func() (documents string, subjects []string) {
			w.send("a", "b", "")
			time.Sleep(5 * time.Second)
			info, err := w.stream().messages.Info(t.Context())
			require.NoError(t, err)
			return w.rows(Documents()[0]) + w.rows(orm.Document[ledgerData]("ledger")), info.Config.Subjects
		}
		stored()
		w.stop() // the reader stores its second document
		w.start()
		documents, subjects := stored()
		require.Regexp(t, `^({"Era":\d+,"Floor":\d+,"Read":\d+,"ReadAt":\d+,"Late":null,"Layout":{"Cluster":0,"Servers":null,"From":""}}){2}{"Got"`, documents)
		require.Regexp(t, `"In":{"Era":\d+,"Seq":\d+},"Out":null,"Deleted":false}}$`, documents)
		require.Equal(t, []string{"game.>"}, subjects)

		w.raise(2)
		documents, subjects = stored()
		require.Contains(t, documents, `"Raises":[{"To":2,`)
		require.Contains(t, documents, `"Partitions":2,"InPartition":`)
		require.Len(t, subjects, 2, "older versions must refuse the main stream")
	})
}

// TestRaiseKeepsOrder: a receiver gets its parked messages before those of two later raises, and delays
// no other receiver of its partition (M14).
func TestRaiseKeepsOrder(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inVirtualTime(t, func(t *testing.T) {
		w := newWorld(t, Config{Keep: time.Minute}).start()
		late, healthy := keyIn(5, "late"), keyIn(5, "healthy")
		w.faults.Store(late+": 0", handlerFails)
		w.faults.Store(late+": 1", handlerFails)
		var want []string
		send := func() {
			want = append(want, fmt.Sprint(len(want)))
			w.send("a", late, want[len(want)-1])
			w.send("a", healthy, want[len(want)-1])
			time.Sleep(5 * time.Second)
			require.Equal(t, want, w.saved()[healthy])
		}
		send()
		time.Sleep(80 * time.Second)
		w.raise(2)
		send()
		w.raise(4)
		send()
		w.crash()
		w.kind, w.former = "book", map[string]string{"book": "ledger"}
		w.start()
		send()
		status := w.queue.Status(t.Context())
		require.Equal(t, []int{4, 1, 1}, []int{status.Waiting, status.Parked, status.InTrouble})
		require.Len(t, status.Troubles, 1)
		require.Contains(t, status.Troubles[0].Reason, "the handler has a bug")

		w.faults.Delete(late + ": 0")
		time.Sleep(time.Minute)
		require.Equal(t, want[:1], w.saved()[late])
		w.faults.Clear()
		time.Sleep(3 * time.Minute)
		require.Equal(t, want, w.saved()[late])
		require.Empty(t, w.dead())
		require.Empty(t, w.queue.Problems())
	})
}

// TestStoredBeforeRaise: a sender that repeats messages after raises causes no second copy (M13).
func TestStoredBeforeRaise(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inVirtualTime(t, func(t *testing.T) {
		w := newWorld(t, Config{Keep: time.Minute}).start()
		w.stream()
		x, y, old := keyIn(4, "x"), keyIn(7, "y"), &outboxOfOld{w: w}
		old.add(x, "1").add("", "").add(y, "1").add(x, "2").carryAll()
		w.raise(2)
		old.add("", "").add(y, "2").add(x, "3").carryAll() // the event lies beyond the main stream's end
		old.carryAll()
		w.raise(4)
		old.add(x, "4").add(y, "3").carryAll()
		old.carryAll()
		time.Sleep(5 * time.Second)
		want := map[string][]string{x: {"1", "2", "3", "4"}, y: {"1", "2", "3"}}
		require.Equal(t, want, w.saved())
		require.Equal(t, 2, w.stream().count(t, "game.*.*.event.*"))
		require.Empty(t, w.dead())

		time.Sleep(2 * time.Minute)
		old.carryAll()
		time.Sleep(5 * time.Second)
		require.Equal(t, want, w.saved())
		dead := w.dead()
		require.Len(t, dead, 7)
		require.Contains(t, dead[0].Reason, "in doubt")
	})
}

// TestPurgedBeforeRaise: a message that only an earlier stream may have purged is in doubt (M8).
func TestPurgedBeforeRaise(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		w := newWorld(t, Config{Keep: time.Minute}).start()
		w.stream()
		old := &outboxOfOld{w: w}
		old.add("x", "1").carryAll()
		time.Sleep(2 * time.Minute)
		w.raise(2)
		old.add("x", "2").carryAll()
		time.Sleep(5 * time.Second)
		require.Equal(t, []string{"1", "2"}, w.saved()["x"])
		require.Len(t, w.dead(), 1)
	})
}

// TestAppendAfterEnd: a call that has waited through a raise stores nothing, and a request that reaches
// the server that late has no effect (M12).
func TestAppendAfterEnd(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		w := newWorld(t, Config{}).start()
		s, old := w.stream(), (&outboxOfOld{w: w}).add("x", "1")
		for range cap(s.senders) {
			s.senders <- struct{}{}
		}
		failed := make(chan error, 1)
		go func() {
			_, err := old.carry()
			failed <- err
		}()
		time.Sleep(time.Second)
		w.raise(2)
		for range cap(s.senders) {
			<-s.senders
		}
		require.ErrorIs(t, <-failed, errRaiseUnderWay)
		_, err := s.append(t.Context(), "old.1", &old.messages[0], 0)
		require.NoError(t, err)
		old.carryAll()
		time.Sleep(5 * time.Second)
		require.Equal(t, []string{"1"}, w.saved()["x"])
		dead := w.dead()
		require.Len(t, dead, 1)
		require.Equal(t, errAfterEnd.Error(), dead[0].Reason)
		require.ErrorIs(t, w.queue.SendAgain(t.Context(), dead[0].Number), ErrNoLetter)
	})
}

// TestCrashDuringRaise: a raise that has begun completes by itself, and wakes the senders that it has stopped.
func TestCrashDuringRaise(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	for _, after := range []time.Duration{100, 1500, 2950, 3050, 4000} {
		inVirtualTime(t, func(t *testing.T) {
			w := newWorld(t, Config{}).start()
			w.stream()
			ctx, cancel := context.WithTimeout(t.Context(), after*time.Millisecond)
			defer cancel()
			queue, ended := w.queue, make(chan error, 1)
			go func() { ended <- queue.RaisePartitions(ctx, 2) }()
			want := make(map[string][]string)
			for i := 0; ctx.Err() == nil; i++ {
				to := fmt.Sprint("to", i%5)
				want[to] = append(want[to], fmt.Sprint(i))
				w.send("a", to, fmt.Sprint(i))
				time.Sleep(50 * time.Millisecond)
			}
			<-ended
			w.crash()
			w.start()
			time.Sleep(20 * time.Second)
			saved := w.saved()
			delete(saved, "a")
			require.Equal(t, want, saved, after)
			require.Equal(t, 2, w.queue.view.known().count())
			require.Empty(t, w.dead())
		})
	}
}

func TestRaiseIsRefused(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		w := newWorld(t, Config{}).start().raise(4).raise(4)
		for count, want := range map[int]string{-1: "want 2, 4", 0: "want 2, 4", 6: "want 2, 4", 64: "want 2, 4", 1: "cannot be lowered", 2: "cannot be lowered"} {
			err := w.queue.RaisePartitions(t.Context(), count)
			require.ErrorIs(t, err, ErrConfig)
			require.ErrorContains(t, err, want)
		}
		_, err := troupe.DeliverLetters(t.Context(), w.node, partition(8).reader(), nil)
		require.ErrorContains(t, err, "no such partition")
	})
}

// TestRemindersByPartition: each reader wakes the actors of its own partition, and no others.
func TestRemindersByPartition(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		w := newWorld(t, Config{}).start()
		x, y := keyIn(2, "x"), keyIn(3, "y")
		for _, key := range []string{x, y} {
			require.NoError(t, w.try(key, entry{To: x, Text: key, Delay: 2 * time.Minute}))
		}
		w.raise(2)
		time.Sleep(100 * time.Second)
		w.queue.readings()[2].stop()
		time.Sleep(30 * time.Second)
		require.Equal(t, []string{x}, w.saved()[x])
		w.stop()
		w.start()
		time.Sleep(5 * time.Second)
		require.Equal(t, []string{x, y}, w.saved()[x])
	})
}

// TestDeletionWithPartitions: the row of a deleted document is removed, but not while the main stream
// could deliver a message again.
func TestDeletionWithPartitions(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inVirtualTime(t, func(t *testing.T) {
		w := newWorld(t, Config{}).start().raise(2)
		w.send("a", "chest", "delete")
		time.Sleep(3 * time.Minute)
		_, kept := w.outbox("chest")
		require.False(t, kept)

		require.NoError(t, w.as("shop", "1", "chest", entry{Text: "delete"}))
		time.Sleep(time.Millisecond)
		w.queue.readings()[0].stop()
		time.Sleep(3 * time.Minute)
		_, kept = w.outbox("chest")
		require.True(t, kept)
		w.crash()
		w.start()
		time.Sleep(3 * time.Minute)
		_, kept = w.outbox("chest")
		require.False(t, kept)
		require.EqualValues(t, 2, w.deletions.Load())
	})
}

// TestDeadLettersOfPartitions: equal offsets in two partitions are two dead letters, and both can be retried.
func TestDeadLettersOfPartitions(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		w := newWorld(t, Config{Tries: 2}).start().raise(2)
		x, y := keyIn(2, "x"), keyIn(3, "y")
		for _, to := range []string{x, y} {
			w.faults.Store(to, handlerFails)
			w.send("a", to, "1")
		}
		time.Sleep(5 * time.Second)
		require.Len(t, w.dead(), 2)
		w.faults.Clear()
		w.crash()
		w.start().send("a", x, "2")
		w.retryAll()
		require.Equal(t, []string{"2", "1"}, w.saved()[x])
		require.Equal(t, []string{"1"}, w.saved()[y])

		w.publish("game_1of2.shop.eu.to.ledger.@"+y+".Record", `{}`)
		time.Sleep(time.Second)
		require.Contains(t, w.dead()[0].Reason, "publish to game")
	})
}

// TestRestoreWithPartitions: all partitions are repaired, also one whose witness has not moved (M15).
func TestRestoreWithPartitions(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inVirtualTime(t, func(t *testing.T) {
		w, backUp := worldWithBackups(t, Config{Keep: time.Minute})
		x, y := keyIn(2, "x"), keyIn(3, "y")
		w.faults.Store(x, cannotActivate)
		w.send("a", x, "1")
		w.raise(2).send("a", x, "2")
		time.Sleep(10 * time.Second)
		restore := backUp()
		w.faults.Clear()
		w.send("a", x, "rolled back")
		time.Sleep(3 * time.Minute)
		w.send("a", y, "rolled back")
		time.Sleep(10 * time.Millisecond)
		restore()
		w.send("a", x, "3")
		w.send("a", y, "1")
		time.Sleep(30 * time.Second)
		require.Equal(t, []string{"1", "2", "3"}, w.saved()[x])
		require.Equal(t, []string{"1"}, w.saved()[y])
		require.Len(t, w.dead(), 2)
		require.Equal(t, 3, strings.Count(w.log.String(), "queue repaired"))
		require.Empty(t, w.queue.Problems())
	})
}

// TestRestoreToBeforeRaise: the queue has one partition again, and a new raise finds no old message.
func TestRestoreToBeforeRaise(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		w, backUp := worldWithBackups(t, Config{})
		w.send("a", "b", "1")
		time.Sleep(5 * time.Second)
		restore := backUp()
		w.raise(2).send("a", "b", "rolled back")
		time.Sleep(5 * time.Second)
		restore()
		w.send("a", "b", "2")
		time.Sleep(5 * time.Second)
		w.raise(2).send("a", "b", "3")
		time.Sleep(5 * time.Second)
		require.Equal(t, []string{"1", "2", "3"}, w.saved()["b"])
		require.Equal(t, 1, w.partition(partitionOf(troupe.Name("ledger", "b"), 2)).count(t, "*.*.*.to.>"))
		require.Empty(t, w.dead())
	})
}

// TestReadersAreSpread: each of eight readers has its own node of nine, and moves there once the nodes are stable.
func TestReadersAreSpread(t *testing.T) {
	names := strings.Split("a b c d e f g h i", " ")
	used := make(map[string]bool)
	for _, p := range partitionsOf(8) {
		home := names[placeReader(p.reader(), make([]troupe.Host, len(names)), -1)]
		used[home] = true
		for _, self := range names {
			var s placementCheck
			moves := 0
			for i := range 4 * moveAfter {
				hosts := names
				if i == moveAfter-1 { // a node restarts
					hosts = names[1:]
				}
				if s.shouldMove(p, self, hosts) {
					require.Equal(t, 2*moveAfter-1, i)
					moves++
				}
			}
			require.Equal(t, self != home, moves == 1)
		}
	}
	require.Len(t, used, 8)
}

// slowFinds is a store whose queries can be delayed. The delay follows the query, so its result is that old.
type slowFinds struct {
	orm.Store
	delay atomic.Int64
}

func (s *slowFinds) Find(ctx context.Context, table *orm.Table, q orm.Query) ([]orm.Row, error) {
	rows, err := s.Store.Find(ctx, table, q)
	sleep(ctx, nil, time.Duration(s.delay.Load()))
	return rows, err
}

// TestSlowQueryOfRaises: slow queries delay messages, but neither a sender nor a reader needs one for each message.
func TestSlowQueryOfRaises(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	for _, count := range []int{1, 2} {
		inVirtualTime(t, func(t *testing.T) {
			const senders, each = 100, 5
			w := newWorld(t, Config{})
			store := &slowFinds{Store: w.store}
			w.store = store
			w.start().raise(count)
			time.Sleep(5 * time.Second)
			store.delay.Store(int64(2 * trustFor))
			for i := range senders * each {
				w.send(fmt.Sprint("from", i%senders), "b", "")
			}
			time.Sleep(20 * time.Second)
			require.Equal(t, senders*each, len(w.saved()["b"]))
		})
	}
}

// TestRaiseWhileQueriesAreSlow: senders that learn late of a raise lose, double and reorder nothing (M12).
func TestRaiseWhileQueriesAreSlow(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		w := newWorld(t, Config{})
		store := &slowFinds{Store: w.store}
		w.store = store
		w.start().stream()
		store.delay.Store(int64(3 * trustFor))
		ended := make(chan error, 1)
		go func() { ended <- w.queue.RaisePartitions(t.Context(), 2) }()
		want := make(map[string][]string)
		for i := range 300 {
			key := fmt.Sprint("self", i%100)
			want[key] = append(want[key], fmt.Sprint(i))
			w.send(key, key, fmt.Sprint(i))
			time.Sleep(70 * time.Millisecond)
		}
		require.NoError(t, <-ended)
		time.Sleep(time.Minute)
		require.Equal(t, want, w.saved())
	})
}

// TestHeldBeyondGiveUp: a message that waits only for those from before a raise does not become a dead letter.
func TestHeldBeyondGiveUp(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inVirtualTime(t, func(t *testing.T) {
		w := newWorld(t, Config{GiveUp: time.Minute}).start()
		w.faults.Store("b: 1", handlerFails)
		w.send("a", "b", "1")
		time.Sleep(time.Second)
		w.raise(2).send("a", "b", "2")
		time.Sleep(3 * time.Minute)
		w.faults.Clear()
		time.Sleep(3 * time.Minute)
		require.Empty(t, w.dead())
		require.Equal(t, []string{"1", "2"}, w.saved()["b"])
	})
}

// TestRestoreToQuietRaise: a restore is detected although the old streams got no message between the backup
// and the raise, and none after it.
func TestRestoreToQuietRaise(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	for _, count := range []int{1, 2} {
		inVirtualTime(t, func(t *testing.T) {
			w, backUp := worldWithBackups(t, Config{Keep: time.Minute})
			w.faults.Store("b", cannotActivate)
			w.raise(count).send("a", "b", "pending")
			time.Sleep(10 * time.Second)
			restore := backUp()
			w.raise(4)
			w.faults.Clear()
			time.Sleep(3 * time.Minute)
			restore()
			time.Sleep(30 * time.Second)
			require.Equal(t, []string{"pending"}, w.saved()["b"])
		})
	}
}

// TestRetryOfPartitionAfterRestore: a restore leaves no dead letter for the retry of a message that it
// delivers again or rolls back. The retry of a message that was a dead letter at the backup stays.
func TestRetryOfPartitionAfterRestore(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	for _, count := range []int{1, 2} {
		inVirtualTime(t, func(t *testing.T) {
			w, backUp := worldWithBackups(t, Config{Keep: time.Minute, Tries: 8})
			w.faults.Store("b", handlerFails)
			w.raise(count).send("a", "b", "dead")
			time.Sleep(30 * time.Second)
			w.send("a", "b", "pending")
			time.Sleep(5 * time.Second)
			restore := backUp()
			time.Sleep(30 * time.Second)
			require.Len(t, w.dead(), 2)
			w.faults.Clear()
			w.retryAll()
			for range 2 {
				time.Sleep(2 * time.Minute)
				restore()
				w.retryAll()
				require.ElementsMatch(t, []string{"dead", "pending"}, w.saved()["b"], count)
			}
		})
	}
}

// TestStaleRaise: a paused reader that goes on with its raise deletes no stream that its successor has put to use.
func TestStaleRaise(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		w := newWorld(t, Config{}).start().raise(2)
		w.faults.Store("b", cannotActivate)
		w.send("a", "b", "1")
		time.Sleep(5 * time.Second)
		err := (&preparation{from: 1, to: 2}).step(t.Context(), w.queue)
		w.faults.Clear()
		time.Sleep(time.Minute)
		require.Equal(t, []string{"1"}, w.saved()["b"])
		require.ErrorIs(t, err, errRaiseUnderWay)
	})
}

// TestRefusedRaiseFreesSpace: a raise for which the server has no space leaves the space that the main stream needs.
func TestRefusedRaiseFreesSpace(t *testing.T) {
	t.Parallel()
	url := configuredServer(t, "jetstream { DIR, max_file_store: 4GB }").ClientURL()
	w := newWorld(t, Config{Servers: []string{url}}).start()
	s := w.stream()
	require.ErrorContains(t, w.queue.RaisePartitions(t.Context(), 8), "for each partition")
	for _, suffix := range []string{parkedSuffix, historySuffix} {
		_, err := s.auxiliary(t.Context(), suffix, true)
		require.NoError(t, err, suffix)
	}
}

// TestPartitionsShareSenderLimit: a raise does not multiply the requests that a node has open at a server.
func TestPartitionsShareSenderLimit(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		w := newWorld(t, Config{}).start().raise(maxPartitions)
		total := 0
		for i, p := range partitionsOf(maxPartitions) {
			total += cap(w.partition(p).senders)
			w.send("a", keyIn(p, "to"), fmt.Sprint(i))
		}
		require.Equal(t, cap(w.stream().senders), total)
		time.Sleep(5 * time.Second)
		require.Len(t, w.saved(), maxPartitions+1)
	})
}
