// SPDX-License-Identifier: MIT

// The cluster's events. Each node records the changes that it sees, and a starting node exchanges logs with the two
// oldest nodes. The node that serves the page does so with each node whose digest it has not merged, so all nodes show the
// same events. A cluster whose console is closed sends no message, except at the start of a node.

package console

import (
	"cmp"
	"context"
	"fmt"
	"hash/fnv"
	"slices"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
)

const (
	maxEvents = 100
	// A starting node exchanges logs with inheritedLogs nodes, and asks at most inheritAttempts.
	inheritedLogs, inheritAttempts = 2, 5
)

// change is what happens to a node lease. Nodes exchange these numbers.
type change int

const (
	joined change = iota
	elected
	draining
	ended
)

// observation is a change as one node has seen it. Session and Change identify it, except for an election.
type observation struct {
	At      time.Time
	Node    string
	Session uint64
	Change  change
	Voter   bool
	// Graceful reports that a lease has ended after its node was draining.
	Graceful bool
}

// mergeObservations returns the newest maxEvents changes, oldest first, each with the time of its first observation.
func mergeObservations(a, b []observation) (merged []observation) {
	all := slices.Concat(a, b)
	slices.SortFunc(all, func(x, y observation) int {
		return cmp.Or(x.At.Compare(y.At), cmp.Compare(x.Session, y.Session), cmp.Compare(x.Change, y.Change))
	})
	var leader uint64
	for _, o := range all {
		i := slices.IndexFunc(merged, func(known observation) bool { return known.Session == o.Session && known.Change == o.Change })
		switch {
		case o.Change == elected:
			if o.Session != leader {
				merged, leader = append(merged, o), o.Session
			}
		case i < 0:
			merged = append(merged, o)
		default:
			merged[i].Graceful = merged[i].Graceful || o.Graceful // a node can miss a short drain
			merged[i].Voter = merged[i].Voter || o.Voter
		}
	}
	return last(merged, maxEvents)
}

func (o observation) event() Event {
	e := Event{At: o.At, Node: o.Node, Voter: o.Voter}
	switch {
	case o.Change == joined:
		e.Joined, e.Text = true, Text{o.Node + " joined the cluster", o.Node + " 已加入"}
	case o.Change == elected:
		e.Text = Text{o.Node + " became the leader", o.Node + " 成为领导者"}
	case o.Change == draining:
		e.Text = Text{o.Node + " is draining: it hands over its actors and stops", o.Node + " 正在停机并移交 actor"}
	case o.Graceful:
		e.Text = Text{o.Node + " left the cluster", o.Node + " 已离开"}
	default:
		e.Bad, e.Gone = true, true
		e.Text = Text{o.Node + " crashed or is unreachable; other nodes take over its actors", o.Node + " 已失联，其余节点接管其 actor"}
	}
	return e
}

// eventLog has the events that one node knows.
type eventLog struct {
	desk *admin.Desk

	mu      sync.Mutex
	list    []observation
	digest  string          // of list; empty without events
	members []troupe.Member // at the last change
	leader  uint64          // the session of the last known leader
	merged  map[string]bool // the current digests of other nodes whose logs are merged into list
}

// start begins to record when the node has its lease. Before that, the node replays old changes of the Raft log.
func (l *eventLog) start(ctx context.Context) {
	node := l.desk.Node()
	if !node.Inspect().Clustered() {
		return
	}
	for node.Health().Lease != "live" {
		if !pause(ctx, startPoll, nil) {
			return
		}
	}
	older := slices.DeleteFunc(node.Members(), func(m troupe.Member) bool { return m.Name == node.Name() })
	l.mu.Lock()
	l.members = slices.Clone(older)
	l.mu.Unlock()
	node.WatchMembers(func(troupe.MemberEvent) { l.noteMembers() })
	l.noteMembers()

	slices.SortFunc(older, func(a, b troupe.Member) int { return cmp.Compare(a.Session, b.Session) })
	inherited := 0
	for _, m := range older[:min(len(older), inheritAttempts)] {
		if inherited < inheritedLogs && l.exchange(ctx, m.Name) {
			inherited++
		}
	}
}

