// SPDX-License-Identifier: MIT

package metastore

import (
	"context"
	"encoding/binary"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
	"github.com/troupe-go/troupe/internal/fields"
	"github.com/troupe-go/troupe/internal/sleep"
)

// Presence is what runs under a voter's name.
type Presence uint8

// The values of Presence.
const (
	Absent     Presence = iota // no process
	AsFollower                 // a node without Config.Voter
	AsVoter
)

// VoterStatus is a server of the Raft configuration and its process.
type VoterStatus struct {
	Voter
	Presence Presence
	Leader   bool
	// Since is when this node saw Presence or Voting change. It is zero if they have not changed
	// since this node started.
	Since time.Time
}

// rosterEvery is the time between two evaluations of the roster.
const rosterEvery = 500 * time.Millisecond

// roster is a node's knowledge of the voters. While there is a leader, the sessions show which
// voters run. Without a leader no session expires, so the node asks each voter.
type roster struct {
	mu      sync.Mutex
	config  []Voter        // the Raft configuration, from the most advanced voter
	applied uint64         // of that voter
	cluster core.ClusterID // of that voter
	polled  map[string]pollResult
	last    map[string]VoterStatus
}

// pollResult is a voter's answer. It overrides the session that the voter had at that time.
type pollResult struct {
	presence Presence
	session  uint64
}

func appendVoters(b []byte, list []Voter) []byte {
	for _, v := range list {
		voting := uint64(0)
		if v.Voting {
			voting = 1
		}
		b = binary.AppendUvarint(fields.AppendText(fields.AppendText(b, v.ID), v.Addr), voting)
	}
	return binary.AppendUvarint(b, 0) // an empty name ends the list
}

func readVoters(w *fields.Reader) (list []Voter) {
	for id := w.Text(); id != "" && !w.Bad; id = w.Text() {
		list = append(list, Voter{Server{id, w.Text()}, w.Uvarint() == 1})
	}
	if w.Bad {
		return nil
	}
	return list
}

// learn stores the Raft configuration of st, unless a more advanced voter has sent one. Generations
// are compared before indexes, because a node without a log also receives responses from a
// superseded generation, whose log may be longer.
func (r *roster) learn(st peerStatus) {
	r.mu.Lock()
	defer r.mu.Unlock()
	generationsAhead := r.generationsAheadLocked(st.cluster)
	upToDate := generationsAhead > 0 || (generationsAhead == 0 && st.applied >= r.applied)
	if len(st.voters) > 0 && upToDate {
		r.config, r.applied, r.cluster = st.voters, st.applied, st.cluster
	}
}

// superseded reports whether a voter of a later generation than cluster has responded.
func (r *roster) superseded(cluster core.ClusterID) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.generationsAheadLocked(cluster) < 0
}

// generationsAheadLocked compares cluster with the roster's. It returns 0 for another cluster name.
func (r *roster) generationsAheadLocked(cluster core.ClusterID) int32 {
	if !cluster.SameName(r.cluster) {
		return 0
	}
	return int32(binary.BigEndian.Uint32(cluster[12:]) - binary.BigEndian.Uint32(r.cluster[12:]))
}

// configuration returns the Raft configuration on any node. It is empty on a follower until a
// voter has sent it.
func (n *Node) configuration() []Voter {
	if list := n.Voters(); len(list) > 0 {
		return list
	}
	n.roster.mu.Lock()
	defer n.roster.mu.Unlock()
	return slices.Clone(n.roster.config)
}

