// SPDX-License-Identifier: MIT

package clustertest

import (
	"bytes"
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/troupetest"
)

// votersFrom3 makes the nodes that are added voters too; dirs are their data
// directories.
func votersFrom3(dirs *[8]string) func(int, *troupe.Config) {
	return func(i int, cfg *troupe.Config) {
		cfg.Cluster.Voter = true
		dirs[i] = cfg.Cluster.DataDir
	}
}

func voterNames(n *troupe.Node) []string {
	var names []string
	for _, v := range n.Voters() {
		if v.Voting {
			names = append(names, v.Name)
		}
	}
	return names
}

// TestClusterReplaceVoter: a voter that crashed for good is removed and another
// one takes its place; then the cluster survives the loss of an old one.
func TestClusterReplaceVoter(t *testing.T) {
	var dirs [8]string
	InCluster(t, troupetest.Config{Disk: true, Node: votersFrom3(&dirs)}, func(t *testing.T, c *troupetest.Cluster, w *World) {
		lead := leader(t, c, 0)
		ask := (lead + 1) % 3 // not the leader: it must be found
		lost := (lead + 2) % 3
		c.Crash(lost)
		time.Sleep(2 * TTL)
		require.NoError(t, c.Node(ask).RemoveMember(bg, c.Name(lost)))
		require.NoError(t, c.Node(ask).RemoveMember(bg, c.Name(lost)), "it may be repeated")
		require.ElementsMatch(t, []string{c.Name(lead), c.Name(ask)}, voterNames(c.Node(lead)))

		added := c.Add()
		require.ElementsMatch(t, []string{c.Name(lead), c.Name(ask), c.Name(added)}, voterNames(c.Node(lead)))
		c.Crash(lead)
		time.Sleep(2 * TTL)
		for id := range int64(10) {
			_, err := Where(c.Node(ask), troupe.ID("notes", id))
			require.NoError(t, err, "two of three voters are there")
		}
	})
}

// TestClusterForgottenVoter: a voter that lost its data directory is refused under
// its old name, and starts with the directory.
func TestClusterForgottenVoter(t *testing.T) {
	var lost *troupe.Config
	InCluster(t, troupetest.Config{Disk: true, Node: func(i int, cfg *troupe.Config) {
		if i == 2 {
			lost = cfg
		}
	}}, func(t *testing.T, c *troupetest.Cluster, w *World) {
		c.Stop(2)
		cc := *lost.Cluster
		cc.DataDir = t.TempDir()
		n, err := troupe.New(troupe.Config{Name: lost.Name, Cluster: &cc})
		require.NoError(t, err)
		err = n.Start(bg)
		require.ErrorIs(t, err, troupe.ErrBadConfig)
		require.ErrorContains(t, err, "different data directory")
		c.Restart(2)
		c.WaitMembers(3)
	})
}

// TestClusterStaleDirectory: a voter whose data directory was restored from a copy
// is refused, and starts with the one that it had.
func TestClusterStaleDirectory(t *testing.T) {
	var restored *troupe.Config
	InCluster(t, troupetest.Config{Disk: true, Node: func(i int, cfg *troupe.Config) {
		if i == 2 {
			restored = cfg
		}
	}}, func(t *testing.T, c *troupetest.Cluster, w *World) {
		c.Stop(2)
		copied := filepath.Join(t.TempDir(), "copy")
		require.NoError(t, os.CopyFS(copied, os.DirFS(restored.Cluster.DataDir)))
		c.Restart(2)
		c.WaitMembers(3)
		c.Stop(2)
		cc := *restored.Cluster
		cc.DataDir = copied
		n, err := troupe.New(troupe.Config{Name: restored.Name, Cluster: &cc})
		require.NoError(t, err)
		err = n.Start(bg)
		require.ErrorIs(t, err, troupe.ErrBadConfig)
		require.ErrorContains(t, err, "restored from a copy")
		c.Restart(2)
		c.WaitMembers(3)
	})
}

