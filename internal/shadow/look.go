// SPDX-License-Identifier: MIT

// Diff encodes the synchronized fields that differ between a live struct and its shadow.
//
// It runs after most turns, and usually few fields have changed. So it first checks the fields that
// changed in the previous Diff, then compares each run of adjacent fields as one block of memory,
// and searches word by word only in a run that differs. Each changed field is encoded once, into
// the buffer of its audience, and copied to the shadow.
//
// Because the shadow is updated, a change is reported only once. Other users of the same shadow
// must coordinate through Subject and Watcher.

package shadow

import (
	"encoding/binary"
	"iter"
	"math/bits"
	"strings"
	"unicode/utf8"
	"unsafe"
)

// A Look holds the result of one Diff. It can be reused, but only with the same Sight. The zero
// value is ready for Begin.
type Look struct {
	// Stored reports whether a changed field is also persistent.
	Stored bool
	// Clamped is how many floats with `step` or `pack` did not fit, or were NaN.
	Clamped int

	begun   bool
	again   bool // last is not empty
	want    Audience
	player  string // the player whose entries of `each` maps go to out; if "", all go to each
	found   []uint64
	last    []uint64 // found of the previous Diff; both are bit sets of spots
	count   int
	out     [outs]written
	joined  []byte
	each    map[string]*written
	scratch []byte
	starts  []int
}

// outs is the number of output buffers: for the owner only, for all, and for the team.
const outs = 3

func outOf(who Audience) uint8 { return uint8(max(0, bits.Len8(uint8(who))-1)) }

// written is a buffer of encoded fields. A group stays open until a field of another group follows.
type written struct {
	b  []byte
	at int32 // index of the open group, or -1
}

// Begin resets l for a Diff that encodes the fields of the audiences in want. If player is "", the
// entries of `each` maps are available from Each. Otherwise only that player's entries are encoded,
// together with the fields for want. See PlayerID and PlayerName.
func (l *Look) Begin(want Audience, player string) {
	l.want, l.player = want, player
	l.again = l.count > 0
	if l.begun && !l.again {
		return // nothing was written
	}
	l.begun, l.Stored, l.Clamped, l.count = true, false, 0, 0
	l.found, l.last = l.last, l.found
	clear(l.found)
	for i := range l.out {
		w := &l.out[i]
		w.b, w.at = w.b[:0], -1
	}
	if len(l.each) > 0 {
		clear(l.each)
	}
}

// PlayerID returns the key of an actor's id for Begin and Each.
func PlayerID(id int64) string { return string(binary.AppendVarint([]byte{wireVarint}, id)) }

// PlayerName returns the key of an actor's name for Begin and Each.
func PlayerName(name string) string {
	return string(append(binary.AppendUvarint([]byte{wireBytes}, uint64(len(name))), name...))
}

// Count returns how many fields differed.
func (l *Look) Count() int { return l.count }

// Changed reports whether one of these fields differed; see Sight.Spots.
func (l *Look) Changed(spots []int) bool {
	for _, i := range spots {
		if i/64 < len(l.found) && l.found[i/64]&(1<<(i%64)) != 0 {
			return true
		}
	}
	return false
}

// For returns the encoded changes for one audience. They are valid until the next For or Begin.
func (l *Look) For(who Audience) []byte {
	if l.count == 0 {
		return nil // the common case, which is inlined
	}
	return l.join(who)
}

func (l *Look) join(who Audience) []byte {
	own := l.out[outOf(who)].b
	if who != Owner || len(l.out[outOf(All)].b) == 0 {
		return own
	}
	all := l.out[outOf(All)].b
	if len(own) == 0 {
		return all
	}
	l.joined = append(append(l.joined[:0], own...), all...)
	return l.joined
}

// Each returns the encoded changes of `each` maps by player; see PlayerID and PlayerName. They are
// valid until the next Begin.
func (l *Look) Each() iter.Seq2[string, []byte] {
	return func(yield func(string, []byte) bool) {
		for player, w := range l.each {
			if !yield(player, w.b) {
				return
			}
		}
	}
}

// Diff encodes the differences between the live value and its shadow into l, and updates the
// shadow. shadow must be zero, or written by Diff or by Plan.Copy of the same type. Unchanged
// fields and changed numbers cause no allocation.
func (s *Sight) Diff(l *Look, live, shadow unsafe.Pointer) { s.DiffExcept(Filter{}, l, live, shadow) }

