// SPDX-License-Identifier: MIT

package troupe

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/transport"
)

func TestRelayBook(t *testing.T) {
	cl := &cluster{node: &Node{name: "a"}}
	cl.view.Store(&view{members: []Member{
		{Name: "a", Addr: "a:1"},
		{Name: "b", Addr: "b:1"},
		{Name: "c", Addr: "c:1"},
		{Name: "d", Addr: "d:1"},
		{Name: "e", Addr: "e:1", Draining: true},
	}})
	cl.lost.note("d", false, 1)
	r := cl.relay()

	through := r.Through("b:1")
	require.Len(t, through, 3)
	require.Equal(t, "c:1", through[0], "whom this node has lost, or who leaves, comes last")
	require.Empty(t, r.Through("db.example.com:5432"))
	require.Empty(t, r.Through(""))

	allowed := func(from, addr string) string {
		node, ok := r.Allow(transport.Peer{NodeID: from}, addr)
		require.Equal(t, ok, node != "", "%s to %s", from, addr)
		return node
	}
	require.Equal(t, "c", allowed("b", "c:1"))
	require.Empty(t, allowed("b", "db.example.com:5432"))
	require.Empty(t, allowed("b", ""))
	require.Empty(t, allowed("x", "c:1"))

	// A node that lost its session because of the broken way comes back through others.
	cl.watchers.tell(cl.node, MemberEvent{Member: Member{Name: "x", Addr: "x:1"}, Left: true})
	require.Equal(t, "c", allowed("x", "c:1"))
	require.Equal(t, "x", allowed("c", "x:1"))
	cl.watchers.tell(cl.node, MemberEvent{Member: Member{Name: "x", Addr: "x:2"}})
	require.Empty(t, allowed("c", "x:1"))
}
