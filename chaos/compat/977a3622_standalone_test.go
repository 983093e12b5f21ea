// SPDX-License-Identifier: MIT

package compat

import (
	"flag"
	"os"
	"path/filepath"
	"testing"

	game "github.com/troupe-go/troupe/chaos/compat/977a3622"
	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/server"
)

// wholePostgres is a database that belongs to one world, so its tables have their default names.
var wholePostgres = database{
	name: "postgres", variable: "TROUPE_TEST_POSTGRES",
	run: runOnPostgres,
}

// TestStored977a3622Standalone opens the town of a standalone node twice, and continues it. The world
// consists of a PostgreSQL database and the node's -data directory with the files of the embedded queue.
//
// The test uses only the public API, so it remains valid when a storage format changes.
func TestStored977a3622Standalone(t *testing.T) {
	for _, dir := range storedVersions(t, "977a3622/testdata/standalone/v*") {
		t.Run(filepath.Base(dir), func(t *testing.T) {
			s := restoreStandalone(t, dir)
			s.importQueue(t, s.dir)
			for _, visit := range []func(town){town.resume, town.reopen} {
				runTown(t, s.standalone, visit)
			}
		})
	}
}

// newStandaloneSite returns an empty directory and an empty database.
func newStandaloneSite(t *testing.T) site {
	return site{database: wholePostgres, dir: t.TempDir(), address: proctest.Postgres(t, "")}
}

func restoreStandalone(t *testing.T, dir string) site {
	s := newStandaloneSite(t)
	unpack(t, filepath.Join(dir, s.name+".node.tar.gz"), s.dir)
	dump, err := os.ReadFile(filepath.Join(dir, s.name+".sql"))
	if err != nil {
		t.Fatal(err)
	}
	if err := s.run(t.Context(), s.address, string(dump)); err != nil {
		t.Fatal(err)
	}
	return s
}

// standalone is the townNode of a standalone node. All flags but three have their defaults.
func (s site) standalone(h *harness) server.Config {
	c := game.Standalone(h.logger())
	flags := flag.NewFlagSet(c.Name, flag.ContinueOnError)
	c.RegisterFlags(flags)
	h.check(flags.Parse([]string{"-db", s.address, "-data", s.dir, "-http", "127.0.0.1:0"}))
	return c
}
