// SPDX-License-Identifier: MIT

// The periodic work of a partition. It makes a query only for rows that it knows to exist.

package queue

import (
	"context"
	"slices"
	"time"

	"github.com/troupe-go/troupe/internal/sleep"
	"github.com/troupe-go/troupe/orm"
)

const (
	maintainEvery = time.Second
	// reportEvery is the interval of Metrics.State and of the checks for problems.
	reportEvery = 5 * time.Second
	// expireEvery is the interval of the checks for expired rows.
	expireEvery = 10 * time.Second
)

// maintain returns when the partition has ended.
func (p *partition) maintain() {
	p.tasks.Go(p.expire)
	p.tasks.Go(p.report)
	var place placement
	for p.activateChildren(); sleep.For(p.ctx, maintainEvery); p.activateChildren() {
		if p.number != 0 {
			place.correct(p)
		}
	}
}

// expiry has the times at which a partition next reads its IDs and its dead letters.
type expiry struct{ ids, dead time.Time }

// expire returns when the partition has ended.
func (p *partition) expire() {
	var next expiry
	for sleep.For(p.ctx, expireEvery) {
		err := p.groups.expire(p.ctx)
		if err == nil {
			err = p.deleteRemovedGroups(p.ctx)
		}
		if err == nil {
			err = p.expireIDs(p.ctx, &next)
		}
		if err == nil {
			err = p.expireDead(p.ctx, &next)
		}
		if p.ctx.Err() == nil {
			p.q.problems.set(faultExpiry.in(p.number), err)
		}
	}
}

// hasExpired reports whether a time in microseconds since 1970 is longer ago than keep. One wrong clock cannot make
// it true.
func (q *Queue) hasExpired(at int64, keep time.Duration) bool {
	end := time.UnixMicro(at).Add(keep)
	if end.Before(q.clock.Confirmed()) {
		return true
	}
	if end.Before(q.clock.Now()) {
		q.clock.Hold()
	}
	return false
}

// expireIDs reads all IDs of the partition twice in each period of Config.Keep, while there are any.
func (p *partition) expireIDs(ctx context.Context, next *expiry) error {
	keep := p.q.cfg.Keep
	if time.Now().Before(next.ids) || !p.hasIDs.Swap(false) {
		return nil
	}
	next.ids = time.Now().Add(keep / 2)
	err := p.tables.scan(ctx, p.tables.items, idsPrefix, "", func(rows []orm.Row) error {
		var expired []string
		for i := range rows {
			var id idRow
			if err := decode(&rows[i], &id); err != nil {
				return err
			}
			switch {
			case !p.owns(id.Bucket):
			case p.q.hasExpired(id.Stored, keep):
				expired = append(expired, rows[i].Key)
			default:
				p.hasIDs.Store(true)
			}
		}
		return p.removeItems(ctx, expired)
	})
	if err != nil {
		p.hasIDs.Store(true)
	}
	return err
}

func (p *partition) removeItems(ctx context.Context, keys []string) error {
	if len(keys) == 0 {
		return nil
	}
	return p.commit(ctx, func(s *state) error {
		for _, key := range keys {
			s.removeItem(key)
		}
		return nil
	})
}

// expireDead deletes the partition's dead letters that are older than Config.KeepDead.
func (p *partition) expireDead(ctx context.Context, next *expiry) error {
	var count int
	p.inspect(func(s *state) { count = sum(s.head.Dead) })
	if count == 0 || p.q.clock.Now().Before(next.dead) {
		return nil
	}
	keep := p.q.cfg.KeepDead
	return p.tables.scan(ctx, p.tables.items, deadPrefix, "", func(rows []orm.Row) error {
		var expired []uint64
		var end error
		for i := 0; i < len(rows) && end == nil; i++ {
			var d DeadLetter
			switch err := decode(&rows[i], &d); {
			case err != nil:
				return err
			case !p.q.hasExpired(d.At, keep):
				next.dead, end = time.UnixMicro(d.At).Add(keep), errEndScan
			case p.owns(bucketOf(d.Message.To)):
				expired = append(expired, d.Number)
			}
		}
		if err := p.discardAll(ctx, expired); err != nil {
			return err
		}
		return end
	})
}

// deleteRemovedGroups deletes the events of the subscriptions that have been removed.
func (p *partition) deleteRemovedGroups(ctx context.Context) error {
	var groups []subscription
	p.inspect(func(s *state) { groups = slices.Clone(s.head.Groups) })
	for _, g := range groups {
		if !g.Removed {
			continue
		}
		if err := p.commit(ctx, func(*state) error { return nil }); err != nil { // its last events may be in this commit
			return err
		}
		err := p.tables.scan(ctx, p.tables.items, eventPrefix(g.ID), "", func(rows []orm.Row) error {
			return p.removeItems(ctx, keysOf(rows))
		})
		if err == nil {
			err = p.commit(ctx, func(s *state) error {
				s.dropGroup(g.ID)
				return nil
			})
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func keysOf(rows []orm.Row) []string {
	keys := make([]string, len(rows))
	for i := range rows {
		keys[i] = rows[i].Key
	}
	return keys
}
