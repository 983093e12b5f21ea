// SPDX-License-Identifier: MIT

package codec

import (
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/troupe-go/troupe/internal/shadow"
)

// KeepUnknown returns fresh, the encoding of a document, with the members of stored that the
// type has no field for. stored is the same document as it was last loaded or saved.
// "Unknown members" in docs/reference/migration.md has the rules.
//
// Only documents with unknown members come here, so it favors simplicity over speed.
func (c *Codec) KeepUnknown(p *shadow.Plan, stored, fresh []byte) []byte {
	m := merger{zones: &c.zones, out: make([]byte, 0, max(len(stored), len(fresh)))}
	m.structure(p, stored, fresh)
	return m.out
}

// isForeign reports whether a document has none of its type's fields. Adding fields cannot
// explain that, since an encoder writes all of them.
func isForeign(p *shadow.Plan, data []byte) bool {
	return len(p.Fields) > 0 && !slices.ContainsFunc(Split(data), func(member Part) bool {
		_, known := p.ByName[member.Name]
		return known || slices.Contains(p.Removed, member.Name)
	})
}

// A merger walks two encodings of one value. Both are valid: a decoder has accepted the stored
// one, and an encoder has written the fresh one.
type merger struct {
	zones *zones
	out   []byte
}

// value appends fresh with the unknown members of stored, which is nil if the value is new.
func (m *merger) value(p *shadow.Plan, stored, fresh []byte) {
	switch {
	case stored == nil || stored[0] != fresh[0] || fresh[0] != '{' && fresh[0] != '[':
		m.out = append(m.out, fresh...) // new, null on either side, or a scalar
	case p.Form == shadow.FormPointer:
		m.value(p.Elem, stored, fresh)
	case p.Form == shadow.FormMap:
		m.mapping(p, stored, fresh)
	case p.Form != shadow.FormStruct:
		m.list(p, stored, fresh)
	case m.replaced(p, stored, fresh):
		m.out = append(m.out, fresh...)
	default:
		m.structure(p, stored, fresh)
	}
}

func (m *merger) structure(p *shadow.Plan, stored, fresh []byte) {
	before := make([][]byte, len(p.Fields))
	var unknown []Part
	for _, member := range Split(stored) {
		if i, ok := p.ByName[member.Name]; ok {
			before[i] = member.Value
		} else {
			unknown = append(unknown, member)
		}
	}
	m.out = append(m.out, '{')
	members := Split(fresh)
	for i, member := range members {
		field := p.ByName[member.Name] // not i: the encoder omits some zero fields
		m.begin(i, member)
		m.value(p.Fields[field].Plan, before[field], member.Value)
	}
	for i, member := range unknown {
		m.begin(len(members)+i, member)
		m.out = append(m.out, member.Value...)
	}
	m.out = append(m.out, '}')
}

func (m *merger) mapping(p *shadow.Plan, stored, fresh []byte) {
	before := make(map[string][]byte)
	for _, entry := range Split(stored) {
		before[entry.Name] = entry.Value
	}
	m.out = append(m.out, '{')
	for i, entry := range Split(fresh) {
		m.begin(i, entry)
		m.value(p.Elem, before[entry.Name], entry.Value)
	}
	m.out = append(m.out, '}')
}

func (m *merger) list(p *shadow.Plan, stored, fresh []byte) {
	if elem := Innermost(p); elem == nil || elem.Form != shadow.FormStruct {
		m.out = append(m.out, fresh...)
		return
	}
	elems := Split(fresh)
	before := m.pair(p, Split(stored), elems)
	m.out = append(m.out, '[')
	for i, elem := range elems {
		m.begin(i, elem)
		m.value(p.Elem, before[i], elem.Value)
	}
	m.out = append(m.out, ']')
}

// begin appends what precedes the value of part number i.
func (m *merger) begin(i int, p Part) {
	if i > 0 {
		m.out = append(m.out, ',')
	}
	m.out = append(m.out, p.Prefix...)
}

