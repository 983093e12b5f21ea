// SPDX-License-Identifier: MIT

package mq

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// freePorts returns ports of 127.0.0.1 that are free along with those 100 and 200 above.
func freePorts(t *testing.T, count int) []int {
	first := proctest.ReservePorts(t, 200+count)
	ports := make([]int, count)
	for i := range ports {
		ports[i] = first + i
	}
	return ports
}

// member is a node of a cluster with its queue.
type member struct {
	node  *troupe.Node
	db    *orm.DB
	queue *Queue
}

// startMemberNode starts node i. The first node bootstraps the cluster, and the next two become its other voters.
func startMemberNode(t *testing.T, store orm.Store, dir string, ports []int, i int, cfg Config) *member {
	m := newMemberWithoutQueue(t, store, dir, ports, i, cfg)
	cfg.DataDir = filepath.Join(dir, "queue", m.node.Name())
	var err error
	m.queue, err = Join(m.node, cfg)
	require.NoError(t, err)
	return m
}

func newMemberWithoutQueue(t *testing.T, store orm.Store, dir string, ports []int, i int, cfg Config) *member {
	name := func(i int) string { return fmt.Sprint("n", i+1) }
	addr := func(i int) string { return fmt.Sprint("127.0.0.1:", ports[i]) }
	log := slog.New(slog.NewTextHandler(t.Output(), &slog.HandlerOptions{Level: slog.LevelError}))
	cluster := &troupe.ClusterConfig{Name: "test", TTL: 2 * time.Second, Listen: addr(i), LowDisk: -1, Ballast: -1, Credentials: cfg.Credentials}
	cluster.Dev = cfg.Credentials == nil
	if len(ports) == 1 { // no other node takes over, and a stall must not end the lease
		cluster.TTL = patience
	}
	if i < 3 {
		cluster.Voter, cluster.DataDir = true, filepath.Join(dir, name(i))
	}
	if i == 0 {
		cluster.Bootstrap = []troupe.Server{{Name: name(0), Addr: addr(0)}}
	}
	for j := range min(len(ports), 3) {
		if j != i {
			cluster.Join = append(cluster.Join, addr(j))
		}
	}
	node, err := troupe.New(troupe.Config{Name: name(i), Logger: log, Cluster: cluster})
	require.NoError(t, err)
	db, err := orm.Open(t.Context(), store, orm.Config{Types: append(Documents(), orm.Document[boxData]("box")), Logger: log})
	require.NoError(t, err)
	troupe.Provide(node, db)
	require.NoError(t, node.Register(troupe.Virtual[box]("box")))
	return &member{node: node, db: db}
}

func (m *member) stop(t *testing.T) {
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
	defer cancel()
	err := m.node.Stop(ctx)
	if m.queue != nil {
		err = errors.Join(err, m.queue.Stop(ctx))
	}
	if err = errors.Join(err, m.db.Close(ctx)); err != nil {
		t.Log(err)
	}
}

func (m *member) crash() {
	ended, cancel := context.WithCancel(context.Background())
	cancel()
	m.node.Abort()
	_ = m.db.Close(ended)
	_ = m.queue.Stop(context.Background())
}

// TestThreeServers: while messages are written, one server becomes three, and then each node
// crashes once and comes back. All arrive, once and in order, also from and to a node without a
// server. With partitions, there are two before the servers grow, and they are raised again before the crashes.
func TestThreeServers(t *testing.T) {
	testlevel.Long(t, "three real nodes")
	t.Run("one stream", func(t *testing.T) { threeServers(t, 1, 1) })
	t.Run("partitions", func(t *testing.T) { threeServers(t, 2, 4) })
}

