// SPDX-License-Identifier: MIT

// The books of the house: the sums of all rooms, by kind and mode. room_house.go has the room's side.

package room

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

const (
	// bookShards is the number of actors that share the bookings.
	bookShards = 16
	// saveBooksAfter is how long a booking waits for others that can share its save.
	saveBooksAfter = 20 * time.Millisecond
	// keepBookingsFor bounds how long a shard stores an ID whose room has not released it.
	keepBookingsFor = 30 * 24 * time.Hour
	// maxBookings bounds those IDs.
	maxBookings = 8192
	// lateBookingTime exceeds the time for which the request of a room's earlier instance can be in transit.
	lateBookingTime = time.Minute
	// maxAccounts bounds the modes of a shard and of a node's metrics. Further modes count as otherModes.
	maxAccounts = 256
	otherModes  = "(other)"
)

const (
	opBook   operation = "book"
	opForget operation = "forget"
)

// bookRequest gets a polled reply.
type bookRequest struct {
	Kind, Mode string
	Booking    booking
}

func (bookRequest) operation() operation { return opBook }

type forgetRequest struct {
	ID int64
}

func (forgetRequest) operation() operation { return opForget }

// An account has the sums of the rooms of one kind and mode.
type account struct {
	Kind, Mode string
	Sums       houseSums
}

type accounts []account

// add appends at most maxAccounts modes, and one further account for each kind.
func (list *accounts) add(next account) {
	i := slices.IndexFunc(*list, func(a account) bool { return a.Kind == next.Kind && a.Mode == next.Mode })
	switch {
	case i >= 0:
		(*list)[i].Sums.add(next.Sums)
	case len(*list) < maxAccounts || next.Mode == otherModes:
		*list = append(*list, next)
	default:
		next.Mode = otherModes
		list.add(next)
	}
}

// A knownBooking is one that its room may repeat.
type knownBooking struct {
	ID int64
	At time.Time
}

func booksOf(bookingID int64) troupe.Ref { return troupe.ID(booksKind, bookingID%bookShards) }

// books is one shard of the books.
type books struct {
	troupe.Actor
	service *service
	doc     orm.Doc[summary]

	unsaved   map[int64]account // by the ID of the booking
	forgotten map[int64]time.Time
	pruned    time.Time
}

// OnActivate loads the shard.
func (b *books) OnActivate(ctx context.Context) (err error) {
	b.service, err = serviceOf(b)
	if err != nil {
		return err
	}
	b.unsaved, b.forgotten = map[int64]account{}, map[int64]time.Time{}
	return b.doc.Load(ctx, b)
}

// RoomMessage receives the messages of rooms.
func (b *books) RoomMessage(ctx context.Context, data []byte) (reply []byte, err error) {
	switch operationOf(data) {
	case opBook:
		return serve(ctx, data, b.book)
	case opForget:
		return note(data, b.forget)
	default:
		return nil, unknownOperation(data)
	}
}

func (b *books) book(_ context.Context, m bookRequest) (polled, error) {
	d, id := &b.doc.Data, m.Booking.ID
	_, isLate := b.forgotten[id]
	isKnown := slices.ContainsFunc(d.Bookings, func(known knownBooking) bool { return known.ID == id })
	if !isLate && !isKnown {
		if len(b.unsaved) == 0 {
			b.After(saveBooksAfter, b.save)
		}
		b.unsaved[id] = account{Kind: m.Kind, Mode: m.Mode, Sums: m.Booking.Sums}
		d.Accounts.add(b.unsaved[id])
		d.Bookings = append(d.Bookings[max(0, len(d.Bookings)+1-maxBookings):], knownBooking{ID: id, At: wallClock()})
	}
	_, isUnsaved := b.unsaved[id]
	return polled{Pending: isUnsaved}, nil
}

func (b *books) save(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	err := b.doc.Save(ctx)
	if err != nil { // package orm logs the cause
		b.After(maintainEvery, b.save)
		return
	}
	for _, saved := range b.unsaved {
		b.service.booked.add(saved)
	}
	clear(b.unsaved)
}

func (b *books) forget(m forgetRequest) {
	d, now := &b.doc.Data, time.Now()
	b.forgotten[m.ID] = now
	d.Bookings = slices.DeleteFunc(d.Bookings, func(known knownBooking) bool {
		return known.ID == m.ID || now.Sub(known.At) > keepBookingsFor
	})
	if now.Sub(b.pruned) > lateBookingTime {
		b.pruned = now
		maps.DeleteFunc(b.forgotten, func(_ int64, at time.Time) bool { return now.Sub(at) > lateBookingTime })
	}
}

// readBooks returns the saved sums of all shards, ordered by kind and mode.
func (s *service) readBooks(ctx context.Context) (accounts, error) {
	all := accounts{}
	for shard := range int64(bookShards) {
		var d summary
		_, err := s.db.Read(ctx, booksOf(shard), &d)
		if err != nil {
			return nil, err
		}
		for _, a := range d.Accounts {
			all.add(a)
		}
	}
	slices.SortFunc(all, func(a, b account) int { return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Mode, b.Mode)) })
	return all, nil
}

// bookedSums has what the shards on one node have booked since its start. Any goroutine may use it.
type bookedSums struct {
	mu   sync.Mutex
	list accounts
}

func (b *bookedSums) add(next account) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.list.add(next)
}

func (b *bookedSums) all() accounts {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Clone(b.list)
}
