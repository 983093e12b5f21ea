// SPDX-License-Identifier: MIT

// The first start on a database without a lease. A standalone node of 977a3622 or earlier may be running
// there. It writes no heartbeat, so only changing documents reveal it.

package identity

import (
	"context"
	"reflect"
	"time"
)

const (
	scanEvery = 500 * time.Millisecond
	// idleOlder is how long the documents must rest before a node that has been seen writing counts as stopped.
	idleOlder = time.Minute
	// savingOlder is how long players wait for an older node that may be saving after its SIGTERM.
	savingOlder = 3 * time.Second
)

// olderVersion watches the documents for the writes of a node without a lease.
type olderVersion struct {
	pages map[string]Page
	// The documents were last read at scanned, and have been the same since rested.
	scanned, rested time.Time
	writes          bool // they have changed at some time
	// asked is when players first reached the successor, and stopping when it wrote Lease.StopsOlder.
	asked, stopping time.Time
}

func (o *olderVersion) scan(ctx context.Context, db Database) error {
	if time.Since(o.scanned) < scanEvery {
		return nil
	}
	pages, err := db.Scan(ctx)
	if err != nil {
		return err
	}
	o.scanned = time.Now()
	if o.pages == nil || !reflect.DeepEqual(pages, o.pages) {
		o.writes = o.pages != nil
		o.pages, o.rested = pages, o.scanned
	}
	return nil
}

// hasStopped reports whether an older node has had the time to read Lease.StopsOlder. The first call starts that time.
func (o *olderVersion) hasStopped() bool {
	if o.stopping.IsZero() {
		o.stopping = time.Now()
	}
	return time.Since(o.stopping) >= Period+checkEvery
}

// succeedUnknown is successor.step for a database without a lease.
func (s *successor) succeedUnknown(ctx context.Context, r Record) (done bool, err error) {
	o := &s.older
	if err := o.scan(ctx, s.db); err != nil {
		return false, err
	}
	if s.asked.Load() && o.asked.IsZero() {
		o.asked = time.Now()
	}
	rest := o.scanned.Sub(o.rested)
	isDeploy := s.HasPlayers && !s.Program.Dev
	var ended bool
	switch {
	case !HasRows(o.pages) && !o.writes:
		return s.take(ctx, r, Lease{})
	case s.Program.Dev && o.writes && s.HasPlayers:
		return false, &RefusalError{"a running server is writing to the database, and this is a development server; " +
			"correct -db, or use a copy of the database (see docs/operate/staging.md)"}
	case !isDeploy:
		ended = rest >= Quiet
	case !o.asked.IsZero():
		ended = rest >= Quiet/2 || time.Since(o.asked) >= savingOlder
	case o.writes:
		ended = rest >= idleOlder
	default:
		ended = rest >= Silence
	}
	if ended {
		return s.take(ctx, r, Lease{StopsOlder: isDeploy})
	}
	s.wait(new(Lease))
	return false, nil
}
