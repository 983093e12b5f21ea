// SPDX-License-Identifier: MIT

package mq

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm/bolt"
)

// TestOldBackup: the database is restored from a backup that is much older than Keep (M10).
func TestOldBackup(t *testing.T) {
	run := func(t *testing.T, cfg Config) *world {
		cfg.Keep = time.Minute
		w, file := newWorld(t, cfg), filepath.Join(t.TempDir(), "world.db")
		open := func() *bolt.Store {
			store, err := bolt.Open(file, bolt.Options{})
			require.NoError(t, err)
			w.store = store
			w.start()
			return store
		}
		store := open()
		w.faults.Store("parked", cannotActivate)
		w.faults.Store("late", handlerFails)
		w.send("a", "parked", "1")
		time.Sleep(2 * time.Minute)
		w.send("a", "late", "2")
		require.NoError(t, w.as("shop", "before", "late", entry{Text: "3"}))
		time.Sleep(5 * time.Second)
		w.send("unconfirmed", "done", "4") // its outbox still has the message when the backup is made
		time.Sleep(10 * time.Millisecond)
		backup, err := os.Create(file + ".backup")
		require.NoError(t, err)
		require.NoError(t, errors.Join(store.Backup(backup), backup.Close()))

		w.faults.Clear()
		require.NoError(t, w.as("shop", "after", "buyer", entry{Text: "5"}))
		w.send("a", "done", "rolled back")
		time.Sleep(20 * time.Minute)
		require.Zero(t, w.stream().count(t, "game.*.*.to.>"))
		w.stop()
		require.NoError(t, os.Rename(file+".backup", file))
		open()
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
			require.Contains(t, dead, "ledger/@a to ledger/done")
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
