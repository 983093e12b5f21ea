// SPDX-License-Identifier: MIT

// How a room reports the sums of the house to the books, exactly once. It saves a booking with a random ID, and repeats it
// until the books have saved it. After it has saved that fact too, it lets the books forget the ID.

package room

import (
	"context"
	"math"
	"time"

	"github.com/troupe-go/troupe"
)

const (
	// bookEvery is the number of checks between two bookings of a running room.
	bookEvery = 60
	// retryBookingEvery is the number of checks after a booking that has failed.
	retryBookingEvery = 10
)

// houseSums are amounts that have moved to and from the House.
type houseSums struct {
	Won, Paid int64
}

// add stops at the largest int64.
func (h *houseSums) add(other houseSums) {
	h.Won += min(other.Won, math.MaxInt64-h.Won)
	h.Paid += min(other.Paid, math.MaxInt64-h.Paid)
}

// A booking is a part of a room's sums on its way to the books.
type booking struct {
	ID   int64
	Sums houseSums
}

func (r *record) hasUnbooked() bool { return r.House != r.Booked }

// prepareBooking returns the booking to send after the next save.
func (r *roomCore) prepareBooking() bookRequest {
	d := &r.record.Data
	if d.Booking.ID == 0 {
		d.Booking = booking{ID: newPass(), Sums: houseSums{Won: d.House.Won - d.Booked.Won, Paid: d.House.Paid - d.Booked.Paid}}
	}
	return bookRequest{Kind: r.self.Kind, Mode: d.Mode, Booking: d.Booking}
}

// book starts a booking if one is due. A room that has ended, or could leave memory, does not wait for bookEvery.
func (r *roomCore) book(ctx context.Context) {
	d := &r.record.Data
	if !d.hasUnbooked() || r.booking || r.checks < r.retryBookingAt {
		return
	}
	isDue := r.checks-r.bookedAt >= bookEvery || d.Booking.ID != 0
	if !isDue && !d.Finished && !r.isIdle() {
		return
	}
	request := r.prepareBooking()
	r.booking = true
	r.afterSave(ctx, func() { r.startBooking(request) })
}

func (r *roomCore) startBooking(request bookRequest) {
	node := r.Node()
	err := troupe.Go(r, func(ctx context.Context) (polled, error) {
		ctx, cancel := context.WithTimeout(ctx, resultTimeout)
		defer cancel()
		return ask[polled](ctx, node.WhileDraining(), booksOf(request.Booking.ID), request)
	}, func(_ polled, err error) {
		r.booking = false
		if err != nil {
			r.delayBooking(err)
			return
		}
		r.completeBooking(request.Booking)
		r.saves.waiting = append(r.saves.waiting, func() { r.forgetBooking(request.Booking) }) // the next check saves
	})
	r.booking = err == nil // or else the next instance books
}

func (r *roomCore) delayBooking(cause error) {
	r.retryBookingAt = r.checks + retryBookingEvery
	if time.Since(r.delayedBooking) >= logEvery {
		r.delayedBooking = time.Now()
		r.Logger().Warn("room: sums of the house not booked, retrying", "error", cause)
	}
}

func (r *roomCore) completeBooking(b booking) {
	d := &r.record.Data
	d.Booked.add(b.Sums)
	d.Booking, r.bookedAt = booking{}, r.checks
}

func (r *roomCore) forgetBooking(b booking) { send(r, booksOf(b.ID), forgetRequest{ID: b.ID}) }

// bookInStart is book for a room that gets no turn. After a failure, the next activation books.
func (r *roomCore) bookInStart(ctx context.Context) {
	if !r.record.Data.hasUnbooked() {
		return
	}
	request := r.prepareBooking()
	err := r.save(ctx)
	if err == nil {
		_, err = ask[polled](ctx, r, booksOf(request.Booking.ID), request)
	}
	if err == nil {
		r.completeBooking(request.Booking)
		err = r.save(ctx)
	}
	if err != nil {
		r.delayBooking(err)
		return
	}
	r.forgetBooking(request.Booking)
}
