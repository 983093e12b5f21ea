// SPDX-License-Identifier: MIT

// The life of a season: it ends, is paid, is read on demand, and expires.

package leaderboard

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
)

const (
	loadTimeout = time.Minute      // of a past season
	unloadAfter = 30 * time.Second // without a request for a past season
	// keepRemovals exceeds the time between two attempts of an erasure.
	keepRemovals = 5 * time.Minute
	payTimeout   = time.Minute
	payRetry     = time.Minute
	// deletesPerWake bounds the time for which the expiry of a season delays requests.
	deletesPerWake = 16
)

// archive is the document with the past seasons, oldest first.
type archive struct{ Seasons []pastSeason }

type pastSeason struct {
	Season    Season
	LowerWins bool // as at the end of the season
	Pages     int  // the pages below this number may be stored
	Paid      bool
	// Expired means that the pages are being deleted.
	Expired bool
}

// find returns a past season that can be read, or nil.
func (a *archive) find(number int64) *pastSeason {
	i := slices.IndexFunc(a.Seasons, func(s pastSeason) bool { return s.Season.Number == number && !s.Expired })
	if i < 0 {
		return nil
	}
	return &a.Seasons[i]
}

// pastTable is a past season in memory. Its error is errLoading during the load.
type pastTable struct {
	table *table
	err   error
	used  time.Time
}

// applyRules begins the first season, and applies rules that have changed since the last activation.
// A season that is over keeps its rules.
func (h *head) applyRules(board Board, rules *definition, now time.Time) {
	if h.Season.Number == 0 {
		h.Season = Season{Board: board, Number: 1, Start: now}
	}
	if h.Season.isOver(now) {
		return
	}
	if h.Reset != rules.Reset {
		h.Season.End, h.Reset = rules.endAfter(now), rules.Reset
	}
	h.LowerWins = rules.LowerWins
}

func (s *Season) isOver(now time.Time) bool { return !s.End.IsZero() && !now.Before(s.End) }

// resetIfDue ends the current season if its time is over. Resets that the board has missed count as one.
func (k *keeper) resetIfDue(ctx context.Context) error {
	h, now := &k.head.Data, time.Now().UTC()
	if k.rules == nil || !h.Season.isOver(now) {
		return nil
	}
	if err := k.flushChanges(ctx); err != nil {
		return err
	}
	ended, lowerWon := h.Season, h.LowerWins
	h.Season = Season{Board: ended.Board, Number: ended.Number + 1, Start: ended.End, End: k.rules.endAfter(ended.End)}
	if h.Season.isOver(now) {
		h.Season.End = k.rules.endAfter(now)
	}
	h.Reset, h.LowerWins, h.Cursor = k.rules.Reset, k.rules.LowerWins, 0
	seasons := &k.archive.Data.Seasons
	*seasons = append(*seasons, pastSeason{Season: ended, LowerWins: lowerWon, Pages: len(k.current.pages), Paid: k.rules.SeasonEnded == nil})
	k.past[ended.Number] = &pastTable{table: k.current, used: now}
	k.current = newTable(h.Season, h.LowerWins)
	return k.head.Save(ctx)
}

func (k *keeper) listSeasons(context.Context, struct{}) (seasonsReply, error) {
	seasons := []Season{k.head.Data.Season}
	for _, s := range slices.Backward(k.archive.Data.Seasons) {
		if !s.Expired {
			seasons = append(seasons, s.Season)
		}
	}
	return seasonsReply{seasons}, nil
}

// tableOf returns the table of a season. It loads a past season in the background, so that the current
// one stays available, and returns errLoading meanwhile.
func (k *keeper) tableOf(number int64) (*table, error) {
	if number == 0 || number == k.head.Data.Season.Number {
		return k.current, nil
	}
	s := k.archive.Data.find(number)
	if s == nil {
		return nil, fmt.Errorf("%w: season %d of the board %s has not begun or has expired", ErrNotFound, number, k.Key())
	}
	p := k.past[number]
	if p == nil {
		p = &pastTable{err: errLoading}
		if err := k.startLoad(*s, p); err != nil {
			return nil, err
		}
		k.past[number] = p
	}
	p.used = time.Now()
	if p.err != nil && !errors.Is(p.err, errLoading) {
		delete(k.past, number) // the next request loads again
	}
	return p.table, p.err
}

