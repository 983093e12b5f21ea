// SPDX-License-Identifier: MIT

// Atomic groups, on servers with transactions.

package mongo

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"

	"github.com/troupe-go/troupe/internal/backoff"
	"github.com/troupe-go/troupe/internal/sleep"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/shards"
)

const (
	// abandonedAfter is how long a transaction may wait for its client while a write waits.
	abandonedAfter = 2 * time.Second
	// driverName marks the transactions of this package in the server's list of operations.
	driverName = "troupe"
	// maxConflictPause bounds the pause before a transaction is repeated.
	maxConflictPause = 100 * time.Millisecond
)

// errPartlyFenced means that a transaction was rolled back, because it had written a part of a fenced group.
var errPartlyFenced = errors.New("a group is fenced")

// saveAtomically is apply in a transaction.
func (s *Store) saveAtomically(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	groups = slices.Clone(groups) // a fenced group becomes nil
	outcomes := slices.Repeat([]orm.Outcome{orm.Saved}, len(groups))
	attempt := func(ctx context.Context) error {
		applied, err := s.apply(ctx, groups)
		for i, outcome := range applied {
			if outcome != orm.Fenced {
				continue
			}
			if hasSeveralWrites(groups[i]) {
				err = errPartlyFenced
			}
			groups[i], outcomes[i] = nil, orm.Fenced
		}
		return err
	}
	pauses := backoff.Backoff{Min: time.Millisecond, Max: maxConflictPause}
	for {
		err := s.inTransaction(ctx, attempt)
		switch {
		case err == nil:
			return outcomes, nil
		case errors.Is(err, errPartlyFenced):
			continue
		case hasCode(err, codeCannotPrepare):
			return nil, s.reportArbiter(err)
		case !isConflict(err):
			return nil, err
		}
		if !sleep.For(ctx, backoff.Jitter(2*pauses.Next())) {
			return nil, fmt.Errorf("%w; last attempt: %w", ctx.Err(), err)
		}
	}
}

// codeCannotPrepare is ReadConcernMajorityNotEnabled. A shard with an arbiter refuses a two-phase commit with it.
const codeCannotPrepare = 148

// reportArbiter logs the cause of a failed commit, because a player only sees a conflict. The result is not orm.ErrRefused,
// so the save is repeated, and succeeds once the arbiter is gone.
func (s *Store) reportArbiter(err error) error {
	const remedy = "replace the arbiter by a member that stores data"
	s.logLimit.Error(s.log.Load(), "orm/mongo: a shard has an arbiter, so transactions across shards fail", "err", err, "remedy", remedy)
	return fmt.Errorf("orm/mongo: a shard has an arbiter; %s: %w", remedy, err)
}

func hasSeveralWrites(g orm.Group) bool { return len(g) > 1 }

// isConflict reports whether the server has rolled a transaction back because of another operation.
func isConflict(err error) bool {
	const lockTimeout, writeConflict, snapshotUnavailable, noSuchTransaction = 24, 112, 246, 251
	const migrationConflict, cannotRefreshRoutes, staleRoutes = 272, 343, 13388 // while rows move between shards
	return hasCode(err, lockTimeout, writeConflict, snapshotUnavailable, noSuchTransaction, migrationConflict, cannotRefreshRoutes, staleRoutes)
}

// inTransaction commits the writes of f unless f fails. The driver's WithTransaction would commit and
// roll back without a deadline.
func (s *Store) inTransaction(ctx context.Context, f func(context.Context) error) error {
	session, err := s.client.StartSession()
	if err != nil {
		return err
	}
	err = session.StartTransaction() // with the client's read and write concerns
	if err == nil {
		err = f(mongo.NewSessionContext(ctx, session))
	}
	if err == nil {
		err = ctx.Err() // this is the last chance to roll back
	}
	if err != nil {
		rollBack(ctx, session)
		return err
	}
	return commit(ctx, session)
}

// rollBack ends a session whose commit has not been sent. It also works after ctx has ended.
func rollBack(ctx context.Context, session *mongo.Session) {
	limit := abandonedAfter
	if errors.Is(context.Cause(ctx), shards.ErrInterrupted) { // the router would wait for the failed shard
		limit = checkEvery
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), limit)
	defer cancel()
	session.EndSession(ctx)
}

// commit ends the session only after a success. After a timeout, the driver's EndSession sends a rollback, and a shard
// obeys it even if another shard has committed. The next user of the session would also wait for the unfinished commit.
// The server removes an unused session after 30 minutes.
func commit(ctx context.Context, session *mongo.Session) error {
	if err := session.CommitTransaction(ctx); err != nil {
		return err
	}
	session.EndSession(ctx)
	return nil
}

// unblock rolls back abandoned transactions while the caller's write takes long. The server keeps the
// transaction of a crashed node, and so its locks, for a minute or more. The caller passes the error of
// its write to finish, which adds the reason if no transaction could be rolled back.
func (s *Store) unblock(ctx context.Context) (finish func(error) error) {
	ctx, cancel := context.WithCancel(mongo.NewSessionContext(ctx, nil)) // the write is using its session
	var running sync.WaitGroup
	var failure error
	running.Go(func() {
		for sleep.For(ctx, abandonedAfter/4) {
			if err := s.rollBackAbandoned(ctx); ctx.Err() == nil {
				failure = err
			}
		}
	})
	return func(err error) error {
		cancel()
		running.Wait()
		if err != nil && failure != nil {
			return fmt.Errorf("%w (cannot roll back abandoned transactions: %s)", err, failure.Error())
		}
		return err
	}
}

// rollBackAbandoned ends the idle transactions of this package and this database user. A client that is only slow
// repeats its transaction. The writes of a store share one check.
func (s *Store) rollBackAbandoned(ctx context.Context) error {
	now, last := time.Now(), s.lastRollBack.Load()
	isRecent := last != nil && now.Sub(*last) < abandonedAfter/8
	if isRecent || !s.lastRollBack.CompareAndSwap(last, &now) {
		return nil
	}
	// The server's own list needs no privilege. A router lists the transactions that it has begun, also while a shard is down.
	err := s.killIdle(ctx, "localOps")
	if err != nil || !s.server.Load().isRouter() {
		return err
	}
	return s.killIdle(ctx, "allUsers") // the shards list those of other routers only with this option
}

// killIdle ends the idle transactions that $currentOp lists with an option. It leaves a prepared transaction to
// its coordinator. The server ends only sessions of the store's own user.
func (s *Store) killIdle(ctx context.Context, option string) error {
	ctx, cancel := context.WithTimeout(ctx, abandonedAfter)
	defer cancel()
	admin := s.client.Database("admin")
	cursor, err := admin.Aggregate(ctx, bson.A{
		bson.M{"$currentOp": bson.M{"idleSessions": true, option: true}},
		bson.M{"$match": bson.M{
			"type":                           "idleSession",
			"clientMetadata.driver.name":     bson.Regex{Pattern: `\|` + driverName + "$"},
			"transaction.timePreparedMicros": bson.M{"$exists": false},
			"transaction.timeInactiveMicros": bson.M{"$gt": abandonedAfter.Microseconds()},
		}},
		bson.M{"$project": bson.M{"_id": 0, "id": "$lsid.id"}},
	})
	if err != nil {
		return err
	}
	var sessions []bson.D
	if err := cursor.All(ctx, &sessions); err != nil || len(sessions) == 0 { // an empty list would end all sessions
		return err
	}
	return admin.RunCommand(ctx, bson.M{"killSessions": sessions}).Err()
}