func threeServers(t *testing.T, first, then int) {
	store, dir, ports := ormtest.NewMemory(), t.TempDir(), freePorts(t, 4)
	members := make([]*member, len(ports))
	var starting sync.WaitGroup
	start := func(i int) {
		members[i] = startMemberNode(t, store, dir, ports, i, Config{MaxBytes: 16 << 20})
		starting.Go(func() {
			if err := members[i].node.Start(context.Background()); err != nil {
				t.Errorf("start: %v", err)
			}
		})
	}
	start(0)
	start(3)
	starting.Wait()
	t.Cleanup(func() {
		for i := len(members) - 1; i >= 0; i-- {
			if members[i] != nil {
				members[i].stop(t)
			}
		}
	})
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	require.NoError(t, members[3].queue.Wait(ctx))
	require.NoError(t, members[0].node.HoldUpgrade(ctx))
	require.Eventually(t, members[3].node.UpgradeHeld, patience, poll)
	require.ErrorContains(t, members[3].queue.RaisePartitions(ctx, 2), "upgrade confirm")
	require.NoError(t, members[0].node.ConfirmUpgrade(ctx))
	raise := func(count int) {
		require.EventuallyWithT(t, func(t *assert.CollectT) {
			assert.NoError(t, members[3].queue.RaisePartitions(ctx, count))
		}, time.Minute, 100*time.Millisecond)
	}
	raise(first)

	// Each writer has a receiver of its own, so that order can be seen.
	const writers, messages = 4, 60
	var writing sync.WaitGroup
	var raised atomic.Bool
	caller := members[3].node
	for w := range int64(writers) {
		writing.Go(func() {
			for n := range messages {
				text := fmt.Sprint(n)
				for try := 0; ; try++ {
					ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
					_, err := troupe.Invoke(ctx, troupe.HandleOf(caller, troupe.ID("box", w)), boxWrite, note{To: 100 + w, Text: text})
					cancel()
					if err == nil {
						break
					}
					text = fmt.Sprint(n, " again") // the first may be on its way
				}
				time.Sleep(100 * time.Millisecond)
				if first > 1 && !raised.Load() { // so that some are left for the second raise
					time.Sleep(500 * time.Millisecond)
				}
			}
		})
	}
	time.Sleep(time.Second)
	start(1)
	start(2)
	starting.Wait()
	three := func() bool {
		servers, err := members[3].queue.Servers(ctx)
		return err == nil && len(servers) == 3 && !slices.ContainsFunc(servers, func(s Server) bool { return !s.Current })
	}
	require.Eventually(t, three, time.Minute, 100*time.Millisecond)
	raise(then)
	raised.Store(true)
	for i := range 3 {
		time.Sleep(time.Second)
		members[i].crash()
		time.Sleep(time.Second)
		start(i)
		starting.Wait()
		require.Eventually(t, three, time.Minute, 100*time.Millisecond, "node %d", i+1)
	}
	writing.Wait()
	for w := range int64(writers) {
		var got []string
		for begin := time.Now(); time.Since(begin) < time.Minute; time.Sleep(100 * time.Millisecond) {
			got = textsOf(t, members[3].db, 100+w)
			if len(got) > 0 && slices.Contains([]string{fmt.Sprint(messages - 1), fmt.Sprint(messages-1, " again")}, got[len(got)-1]) {
				break
			}
		}
		next := 0
		for _, text := range got {
			var n int
			_, err := fmt.Sscan(text, &n)
			require.NoError(t, err)
			if n == next-1 && text == fmt.Sprint(n, " again") {
				continue // the writer did not learn the outcome, and wrote another message
			}
			require.Equal(t, next, n, "writer %d: %q", w, got)
			next++
		}
		require.Equal(t, messages, next, "writer %d: %q", w, got)
	}
}

// TestGrowthWithLateNode: a node that has not heard of the new servers reconnects to one of them. It must
// not create a partition there, because the copy from the single server would replace it.
func TestGrowthWithLateNode(t *testing.T) {
	testlevel.Long(t, "three real nodes")
	const partitions = 8
	store, dir, ports := ormtest.NewMemory(), t.TempDir(), freePorts(t, 4)
	start := func(i int, lookEvery time.Duration) *member {
		m := startMemberNode(t, store, dir, ports, i, Config{MaxBytes: 16 << 20, SyncLater: true, lookEvery: lookEvery})
		t.Cleanup(func() { m.stop(t) })
		require.NoError(t, m.node.Start(t.Context()))
		return m
	}
	first, late := start(0, 0), start(3, time.Hour)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	var writing sync.WaitGroup
	defer writing.Wait()
	defer cancel()
	require.NoError(t, late.queue.Wait(ctx))
	require.NoError(t, first.queue.RaisePartitions(ctx, partitions))

	var grown atomic.Bool
	sent := make([][]string, 2*partitions)
	for i := range sent {
		writing.Go(func() {
			for n := uint64(1); !grown.Load(); n++ {
				text := fmt.Sprint(n)
				l := troupe.Letter{Number: n, At: time.Now().UnixMicro(), To: troupe.ID("box", int64(i)), Method: boxTake.Name}
				l.Args = append([]byte{2<<3 | 2, byte(len(text))}, text...)
				for stored := uint64(0); stored != n; { // as an outbox does, which also ignores the errors
					if !sleep(ctx, nil, 50*time.Millisecond) {
						return
					}
					stored, _, _ = late.queue.Carry(ctx, troupe.ID("sender", int64(i)), troupe.Mark{}, []troupe.Letter{l})
				}
				sent[i] = append(sent[i], text)
			}
		})
	}
	start(1, 0)
	start(2, 0)
	require.Eventually(t, func() bool {
		l := first.queue.here().layout
		return len(l.Servers) == maxServers && l.From == ""
	}, time.Minute, poll)
	grown.Store(true)
	writing.Wait()
	require.NoError(t, ctx.Err())
	for i, want := range sent {
		assertSoon(func() bool { return len(textsOf(t, first.db, int64(i))) >= len(want) })
		require.Equal(t, want, textsOf(t, first.db, int64(i)), "box %d", i)
	}
}
