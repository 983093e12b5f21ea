// SPDX-License-Identifier: MIT

// The queries of a round, with one method of Index for each rule about the clock.

package due

import (
	"context"
	"slices"
	"time"

	"github.com/troupe-go/troupe/internal/clustertime"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/orm"
)

const (
	pageSize     = 256
	queryTimeout = 10 * time.Second
)

// An Index is an indexed field of the documents T that holds a deadline. Each needs only DB and Field.
type Index[T any] struct {
	DB    *orm.DB
	Field string
	// Time returns the deadline of a document.
	Time func(*T) time.Time
	// Value returns the field's value for a deadline.
	Value func(time.Time) any
}

// Reached wakes the actors whose time has come by Clock.Due, and requests a round for the next one.
func (x Index[T]) Reached(ctx context.Context, r *Round) error {
	return x.reachedBy(ctx, r, r.scheduler.clock.Due)
}

// Confirmed is Reached by the reference time, for irreversible work. The console reports work that
// waits for an operator.
func (x Index[T]) Confirmed(ctx context.Context, r *Round) error {
	clock := r.scheduler.clock
	if clock.Confirmed().IsZero() {
		return nil
	}
	err := x.reachedBy(ctx, r, clock.Confirmed)
	if err != nil || !clock.Lags() {
		return err
	}
	return x.Each(ctx, r, func(*orm.Found[T]) bool {
		clock.Hold()
		return false
	}, x.where(orm.Gt, clock.Confirmed()), x.where(orm.Le, clock.Now()))
}

func (x Index[T]) reachedBy(ctx context.Context, r *Round, now func() time.Time) error {
	return x.Each(private.AllowPartial(ctx), r, func(found *orm.Found[T]) bool {
		at := x.Time(&found.Data)
		if wait := at.Sub(now()); wait > 0 {
			r.scheduler.Within(wait)
			return false
		}
		r.Wake(found.Ref, at)
		return true
	}, x.where(orm.Le, now().Add(r.scheduler.Every)))
}

// Misdated wakes the actors whose time lies in the future although it was the present when it was stored. Each
// must correct its document. Misdated makes queries only after the start, and after the clock was set back.
func (x Index[T]) Misdated(ctx context.Context, r *Round) error {
	now, checked := r.scheduler.clock.Due(), r.scheduler.checked
	if !checked.IsZero() && !now.Before(checked) {
		return nil
	}
	return x.Each(ctx, r, func(found *orm.Found[T]) bool {
		r.misdated = true
		r.Wake(found.Ref, x.Time(&found.Data))
		return true
	}, x.where(orm.Gt, now.Add(clustertime.Tolerance)))
}

func (x Index[T]) where(op orm.Op, t time.Time) orm.FindOption {
	return orm.Where(x.Field, op, x.Value(t))
}

// Each visits the matching documents in the order of the field, until visit returns false. It logs and skips
// documents that it cannot decode. The first query reads one document, which is usually not due.
func (x Index[T]) Each(ctx context.Context, r *Round, visit func(*orm.Found[T]) bool, where ...orm.FindOption) error {
	var after *orm.Position
	for limit := 1; ; limit = pageSize {
		query, cancel := context.WithTimeout(ctx, queryTimeout)
		if limit == 1 && r.scheduler.Every > busyPause { // a rare query would otherwise open a connection
			query = private.Of(x.DB).Reserve(query)
		}
		page, err := orm.Find[T](query, x.DB, append(slices.Clip(where), orm.OrderBy(x.Field), orm.Limit(limit), orm.After(after))...)
		cancel()
		if page.Items == nil { // the query itself has failed
			return err
		}
		if err != nil {
			r.scheduler.warn(ctx, "troupe: skipping unreadable documents with deadlines", "err", err)
		}
		for i := range page.Items {
			if !visit(&page.Items[i]) {
				return nil
			}
		}
		after = page.Next
		isQueueFull := r.More && r.scheduler.OneKind
		if after == nil || isQueueFull {
			return nil
		}
		r.scheduler.report(ctx, nil)
	}
}
