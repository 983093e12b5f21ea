// SPDX-License-Identifier: MIT

// A lock as a flat list of numbers, values and stored names with their meanings, for comparing its versions.

package lock

import (
	"fmt"
	"hash/crc32"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
	"github.com/troupe-go/troupe/cmd/troupe/internal/stored"
)

// An owner is a kind, struct, view, type with constants, document type, event or payload.
type owner struct{ class, name string }

const (
	kindClass      = "kind"
	structClass    = "struct"
	constantsClass = "constants of"
	documentClass  = "document"
	methodSlot     = "method number "
	checksumText   = "the fields with checksum"
	retiredText    = "a removed entry"
)

// A meaning is what a slot of an owner, such as "method number 2" or "value 3", stands for.
type meaning struct {
	text string
	// lossKey is the name for -accept-loss. It is empty if the slot is only on the wire.
	lossKey string
}

type meanings map[owner]map[string]meaning

func (all meanings) add(o owner, slot, text, lossKey string) {
	if all[o] == nil {
		all[o] = make(map[string]meaning)
	}
	all[o][slot] = meaning{text, lossKey}
}

func (f *File) meanings() meanings {
	all := make(meanings)
	storedBy := make(map[string]string) // a handler that stores each struct
	for _, name := range slices.Sorted(maps.Keys(f.Kinds)) {
		all.addKind(f, name, storedBy)
	}
	for key, name := range shortNames(f.Messages) {
		all.addFields(owner{structClass, name}, "field number ", f.Messages[key], storedBy[key])
	}
	for name, v := range f.Views {
		o := owner{"view", fmt.Sprint(v.Number)}
		all.add(o, "number", name, "")
		for path, field := range v.Fields {
			all.add(o, "field number "+path, field.Name+" "+field.Type, "")
		}
		for _, path := range v.Retired {
			all.add(o, "field number "+path, retiredText, "")
		}
	}
	for key, name := range shortNames(f.Constants) {
		all.addConstants(owner{constantsClass, name}, key, f.Constants[key])
	}
	for key, entry := range f.Documents {
		for version, shape := range entry.Versions {
			o, slot := owner{documentClass, key}, fmt.Sprint("version ", version)
			all.addMembers(o, slot+", field ", key, shape)
			if version > 1 {
				all.add(o, slot, fmt.Sprintf("%s %08x", checksumText, crc32.ChecksumIEEE(fmt.Append(nil, shape.Structs))), key)
			}
		}
	}
	for name, e := range f.Events {
		all.addMembers(owner{"event", name}, "member ", stored.EventKey(name), e.Published...)
	}
	for name, shapes := range f.Payloads {
		all.addMembers(owner{"payload", name}, "member ", name, shapes...)
	}
	return all
}

// ReplacedDrafts describes the entries that f has added to protected, and that now changes or lacks.
func (f *File) ReplacedDrafts(protected, now *File) (texts []string) {
	before, after := protected.meanings(), now.meanings()
	for o, slots := range f.meanings() {
		current := after[now.registered(o)]
		for slot, m := range slots {
			isReplaced := before[o][slot].text != m.text && current[slot].text != m.text
			if isReplaced && m.text != retiredText && !strings.HasPrefix(m.text, checksumText) {
				texts = append(texts, fmt.Sprintf("%s %s: %s (%s)", o.class, o.name, slot, m.text))
			}
		}
	}
	slices.Sort(texts)
	return texts
}

// registered returns the owner in f of a document type that had no name yet, and so its Go type as its key.
// It returns any other owner unchanged.
func (f *File) registered(o owner) owner {
	if o.class != documentClass || f.Documents[o.name] != nil {
		return o
	}
	for _, key := range slices.Sorted(maps.Keys(f.Documents)) {
		if f.Documents[key].GoType == o.name {
			return owner{documentClass, key}
		}
	}
	return o
}

func (all meanings) addKind(f *File, kind string, storedBy map[string]string) {
	o, k := owner{kindClass, kind}, f.Kinds[kind]
	for _, name := range slices.Sorted(maps.Keys(k.Methods)) {
		m := k.Methods[name]
		if model.IsCarrierNumber(m.Number) {
			continue
		}
		var lossKey string
		if m.Durable || m.Step {
			lossKey = kind + "." + name
			f.markStructs(m.Args, lossKey, storedBy)
		}
		all.add(o, fmt.Sprint(methodSlot, m.Number), name, "")
		all.addFields(o, fmt.Sprintf("%s (number %d), parameter ", name, m.Number), m.Args, lossKey)
		all.addFields(o, fmt.Sprintf("%s (number %d), result ", name, m.Number), m.Reply, "")
	}
	for _, n := range k.Retired {
		all.add(o, fmt.Sprint(methodSlot, n), retiredText, "")
	}
}

// markStructs sets marks for each unmarked struct that m contains at any depth.
func (f *File) markStructs(m *Message, mark string, marks map[string]string) {
	for _, field := range m.Fields {
		if _, elem, _ := splitType(field.Type); f.Messages[elem] != nil && marks[elem] == "" {
			marks[elem] = mark
			f.markStructs(f.Messages[elem], mark, marks)
		}
	}
}

func (all meanings) addFields(o owner, prefix string, m *Message, lossKey string) {
	for num, field := range m.Fields {
		all.add(o, prefix+num, field.Name+" "+withoutPackage(field.Type), lossKey)
	}
	for _, n := range m.Retired {
		all.add(o, prefix+strconv.Itoa(int(n)), retiredText, lossKey)
	}
}

func (all meanings) addConstants(o owner, key string, e *Enum) {
	var lossKey string
	if len(e.Stored) > 0 {
		lossKey = key
	}
	for _, name := range slices.Sorted(maps.Keys(e.Values)) {
		if !slices.Contains(e.Aliases, name) && !e.isSummary(key, name) {
			all.add(o, "value "+e.Values[name], name, lossKey)
		}
	}
	for _, value := range e.Retired {
		all.add(o, "value "+value, retiredText, lossKey)
	}
}

func (all meanings) addMembers(o owner, prefix, lossKey string, shapes ...*stored.Shape) {
	for _, shape := range shapes {
		for name, fields := range shape.Structs {
			for field, typ := range fields {
				if typ == stored.RemovedType {
					typ = retiredText
				}
				all.add(o, prefix+name+"."+field, typ, lossKey)
			}
		}
	}
}

// shortNames returns, for the key of each type, a name that survives a move to another package.
func shortNames[V any](types map[string]V) map[string]string {
	names, count := make(map[string]string), make(map[string]int)
	for key := range types {
		names[key] = withoutPackage(key)
		count[names[key]]++
	}
	for key, name := range names {
		if count[name] > 1 {
			names[key] = withoutFolders(key)
		}
	}
	return names
}

// successor returns the name in after of an owner that has vanished: the new owner that has most of its meanings.
func (all meanings) successor(o owner, after meanings) (next owner, found bool) {
	for other, slots := range after {
		if other.class != o.class || all[other] != nil {
			continue
		}
		shared := 0
		for slot, m := range all[o] {
			if slots[slot].text == m.text {
				shared++
			}
		}
		isFirst := !found || other.name < next.name
		if 2*shared > len(all[o]) && isFirst {
			next, found = other, true
		}
	}
	return next, found
}

// had reports whether all has a slot of an owner in after, also under the owner's former name.
func (all meanings) had(o owner, slot string, after meanings) bool {
	if all[o] == nil {
		o, _ = after.successor(o, all)
	}
	_, found := all[o][slot]
	return found
}