// DiffExcept is Diff without the fields that are known to be unchanged.
func (s *Sight) DiffExcept(unchanged Filter, l *Look, live, shadow unsafe.Pointer) {
	if l.again {
		s.again(l, live, shadow)
	}
	for i := range s.runs {
		r := &s.runs[i]
		if r.deep {
			if !unchanged.skips(r.offset, r.size) {
				s.fields(l, r.from, r.to, live, shadow)
			}
		} else if !sameBytes(at(live, r.offset), at(shadow, r.offset), r.size) {
			s.scan(l, r, live, shadow)
		}
	}
	if l.count > 0 {
		s.finish(l)
	}
	unchanged.Done()
}

// again checks the fields that changed in the previous Diff. They often change again, and then the
// runs compare equal and need no search.
func (s *Sight) again(l *Look, live, shadow unsafe.Pointer) {
	for i, found := range l.last {
		for found &= s.shallow[i]; found != 0; {
			from := bits.TrailingZeros64(found)
			n := bits.TrailingZeros64(^(found >> from)) // number of adjacent set bits
			s.fields(l, i*64+from, i*64+from+n, live, shadow)
			found &^= (1<<n - 1) << from
		}
	}
}

// finish closes the groups that are open.
func (s *Sight) finish(l *Look) {
	for i := range l.out {
		if w := &l.out[i]; w.at >= 0 {
			s.enter(w, -1)
		}
	}
	if len(l.each) > 0 { // starting a map iteration costs more than all of the above
		for _, w := range l.each {
			s.enter(w, -1)
		}
	}
}

// Sizes returns the encoded size of each field for a client that has no state yet. blank must point
// to a zero value, which Sizes overwrites.
func (s *Sight) Sizes(live, blank unsafe.Pointer, want Audience, player string) map[string]int {
	sizes := make(map[string]int)
	var l Look
	for i := range s.spots {
		l.Begin(want, player)
		s.fields(&l, i, i+1, live, blank)
		s.finish(&l)
		size := len(l.For(want))
		for _, entry := range l.Each() {
			size += len(entry)
		}
		if size > 0 {
			sizes[s.details[i].Path] = size
		}
	}
	return sizes
}

// Append is like Diff for a Flat sight, whose one audience sees all fields. It appends the changes
// to b, and returns the number of changed fields.
func (s *Sight) Append(b []byte, live, shadow unsafe.Pointer) (out []byte, n int) {
	for i := range s.runs {
		r := &s.runs[i]
		// The first field is usually a position, so comparing it inline often saves the call.
		if x, y := at(live, r.offset), at(shadow, r.offset); !r.deep &&
			(r.size < 8 || *(*[8]byte)(x) == *(*[8]byte)(y)) && sameBytes(x, y, r.size) {
			continue
		}
		for j := r.from; j < r.to; j++ {
			t := &s.spots[j]
			x, y := at(live, t.offset), at(shadow, t.offset)
			if t.per > 0 { // positions change most often
				place, before := (*[2]float32)(x), (*[2]float32)(y)
				now := packPlace(place, t.per)
				if now == packPlace(before, t.per) {
					continue
				}
				*before = *place
				b = append(b, byte(t.front), byte(now), byte(now>>8), byte(now>>16), byte(now>>24))
			} else if t.width > 0 {
				now := word(x, t.width)
				if now == word(y, t.width) {
					continue
				}
				setWord(y, t.width, now)
				b = t.appendWord(b, now)
			} else if !t.same(x, y) {
				b = t.v.diff(b, t.front&^7, x, y)
			} else {
				continue
			}
			n++
			// Usually no other field has changed. Test from == end first, because a pointer past
			// the end of the value is invalid.
			if from, end := t.end(), r.offset+r.size; from == end || sameBytes(at(live, from), at(shadow, from), end-from) {
				break
			}
		}
	}
	return b, n
}

// chunkBytes is the size of the blocks that scan compares before it searches by word.
const chunkBytes = 128