// Roster returns the voters, ordered by name. It works on any node, also without a leader, and
// does not block.
func (n *Node) Roster() []VoterStatus {
	config, members := n.configuration(), n.Members()
	sessions := make(map[string]*core.Session, len(config))
	for _, s := range members {
		sessions[s.Node] = s
	}
	if len(config) == 0 {
		for _, s := range members {
			if s.Info.Voter {
				config = append(config, Voter{Server{s.Node, s.Info.Address}, true})
			}
		}
	}
	leader, _ := n.leader()
	quorum := n.staleness() < quorumWindow

	r := &n.roster
	r.mu.Lock()
	defer r.mu.Unlock()
	list, next := make([]VoterStatus, len(config)), make(map[string]VoterStatus, len(config))
	for i, v := range config {
		st, epoch := VoterStatus{Voter: v}, uint64(0)
		if s := sessions[v.ID]; s != nil {
			st.Presence, epoch = presence(s.Info.Voter), s.Epoch
		}
		if p, ok := r.polled[v.ID]; ok && p.session == epoch {
			st.Presence = p.presence
		}
		if v.ID == n.cfg.ID {
			st.Presence = presence(n.cfg.Voter)
		}
		st.Leader = quorum && st.Presence == AsVoter && v.Addr == leader
		switch before, known := r.last[v.ID]; {
		case known && before.Presence == st.Presence && before.Voting == st.Voting:
			st.Since = before.Since
		case r.last != nil:
			st.Since = time.Now()
		}
		st.Addr = v.Dialable()
		list[i], next[v.ID] = st, st
	}
	if r.last != nil || n.session.Load() != nil { // before that, this node is still catching up
		r.last = next
	}
	slices.SortFunc(list, func(a, b VoterStatus) int { return strings.Compare(a.ID, b.ID) })
	return list
}

func presence(voter bool) Presence {
	if voter {
		return AsVoter
	}
	return AsFollower
}

// runRoster keeps the roster current. It sends no request while all voters vote.
func (n *Node) runRoster(ctx context.Context) {
	for sleep.For(ctx, rosterEvery); ctx.Err() == nil; sleep.For(ctx, rosterEvery) {
		list := n.Roster()
		if n.staleness() >= staleVoter {
			n.poll(ctx, list)
			continue
		}
		n.poll(ctx, doubted(list, n.Members()))
		if n.raft == nil && n.unsettled(list) {
			if leader, _ := n.leader(); leader != "" {
				_, _ = n.askStatus(ctx, leader) // for its configuration; the next round repeats it
			}
		}
	}
}

// unsettled reports whether the configuration may be about to change, or has changed.
func (n *Node) unsettled(list []VoterStatus) bool {
	voting := 0
	for _, s := range n.Members() {
		if s.Info.Voter {
			voting++
		}
	}
	return voting != len(list) || slices.ContainsFunc(list, func(v VoterStatus) bool { return v.Presence != AsVoter || !v.Voting })
}

// doubted returns the voters that have a session but failed the last poll. A new leader extends
// all sessions, including that of the crashed leader before it.
func doubted(list []VoterStatus, members []*core.Session) []VoterStatus {
	return slices.DeleteFunc(slices.Clone(list), func(v VoterStatus) bool {
		return v.Presence != Absent || !slices.ContainsFunc(members, func(s *core.Session) bool { return s.Node == v.ID })
	})
}

// poll asks the given voters what they are, and replaces the results of the previous poll.
func (n *Node) poll(ctx context.Context, list []VoterStatus) {
	found, polled := n.Reach(ctx, list), make(map[string]pollResult, len(list))
	for _, v := range list {
		polled[v.ID] = pollResult{presence: found[v.ID]}
	}
	for _, s := range n.Members() {
		if p, ok := polled[s.Node]; ok {
			polled[s.Node] = pollResult{p.presence, s.Epoch}
		}
	}
	n.roster.mu.Lock()
	defer n.roster.mu.Unlock()
	n.roster.polled = polled
}

// Reach asks the given voters, all at once, and returns the presence of those that respond. It
// blocks for up to 2 s.
func (n *Node) Reach(ctx context.Context, list []VoterStatus) map[string]Presence {
	var mu sync.Mutex
	var asked sync.WaitGroup
	found := map[string]Presence{n.cfg.ID: presence(n.cfg.Voter)}
	for _, v := range list {
		addr := v.Addr
		if n.stream != nil && n.stream.moved.get(v.ID) != "" {
			addr = n.stream.moved.get(v.ID)
		}
		if v.ID == n.cfg.ID || addr == "" || n.cfg.Peers == nil {
			continue
		}
		asked.Go(func() {
			if st, err := n.askStatusOnce(ctx, addr); err == nil && st.node == v.ID {
				mu.Lock()
				defer mu.Unlock()
				found[v.ID] = presence(st.knows != knowsNothing)
			}
		})
	}
	asked.Wait()
	return found
}
