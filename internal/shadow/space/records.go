// SPDX-License-Identifier: MIT

package space

import (
	"encoding/binary"

	"github.com/troupe-go/troupe/internal/shadow"
)

// The types of a record, in its two lowest bits; see the package documentation.
const (
	Changed = 0
	One     = 1
	Entered = 2
	Left    = 3
)

// MaxEntities bounds handles.
const MaxEntities = 1 << 20

// records are those of one cell and audience, with ascending handles.
type records struct {
	b    []byte
	last int32 // handle of the last record
}

func (r *records) reset() { r.b, r.last = r.b[:0], 0 }

func (r *records) open(handle int32, what uint64) {
	r.b = appendStep(r.b, handle-r.last, what)
	r.last = handle
}

// appendStep begins a record of type what, whose handle is that of the previous record plus
// handles.
func appendStep(b []byte, handles int32, what uint64) []byte {
	step := uint64(handles)<<2 | what
	if step < 0x80 {
		return append(b, byte(step))
	}
	return binary.AppendUvarint(b, step)
}

// change appends a record with n changed fields.
func (r *records) change(handle int32, n int, fields []byte) {
	if n == 1 {
		r.open(handle, One)
		r.b = append(r.b, fields...)
		return
	}
	r.open(handle, Changed)
	r.b = append(append(r.b, fields...), 0)
}

// place is like change, for a result of shadow.Place.Step.
func (r *records) place(handle int32, field uint64) {
	n, step := len(r.b), uint64(handle-r.last)<<2|One
	if step < 0x80 && cap(r.b)-n >= 8 {
		binary.LittleEndian.PutUint64(r.b[n:n+8], step|field<<8)
		r.b, r.last = r.b[:n+1+shadow.PlaceBytes], handle
		return
	}
	r.open(handle, One)
	r.b = binary.LittleEndian.AppendUint64(r.b, field)[:len(r.b)+shadow.PlaceBytes]
}

func (r *records) enter(handle int32, fields []byte) {
	r.open(handle, Entered)
	r.b = append(append(r.b, fields...), 0)
}

// events appends events, encoded by appendEvent, after the entity's record.
func (r *records) events(handle int32, events []byte) {
	if len(events) == 0 {
		return
	}
	if r.last != handle {
		r.change(handle, 0, nil)
	}
	r.b = append(r.b, events...)
}

func appendEvent(b []byte, event int32, data []byte) []byte {
	b = binary.AppendUvarint(append(b, 0), uint64(uint32(event)))
	return append(binary.AppendUvarint(b, uint64(len(data))), data...)
}

// sections are the records of one cell, by audience.
type sections struct {
	all   records
	teams []teamRecords
}

type teamRecords struct {
	id int64
	records
}

func (s *sections) reset() {
	s.all.reset()
	s.teams = s.teams[:0]
}

// team returns the records of a team. The pointer is valid until the next call.
func (s *sections) team(id int64) *records {
	for i := range s.teams {
		if s.teams[i].id == id {
			return &s.teams[i].records
		}
	}
	if len(s.teams) == cap(s.teams) {
		s.teams = append(s.teams, teamRecords{})
	} else {
		s.teams = s.teams[:len(s.teams)+1] // reuse the element's buffer
	}
	t := &s.teams[len(s.teams)-1]
	t.id = id
	t.reset()
	return &t.records
}

// of returns the records that only team sees, or nil.
func (s *sections) of(team int64) []byte {
	for i := range s.teams {
		if s.teams[i].id == team {
			return s.teams[i].b
		}
	}
	return nil
}

// has reports whether append adds anything for a team.
func (s *sections) has(team int64) bool { return len(s.all.b) > 0 || len(s.of(team)) > 0 }

// append appends the sections of a cell for a team.
func (s *sections) append(b []byte, cell int, team int64) []byte {
	b = appendSection(b, cell, s.all.b)
	if len(s.teams) == 0 {
		return b
	}
	return appendSection(b, cell, s.of(team))
}

func appendSection(b []byte, cell int, records []byte) []byte {
	if len(records) == 0 {
		return b
	}
	b = binary.AppendUvarint(b, uint64(cell))
	return append(binary.AppendUvarint(b, uint64(len(records))), records...)
}
