// SPDX-License-Identifier: MIT

package stored

import (
	"maps"
	"slices"
	"strconv"
	"strings"
)

// A mismatch is a stored field whose values a struct would not load.
type mismatch struct {
	path                 string // from the document, such as "Bag[].Count"
	name                 string
	oldStruct, newStruct string
	was, is              string // types; is is empty if the new struct lacks the field
	// problem describes a mismatch of a protobuf message. The other fields are then empty.
	problem string
}

// A comparison finds the values of the shape old that the shape now does not load.
type comparison struct {
	old, now *Shape
	// upgrade is true if now reads within an upgrade. It may then omit the Outbox, and read a removed field.
	upgrade bool

	seen  map[[2]string]bool // pairs of structs
	found []mismatch

	messagePairs       [][2]string
	readsMessageByName bool // a plain struct or another message takes the place of an event's message
}

func compare(old, now *Shape, upgrade bool) *comparison {
	c := &comparison{old: old, now: now, upgrade: upgrade, seen: make(map[[2]string]bool)}
	if c.changesForm(old.Root, now.Root) {
		c.found = []mismatch{{problem: old.describe(old.Root) + " became " + now.describe(now.Root) + ", which is stored in another form: raise the version and add an upgrade"}}
		return c
	}
	c.structs("", old.Root, now.Root)
	return c
}

func (c *comparison) structs(path, old, now string) {
	if c.seen[[2]string{old, now}] {
		return
	}
	c.seen[[2]string{old, now}] = true
	if c.old.Messages[old] != nil {
		if c.now.Messages[now] != nil {
			c.readsMessageByName = c.readsMessageByName || old != now
			c.messages(old, now)
			return
		}
		c.readsMessageByName = true
	}
	for _, name := range slices.Sorted(maps.Keys(c.old.Structs[old])) {
		m := mismatch{
			path: strings.TrimPrefix(path+"."+name, "."), name: name, oldStruct: old, newStruct: now,
			was: c.old.Structs[old][name], is: c.now.Structs[now][name],
		}
		if !c.fieldLoads(m) {
			c.found = append(c.found, m)
		}
	}
}

func (c *comparison) fieldLoads(m mismatch) bool {
	switch {
	case m.is == "":
		return c.upgrade && m.was == outboxType
	case m.is == RemovedType:
		return c.upgrade || m.was != outboxType && !c.isIdentity(m)
	case m.was == RemovedType:
		return c.upgrade
	}
	return c.loads(m.path, m.was, m.is)
}

// loads reports whether the type is holds every value of the type was. For two structs it returns
// true, and records the mismatches of their fields.
func (c *comparison) loads(path, was, is string) bool {
	oldContainer, oldElem := cutContainer(was)
	newContainer, newElem := cutContainer(is)
	switch {
	case c.isMessageAsBytes(was, is):
		return true
	case newContainer == "*" && oldContainer == "*":
		return c.loads(path, oldElem, newElem)
	case newContainer == "*":
		return c.loads(path, was, newElem)
	case oldContainer != "" || newContainer != "":
		return containerLoads(oldContainer, newContainer) && c.loads(path+"[]", oldElem, newElem)
	case c.changesForm(was, is):
		return false
	case c.old.Structs[was] != nil && c.now.Structs[is] != nil:
		c.structs(path, was, is)
		return true
	}
	return basicLoads(was, is)
}

func containerLoads(was, is string) bool {
	oldKey, oldMap := strings.CutPrefix(strings.TrimSuffix(was, "]"), "map[")
	newKey, newMap := strings.CutPrefix(strings.TrimSuffix(is, "]"), "map[")
	if oldMap && newMap {
		return newKey == "string" || basicLoads(oldKey, newKey)
	}
	return was == is || is == "[]" && strings.HasPrefix(was, "[")
}

func basicLoads(was, is string) bool {
	oldBits, oldSigned := integerRange(was)
	newBits, newSigned := integerRange(is)
	switch {
	case oldBits == 0:
		return was == is || was == "float32" && is == "float64"
	case is == "float32":
		return oldBits <= 24
	case is == "float64":
		return oldBits <= 53
	}
	return oldBits <= newBits && (newSigned || !oldSigned)
}

// integerRange returns the number of bits of an integer type without its sign, and 0 for other types.
func integerRange(typ string) (bits int, signed bool) {
	rest, unsigned := strings.CutPrefix(typ, "u")
	if rest == "int" {
		rest = "int64"
	}
	size, isInteger := strings.CutPrefix(rest, "int")
	bits, err := strconv.Atoi(size)
	switch {
	case !isInteger || err != nil:
		return 0, false
	case unsigned:
		return bits, false
	}
	return bits - 1, true
}

// isIdentity reports whether the field identifies the elements of a list. Without it, a node could not
// tell to which element a preserved member belongs.
func (c *comparison) isIdentity(m mismatch) bool { return c.old.Identities[m.oldStruct] == m.name }

// loadsAll reports whether a field of the type is loads every value of the type was, at any depth.
func (c *comparison) loadsAll(was, is string) bool {
	trial := comparison{old: c.old, now: c.now, seen: make(map[[2]string]bool)}
	return trial.loads("", was, is) && len(trial.found) == 0
}
