// SPDX-License-Identifier: MIT

// The databases of the model of restores. testdata/postgres_test.go adds PostgreSQL.

package mq

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/bolt"
)

// modelDatabase is a database that outlives its stores. It is created in real time, and used in virtual time.
type modelDatabase interface {
	// open returns the store of one process.
	open(t *testing.T) orm.Store
	// backUp copies the database. running is the open store, or nil if there is none.
	backUp(t *testing.T, running orm.Store) []byte
	// restore replaces the database while no store is open. A nil backup leaves it empty.
	restore(t *testing.T, backup []byte)
}

// embeddedDatabase is the path of an embedded store.
type embeddedDatabase string

func newEmbeddedDatabase(t *testing.T) modelDatabase {
	return embeddedDatabase(filepath.Join(t.TempDir(), "game.db"))
}

func (d embeddedDatabase) open(t *testing.T) orm.Store {
	store, err := bolt.Open(string(d), bolt.Options{})
	require.NoError(t, err)
	return store
}

func (d embeddedDatabase) backUp(t *testing.T, running orm.Store) []byte {
	if running == nil {
		backup, err := os.ReadFile(string(d))
		require.NoError(t, err)
		return backup
	}
	var backup bytes.Buffer
	require.NoError(t, running.(*bolt.Store).Backup(&backup))
	return backup.Bytes()
}

func (d embeddedDatabase) restore(t *testing.T, backup []byte) {
	require.NoError(t, os.WriteFile(string(d), backup, 0o600))
}
