// SPDX-License-Identifier: MIT

// The databases of a node: whether they work, and the freezing of actors while they do not.
//
// After pending saves have failed for 2 s, persistent actors handle no messages, so that they acknowledge
// no more changes that may be lost. A cluster member also leaves them to other nodes; see cluster_storehealth.go.

package troupe

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/internal/expiry"
	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/internal/serving"
	"github.com/troupe-go/troupe/internal/sleep"
)

// Saver is implemented by a service that persists the state of actors, such as *orm.DB. The
// node monitors every Saver that was passed to Provide before Start. Any goroutine may call the
// methods. If a method panics, the node keeps its actors as if saving worked, but does not
// report to other nodes that it can save.
//
// Used by packages that attach state to actors, such as orm; applications do not need it.
type Saver interface {
	// CannotSaveSince returns the time since which pending saves have been failing, or zero
	// while saving works. It must not block.
	CannotSaveSince() time.Time
	// CheckSave checks that the database accepts writes. It may block until ctx ends.
	CheckSave(ctx context.Context) error
}

const (
	saversEvery = 500 * time.Millisecond

	// databaseProbeEvery is the time between two probes, and databaseProbeRetry the time after a failed one.
	databaseProbeEvery = 3 * time.Second
	databaseProbeRetry = 500 * time.Millisecond
	// standaloneProbeEvery is shorter, because those probes make no request until the heartbeats have failed for 2 s.
	standaloneProbeEvery = time.Second
)

// probeDatabase checks a database until the node stops.
func (n *Node) probeDatabase(db identity.Database) {
	check := n.serving.Add()
	logged := false
	interval := databaseProbeEvery
	if n.cluster == nil {
		interval = standaloneProbeEvery
	}
	for pause := interval; sleep.For(n.base, pause); {
		if n.databases.superseded() != "" { // the database belongs to another owner
			check.End(nil)
			return
		}
		check.Begin()
		err := db.Probe(n.base, n.name)
		if errors.Is(err, identity.ErrClosed) || n.base.Err() != nil {
			return
		}
		unable := check.End(err) >= serving.DatabasePatience
		switch {
		case unable && !logged:
			n.log.Error("troupe: node cannot read and write its database", "err", err)
		case !unable && logged:
			n.log.Info("troupe: node can read and write its database again")
		}
		logged, pause = unable, interval
		if err != nil {
			pause = databaseProbeRetry
		}
	}
}

// findSavers lists the Savers that were passed to Provide.
func (n *Node) findSavers() {
	for _, v := range *n.services.Load() {
		if saver, ok := v.(Saver); ok {
			n.savers = append(n.savers, saver)
		}
	}
}

// cannotSaveSince returns the earliest result of the Savers, or zero if all of them can save.
func (n *Node) cannotSaveSince() (since time.Time) {
	for _, saver := range n.savers {
		var t time.Time
		n.guard("Saver.CannotSaveSince", func() { t = saver.CannotSaveSince() })
		if !t.IsZero() && (since.IsZero() || t.Before(since)) {
			since = t
		}
	}
	return since
}

// servingStatus combines the node's checks with its pending saves. The node must have started.
func (n *Node) servingStatus() serving.Status {
	status := n.serving.Status()
	since := n.cannotSaveSince()
	if since.IsZero() {
		return status
	}
	status.Failing = true
	tolerance := serving.DatabasePatience
	if n.cluster != nil && n.cluster.cfg.UnsavedLimit > 0 {
		tolerance = min(tolerance, n.cluster.cfg.UnsavedLimit)
	}
	switch {
	case time.Since(since) < tolerance:
	case status.Unable == "":
		status.Unable = serving.Describe("saves are failing")
		status.Since, status.LastFailed = since, time.Now()
	case since.Before(status.Since):
		status.Since = since
	}
	return status
}

// freezer freezes the persistent actors of a node while its saves fail. It belongs to one goroutine.
type freezer struct {
	node *Node
	// savesFail reports that pending saves were failing at the last check.
	savesFail bool
}

// freezeWhileSavesFail runs on a standalone node, until the node stops.
func (n *Node) freezeWhileSavesFail() {
	f := &freezer{node: n}
	f.run(n.base, &n.draining, func() {
		f.watchSaves()
		f.setFrozen(f.savesFail)
	})
}

// run calls check periodically, until ctx ends or draining is set.
func (f *freezer) run(ctx context.Context, draining *atomic.Bool, check func()) {
	tick := time.NewTicker(saversEvery)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
		if draining.Load() {
			f.thaw() // the actors try to save
			return
		}
		check()
	}
}

// watchSaves updates savesFail, and logs each change.
func (f *freezer) watchSaves() {
	failed := f.savesFail
	f.savesFail = !f.node.cannotSaveSince().IsZero()
	switch {
	case f.savesFail && !failed:
		f.node.log.Error("troupe: cannot save actors, pausing message handling")
	case failed && !f.savesFail:
		f.node.log.Info("troupe: actors can be saved again")
	}
}

func (f *freezer) setFrozen(frozen bool) {
	switch {
	case frozen:
		f.freeze()
	case f.node.frozen.Load():
		f.thaw()
	}
}

func (f *freezer) freeze() {
	f.node.frozen.Store(true)
	for _, k := range f.node.sortedKinds() {
		if f.node.transactions.anyInDoubt(k) { // it cannot run freeze
			k.unsaved.Store(true)
		}
		k.eachFreezable((*cell).freeze)
	}
}

func (f *freezer) thaw() {
	f.node.frozen.Store(false)
	for _, k := range f.node.sortedKinds() {
		if k.unsaved.Swap(false) {
			k.eachFreezable((*cell).endLeaseWait)
		}
	}
}

// eachFreezable calls run on the turn of each actor of this node that may have state to save.
func (k *kind) eachFreezable(run func(c *cell)) {
	isAddressedByID := k.class == classVirtual || k.class == classStub
	if !isAddressedByID && !k.hasDocuments.Load() {
		return
	}
	k.registry.each(func(c *cell) {
		isHere := !k.clustered || c.where.Load() == whereHere
		if isHere && c.ext.Load() != nil {
			c.pushSystem(run)
		}
	})
}

// freeze stops an actor with attachments from handling messages, using the state of a lease in
// doubt. It may run repeatedly, and on a busy actor even after thaw. It sets kind.unsaved before it
// reads Node.frozen, and thaw clears frozen before it reads unsaved, so no actor stays frozen.
func (c *cell) freeze() {
	x := c.extra()
	isLeaving := c.kind.clustered && (!c.owned() || x.moving != nil)
	if c.state != stateActive || isLeaving || !slices.ContainsFunc(x.attachments, mayHaveState) {
		return
	}
	c.kind.unsaved.Store(true)
	if c.kind.node.frozen.Load() {
		c.announceFreeze()
		c.state = waitsLease
	}
}

func (c *cell) announceFreeze() {
	for _, a := range c.extra().attachments {
		if observer, ok := a.(expiry.FreezeObserver); ok {
			c.kind.node.guard("FreezeObserver.Freezing", observer.Freezing)
		}
	}
}

func mayHaveState(a Attachment) bool {
	_, stateless := a.(expiry.Stateless)
	return !stateless
}
