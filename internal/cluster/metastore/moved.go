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

// Voters whose address has changed. The Raft configuration holds the address at which a voter
// joined, but a container has a new address after each start. Normally the voter reports it to the
// leader; see Join. If so many voters moved that there is no leader, no new address can be
// committed. Each voter then asks all known addresses which node answers there (search), and dials
// Raft connections to the addresses that it found.
//
// One voter's old address may now belong to another voter. If its responses counted for the
// intended voter, it would vote twice or acknowledge an entry twice. So every dial names both the
// voter and the address, and fails if another node answers.

// movedVoters holds the addresses of voters that were found at an address other than the configured
// one.
type movedVoters struct {
	mu sync.Mutex
	at map[string]string // address by name
}

func (w *movedVoters) get(voter string) string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.at[voter]
}

func (w *movedVoters) set(voter, addr string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.at == nil {
		w.at = make(map[string]string)
	}
	w.at[voter] = addr
}

// forget drops an address at which the voter does not answer any more.
func (w *movedVoters) forget(voter, addr string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.at[voter] == addr {
		delete(w.at, voter)
	}
}

// searchEvery is the time without a leader before the first search, and between searches.
const searchEvery = time.Second

// search asks every known address which voter runs there, and records the voters that have moved.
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

// vacate frees addr for id, because Raft refuses a configuration with a duplicate address. If
// another server is listed at addr and id answers there, that server gets a placeholder address.
// vacate runs on the leader.
func (n *Node) vacate(ctx context.Context, id, addr string) error {
	servers, err := n.servers()
	i := slices.IndexFunc(servers, func(s raft.Server) bool { return string(s.Address) == addr && string(s.ID) != id })
	if err != nil || i < 0 {
		return err
	}
	old := servers[i]
	if id != n.cfg.ID { // a node cannot send a request to itself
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

// movedPrefix, followed by a server's name, is the placeholder for an unknown address. It cannot be
// dialed.
const movedPrefix = "moved/"

// KnownAt returns this node's address in the Raft configuration, or "" if it is not listed.
func (n *Node) KnownAt() string {
	for _, v := range n.Voters() {
		if v.ID == n.cfg.ID {
			return v.Addr
		}
	}
	return ""
}

// voterAt encodes a voter's name and address as one address for Raft's transport. The transport
// pools connections by this string, so a connection is never reused for another voter.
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
