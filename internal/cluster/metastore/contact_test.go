// SPDX-License-Identifier: MIT

package metastore

import (
	"context"
	"maps"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// greeted counts who is called.
type greeted struct {
	Peers
	mu    sync.Mutex
	count map[string]int
}

func (g *greeted) Call(ctx context.Context, addr string, req []byte) ([]byte, error) {
	g.mu.Lock()
	g.count[addr]++
	g.mu.Unlock()
	return g.Peers.Call(ctx, addr, req)
}

// A node knows every voter before it needs one as the leader.
func TestContactWithAllVoters(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 3)
		c.ready()
		g := &greeted{Peers: memPeers{c.net, "game"}, count: map[string]int{}}
		n, err := Open(Config{ID: "game", Addr: "game", Peers: g, Seeds: []string{"n1"}})
		require.NoError(t, err)
		defer n.Close()
		for _, name := range []string{"n1", "n2", "n3"} {
			c.open1(name) // so that the voters can be found
		}
		require.NoError(t, n.WaitReady(t.Context()))
		time.Sleep(2 * contactEvery)
		g.mu.Lock()
		defer g.mu.Unlock()
		require.Equal(t, []string{"n1", "n2", "n3"}, slices.Sorted(maps.Keys(g.count)))
	})
}
