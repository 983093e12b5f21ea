// SPDX-License-Identifier: MIT

package identity

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
)

// Log is a node's copy of the Raft state, with its lease.
type Log interface {
	// Generation counts from 0, so it is 1 less than Cluster.Generation.
	Generation() uint64
	Applied() uint64
	Members() []*core.Session
	Get(key string) (core.KV, bool)
	List(prefix string) []core.KV
	// Put returns the log index of the write, after this copy has applied it.
	Put(ctx context.Context, key string, value []byte, ephemeral bool) (uint64, error)
	// SetIdentity keeps a label for Parse where processes without a node can read it.
	SetIdentity(label []byte) error
}

// A node may write only keys that have its name after the prefix.
const (
	// proposalPrefix + "NODE/RANDOM" has a proposal. The first proposal of a generation decides its ID.
	proposalPrefix = "identity/"
	// heartbeatPrefix + "NODE/SERVICE" has the node's last heartbeat, and the one that it was to replace.
	heartbeatPrefix = "heartbeat/"
	barrierPrefix   = "barrier/"
)

type proposal struct {
	Cluster
	// Scope is Guard.scope of the proposing node, whose database Sample describes.
	Scope  string `json:"scope"`
	Sample sample `json:"sample"`
}

// scope distinguishes the databases of a cluster that has several.
func (g *Guard) scope() string {
	return g.Service + " " + strings.Join(slices.Sorted(slices.Values(g.Roles)), ",")
}

// proposals returns the newest identity in the log, if any, and the proposals in this node's scope,
// oldest first.
func (g *Guard) proposals(log Log) (newest Cluster, scoped []proposal, err error) {
	// List is no snapshot: of the entries that are applied meanwhile, it can return a later proposal
	// and miss the deciding one. Only the proposals up to the applied index are complete.
	applied := log.Applied()
	list := slices.DeleteFunc(log.List(proposalPrefix), func(kv core.KV) bool { return kv.Version > applied })
	slices.SortStableFunc(list, func(a, b core.KV) int { return cmp.Compare(a.Version, b.Version) })
	for _, kv := range list {
		var p proposal
		if err := json.Unmarshal(kv.Value, &p); err != nil {
			return newest, scoped, fmt.Errorf("key %s of the Raft log: %w", kv.Key, err)
		}
		if p.Generation > newest.Generation {
			newest = p.Cluster
		}
		if p.Scope == g.scope() {
			scoped = append(scoped, p)
		}
	}
	return newest, scoped, nil
}

// propose records a sample of the accepted database r, and sets the ID if the generation has none.
func (g *Guard) propose(ctx context.Context, log Log, r Record) error {
	pages, err := g.DB.Scan(ctx)
	if err != nil {
		return err
	}
	p := proposal{Cluster: g.own, Scope: g.scope(), Sample: newSample(pages)}
	p.Former = slices.Clone(p.Former)
	for i := range p.Former {
		if p.Former[i].Index == unbounded {
			p.Former[i].Index = lastHeartbeat(log)
		}
	}
	if r.Generation == p.Generation {
		p.ID, p.Former = r.ID, withAncestors(p.Former, r.Former...)
	} else {
		p.ID, p.Former = randomID(), withAncestors(p.Former, r.lineage()...)
	}
	value, err := json.Marshal(p)
	if err != nil {
		return err
	}
	if _, err := log.Put(ctx, proposalPrefix+g.Node+"/"+randomID(), value, false); err != nil {
		return err
	}
	g.own, _, err = g.proposals(log)
	return err
}

func lastHeartbeat(log Log) (index uint64) {
	for _, kv := range log.List(heartbeatPrefix) {
		index = max(index, kv.Version)
	}
	return index
}

func (g *Guard) heartbeatKey(node string) string { return heartbeatPrefix + node + "/" + g.Service }

// isCurrent reports whether r is the last heartbeat of one of this cluster's nodes.
func (g *Guard) isCurrent(log Log, r Record) bool {
	kv, _ := log.Get(g.heartbeatKey(r.Node))
	return r.ID == g.own.ID && slices.Contains(strings.Fields(string(kv.Value)), r.Heartbeat)
}

// beat replaces the record was with a new heartbeat.
func (g *Guard) beat(ctx context.Context, log Log, was Record) (err error) {
	next := Record{Cluster: g.own, Node: g.Node, Heartbeat: randomID(), At: time.Now().UnixMilli()}
	next.Index, err = log.Put(ctx, g.heartbeatKey(g.Node), []byte(next.Heartbeat+" "+was.Heartbeat), false)
	if err != nil {
		return err
	}
	if err := swap(ctx, g.DB, was, next); err != nil {
		return err
	}
	g.last, g.newest = next, next
	return nil
}

// catchUp returns when the copy has all entries that were committed before the call.
func (g *Guard) catchUp(ctx context.Context, log Log) error {
	_, err := log.Put(ctx, barrierPrefix+g.Node, nil, true)
	return err
}