// scan finds the changed spots of a run by comparing 8-byte words. It checks each spot at most
// once.
func (s *Sight) scan(l *Look, r *run, live, shadow unsafe.Pointer) {
	next, end, first := r.from, r.offset+r.size, true
	for from := r.offset; from < end; {
		to := min(from+chunkBytes, end)
		if sameBytes(at(live, from), at(shadow, from), to-from) {
			from = to
			continue
		}
		for w := from &^ 7; w < to; w += 8 {
			if w+8 <= s.size && *(*uint64)(at(live, w)) == *(*uint64)(at(shadow, w)) {
				continue
			}
			for next = max(next, int(s.first[w/8])); next < r.to && s.spots[next].offset < w+8; next++ {
				s.fields(l, next, next+1, live, shadow)
			}
			if rest := w + 8; first && rest < end { // usually no other field has changed
				if first = false; sameBytes(at(live, rest), at(shadow, rest), end-rest) {
					return
				}
			}
		}
		from = to
	}
}

// fields diffs the spots from i up to end. Numbers have an inline fast path, because they are the
// most frequent changes.
func (s *Sight) fields(l *Look, i, end int, live, shadow unsafe.Pointer) {
	if len(l.found) == 0 {
		l.found = make([]uint64, len(s.shallow))
	}
	var w *written // the current buffer; b caches w.b, and is stored back
	var b []byte
	for ; i < end; i++ {
		t := &s.spots[i]
		x, y := at(live, t.offset), at(shadow, t.offset)
		var now uint64
		switch t.width {
		case 4:
			v := *(*uint32)(x)
			if v == *(*uint32)(y) {
				continue
			}
			*(*uint32)(y), now = v, uint64(v)
		case 8:
			v := *(*uint64)(x)
			if v == *(*uint64)(y) {
				continue
			}
			*(*uint64)(y), now = v, v
		case 1:
			v := *(*uint8)(x)
			if v == *(*uint8)(y) {
				continue
			}
			*(*uint8)(y), now = v, uint64(v)
		case 2:
			v := *(*uint16)(x)
			if v == *(*uint16)(y) {
				continue
			}
			*(*uint16)(y), now = v, uint64(v)
		default:
			if t.kind == kindMap && !t.each && t.who&l.want != 0 {
				if w != nil {
					w.b, w = b, nil
				}
				if s.writeMap(l, t, x, y) {
					l.note(i, t)
				}
				continue
			}
			if t.same(x, y) {
				continue
			}
			if w != nil {
				w.b, w = b, nil
			}
			l.note(i, t)
			s.write(l, t, x, y)
			continue
		}
		l.note(i, t)
		if t.who&l.want == 0 {
			continue
		}
		if to := &l.out[t.to]; w != to {
			if w != nil {
				w.b = b
			}
			w, b = to, to.b
		}
		if w.at != t.group {
			w.b = b
			s.enter(w, t.group)
			b = w.b
		}
		b = t.appendWord(b, now)
	}
	if w != nil {
		w.b = b
	}
}

func (l *Look) note(i int, t *spot) {
	l.found[i/64] |= 1 << (i % 64)
	l.count++
	l.Stored = l.Stored || t.stored
}

// textHeader is a string as the runtime lays it out.
type textHeader struct {
	data unsafe.Pointer
	n    int
}

// same reports whether a field's encoded value is unchanged. For an equal string or time, it also
// copies the representation to the shadow.
func (t *spot) same(x, y unsafe.Pointer) bool {
	switch t.kind {
	case kindText:
		if *(*textHeader)(x) == *(*textHeader)(y) {
			return true
		}
		if *(*string)(x) != *(*string)(y) {
			return false
		}
		*(*string)(y) = *(*string)(x) // so that the memory is equal next time
		return true
	case kindTime:
		if !t.v.plan.Equal(x, y) {
			return false
		}
		t.v.plan.Copy(y, x)
		return true
	case kindSteps:
		return t.v.toSteps(x) == t.v.toSteps(y)
	case kindPack:
		return t.v.pack(x) == t.v.pack(y)
	}
	return t.v.plan.Equal(x, y)
}

// write updates the shadow of a non-numeric field, and encodes the field if its audience is wanted.
func (s *Sight) write(l *Look, t *spot, x, y unsafe.Pointer) {
	if t.each {
		s.writeEach(l, t, x, y)
		return
	}
	if t.who&l.want == 0 {
		t.v.plan.Copy(y, x)
		return
	}
	w := &l.out[t.to]
	if w.at != t.group {
		s.enter(w, t.group)
	}
	if t.kind == kindText {
		*(*string)(y) = *(*string)(x)
		w.b = appendText(appendTag(w.b, t.front), *(*string)(x))
		return
	}
	if (t.kind == kindSteps || t.kind == kindPack) && t.v.clamps(x) {
		l.Clamped++
	}
	w.b = t.v.diff(w.b, t.front&^7, x, y)
}

