// SPDX-License-Identifier: MIT

// Database identity: a node uses only the databases of its own cluster, and one standalone node uses a
// database at a time. See package internal/identity.

package troupe

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/internal/cluster/metastore"
	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
	"github.com/troupe-go/troupe/internal/identity"
)

// ownerCheckTimeout limits one comparison with a database.
const ownerCheckTimeout = 10 * time.Second

// reloginTime is how long the players of a standalone node's predecessor need to log in again.
const reloginTime = 5 * time.Second

// databases are the services of a node that belong to one cluster.
type databases struct {
	pending, verified []*identity.Guard // written during Start only
	watching          sync.WaitGroup
	refusal           atomic.Pointer[string]
}

func (d *databases) unverified() bool { return len(d.pending) > 0 }

// superseded returns why the node no longer serves, or "".
func (d *databases) superseded() string {
	if text := d.refusal.Load(); text != nil {
		return *text
	}
	return ""
}

// findDatabases creates a guard for each database that was passed to Provide.
func (n *Node) findDatabases() {
	names := make(map[identity.Database]string) // one database may be provided under several types
	for typ, service := range *n.services.Load() {
		var db identity.Database
		n.guard("a service that embeds a nil *orm.DB", func() { db = identity.Of(service) })
		if db != nil && (names[db] == "" || typ.String() < names[db]) {
			names[db] = typ.String()
		}
	}
	for db, name := range names {
		g := &identity.Guard{DB: db, Service: name, Node: n.name, Logger: n.log}
		if n.cluster != nil {
			g.Cluster, g.Roles = n.cluster.cfg.Name, n.cluster.cfg.Roles
		}
		if n.cluster != nil || db.Shared() {
			n.databases.pending = append(n.databases.pending, g)
		}
	}
	// With one order, two standalone nodes do not wait for each other.
	slices.SortFunc(n.databases.pending, func(a, b *identity.Guard) int { return strings.Compare(a.Service, b.Service) })
}

// acquireDatabases waits until no other standalone node uses the node's databases. It runs before the
// node accepts messages.
func (n *Node) acquireDatabases(ctx context.Context) error {
	p := n.process()
	p.LastID = n.ids.lastID
	for _, g := range n.databases.pending {
		err := p.Acquire(ctx, g.DB, n.log)
		switch {
		case errors.Is(err, identity.ErrNoTable): // a custom store with a fixed set of tables
			n.log.Warn("troupe: cannot check the owner of the database", "err", err)
		case err != nil:
			return err
		default:
			n.databases.verified = append(n.databases.verified, g)
		}
	}
	if len(n.databases.pending) > 0 {
		n.startEpochsAt(p.Now()) // the predecessor's clock may be ahead
		p.Renew(n.log, n.supersede)
	}
	if p.Predecessor().Players > 0 {
		n.monitor.ExpectLogins(n.now() + int64(reloginTime))
	}
	n.databases.pending = nil
	return nil
}

// process returns the leases of a standalone node, and nil in a cluster. Package server replaces the service.
func (n *Node) process() *identity.Process {
	p, _ := Service[*identity.Process](n)
	return p
}

// releaseDatabases lets a successor of a standalone node begin. It runs when all actors have ended.
func (n *Node) releaseDatabases(ctx context.Context) {
	if n.cluster != nil {
		return
	}
	p := n.process()
	if p.OutlastsNode && !n.aborted.Load() {
		return
	}
	err := p.Release(ctx)
	if err != nil && !n.aborted.Load() {
		n.log.Warn("troupe: failed to release the database, a successor waits 3 s longer", "err", err)
	}
}

// claimDatabases runs under the first lease, before the node announces its kinds.
func (cl *cluster) claimDatabases(ctx context.Context, s *metastore.Session) error {
	d := &cl.node.databases
	for ; len(d.pending) > 0; d.pending = d.pending[1:] {
		err := d.pending[0].Claim(ctx, identityLog{cl.meta, s})
		switch {
		case errors.Is(err, identity.ErrNoTable): // a custom store with a fixed set of tables
			cl.log.Warn("troupe: cannot check the owner of the database", "err", err)
		case err != nil:
			return err
		default:
			d.verified = append(d.verified, d.pending[0])
		}
	}
	return nil
}

// watchDatabases starts the periodic checks. A standalone node's identity.Process checks the owner itself.
func (n *Node) watchDatabases() {
	if n.cluster == nil && len(n.savers) > 0 {
		n.databases.watching.Go(n.freezeWhileSavesFail)
	}
	for _, g := range n.databases.verified {
		n.databases.watching.Go(func() { n.probeDatabase(g.DB) })
		if n.cluster != nil {
			n.databases.watching.Go(func() { n.watchDatabase(g) })
		}
	}
}

// watchDatabase runs on a cluster member, until the node stops or is superseded.
func (n *Node) watchDatabase(g *identity.Guard) {
	tick := time.NewTicker(identity.Period)
	defer tick.Stop()
	for n.databases.superseded() == "" {
		err := n.checkDatabase(g)
		if identity.IsRefusal(err) {
			n.supersede(err)
		} else if err != nil { // probeDatabase reports an outage
			n.log.Debug("troupe: failed to refresh the owner of the database", "err", err)
		}
		select {
		case <-tick.C:
		case <-n.base.Done():
			return
		}
	}
}

func (n *Node) checkDatabase(g *identity.Guard) error {
	ctx, cancel := context.WithTimeout(n.base, ownerCheckTimeout)
	defer cancel()
	if s := n.cluster.session.Load(); s.Gate() == core.GateLive {
		return g.Check(ctx, identityLog{n.cluster.meta, s})
	}
	return g.Check(ctx, nil)
}

// supersede permanently ends the node's service. A cluster member gives up its lease, and still
// answers probes and the console. A standalone node aborts.
func (n *Node) supersede(cause error) {
	n.databases.refusal.Store(new(cause.Error()))
	n.log.Error("troupe: node superseded, it no longer serves", "err", cause)
	if n.cluster == nil {
		go n.Abort() // it waits for this goroutine, and Stop waits for it
		return
	}
	n.cluster.draining.Store(true) // no new lease
	n.cluster.session.Load().Abandon()
}

// identityLog implements identity.Log.
type identityLog struct {
	*metastore.Node
	session *metastore.Session
}

func (l identityLog) Put(ctx context.Context, key string, value []byte, ephemeral bool) (uint64, error) {
	index, err := l.session.Put(ctx, key, value, ephemeral)
	if err == nil {
		err = l.WaitApplied(ctx, index)
	}
	return index, metaError(err)
}
