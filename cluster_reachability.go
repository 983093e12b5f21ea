// SPDX-License-Identifier: MIT

// Reachability: a node that no message reaches must not keep its actors.
//
// A node renews its lease over connections that it has dialed, possibly months ago. The lease
// therefore does not prove that other nodes can connect to it. Three steps close that gap, and none
// sends anything while all message connections are up:
//
//  1. A node that cannot connect to a member reports that in the metadata store.
//  2. The member dials the reporter, since a connection carries messages in both directions. This
//     covers a wrong advertised address, and a firewall against incoming connections.
//  3. If the member cannot open any new connection either, it closes the old ones that carry its
//     lease and its vote. It returns like a partitioned node, as soon as it can connect.
//
// If two nodes can dial others but neither accepts connections, they keep serving the other nodes.
// They report Health.NoRouteTo, and a non-voter is then not ready.
//
// A false report does no harm, because the member tests its connections itself.

package troupe

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
	"github.com/troupe-go/troupe/transport"
)

const (
	// unreachablePrefix and the reporter's name are the key of an unreachableReport. The key ends
	// with the reporter's lease.
	unreachablePrefix = "unreachable/"

	reachabilityEvery = 500 * time.Millisecond
	// reportAfter and probeAfter are how long a connection is down before steps 1 and 3.
	reportAfter = 2 * time.Second
	probeAfter  = 4 * time.Second
	// noRouteAfter leaves time for a relay, and for step 3 on the other node.
	noRouteAfter = 15 * time.Second
	// A probe dials up to probeTargets members.
	probeEvery   = 2 * time.Second
	probeTimeout = 5 * time.Second
	probeTargets = 5
)

// unreachableReport lists the members that a node cannot connect to.
type unreachableReport struct {
	Sessions []uint64 `json:"sessions"`
	// Connects is set if the reporter can open new connections to another member.
	Connects bool `json:"connects,omitempty"`
}

// reachability is the state of runReachability.
type reachability struct {
	cl        *cluster
	downSince map[uint64]time.Time // by session
	probedAt  time.Time
	connects  bool // the result of the last probe
	expired   bool // as last logged
}

// runReachability ends with the cluster, or when the node drains.
func (cl *cluster) runReachability() {
	r := &reachability{cl: cl}
	for cl.sleep(reachabilityEvery) && !cl.draining.Load() {
		r.logExpiry()
		if cl.session.Load().Gate() != core.GateLive {
			r.downSince, r.connects = nil, false
			cl.noRouteTo.Store("")
			continue
		}
		r.linkReporters()
		r.noteLinks()
		r.checkSelf()
		cl.noRouteTo.Store(r.unroutedMember())
		if err := r.report(); err != nil {
			cl.log.Debug("troupe: failed to report unreachable nodes", "err", err) // the next round repeats it
		}
	}
}

func (cl *cluster) certificateExpired() bool {
	c := cl.cfg.Credentials
	return c != nil && time.Now().After(c.NotAfter())
}

// logExpiry only logs: the transport closes the connections, which ends the lease.
func (r *reachability) logExpiry() {
	cl, before := r.cl, r.expired
	r.expired = cl.certificateExpired()
	switch {
	case r.expired && !before:
		cl.log.Error("troupe: node certificate expired, other nodes refuse this node until it is renewed", "end", cl.cfg.Credentials.NotAfter())
	case before && !r.expired:
		cl.log.Info("troupe: node certificate renewed", "end", cl.cfg.Credentials.NotAfter())
	}
}

// reporters yields the members that cannot connect to this node.
func (r *reachability) reporters(yield func(Member, unreachableReport) bool) {
	own := r.cl.session.Load().Epoch()
	for _, m := range r.cl.view.Load().members {
		kv, ok := r.cl.meta.Get(unreachablePrefix + m.Name)
		if !ok {
			continue
		}
		var report unreachableReport
		if err := json.Unmarshal(kv.Value, &report); err != nil {
			r.cl.log.Debug("troupe: invalid report of unreachable nodes", "from", m.Name, "err", err)
			continue
		}
		if slices.Contains(report.Sessions, own) && !yield(m, report) {
			return
		}
	}
}

// linkReporters creates the links to the reporters, which noteLinks dials.
func (r *reachability) linkReporters() {
	cl := r.cl
	for m := range r.reporters {
		link, err := cl.link(m.Session)
		if err == nil && link.down.Load() { // an error means that the member has left
			cl.node.repeats.Warn(cl.log, "troupe: another node cannot connect to this node; check the advertised address, the firewall and the certificates",
				"member", m.Name, "advertised", cl.ep.Self().Addr)
		}
	}
}

