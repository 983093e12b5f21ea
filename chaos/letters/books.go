// SPDX-License-Identifier: MIT

package letters

import (
	"context"
	"errors"
	"fmt"

	"github.com/troupe-go/troupe/orm"
)

// Books are the sums over all documents.
type Books struct {
	// Paid counts the payments that payers have saved.
	Paid int64 `json:"paid"`
	// Taken counts the payments that purses have received.
	Taken int64 `json:"taken"`
	// SentBack counts the payments that purses have returned, and Returned those that have arrived.
	SentBack int64 `json:"sent_back"`
	Returned int64 `json:"returned"`
	// Asked counts the reminders that payers have set, and Reminded those that have arrived.
	Asked    int64 `json:"reminders"`
	Reminded int64 `json:"reminded"`
	Wrong    int64 `json:"lost_doubled_or_out_of_order"`
	Gold     int64 `json:"gold_made_or_lost"`
	Waiting  int64 `json:"in_outboxes"`
}

// Check returns an error unless each of the confirmed payments, and each message that it has caused, has
// taken effect once and in order.
func (b Books) Check(paid int64) error {
	if b.Wrong != 0 {
		return fmt.Errorf("%d durable messages were lost, doubled or out of order: %+v", b.Wrong, b)
	}
	if b.Taken != paid || b.Waiting != 0 || b.Gold != 0 || b.Reminded != b.Asked || b.Returned != b.SentBack {
		return fmt.Errorf("the books do not balance after %d payments: %+v", paid, b)
	}
	return nil
}

// ReadBooks reads the database. It activates no actor.
func ReadBooks(ctx context.Context, db *orm.DB) (b Books, err error) {
	payersErr := each(ctx, db, func(d *payerData) {
		b.Gold += d.Gold
		b.Wrong += d.Wrong
		b.Paid += d.Done
		b.Asked += d.Asked
		b.Reminded += d.Reminded
		b.Waiting += int64(len(d.Outbox.Out))
		for _, n := range d.Back {
			b.Returned += n
		}
	})
	pursesErr := each(ctx, db, func(d *purseData) {
		b.Gold += d.Gold
		b.Wrong += d.Wrong
		b.Taken += d.Taken
		b.Waiting += int64(len(d.Outbox.Out))
		for _, n := range d.Sent {
			b.SentBack += n
		}
	})
	return b, errors.Join(payersErr, pursesErr)
}

// each reads all documents of a type.
func each[T any](ctx context.Context, db *orm.DB, f func(*T)) error {
	var after *orm.Position
	for {
		page, err := orm.Find[T](ctx, db, orm.Limit(500), orm.After(after))
		if err != nil {
			return err
		}
		for _, d := range page.Items {
			f(&d.Data)
		}
		if after = page.Next; after == nil {
			return nil
		}
	}
}
