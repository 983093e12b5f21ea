// SPDX-License-Identifier: MIT

// The history entries of one document, from their turn until the store confirms them.
//
// The numbers are used in code and tests of history.
//
//   - H1: an entry exists if and only if its change was committed, until it expires or is erased.
//   - H2: each entry is stored once. The entries of a document are ordered without clocks.
//   - H3: every change of a marked field is recorded, without a call by the application.
//   - H4: the entries of a transaction commit together and name its participants. An entry of a
//     durable message names the sender.
//   - H5: secret fields are never recorded.

package orm

import (
	"encoding/json"
	"errors"
	"slices"
	"time"
	"unsafe"

	"github.com/troupe-go/troupe/internal/journal"
	"github.com/troupe-go/troupe/internal/shadow"
	"github.com/troupe-go/troupe/orm/internal/codec"
)

// recorder is the history of a loaded document. Only the owner's turn may
// access it.
type recorder struct {
	typ        *Type
	key, owner string
	links      *Table
	// shadow has the marked fields as of the last entry. Views and saves advance binding.shadow.
	shadow unsafe.Pointer
	// sums has the checksum of each field of shadow. It is nil until a change needs it.
	sums []uint64
	// era, load and count form the id of an entry. The token of a write is
	// unsuitable, because unit.overtake can send one entry under two tokens
	// (H2).
	load       Token
	era, count uint64
	// pending has the entries that the store has not confirmed. pending[:sent]
	// have been in a write that may have been applied, so they must not change.
	pending []entry
	sent    int
	// bytes is the size of pending[sent:].
	bytes int
	// deleting: Delete was called since the last entry.
	deleting bool
}

// entry is a record and its links, without their tokens.
type entry struct {
	count  uint64
	at     time.Time
	bytes  int
	writes []Write
}

func (db *DB) newRecorder(b *binding, owner string) *recorder {
	r := &recorder{typ: b.typ, key: b.key, links: db.links, shadow: b.typ.newShadow(), load: b.token, era: db.era}
	if owner != b.key {
		r.owner = owner
	}
	r.reset(b.live)
	return r
}

// reset makes the marked fields of doc the basis of the next entry.
func (r *recorder) reset(doc unsafe.Pointer) {
	for _, f := range r.typ.marked {
		f.plan.Copy(f.in(r.shadow), f.in(doc))
	}
	r.sums = nil
}

// dropAfter removes the entries of an undone turn, which began at count. doc is the restored document.
func (r *recorder) dropAfter(count uint64, doc unsafe.Pointer) {
	r.deleting = false
	if r.count != count {
		r.pending = slices.DeleteFunc(r.pending, func(e entry) bool { return e.count > count })
		r.setSent(r.sent)
		r.reset(doc)
	}
}

// differs reports whether diff may find a change. It runs after every turn, and does not allocate.
func (r *recorder) differs(doc unsafe.Pointer, unchanged shadow.Filter) bool {
	for i := range r.typ.marked {
		if f := &r.typ.marked[i]; !unchanged.Equal(f.plan, f.offset, doc, r.shadow) {
			return true
		}
	}
	return r.deleting
}

// diff returns the changes of doc since the last call, as a record without time and cause. It reports
// false if there are none. It also does so for a value that cannot be saved, and then changes nothing.
func (r *recorder) diff(doc unsafe.Pointer, unchanged shadow.Filter) (rec journal.Record, ok bool) {
	t := r.typ
	if r.sums == nil {
		r.sums = make([]uint64, len(t.marked))
		for i, f := range t.marked {
			r.sums[i], _ = f.plan.Sum(f.plan.Restored(f.in(r.shadow))) // a shadow has no cycle
		}
	}
	d := differ{typ: t}
	sums, changed := slices.Clone(r.sums), make([]*markedField, 0, 8)
	for i := range t.marked {
		f := &t.marked[i]
		if unchanged.Equal(f.plan, f.offset, doc, r.shadow) {
			continue
		}
		if sums[i], ok = f.plan.Sum(f.in(doc)); ok {
			f.plan.Changes(f.path, f.in(doc), f.in(r.shadow), d.add)
		}
		if !ok || d.failed {
			return rec, false
		}
		changed = append(changed, f)
	}
	for _, f := range changed {
		unchanged.Copy(f.plan, f.offset, r.shadow, doc)
	}
	unchanged.Done()
	rec = journal.Record{Changes: d.changes, Items: d.moves(), Deleted: r.deleting, Was: t.sumOf(r.sums), Is: t.sumOf(sums)}
	r.sums, r.deleting = sums, false
	return rec, len(rec.Changes) > 0 || rec.Deleted
}

// differ collects the changes of a record.
type differ struct {
	typ     *Type
	changes []journal.Change
	failed  bool
	items   []journal.Move
	copies  []int          // for each of items, the copies added minus the copies removed
	index   map[string]int // of an id in items
}

func (d *differ) add(c shadow.Change) {
	before, bad := d.typ.encodePublic(c.Plan, c.Before)
	after, worse := d.typ.encodePublic(c.Plan, c.After)
	d.failed = d.failed || bad != nil || worse != nil
	d.changes = append(d.changes, journal.Change{Path: c.Path, Before: before, After: after, Unpaired: c.Unpaired})
	if c.Within != "" {
		d.note(c.Within, c.Path, 0)
	}
	if c.Before != nil {
		c.Plan.Items(c.Before, func(id string) { d.note(id, c.Path, -1) })
	}
	if c.After != nil {
		c.Plan.Items(c.After, func(id string) { d.note(id, c.Path, 1) })
	}
}