func (k *keeper) startLoad(s pastSeason, into *pastTable) error {
	db := k.db
	return troupe.Go(k, func(ctx context.Context) (*table, error) {
		ctx, cancel := context.WithTimeout(ctx, loadTimeout)
		defer cancel()
		t, _, err := loadTable(ctx, db, s.Season, s.LowerWins, nil)
		return t, err
	}, func(t *table, err error) {
		into.table, into.err = t, err
	})
}

// wake does the work that no request starts.
func (k *keeper) wake(ctx context.Context, _ struct{}) (none struct{}, err error) {
	// The end of a season must be durable before the game learns of it, and a removal before its table is unloaded.
	if err := k.head.Save(ctx); err != nil {
		return none, err
	}
	maps.DeleteFunc(k.past, func(_ int64, p *pastTable) bool { return time.Since(p.used) > unloadAfter })
	maps.DeleteFunc(k.removed, func(_ removal, used time.Time) bool { return time.Since(used) > keepRemovals })
	if k.rules == nil {
		return none, nil
	}
	return none, errors.Join(k.payOldest(), k.expireOldest(ctx))
}

// payOldest starts Rules.SeasonEnded for the oldest season that is not paid.
func (k *keeper) payOldest() error {
	i := slices.IndexFunc(k.archive.Data.Seasons, k.awaitsPayment)
	if i < 0 || k.paying || time.Now().Before(k.payAgain) {
		return nil
	}
	season, node, seasonEnded := k.archive.Data.Seasons[i].Season, k.Node(), k.rules.SeasonEnded
	paid := troupe.StepOf(season.Board.handle(node), paidMethod, paidArgs{season.Number})
	err := troupe.Go(k, func(ctx context.Context) (none struct{}, err error) {
		ctx, cancel := context.WithTimeout(ctx, payTimeout)
		defer cancel()
		steps, err := seasonEnded(ctx, node, season)
		if err != nil {
			return none, err
		}
		return none, troupe.Atomically(ctx, node, append(slices.Clip(steps), paid)...)
	}, func(_ struct{}, err error) {
		k.paying = false
		if s := k.archive.Data.find(season.Number); s != nil && !s.Paid {
			k.payAgain = time.Now().Add(payRetry)
			k.Logger().Error("leaderboard: SeasonEnded failed, will retry", "board", season.Board, "season", season.Number, "err", err)
		}
	})
	k.paying = err == nil
	return err
}

func (k *keeper) awaitsPayment(s pastSeason) bool {
	return k.rules.SeasonEnded != nil && !s.Paid && !s.Expired
}

// markPaid is the step that lets only one transaction pay a season.
func (k *keeper) markPaid(number int64) error {
	s := k.archive.Data.find(number)
	if s == nil || s.Paid {
		return errPaid
	}
	s.Paid = true
	return nil
}

// expireOldest marks the seasons that have expired, and deletes some of their pages.
func (k *keeper) expireOldest(ctx context.Context) error {
	a := &k.archive.Data
	for i, s := range a.Seasons {
		if time.Since(s.Season.End) >= k.rules.Keep && !k.awaitsPayment(s) {
			a.Seasons[i].Expired = true
		}
	}
	for range deletesPerWake {
		if len(a.Seasons) == 0 || !a.Seasons[0].Expired {
			break
		}
		oldest := &a.Seasons[0]
		if oldest.Pages == 0 {
			a.Seasons = slices.Delete(a.Seasons, 0, 1)
			continue
		}
		if err := k.page.open(ctx, k, oldest.Season.pageKey(oldest.Pages-1)); err != nil {
			return err
		}
		oldest.Pages--
		if err := k.page.doc.Delete(ctx); err != nil {
			return err
		}
	}
	return k.page.close(ctx)
}
