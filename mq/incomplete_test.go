// SPDX-License-Identifier: MIT

package mq

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/serving"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm/ormtest"
)

func TestQueueIsExcusedUntilItWorksOnAllVoters(t *testing.T) {
	p := missingParts{registers: func(m troupe.Member, kind string) bool { return slices.Contains(m.Kinds, kind) }}
	down, voters := errors.New("down"), []string{"n1", "n2"}
	upgraded := func(name string) troupe.Member {
		return troupe.Member{Name: name, Voter: true, Kinds: []string{kindName}}
	}
	n1, oldN2 := upgraded("n1"), troupe.Member{Name: "n2", Voter: true}

	require.Empty(t, p.update([]troupe.Member{n1, {Name: "gate"}, {Name: "n4", Voter: true}}, voters))
	require.ErrorIs(t, p.excuse(down), down)
	require.Equal(t, []string{"n2"}, p.update([]troupe.Member{n1, oldN2}, voters))
	require.NoError(t, p.excuse(nil))
	require.NoError(t, p.excuse(down))
	require.Equal(t, []string{"n2"}, p.update([]troupe.Member{n1}, voters), "n2 restarts")
	require.Empty(t, p.update([]troupe.Member{n1, upgraded("n2")}, voters))
	require.NoError(t, p.excuse(down), "the servers have not met yet")
	require.NoError(t, p.excuse(nil))
	require.ErrorIs(t, p.excuse(down), down)
}

// A voter that is unable to serve hosts no reader. If that counted as an upgrade, all nodes would be ready without a queue.
func TestUnableVoterHasTheQueue(t *testing.T) {
	testlevel.Long(t, "three real nodes")
	store, dir, ports := ormtest.NewMemory(), t.TempDir(), freePorts(t, 3)
	members := make([]*member, len(ports))
	var running sync.WaitGroup
	for i := range members {
		members[i] = startMemberNode(t, store, dir, ports, i, Config{MaxBytes: 16 << 20})
		running.Go(func() { assert.NoError(t, members[i].node.Start(context.Background())) })
	}
	running.Wait()
	defer func() {
		for _, m := range members {
			running.Go(func() { m.stop(t) })
		}
		running.Wait()
	}()

	down, unable := errors.New("down"), members[2].node
	monitor, _ := troupe.Service[*serving.Monitor](unable)
	monitor.Add(serving.Database).End(down)
	hostsNoReader := func(m troupe.Member) bool {
		return m.Name == unable.Name() && m.Voter && !slices.Contains(m.Kinds, kindName)
	}
	for _, m := range members {
		require.Eventually(t, func() bool { return slices.ContainsFunc(m.node.Members(), hostsNoReader) }, patience, 100*time.Millisecond)
		require.Empty(t, m.queue.votersWithoutQueue())
		require.ErrorIs(t, m.queue.missing.excuse(down), down)
	}
}

func TestRollingUpgradeAddsAndRemovesQueue(t *testing.T) {
	testlevel.Long(t, "three real nodes")
	store, dir, ports := ormtest.NewMemory(), t.TempDir(), freePorts(t, 3)
	members := make([]*member, len(ports))
	var starting sync.WaitGroup
	for i := range members {
		members[i] = newMemberWithoutQueue(t, store, dir, ports, i, Config{})
		starting.Go(func() { assert.NoError(t, members[i].node.Start(context.Background())) })
	}
	starting.Wait()
	defer func() {
		for _, m := range members {
			starting.Go(func() { m.stop(t) })
		}
		starting.Wait()
	}()
	recovers := func(c *assert.CollectT) {
		for _, m := range members {
			require.Equal(c, len(members), m.node.Quorum().Voting())
			monitor, _ := troupe.Service[*serving.Monitor](m.node)
			require.False(c, monitor.Status().Failing)
			if m.queue != nil {
				require.NoError(c, restartCheck{m.queue}.CheckNode(t.Context()))
				require.NoError(c, restartCheck{m.queue}.CheckCluster(t.Context()))
			}
		}
	}
	require.EventuallyWithT(t, recovers, patience, 100*time.Millisecond)
	for _, hasQueue := range []bool{true, false} {
		for i, m := range members {
			m.stop(t)
			if hasQueue {
				members[i] = startMemberNode(t, store, dir, ports, i, Config{MaxBytes: 16 << 20})
				desk, err := admin.Join(members[i].node, admin.Config{Dev: true})
				require.NoError(t, err)
				desk.Mount("queue", Handler(members[i].queue))
			} else {
				members[i] = newMemberWithoutQueue(t, store, dir, ports, i, Config{})
			}
			require.NoError(t, members[i].node.Start(context.Background()))
			require.EventuallyWithT(t, recovers, patience, 100*time.Millisecond, "node %d, queue %v", i+1, hasQueue)
		}
	}
}
