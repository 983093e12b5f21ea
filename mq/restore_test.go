// SPDX-License-Identifier: MIT

// Restores of the database, as an operator makes them: on a new machine, just after a crash, and with the wrong backup first.

package mq

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/bolt"
)

// leavePending sends a message that only the queue has: its sender has saved that it is stored, and its receiver fails.
func (w *restorable) leavePending(from, to, text string) {
	w.faults.Store(to+": "+text, handlerFails)
	w.send(from, to, text)
	time.Sleep(10 * time.Second)
	box, _ := w.outbox(from)
	require.Empty(w.t, box.Out)
}

// settle lets all pending messages arrive, and returns what a ledger then has.
func (w *restorable) settle(key string) []string {
	w.faults.Clear()
	time.Sleep(2 * time.Minute)
	return w.saved()[key]
}

// stopReader lets a reader fall behind until the next start.
func (w *world) stopReader(p partition) {
	w.queue.mu.Lock()
	r := w.queue.readers[p]
	w.queue.mu.Unlock()
	r.stop()
	<-r.ended
}

func (w *restorable) reasons() (reasons []string) {
	for _, d := range w.dead() {
		reasons = append(reasons, d.Reason)
	}
	return reasons
}

func TestBackupOfEmbeddedStoreHasTheQueue(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inVirtualTime(t, func(t *testing.T) {
		w := newRestorable(t, Config{}, false)
		w.leavePending("a", "b", "pending")
		require.NoError(t, w.as("shop", "1", "b", entry{Text: "order"}))
		require.NoError(t, w.try("a", entry{To: "b", Text: "reminder", Delay: time.Minute}))
		restore := w.backUp()
		w.stop()
		w.cfg.DataDir = t.TempDir()
		restore()
		require.Equal(t, []string{"pending", "order", "reminder"}, w.settle("b"))
		require.Empty(t, w.dead())
	})
}

// The witness has not moved when the node crashes.
func TestRestoreJustAfterTheLastMessage(t *testing.T) {
	for name, sender := range map[string]string{"known sender": "a", "new sender": "new"} {
		t.Run(name, func(t *testing.T) {
			inBothModes(t, Config{}, func(t *testing.T, w *restorable) {
				w.send("a", "b", "1")
				time.Sleep(10 * time.Second)
				restore := w.backUp()
				w.send(sender, "b", "rolled back")
				time.Sleep(10 * time.Millisecond)
				w.crash()
				restore()
				w.send(sender, "b", "2")
				require.Equal(t, []string{"1", "2"}, w.settle("b"))
				require.Equal(t, []string{reasonRolledBack}, w.reasons())
			})
		})
	}
}

func TestDeletedSenderIsNotRolledBack(t *testing.T) {
	for name, behind := range map[string]time.Duration{"crash": 10 * time.Millisecond, "reader far behind": 10 * time.Minute} {
		t.Run(name, func(t *testing.T) {
			testlevel.Landing(t, "a simulation")
			inVirtualTime(t, func(t *testing.T) {
				w := newRestorable(t, Config{}, true)
				x, y := keyIn(2, "x"), keyIn(3, "y")
				w.raise(2).send(x, y, "1")
				time.Sleep(time.Minute)
				w.stopReader(3) // the sender belongs to the other reader
				w.send(x, y, "2")
				w.send("other", x, "delete")
				time.Sleep(behind)
				w.crash()
				w.open()
				require.Equal(t, []string{"1", "2"}, w.settle(y))
				require.Empty(t, w.dead())
				_, hasRow := w.outbox(x)
				require.False(t, hasRow, "the row ends when all readers are up to date")
			})
		})
	}
}

