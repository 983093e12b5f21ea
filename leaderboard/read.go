// SPDX-License-Identifier: MIT

package leaderboard

import (
	"cmp"
	"context"
	"fmt"
	"slices"
)

// read calls see with the table of a season.
func (k *keeper) read(number int64, why purpose, see func(*table) Ranking) (Ranking, error) {
	t, err := k.tableOf(number, why)
	if err != nil {
		return Ranking{}, err
	}
	if why == forPayment {
		defer k.restoreWithdrawn(t.table)()
	}
	return see(t.table), nil
}

func (k *keeper) readPage(_ context.Context, args pageArgs) (Ranking, error) {
	if args.First < 1 {
		return Ranking{}, fmt.Errorf("%w: the first rank is %d; ranks begin at 1", ErrInvalid, args.First)
	}
	if err := checkRange("the number of entries", args.Count, maxEntries); err != nil {
		return Ranking{}, err
	}
	return k.read(args.Season, args.Purpose, func(t *table) Ranking { return t.ranking(t.entries(args.First, args.Count)) })
}

func (k *keeper) readRank(_ context.Context, args rankArgs) (Ranking, error) {
	if err := checkRange("the number of neighbors", args.Neighbors, (maxEntries-1)/2); err != nil {
		return Ranking{}, err
	}
	return k.read(args.Season, args.Purpose, func(t *table) Ranking {
		r := t.ranking(nil)
		r.Own = t.entryOf(currentKey(k.db, args.Player))
		if r.Own.Rank != 0 {
			above := min(int64(args.Neighbors), r.Own.Rank-1)
			r.Entries = t.entries(r.Own.Rank-above, int(above)+1+args.Neighbors)
		}
		return r
	})
}

func (k *keeper) readRanks(_ context.Context, args ranksArgs) (Ranking, error) {
	return k.read(args.Season, args.Purpose, func(t *table) Ranking {
		var entries []Entry
		for _, player := range args.Players {
			if e := t.entryOf(currentKey(k.db, player)); e.Rank != 0 {
				entries = append(entries, e)
			}
		}
		slices.SortFunc(entries, func(a, b Entry) int { return cmp.Compare(a.Rank, b.Rank) })
		return t.ranking(slices.Compact(entries))
	})
}

func (k *keeper) listSeasons(context.Context, struct{}) (seasonsReply, error) {
	if !k.exists() {
		return seasonsReply{[]Season{k.firstSeason()}}, nil
	}
	seasons := []Season{k.head.Data.Season}
	for _, s := range slices.Backward(k.archive.Data.Seasons) {
		if !s.Expired {
			seasons = append(seasons, s.Season)
		}
	}
	return seasonsReply{seasons}, nil
}
