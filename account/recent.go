// SPDX-License-Identifier: MIT

// A sign-in needs its account at /login, and before and after the gateway opens the session. A standalone
// node reads the account once, and keeps the record for the other checks.
//
//	AC3  A kept record has every change that has been acknowledged.
//
// While the node has the database for itself, each change is a call of Accounts.change in this process. That
// call drops the record before it returns, also one whose read is still under way. A revocation looks for
// sessions only after such a call, as does the sweep for a commit whose outcome was unknown. The gateway checks
// again after the session can be found. So either the revocation finds the session, or that check sees the change.
//
// A successor can change accounts as soon as the lease has expired, so a node without a valid lease reads.
// A cluster member always reads, because a revocation is acknowledged even if it has not reached every gateway.

package account

import (
	"context"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/orm"
)

const (
	// recentFor covers a sign-in on a slow network. It bounds the delay of an edit that bypasses the server.
	recentFor = 5 * time.Second
	// recentSlots bounds the memory. Two sign-ins that share a slot at one time cost a further read.
	recentSlots = 2048
)

// recentRecords keeps the records of the latest sign-ins. Any goroutine may call its methods.
type recentRecords struct {
	// isAlone reports whether no other process can change accounts now. It is nil if that is never known.
	isAlone func() bool

	mu    sync.Mutex
	slots [recentSlots]recentSlot
}

type recentSlot struct {
	record *record // may be nil
	read   time.Time
	drops  uint64
}

func (c *recentRecords) open(node *troupe.Node, db *orm.DB) {
	process, isStandalone := troupe.Service[*identity.Process](node)
	database := identity.Of(db)
	switch {
	case !isStandalone:
	case database.Shared():
		c.isAlone = func() bool { return process.HasLease(database) }
	default:
		c.isAlone = process.Holds
	}
}

func (c *recentRecords) slot(id int64) *recentSlot {
	return &c.slots[uint64(id)/2%recentSlots] // the IDs are even
}

// get returns the kept record of an account, or the result of read. The caller must not change the record.
func (c *recentRecords) get(ctx context.Context, id int64, read func(context.Context, int64) (*record, error)) (*record, error) {
	if c.isAlone == nil {
		return read(ctx, id)
	}
	slot, now := c.slot(id), time.Now()
	c.mu.Lock()
	kept := *slot
	c.mu.Unlock()
	isRecent := kept.record != nil && kept.record.ID == id && now.Sub(kept.read) < recentFor
	if isRecent && c.isAlone() {
		return kept.record, nil
	}
	leased := c.isAlone() // before its lease, a node can read what its predecessor then changes
	r, err := read(ctx, id)
	if err != nil || !r.live() || !leased {
		return r, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if slot.drops == kept.drops {
		slot.record, slot.read = r, now
	}
	return r, nil
}

// drop makes later calls of get read the account.
func (c *recentRecords) drop(id int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	slot := c.slot(id)
	slot.record = nil
	slot.drops++
}