func TestWrongBackupFirst(t *testing.T) {
	for name, wrongFor := range map[string]time.Duration{"briefly": 10 * time.Second, "until a purge": 5 * time.Minute} {
		t.Run(name, func(t *testing.T) {
			inBothModes(t, Config{Keep: time.Minute, KeepDead: century, KeepHistory: century}, func(t *testing.T, w *restorable) {
				w.send("a", "b", "1")
				require.NoError(t, w.queue.addDeadLetter(t.Context(), w.stream(), deadLetter{why: "old", id: "old"}))
				time.Sleep(10 * time.Second)
				monday := w.backUp()
				require.NoError(t, w.as("shop", "1", "b", entry{Text: "processed order"}))
				w.leavePending("a", "b", "2")
				w.send("a", "b", "3")
				w.send("unconfirmed", "c", "1")
				time.Sleep(10 * time.Millisecond)
				tuesday := w.backUp()
				require.NoError(t, w.as("shop", "2", "d", entry{Text: "later order"}))
				monday()
				time.Sleep(wrongFor)
				for range 2 {
					tuesday()
					require.Equal(t, []string{"1", "processed order", "2", "3"}, w.settle("b"))
					require.Equal(t, []string{"1"}, w.saved()["c"])
					require.Equal(t, []string{"old", reasonSentLater}, w.reasons())
					w.faults.Store("b: 2", handlerFails)
				}
			})
		})
	}
}

func TestWrongBackupKeepsDeadLetters(t *testing.T) {
	for _, partitions := range []int{1, 2} {
		inBothModes(t, Config{Tries: 9}, func(t *testing.T, w *restorable) {
			time.Sleep(10 * time.Second)
			monday := w.backUp()
			w.raise(partitions)
			w.leavePending("a", "b", "1")
			time.Sleep(2 * time.Minute)
			tuesday, failed := w.backUp(), w.reasons()
			require.Len(t, failed, 1)
			monday()
			time.Sleep(10 * time.Second)
			require.Equal(t, []string{reasonRolledBack}, w.reasons())
			tuesday()
			time.Sleep(10 * time.Second)
			require.Equal(t, failed, w.reasons())
			w.faults.Clear()
			w.retryAll()
			require.Equal(t, []string{"1"}, w.saved()["b"])
		})
	}
}

// The sender repeats a number on the wrong backup, and sends again on the right one before the repair.
func TestWrongBackupReusesNumbers(t *testing.T) {
	inBothModes(t, Config{}, func(t *testing.T, w *restorable) {
		time.Sleep(10 * time.Second)
		monday := w.backUp()
		w.send("a", "b", "1")
		time.Sleep(10 * time.Second)
		tuesday := w.backUp()
		monday()
		w.leavePending("a", "b", "rolled back")
		w.beforeQueue = func() { w.send("a", "b", "2") }
		tuesday()
		require.Equal(t, []string{"1", "2"}, w.settle("b"))
	})
}

func TestMessageFailsOnlyOnTheWrongBackup(t *testing.T) {
	inBothModes(t, Config{Tries: 9}, func(t *testing.T, w *restorable) {
		w.leavePending("a", "b", "1")
		monday := w.backUp()
		w.send("a", "c", "1")
		w.settle("b")
		tuesday := w.backUp()
		w.faults.Store("b", handlerFails)
		monday()
		time.Sleep(2 * time.Minute)
		require.Len(t, w.dead(), 2)
		for range 2 {
			tuesday()
			require.Equal(t, []string{"1"}, w.settle("b"))
			for _, d := range w.dead() {
				require.True(t, d.RolledBack, d.Reason)
			}
		}
	})
}

// The backups have the same offset, so the restore of the first one is not detected.
func TestNoMessageBetweenTheBackups(t *testing.T) {
	inBothModes(t, Config{Tries: 9}, func(t *testing.T, w *restorable) {
		w.leavePending("a", "b", "1")
		monday := w.backUp()
		w.settle("b")
		tuesday := w.backUp()
		w.faults.Store("b", handlerFails)
		monday()
		time.Sleep(2 * time.Minute)
		wednesday, failed := w.backUp(), w.reasons()
		require.Len(t, failed, 1)
		tuesday()
		require.Equal(t, []string{"1"}, w.settle("b"))
		for _, d := range w.dead() {
			require.True(t, d.RolledBack, d.Reason)
		}
		wednesday()
		require.Empty(t, w.settle("b"))
		require.Equal(t, failed, w.reasons())
	})
}

