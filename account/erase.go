// SPDX-License-Identifier: MIT

// Deletion. The record has all state of a deletion, and every node sweeps for records that are due, so
// a crash only delays an erasure.

package account

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/history"
	"github.com/troupe-go/troupe/internal/clustertime"
	"github.com/troupe-go/troupe/internal/due"
	"github.com/troupe-go/troupe/internal/errorlog"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/internal/wakeup"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

const (
	sweepEvery = 5 * time.Second
	// idleEvery replaces sweepEvery for the queries that only follow the results of sweeps, while no sweep is due.
	idleEvery = time.Minute
	sweepers  = 32 // on each node, not counting those that hang
	// sweepTimeout bounds the work on one account. No other sweep takes the account in that time.
	sweepTimeout = time.Minute
	// recheckAfter lets the last requests of ended sessions finish before an erasure, and finds sessions
	// that were moving between gateways.
	recheckAfter = 10 * time.Second
)

// leaderboards is what leaderboard.Part shares.
type leaderboards interface {
	EraseEntries(ctx context.Context, player troupe.Ref) error
	ExportEntries(ctx context.Context, player troupe.Ref) (any, error)
}

// Delete ends the sessions of an account, and erases it after grace. It never postpones an earlier request.
func (a *Accounts) Delete(ctx context.Context, id int64, grace time.Duration) error {
	_, err := a.update(ctx, id, func(r *record) error { return r.requestDeletion(grace) })
	return err
}

// Undelete cancels a deletion within its grace period.
func (a *Accounts) Undelete(ctx context.Context, id int64) error {
	_, err := a.update(ctx, id, (*record).cancelDeletion)
	return err
}

func (r *record) requestDeletion(grace time.Duration) error {
	now := r.clock.Now()
	at := now.Add(grace)
	if confirmed := r.clock.Confirmed(); grace <= 0 && !confirmed.IsZero() {
		at = confirmed // there is no period that a wrong clock could shorten
	}
	if r.EraseAt.IsZero() || at.Before(r.EraseAt) {
		r.EraseAt, r.Requested = at, now
	}
	r.revoke()
	return nil
}

func (r *record) graceOver(confirmed time.Time) bool {
	return !r.EraseAt.IsZero() && !confirmed.Before(r.EraseAt)
}

func (r *record) cancelDeletion() error {
	if r.graceOver(r.clock.Confirmed()) {
		return conflict("limit", "the grace period is over")
	}
	r.EraseAt, r.Requested = time.Time{}, time.Time{}
	r.schedule()
	return nil
}

func (a *Accounts) sweepUntilStop(stop context.Context) {
	var lastIdleRound time.Time
	s := due.Scheduler{Name: "accounts", OneKind: true, Every: sweepEvery, Timeout: sweepTimeout, AtOnce: sweepers}
	s.Wake = func(ctx context.Context, account troupe.Ref) error {
		a.lastDue.Store(time.Now().UnixNano())
		a.recordFailure(stop, account.ID, a.sweep(ctx, account.ID))
		return nil // the record has the time of the retry
	}
	s.Find = func(ctx context.Context, r *due.Round) error {
		isIdleRound := time.Since(lastIdleRound) >= idleEvery
		if isIdleRound {
			lastIdleRound = time.Now()
		}
		err := a.findDue(ctx, r)
		ctx, cancel := context.WithTimeout(ctx, sweepEvery)
		defer cancel()
		if isIdleRound {
			err = errors.Join(err, a.redateRequests(ctx))
		}
		if isIdleRound || a.hasRecentSweeps() {
			err = errors.Join(err, a.findFailures(ctx))
		}
		return err
	}
	s.RunOn(stop, a.node)
}

// hasRecentSweeps reports whether a sweep that this node has seen due can have ended since the last round.
func (a *Accounts) hasRecentSweeps() bool {
	return time.Since(time.Unix(0, a.lastDue.Load())) < sweepTimeout+2*sweepEvery
}

// findDue finds the accounts that a sweep has work for.
func (a *Accounts) findDue(ctx context.Context, round *due.Round) error {
	const maxHeld = 1000
	now, confirmed, held := a.clock.Now().Unix(), a.clock.Confirmed(), 0
	certain := max(confirmed.Unix(), 0)
	visit := func(found *orm.Found[record]) bool {
		r := &found.Data
		awaitsClock := r.Due > certain && r.Recheck.IsZero() && !r.Erasing && !r.graceOver(confirmed)
		if awaitsClock {
			a.clock.Hold()
			held++
		} else {
			round.Wake(troupe.ID(kindAccount, r.ID), time.Unix(r.Due, 0))
		}
		return held < maxHeld
	}
	index := due.Index[record]{DB: a.db, Field: "Due"}
	err := index.Each(ctx, round, visit, orm.Where("Due", orm.Gt, 0), orm.Where("Due", orm.Le, certain))
	if err != nil || certain >= now {
		return err
	}
	// Only the end of a grace period waits for the confirmed time. Other work is recent, so it comes first.
	return index.Each(ctx, round, visit, orm.Where("Due", orm.Gt, certain), orm.Where("Due", orm.Le, now), orm.Descending())
}

