// SPDX-License-Identifier: MIT

package shadow

import (
	"reflect"
	"slices"
	"sync"
	"unsafe"
)

// A Snapshot is the state of a value between two turns. It finds the changes of a turn by comparing
// memory, and can undo them. It also tells the readers of the value which fields they need not compare.
//
// It has one part for the value's own memory, and one for what each stored field refers to. A turn costs one
// comparison of all that memory, and a copy of the parts that have changed. Memory behind a field that is
// not stored is left alone.
//
// After a turn, call Compare, and then Keep or Undo. Only the value's owner may use a Snapshot.
type Snapshot struct {
	of   *Snapshots
	live unsafe.Pointer
	own  part
	// fields is parallel to Snapshots.fields.
	fields []part
}

type part struct {
	record *record // nil for a field that refers to nothing
	// differs is the result of the last comparison.
	differs bool
	// readBy has the readers whose shadows are equal to the record.
	readBy Reader
	// After Compare, a part that differs has either patches or a replacement, which can be nil.
	patches     patches
	isReplaced  bool
	replacement *record
}

// Snapshots takes the snapshots of one type, and reuses their memory. It is safe for concurrent use.
type Snapshots struct {
	own        *footprint
	ownRecords sync.Pool
	fields     []*snapshotField
	offsets    []uintptr // of fields, ascending
	unused     sync.Pool
}

type snapshotField struct {
	offset  uintptr
	of      *footprint
	records sync.Pool
}

// Snapshots returns the Snapshots of a result of Compile. They omit what the fields in the range of skipped bytes at
// skippedOffset refer to.
func (p *Plan) Snapshots(skippedOffset, skipped uintptr) *Snapshots {
	return p.snapshots(skippedOffset, skipped, knowsMapLayout())
}

func (p *Plan) snapshots(skippedOffset, skipped uintptr, readsMaps bool) *Snapshots {
	c := footprints{seen: make(map[*Plan]*footprint), readsMaps: readsMaps}
	all := &Snapshots{own: c.compile(p)}
	for _, s := range p.steps {
		isSkipped := skippedOffset <= s.offset && s.offset < skippedOffset+skipped
		if s.deep != nil && !isSkipped {
			all.fields = append(all.fields, &snapshotField{offset: s.offset, of: c.compile(s.deep)})
			all.offsets = append(all.offsets, s.offset)
		}
	}
	return all
}

// Take returns a snapshot of the value at live.
func (all *Snapshots) Take(live unsafe.Pointer) *Snapshot {
	s, ok := all.unused.Get().(*Snapshot)
	if !ok {
		s = &Snapshot{of: all, fields: make([]part, len(all.fields))}
	}
	s.live = live
	s.own.record = s.recordOwn()
	for i, f := range all.fields {
		s.fields[i].record = f.record(live)
	}
	return s
}

func takeRecord(pool *sync.Pool) *record {
	if r, ok := pool.Get().(*record); ok {
		return r
	}
	return new(record)
}

func releaseRecord(pool *sync.Pool, r *record) {
	if r != nil {
		r.reset()
		pool.Put(r)
	}
}

func (s *Snapshot) recordOwn() *record {
	r, f := takeRecord(&s.of.ownRecords), s.of.own
	if f.plan.Form == FormMessage { // it has no further parts
		r.addMessage(f, s.live, 0)
		return r
	}
	r.addSpan(valuesSpan, f, s.live, f.plan.Size)
	r.account(f, s.live)
	return r
}

func (f *snapshotField) record(live unsafe.Pointer) *record {
	field := at(live, f.offset)
	kind := f.of.plan.Type.Kind()
	isReference := kind != reflect.Array && kind != reflect.Struct
	if isReference && *(*unsafe.Pointer)(field) == nil {
		return nil
	}
	r := takeRecord(&f.records)
	r.follow(f.of, field, 0)
	return r
}

// Release ends the use of s.
func (s *Snapshot) Release() {
	s.own.release(&s.of.ownRecords)
	for i, f := range s.of.fields {
		s.fields[i].release(&f.records)
	}
	s.live = nil
	s.of.unused.Put(s)
}

func (p *part) release(pool *sync.Pool) {
	p.discardChanges(pool)
	releaseRecord(pool, p.record)
	p.record, p.readBy = nil, 0
}

func (p *part) discardChanges(pool *sync.Pool) {
	releaseRecord(pool, p.replacement)
	p.patches.reset()
	p.differs, p.isReplaced, p.replacement = false, false, nil
}

// Bytes returns the approximate memory of s.
func (s *Snapshot) Bytes() int {
	bytes := len(s.own.record.copies)
	for i := range s.fields {
		if r := s.fields[i].record; r != nil {
			bytes += len(r.copies) + len(r.entries)
		}
	}
	return bytes
}

// isAssigned reports whether the field itself differs, and not only the memory behind it.
func (s *Snapshot) isAssigned(f *snapshotField) bool {
	return !sameBytes(at(s.live, f.offset), unsafe.Pointer(&s.own.record.copies[f.offset]), f.of.plan.Size)
}