// The operator returns to the game that has continued from the older backup, and so lacks the order.
func TestRestoreOfAnAbandonedBranch(t *testing.T) {
	inBothModes(t, Config{}, func(t *testing.T, w *restorable) {
		time.Sleep(10 * time.Second)
		monday := w.backUp()
		require.NoError(t, w.as("shop", "1", "b", entry{Text: "order"}))
		time.Sleep(10 * time.Second)
		tuesday := w.backUp()
		monday()
		time.Sleep(10 * time.Second)
		wednesday := w.backUp()
		for range 2 {
			tuesday()
			require.Equal(t, []string{"order"}, w.settle("b"))
			require.Empty(t, w.dead())
			wednesday()
			require.Empty(t, w.settle("b"))
			require.Equal(t, []string{reasonSentLater}, w.reasons())
		}
		for range 2 {
			wednesday()
			w.retryAll()
			require.Equal(t, []string{"order"}, w.saved()["b"])
		}
	})
}

// Config.Servers keep running during a restore, and so remember the IDs of deleted dead letters.
func TestRepairRepeatsADeletedDeadLetter(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		w := newWorld(t, Config{}).start()
		for range 3 {
			require.NoError(t, w.stream().addDeadLetter(t.Context(), deadLetter{why: reasonSentLater, id: "1-1", repair: 1}))
			dead := w.dead()
			require.Len(t, dead, 1)
			require.NoError(t, w.queue.ThrowAway(t.Context(), dead[0].Number))
		}
	})
}

func TestNewerBackupFirst(t *testing.T) {
	inBothModes(t, Config{Keep: time.Minute, KeepHistory: century}, func(t *testing.T, w *restorable) {
		w.leavePending("a", "b", "1")
		monday := w.backUp()
		w.send("a", "b", "rolled back")
		require.NoError(t, w.as("shop", "1", "b", entry{Text: "order"}))
		w.settle("b")
		w.backUp()()
		time.Sleep(5 * time.Minute)
		monday()
		require.Equal(t, []string{"1"}, w.settle("b"))
		require.ElementsMatch(t, []string{reasonRolledBack, reasonSentLater}, w.reasons())
	})
}

// No message follows the backup, so only the purge moves the witness.
func TestRestoreOfQuietQueue(t *testing.T) {
	inBothModes(t, Config{Keep: time.Minute, KeepHistory: century}, func(t *testing.T, w *restorable) {
		w.leavePending("a", "b", "1")
		restore := w.backUp()
		w.settle("b")
		time.Sleep(5 * time.Minute)
		restore()
		require.Equal(t, []string{"1"}, w.settle("b"))
	})
}

// The retry of a dead letter must not add to its message, if the restore rolls that back or makes it pending again.
func TestRestoreWithLaterDeadLetters(t *testing.T) {
	inBothModes(t, Config{Tries: 9}, func(t *testing.T, w *restorable) {
		w.leavePending("a", "b", "pending")
		restore := w.backUp()
		time.Sleep(2 * time.Minute)
		require.NoError(t, w.queue.SendAgain(t.Context(), w.dead()[0].Number))
		w.crash()
		w.faults.Clear()
		restore()
		require.Equal(t, []string{"pending"}, w.settle("b"))

		w.leavePending("a", "c", "rolled back")
		time.Sleep(2 * time.Minute)
		require.Len(t, w.dead(), 1)
		restore()
		w.settle("c")
		for _, d := range w.dead() {
			require.True(t, d.RolledBack, d.Reason)
		}
	})
}

// The dead letter of a failed retry stands for a message that the restore makes pending again, or rolls back.
func TestRestoreAfterAFailedRetry(t *testing.T) {
	inBothModes(t, Config{Tries: 9}, func(t *testing.T, w *restorable) {
		w.leavePending("a", "b", "pending")
		restore := w.backUp()
		w.leavePending("a", "c", "rolled back")
		time.Sleep(2 * time.Minute)
		w.retryAll()
		time.Sleep(2 * time.Minute)
		require.Len(t, w.dead(), 2)
		w.faults.Clear()
		restore()
		require.Equal(t, []string{"pending"}, w.settle("b"))
		for _, d := range w.dead() {
			require.True(t, d.RolledBack, d.Reason)
		}
	})
}

