// SPDX-License-Identifier: MIT

// The changes of protobuf messages that stored values may not survive.

package stored

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// messages records the mismatches of two versions of a message.
func (c *comparison) messages(old, now string) {
	pair := [2]string{old, now}
	if slices.Contains(c.messagePairs, pair) {
		return
	}
	c.messagePairs = append(c.messagePairs, pair)
	for _, number := range slices.Sorted(maps.Keys(c.old.Messages[old])) {
		if problem := c.fieldProblem(old, now, number); problem != "" {
			name := c.old.Messages[old][number].Name
			c.found = append(c.found, mismatch{problem: fmt.Sprintf("%s.%s (field %d) %s", old, name, number, problem)})
		}
	}
}

// fieldProblem returns "" if the message now loads or keeps all values of a field of the message old.
func (c *comparison) fieldProblem(old, now string, number int) string {
	before, after := c.old.Messages[old], c.now.Messages[now]
	was := before[number]
	is, exists := after[number]
	for _, n := range slices.Sorted(maps.Keys(after)) {
		other := after[n]
		earlier, isStored := before[n]
		wereExclusive := was.Oneof != "" && was.Oneof == earlier.Oneof
		areExclusive := is.Oneof != "" && is.Oneof == other.Oneof
		switch {
		case n == number || other.Removed:
		case other.Name == was.Name && !was.Removed:
			return fmt.Sprintf("has moved to number %d, so it would not load its stored values: restore its number", n)
		case isStored && areExclusive && !wereExclusive && n < number:
			return fmt.Sprintf("now shares a oneof with %s, so only one of their stored values would be loaded: add new fields for the oneof", other.Name)
		}
	}
	switch {
	case !exists && !was.Removed && old != now:
		return fmt.Sprintf("is missing in %s, which replaces that message: if you renamed the message, generate once before you remove the field", now)
	case !exists || is.Removed:
	case was.Removed && was.Name != is.Name:
		return fmt.Sprintf("was removed, and %s would load its stored values: use a new number", is.Name)
	case c.now.isEvent && old != now && was.Name != is.Name:
		return fmt.Sprintf("is renamed together with its message, so %s would not load its pending values: rename the field after these are handled", now)
	case was.Group != is.Group:
		return "changed between a group and a message, whose encodings differ: add a field with a new number"
	case !c.messageFieldLoads(was.Type, is.Type):
		return fmt.Sprintf("changed from %s to %s, which its stored values may not survive: add a field with a new number", was.Type, is.Type)
	case c.old.HasDefaults && c.now.HasDefaults && was.Default != is.Default:
		return fmt.Sprintf("changed its default from %q to %q, which changes each stored message without the field: restore the default, or add a field with a new number",
			was.Default, is.Default)
	}
	return ""
}

// widerTypes lists the types that read every value of a scalar type unchanged.
var widerTypes = map[string][]string{
	"bool":   {"int32", "int64", "uint32", "uint64", "enum"},
	"enum":   {"int32", "int64"},
	"int32":  {"int64", "enum"},
	"uint32": {"int64", "uint64"},
	"sint32": {"sint64"},
	"string": {"bytes"},
}

// messageFieldLoads is loads for two values of MessageField.Type.
func (c *comparison) messageFieldLoads(was, is string) bool {
	oldContainer, oldElem := cutContainer(was)
	newContainer, newElem := cutContainer(is)
	oldKey, oldMap := strings.CutPrefix(strings.TrimSuffix(oldContainer, "]"), "map[")
	newKey, newMap := strings.CutPrefix(strings.TrimSuffix(newContainer, "]"), "map[")
	switch {
	case oldMap && newMap:
		return c.messageFieldLoads(oldKey, newKey) && c.messageFieldLoads(oldElem, newElem)
	case oldContainer != "" || newContainer != "":
		return !oldMap && newContainer == "[]" && c.messageFieldLoads(oldElem, newElem)
	case c.old.Messages[was] != nil && c.now.Messages[is] != nil:
		c.messages(was, is)
		return true
	}
	messageBecameBytes := c.old.Messages[was] != nil && is == "bytes"
	return was == is || slices.Contains(widerTypes[was], is) || messageBecameBytes
}

// isMessageAsBytes reports whether one type of a document's field is a message and the other is []byte. They are stored alike.
func (c *comparison) isMessageAsBytes(was, is string) bool {
	toMessage := was == bytesType && c.now.Messages[is] != nil
	toBytes := is == bytesType && c.old.Messages[strings.TrimPrefix(was, "*")] != nil
	return !c.now.isEvent && (toMessage || toBytes)
}

// changesForm reports whether only one of two structs of a document is a message. An event has both forms.
func (c *comparison) changesForm(old, now string) bool {
	return !c.now.isEvent && (c.old.Messages[old] == nil) != (c.now.Messages[now] == nil)
}

// keepRemovedFields adds the fields that the new messages lack to their records, so that their numbers are not used again.
func (c *comparison) keepRemovedFields() {
	for _, pair := range c.messagePairs {
		now := c.now.Messages[pair[1]]
		for number, was := range c.old.Messages[pair[0]] {
			if _, exists := now[number]; !exists {
				was.Removed = true
				now[number] = was
			}
		}
	}
}

// describe returns a type for a refusal, in which a message and a struct may have the same name.
func (s *Shape) describe(typ string) string {
	if s.Messages[innermost(typ)] != nil {
		return typ + " (protobuf)"
	}
	return typ
}

// isReadByName reports whether one of readers has a plain struct or another message where the event s has a message.
func (s *Shape) isReadByName(readers []*Shape) bool {
	return slices.ContainsFunc(readers, func(reader *Shape) bool { return compare(s, reader, false).readsMessageByName })
}

// withoutMessages returns the shape of an event as a plain struct sees it.
func (s *Shape) withoutMessages() *Shape { return &Shape{Root: s.Root, Structs: s.Structs} }
