// SPDX-License-Identifier: MIT

// Past seasons are loaded on demand. They and the board itself leave memory when they are not used.

package leaderboard

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"time"

	"github.com/troupe-go/troupe"
)

const (
	loadTimeout = time.Minute      // of a past season
	unloadAfter = 30 * time.Second // without a request of the game for a past season
	tidyEvery   = time.Second
	// A board leaves memory after shortStay without a request of the game. A board with largeBoard entries,
	// whose load is slow, has longStay.
	shortStay, longStay = time.Minute, time.Hour
	largeBoard          = 10_000
	// readPause follows a failed read of a background task.
	readPause = 5 * time.Second
)

// pastTable is a past season in memory. Its error is errLoading during the load.
type pastTable struct {
	table *storedTable
	err   error
	// until is when the table may be unloaded.
	until time.Time
	// visited means that the table has served a request, and that none of the game wants it.
	visited bool
}

func (k *keeper) noteUse(p purpose) {
	if p == forGame {
		k.used = time.Now()
	}
}

// tableOf returns the table of a season. It loads a past season in the background, so that the current
// one stays available, and returns errLoading meanwhile.
func (k *keeper) tableOf(number int64, why purpose) (*storedTable, error) {
	k.noteUse(why)
	switch {
	case !k.exists() && (number == 0 || number == 1):
		return newStoredTable(k.firstSeason(), false), nil
	case k.exists() && (number == 0 || number == k.current.season.Number):
		return k.current, nil
	}
	s := k.archive.Data.find(number)
	if s == nil {
		return nil, fmt.Errorf("%w: season %d of the board %s has not begun or has expired", ErrNotFound, number, k.board)
	}
	p := k.past[number]
	if p == nil {
		var err error
		p, err = k.startLoad(s.Season, s.LowerWins)
		if err != nil {
			return nil, err
		}
	}
	p.keepFor(why)
	if p.err != nil && !errors.Is(p.err, errLoading) {
		delete(k.past, number) // the next request loads again
	}
	return p.table, p.err
}

func (p *pastTable) keepFor(why purpose) {
	now := time.Now()
	switch {
	case why == forGame:
		p.until, p.visited = now.Add(unloadAfter), false
	case p.until.Sub(now) <= tidyEvery:
		p.until, p.visited = now.Add(tidyEvery), p.table != nil
	}
}

// backgroundTable is tableOf for the board's own work. If it returns nil, advance or the scheduler tries again.
func (k *keeper) backgroundTable(number int64) *storedTable {
	t, err := k.tableOf(number, forVisit)
	if err != nil && !errors.Is(err, errLoading) {
		k.pause(err)
	}
	return t
}

func (k *keeper) pause(cause error) {
	k.pausedUntil = time.Now().Add(readPause)
	k.Logger().Warn("leaderboard: failed to read a season, will retry", "board", k.board, "err", cause)
}

func (k *keeper) isPaused() bool { return time.Now().Before(k.pausedUntil) }

// startLoad first unloads the seasons that were only visited, so that an erasure holds one season at a time.
func (k *keeper) startLoad(season Season, lowerWins bool) (*pastTable, error) {
	maps.DeleteFunc(k.past, func(_ int64, p *pastTable) bool { return p.visited && k.mayUnload(p) })
	db, p := k.db, &pastTable{err: errLoading}
	err := troupe.Go(k, func(ctx context.Context) (*storedTable, error) {
		ctx, cancel := context.WithTimeout(ctx, loadTimeout)
		defer cancel()
		return loadTable(ctx, db, season, lowerWins, true, nil)
	}, func(t *storedTable, err error) {
		p.table, p.err = t, err
		if least := time.Now().Add(tidyEvery); p.until.Before(least) {
			p.until = least
		}
		k.resume()
	})
	if err != nil {
		return nil, err
	}
	k.past[season.Number] = p
	k.tidyAfter(tidyEvery)
	return p, nil
}

// mayUnload reports whether the database has all changes of a past season, and no task needs it.
func (k *keeper) mayUnload(p *pastTable) bool {
	t := p.table
	if t == nil {
		return !errors.Is(p.err, errLoading)
	}
	needed := k.paying || k.backfilled > 0 && t.season.Number == k.head.Data.IndexedFrom-1
	saved := len(t.tail.slots) == 0 && !t.hasWork() && k.progress.reached(t.written)
	return saved && !needed
}

func (k *keeper) tidyAfter(d time.Duration) {
	k.timer.Stop()
	k.timer = k.After(d, k.tidy)
}

// tidy unloads past seasons, and then the board.
func (k *keeper) tidy(context.Context) {
	now := time.Now()
	maps.DeleteFunc(k.past, func(_ int64, p *pastTable) bool { return !now.Before(p.until) && k.mayUnload(p) })
	stay := shortStay
	switch {
	case !k.exists():
		stay = 0
	case k.current.byRank.size >= largeBoard:
		stay = longStay
	}
	left := k.used.Add(stay).Sub(now)
	switch {
	case len(k.past) > 0 || k.isBusy() && left <= 0:
		k.tidyAfter(tidyEvery)
	case left > 0:
		k.tidyAfter(left)
	default:
		k.Passivate()
	}
}
