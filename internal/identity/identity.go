// SPDX-License-Identifier: MIT

// Package identity ties a database to one cluster, or to one standalone node; see standalone.go.
//
// Each generation of a cluster has a random ID. The Raft log has it in ordinary keys, and the database
// in one row of a separate table. A node compares them before it hosts
// an actor, and then periodically.
//
// An ID alone cannot tell a cluster from one that runs on copies of its disks, or an own backup from
// the live database of the cluster that a staging cluster was made from. So the row is also a
// heartbeat. Each heartbeat is in the Raft log before it is in the database, and carries its log index.
package identity

import (
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"math"
	"slices"
)

// Cluster identifies one generation of a cluster. The zero value is a standalone node.
type Cluster struct {
	Name string `json:"name,omitempty"`
	// ID is empty until this generation has accepted a database.
	ID string `json:"id,omitempty"`
	// Generation counts from 1, as in a fence.
	Generation uint64 `json:"generation"`
	// Former lists the generations that this one continues.
	Former []Ancestor `json:"former,omitempty"`
}

// Ancestor is an earlier generation, up to the index of its last known heartbeat.
type Ancestor struct {
	ID    string `json:"id"`
	Index uint64 `json:"index"`
}

// unbounded is the Index of an Ancestor whose successor has not accepted a database yet.
const unbounded = math.MaxUint64

// Parse returns the cluster with this name and generation. label is from Log.SetIdentity. It may be
// empty, or from an earlier generation.
func Parse(label []byte, name string, generation uint64) Cluster {
	var c Cluster
	if json.Unmarshal(label, &c) != nil {
		c = Cluster{}
	}
	return c.at(name, generation)
}

func (c Cluster) at(name string, generation uint64) Cluster {
	if c.Generation != generation {
		c.Former, c.ID = withAncestors(c.Former, Ancestor{c.ID, unbounded}), ""
	}
	c.Name, c.Generation = name, generation
	return c
}

// Known reports whether the cluster has an ID in this or an earlier generation.
func (c Cluster) Known() bool { return c.ID != "" || len(c.Former) > 0 }

func (c Cluster) has(id string) bool {
	return id != "" && (c.ID == id || slices.ContainsFunc(c.Former, func(a Ancestor) bool { return a.ID == id }))
}

func (c Cluster) relatedTo(other Cluster) bool {
	return c.has(other.ID) || slices.ContainsFunc(other.Former, func(a Ancestor) bool { return c.has(a.ID) })
}

func (c Cluster) String() string {
	text := "a cluster"
	if c.Name != "" {
		text = fmt.Sprintf("the cluster %q", c.Name)
	}
	if c.ID == "" {
		return fmt.Sprintf("%s (no ID yet, generation %d)", text, c.Generation)
	}
	return fmt.Sprintf("%s (ID %s, generation %d)", text, c.ID, c.Generation)
}

// withAncestors returns a copy of list that includes more, with the greatest index of each ID.
func withAncestors(list []Ancestor, more ...Ancestor) []Ancestor {
	list = slices.Clone(list)
	for _, a := range more {
		if i := slices.IndexFunc(list, func(b Ancestor) bool { return b.ID == a.ID }); i >= 0 {
			list[i].Index = max(list[i].Index, a.Index)
		} else if a.ID != "" {
			list = append(list, a)
		}
	}
	return list
}

func randomID() string {
	var b [8]byte
	_, _ = rand.Read(b[:]) // never fails, see crypto/rand
	return hex.EncodeToString(b[:])
}

// Record names the owner of a database. Its ID is empty unless that is a cluster.
type Record struct {
	Cluster
	// Node has written the record.
	Node string `json:"node,omitempty"`
	// Heartbeat is random, and Index is its position in the Raft log. Both are zero after Reserve.
	Heartbeat string `json:"heartbeat,omitempty"`
	Index     uint64 `json:"index,omitempty"`
	// At is the time of the heartbeat by the writer's clock, in milliseconds since 1970. Records of earlier releases lack it.
	At int64 `json:"at,omitempty"`
	// Noted is the generation in the row that recover and adopt write in all versions.
	Noted uint64 `json:"-"`
	// Lease is set if a standalone node has written the record. The other stored fields are then zero.
	Lease *Lease `json:"standalone,omitempty"`
	// Copy is set if the command copy-database has written the record. No node may then use the database.
	Copy *Copy `json:"copy,omitempty"`
}

// Identical is Same, but also tells the writes of standalone nodes apart.
func (r Record) Identical(other Record) bool {
	return r.Same(other) && r.Lease.version() == other.Lease.version()
}