// noteLinks updates downSince, and makes sure that those links are being dialed.
func (r *reachability) noteLinks() {
	r.cl.mu.Lock()
	links := slices.Collect(maps.Values(r.cl.links))
	r.cl.mu.Unlock()
	down := make(map[uint64]time.Time)
	for _, link := range links {
		if !link.down.Load() {
			continue
		}
		since, known := r.downSince[link.session]
		if !known {
			since = time.Now()
			_ = link.dial() // it fails only if the link is closed, or is dialing already
		}
		down[link.session] = since
	}
	r.downSince = down
}

// downFor returns the sorted sessions to which there has been no connection for d.
func (r *reachability) downFor(d time.Duration) (sessions []uint64) {
	for session, since := range r.downSince {
		if time.Since(since) >= d {
			sessions = append(sessions, session)
		}
	}
	slices.Sort(sessions)
	return sessions
}

// report brings this node's key up to date.
func (r *reachability) report() error {
	cl := r.cl
	key, down := unreachablePrefix+cl.node.name, r.downFor(reportAfter)
	stored, exists := cl.meta.Get(key)
	if len(down) == 0 && !exists {
		return nil
	}
	ctx, cancel := context.WithTimeout(cl.ctx, reportAfter)
	defer cancel()
	if len(down) == 0 {
		return cl.session.Load().Delete(ctx, key, 0)
	}
	value, err := json.Marshal(unreachableReport{down, r.connects})
	if err == nil && !bytes.Equal(value, stored.Value) {
		_, err = cl.session.Load().Put(ctx, key, value, true)
	}
	return err
}

// checkSelf finds out whether a lasting failure to connect is this node's fault, and takes step 3.
func (r *reachability) checkSelf() {
	cl, down := r.cl, r.downFor(probeAfter)
	if len(down) == 0 {
		r.connects = false
		return
	}
	if time.Since(r.probedAt) < probeEvery {
		return
	}
	err := cl.probeMembers()
	r.probedAt, r.connects = time.Now(), err == nil
	if r.connects || cl.ctx.Err() != nil || cl.draining.Load() {
		return
	}
	for m, report := range r.reporters {
		// A fault of all nodes must not end a quorum that old connections still carry.
		spareVoter := cl.cfg.Voter && report.Connects && cl.node.Quorum().Spare() > 0
		dispensable := !cl.cfg.Voter || spareVoter
		if dispensable && slices.Contains(down, m.Session) {
			cl.node.repeats.Warn(cl.log, "troupe: cannot connect to any node, giving up the node lease", "err", err)
			cl.rpc.Disconnect()
			cl.meta.Disconnect()
			return
		}
	}
}

// unroutedMember returns the value of Health.NoRouteTo. An untrusted gateway cannot cause one.
func (r *reachability) unroutedMember() string {
	if !r.connects {
		return ""
	}
	down := r.downFor(noRouteAfter)
	for m, report := range r.reporters {
		if report.Connects && len(m.Kinds) > 0 && !onlyGate(m.Roles) && slices.Contains(down, m.Session) {
			return m.Name
		}
	}
	return ""
}

// probeMembers returns nil if this node can open a new connection to another member. It prefers voters.
func (cl *cluster) probeMembers() error {
	var voters, others []string
	for _, m := range cl.view.Load().members {
		switch {
		case m.Name == cl.node.name:
		case m.Voter:
			voters = append(voters, m.Addr)
		default:
			others = append(others, m.Addr)
		}
	}
	addrs := slices.Concat(voters, others)
	errs := make([]error, min(len(addrs), probeTargets))
	ctx, cancel := context.WithCancel(cl.ctx)
	defer cancel()
	var dials sync.WaitGroup
	for i := range errs {
		dials.Go(func() {
			_, errs[i] = cl.handshake(ctx, addrs[i])
			if errs[i] == nil {
				cancel()
			}
		})
	}
	dials.Wait()
	if slices.Contains(errs, nil) {
		return nil
	}
	return errors.Join(errs...)
}

// handshake returns the identity that the node at addr presents on a new connection.
func (cl *cluster) handshake(ctx context.Context, addr string) (transport.Peer, error) {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	conn, err := cl.rpc.Dial(ctx, addr)
	if err != nil {
		return transport.Peer{}, err
	}
	defer conn.Close()
	peer, _ := transport.PeerOf(conn) // every stream has one
	return peer, nil
}
