// SPDX-License-Identifier: MIT

package mq

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/bolt"
)

// restorable is a started world on the embedded store.
type restorable struct {
	*world
	file string
	bolt *bolt.Store
	// inPlace: the database has no copy of the queue, as in a cluster. A restore is then repaired in the queue's files.
	inPlace bool
	// beforeQueue, if set, runs after each start of the node, before its queue is available.
	beforeQueue func()
}

// withoutCopy hides that a store has backups.
type withoutCopy struct{ orm.Store }

func newRestorable(t *testing.T, cfg Config, inPlace bool) *restorable {
	w := &restorable{world: newWorld(t, cfg), file: filepath.Join(t.TempDir(), "world.db"), inPlace: inPlace}
	w.open()
	return w
}

func (w *restorable) open() {
	var err error
	w.bolt, err = bolt.Open(w.file, bolt.Options{})
	require.NoError(w.t, err)
	if w.store = w.bolt; w.inPlace {
		w.store = withoutCopy{w.bolt}
	}
	w.start()
	if w.beforeQueue != nil {
		w.beforeQueue()
	}
	w.stream()
}

// backUp returns a function that restarts the world with a backup of this moment.
func (w *restorable) backUp() (restore func()) {
	var backup bytes.Buffer
	require.NoError(w.t, w.bolt.Backup(&backup))
	return func() {
		w.stop()
		require.NoError(w.t, os.WriteFile(w.file, backup.Bytes(), 0o600))
		w.open()
	}
}

// worldWithBackups returns a world that is repaired in place, and its method backUp.
func worldWithBackups(t *testing.T, cfg Config) (*world, func() (restore func())) {
	w := newRestorable(t, cfg, true)
	return w.world, w.backUp
}

// inBothModes runs a test with a queue that is rebuilt from the database (M18), and with one that is repaired in place (M10).
func inBothModes(t *testing.T, cfg Config, test func(t *testing.T, w *restorable)) {
	testlevel.Landing(t, "a simulation")
	for name, inPlace := range map[string]bool{"rebuilt": false, "in place": true} {
		t.Run(name, func(t *testing.T) {
			inVirtualTime(t, func(t *testing.T) { test(t, newRestorable(t, cfg, inPlace)) })
		})
	}
}

// retryAll does what the manual tells an operator to do after a restore.
func (w *world) retryAll() {
	time.Sleep(30 * time.Second)
	for _, d := range w.dead() {
		require.NoError(w.t, w.queue.SendAgain(w.t.Context(), d.Number))
	}
	time.Sleep(30 * time.Second)
}

// TestRestoreWithLaterEvent: an event from after the backup does not hide the sender's last message.
func TestRestoreWithLaterEvent(t *testing.T) {
	for _, age := range []time.Duration{10 * time.Second, 3 * time.Minute} {
		inBothModes(t, Config{Keep: time.Minute}, func(t *testing.T, w *restorable) {
			w.send("a", "b", "1")
			time.Sleep(5 * time.Second)
			w.send("a", "b", "2")
			time.Sleep(10 * time.Millisecond)
			restore := w.backUp()
			time.Sleep(age)
			w.emit("tick", "")
			time.Sleep(10 * time.Second)
			restore()
			w.send("a", "b", "3")
			time.Sleep(30 * time.Second)
			require.Equal(t, []string{"1", "2", "3"}, w.saved()["b"], age)
			require.Empty(t, w.dead())
		})
	}
}

// TestRetriesAfterRestores: each order has its effect once if the operator retries all dead letters, also
// orders that the backup has, and after a second restore of the same backup.
func TestRetriesAfterRestores(t *testing.T) {
	inBothModes(t, Config{Keep: time.Minute}, func(t *testing.T, w *restorable) {
		time.Sleep(5 * time.Second)
		require.NoError(t, w.as("shop", "1", "b", entry{Text: "before"}))
		time.Sleep(10 * time.Millisecond)
		restore := w.backUp()
		require.NoError(t, w.as("shop", "2", "b", entry{Text: "after"}))
		for range 2 {
			time.Sleep(3 * time.Minute)
			restore()
			w.retryAll()
			require.Equal(t, []string{"before", "after"}, w.saved()["b"])
		}
	})
}

// TestRestoreWithManyOrders: the repair ends although its dead letters exceed the stream's limit.
func TestRestoreWithManyOrders(t *testing.T) {
	inBothModes(t, Config{Keep: time.Minute, MaxBytes: 1 << 20, KeepDead: century}, func(t *testing.T, w *restorable) {
		const orders = 100
		time.Sleep(5 * time.Second)
		restore := w.backUp()
		for i := range orders {
			require.NoError(t, w.as("shop", fmt.Sprint(i), "b", entry{Padding: make([]byte, 7<<10)}))
		}
		time.Sleep(2 * time.Minute)
		restore()
		w.retryAll()
		require.Len(t, w.saved()["b"], orders)
	})
}

// TestOldBackup: the database is restored from a backup that is much older than Keep (M10).
func TestOldBackup(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	run := func(t *testing.T, cfg Config) *world {
		cfg.Keep = time.Minute
		w, backUp := worldWithBackups(t, cfg)
		w.faults.Store("parked", cannotActivate)
		w.faults.Store("late", handlerFails)
		w.send("a", "parked", "1")
		time.Sleep(2 * time.Minute)
		w.send("a", "late", "2")
		require.NoError(t, w.as("shop", "before", "late", entry{Text: "3"}))
		time.Sleep(5 * time.Second)
		w.send("unconfirmed", "done", "4") // its outbox still has the message when the backup is made
		time.Sleep(10 * time.Millisecond)
		restore := backUp()

		w.faults.Clear()
		require.NoError(t, w.as("shop", "after", "buyer", entry{Text: "5"}))
		w.send("a", "done", "rolled back")
		time.Sleep(20 * time.Minute)
		require.Zero(t, w.stream().count(t, "game.*.*.to.>"))
		restore()
		w.send("a", "late", "6")
		time.Sleep(time.Minute)
		return w
	}
	t.Run("repaired", func(t *testing.T) {
		inVirtualTime(t, func(t *testing.T) {
			w := run(t, Config{})
			saved := w.saved()
			require.Equal(t, []string{"1"}, saved["parked"])
			require.ElementsMatch(t, []string{"2", "3", "6"}, saved["late"])
			require.Equal(t, "6", saved["late"][2])
			require.Equal(t, []string{"4"}, saved["done"])
			dead := make(map[string]DeadLetter)
			for _, d := range w.dead() {
				dead[d.From+" to "+d.Actor] = d
			}
			require.Len(t, dead, 2, "%v", dead)
			require.Contains(t, dead, "ledger/a to ledger/done")
			require.NoError(t, w.queue.SendAgain(t.Context(), dead["shop/@after to ledger/buyer"].Number))
			time.Sleep(time.Second)
			require.Equal(t, []string{"5"}, w.saved()["buyer"])
			require.Empty(t, w.queue.Problems())
		})
	})
	t.Run("beyond the history", func(t *testing.T) {
		inVirtualTime(t, func(t *testing.T) {
			w := run(t, Config{KeepHistory: 5 * time.Minute})
			require.Equal(t, []string{"6"}, w.saved()["late"])
			lost := w.problem(faultRestore).Cause
			require.Regexp(t, `numbers \d+ to \d+, stored from before the backup to 2000-`, lost)
			require.Contains(t, lost, "ledger/parked from number")
			require.Contains(t, w.log.String(), "mq: messages lost by a database restore")
			require.Equal(t, lost, w.dead()[0].Reason)
		})
	})
}