func TestOtherDatabaseSetsTheFilesAside(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inVirtualTime(t, func(t *testing.T) {
		w := newRestorable(t, Config{}, false)
		w.leavePending("a", "b", "of the other game")
		other := w.backUp()
		w.stop()
		require.NoError(t, os.Remove(w.file))
		w.open()
		w.leavePending("a", "b", "1")
		own := w.backUp()
		require.NoError(t, w.as("shop", "1", "b", entry{Text: "order"}))
		time.Sleep(10 * time.Second)
		other()
		require.Equal(t, []string{"of the other game"}, w.settle("b"))
		require.Empty(t, w.dead())
		own()
		require.Equal(t, []string{"1"}, w.settle("b"))
		require.Equal(t, []string{reasonSentLater}, w.reasons())
	})
}

func TestDeadLettersOutliveTheHistory(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inVirtualTime(t, func(t *testing.T) {
		w := newRestorable(t, Config{Keep: time.Minute, KeepHistory: 5 * time.Minute, KeepDead: century, Tries: 9}, false)
		w.leavePending("a", "b", "1")
		restore := w.backUp()
		w.faults.Clear()
		w.faults.Store("c", handlerFails)
		require.NoError(t, w.as("shop", "1", "c", entry{Text: "order"}))
		time.Sleep(20 * time.Minute)
		restore()
		require.Equal(t, []string{"1"}, w.settle("b"))
		require.Contains(t, w.problem(faultRestore).Cause, "the history does not reach back")
		require.NoError(t, w.queue.SendAgain(t.Context(), w.dead()[0].Number))
		require.Equal(t, []string{"order"}, w.settle("c"))
	})
}

// Without the copy in the database, the messages are lost with the files.
func TestRestoreWithoutFilesListsTheActors(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	for _, partitions := range []int{1, 2} {
		inVirtualTime(t, func(t *testing.T) {
			w := newRestorable(t, Config{Tries: 10}, true)
			w.raise(partitions).send("earlier", "b", "1")
			w.leavePending("a", "dead", "1")
			time.Sleep(2 * time.Minute)
			w.send("a", keyIn(3, "x"), "1")
			w.leavePending("a", keyIn(2, "failing"), "1")
			w.stopReader(partitionOf(troupe.Name(w.kind, "b"), partitions))
			w.leavePending("unread", "b", "2")
			restore := w.backUp()
			w.stop()
			w.cfg.DataDir = t.TempDir()
			restore()
			w.send("unread", "b", "3")
			require.Equal(t, []string{"1", "3"}, w.settle("b"))
			list := strings.Join(w.reasons(), "\n")
			require.Contains(t, list, lostReceivers+"ledger/"+keyIn(2, "failing"))
			require.Regexp(t, lostSenders+".*ledger/unread", list)
			require.Contains(t, list, lostDead+"ledger/dead")
			require.NotContains(t, list, "earlier")
		})
	}
}

func TestLostFilesOfIdleQueue(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inVirtualTime(t, func(t *testing.T) {
		w := newRestorable(t, Config{}, true)
		loseFiles := func() []string {
			time.Sleep(10 * time.Second)
			w.stop()
			w.cfg.DataDir = t.TempDir()
			w.open()
			time.Sleep(10 * time.Second)
			return w.reasons()
		}
		w.send("a", "b", "1")
		require.Empty(t, loseFiles())
		require.NoError(t, w.as("shop", "1", "b", entry{}))
		require.Contains(t, strings.Join(loseFiles(), "\n"), lostOfPrograms, "a program can send after the reader has stopped")
	})
}

