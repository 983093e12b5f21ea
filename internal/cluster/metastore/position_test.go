// SPDX-License-Identifier: MIT

package metastore

import (
	"context"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
	"github.com/troupe-go/troupe/internal/testlevel"
)

// onDisk starts three voters with data directories, in a bubble. start starts one
// again, with changes to its configuration.
func onDisk(t *testing.T) (c *cluster, dirs map[string]string, start func(name string, change func(*Config)) (*Node, error)) {
	c = &cluster{t: t, net: newMemNet(), nodes: map[string]*Node{}}
	t.Cleanup(c.close)
	dirs = map[string]string{"n1": t.TempDir(), "n2": t.TempDir(), "n3": t.TempDir()}
	b := &Bootstrap{Cluster: testCluster, Servers: []Server{{"n1", "n1"}, {"n2", "n2"}, {"n3", "n3"}}}
	start = func(name string, change func(*Config)) (*Node, error) {
		cfg := Config{ID: name, Voter: true, Bootstrap: b, DataDir: dirs[name], SnapshotEvery: 64, TrailingLogs: 8}
		if change != nil {
			change(&cfg)
		}
		return c.tryOpen(cfg)
	}
	for name := range dirs {
		_, err := start(name, nil)
		require.NoError(t, err)
	}
	c.ready()
	return c, dirs, start
}

func copyDir(t *testing.T, from string) (to string) {
	to = filepath.Join(t.TempDir(), "copy")
	require.NoError(t, os.CopyFS(to, os.DirFS(from)))
	return to
}

// TestStaleDirectory restores the data directory of a voter from a copy: what it
// has acknowledged since is gone, so it must not vote again.
func TestStaleDirectory(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	for name, between := range map[string]func(c *cluster, start func(string, func(*Config)) (*Node, error)){
		// A copy of before the last start: the position is told at the start.
		"of an earlier start": func(c *cluster, start func(string, func(*Config)) (*Node, error)) {
			_, err := start("n3", nil)
			require.NoError(c.t, err)
			c.open1("n3")
			time.Sleep(3 * time.Second)
		},
		// What it told is known to voters that have started since.
		"all others restarted": func(c *cluster, start func(string, func(*Config)) (*Node, error)) {
			_, err := start("n3", nil)
			require.NoError(c.t, err)
			c.open1("n3")
			time.Sleep(time.Minute)
			c.stop("n3")
			for _, name := range []string{"n1", "n2"} {
				c.stop(name)
				_, err := start(name, nil)
				require.NoError(c.t, err)
				c.ready()
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c, dirs, start := onDisk(t)
				for name := range dirs {
					c.open1(name)
				}
				time.Sleep(time.Second)
				c.stop("n3")
				old := copyDir(t, dirs["n3"])
				between(c, start)
				if c.nodes["n3"] != nil {
					c.stop("n3")
				}
				fresh := dirs["n3"]
				dirs["n3"] = old
				_, err := start("n3", nil)
				require.ErrorIs(t, err, ErrStaleLog)
				require.ErrorContains(t, err, `the voter "n3"`)

				_, err = start("n3", func(cfg *Config) { cfg.Bootstrap, cfg.Seeds = nil, nil })
				require.ErrorIs(t, err, ErrStaleLog, "the others are known from the log")

				dirs["n3"] = fresh
				_, err = start("n3", nil)
				require.NoError(t, err, "the directory that it had last")
				c.ready()
			})
		})
	}
}

// TestStaleDirectoryLater: a voter that was restored from a copy while it could ask
// nobody halts when it hears from the others.
func TestStaleDirectoryLater(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	synctest.Test(t, func(t *testing.T) {
		c, dirs, start := onDisk(t)
		for name := range dirs {
			c.open1(name)
		}
		c.stop("n3")
		old := copyDir(t, dirs["n3"])
		_, err := start("n3", nil)
		require.NoError(t, err)
		c.open1("n3")
		time.Sleep(time.Minute)
		c.stop("n3")

		dirs["n3"] = old
		c.net.isolate("n3", true)
		fatal := make(chan error, 1)
		n, err := start("n3", func(cfg *Config) { cfg.OnFatal = func(err error) { fatal <- err } })
		require.NoError(t, err, "nobody says that it is stale")
		c.net.isolate("n3", false)
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		require.NoError(t, n.WaitReady(ctx))
		if _, err := n.OpenSession(ctx, core.Info{}); err != nil {
			require.ErrorIs(t, err, ErrClosed) // it has halted already
		}
		select {
		case err := <-fatal:
			require.ErrorIs(t, err, ErrStaleLog)
		case <-ctx.Done():
			require.Fail(t, "it goes on voting")
		}
	})
}

// TestPositionOfLiveCopy: a copy that was made while the voter ran is found out
// when it is older than the last position that was told.
func TestPositionOfLiveCopy(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, dirs, start := onDisk(t)
		for name := range dirs {
			c.open1(name)
		}
		time.Sleep(time.Second)
		old := copyDir(t, dirs["n3"]) // nothing writes while the bubble's time stands still
		time.Sleep(2 * positionEvery)
		c.stop("n3")
		dirs["n3"] = old
		_, err := start("n3", nil)
		require.ErrorIs(t, err, ErrStaleLog)
	})
}

// TestPositionOrder: positions of one log only grow.
func TestPositionOrder(t *testing.T) {
	p := position{term: 3, index: 10}
	require.False(t, p.less(p))
	require.True(t, p.less(position{3, 11}))
	require.True(t, p.less(position{4, 2}), "a newer leader may have replaced entries")
	require.False(t, p.less(position{2, 99}))
	require.Equal(t, p, decodePosition(p.encode()))
	require.Zero(t, decodePosition(nil), "an older build says nothing")
	var r reached
	require.True(t, r.raise(p))
	require.False(t, r.raise(position{3, 9}))
	require.Equal(t, p, r.get())
}
