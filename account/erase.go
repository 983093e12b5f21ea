// SPDX-License-Identifier: MIT

// Deletion. The record has all state of a deletion, and every node sweeps for records that are due, so
// a crash only delays an erasure.

package account

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/history"
	"github.com/troupe-go/troupe/internal/clustertime"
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
	sweepers  = 8 // on each node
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

func (a *Accounts) sweepUntilStop(ctx context.Context) error {
	var running sync.WaitGroup
	defer running.Wait()
	slots := make(chan struct{}, sweepers)
	for round := 0; ; round++ {
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(sweepEvery):
		}
		query, cancel := context.WithTimeout(ctx, sweepEvery)
		due, err := a.findDue(query)
		isIdleRound := round%int(idleEvery/sweepEvery) == 0
		if isIdleRound {
			err = errors.Join(err, a.redateRequests(query))
		}
		if len(due) > 0 {
			a.lastDue.Store(time.Now().UnixNano())
		}
		if isIdleRound || a.hasRecentSweeps() {
			err = errors.Join(err, a.findFailures(query))
		}
		if err != nil && ctx.Err() == nil {
			a.warn("account: failed to query the pending deletions", "err", err)
		}
		cancel()
		for _, id := range due {
			select {
			case slots <- struct{}{}:
				running.Go(func() {
					defer func() { <-slots }()
					a.sweep(ctx, id)
				})
			case <-ctx.Done():
			}
		}
	}
}

// hasRecentSweeps reports whether a sweep that this node has seen due can have ended since the last round.
func (a *Accounts) hasRecentSweeps() bool {
	return time.Since(time.Unix(0, a.lastDue.Load())) < sweepTimeout+2*sweepEvery
}

// findDue returns the accounts that a sweep has work for.
func (a *Accounts) findDue(ctx context.Context) (ids []int64, err error) {
	const limit = 1000
	now := a.clock.Now()
	confirmed := a.clock.Confirmed()
	certain := max(confirmed.Unix(), 0)
	due, err := orm.Find[record](ctx, a.db, orm.Where("Due", orm.Gt, 0), orm.Where("Due", orm.Le, certain), orm.OrderBy("Due"), orm.Limit(limit))
	for _, found := range due.Items {
		ids = append(ids, found.Data.ID)
	}
	if err != nil || certain >= now.Unix() {
		return ids, err
	}
	// Only the end of a grace period waits for the confirmed time. Other work is recent, so it comes first.
	due, err = orm.Find[record](ctx, a.db, orm.Where("Due", orm.Gt, certain), orm.Where("Due", orm.Le, now.Unix()), orm.OrderBy("Due"), orm.Descending(), orm.Limit(limit))
	for _, found := range due.Items {
		if r := &found.Data; !r.Recheck.IsZero() || r.Erasing || r.graceOver(confirmed) {
			ids = append(ids, r.ID)
		} else {
			a.clock.Hold()
		}
	}
	return ids, err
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
func (a *Accounts) sweep(stop context.Context, id int64) {
	ctx, cancel := context.WithTimeout(stop, sweepTimeout)
	defer cancel()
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
	if err == nil || errors.Is(err, errNotDue) || stop.Err() != nil {
		return
	}
	ctx, cancel = context.WithTimeout(stop, sweepEvery)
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
	err := a.node.Call(ctx, player, wakeup.EraseMethod, nil)
	if errors.Is(err, troupe.ErrUnknownMethod) { // the player is on an older node
		err = a.node.Call(ctx, player, wakeup.EraseHandler, nil)
	}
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
	if boards, ok := server.Shared[leaderboards](a.server); ok {
		if err := boards.EraseEntries(ctx, player); err != nil {
			return err
		}
	}
	_, err = history.Erase(ctx, a.db, player)
	return err
}