// writeMap combines same and write for a map, because iterating over a map is slow. It reports
// whether the map has changed.
func (s *Sight) writeMap(l *Look, t *spot, x, y unsafe.Pointer) bool {
	now, was := *(*unsafe.Pointer)(x) != nil, *(*unsafe.Pointer)(y) != nil
	if !now && !was {
		return false
	}
	w := &l.out[t.to]
	size, at := len(w.b), w.at
	if at != t.group {
		s.enter(w, t.group)
	}
	w.b = appendTag(w.b, t.front&^7|wireOpen)
	start := len(w.b)
	w.b = t.v.plan.maps.diff(w.b, t.v, x, y, nil)
	if len(w.b) == start && now == was {
		w.b, w.at = w.b[:size], at
		return false
	}
	w.b = appendTag(w.b, t.front&^7|wireClose)
	return true
}

// appendText appends the length of s and s, with invalid UTF-8 replaced by U+FFFD.
func appendText(b []byte, s string) []byte {
	if !isASCII(s) && !utf8.ValidString(s) {
		s = strings.ToValidUTF8(s, "\uFFFD")
	}
	return append(binary.AppendUvarint(b, uint64(len(s))), s...)
}

// isASCII reports whether s contains only ASCII. It is the fast path of the UTF-8 check.
func isASCII(s string) bool {
	const high = 0x8080808080808080
	n, p := len(s), unsafe.Pointer(unsafe.StringData(s))
	if n < 8 {
		for i := range n {
			if s[i] >= 0x80 {
				return false
			}
		}
		return true
	}
	found := *(*uint64)(at(p, uintptr(n-8)))
	for i := 0; i < n-8; i += 8 {
		found |= *(*uint64)(at(p, uintptr(i)))
	}
	return found&high == 0
}

// writeEach encodes each changed entry of an `each` map for the player that is its key.
func (s *Sight) writeEach(l *Look, t *spot, x, y unsafe.Pointer) {
	l.starts = l.starts[:0]
	l.scratch = t.v.plan.maps.diff(l.scratch[:0], t.v, x, y, &l.starts)
	l.starts = append(l.starts, len(l.scratch))
	for i, start := range l.starts[:len(l.starts)-1] {
		entry := l.scratch[start:l.starts[i+1]]
		player := playerOf(entry)
		if l.player == "" {
			if l.each == nil {
				l.each = make(map[string]*written)
			}
			w := l.each[string(player)]
			if w == nil {
				w = &written{at: -1}
				l.each[string(player)] = w
			}
			s.addEntry(w, t, entry)
		} else if string(player) == l.player {
			s.addEntry(&l.out[outOf(l.want)], t, entry)
		}
	}
}

// playerOf returns the key of an encoded map entry, in the format of PlayerID and PlayerName.
func playerOf(entry []byte) []byte {
	_, n := binary.Uvarint(entry[1:])
	if entry[0]&7 == wireBytes {
		size, _ := binary.Uvarint(entry[1:])
		n += int(size)
	}
	return append([]byte{entry[0] & 7}, entry[1:1+n]...)
}

func (s *Sight) addEntry(w *written, t *spot, entry []byte) {
	s.enter(w, t.group)
	w.b = append(appendTag(w.b, t.front), entry...)
	w.b = appendTag(w.b, t.front&^7|wireClose)
}

// enter closes and opens groups until w is in the given one.
func (s *Sight) enter(w *written, to int32) {
	for w.at != to {
		if w.at >= 0 && (to < 0 || s.groups[w.at].depth >= s.groups[to].depth) {
			w.b = appendTag(w.b, s.groups[w.at].tag|wireClose)
			w.at = s.groups[w.at].parent
			continue
		}
		if parent := s.groups[to].parent; w.at != parent {
			s.enter(w, parent)
		}
		w.b = appendTag(w.b, s.groups[to].tag|wireOpen)
		w.at = to
	}
}

// Differs reports whether Diff would find one of these fields; see Spots.
func (s *Sight) Differs(spots []int, live, shadow unsafe.Pointer) bool {
	for _, i := range spots {
		if t := &s.spots[i]; !t.same(at(live, t.offset), at(shadow, t.offset)) {
			return true
		}
	}
	return false
}
