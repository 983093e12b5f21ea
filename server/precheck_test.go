// SPDX-License-Identifier: MIT

package server_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/storetest"
	"github.com/troupe-go/troupe/server"
)

// shortDir returns a directory whose path leaves room for the name of a socket.
func shortDir(t *testing.T) string {
	dir, err := os.MkdirTemp("", "s") //nolint:usetesting // the path of t.TempDir can be too long
	require.NoError(t, err)
	t.Cleanup(func() { os.RemoveAll(dir) })
	return dir
}

func TestSuccessorChecksItsSocketBeforeItWaits(t *testing.T) {
	t.Parallel()
	db, dir := storetest.New(), shortDir(t)
	withSocket := func(path ...string) server.Config {
		cfg := hostedGame(t, db)
		cfg.AdminSocket = filepath.Join(dir, filepath.Join(path...))
		return cfg
	}
	long := strings.Repeat("d", 120)
	require.NoError(t, os.Mkdir(filepath.Join(dir, long), 0o700))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "file"), nil, 0o600))
	old := deploy(t, withSocket("admin.sock"))
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	for _, path := range [][]string{{"missing", "admin.sock"}, {"file"}, {"file", "admin.sock"}, {long, "admin.sock"}} {
		require.ErrorContains(t, server.Run(ctx, withSocket(path...)), "check -admin-socket", path)
	}
	require.Equal(t, "200 1", old.play())
	deploy(t, withSocket("admin.sock")) // the predecessor's socket is no obstacle
}

func TestSocketInNewDataDirectory(t *testing.T) {
	t.Parallel()
	cfg := hostedGame(t, storetest.New())
	cfg.DataDir = filepath.Join(shortDir(t), "data")
	cfg.AdminSocket = filepath.Join(cfg.DataDir, "admin.sock")
	require.Equal(t, "200 1", deploy(t, cfg).play())
	require.FileExists(t, cfg.AdminSocket)
}

func TestSuccessorEndsWhenAGoroutineOfSetupFails(t *testing.T) {
	t.Parallel()
	db, fail, broken := storetest.New(), make(chan error, 1), errors.New("the shop's listener has failed")
	old := deploy(t, hostedGame(t, db))
	cfg := hostedGame(t, db)
	cfg.Parts = append(cfg.Parts, server.Part{Name: "shop", Setup: func(_ context.Context, s *server.Server) error {
		s.Go(func(context.Context) error { return <-fail })
		return nil
	}})
	next := deploy(t, cfg)
	fail <- broken
	select {
	case <-next.started:
		require.ErrorIs(t, next.err, broken)
	case <-time.After(30 * time.Second):
		t.Fatal("the successor still waits for the database")
	}
	require.Equal(t, "200 1", old.play())
}

func TestFailedStartOfASuccessorNamesSetup(t *testing.T) {
	t.Parallel()
	db := storetest.New()
	old := deploy(t, hostedGame(t, db))
	cfg := hostedGame(t, db)
	cfg.Parts = append(cfg.Parts, server.Part{Name: "shop", Start: func(context.Context, *server.Server) error { return errors.New("no key") }})
	next := deploy(t, cfg)
	require.NoError(t, old.terminate())
	<-next.started
	require.Regexp(t, "no key; .*to Part.Setup", next.err)
}
