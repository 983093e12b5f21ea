// SPDX-License-Identifier: MIT

package mq_test

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/bolt"
	"github.com/troupe-go/troupe/server"
)

// backUp copies the embedded store of a running server. restore stops the server, and makes the copy the world's store.
func (w *world) backUp() (restore func()) {
	var backup bytes.Buffer
	require.NoError(w.t, w.store.(*bolt.Store).Backup(&backup))
	return func() {
		w.stop()
		file := filepath.Join(w.t.TempDir(), "db")
		require.NoError(w.t, os.WriteFile(file, backup.Bytes(), 0o600))
		w.useEmbeddedStore(file)
	}
}

func TestEventsAfterARestoreAreAllHandled(t *testing.T) {
	inWorld(t, mq.Config{}, func(t *testing.T, w *world) {
		var c calls
		w.useEmbeddedStore(filepath.Join(t.TempDir(), "db"))
		w.setup = func(_ int, s *server.Server) { c.work(s, "books", "sale", nil) }
		w.start().publish("sale", entry{Text: "pending"})
		restore := w.backUp()
		w.publishAll("sale", numbered("undone", 10))
		require.Len(t, c.takeAfter(time.Minute), 11)

		restore()
		w.start().publishAll("sale", numbered("new", 20)) // they get the numbers of the undone events
		handled := c.takeAfter(10 * time.Second)
		delete(handled, "books pending") // the backup may have it
		require.Equal(t, once(numbered("books new", 20)), handled)
	})
}

func TestUnreadableDocumentAfterARestoreAffectsOnlyItsActor(t *testing.T) {
	inWorld(t, mq.Config{}, func(t *testing.T, w *world) {
		w.useEmbeddedStore(filepath.Join(t.TempDir(), "db"))
		w.start().send("a", "old", "retired")
		w.faults.Store("carried old", failing)
		w.faults.Store("activate b", failing)
		w.send("old", "b", "1")
		time.Sleep(time.Second)
		restore := w.backUp()
		w.faults.Clear()
		w.send("old", "b", "undone")
		w.wantAfter(10*time.Second, "b", "1", "undone")

		restore()
		w.configure = func(_ int, cfg *server.Config) {
			cfg.Documents = []*orm.Type{orm.Document[ledgerData]("ledger", orm.Version(2), orm.UpgradeFrom(1, func(old ledgerData) (ledgerData, error) {
				if slices.Contains(old.Got, "retired") {
					return old, errors.New("unknown title")
				}
				return old, nil
			}))}
		}
		w.start().send("c", "old", "waits")
		w.send("c", "b", "2")
		w.wantAfter(moment, "b", "1", "2")
		w.wantAfter(time.Minute, "b", "1", "2")
		require.Contains(t, w.queue().Status(t.Context()).Troubles[0].Reason, "unknown title")
	})
}
