// SPDX-License-Identifier: MIT

// The receipts, with which the state machine stores a message of an actor only once (L1 to L3).

package queue

import (
	"maps"
	"slices"
	"time"
)

const (
	// checkAfter is the age at which a receipt is compared with its sender's outbox. The sender has normally saved
	// by then. It is also how long a sender's node has at least to use a ticket.
	checkAfter = 5 * time.Second
	// checkAgainAfter applies to a receipt that was still needed.
	checkAgainAfter = 30 * time.Second
)

type receipts struct {
	rows []*storedReceipts
	// open has the receipts of the next change.
	open receiptRow
	// sent joins Sent of all those rows. Each list is sorted.
	sent map[string][]int64
}

// storedReceipts is immutable.
type storedReceipts struct {
	receiptRow
	number  uint64
	checkAt time.Time
}

// appendRequest has messages of one actor, in order.
type appendRequest struct {
	// Sender is the actor's document key, and Tables has the tables of its node that have outboxes.
	Sender   string    `troupe:"1"`
	Tables   []string  `troupe:"2"`
	Messages []Message `troupe:"3"`
	// Ticket is that of an earlier response. The messages were in the saved outbox after that response.
	Ticket ticket `troupe:"4"`
}

// ticket is the end of the log at a moment, plus 1. Zero is no ticket.
type ticket uint64

// challenge says that the log has stored none of a request's messages, because it cannot tell whether they are new.
// It is zero if all are stored.
type challenge struct {
	// Unknown has the send times of the messages without a receipt. The others are stored.
	Unknown []int64 `troupe:"1"`
	Ticket  ticket  `troupe:"2"`
}

// append stores the messages that are new (L3).
func (s *state) append(r *appendRequest, now time.Time) (challenge, error) {
	if !s.ownsAll(r.Messages) {
		return challenge{}, errMoved
	}
	var unknown []int64
	for i := range r.Messages {
		if sent := r.Messages[i].Sent; !s.receipts.has(r.Sender, sent) {
			unknown = append(unknown, sent)
		}
	}
	if len(unknown) == 0 {
		return challenge{}, nil
	}
	isProven := uint64(r.Ticket) > s.head.Released
	if slices.Min(unknown) <= s.head.Horizon && !isProven {
		return challenge{unknown, ticket(s.head.End + 1)}, nil
	}
	for _, m := range r.Messages {
		if !s.receipts.has(r.Sender, m.Sent) {
			s.add(m, now)
		}
	}
	s.addReceipts(r.Sender, r.Tables, unknown)
	return challenge{}, nil
}

func (s *state) addReceipts(sender string, tables []string, sent []int64) {
	s.receipts.open.add(sender, sent)
	s.receipts.open.addTables(tables)
	s.receipts.index(sender, sent)
}

func (r *receiptRow) add(sender string, sent []int64) {
	if r.Sent == nil {
		r.Sent = make(map[string][]int64)
	}
	r.Sent[sender] = append(r.Sent[sender], sent...)
}

func (r *receiptRow) addTables(tables []string) {
	for _, name := range tables {
		if !slices.Contains(r.Tables, name) {
			r.Tables = append(r.Tables, name)
		}
	}
}

func (r *receipts) has(sender string, sent int64) bool {
	_, found := slices.BinarySearch(r.sent[sender], sent)
	return found
}

func (r *receipts) index(sender string, sent []int64) {
	if r.sent == nil {
		r.sent = make(map[string][]int64)
	}
	list := r.sent[sender]
	for _, at := range sent {
		i, _ := slices.BinarySearch(list, at)
		list = slices.Insert(list, i, at)
	}
	r.sent[sender] = list
}

// load adds a row of the database.
func (r *receipts) load(row *storedReceipts) {
	r.rows = append(r.rows, row)
	for sender, sent := range row.Sent {
		r.index(sender, sent)
	}
}

// closeReceipts puts the receipts of the next change into one row.
func (s *state) closeReceipts(now time.Time) {
	if row := s.receipts.open; len(row.Sent) > 0 {
		row.End = s.nextSeq() // a dead letter has taken no number, and a ticket must precede this row
		s.insertReceipts(row, now.Add(checkAfter))
		s.receipts.open = receiptRow{}
	}
}

func (s *state) insertReceipts(row receiptRow, checkAt time.Time) {
	s.head.LastReceipts++
	s.receipts.rows = append(s.receipts.rows, &storedReceipts{row, s.head.LastReceipts, checkAt})
	s.changeLog(numbered(receiptsPrefix(s.partition), s.head.LastReceipts), row)
}

// dueReceipts returns up to limit rows that are to be compared with the saved outboxes.
func (s *state) dueReceipts(now time.Time, limit int) (due []*storedReceipts) {
	for _, row := range s.receipts.rows {
		if !row.checkAt.After(now) && len(due) < limit {
			due = append(due, row)
		}
	}
	return due
}

// release drops the receipts of rows, except those whose message may be in its sender's saved outbox (L1, L2).
// mayBeUnsent must rest on reads that began after dueReceipts has returned the rows.
func (s *state) release(rows []*storedReceipts, mayBeUnsent func(sender string, sent int64) bool, now time.Time) {
	var kept receiptRow
	released := make(map[string][]int64)
	isRemoved := make(map[*storedReceipts]bool, len(rows))
	for _, row := range rows {
		for sender, times := range row.Sent {
			for _, sent := range times {
				if mayBeUnsent(sender, sent) {
					kept.add(sender, []int64{sent})
					kept.addTables(row.Tables)
					kept.End = max(kept.End, row.End)
					continue
				}
				released[sender] = append(released[sender], sent)
				s.head.Horizon, s.head.Released = max(s.head.Horizon, sent), max(s.head.Released, row.End)
			}
		}
		isRemoved[row] = true
	}
	s.receipts.rows = slices.DeleteFunc(s.receipts.rows, func(row *storedReceipts) bool { return isRemoved[row] })
	if len(rows) == 1 && len(released) == 0 { // a sender that is stuck causes no writes
		s.receipts.rows = append(s.receipts.rows, &storedReceipts{rows[0].receiptRow, rows[0].number, now.Add(checkAgainAfter)})
		return
	}
	for _, row := range rows {
		s.changeLog(numbered(receiptsPrefix(s.partition), row.number), nil)
	}
	if len(kept.Sent) > 0 {
		s.insertReceipts(kept, now.Add(checkAgainAfter))
	}
	s.receipts.forget(released)
}

func (r *receipts) forget(released map[string][]int64) {
	for sender, times := range released {
		slices.Sort(times)
		r.sent[sender] = slices.DeleteFunc(r.sent[sender], func(sent int64) bool {
			_, found := slices.BinarySearch(times, sent)
			return found
		})
	}
	maps.DeleteFunc(r.sent, func(_ string, times []int64) bool { return len(times) == 0 })
	if len(r.sent) == 0 {
		r.sent = nil // a map keeps the memory of a burst
	}
}
