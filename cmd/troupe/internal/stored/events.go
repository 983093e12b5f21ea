// SPDX-License-Identifier: MIT

// Events, which outboxes and the queue store as the JSON of package encoding/json.

package stored

import (
	"cmp"
	"fmt"
	"go/token"
	"go/types"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/internal/ormtag"
)

// Events records the events of a package by name.
type Events map[string]*Event

// Event has the types that troupe.PublishDurable writes, and those that mq.Work reads.
type Event struct {
	Published []*Shape `json:"published,omitempty"`
	Read      []*Shape `json:"read,omitempty"`
}

// EventKey returns the name of an event in a Refusal.
func EventKey(name string) string { return "event." + name }

// Add records one use of an event, unless the event has that shape already.
func (all Events) Add(name string, reads bool, shape *Shape) {
	if all[name] == nil {
		all[name] = new(Event)
	}
	list := &all[name].Published
	if reads {
		list = &all[name].Read
	}
	*list = withShape(*list, shape)
}

func withShape(list []*Shape, shape *Shape) []*Shape {
	if !slices.ContainsFunc(list, func(s *Shape) bool { return reflect.DeepEqual(s.Structs, shape.Structs) }) {
		list = append(list, shape)
		slices.SortFunc(list, func(a, b *Shape) int { return cmp.Compare(fmt.Sprint(a.Structs), fmt.Sprint(b.Structs)) })
	}
	return list
}

// Validate refuses entries that were damaged by an edit.
func (all Events) Validate() error {
	for name, e := range all {
		if e == nil || slices.Contains(e.Published, nil) || slices.Contains(e.Read, nil) {
			return fmt.Errorf("event %s is incomplete", name)
		}
	}
	return nil
}

// Refusals returns the changes from all to now after which a stored event would be misread or not read.
func (all Events) Refusals(now Events) (refusals []Refusal) {
	for _, name := range slices.Sorted(maps.Keys(all)) {
		next := cmp.Or(now[name], new(Event))
		published := slices.Clone(all[name].Published)
		for _, shape := range all[name].Published {
			if shape.isReadByName(next.Read) {
				published = append(published, shape.withoutMessages())
			}
		}
		problems := slices.Concat(
			changedShapes("troupe.PublishDurable gets", published, next.Published),
			changedShapes("mq.Work gets", all[name].Read, next.Read))
		switch {
		case len(next.Read) > 0: // the consumer handles the pending events, also without a publisher
		case len(all[name].Read) > 0:
			problems = append(problems, "No call of mq.Work has this event any more.")
		case len(next.Published) == 0:
			problems = append(problems, "No call of troupe.PublishDurable has this event any more, and the module has no consumer of it. "+
				"If only external programs consume it, no pending event is lost.")
		}
		if len(problems) > 0 {
			refusals = append(refusals, NewRefusal(EventKey(name), fmt.Sprintf("event %q", name), append(problems,
				"Pending events and dead letters keep their JSON. To rename a field, keep its member with a tag such as `json:\"OldName\"`.",
				"For other changes, add a field, or publish an event with a new name and keep the old consumer until its events are handled.")))
		}
	}
	return refusals
}

// changedShapes compares each old shape with the new struct of the same name, or else with the closest one. It records
// the removed fields of messages in the new shapes.
func changedShapes(use string, old, now []*Shape) (problems []string) {
	if len(now) == 0 {
		return nil
	}
	for _, was := range old {
		var candidates []*comparison
		sameName := slices.ContainsFunc(now, func(s *Shape) bool { return s.Root == was.Root })
		for _, is := range now {
			if !sameName || is.Root == was.Root {
				candidates = append(candidates, compare(was, is, false))
			}
		}
		closest := slices.MinFunc(candidates, func(a, b *comparison) int { return len(a.found) - len(b.found) })
		if len(closest.found) > 0 {
			problems = append(problems, fmt.Sprintf("In %s, which %s, %s.", closest.where(closest.now.Root), use, closest.summary()))
		} else {
			closest.keepRemovedFields()
		}
	}
	return problems
}