// TestClusterRemoveRefused: a removal that could take the majority away, and
// one that makes no sense, change nothing.
func TestClusterRemoveRefused(t *testing.T) {
	InCluster(t, troupetest.Config{Nodes: 4}, func(t *testing.T, c *troupetest.Cluster, w *World) {
		lead := leader(t, c, 0)
		c.Crash((lead + 1) % 3)
		time.Sleep(2 * TTL)
		n := c.Node(lead)
		require.ErrorIs(t, n.RemoveMember(bg, c.Name((lead+2)%3)), troupe.ErrNoQuorum, "of the two that remain one runs")
		require.ErrorIs(t, n.RemoveMember(bg, n.Name()), troupe.ErrBadConfig, "itself")
		require.ErrorIs(t, c.Node(3).RemoveMember(bg, "n0"), troupe.ErrBadConfig, "it is no voter")
		require.NoError(t, n.RemoveMember(bg, "nobody"))
		require.Len(t, n.Voters(), 3)
		require.Nil(t, c.Node(3).Voters())

		c.Isolate(lead)
		time.Sleep(10 * TTL)
		ctx, cancel := context.WithTimeout(bg, 20*time.Second)
		defer cancel()
		require.ErrorIs(t, n.RemoveMember(ctx, c.Name((lead+1)%3)), troupe.ErrNoQuorum)
	})
}

// TestClusterRecover: two of three voters are lost for good. The last one goes
// on alone, under a new generation, and others join it under new names.
func TestClusterRecover(t *testing.T) {
	var dirs [8]string
	InCluster(t, troupetest.Config{Disk: true, Node: votersFrom3(&dirs)}, func(t *testing.T, c *troupetest.Cluster, w *World) {
		ref := troupe.ID("notes", 1)
		_, err := Where(c.Node(0), ref)
		require.NoError(t, err)
		cfg := troupe.Config{Name: "n2", Cluster: &troupe.ClusterConfig{
			Name: "test", Listen: "n2", Voter: true, DataDir: dirs[2],
		}}
		_, err = troupe.Recover(cfg)
		require.Error(t, err, "it runs")
		for i := range 3 {
			c.Crash(i)
		}
		checkRecoverConfig(t, cfg)
		var ends [3]troupe.LogEnd
		for i, dir := range dirs[:3] {
			ends[i], err = troupe.ReadLogEnd(dir)
			require.NoError(t, err)
			require.Equal(t, c.Name(i), ends[i].Node)
			require.Positive(t, ends[i].Index)
		}
		require.False(t, ends[0].Less(ends[0]))
		generation, err := troupe.Recover(cfg)
		require.NoError(t, err)
		require.EqualValues(t, 2, generation, "a cluster's first is 1")

		time.Sleep(time.Minute)
		c.Restart(2)
		AwayFor(t, c.Node(2), ref, 4*TTL)
		require.Equal(t, []string{"n2"}, voterNames(c.Node(2)))
		var fence uint64
		require.NoError(t, c.Node(2).Call(bg, ref, "Generation", &fence))
		require.Equal(t, generation, fence)
		require.Equal(t, 3, c.Add())
		require.Equal(t, 4, c.Add())
		require.ElementsMatch(t, []string{"n2", "n3", "n4"}, voterNames(c.Node(2)))
		c.WaitMembers(3)
		c.Crash(2)
		time.Sleep(2 * TTL)
		_, err = Where(c.Node(3), ref)
		require.NoError(t, err, "it survives a loss again")
		require.NoError(t, c.Node(3).Call(bg, ref, "Generation", &fence))
		require.Equal(t, generation, fence)
	})
}

// checkRecoverConfig asserts what Recover refuses, without touching the
// directory.
func checkRecoverConfig(t *testing.T, good troupe.Config) {
	t.Helper()
	for _, test := range []struct {
		name   string
		change func(c *troupe.Config, cc *troupe.ClusterConfig)
	}{
		{"no cluster", func(c *troupe.Config, _ *troupe.ClusterConfig) { c.Cluster = nil }},
		{"no voter", func(_ *troupe.Config, cc *troupe.ClusterConfig) { cc.Voter = false }},
		{"no directory", func(_ *troupe.Config, cc *troupe.ClusterConfig) { cc.DataDir = "" }},
		{"empty directory", func(_ *troupe.Config, cc *troupe.ClusterConfig) { cc.DataDir = t.TempDir() }},
		{"address of no host", func(_ *troupe.Config, cc *troupe.ClusterConfig) { cc.Listen = ":7000" }},
		{"address of every interface", func(_ *troupe.Config, cc *troupe.ClusterConfig) { cc.Listen = "0.0.0.0:7000" }},
		{"any port", func(_ *troupe.Config, cc *troupe.ClusterConfig) { cc.Listen = "host:0" }},
		{"another node", func(c *troupe.Config, _ *troupe.ClusterConfig) { c.Name = "n1" }},
		{"another cluster", func(_ *troupe.Config, cc *troupe.ClusterConfig) { cc.Name = "other" }},
	} {
		cfg, cc := good, *good.Cluster
		cfg.Cluster = &cc
		test.change(&cfg, &cc)
		_, err := troupe.Recover(cfg)
		require.ErrorIs(t, err, troupe.ErrBadConfig, test.name)
	}
	_, err := troupe.ReadLogEnd(t.TempDir())
	require.ErrorIs(t, err, troupe.ErrBadConfig)
}

