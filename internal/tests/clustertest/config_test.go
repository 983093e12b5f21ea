// SPDX-License-Identifier: MIT

package clustertest

import (
	"context"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/transport"
	"github.com/troupe-go/troupe/transport/memory"
)

// lonely is a voter whose fellow voters do not run.
func lonely(name string) troupe.ClusterConfig {
	return troupe.ClusterConfig{
		Name: "game", Listen: "127.0.0.1:0", Dev: true, Voter: true, StartTimeout: time.Hour,
		Bootstrap: []troupe.Server{{Name: name, Addr: "127.0.0.1:1"}, {Name: "n2", Addr: "127.0.0.1:2"}, {Name: "n3", Addr: "127.0.0.1:3"}},
	}
}

func lonelyNode(t *testing.T, change func(c *troupe.ClusterConfig)) (*troupe.Node, error) {
	t.Helper()
	c := lonely("n1")
	change(&c)
	return troupe.New(troupe.Config{Name: "n1", Logger: slog.New(slog.DiscardHandler), Cluster: &c})
}

// TestClusterConfigRefused: New names the field that Start could not use.
func TestClusterConfigRefused(t *testing.T) {
	for field, change := range map[string]func(*troupe.ClusterConfig){
		"Name":          func(c *troupe.ClusterConfig) { c.Name = "my game" },
		"Name:":         func(c *troupe.ClusterConfig) { c.Name = strings.Repeat("x", 65) },
		"Roles":         func(c *troupe.ClusterConfig) { c.Roles = []string{"a b"} },
		"Listen":        func(c *troupe.ClusterConfig) { c.Listen = "127.0.0.1" },
		"Advertise":     func(c *troupe.ClusterConfig) { c.Advertise = "game.example" },
		"Join":          func(c *troupe.ClusterConfig) { c.Join = []string{"game.example"} },
		`Bootstrap`:     func(c *troupe.ClusterConfig) { c.Bootstrap = c.Bootstrap[1:] },
		`Bootstrap: "n`: func(c *troupe.ClusterConfig) { c.Bootstrap[1].Addr = "n2" },
	} {
		_, err := lonelyNode(t, change)
		require.ErrorIs(t, err, troupe.ErrBadConfig, field)
		require.ErrorContains(t, err, "ClusterConfig."+field)
	}
}

// TestStartHeedsItsContext: its deadline counts, whatever StartTimeout is.
func TestStartHeedsItsContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, err := lonelyNode(t, func(c *troupe.ClusterConfig) {
			c.StartTimeout = time.Millisecond
			c.Transport = func(tc transport.Config) transport.Config { return memory.New(*Seed).Config("n1", tc) }
		})
		require.NoError(t, err)
		ctx, cancel := context.WithTimeout(bg, 500*time.Millisecond)
		defer cancel()
		require.Error(t, n.Start(ctx))
		require.Error(t, ctx.Err(), "it has not given up before")
	})
}

// TestStopEndsStart while that waits for the other voters.
func TestStopEndsStart(t *testing.T) {
	n, err := lonelyNode(t, func(*troupe.ClusterConfig) {})
	require.NoError(t, err)
	started := make(chan error, 1)
	go func() { started <- n.Start(bg) }()
	for n.Register() == nil {
		time.Sleep(time.Millisecond) // until Start is under way
	}
	stopped := make(chan error, 1)
	go func() { stopped <- n.Stop(bg) }()
	select {
	case err := <-stopped:
		require.NoError(t, err)
	case <-time.After(time.Minute):
		t.Fatal("Stop waits for Start, which waits for an hour")
	}
	require.ErrorIs(t, <-started, troupe.ErrStopped)
}

// TestInspectionDuringStart relies on the race detector. A server's memory guard, metrics and console
// already run when Start begins.
func TestInspectionDuringStart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, err := lonelyNode(t, func(c *troupe.ClusterConfig) {
			c.Transport = func(tc transport.Config) transport.Config { return memory.New(*Seed).Config("n1", tc) }
		})
		require.NoError(t, err)
		require.NoError(t, n.Register(troupe.Virtual[Notes]("notes")))
		ctx, cancel := context.WithTimeout(bg, time.Second)
		defer cancel()
		started := make(chan error, 1)
		go func() { started <- n.Start(ctx) }()

		active := n.Active("notes")
		_, found := n.Inspect().Where(troupe.ID("notes", 1))

		require.Error(t, <-started, "the other voters do not run")
		require.Zero(t, active)
		require.False(t, found)
	})
}
