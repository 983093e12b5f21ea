// SPDX-License-Identifier: MIT

// The rows that tell a start whether the search index needs a scan, which reads every account.
//
//	2complete                   a scan has ended, and only nodes with a row have run since
//	2run <node lease> <random>  a node maintains the index, or has crashed between a record and its terms
//	2stop <node lease> <time>   a node has stopped with all its terms written
//
// They are in the index's table under stateAccount, so the scan of 977a3622 or 3cb83bd7 removes them. Release
// 47e34258 leaves no trace. It is assumed to have run if a member has no row, or after a pause above maxPause.

package account

import (
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"time"

	"github.com/troupe-go/troupe/orm"
)

const (
	// stateAccount is less than all IDs.
	stateAccount int64 = 1
	completeKey        = "2complete"
	runFormat          = "2run %d %s"
	stopFormat         = "2stop %d %d"
	// maxPause exceeds scanRetry, within which a running cluster removes the row of a stopped node.
	maxPause     = 2 * time.Minute
	maxStateRows = 10_000
	runTimeout   = 2 * time.Second
)

// indexRun is the row of this node.
type indexRun struct {
	session uint64
	key     string
}

// beginRun stores the row of this node, unless it has one for its current node lease.
func (x *searchIndex) beginRun(ctx context.Context) error {
	_, own := x.members()
	if run := x.run.Load(); run != nil && run.session == own {
		return nil
	}
	run := &indexRun{own, fmt.Sprintf(runFormat, own, rand.Text())}
	if err := x.writeState(ctx, []string{run.key}, nil); err != nil {
		return err
	}
	x.run.Store(run)
	return nil
}

// endRun records a stop that needs no scan.
func (x *searchIndex) endRun(ctx context.Context) error {
	run := x.run.Load()
	mayLackTerms := x.changes.Load() > 0 || x.stale.Load() || x.repairing.Load()
	if run == nil || mayLackTerms || ctx.Err() != nil {
		return nil
	}
	err := x.writeState(ctx, []string{fmt.Sprintf(stopFormat, run.session, time.Now().Unix())}, []string{run.key})
	if err != nil { // the only consequence is a scan, so the stop has not failed
		x.node.Logger().Info("account: failed to record the stop, the next start will check the search index", "err", err)
	}
	return nil
}

// indexState is what the rows say about the index.
type indexState struct {
	isComplete bool
	// hasOlder reports a member without a row.
	hasOlder bool
	// ended has the keys of the nodes that are no members.
	ended []string
}

func (x *searchIndex) readState(ctx context.Context) (state indexState, err error) {
	ctx, cancel := context.WithTimeout(ctx, sweepTimeout)
	defer cancel()
	where := []orm.Condition{{Column: accountColumn, Op: orm.Eq, Value: stateAccount}}
	rows, err := x.store.Find(ctx, searchTable, orm.Query{Where: where, Limit: maxStateRows})
	if err != nil {
		return state, err
	}
	members, own := x.members() // after the rows, so that a node that has just joined does not count as crashed
	withoutRow := slices.DeleteFunc(members, func(session uint64) bool { return session == 0 || session == own })
	var hasOwn, hasScan, hasGap bool
	for _, row := range rows {
		session, stopped := parseRun(row.Key)
		member := slices.Index(withoutRow, session)
		switch {
		case row.Key == completeKey:
			hasScan = true
		case row.Key == x.run.Load().key:
			hasOwn = true
		case member >= 0:
			withoutRow = slices.Delete(withoutRow, member, member+1)
		default:
			state.ended = append(state.ended, row.Key)
			hasGap = hasGap || time.Since(stopped).Abs() > maxPause
		}
	}
	state.hasOlder = !hasOwn || len(withoutRow) > 0
	state.isComplete = hasScan && !hasGap && !state.hasOlder
	return state, nil
}

// noteOlder is for a node that was the youngest, because a younger member of 47e34258 checks nothing.
func (x *searchIndex) noteOlder(ctx context.Context) error {
	state, err := x.readState(ctx)
	if err != nil || !state.hasOlder {
		return err
	}
	return x.writeState(ctx, nil, []string{completeKey})
}

// parseRun returns the zero time unless the key is that of a stop.
func parseRun(key string) (session uint64, stopped time.Time) {
	var seconds int64
	if _, err := fmt.Sscanf(key, stopFormat, &session, &seconds); err == nil {
		return session, time.Unix(seconds, 0)
	}
	_, _ = fmt.Sscanf(key, runFormat, &session, new(string)) // another key belongs to no member
	return session, time.Time{}
}

func (x *searchIndex) writeState(ctx context.Context, insert, remove []string) error {
	var writes orm.Group
	for _, key := range insert {
		writes = append(writes, orm.Write{Table: searchTable, Key: key, Data: []byte("{}"), Index: []any{stateAccount}, Mode: orm.Insert})
	}
	for _, key := range remove {
		writes = append(writes, orm.Write{Table: searchTable, Key: key, Mode: orm.Remove})
	}
	if len(writes) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, runTimeout)
	defer cancel()
	_, err := x.store.Save(ctx, []orm.Group{writes})
	return err
}
