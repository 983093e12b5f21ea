// SPDX-License-Identifier: MIT

// The changes of an entry other than scores.

package leaderboard

import (
	"context"
	"errors"
	"strings"
)

func (k *keeper) setLabel(ctx context.Context, args labelArgs) (reply labelReply, err error) {
	t, err := k.tableOf(args.Season, args.Purpose)
	if err != nil {
		return reply, err
	}
	slot, found := t.find(currentKey(k.db, args.Player))
	if label := cleanLabel(args.Label); found && t.row(slot).label != label {
		next := *t.row(slot)
		next.label = strings.Clone(label)
		t.update(slot, next)
		k.changed = true
	}
	reply.Found = found
	reply.Ticket, err = k.confirm(ctx, args.Save)
	return reply, err
}

// deleteEntry removes an entry. Without args.Later, it holds the turn until no record of it is stored.
func (k *keeper) deleteEntry(ctx context.Context, args deleteArgs) (reply removeReply, err error) {
	t, err := k.tableOf(args.Season, args.Purpose)
	if err != nil {
		return reply, err
	}
	slot, found := t.find(currentKey(k.db, args.Player))
	if found {
		if err := k.withdraw(t.table, slot); err != nil {
			return reply, err
		}
		t.erase(slot)
		k.changed = true
	}
	reply = removeReply{Removed: found, Season: t.season.Number}
	reply.Ticket, err = k.confirm(ctx, !args.Later)
	needsRewrite := func() bool { return t.tainted > 0 && k.holds(t) }
	for !args.Later && err == nil && needsRewrite() {
		k.changed = true
		err = k.flush(ctx)
	}
	return reply, err
}

// holds reports whether commits include a table. They drop one that has expired.
func (k *keeper) holds(t *storedTable) bool {
	return t == k.current || k.past[t.season.Number] != nil
}

// checkScrubbed returns errLoading while the database has records of removed entries of a season.
func (k *keeper) checkScrubbed(_ context.Context, args scrubbedArgs) (none struct{}, err error) {
	t, err := k.tableOf(args.Season, args.Purpose)
	switch {
	case errors.Is(err, ErrNotFound): // the whole season is being deleted
		return none, nil
	case err != nil:
		return none, err
	case t.tainted > 0 || !k.progress.reached(t.scrubbed):
		return none, errLoading
	}
	return none, nil
}
