// SPDX-License-Identifier: MIT

package shadow

import (
	"encoding/binary"
	"slices"
	"unsafe"
)

// A Place is a fast path of Sight.Diff, for entities in which usually only the position changes.
type Place struct {
	offset uintptr
	per    float32
	tag    uint64
	rest   []maskedWord // the memory of all other synchronized fields
}

// maskedWord selects some of the eight bytes at offset.
type maskedWord struct {
	offset uintptr
	mask   uint64
}

const (
	// PlaceBytes is the encoded length of a position, including its tag.
	PlaceBytes = 5
	// fewWords is the number of words up to which comparing them singly is faster than as a block.
	fewWords = 12
)

// Place returns the fast path for the first position (a pair of packed floats) that all viewers see
// and that is not in a nested struct. It returns nil if there is no such position, if the other
// fields are too large, or if one of them is deep.
func (s *Sight) Place() *Place {
	first := slices.IndexFunc(s.spots, func(t spot) bool { return t.per > 0 && t.who&All != 0 && t.group < 0 })
	if first < 0 || slices.ContainsFunc(s.runs, func(r run) bool { return r.deep }) {
		return nil
	}
	shown := make([]byte, s.size)
	for i := range s.spots {
		for b := s.spots[i].offset; b < s.spots[i].end() && i != first; b++ {
			shown[b] = 0xff
		}
	}
	t := &s.spots[first]
	p := &Place{offset: t.offset, per: t.per, tag: t.front}
	for b := uintptr(0); b < s.size; b += 8 {
		from := min(b, s.size-8)
		if mask := eightBytes(unsafe.Pointer(&shown[from])); mask != 0 {
			p.rest = append(p.rest, maskedWord{from, mask})
		}
	}
	if len(p.rest) > fewWords {
		return nil
	}
	return p
}

// Step is like Sight.Append if only the position may have changed. If the memory of another field
// differs, it does nothing and returns false. field holds the PlaceBytes encoded bytes in
// little-endian order, or is 0 if the packed position is unchanged.
func (p *Place) Step(live, shadow unsafe.Pointer) (field uint64, ok bool) {
	for _, w := range p.rest {
		if (eightBytes(at(live, w.offset))^eightBytes(at(shadow, w.offset)))&w.mask != 0 {
			return 0, false
		}
	}
	x, y := at(live, p.offset), at(shadow, p.offset)
	place, before := (*[2]float32)(x), (*[2]float32)(y)
	if *place == *before {
		return 0, true
	}
	now := packPlace(place, p.per)
	if now == packPlace(before, p.per) {
		return 0, true
	}
	*before = *place
	return p.tag | uint64(now)<<8, true
}

// eightBytes reads memory that need not be aligned.
func eightBytes(p unsafe.Pointer) uint64 { return binary.LittleEndian.Uint64((*[8]byte)(p)[:]) }
