// SPDX-License-Identifier: MIT

// The Outbox in a document of an older version. The struct of that version may be unknown, or may
// omit the field, so the Outbox is recognized by its members.

package orm

import (
	"bytes"
	"reflect"
	"slices"
	"unsafe"

	"github.com/troupe-go/troupe/internal/shadow"
	"github.com/troupe-go/troupe/orm/internal/codec"
)

// outboxPathOf returns the stored names that lead to the first Outbox of a struct, or nil.
func outboxPathOf(p *shadow.Plan) []string {
	for _, f := range p.Fields {
		if f.Plan.Type == reflect.TypeFor[Outbox]() {
			return []string{f.Name}
		}
		if rest := outboxPathOf(f.Plan); rest != nil {
			return append([]string{f.Name}, rest...)
		}
	}
	return nil
}

// outboxIn decodes the Outbox of a document of any version. It returns nil if there is none.
func (t *Type) outboxIn(data []byte) (box *Outbox, err error) {
	if _, encoded := findOutbox(data); encoded != nil {
		box = new(Outbox)
		err = decodeInto(t.name+".Outbox", t.outboxPlan, t.codec, encoded, unsafe.Pointer(box))
	}
	return box, err
}

// findOutbox returns the first Outbox among nested objects, and the names that lead to it.
func findOutbox(value []byte) (path []string, encoded []byte) {
	if !bytes.Contains(value, []byte(`"SentAt"`)) {
		return nil, nil
	}
	members := codec.Members(value)
	if isOutbox(members) {
		return nil, value
	}
	for _, member := range members {
		if rest, encoded := findOutbox(member.Value); encoded != nil {
			return append([]string{member.Name}, rest...), encoded
		}
	}
	return nil, nil
}

// isOutbox reports whether an object has the members that every release stores for an Outbox. They
// include a number and an object, so a map cannot match, whichever keys a player has given it.
func isOutbox(members []codec.Part) bool {
	matches := 0
	for _, member := range members {
		first := member.Value[0]
		switch member.Name {
		case "Due", "Sent", "SentAt":
			if first == '-' || first >= '0' && first <= '9' {
				matches++
			}
		case "Last", "In":
			if first == '{' {
				matches++
			}
		}
	}
	return matches == 5
}

// withoutUndeclaredOutbox removes the Outbox from a document, unless the struct has a field for it.
func withoutUndeclaredOutbox(p *shadow.Plan, data []byte) []byte {
	path, _ := findOutbox(data)
	for _, name := range path {
		i, declared := p.ByName[name]
		if !declared && p.Form == shadow.FormStruct {
			return withoutMember(data, path)
		}
		if !declared {
			break
		}
		p = p.Fields[i].Plan
	}
	return data
}

// withoutMember returns an object without the member that path leads to, and without nested objects
// that held only that member. It returns any other input unchanged.
func withoutMember(object []byte, path []string) []byte {
	if len(path) == 0 {
		return object
	}
	members := codec.Members(object)
	i := slices.IndexFunc(members, func(member codec.Part) bool { return member.Name == path[0] })
	if i < 0 {
		return object
	}
	members[i].Value = withoutMember(members[i].Value, path[1:])
	if len(path) == 1 || string(members[i].Value) == "{}" {
		members = slices.Delete(members, i, i+1)
	}
	out := append(make([]byte, 0, len(object)), '{')
	for i, member := range members {
		if i > 0 {
			out = append(out, ',')
		}
		out = append(append(out, member.Prefix...), member.Value...)
	}
	return append(out, '}')
}
