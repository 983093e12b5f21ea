// SPDX-License-Identifier: MIT

// The deletion of seasons and boards. It follows the reference time.

package leaderboard

import (
	"context"
	"fmt"
	"slices"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/orm"
)

// purgePages is the number of pages that one query of a purge reads.
const purgePages = 16

// expiryOf returns when a past season may be deleted.
func (k *keeper) expiryOf(s *pastSeason) moment {
	switch keep := k.head.Data.Keep; {
	case s.Expired:
		return atOnce
	case keep == 0 || k.owes(s):
		return never
	default:
		return momentOf(s.Season.End.Add(keep))
	}
}

// abandonedAt returns when a board that has left the Config is deleted. Rewards get the time to return to the Config.
func (k *keeper) abandonedAt() moment {
	h := &k.head.Data
	switch {
	case k.rules != nil || h.Keep == 0 || h.Season.End.IsZero():
		return never
	case h.Pays:
		return momentOf(h.Season.End.Add(max(h.Keep, defaultKeep)))
	}
	return momentOf(h.Season.End.Add(h.Keep))
}

func (k *keeper) isAbandoned() bool { return k.abandonedAt().after(k.clock.Confirmed()) <= 0 }

// nextExpiry returns the value for head.Expires.
func (k *keeper) nextExpiry() moment {
	if k.head.Data.Deleted || len(k.receipts.forgotten) > 0 {
		return atOnce
	}
	first := k.abandonedAt()
	for i := range k.archive.Data.Seasons {
		first = min(first, k.expiryOf(&k.archive.Data.Seasons[i]))
	}
	return first
}

// markExpired also drops the withdrawn entries of paid seasons.
func (k *keeper) markExpired() {
	confirmed := k.clock.Confirmed()
	for i := range k.archive.Data.Seasons {
		s := &k.archive.Data.Seasons[i]
		if !s.Expired && k.expiryOf(s).after(confirmed) <= 0 {
			s.Expired, k.changed = true, true
		}
		if s.Withdrawn != nil && !k.owes(s) {
			s.Withdrawn, k.changed = nil, true
		}
	}
}

// startPurge finds the next rows of an expired season. The next commit removes them.
func (k *keeper) startPurge() {
	i := slices.IndexFunc(k.archive.Data.Seasons, func(s pastSeason) bool { return s.Expired })
	if i < 0 || k.purging || k.isPaused() {
		return
	}
	v, season := k.service, k.archive.Data.Seasons[i].Season
	if k.purged != nil || k.past[season.Number] != nil { // a commit must come first
		k.changed = true
		return
	}
	err := troupe.Go(k, func(ctx context.Context) ([]private.RowWrite, error) {
		ctx, cancel := context.WithTimeout(ctx, loadTimeout)
		defer cancel()
		return v.nextRemovals(ctx, &season)
	}, func(rows []private.RowWrite, err error) {
		k.purging = false
		if err != nil {
			k.pause(err)
			return
		}
		if rows == nil {
			a := &k.archive.Data
			a.Seasons = slices.DeleteFunc(a.Seasons, func(s pastSeason) bool { return s.Season.Number == season.Number })
		}
		k.purged, k.changed = rows, true
		k.resume()
	})
	k.purging = err == nil
}

// nextRemovals returns some pages of a season with the index rows of their players, or nil if none is left.
func (v *service) nextRemovals(ctx context.Context, season *Season) (rows []private.RowWrite, err error) {
	found, err := orm.Find[page](season.Board.scope(ctx), v.db, append(inGroup(season.group()), orm.Limit(purgePages))...)
	if err != nil {
		return nil, err
	}
	keys := make(map[string]bool)
	for _, p := range found.Items {
		for records := p.Data.Records; len(records) > 0; {
			var r row
			_, r, records, err = cutRecord(records)
			if err != nil {
				return nil, fmt.Errorf("leaderboard: page %s: %w", p.Key, err)
			}
			if !r.isFree() {
				keys[indexKey(v.db, r.player, season)] = true
			}
		}
		rows = append(rows, removal[page](p.Key))
		if len(keys) >= pageRecords/2 {
			break
		}
	}
	for key := range keys {
		rows = append(rows, removal[indexRow](key))
	}
	return rows, nil
}

// deleteBoard makes all seasons expire. A declared board continues with a new season.
func (k *keeper) deleteBoard(ctx context.Context, _ struct{}) (none struct{}, err error) {
	if !k.exists() {
		return none, nil
	}
	if err := k.awaitIdle(ctx); err != nil {
		return none, err
	}
	h, w := &k.head.Data, k.newWrites()
	k.receipts.clear()
	k.archiveSeason(w, k.clock.Now())
	for i := range k.archive.Data.Seasons {
		k.archive.Data.Seasons[i].Expired = true
	}
	h.Cleared, h.Deleted = k.sequence, !k.isDeclared()
	k.commit(ctx, w)
	return none, k.awaitIdle(ctx)
}

// hasExpiredRows reports whether a purge is not finished.
func (k *keeper) hasExpiredRows() bool {
	return len(k.receipts.forgotten) > 0 || slices.ContainsFunc(k.archive.Data.Seasons, func(s pastSeason) bool { return s.Expired })
}

// checkDeleted returns errLoading until the rows of deleteBoard are gone.
func (k *keeper) checkDeleted(ctx context.Context, _ struct{}) (none struct{}, err error) {
	k.advance(ctx)
	if k.exists() && (k.head.Data.Deleted || k.hasExpiredRows()) {
		return none, errLoading
	}
	return none, k.flush(ctx)
}

// deleteDocuments finishes the deletion of a board, if only its documents are left. No commit may be in flight.
func (k *keeper) deleteDocuments(ctx context.Context) (deleted bool) {
	if !k.head.Data.Deleted || k.hasExpiredRows() || k.isBusy() {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, loadTimeout)
	defer cancel()
	err := k.archive.Delete(ctx)
	if err == nil {
		err = k.head.Delete(ctx)
	}
	k.current = nil
	if err != nil {
		k.Logger().Warn("leaderboard: failed to delete a board, will retry", "board", k.board, "err", err)
		k.progress.fail(err)
		k.Fenced() // the next activation finds out what is left
	}
	return true
}
