// SPDX-License-Identifier: MIT

package server

import (
	"context"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
)

// stop ends a server as Ctrl-C does.
func stop(t *testing.T, s *Server) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	require.NoError(t, s.Stop(ctx))
	require.NoError(t, s.Close())
}

// TestSavedWorldOpensAgain: the characters of a database file are there when the
// same nodes start again. Another number of nodes is refused.
func TestSavedWorldOpensAgain(t *testing.T) {
	testlevel.Long(t, "starts two clusters")
	dir := t.TempDir()
	for _, cfg := range []Config{
		{Database: filepath.Join(dir, "beside.db")},
		{Database: filepath.Join(dir, "apart.db"), DataDir: filepath.Join(dir, "apart")},
	} {
		cfg.Nodes, cfg.HTTP = 3, "127.0.0.1:0"
		for range 2 {
			s, err := Start(t.Context(), cfg)
			require.NoError(t, err)
			_, _, err = s.Login(t.Context(), "Ann", "secret")
			require.NoError(t, err)
			stop(t, s)
		}
		cfg.Nodes = 1
		_, err := Start(t.Context(), cfg)
		require.ErrorIs(t, err, ErrNodes)
	}
}

// TestDatabaseServerNeedsDataDir: its documents would belong to a cluster that nobody
// remembers.
func TestDatabaseServerNeedsDataDir(t *testing.T) {
	for _, cfg := range []Config{{Nodes: 3}, {Node: 1, Listen: "127.0.0.1:0"}} {
		cfg.Database = "postgres://nobody@127.0.0.1:1/none"
		_, err := Start(t.Context(), cfg)
		require.ErrorIs(t, err, ErrDataDir)
	}
}

// TestFailedStartLeavesNothing: no files stay behind when the page's port is taken.
func TestFailedStartLeavesNothing(t *testing.T) {
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer taken.Close()
	temp := t.TempDir()
	t.Setenv("TMPDIR", temp)
	_, err = Start(t.Context(), Config{HTTP: taken.Addr().String()})
	require.Error(t, err)
	left, err := os.ReadDir(temp)
	require.NoError(t, err)
	require.Empty(t, left)
}

// TestKillLeavesAMajority: of the three voters two stay, however many other nodes
// are up.
func TestKillLeavesAMajority(t *testing.T) {
	s := &Server{instances: []*Instance{nil, {Name: "node-2"}, {Name: "node-3"}, {Name: "node-4"}, {Name: "node-5"}}}
	require.ErrorIs(t, s.Kill("node-2", 0), ErrKill)
}

// TestRollBringsBackEveryNode: also one that did not stop in order.
func TestRollBringsBackEveryNode(t *testing.T) {
	s, err := Start(t.Context(), Config{HTTP: "127.0.0.1:0"})
	require.NoError(t, err)
	defer stop(t, s)
	require.NoError(t, s.Instances()[0].server.DB().Close(t.Context()))
	require.ErrorIs(t, s.Roll(), orm.ErrClosed)
	require.Len(t, s.Instances(), 1)
}
