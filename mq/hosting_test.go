// SPDX-License-Identifier: MIT

package mq

import (
	"context"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// eraStore can save a reader's document as it is before the reader has found its stream.
type eraStore struct {
	orm.Store
	loseEra atomic.Bool
}

var readerOffsets = regexp.MustCompile(`"Era":\d+,"Floor":\d+,"Read":\d+,"ReadAt":\d+`)

func (s *eraStore) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	for _, g := range groups {
		for i := range g {
			if s.loseEra.Load() && readerOffsets.Match(g[i].Data) {
				g[i].Data = readerOffsets.ReplaceAll(g[i].Data, []byte(`"Era":0`))
			}
		}
	}
	return s.Store.Save(ctx, groups)
}

// voters is a cluster of three nodes that each run a server.
type voters struct {
	t       *testing.T
	store   *eraStore
	dir     string
	ports   []int
	members [maxServers]*member
}

func startVoters(t *testing.T, loseEra bool) *voters {
	testlevel.Long(t, "three real nodes")
	v := &voters{t: t, store: &eraStore{Store: ormtest.NewMemory()}, dir: t.TempDir(), ports: freePorts(t, maxServers)}
	v.store.loseEra.Store(loseEra)
	t.Cleanup(func() { v.crash(0, 1, 2) })
	v.start(0)
	v.start(1, 2)
	v.awaitServers()
	return v
}

func (v *voters) start(which ...int) {
	var starting sync.WaitGroup
	for _, i := range which {
		v.members[i] = startMemberNode(v.t, v.store, v.dir, v.ports, i, Config{MaxBytes: 16 << 20})
		starting.Go(func() { assert.NoError(v.t, v.members[i].node.Start(context.Background())) })
	}
	starting.Wait()
}

func (v *voters) crash(which ...int) {
	for _, i := range which {
		if v.members[i] != nil {
			v.members[i].crash()
			v.members[i] = nil
		}
	}
}

func (v *voters) awaitServers() {
	require.Eventually(v.t, func() bool {
		servers, err := v.members[0].queue.Servers(v.t.Context())
		return err == nil && len(servers) == maxServers && !slices.ContainsFunc(servers, func(s Server) bool { return !s.Current })
	}, time.Minute, 100*time.Millisecond)
}

// awaitCompleteCopies waits for the checks of check-restart. awaitServers is not enough before files
// are removed: NATS can report a server as current while it still has to fetch a stream's messages.
func (v *voters) awaitCompleteCopies() {
	v.awaitServers()
	require.EventuallyWithT(v.t, func(t *assert.CollectT) {
		ctx, cancel := context.WithTimeout(v.t.Context(), 2*followTime)
		defer cancel()
		for _, m := range v.members {
			require.NoError(t, restartCheck{m.queue}.CheckNode(ctx))
		}
	}, time.Minute, 100*time.Millisecond)
}

// deliver sends a durable message and returns the era of the stream.
func (v *voters) deliver(text string) uint64 {
	m := v.members[0]
	require.EventuallyWithT(v.t, func(t *assert.CollectT) {
		_, err := troupe.Invoke(v.t.Context(), troupe.HandleOf(m.node, troupe.ID("box", 1)), boxWrite, note{To: 2, Text: text})
		assert.NoError(t, err)
	}, time.Minute, 100*time.Millisecond)
	require.Eventually(v.t, func() bool { return slices.Contains(textsOf(v.t, m.db, 2), text) }, time.Minute, 100*time.Millisecond)
	s, err := m.queue.open(v.t.Context())
	require.NoError(v.t, err)
	return s.era
}

// TestEmptyServersWaitForTheThird: two servers without files must not form a group of their own, which
// would not know the streams of the third. That holds also if the reader has not yet saved its era.
func TestEmptyServersWaitForTheThird(t *testing.T) {
	v := startVoters(t, true)
	era := v.deliver("before")
	v.awaitCompleteCopies()
	v.crash(0, 1, 2)
	v.store.loseEra.Store(false)
	for _, name := range []string{"n1", "n2"} {
		require.NoError(t, os.RemoveAll(filepath.Join(v.dir, "queue", name)))
	}
	v.start(0, 1)
	own := func(i int) *server.Server {
		s, _ := v.members[i].queue.here().server.(*server.Server)
		return s
	}
	require.Eventually(t, func() bool { return own(0) != nil && own(1) != nil && own(0).NumRemotes() == 1 }, time.Minute, poll)
	require.Never(t, func() bool { return own(0).JetStreamIsLeader() || own(1).JetStreamIsLeader() }, 10*time.Second, poll)
	v.start(2)
	v.awaitServers()
	require.Equal(t, era, v.deliver("after"), "the stream was created again")
}

// TestServerRestartsAfterAVoterIsRemoved: no voter replaces the third, so its address is no longer known.
func TestServerRestartsAfterAVoterIsRemoved(t *testing.T) {
	v := startVoters(t, false)
	era := v.deliver("before")
	v.crash(2)
	require.EventuallyWithT(t, func(c *assert.CollectT) {
		assert.NoError(c, v.members[0].node.ChangeVoters(t.Context(), troupe.VoterChange{Remove: "n3"}))
	}, time.Minute, 100*time.Millisecond)
	require.Eventually(t, func() bool { return len(v.members[1].node.Members()) == 2 }, time.Minute, poll)
	v.crash(1)
	v.start(1)
	require.Equal(t, era, v.deliver("after"))
}
