// SPDX-License-Identifier: MIT

package server_test

import (
	"context"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/dbcopy"
	"github.com/troupe-go/troupe/internal/storetest"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/bolt"
	"github.com/troupe-go/troupe/server"
)

// playOnce starts a server, adds to its counter, and stops it. It returns the error of the start.
func playOnce(t *testing.T, cfg server.Config, n int64) (total int64, err error) {
	t.Helper()
	s, err := server.New(t.Context(), cfg)
	if err == nil {
		err = s.Start(t.Context())
	}
	if err != nil {
		return 0, err
	}
	if n != 0 {
		total = add(t, s.Node(), n)
	}
	return total, s.Stop(context.Background())
}

// gameIn returns the game as its program has it in the working directory dir. file is the value of -db, or empty.
func gameIn(dir, file string) server.Config {
	cfg := game(filepath.Join(dir, "data"))
	if file != "" {
		cfg.Database = filepath.Join(dir, file)
	}
	return cfg
}

func requirePlays(t *testing.T, cfg server.Config, n, want int64) {
	t.Helper()
	total, err := playOnce(t, cfg, n)
	require.NoError(t, err)
	require.Equal(t, want, total)
}

func TestCopyAndCancel(t *testing.T) {
	dir := t.TempDir()
	requirePlays(t, gameIn(dir, ""), 5, 5)
	requireTyped(t, dir, "cancel-copy -yes", 1, "is not the source of a copy")
	requireTyped(t, dir, "-name n1 -peers n1=127.0.0.1:1 copy-database data/game.db new.db", 0, "counter: verified 1 row\n")
	requirePlays(t, gameIn(dir, "new.db"), 1, 6)

	for _, offline := range []bool{false, true} {
		cfg := gameIn(dir, "")
		cfg.Offline = offline
		_, err := playOnce(t, cfg, 1)
		require.ErrorContains(t, err, "the game has moved to the database new.db")
	}
	store, err := bolt.Open(filepath.Join(dir, "data", "game.db"), bolt.Options{})
	require.NoError(t, err)
	_, err = orm.Open(t.Context(), store, orm.Config{})
	require.ErrorContains(t, err, "the game has moved", "a program without package server")
	require.NoError(t, store.Close())
	requireTyped(t, dir, "dev-copy -yes -db data/game.db", 1, "the game has moved")
	requireTyped(t, dir, "copy-database data/game.db third.db", 1, "has already moved from data/game.db to new.db")
	require.NoFileExists(t, filepath.Join(dir, "third.db"))
	requireTyped(t, dir, "check-documents", 0, "Checked 1 document")

	requireTyped(t, dir, "cancel-copy", 1, "not confirmed")
	requireTyped(t, dir, "cancel-copy -dry-run", 0, "All progress since the copy is only in new.db")
	requireTyped(t, dir, "cancel-copy -yes", 0, "Keep new.db for as long as")
	requirePlays(t, gameIn(dir, ""), 2, 7)
}

func TestCopyNamesTheTargetOfAnInterruptedCopy(t *testing.T) {
	dir := t.TempDir()
	requirePlays(t, gameIn(dir, ""), 5, 5)
	open := func(name string) *dbcopy.Database {
		store, err := bolt.Open(filepath.Join(dir, name), bolt.Options{})
		require.NoError(t, err)
		db, err := dbcopy.Open(t.Context(), store, name)
		require.NoError(t, err)
		return db
	}
	ctx, interrupt := context.WithCancel(t.Context())
	job := dbcopy.Job{Source: open("data/game.db"), Target: open("first.db"), Progress: func(dbcopy.Progress) { interrupt() }}
	_, err := job.Run(ctx)
	require.ErrorIs(t, err, context.Canceled)
	require.NoError(t, job.Source.Close(t.Context()))
	require.NoError(t, job.Target.Close(t.Context()))

	requireTyped(t, dir, "copy-database first.db second.db", 1, "an incomplete copy of data/game.db")
	require.NoFileExists(t, filepath.Join(dir, "second.db"))
	requireTyped(t, dir, "copy-database data/game.db second.db", 0, "This ends the interrupted copy to first.db")
	requirePlays(t, gameIn(dir, "second.db"), 1, 6)
}

func TestCopyRefusals(t *testing.T) {
	dir := t.TempDir()
	requirePlays(t, gameIn(dir, "used.db"), 1, 1)
	running := start(t, gameIn(dir, ""))
	add(t, running.Node(), 5)
	requireTyped(t, dir, "copy-database data/game.db new.db", 1, "a running server has the database data/game.db open")
	requireTyped(t, dir, "copy-database used.db data/game.db", 1, "target: ")
	require.NoError(t, running.Stop(t.Context()))

	for _, c := range []struct {
		args   string
		status int
		want   string
	}{
		{"data/game.db", 2, "copy-database FROM TO"},
		{"data/game.db data/game.db", 2, "the same database"},
		{"data/game.db data/../data/game.db", 2, "the same database"},
		{"typo.db new.db", 1, "typo.db is missing or empty"},
		{"data/game.db used.db", 1, "the target used.db has been used: its table counter has rows"},
		{"data/game.db redis://ann:secret@host/0", 2, `unknown scheme "redis"`},
	} {
		requireTyped(t, dir, "copy-database "+c.args, c.status, c.want)
	}
	require.NoFileExists(t, filepath.Join(dir, "typo.db"))
	require.NoFileExists(t, filepath.Join(dir, "new.db"))
	requirePlays(t, gameIn(dir, ""), 1, 6)
	requirePlays(t, gameIn(dir, "used.db"), 1, 2)
}

func TestEmptyDatabaseBesideAUsedFile(t *testing.T) {
	dir := t.TempDir()
	requirePlays(t, gameIn(dir, ""), 0, 0)
	requirePlays(t, gameIn(dir, "before.db"), 1, 1) // the embedded store has no player yet
	requirePlays(t, gameIn(dir, ""), 5, 5)
	requirePlays(t, gameIn(dir, "before.db"), 1, 2)
	requirePlays(t, gameIn(dir, "data/game.db"), 1, 6)

	const refusal = `copy-database data/game.db URL"; to start without that data, add -start-empty`
	requireTyped(t, dir, "-http off -admin off -db shared://host/game", 1, refusal)
	requireTyped(t, dir, "-http off -admin off -db shared://host/game -name n1 -peers n1=127.0.0.1:1", 1, refusal)
	for range 2 { // the first start has created the file
		requireTyped(t, dir, "-http off -admin off -db new.db", 1, `copy-database data/game.db new.db"`)
	}
	custom := gameIn(dir, "")
	custom.Offline, custom.Store = true, storetest.New() // it counts as a database server
	_, err := playOnce(t, custom, 1)
	require.ErrorContains(t, err, "copy-database")

	overridden := gameIn(dir, "new.db")
	overridden.StartEmpty = true
	requirePlays(t, overridden, 1, 1)
	requirePlays(t, gameIn(dir, "new.db"), 1, 2)

	require.NoError(t, os.Truncate(filepath.Join(dir, "data", "game.db"), int64(3*os.Getpagesize())))
	_, err = playOnce(t, gameIn(dir, "other.db"), 1)
	require.ErrorContains(t, err, "the embedded store beside it is unreadable")
	requirePlays(t, gameIn(dir, "new.db"), 1, 3)
}