// redateRequests starts the grace period again for deletions that were requested while the clock was ahead.
func (a *Accounts) redateRequests(ctx context.Context) error {
	now := a.clock.Now()
	future := now.Add(clustertime.Tolerance)
	late, err := orm.Find[record](ctx, a.db, orm.Where("Due", orm.Gt, future.Add(a.cfg.Grace).Unix()), orm.OrderBy("Due"), orm.Descending(), orm.Limit(100))
	for _, found := range late.Items {
		if !found.Data.Requested.After(future) {
			continue
		}
		_, failed := a.change(ctx, found.Data.ID, func(r *record) error {
			if !r.Requested.After(future) || r.EraseAt.IsZero() {
				return nil
			}
			err := r.requestDeletion(max(r.EraseAt.Sub(r.Requested), a.cfg.Grace))
			r.schedule()
			return err
		})
		err = errors.Join(err, failed)
	}
	return err
}

func (a *Accounts) findFailures(ctx context.Context) error {
	failed, err := orm.Find[record](ctx, a.db, orm.Where("Failed", orm.Eq, true), orm.Limit(5))
	var found []admin.Finding
	for _, f := range failed.Items {
		found = append(found, admin.Finding{
			Rule: "accounts", Weight: 45,
			What: fmt.Sprintf("The deletion or sign-out of account %d fails.", f.Data.ID), WhatZh: fmt.Sprintf("账号 %d 的删除或登出失败。", f.Data.ID),
			Why: "It is retried every minute. The log has the cause.", WhyZh: "每分钟重试一次，原因见日志。",
		})
	}
	a.findings.Store(&found)
	return err
}

var errNotDue = errors.New("account: another node has taken the work")

// sweep does the work that is due for an account.
func (a *Accounts) sweep(ctx context.Context, id int64) error {
	r, err := a.change(ctx, id, func(r *record) error {
		now := a.clock.Now()
		if r.Due == 0 || r.Due > now.Unix() {
			return errNotDue
		}
		r.Due = now.Add(sweepTimeout).Unix() + 1
		if r.graceOver(a.clock.Confirmed()) {
			r.Erasing, r.Devices, r.Resets = true, nil, nil
		}
		return nil
	})
	if err == nil {
		err = a.endSessions(r)
	}
	if err == nil && r.Erasing {
		err = a.erase(ctx, r)
	} else if err == nil {
		_, err = a.change(ctx, id, func(now *record) error {
			if now.Recheck.Equal(r.Recheck) {
				now.Recheck = time.Time{}
			}
			now.Failed = false
			now.schedule()
			return nil
		})
	}
	return err
}

// recordFailure logs the error of a sweep, if there is one, and marks the account for findFailures.
func (a *Accounts) recordFailure(stop context.Context, id int64, err error) {
	if err == nil || errors.Is(err, errNotDue) || stop.Err() != nil {
		return
	}
	ctx, cancel := context.WithTimeout(stop, sweepEvery)
	defer cancel()
	_, unsaved := a.change(ctx, id, func(r *record) error {
		r.Failed = r.Due != 0
		return nil
	})
	a.log.Error("account: deletion or sign-out failed, will retry", "account", id, "err", errors.Join(err, unsaved), errorlog.HasOwnFinding)
}

// erase removes the credentials last, so that a name stays taken while its data exists.
func (a *Accounts) erase(ctx context.Context, r *record) error {
	if a.cfg.Forget != nil {
		if _, err := callGame(ctx, a, "Forget", func(ctx context.Context) (any, error) { return nil, a.cfg.Forget(ctx, r.account()) }); err != nil {
			return err
		}
	}
	for _, c := range r.Characters {
		if err := a.erasePlayer(ctx, a.Player(c)); err != nil {
			return err
		}
	}
	// Before the commit, so that a crash cannot lose the line. Operators need it after a restore.
	a.log.Info(erasedMessage, "account", r.ID)
	_, err := a.change(ctx, r.ID, func(r *record) error {
		*r = record{ID: r.ID, Characters: r.Characters, Erased: a.clock.Now().Unix()}
		return nil
	})
	return err
}

func (a *Accounts) erasePlayer(ctx context.Context, player troupe.Ref) error {
	if gates, ok := troupe.Service[private.Gates](a.node); ok {
		gates.CloseInterrupted(ctx, player) // a later event could create the document again
	}
	if err := a.eraseEntries(ctx, player); err != nil { // so could a reward
		return err
	}
	err := a.node.Call(ctx, player, wakeup.EraseMethod, nil)
	if err != nil {
		return err
	}
	left, err := a.documents(ctx, player, a.documentFields())
	if err != nil {
		return err
	}
	for field := range left {
		return fmt.Errorf("the handler Erase of %v has not deleted the document in its field %s", player, field)
	}
	if err := a.eraseEntries(ctx, player); err != nil { // the player may have submitted a score until its erasure
		return err
	}
	_, err = history.Erase(ctx, a.db, player)
	return err
}

// isErased implements wakeup.IsErased. The record of an erased account stays, and keeps its characters.
func (a *Accounts) isErased(ctx context.Context, player troupe.Ref) (bool, error) {
	if player.Kind != a.cfg.Kind {
		return false, nil
	}
	r, err := a.readPlayer(ctx, player, a.readRecent)
	if err != nil {
		return false, fmt.Errorf("account: check whether %v is erased: %w", player, err)
	}
	isCharacter := slices.ContainsFunc(r.Characters, func(c Character) bool { return a.Player(c) == player })
	return isCharacter && (r.Erasing || r.Erased != 0), nil
}

func (a *Accounts) eraseEntries(ctx context.Context, player troupe.Ref) error {
	boards, ok := server.Shared[leaderboards](a.server)
	if !ok {
		return nil
	}
	return boards.EraseEntries(ctx, player)
}