// noteMembers records how the members have changed since its last call.
func (l *eventLog) noteMembers() {
	l.mu.Lock()
	defer l.mu.Unlock()
	now, members := time.Now(), l.desk.Node().Members()
	var seen []observation
	note := func(m troupe.Member, c change) {
		seen = append(seen, observation{At: now, Node: m.Name, Session: m.Session, Change: c, Voter: m.Voter, Graceful: c == ended && m.Draining})
	}
	before := make(map[uint64]troupe.Member, len(l.members))
	for _, m := range l.members {
		before[m.Session] = m
	}
	for _, m := range members {
		old, isKnown := before[m.Session]
		if !isKnown {
			note(m, joined)
		}
		if m.Draining && !old.Draining {
			note(m, draining)
		}
		delete(before, m.Session)
	}
	for _, m := range before {
		note(m, ended)
	}
	l.members = members
	l.addLocked(seen)
}

// noteLeader takes troupe.Health.Leader. The first leader that a node sees may have been elected long ago.
func (l *eventLog) noteLeader(addr string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	i := slices.IndexFunc(l.members, func(m troupe.Member) bool { return m.Addr == addr })
	if i < 0 {
		return
	}
	m := l.members[i]
	if l.leader != 0 && l.leader != m.Session {
		l.addLocked([]observation{{At: time.Now(), Node: m.Name, Session: m.Session, Change: elected, Voter: true}})
	}
	l.leader = m.Session
}

func (l *eventLog) addLocked(seen []observation) {
	if len(seen) == 0 {
		return
	}
	for i := range seen {
		seen[i].At = seen[i].At.UTC() // drops the monotonic reading, which other nodes do not have
	}
	l.list = mergeObservations(l.list, seen)
	hash := fnv.New64a()
	fmt.Fprint(hash, l.list)
	l.digest = fmt.Sprintf("%x", hash.Sum64())
}

func (l *eventLog) currentDigest() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.digest
}

// merge adds the observations of another node, and returns the whole log.
func (l *eventLog) merge(seen []observation) []observation {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.addLocked(seen)
	return slices.Clone(l.list)
}

func (l *eventLog) answer(_ context.Context, q admin.Question) (any, error) {
	var seen []observation
	if err := q.Read(&seen); err != nil {
		return nil, err
	}
	return l.merge(seen), nil
}

// exchange gives this node and another one the events of both, and reports whether that node has responded.
func (l *eventLog) exchange(ctx context.Context, node string) bool {
	var seen []observation
	if l.desk.AskNode(ctx, node, askEvents, l.merge(nil), &seen) != nil {
		return false
	}
	l.merge(seen)
	return true
}

// ofCluster returns the events of this node and of the given nodes, newest first.
func (l *eventLog) ofCluster(ctx context.Context, nodes []Node) []Event {
	l.mu.Lock()
	own, before := l.digest, l.merged
	l.mu.Unlock()
	isMerged := make([]bool, len(nodes))
	var exchanges sync.WaitGroup
	for i, n := range nodes {
		isMerged[i] = n.EventsDigest == "" || n.EventsDigest == own || before[n.EventsDigest]
		if !isMerged[i] {
			exchanges.Go(func() { isMerged[i] = l.exchange(ctx, n.Name) })
		}
	}
	exchanges.Wait()

	l.mu.Lock()
	defer l.mu.Unlock()
	l.merged = make(map[string]bool)
	for i, n := range nodes {
		if isMerged[i] {
			l.merged[n.EventsDigest] = true
		}
	}
	events := make([]Event, 0, len(l.list))
	for _, o := range slices.Backward(l.list) {
		events = append(events, o.event())
	}
	return events
}
