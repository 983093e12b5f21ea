// SPDX-License-Identifier: MIT

// The end of a season, and the times at which a board has work.

package leaderboard

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"time"

	"github.com/troupe-go/troupe/internal/clustertime"
)

const clockTolerance = clustertime.Tolerance

// A moment is a time in milliseconds since 1970.
type moment int64

const (
	atOnce moment = 1
	never  moment = math.MaxInt64
)

// momentOf rounds up, and returns never for the zero time.
func momentOf(t time.Time) moment {
	if t.IsZero() {
		return never
	}
	return moment(t.Add(time.Millisecond - 1).UnixMilli())
}

// after returns how long after t the moment is. The result saturates.
func (m moment) after(t time.Time) time.Duration {
	if m == never {
		return math.MaxInt64
	}
	return time.UnixMilli(int64(m)).Sub(t)
}

func (s *Season) isOver(now time.Time) bool { return !s.End.IsZero() && !now.Before(s.End) }

// applyRules applies rules that have changed since the last activation. A season that is over keeps its order and its end.
func (k *keeper) applyRules() {
	h := &k.head.Data
	if k.rules == nil {
		return
	}
	h.Keep, h.Pays = k.rules.Keep, k.rules.Reward != nil || k.rules.SeasonEnded != nil
	if h.Season.isOver(k.clock.Due()) {
		return
	}
	if h.Reset != k.rules.Reset {
		h.Season.End, h.Reset = k.rules.endAfter(k.clock.Now()), k.rules.Reset
	}
	h.LowerWins = k.rules.LowerWins
	k.correctTimes()
}

// correctTimes replaces the times that a clock has left while it was ahead.
func (k *keeper) correctTimes() {
	h, now := &k.head.Data, k.clock.Now()
	latest := now.Add(clockTolerance)
	if k.rules != nil && k.rules.skipsReset(latest, h.Season.End) {
		h.Season.End = k.rules.endAfter(now)
	}
	if h.Season.Start.After(latest) {
		h.Season.Start = now
	}
	if h.Planned <= momentOf(k.clock.Due().Add(clockTolerance)) {
		return
	}
	h.Planned, k.changed = momentOf(k.clock.Due()), true
	for i := range k.archive.Data.Seasons {
		k.archive.Data.Seasons[i].RetryAt = 0
	}
}

// reset ends a season whose time is over. Resets that the board has missed count as one.
func (k *keeper) reset(ctx context.Context) error {
	if err := k.awaitIdle(ctx); err != nil {
		return err
	}
	h, w := &k.head.Data, k.newWrites()
	start := h.Season.End
	if k.isDormant() {
		k.beginSeason(h.Season.Number, start)
	} else {
		k.archiveSeason(w, start)
	}
	k.commit(ctx, w)
	return nil
}

// isDormant reports whether the current season passes without an end, so that the board needs no periodic work.
func (k *keeper) isDormant() bool { return !k.isDeclared() && k.current.isUnused() }

// endSeason ends a season now, unless it has ended already.
func (k *keeper) endSeason(ctx context.Context, args endArgs) (none struct{}, err error) {
	if k.rules == nil {
		return none, unknownBoard(k.board)
	}
	current := max(k.head.Data.Season.Number, 1)
	number := cmp.Or(args.Season, current)
	switch {
	case number < 0 || number > current:
		return none, fmt.Errorf("%w: season %d of the board %s has not begun", ErrNotFound, number, k.board)
	case number < current:
		return none, k.flush(ctx)
	case len(k.archive.Data.Seasons) >= 2*maxSeasons:
		return none, fmt.Errorf("%w: the board %s keeps %d seasons; shorten Keep", ErrInvalid, k.board, len(k.archive.Data.Seasons))
	}
	if err := k.create(ctx); err != nil {
		return none, err
	}
	if err := k.awaitIdle(ctx); err != nil {
		return none, err
	}
	w := k.newWrites()
	k.head.Data.Deleted = false
	k.archiveSeason(w, k.clock.Now())
	k.commit(ctx, w)
	return none, k.awaitIdle(ctx)
}

// archiveSeason ends the current season, and begins the next one. The commit of w must follow (LB5).
func (k *keeper) archiveSeason(w *writes, end time.Time) {
	h, t := &k.head.Data, k.current
	t.season.End = end
	ended := pastSeason{Season: t.season, LowerWins: t.lowerWins, Paid: k.rules == nil || k.rules.SeasonEnded == nil}
	if entries := int64(t.byRank.size); k.rules != nil && k.rules.Reward != nil && entries > 0 {
		ended.NextRank, ended.LastRank = 1, min(entries, cmp.Or(k.rules.Winners, entries))
	}
	k.archive.Data.Seasons = append(k.archive.Data.Seasons, ended)
	p := &pastTable{table: t}
	p.keepFor(forVisit)
	if time.Since(k.used) < shortStay {
		p.keepFor(forGame)
	}
	k.past[t.season.Number] = p
	k.tidyAfter(tidyEvery)

	k.receipts.writeBatch(w, k.board, k.clock)
	k.receipts.endSeason()
	h.Began = k.sequence
	k.beginSeason(t.season.Number+1, end)
	k.stats.seasons.Add(1)
}

func (k *keeper) beginSeason(number int64, start time.Time) {
	h := &k.head.Data
	h.Season = Season{Board: k.board, Number: number, Start: start}
	if k.rules != nil {
		h.Season.End = k.rules.endAfter(start)
		if now := k.clock.Due(); h.Season.isOver(now) {
			h.Season.End = k.rules.endAfter(now)
		}
		h.Reset, h.LowerWins = k.rules.Reset, k.rules.LowerWins
	}
	h.Planned = momentOf(k.clock.Due())
	k.current = newStoredTable(h.Season, h.LowerWins)
}

// nextDue returns the value for head.Due.
func (k *keeper) nextDue() moment {
	if k.awaitsIndex() {
		return 0
	}
	h, due := &k.head.Data, never
	if !k.isDormant() {
		due = momentOf(h.Season.End)
	}
	for s := range k.payable() {
		due = min(due, max(s.RetryAt, atOnce))
	}
	now := k.clock.Due()
	switch {
	case k.rules != nil || due.after(now) > 0:
		return due
	case h.Due.after(now) > 0:
		return h.Due
	}
	// Only a node with the rules can do the work. The pauses double, because the rules may be gone for good.
	waited := -max(due, h.Planned).after(now)
	return momentOf(now.Add(max(2*waited, retryEvery)))
}