// TestClusterLooksAtDisk: a voter with a data directory says how much room it has.
func TestClusterLooksAtDisk(t *testing.T) {
	look := func(i int, cfg *troupe.Config) {
		if i == 0 {
			cfg.Cluster.LowDisk, cfg.Cluster.Ballast = 0, 1<<20
		}
	}
	InCluster(t, troupetest.Config{Disk: true, Node: look}, func(t *testing.T, c *troupetest.Cluster, w *World) {
		time.Sleep(5 * time.Second)
		h := c.Node(0).Health()
		require.Contains(t, []string{"ok", "low", "full"}, h.Disk, "whatever this machine has")
		require.Positive(t, h.DiskFree)
		require.Equal(t, h.Disk != "full", h.Ready)
		require.Empty(t, c.Node(1).Health().Disk, "nobody looks")
	})
}

// TestClusterRemovedVoterFollows: the pod of a StatefulSet keeps its name. One whose disk
// is lost may come back under it after all, as no voter, while another takes its vote.
func TestClusterRemovedVoterFollows(t *testing.T) {
	var dirs [8]string
	voters := votersFrom3(&dirs)
	removed := -1
	InCluster(t, troupetest.Config{Disk: true, Node: func(i int, cfg *troupe.Config) {
		if voters(i, cfg); i == removed {
			cfg.Cluster.Voter, cfg.Cluster.DataDir, cfg.Cluster.Bootstrap = false, "", nil
		}
	}}, func(t *testing.T, c *troupetest.Cluster, w *World) {
		lead := leader(t, c, 0)
		removed = (lead + 2) % 3
		c.Crash(removed)
		time.Sleep(2 * TTL)
		require.NoError(t, c.Node(lead).RemoveMember(bg, c.Name(removed)))
		c.Add()
		c.Restart(removed)
		c.WaitMembers(4)
		require.Len(t, voterNames(c.Node(lead)), 3)
		require.True(t, c.Node(removed).Health().Ready)
		for id := range int64(20) {
			_, err := Where(c.Node(removed), troupe.ID("notes", id))
			require.NoError(t, err)
		}
	})
}

// logText is a log that many goroutines write.
type logText struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (l *logText) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(b)
}

// take returns the lines since the last call.
func (l *logText) take() []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	defer l.text.Reset()
	return strings.Split(strings.TrimSpace(l.text.String()), "\n")
}

// TestClusterLogsMembers: each of the others writes one line when a node goes, however
// long it is away, and one when it is back.
func TestClusterLogsMembers(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	log := &logText{}
	cfg := troupetest.Config{Disk: true, Logger: slog.New(slog.NewTextHandler(log, nil))}
	InCluster(t, cfg, func(t *testing.T, c *troupetest.Cluster, _ *World) {
		away := (leader(t, c, 0) + 1) % 3 // without an election, which has lines of its own
		// count returns how many lines the others have written, and those that say what.
		count := func(what string) (all, about int) {
			for _, line := range log.take() {
				if line == "" || strings.Contains(line, "node="+c.Name(away)+" ") {
					continue
				}
				t.Log(line)
				if what == "joined" && strings.Contains(line, "direct route") {
					continue // it came back amid a dial, of which the try through another node was faster
				}
				all++
				if strings.Contains(line, what) && strings.Contains(line, "member="+c.Name(away)) {
					about++
				}
			}
			return all, about
		}
		time.Sleep(10 * time.Second)
		log.take()
		for _, step := range []struct {
			do   func(int)
			what string
		}{{c.Crash, "lost"}, {c.Restart, "joined"}, {c.Stop, "left"}, {c.Restart, "joined"}} {
			step.do(away)
			time.Sleep(20 * time.Second)
			all, about := count(step.what)
			require.Equal(t, 2, about, step.what)
			require.Equal(t, 2, all, step.what)
		}
	})
}
