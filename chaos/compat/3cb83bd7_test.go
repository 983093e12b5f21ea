// SPDX-License-Identifier: MIT

package compat

import (
	"flag"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	room "github.com/troupe-go/troupe/chaos/compat/3cb83bd7"
	"github.com/troupe-go/troupe/server"
)

// crashedFolder, in a standalone world, has the databases as they were shortly before the shutdown. They are
// what a crash with the loss of the disk leaves: a lease that is held, and messages that only the queue's backup has.
const crashedFolder = "crashed"

// TestStored3cb83bd7 opens the clubs of package 3cb83bd7 twice, and continues them. It uses only the public API.
func TestStored3cb83bd7(t *testing.T) {
	t.Parallel() // the subtests mostly wait for timers
	var all sync.WaitGroup
	for _, dir := range storedVersions(t, "3cb83bd7/testdata/v*") {
		for _, d := range databases {
			all.Go(func() {
				t.Run(filepath.Base(dir)+"/"+d.name, func(t *testing.T) {
					s := restoreClubDatabase(t, d, dir)
					unpack(t, filepath.Join(dir, d.name+".node.tar.gz"), s.dir)
					s.importQueue(t, s.dir)
					continueClub(t, s.clubVoter)
				})
			})
		}
	}
	all.Wait()
}

// standaloneDatabases has PostgreSQL as the flag -db opens it, and the other stores with a prefix.
var standaloneDatabases = []database{databases[0], wholePostgres, databases[2]}

// TestStored3cb83bd7Standalone does the same for standalone nodes, after a shutdown and after a crash.
func TestStored3cb83bd7Standalone(t *testing.T) {
	t.Parallel()
	var all sync.WaitGroup
	for _, dir := range storedVersions(t, "3cb83bd7/testdata/standalone/v*") {
		for _, d := range standaloneDatabases {
			name := filepath.Base(dir) + "/" + d.name
			all.Go(func() {
				t.Run(name, func(t *testing.T) {
					s := restoreClubDatabase(t, d, dir)
					unpack(t, filepath.Join(dir, d.name+".node.tar.gz"), s.dir)
					s.expectLease(t)
					if !d.isShared() { // the embedded store of this commit has no copy of the queue
						s.importQueue(t, s.dir)
					}
					continueClub(t, s.clubStandalone)
				})
			})
			if !d.isShared() {
				continue
			}
			all.Go(func() {
				t.Run(name+"/"+crashedFolder, func(t *testing.T) {
					s := restoreClubDatabase(t, d, filepath.Join(dir, crashedFolder))
					s.expectLease(t)
					continueClub(t, s.clubStandalone)
				})
			})
		}
	}
	all.Wait()
}

// isWhole reports whether the database belongs to one world, as wholePostgres does.
func (d database) isWhole() bool { return d.open == nil }

// restoreClubDatabase returns a site with the stored database and an empty directory.
func restoreClubDatabase(t *testing.T, d database, dir string) site {
	if !d.isWhole() {
		s := site{database: d, dir: t.TempDir()}
		s.address, s.tables = d.restore(t, dir)
		return s
	}
	s := newStandaloneSite(t)
	dump, err := os.ReadFile(filepath.Join(dir, s.name+".sql"))
	if err == nil {
		err = s.run(t.Context(), s.address, string(dump))
	}
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func (s site) clubVoter(h *harness, cfg room.Config) server.Config {
	store, err := s.open(h.ctx, s.address, s.tables)
	h.check(err)
	return room.Voter(cfg, s.dir, store)
}

// clubHost is the host of -url. The lease stores it.
const clubHost = "play.example.com"

func (s site) clubStandalone(h *harness, cfg room.Config) server.Config {
	c := room.Standalone(cfg)
	flags := flag.NewFlagSet(c.Name, flag.ContinueOnError)
	c.RegisterFlags(flags)
	h.check(flags.Parse([]string{"-data", s.dir, "-url", "https://" + clubHost}))
	if s.isWhole() {
		h.check(flags.Set("db", s.address))
		return c
	}
	store, err := s.open(h.ctx, s.address, s.tables)
	h.check(err)
	c.Store = store
	return c
}

// expectLease checks that the stored lease keeps a server with another address out of the database.
func (s site) expectLease(t *testing.T) {
	if !s.isShared() {
		return
	}
	h := newHarness(t)
	defer h.finish(nil)
	s.dir = t.TempDir()
	cfg := s.clubStandalone(h, room.Config{Logger: h.logger()})
	cfg.URL = "https://staging.example.com"
	other, err := server.New(h.ctx, cfg)
	if err == nil {
		h.check(other.Stop(h.ctx))
	}
	if err == nil || !strings.Contains(err.Error(), clubHost) {
		t.Fatalf("a server with another address: got %v, want a refusal that names %s", err, clubHost)
	}
}
