// SPDX-License-Identifier: MIT

package compat

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	poker "github.com/troupe-go/troupe/chaos/compat/3ea76194"
	arena "github.com/troupe-go/troupe/chaos/compat/af935beb"
	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/server"
)

// movedFile is the source of the copy, in the node's directory.
const movedFile = "mygame.db"

// TestStored3ea76194Moved opens worlds that copy-database has moved from an embedded file to each database.
func TestStored3ea76194Moved(t *testing.T) {
	program := filepath.Join(t.TempDir(), "poker.exe") // Windows requires the extension
	require.NoError(t, proctest.Build(t.Context(), program, "./3ea76194/cmd/poker"))
	if *write != "" {
		storeMoved(t, *write, program)
	}
	eachPokerSite(t, "3ea76194/testdata/moved/v*", func(t *testing.T, target site) {
		cfg := poker.Assembly()
		cfg.DataDir, cfg.AdminHTTP = target.dir, "off"
		refused, err := server.New(t.Context(), cfg)
		if err == nil {
			err = refused.Start(t.Context())
		}
		require.ErrorContains(t, err, "the game has moved to the database")

		target.continuePoker(t, arena.Standalone)

		run(t, target.dir, program, "cancel-copy", "-yes", "-data", ".")
		embeddedSite(target.dir).continuePoker(t, arena.Standalone)
	})
}

func embeddedSite(dir string) site {
	return site{database: databases[0], dir: dir, address: filepath.Join(dir, movedFile)}
}

// storeMoved runs only with -write. The source stores the name of its target, so the command gets relative paths.
func storeMoved(t *testing.T, dir, program string) {
	createFolder(t, dir)
	for _, d := range databases {
		source, address := embeddedSite(t.TempDir()), d.create(t, pokerTables())
		source.writePoker(t, arena.Standalone)
		target := map[string]string{"bolt": "new.db", "postgres": address, "mariadb": "mysql://" + address}[d.name]
		run(t, source.dir, program, "copy-database", movedFile, target)
		if !d.isShared() {
			require.NoError(t, os.Rename(filepath.Join(source.dir, target), address))
		}
		pack(t, source.dir, filepath.Join(dir, d.name+".node.tar.gz"))
		d.save(t, address, dir, pokerTables())
	}
}