// A raise on the wrong backup replaces the partitions of the right one.
func TestRaiseOnTheWrongBackupListsTheSenders(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inVirtualTime(t, func(t *testing.T) {
		w := newRestorable(t, Config{}, true)
		time.Sleep(10 * time.Second)
		monday := w.backUp()
		w.raise(2)
		w.leavePending("a", "b", "1")
		tuesday := w.backUp()
		monday()
		time.Sleep(10 * time.Second)
		w.raise(2)
		tuesday()
		require.Empty(t, w.settle("b"))
		require.Contains(t, w.reasons(), lostSenders+"ledger/a")
	})
}

func TestJoinNames(t *testing.T) {
	long := strings.Repeat("x", maxReason-len("p: a, "))
	require.Empty(t, joinNames("p: ", nil))
	require.Equal(t, []string{"p: a, " + long, "p: b, c"}, joinNames("p: ", []string{"a", long, "b", "c"}))
}

// countedStore counts the commits of the queue's copy, and the queries for senders and readers.
type countedStore struct {
	*bolt.Store
	commits, senderReads, readerReads atomic.Int64
}

func (s *countedStore) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	if groups[0][0].Table.Name == backupTable {
		s.commits.Add(1)
	}
	return s.Store.Save(ctx, groups)
}

func (s *countedStore) Find(ctx context.Context, table *orm.Table, q orm.Query) ([]orm.Row, error) {
	switch {
	case table.Name == kindName:
		s.readerReads.Add(1)
	case table.Name == "ledger" && q.After != nil && strings.Contains(q.After.Key, "fro"): // the query for the key of a sender
		s.senderReads.Add(1)
	}
	return s.Store.Find(ctx, table, q)
}

func newCountedStore(t *testing.T) *countedStore {
	store, err := bolt.Open(filepath.Join(t.TempDir(), "world.db"), bolt.Options{})
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, store.Close()) })
	return &countedStore{Store: store}
}

// Close leaves the store open for the next start.
func (*countedStore) Close() error { return nil }

func TestCommitsOfTheEmbeddedStore(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inVirtualTime(t, func(t *testing.T) {
		store := newCountedStore(t)
		w := newWorld(t, Config{})
		w.store = store
		w.start().stream()
		time.Sleep(time.Minute)
		count := func(run func()) int64 {
			before := store.commits.Load()
			run()
			return store.commits.Load() - before
		}
		require.Zero(t, count(func() { time.Sleep(time.Minute) }), "at rest")
		w.stopReader(mainStream) // it would commit the first messages of a batch while the others are appended
		batch := &outboxOfOld{w: w}
		for _, size := range []int{1, 200} {
			for range size {
				batch.add("b", "")
			}
			require.EqualValues(t, 1, count(batch.carryAll), "a batch of %d", size)
		}
		w.stop()
		w.start().stream()
		require.LessOrEqual(t, count(func() { time.Sleep(time.Minute) }), int64(1), "the removal of the rows")
	})
}

// 48 queues share the servers and the database of one reader, as the nodes of a cluster do.
func TestReadsOfAStart(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inVirtualTime(t, func(t *testing.T) {
		const nodes, senders, each = 48, 100, 3
		store := newCountedStore(t)
		w := newWorld(t, Config{})
		w.store = withoutCopy{store}
		w.start().stream()
		time.Sleep(5 * time.Second)
		w.stopReader(mainStream)
		for i := range senders * each {
			w.send(fmt.Sprint("from", i%senders), "b", "")
		}
		time.Sleep(10 * time.Second)
		w.crash()
		store.senderReads.Store(0)
		s := w.start().stream()
		require.True(t, assertSoon(w.queue.checked[mainStream].Load))
		time.Sleep(time.Minute)
		store.readerReads.Store(0)
		for range nodes {
			require.NoError(t, (&Queue{node: w.node}).compare(t.Context(), s))
		}
		require.EqualValues(t, 2*nodes, store.readerReads.Load())
		require.EqualValues(t, senders, store.senderReads.Load())
		require.Len(t, w.saved()["b"], senders*each)
		require.Empty(t, w.dead())
	})
}
