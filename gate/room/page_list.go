// SPDX-License-Identifier: MIT

// The list of the admin page. A search scans the records, because an index would slow every room's writes.

package room

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/typed"
	"github.com/troupe-go/troupe/orm"
)

const (
	// pageRooms bounds the rooms of one response, and scanRecords the records of one query.
	pageRooms, scanRecords = 50, 1000
	// pageSeats ends a response with large rooms earlier.
	pageSeats = pageRooms * largeAbove
	// scanTime is when a search responds with the rooms that it has found so far.
	scanTime = 3 * time.Second
)

// shownRoom is a room on the admin page.
type shownRoom struct {
	Ref     string      `json:"ref"`
	Mode    string      `json:"mode"`
	Label   string      `json:"label"`
	State   string      `json:"state"`          // one of shownStates
	Node    string      `json:"node,omitempty"` // empty unless the room is in memory
	Players int         `json:"players"`        // that have not left
	Opened  time.Time   `json:"opened"`
	Cause   string      `json:"cause,omitempty"` // of a pause
	Seats   []shownSeat `json:"seats"`
	House   shownSums   `json:"house"`
	// Lasting reports that an abort keeps the room's state.
	Lasting bool `json:"lasting,omitempty"`
}

type shownSeat struct {
	Seat   Seat   `json:"seat"`
	Player string `json:"player"`
	Name   string `json:"name"`
	Status Status `json:"status"`
	Unpaid bool   `json:"unpaid"` // the player has not confirmed its result yet
	Held   bool   `json:"held"`   // the rules hold the result of a player who has left
	Stake  int64  `json:"stake"`
}

var shownStates = []string{"running", "resting", "paused", "ended", "aborted"}

func shownState(d *record) string {
	switch {
	case d.Aborted:
		return "aborted"
	case d.isPaused():
		return "paused"
	case d.ended():
		return "ended"
	case d.Node == "":
		return "resting"
	default:
		return "running"
	}
}

func (p *adminPage) describe(ref troupe.Ref, d *record) shownRoom {
	room := shownRoom{
		Ref: admin.FormatRef(ref), Mode: d.Mode, Label: d.Label, State: shownState(d), Opened: d.Opened, Seats: []shownSeat{}, House: shownSums(d.House),
		Lasting: d.outlastsPlayers(),
	}
	room.Node, _ = p.desk.Node().Inspect().Where(ref)
	if d.isPaused() {
		room.Cause = d.PauseCause
	}
	for i, m := range slices.Concat(d.Members, d.Owed) {
		seat := shownSeat{Seat: Seat(i), Player: admin.FormatRef(m.Player), Name: m.Name, Status: m.Status, Held: d.isHeld(&m), Stake: m.Stake}
		if m.Outcome != nil {
			seat.Seat, seat.Unpaid, seat.Stake = m.Outcome.Seat, !m.Done, m.Outcome.Payout
		}
		if m.Left {
			seat.Status, seat.Unpaid = Gone, !m.Done
		}
		if m.Player.IsZero() {
			continue
		}
		room.Seats = append(room.Seats, seat)
		if seat.Status != Gone {
			room.Players++
		}
	}
	return room
}

// pageQuery selects rooms. Its empty fields match all rooms.
type pageQuery struct {
	Text  string // a player's reference, or a part of a room's reference, of its mode, of its label or of a player's name
	State string
	After string // pageResult.Next of the previous page
	// Ranked asks for the leading rooms instead of the next page: first those in Busy, in that order, and then the fullest.
	Ranked bool
	Busy   []string
}

// rank sorts rooms for Ranked, and keeps the leading ones.
func (q pageQuery) rank(rooms []shownRoom) []shownRoom {
	position := func(room shownRoom) int {
		if i := slices.Index(q.Busy, room.Ref); i >= 0 {
			return i
		}
		return len(q.Busy)
	}
	slices.SortStableFunc(rooms, func(a, b shownRoom) int {
		return cmp.Or(cmp.Compare(position(a), position(b)), cmp.Compare(b.Players, a.Players))
	})
	seats := 0
	for i, room := range rooms {
		if i == pageRooms || seats >= pageSeats {
			return rooms[:i]
		}
		seats += len(room.Seats)
	}
	return rooms
}

func (q pageQuery) matches(room shownRoom) bool {
	if q.State != "" && q.State != room.State {
		return false
	}
	contains := func(text string) bool { return strings.Contains(searchForm(text), q.Text) }
	isPlayer := func(s shownSeat) bool { return searchForm(s.Player) == q.Text || contains(s.Name) }
	return slices.ContainsFunc([]string{room.Ref, room.Mode, room.Label}, contains) || slices.ContainsFunc(room.Seats, isPlayer)
}

func searchForm(text string) string { return strings.ToLower(typed.Narrow(text)) }

// pageResult has rooms in the order of their keys, unless the query is Ranked.
type pageResult struct {
	Rooms []shownRoom `json:"rooms"`
	// Next is empty on the last page. After scanTime, an earlier page can have few or no rooms.
	Next string `json:"next"`
	// Omitted is the error for records that could not be decoded.
	Omitted string `json:"omitted,omitempty"`
}

// list needs the permission Read, because names are personal data, and a key can admit to its room.
func (p *adminPage) list(r *http.Request) (any, error) {
	_, err := p.desk.Check(r, admin.Act{Right: admin.Read})
	if err != nil {
		return nil, err
	}
	var q pageQuery
	err = admin.ReadJSON(r, 32<<10, &q)
	if err != nil {
		return nil, err
	}
	if q.State != "" && !slices.Contains(shownStates, q.State) {
		return nil, fmt.Errorf("%w: the state is %q, want one of %q", troupe.ErrBadArguments, q.State, shownStates)
	}
	q.Text, q.Busy = searchForm(typed.Trim(q.Text)), q.Busy[:min(len(q.Busy), pageRooms)]
	return p.scan(r, q)
}

func (p *adminPage) scan(r *http.Request, q pageQuery) (pageResult, error) {
	ctx, cancel := context.WithTimeout(r.Context(), pageTimeout)
	defer cancel()
	result, begun := pageResult{Rooms: []shownRoom{}, Next: q.After}, time.Now()
	seats := 0
	notDeleted := orm.Where("Due", orm.Gt, time.Unix(0, 0)) // lets the database skip the empty rows by an index
	for limit := pageRooms + 1; time.Since(begun) < scanTime; limit = scanRecords {
		page, err := orm.Find[record](ctx, p.service.db, notDeleted, orm.After(&orm.Position{Key: result.Next}), orm.Limit(limit))
		if page.Items == nil {
			return result, err
		}
		if err != nil {
			result.Omitted = err.Error()
		}
		for _, found := range page.Items {
			room := p.describe(found.Ref, &found.Data)
			isRoom := found.Ref.Kind != partyKind && found.Data.exists()
			if isRoom && q.matches(room) && p.mayRead(r, found.Ref) {
				isFull := len(result.Rooms) == pageRooms || seats >= pageSeats
				if isFull && !q.Ranked {
					return result, nil
				}
				result.Rooms = append(result.Rooms, room)
				seats += len(room.Seats)
			}
			result.Next = found.Key
		}
		if q.Ranked {
			result.Rooms = q.rank(result.Rooms)
		}
		if page.Next == nil {
			result.Next = ""
			break
		}
		result.Next = page.Next.Key
	}
	return result, nil
}
