// SPDX-License-Identifier: MIT

package mq

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/storetest"
	"github.com/troupe-go/troupe/orm"
)

// moveTo ends the node, and continues with another store of the same rows.
func (c *container) moveTo(end func(), store orm.Store, dataDir string) (note string) {
	end()
	cfg := c.cfg
	cfg.DataDir = dataDir
	documents := orm.Config{Types: append(Documents(), orm.Document[boxData]("box"))}
	note, err := mover{cfg}.MoveQueue(c.t.Context(), c.store, store, documents)
	require.NoError(c.t, err)
	_, err = mover{cfg}.MoveQueue(c.t.Context(), c.store, store, documents) // as after an interruption
	require.NoError(c.t, err)
	c.store = store
	return note
}

func TestMovedQueueKeepsPendingMessages(t *testing.T) {
	afterEachEnd(t, Config{Tries: 1000}, func(c *container, end func()) {
		embedded := c.shared.Memory
		pause := func(first string) {
			c.waiting.Store(true)
			c.ready()
			for _, text := range []string{first, "wait", "after " + first} {
				c.write(1, 2, text)
			}
			require.True(c.t, assertSoon(func() bool {
				texts := c.texts(2)
				return len(texts) > 0 && texts[len(texts)-1] == first
			}))
			c.awaitStored(1)
		}

		pause("a")
		emptyDisk := c.t.TempDir()
		require.Contains(c.t, c.moveTo(end, embedded, emptyDisk), "keep this -data")
		require.Empty(c.t, embedded.Documents(backupTable))
		c.cfg.DataDir = emptyDisk
		c.waiting.Store(false)
		c.start()
		c.want(2, "a", "wait", "after a")

		pause("b")
		require.Contains(c.t, c.moveTo(end, c.shared, c.cfg.DataDir), "has the pending messages")
		c.waiting.Store(false)
		c.deploy(func() {})
		c.write(1, 2, "last")
		c.want(2, "a", "wait", "after a", "b", "wait", "after b", "last")
		require.Empty(c.t, c.deadLetters())
	})
}

func TestMoveWithoutTheQueuesFilesWarns(t *testing.T) {
	t.Parallel()
	c := newContainer(t, Config{})
	c.deploy(func() {
		c.stop()
		c.store = c.shared.Memory // a version without the backup
	})
	c.write(1, 2, "a")
	c.want(2, "a")
	c.stop()
	require.Contains(t, c.moveTo(func() {}, c.shared, t.TempDir()), "the queue's files are not in")
	c.start()
}

// The copy would have messages that the restore has rolled back.
func TestMoveOfUnrepairedFilesIsRefused(t *testing.T) {
	t.Parallel()
	p := newPlace(t, Config{})
	p.write(1, 2, "rolled back")
	p.want(2, "rolled back")
	p.stop()
	restored := storetest.New()
	documents := orm.Config{Types: append(Documents(), orm.Document[boxData]("box"))}
	_, err := mover{p.cfg}.MoveQueue(t.Context(), restored.Memory, restored, documents)
	require.ErrorContains(t, err, "the source is older than the queue's files")
}