// Compare reports whether the value may have changed. growth bounds the bytes by which its encoding has grown. The
// value must not change between the last call of Compare and Keep.
func (s *Snapshot) Compare() (changed bool, growth int64) {
	own := &s.own
	own.discardChanges(&s.of.ownRecords)
	if !own.record.findPatches(&own.patches) {
		own.isReplaced, own.replacement = true, s.recordOwn()
	}
	changed, growth = own.noteChanges()
	ownChanged := changed
	for i, f := range s.of.fields {
		p := &s.fields[i]
		if p.differs || p.isReplaced || len(p.patches.list) > 0 {
			p.discardChanges(&f.records)
		}
		isAssigned := ownChanged && s.isAssigned(f)
		if isAssigned || p.record != nil && !p.record.findPatches(&p.patches) {
			p.isReplaced, p.replacement = true, f.record(s.live)
		}
		differs, grown := p.noteChanges()
		changed, growth = changed || differs, growth+grown
	}
	return changed, growth
}

func (p *part) noteChanges() (differs bool, growth int64) {
	p.differs = p.isReplaced || len(p.patches.list) > 0
	switch {
	case !p.differs:
		return false, 0
	case p.isReplaced:
		growth = p.maxBytes()
	default:
		growth = p.patches.growth
	}
	p.readBy = 0
	return true, growth
}

// MaxBytes bounds the encoding of the value as of the last call of Take or Compare, without the skipped fields.
// It is at least Unbounded if the value may have no encoding.
func (s *Snapshot) MaxBytes() int64 {
	bytes := s.own.maxBytes()
	for i := range s.fields {
		bytes += s.fields[i].maxBytes()
	}
	return bytes
}

func (p *part) maxBytes() int64 {
	r := p.record
	if p.isReplaced {
		r = p.replacement
	}
	if r == nil {
		return 0
	}
	return r.maxBytes
}

// Keep makes the state that Compare has found the state of the snapshot.
func (s *Snapshot) Keep() {
	s.own.keep(&s.of.ownRecords)
	for i, f := range s.of.fields {
		s.fields[i].keep(&f.records)
	}
}

func (p *part) keep(pool *sync.Pool) {
	switch {
	case !p.differs:
		return
	case p.isReplaced:
		p.record, p.replacement = p.replacement, p.record
	default:
		p.record.apply(&p.patches)
	}
	p.discardChanges(pool)
}

// Undo gives the value the state of the snapshot. It needs no call of Compare.
func (s *Snapshot) Undo() {
	s.own.record.restore()
	for i := range s.fields {
		if r := s.fields[i].record; r != nil {
			r.restore()
		}
	}
	s.Compare() // a restored map has new storage
	s.Keep()
}

// A Reader is a bit for one user of a value that has a shadow of it.
type Reader uint8

// A Filter knows the fields of a value that are equal to the shadow of one Reader. It is valid until the value changes. The zero
// Filter knows none.
type Filter struct {
	snapshot *Snapshot
	reader   Reader
}

// Filter is for a value that has not changed since Take, Keep, Undo or Refresh.
func (s *Snapshot) Filter(reader Reader) Filter { return Filter{s, reader} }

// Refresh finds the changed fields for Filter, within a turn. It does not change the state of the snapshot.
func (s *Snapshot) Refresh() {
	for i, f := range s.of.fields {
		p := &s.fields[i]
		p.differs = s.isAssigned(f) || p.record != nil && p.record.differs()
		if p.differs {
			p.readBy = 0
		}
	}
}

// Done notes that the reader's shadow is now equal to the value.
func (f Filter) Done() {
	if f.snapshot == nil {
		return
	}
	for i := range f.snapshot.fields {
		if p := &f.snapshot.fields[i]; !p.differs {
			p.readBy |= f.reader
		}
	}
}

// skips reports whether the size bytes at offset in the value are a field that is equal to its shadow.
func (f Filter) skips(offset, size uintptr) bool {
	if f.snapshot == nil {
		return false
	}
	all := f.snapshot.of
	i, found := slices.BinarySearch(all.offsets, offset)
	return found && f.snapshot.fields[i].readBy&f.reader != 0 && all.fields[i].of.plan.Size == size
}

// Equal is Plan.Equal for the part of the value at offset, which has the plan p. live and shadow point to whole values.
func (f Filter) Equal(p *Plan, offset uintptr, live, shadow unsafe.Pointer) bool {
	a, b := at(live, offset), at(shadow, offset)
	if f.snapshot == nil || p.Form != FormStruct {
		return f.skips(offset, p.Size) || p.Equal(a, b)
	}
	for i := range p.steps {
		s := &p.steps[i]
		isSkipped := s.deep != nil && f.skips(offset+s.offset, s.size)
		if !isSkipped && !s.equal(a, b) {
			return false
		}
	}
	return true
}

// Copy is Plan.Copy, with the parameters of Equal.
func (f Filter) Copy(p *Plan, offset uintptr, shadow, live unsafe.Pointer) {
	dst, src := at(shadow, offset), at(live, offset)
	if p.Form != FormStruct {
		if !f.skips(offset, p.Size) {
			p.Copy(dst, src)
		}
		return
	}
	for i := range p.leaves {
		if l := &p.leaves[i]; !f.skips(offset+l.offset, l.size) {
			l.copy(dst, src)
		}
	}
}