// MayRun reports whether the owner writes heartbeats, unless it has crashed or is a stopped cluster.
func (r Record) MayRun() bool { return r.Heartbeat != "" || r.Lease.isHeld() }

// Same reports whether both records stem from one write of a cluster, or both from none.
func (r Record) Same(other Record) bool { return r.ID == other.ID && r.Heartbeat == other.Heartbeat }

// precedes reports whether r is an earlier heartbeat of the cluster that wrote other. A cluster on copies of its
// disks can write a lower index too, but only after Silence. The comparison allows for clocks that differ by half of that.
func (r Record) precedes(other Record) bool {
	earlierIndex := r.ID == other.ID && r.Index < other.Index
	return earlierIndex && r.At != 0 && r.At < other.At+(Silence/2).Milliseconds()
}

// Newest returns the generation that owns the database, or 0.
func (r Record) Newest() uint64 { return max(r.Generation, r.Noted) }

func (r Record) lineage() []Ancestor { return withAncestors(r.Former, Ancestor{r.ID, r.Index}) }

func (r Record) String() string {
	switch {
	case r.Lease != nil && r.Noted == 0:
		return "a standalone node"
	case r.Noted > r.Generation:
		return Cluster{Name: r.Name, Generation: r.Noted}.String()
	case r.Node == "":
		return r.Cluster.String()
	}
	return fmt.Sprintf("%v of the node %q", r.Cluster, r.Node)
}

// Relation is what a database is to a cluster.
type Relation int

const (
	Unmarked   Relation = iota // it is new, a standalone node's, or from an older version
	Own                        // it has the cluster's ID
	Reserved                   // recover or adopt has prepared it for this generation
	Older                      // it is a backup from an earlier generation
	Superseded                 // a later generation owns it
	Foreign                    // another cluster owns it
)

// Compare returns the relation of the database with the record r to the cluster c.
func (c Cluster) Compare(r Record) Relation {
	newer, sameName := r.Newest() > c.Generation, r.Name == "" || r.Name == c.Name
	unclaimed := r.Heartbeat == "" || r.Noted > r.Generation
	// A record that was reserved in an unmarked database has no ancestors to compare.
	reservedUnmarked := r.Heartbeat == "" && len(r.Former) == 0
	mayContinue := !c.Known() || c.relatedTo(r.Cluster) || reservedUnmarked
	switch {
	case newer && mayContinue && sameName && c.Generation > 0:
		return Superseded
	case newer:
		return Foreign
	case r.ID == "":
		return Unmarked
	case r.ID == c.ID:
		return Own
	case c.ID == "" && r.Newest() == c.Generation && unclaimed && mayContinue && sameName:
		return Reserved
	case slices.ContainsFunc(c.Former, func(a Ancestor) bool { return a.ID == r.ID && r.Index <= a.Index }):
		return Older
	}
	return Foreign
}

// RefusalError reports that a node must not use a database. Its text includes the remedies.
type RefusalError struct{ text string }

func (e *RefusalError) Error() string { return e.text }

// Refusal returns an error that is both cause and a RefusalError, and so ends a start at once.
func Refusal(cause error) error { return fmt.Errorf("%w%w", cause, new(RefusalError)) }

const remedies = "correct -db; or, if the database is a copy or its owner is permanently gone, stop all nodes and run the command adopt " +
	"to give it to this cluster, or dev-copy to use it on a standalone node"

func refuse(format string, args ...any) error {
	return &RefusalError{fmt.Sprintf(format, args...) + " (see docs/incidents/recovery.md)"}
}

// Check returns a RefusalError if the relation is Superseded or Foreign, or if r has a Copy.
func (c Cluster) Check(r Record) error {
	switch relation := c.Compare(r); {
	case r.Copy != nil:
		return r.Copy.Refusal()
	case relation == Superseded:
		return refuse("the database belongs to %v, which has superseded this node's, %v; "+
			"start the node on which recover or adopt has run, and then restart this one; if that is not this node's cluster, %s", r, c, remedies)
	case relation != Foreign:
		return nil
	case c.Generation == 0:
		return refuse("the database belongs to %v, but this node is standalone; correct -db, add -peers to join that cluster, "+
			"or run the command dev-copy if the database is a copy; adopt gives it to a new cluster", r)
	}
	return refuse("the database belongs to %v, but this node belongs to %v; %s", r, c, remedies)
}

// SecondCluster returns the refusal for a voter that would create a new cluster with this name.
func SecondCluster(name string, r Record) error {
	return refuse("the database belongs to %v, but none of its nodes responds and -data has no Raft log, "+
		"so this node would create a second cluster %q; start the other voters, or %s", r, name, remedies)
}