func (d *differ) note(item, path string, copies int) {
	i, ok := d.index[item]
	if !ok {
		if d.index == nil {
			d.index = make(map[string]int)
		}
		i, d.index[item] = len(d.items), len(d.items)
		d.items, d.copies = append(d.items, journal.Move{Item: codec.Storable(item), Path: path}), append(d.copies, 0)
	}
	if d.copies[i] += copies; copies > 0 {
		d.items[i].Path = path
	}
}

func (d *differ) moves() []journal.Move {
	for i, copies := range d.copies {
		switch {
		case copies > 0:
			d.items[i].Move = journal.In
		case copies < 0:
			d.items[i].Move = journal.Out
		default:
			d.items[i].Move = journal.Changed
		}
	}
	return d.items
}

// add appends a record to the pending entries.
func (r *recorder) add(rec *journal.Record, now time.Time) {
	r.count++
	e := r.entryOf(rec, r.count, now)
	r.pending, r.bytes = append(r.pending, e), r.bytes+e.bytes
}

// maxYear is the last year that JSON allows in a time.
const maxYear = 9999

func (r *recorder) entryOf(rec *journal.Record, count uint64, at time.Time) entry {
	e := entry{count: count, at: at, writes: make([]Write, 0, 1+len(rec.Items))}
	if rec.Time = at.UTC().Truncate(time.Microsecond); rec.Time.Year() > maxYear {
		rec.Time = time.Date(maxYear, 1, 1, 0, 0, 0, 0, time.UTC)
	}
	rec.Owner = r.owner
	id, index := journal.ID(r.era, r.load.Generation, r.load.Epoch, r.load.Seq>>loadBit, count), []any{rec.Time.UnixMicro()}
	insert := func(table *Table, key string, data []byte) {
		e.writes = append(e.writes, Write{Table: table, Key: key, Schema: r.typ.version, Data: data, Index: index, Mode: Insert})
		e.bytes += len(key) + len(data) + writeOverheadBytes
	}
	insert(r.typ.records, journal.Prefix(r.key)+id, journal.EncodeRecord(rec))
	if len(rec.Items) == 0 && r.owner == "" {
		return e
	}
	link, _ := json.Marshal(journal.Link{Type: r.typ.name, Key: r.key, ID: id}) // only strings
	for _, m := range rec.Items {
		insert(r.links, journal.ItemKey(m.Item, r.typ.name, r.key, id, rec.Time), link)
	}
	if r.owner != "" {
		insert(r.links, journal.OwnerKey(r.owner, r.typ.name, r.key, id), link)
	}
	return e
}

// appendInserts appends all pending entries to a group whose write of the document has the given
// token. Readers compare that token with the document's.
func (r *recorder) appendInserts(group Group, token Token) (_ Group, size int) {
	for _, e := range r.pending {
		for _, w := range e.writes {
			w.Token = token
			group = append(group, w)
		}
		size += e.bytes
	}
	return group, size
}

// hasUnsent reports whether the document needs a write, even if a later turn has undone its change.
// r may be nil.
func (r *recorder) hasUnsent() bool { return r != nil && len(r.pending) > r.sent }

// setSent sets the number of pending entries that may be stored.
func (r *recorder) setSent(n int) {
	r.sent, r.bytes = n, sizeOf(r.pending[n:])
}

func sizeOf(entries []entry) (size int) {
	for i := range entries {
		size += entries[i].bytes
	}
	return size
}

// confirm removes the first n pending entries, which are stored.
func (r *recorder) confirm(n int) {
	if r.pending = slices.Delete(r.pending, 0, n); len(r.pending) == 0 {
		r.pending = nil
	}
	r.setSent(0)
}

// merge replaces the oldest unsent entries by one with their net changes, and keeps at most keep
// bytes of the newest. doc must not differ from the last entry.
func (r *recorder) merge(doc unsafe.Pointer, keep int) error {
	end := len(r.pending)
	for ; end > r.sent && r.pending[end-1].bytes <= keep; end-- {
		keep -= r.pending[end-1].bytes
	}
	if end-r.sent < 2 {
		return nil
	}
	state, err := r.typ.markedCopy(doc)
	if err != nil {
		return err
	}
	if _, err := revertEntries(state, r.pending[end:]); err != nil {
		return err
	}
	after, err := r.typ.markedCopy(state.doc)
	if err != nil {
		return err
	}
	records, err := revertEntries(state, r.pending[r.sent:end])
	if err != nil {
		return err
	}
	net := recorder{typ: r.typ, shadow: r.typ.newShadow()}
	net.reset(state.doc)
	rec, _ := net.diff(after.doc, shadow.Filter{})
	first, last := &records[0], r.pending[end-1]
	if rec.Was != first.Was || rec.Is != records[len(records)-1].Is {
		return errors.New("the entries do not lead to the document")
	}
	if rec.Cause, rec.Since = "merged", first.Since; rec.Since.IsZero() {
		rec.Since = first.Time
	}
	for i := range records {
		rec.Merged += max(1, records[i].Merged)
		rec.Deleted = rec.Deleted || records[i].Deleted
	}
	merged := r.entryOf(&rec, last.count, last.at)
	merged.at = r.pending[r.sent].at
	r.pending = slices.Replace(r.pending, r.sent, end, merged)
	r.setSent(r.sent)
	return nil
}

// revertEntries undoes entries in state, and returns their records.
func revertEntries(state *markedState, entries []entry) ([]journal.Record, error) {
	records := make([]journal.Record, len(entries))
	for i, e := range slices.Backward(entries) {
		if err := json.Unmarshal(e.writes[0].Data, &records[i]); err != nil {
			return nil, err
		}
		if err := state.Revert(records[i].Changes); err != nil {
			return nil, err
		}
	}
	return records, nil
}
