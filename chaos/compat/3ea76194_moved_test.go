// SPDX-License-Identifier: MIT

package compat

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	poker "github.com/troupe-go/troupe/chaos/compat/3ea76194"
	arena "github.com/troupe-go/troupe/chaos/compat/af935beb"
	"github.com/troupe-go/troupe/internal/dbcopy"
	"github.com/troupe-go/troupe/server"
)

// movedFile is the source of the copy, in the node's directory.
const movedFile = "mygame.db"

// TestStored3ea76194Moved opens worlds that copy-database has moved from an embedded file to each database.
func TestStored3ea76194Moved(t *testing.T) {
	eachPokerSite(t, "3ea76194/testdata/moved/v*", func(t *testing.T, target site) {
		cfg := poker.Assembly()
		cfg.DataDir, cfg.AdminHTTP = target.dir, "off"
		refused, err := server.New(t.Context(), cfg)
		if err == nil {
			err = refused.Start(t.Context())
		}
		require.ErrorContains(t, err, "the game has moved to the database")

		target.continuePoker(t, arena.Standalone)

		source := site{database: databases[0], dir: target.dir, address: filepath.Join(target.dir, movedFile)}
		source.cancelCopy(t)
		source.continuePoker(t, arena.Standalone)
	})
}

// cancelCopy does the work of the command cancel-copy.
func (s site) cancelCopy(t *testing.T) {
	store, err := s.open(t.Context(), s.address, s.tables)
	require.NoError(t, err)
	source, err := dbcopy.Open(t.Context(), store, movedFile)
	require.NoError(t, err)
	defer func() { require.NoError(t, source.Close(t.Context())) }()
	state, err := source.Copy()
	require.NoError(t, err)
	require.True(t, state.Verified, "the copy is complete")
	require.NoError(t, source.Unlock(t.Context()))
}
