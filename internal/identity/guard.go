// SPDX-License-Identifier: MIT

package identity

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"reflect"
	"slices"
	"time"

	"github.com/troupe-go/troupe/internal/backoff"
	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
	"github.com/troupe-go/troupe/internal/sleep"
)

const (
	// Period is the time between two calls of Guard.Check, and so between two heartbeats.
	Period = 3 * time.Second
	// Silence is the time without a heartbeat after which a cluster counts as stopped. It allows for
	// another node to take over the heartbeats.
	Silence = 2*Period + time.Second
	// Quiet is how long documents must stay unchanged to count as unused. Actors save within 1 s.
	Quiet = 2 * time.Second

	maxRetryPause = 400 * time.Millisecond
)

// Guard compares one database with the cluster of one node. One goroutine at a time may use it.
type Guard struct {
	DB Database
	// Service names the database among those of the node.
	Service string
	// Cluster and Node are names.
	Cluster, Node string
	Roles         []string
	Logger        *slog.Logger

	own  Cluster
	last Record // as last read or written
	// newest is the last heartbeat of this cluster that the database has had. reported is the newest at the
	// time of the last report that the database has gone back.
	newest, reported Record
	// stray is a record of this cluster that the Raft log does not explain. It was first seen at strayAt.
	stray   Record
	strayAt time.Time
	// standalone watches the lease of a standalone node that had the database before the cluster.
	standalone watcher
}

// IsRefusal reports whether err is final. Any other error of a Guard says nothing about the owner.
func IsRefusal(err error) bool { return errors.As(err, new(*RefusalError)) }

// Claim makes sure that the database belongs to the node's cluster, and records that if it has no
// owner. It retries until ctx ends, except after a refusal, ErrNoTable or ErrForbidden.
func (g *Guard) Claim(ctx context.Context, log Log) error {
	var cause error
	pauses := backoff.Backoff{Min: time.Millisecond, Max: maxRetryPause}
	for {
		err := g.tryClaim(ctx, log)
		if err == nil || IsRefusal(err) || errors.Is(err, ErrNoTable) || errors.Is(err, ErrForbidden) {
			return err
		}
		if cause == nil || ctx.Err() == nil {
			cause = err
		}
		if !sleep.For(ctx, backoff.Jitter(pauses.Next())) {
			if errors.Is(ctx.Err(), context.Canceled) {
				cause = ctx.Err()
			}
			return fmt.Errorf("check the database: %w", cause)
		}
	}
}

func (g *Guard) tryClaim(ctx context.Context, log Log) error {
	r, err := prepare(ctx, g.DB)
	if err != nil {
		return err
	}
	if err := g.catchUp(ctx, log); err != nil {
		return err
	}
	newest, scoped, err := g.proposals(log)
	if err != nil {
		return err
	}
	g.own, g.last = newest.at(g.Cluster, log.Generation()+1), r
	if err := g.own.Check(r); err != nil {
		return err
	}
	if err := g.DB.CheckTables(ctx); err != nil {
		return err
	}
	if r.Lease.isHeld() && g.standalone.observe(r) < stoppedAfter {
		return errors.New("a standalone node is using it; stop that node first, or correct -db")
	}
	current := g.isCurrent(log, r)
	switch {
	case r.ID == "":
		err = g.verifyUnmarked(ctx, log, scoped)
	case !current && r.Heartbeat != "":
		err = g.verifyBackup(ctx, log, r)
	}
	if current {
		g.newest = r
	}
	hasProposed := len(scoped) > 0 && scoped[len(scoped)-1].Generation == g.own.Generation
	if err == nil && !hasProposed {
		err = g.propose(ctx, log, r)
	}
	if err == nil && !current {
		err = g.beat(ctx, log, r)
	}
	if err == nil {
		err = g.DB.ProbeThoroughly(ctx, g.Node)
	}
	if err != nil {
		return err
	}
	label, err := json.Marshal(g.own)
	if err != nil {
		return err
	}
	return log.SetIdentity(label)
}

// verifyUnmarked judges a database without a record by the tokens of its documents.
func (g *Guard) verifyUnmarked(ctx context.Context, log Log, earlier []proposal) error {
	pages, err := g.DB.Scan(ctx)
	if err != nil || !HasRows(pages) {
		return err
	}
	if err := g.catchUp(ctx, log); err != nil {
		return err
	}
	newest := newestFence(pages)
	backup := len(earlier) == 0 || slices.ContainsFunc(earlier, func(p proposal) bool { return p.Sample.covers(pages) })
	aheadOfLog := Fence{g.own.Generation, log.Applied()}.less(newest)
	foreign := aheadOfLog || !backup
	if !foreign && g.DB.Shared() && !hostsActors(log) {
		if !sleep.For(ctx, Quiet) {
			return ctx.Err()
		}
		later, err := g.DB.Scan(ctx)
		if err != nil {
			return err
		}
		foreign = !reflect.DeepEqual(pages, later) && !hostsActors(log)
	}
	if !foreign {
		return nil
	}
	if err := g.unchanged(ctx, Record{}); err != nil {
		return err
	}
	owner := "a standalone node"
	if newest.Generation > 0 {
		owner = fmt.Sprintf("another cluster (no ID yet, generation %d)", newest.Generation)
	}
	return refuse("the database has documents of %s, but this node belongs to %v; %s", owner, g.own, remedies)
}

