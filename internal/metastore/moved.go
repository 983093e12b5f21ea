// SPDX-License-Identifier: MIT

package metastore

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// The log names the address at which a voter has joined, and voters move: a container
// has another address after each start. One that comes back elsewhere tells the leader,
// see Join. When so many moved at once that there is none, nobody can write a new address
// down: then the voters ask, wherever one may be, who answers there, and Raft's
// connections lead to where that was.
//
// An old address may have become that of another voter. What that one answers must not
// count for the one that was meant: it would give two votes, or have an entry twice. So
// every connection is one to a name, at an address.

// whereabouts are the voters that have been found elsewhere than the log says.
type whereabouts struct {
	mu sync.Mutex
	at map[string]string // address by name
}

func (w *whereabouts) get(voter string) string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.at[voter]
}

func (w *whereabouts) set(voter, addr string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.at == nil {
		w.at = make(map[string]string)
	}
	w.at[voter] = addr
}

// forget drops an address at which the voter does not answer any more.
func (w *whereabouts) forget(voter, addr string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.at[voter] == addr {
		delete(w.at, voter)
	}
}

// searchEvery is how long nobody leads before the voters are searched, and again.
const searchEvery = time.Second

// search asks at every address that this node was ever given which voter is there.
func (n *Node) search(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, searchEvery)
	defer cancel()
	n.findSeeds()
	known := make(map[string]string)
	for _, v := range n.Voters() {
		known[v.ID] = v.Addr
	}
	var asked sync.WaitGroup
	for _, addr := range n.voters() {
		asked.Go(func() {
			st, err := n.askStatus(ctx, addr)
			if err == nil && known[st.node] != "" && known[st.node] != addr {
				n.stream.moved.set(st.node, addr)
			}
		})
	}
	asked.Wait()
}

// vacate takes the address at which id answers from the server that was there before, of
// which nobody knows where it is now: Raft refuses an address that is in the configuration
// twice. It runs on the leader.
func (n *Node) vacate(ctx context.Context, id, addr string) error {
	servers, err := n.servers()
	i := slices.IndexFunc(servers, func(s raft.Server) bool { return string(s.Address) == addr && string(s.ID) != id })
	if err != nil || i < 0 {
		return err
	}
	old := servers[i]
	if id != n.cfg.ID { // which cannot ask itself
		if st, err := n.askStatus(ctx, addr); err != nil || st.node != id {
			return fmt.Errorf("%w: %s is the address of %s, and %s does not answer there", ErrInDoubt, addr, old.ID, id)
		}
	}
	change := n.raft.AddVoter
	if old.Suffrage != raft.Voter {
		change = n.raft.AddNonvoter
	}
	return n.confChange(change(old.ID, raft.ServerAddress(movedPrefix+old.ID), 0, n.cfg.ProposeTimeout))
}

// movedPrefix and its name are the address of a server that has lost its own: one that
// nobody can dial.
const movedPrefix = "moved/"

// KnownAt returns the address at which the other voters look for this one; empty if it
// is not a voter yet.
func (n *Node) KnownAt() string {
	for _, v := range n.Voters() {
		if v.ID == n.cfg.ID {
			return v.Addr
		}
	}
	return ""
}

// voterAt is what raft's transport takes for an address: a name and where it is said to
// be. It keeps spare connections by that, too.
func voterAt(id raft.ServerID, addr raft.ServerAddress) raft.ServerAddress {
	return raft.ServerAddress(id) + "@" + addr
}

func splitVoter(a raft.ServerAddress) (id, addr string) {
	i := strings.LastIndexByte(string(a), '@')
	return string(a[:max(i, 0)]), string(a[i+1:])
}

// AppendEntries implements raft.Transport.
func (t *netTransport) AppendEntries(id raft.ServerID, addr raft.ServerAddress, args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	return t.NetworkTransport.AppendEntries(id, voterAt(id, addr), args, resp)
}

// RequestVote implements raft.Transport.
func (t *netTransport) RequestVote(id raft.ServerID, addr raft.ServerAddress, args *raft.RequestVoteRequest, resp *raft.RequestVoteResponse) error {
	return t.NetworkTransport.RequestVote(id, voterAt(id, addr), args, resp)
}

// RequestPreVote implements raft.WithPreVote.
func (t *netTransport) RequestPreVote(id raft.ServerID, addr raft.ServerAddress, args *raft.RequestPreVoteRequest, resp *raft.RequestPreVoteResponse) error {
	return t.NetworkTransport.RequestPreVote(id, voterAt(id, addr), args, resp)
}

// InstallSnapshot implements raft.Transport.
func (t *netTransport) InstallSnapshot(id raft.ServerID, addr raft.ServerAddress, args *raft.InstallSnapshotRequest, resp *raft.InstallSnapshotResponse, data io.Reader) error {
	return t.NetworkTransport.InstallSnapshot(id, voterAt(id, addr), args, resp, data)
}

// TimeoutNow implements raft.Transport.
func (t *netTransport) TimeoutNow(id raft.ServerID, addr raft.ServerAddress, args *raft.TimeoutNowRequest, resp *raft.TimeoutNowResponse) error {
	return t.NetworkTransport.TimeoutNow(id, voterAt(id, addr), args, resp)
}
