// SPDX-License-Identifier: MIT

package metastore

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"slices"
	"strings"
	"sync"

	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
)

// ClusterID returns the identity of a new cluster with this name.
func ClusterID(name string) core.ClusterID {
	sum := sha256.Sum256([]byte("troupe cluster " + name))
	return core.ClusterID(sum[:16])
}

// Recoveries returns how often the cluster with this name had been recovered when its identity
// was id. That is its generation.
func Recoveries(name string, id core.ClusterID) uint64 {
	first := ClusterID(name)
	return uint64(binary.BigEndian.Uint32(id[12:]) - binary.BigEndian.Uint32(first[12:]))
}

// Report is what a running node says about its cluster, and about the node that asks.
type Report struct {
	Node, Addr string
	// Cluster is zero if the node has not found its cluster yet.
	Cluster core.ClusterID
	// Applied is 0 until the node has had contact with a leader, or has loaded a snapshot.
	Applied uint64
	// Leader is the address of the leader, if the node knows one.
	Leader string
	// Voters is the Raft configuration. It is empty from a follower.
	Voters []Voter
	// Unlisted reports that the node is a voter, and its configuration lacks the asking node.
	Unlisted bool
	// Marked reports that a voter with the asking node's name has run in this cluster.
	Marked bool
	// Identity is the label of Node.SetIdentity, if any.
	Identity []byte
}

// Survey asks the nodes at addrs, and the leaders that they name, about the node id. It needs no
// Node, and works in every generation. It returns the reports of those that respond, ordered by
// address, within 4 s. failed has the error of every other address.
func Survey(ctx context.Context, peers Peers, id string, addrs []string) (reports []Report, failed map[string]error) {
	n := &Node{cfg: Config{ID: id, Peers: peers}}
	n.cluster.Store(&core.ClusterID{})
	var mu sync.Mutex
	var asking sync.WaitGroup
	found := make(map[string]peerStatus)
	failed = make(map[string]error)
	asked := map[string]bool{"": true}
	for range 2 { // the second round is for the leaders
		for _, addr := range addrs {
			if asked[addr] {
				continue
			}
			asked[addr] = true
			asking.Go(func() {
				st, err := n.askStatusOnce(ctx, addr)
				mu.Lock()
				defer mu.Unlock()
				if err != nil {
					failed[addr] = err
				} else {
					found[addr] = st
				}
			})
		}
		asking.Wait()
		addrs = nil
		for _, st := range found {
			addrs = append(addrs, st.leader)
		}
	}
	for addr, st := range found {
		reports = append(reports, Report{
			Node: st.node, Addr: addr, Cluster: st.cluster, Applied: st.applied, Leader: st.leader, Voters: st.voters,
			Unlisted: st.knows == knowsNoVoter, Marked: len(st.mark) > 0, Identity: st.identity,
		})
	}
	slices.SortFunc(reports, func(a, b Report) int { return strings.Compare(a.Addr, b.Addr) })
	return reports, failed
}

// FindVoter returns the server with that id in a configuration.
func FindVoter(config []Voter, id string) (Voter, bool) {
	if i := slices.IndexFunc(config, func(v Voter) bool { return v.ID == id }); i >= 0 {
		return config[i], true
	}
	return Voter{}, false
}
