// SPDX-License-Identifier: MIT

package room

import (
	"container/list"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
)

// roomIndex has the rooms of a directory by their numbers of free seats, so the cost of a request does not
// depend on the number of rooms. The zero value is empty.
type roomIndex struct {
	rooms    map[string]*indexedRoom
	byFree   roomsByFree
	avoided  roomsByFree // has the rooms with Avoided, in place of byFree
	arrivals list.List   // of *arrival, the oldest first
	byPlayer map[troupe.Ref]*list.Element
	// closed has the times at which rooms were removed. The database may still have their listings.
	closed map[string]time.Time
	pruned time.Time
}

// roomsByFree has a list of *indexedRoom for each number of free seats, up to the largest that has occurred.
type roomsByFree []*list.List

// bucket returns the list for a number of free seats.
func (r *roomsByFree) bucket(free int) *list.List {
	for len(*r) <= free {
		*r = append(*r, list.New())
	}
	return (*r)[free]
}

type indexedRoom struct {
	storedListing
	key      string
	code     string // is set until the room has opened
	expected int    // the seats of its arrivals
	heard    time.Time

	bucket  *list.List // in byFree or avoided; nil after the room's removal
	element *list.Element
}

// An arrival is a party that was sent to a room, which has not reported its holds yet.
type arrival struct {
	room   *indexedRoom
	player troupe.Ref
	seats  int
	since  time.Time
}

// update applies a report. It returns nil for a room that is not listed any more.
func (x *roomIndex) update(key string, listing storedListing, code string, arrived []troupe.Ref) *indexedRoom {
	room := x.set(key, listing)
	room.code, room.heard = code, time.Now()
	for _, player := range arrived {
		if e := x.byPlayer[player]; e != nil && e.Value.(*arrival).room == room {
			x.endArrival(e)
		}
	}
	if listing.Directory != "" {
		return room
	}
	x.remove(room)
	x.noteClosed(key)
	return nil
}

func (x *roomIndex) noteClosed(key string) {
	now := time.Now()
	x.closed[key] = now
	if now.Sub(x.pruned) < reloadAfter {
		return
	}
	x.pruned = now
	for key, since := range x.closed {
		if now.Sub(since) > reloadTimeout+holdFor {
			delete(x.closed, key)
		}
	}
}

func (x *roomIndex) set(key string, listing storedListing) *indexedRoom {
	if x.rooms == nil {
		x.rooms, x.byPlayer, x.closed = map[string]*indexedRoom{}, map[troupe.Ref]*list.Element{}, map[string]time.Time{}
	}
	room := x.rooms[key]
	if room == nil {
		room = &indexedRoom{key: key, bucket: x.byFree.bucket(0)}
		room.element, x.rooms[key] = room.bucket.PushBack(room), room
	}
	room.storedListing = listing
	x.sort(room)
	return room
}

func (x *roomIndex) remove(room *indexedRoom) {
	room.bucket.Remove(room.element)
	room.bucket = nil
	delete(x.rooms, room.key)
}

// sort moves a room to the list for its number of free seats.
func (x *roomIndex) sort(room *indexedRoom) {
	free := min(max(room.Free-room.expected, 0), maxPlayers)
	bucket := x.byFree.bucket(free)
	if room.Avoided {
		bucket = x.avoided.bucket(free)
	}
	if room.bucket != nil && room.bucket != bucket {
		room.bucket.Remove(room.element)
		room.bucket, room.element = bucket, bucket.PushBack(room)
	}
}

// replace applies the listings that the database had at the time read. A recent report is newer than the database.
func (x *roomIndex) replace(stored map[string]storedListing, read time.Time) {
	outdated := read.Add(-holdFor)
	for key, room := range x.rooms {
		if _, found := stored[key]; !found && room.heard.Before(outdated) {
			x.remove(room)
		}
	}
	for key, listing := range stored {
		heard := x.closed[key]
		if room := x.rooms[key]; room != nil {
			heard = room.heard
		}
		if heard.Before(outdated) {
			x.set(key, listing).code = ""
		}
	}
}

// expect counts a party for a room, in place of the room to which it was sent before.
func (x *roomIndex) expect(room *indexedRoom, player troupe.Ref, seats int) {
	if earlier := x.byPlayer[player]; earlier != nil {
		x.endArrival(earlier)
	}
	x.byPlayer[player] = x.arrivals.PushBack(&arrival{room: room, player: player, seats: seats, since: time.Now()})
	room.expected += seats
	x.sort(room)
}

func (x *roomIndex) endArrival(e *list.Element) {
	a := x.arrivals.Remove(e).(*arrival)
	delete(x.byPlayer, a.player)
	a.room.expected -= a.seats
	x.sort(a.room)
}

func (x *roomIndex) expireArrivals() {
	for e := x.arrivals.Front(); e != nil && time.Since(e.Value.(*arrival).since) > holdFor; e = x.arrivals.Front() {
		x.endArrival(e)
	}
}

// fullest returns the suitable room with the fewest free seats, at least seats, or nil. Rooms with Avoided are the last choice.
func (x *roomIndex) fullest(seats int, suits func(*indexedRoom) bool) *indexedRoom {
	for _, rooms := range [...]roomsByFree{x.byFree, x.avoided} {
		for free := max(seats, 1); free < len(rooms); free++ {
			for e := rooms[free].Front(); e != nil; e = e.Next() {
				if room := e.Value.(*indexedRoom); suits(room) {
					return room
				}
			}
		}
	}
	return nil
}

func (r *indexedRoom) suits(wanted roomRequest) bool {
	allowed := !wanted.OnlyNew
	if r.code != "" {
		allowed = wanted.MayOpen
	}
	hasSeats := r.Free-r.expected >= wanted.Seats
	return allowed && hasSeats && !slices.Contains(wanted.Tried, r.key)
}

// list returns the result of List.
func (x *roomIndex) list() []Listing {
	var rooms []Listing
	for i := range x.byFree {
		free := (i + 1) % len(x.byFree) // the full rooms are last
		rooms = appendListings(rooms, x.byFree[free])
		if free < len(x.avoided) {
			rooms = appendListings(rooms, x.avoided[free])
		}
	}
	return rooms
}

func appendListings(rooms []Listing, bucket *list.List) []Listing {
	for e := bucket.Front(); e != nil && len(rooms) < maxListed; e = e.Next() {
		if room := e.Value.(*indexedRoom); room.code == "" {
			rooms = append(rooms, Listing{Key: room.key, Label: room.Label, Players: int32(room.Players), MaxPlayers: int32(room.MaxPlayers)})
		}
	}
	return rooms
}
