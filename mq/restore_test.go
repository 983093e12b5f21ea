// SPDX-License-Identifier: MIT

// Restores of the database, as an operator makes them: on a new machine, just after a crash, and with the wrong backup first.

package mq

import (
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/testlevel"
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
				stopped := w.queue.readers[3] // the sender belongs to the other reader
				stopped.stop()
				<-stopped.ended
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