// EventShape returns the JSON form of an event's type, which the package home uses. A type that is not
// encoded as an object with fixed members becomes the field "value". The errors are malformed tags.
func EventShape(t types.Type, home *types.Package, fset *token.FileSet) (*Shape, []*FieldError) {
	b := newShapeBuilder(home, fset)
	b.shape.isEvent = true
	if _, isStruct := t.Underlying().(*types.Struct); !isStruct || opaqueJSON(t) != "" {
		t = types.NewStruct([]*types.Var{types.NewField(token.NoPos, home, "Value", t, false)}, []string{`json:"value"`})
	}
	b.shape.Root = b.structName(t, "Event")
	return b.shape, b.errs
}

// opaqueJSON returns the type in a Shape of a value whose JSON the generator cannot know, or "".
func opaqueJSON(t types.Type) string {
	if types.IsInterface(t) {
		return "any"
	}
	methods := types.NewMethodSet(types.NewPointer(t))
	if methods.Lookup(nil, "MarshalJSON") != nil || methods.Lookup(nil, "MarshalText") != nil {
		return "(custom)"
	}
	// A struct that inherits a newer method keeps its own members. json.Number has one, but is recorded as a string.
	for _, name := range []string{"MarshalJSONTo", "AppendText"} {
		m := methods.Lookup(nil, name)
		if m != nil && len(m.Index()) == 1 && m.Obj().Pkg().Path() != "encoding/json" {
			return "(custom)"
		}
	}
	return ""
}

// addMembers adds the fields of a struct as encoding/json names them. embedding has the structs that embed it.
func (b *shapeBuilder) addMembers(owner string, fields *types.Struct, embedding []*types.Struct) {
	b.checkTags(owner, fields)
	var promoted []*types.Struct
	for i := range fields.NumFields() {
		v, tag := fields.Field(i), reflect.StructTag(fields.Tag(i)).Get("json")
		name, options, _ := strings.Cut(tag, ",")
		if inner := embeddedStruct(v); inner != nil && name == "" {
			promoted = append(promoted, inner)
			b.addEmbeddedMessage(owner, v)
			continue
		}
		name = cmp.Or(name, v.Name())
		if tag == "-" || !v.Exported() || b.shape.Structs[owner][name] != "" {
			continue
		}
		typ, err := b.typeOf(v.Type(), owner+v.Name(), nil)
		if err != nil { // encoding/json refuses the event too, or the package does not compile
			continue
		}
		if slices.Contains(strings.Split(options, ","), "string") {
			typ += " in quotes"
		}
		b.shape.Structs[owner][name] = typ
		source := b.shape.source[owner]
		source.fields = append(source.fields, sourceField{typ: v.Type(), tag: ormtag.Tag{Stored: name}})
	}
	embedding = append(embedding, fields)
	for _, inner := range promoted {
		if !slices.Contains(embedding, inner) {
			b.addMembers(owner, inner, embedding)
		}
	}
}

// addEmbeddedMessage adds the member with the binary form of an embedded field, if that is a message.
func (b *shapeBuilder) addEmbeddedMessage(owner string, v *types.Var) {
	t := types.Unalias(v.Type())
	if pointer, ok := t.(*types.Pointer); ok {
		t = pointer.Elem()
	}
	if IsMessage(t) {
		b.shape.Structs[owner]["@proto."+v.Name()] = b.structName(t, "")
	}
}

func embeddedStruct(v *types.Var) *types.Struct {
	t := v.Type().Underlying()
	if pointer, ok := t.(*types.Pointer); ok {
		t = pointer.Elem().Underlying()
	}
	if fields, ok := t.(*types.Struct); ok && v.Embedded() {
		return fields
	}
	return nil
}