// pair returns the stored element that each fresh element derives from, nil for a new one.
func (m *merger) pair(list *shadow.Plan, stored, fresh []Part) [][]byte {
	known := make([][]byte, len(stored))
	for i, elem := range stored {
		known[i] = m.known(list.Elem, elem.Value)
	}
	before, taken := make([][]byte, len(fresh)), make([]bool, len(stored))
	// match pairs the remaining elements that have equal keys, in order.
	match := func(key func(i int, elem []byte) string) {
		waiting := make(map[string][]int)
		for i := range stored {
			if !taken[i] {
				k := key(i, known[i])
				waiting[k] = append(waiting[k], i)
			}
		}
		for i, elem := range fresh {
			if before[i] != nil {
				continue
			}
			if k := key(i, elem.Value); len(waiting[k]) > 0 {
				from := waiting[k][0]
				before[i], taken[from], waiting[k] = stored[from].Value, true, waiting[k][1:]
			}
		}
	}
	// inPlace is match for elements that also have the same index.
	inPlace := func(key func(elem []byte) string) {
		if len(stored) == len(fresh) {
			match(func(i int, elem []byte) string { return strconv.Itoa(i) + ":" + key(elem) })
		}
	}
	keys := []func(elem []byte) string{func(elem []byte) string { return string(elem) }}
	elem := list.Elem
	for elem.Form == shadow.FormPointer {
		elem = elem.Elem
	}
	if elem.Form == shadow.FormStruct {
		path := idPath(elem)
		if path == nil && len(elem.Fields) > 0 {
			path = []*shadow.Field{&elem.Fields[0]}
		}
		keys = append(keys, func(elem []byte) string { return string(memberAt(elem, path)) })
	}
	for _, key := range keys {
		inPlace(key) // first, so that elements with equal keys are not mixed up
		match(func(_ int, elem []byte) string { return key(elem) })
	}
	if list.Form == shadow.FormArray || elem.Form != shadow.FormStruct {
		inPlace(func([]byte) string { return "" })
	}
	return before
}

// known returns a stored value as an encoder writes it, which is without unknown members.
func (m *merger) known(p *shadow.Plan, stored []byte) []byte {
	value := reflect.New(p.Type).UnsafePointer()
	d, e := decoder{data: stored, zones: m.zones, lenient: true}, encoder{zones: m.zones}
	if d.decode(p, value) != nil || e.encode(p, value) != nil {
		return stored // not reached: the whole document has been decoded
	}
	return e.buf
}

// replaced reports whether a struct has another ID than it was stored with.
func (m *merger) replaced(p *shadow.Plan, stored, fresh []byte) bool {
	path := idPath(p)
	if path == nil {
		return false
	}
	id := memberAt(stored, path)
	return id != nil && string(m.known(path[len(path)-1].Plan, id)) != string(memberAt(fresh, path))
}

// idPath returns the fields that lead to the struct's field named ID, or nil. The ID may be
// that of an embedded struct.
func idPath(p *shadow.Plan) []*shadow.Field {
	for i := range p.Fields {
		if strings.EqualFold(p.Fields[i].Name, "id") || strings.EqualFold(p.Fields[i].Label, "id") {
			return []*shadow.Field{&p.Fields[i]}
		}
	}
	for i := range p.Fields {
		if f := &p.Fields[i]; f.Plan.Form == shadow.FormStruct && embedded(p.Type, f) {
			if rest := idPath(f.Plan); rest != nil {
				return append([]*shadow.Field{f}, rest...)
			}
		}
	}
	return nil
}

// embedded reports whether f is an embedded field of the struct t. A tag may have renamed it.
func embedded(t reflect.Type, f *shadow.Field) bool {
	for declared := range t.Fields() {
		if declared.Anonymous && declared.Offset == f.Offset && declared.Type == f.Plan.Type {
			return true
		}
	}
	return false
}

// memberAt returns the member of an encoded struct that path leads to, or nil.
func memberAt(value []byte, path []*shadow.Field) []byte {
	for _, f := range path {
		members := Split(value)
		i := slices.IndexFunc(members, func(member Part) bool { return member.Name == f.Name })
		if i < 0 {
			return nil
		}
		value = members[i].Value
	}
	return value
}

// Innermost returns the plan at the end of a chain of lists, maps and pointers. It returns nil
// for a type such as "type T []T", whose chain has no end.
func Innermost(p *shadow.Plan) *shadow.Plan {
	for range maxDepth {
		if p.Elem == nil {
			return p
		}
		p = p.Elem
	}
	return nil
}