// hostsActors reports whether a member has finished its start, and so may write documents.
func hostsActors(log Log) bool {
	return slices.ContainsFunc(log.Members(), func(s *core.Session) bool { return len(s.Info.Kinds) > 0 })
}

// verifyBackup accepts an outdated heartbeat if no other follows it.
func (g *Guard) verifyBackup(ctx context.Context, log Log, r Record) error {
	if r.ID == g.own.ID && r.Index > log.Applied() {
		return refuse("the database belongs to %v, and this node's cluster runs on an older copy of that cluster's directories; %s", r, remedies)
	}
	if !g.DB.Shared() {
		return nil
	}
	if err := g.noteStray(ctx, r); err != nil {
		return err
	}
	if time.Since(g.strayAt) < Silence {
		return fmt.Errorf("it seems to be a backup, which must stay unchanged for %v; raise the start timeout", Silence)
	}
	return nil
}

// noteStray is for a record that is not current after catchUp. One such record is a restored backup.
// A second one, with a greater index, is from a running cluster.
func (g *Guard) noteStray(ctx context.Context, r Record) error {
	if err := g.unchanged(ctx, r); err != nil { // a slow node may have compared an outdated record
		return err
	}
	advances := r.ID == g.stray.ID && r.Index > g.stray.Index && time.Since(g.strayAt) < 2*Silence
	if advances && !r.precedes(g.newest) { // a replica that replays its log shows this cluster's own heartbeats again
		return refuse("the database is in use by %v, and this node belongs to a separate copy, %v; %s", r, g.own, remedies)
	}
	if !r.Same(g.stray) {
		g.stray, g.strayAt = r, time.Now()
	}
	return nil
}

func (g *Guard) unchanged(ctx context.Context, r Record) error {
	now, err := g.DB.Read(ctx)
	if err == nil && !now.Same(r) {
		return errChanged
	}
	return err
}

// Check returns a refusal if the database has passed to another cluster since Claim. Otherwise it
// writes a heartbeat, unless another node has done so since the last call. log is nil while the
// node has no lease.
func (g *Guard) Check(ctx context.Context, log Log) error {
	r, err := g.DB.Read(ctx)
	if err != nil {
		return err
	}
	return confirm(ctx, g.DB, r, g.check(ctx, log, r))
}

func (g *Guard) check(ctx context.Context, log Log, r Record) error {
	// A missing record is not written again: the row would collide with a restore in progress.
	if err := g.own.Check(r); err != nil || log == nil || r.ID == "" || !g.DB.Shared() {
		return err
	}
	if err := g.reportIfOlder(ctx, r); err != nil {
		return err
	}
	due := r.Same(g.last)
	g.last = r
	if !g.isCurrent(log, r) {
		if err := g.catchUp(ctx, log); err != nil {
			return err
		}
	}
	if g.isCurrent(log, r) {
		g.stray = Record{}
		if r.Index > g.newest.Index {
			g.newest = r
		}
	} else if err := g.noteStray(ctx, r); err != nil || time.Since(g.strayAt) < Silence {
		return err
	}
	if !due {
		return nil
	}
	return g.beat(ctx, log, r)
}

// reportIfOlder logs an error, once, if the database has lost a heartbeat that this node has seen in it.
func (g *Guard) reportIfOlder(ctx context.Context, r Record) error {
	if !r.precedes(g.newest) || g.reported.Same(g.newest) {
		return nil
	}
	if err := g.DB.CheckWritable(ctx); err != nil { // a standby may still catch up
		return err
	}
	if err := g.unchanged(ctx, r); err != nil {
		return err
	}
	g.reported = g.newest
	logGoneBack(g.Logger, r.At, g.newest.At)
	return nil
}

// logGoneBack reports lost commits. The times are those of two heartbeats, in milliseconds since 1970.
func logGoneBack(log *slog.Logger, to, from int64) {
	format := func(ms int64) string { return time.UnixMilli(ms).UTC().Format(time.RFC3339) }
	log.Error("troupe: database has gone back in time, later changes are lost", "to", format(to),
		"why", fmt.Sprintf("it has the state of %s, but has had that of %s", format(to), format(from)),
		"remedy", "check which players have lost progress since that state; use synchronous replication, and stop all nodes before a restore")
}
