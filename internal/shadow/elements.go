// SPDX-License-Identifier: MIT

// The types inside a spot. Their plans have only the visible fields, so a change of another field is no difference.
// One type can show other fields in each place, so these plans are not shared.

package shadow

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/internal/livetag"
	"github.com/troupe-go/troupe/internal/protomsg"
	"github.com/troupe-go/troupe/internal/show"
)

// releasedFields is implemented by the generated code of a view.
type releasedFields interface {
	// LiveUntagged returns the paths of the fields of elements that are visible without a tag, such as "Coins[].X".
	LiveUntagged() []string
}

// An elementContext describes the place of a type inside a spot.
type elementContext struct {
	path  string
	scope livetag.Scope
	// hasTags is true in a struct that makes a field visible with a tag, and in the structs that it contains by value.
	hasTags bool
}

// value compiles the type of a spot, or a type inside it.
func (c *sightCompiler) value(t reflect.Type, in elementContext) (*value, error) {
	if protomsg.Is(t) {
		return nil, typeError(in.path, livetag.NoMessages)
	}
	if c.open[t] {
		return nil, typeError(in.path, fmt.Sprintf("%s contains itself: recursive types cannot be synchronized", t))
	}
	c.open[t] = true
	defer delete(c.open, t)
	if hasFields(t) {
		return c.structValue(t, in)
	}
	v := &value{edits: c.edits}
	plans := compiler{seen: make(map[reflect.Type]*Plan)}
	var err error
	if hasElements(t) {
		v.elem, err = c.value(t.Elem(), elementContext{path: in.path + "[]", scope: in.scope.OfElements()})
		if err != nil {
			return nil, err
		}
		plans.seen[t.Elem()] = v.elem.plan
	}
	v.plan, err = plans.compile(t, in.path)
	if err != nil {
		return nil, err
	}
	plans.finish()
	v.kind = kindOf[v.plan.Form]
	if v.kind == kindMap {
		v.key = &value{plan: v.plan.Key, kind: kindOf[v.plan.Key.Form]}
	}
	return v, nil
}

func hasElements(t reflect.Type) bool {
	kind := t.Kind()
	return kind == reflect.Slice || kind == reflect.Array || kind == reflect.Map || kind == reflect.Pointer
}

func (c *sightCompiler) structValue(t reflect.Type, in elementContext) (*value, error) {
	v := &value{kind: kindStruct, plan: &Plan{Type: t, Size: t.Size(), Form: FormStruct}}
	hasTags := in.hasTags || showsFieldByTag(t)
	err := eachNumbered(t, in.path, func(sf reflect.StructField, number uint64, path string) error {
		decision, err := livetag.InElement(sf.Tag)
		if err != nil {
			return typeError(path, err.Error())
		}
		field := elementContext{path: path, scope: in.scope.With(decision), hasTags: hasTags}
		mayBeVisible := field.scope.IsDecided() || hasFields(sf.Type) || c.isVisibleWithoutTag(field)
		if decision == livetag.Omit || !mayBeVisible {
			return nil
		}
		inner, err := c.value(sf.Type, field)
		if err != nil {
			return err
		}
		v.members = append(v.members, member{number: number, offset: sf.Offset, name: sf.Name, secret: show.Secret(sf.Tag), v: inner})
		v.plan.Fields = append(v.plan.Fields, Field{Offset: sf.Offset, Plan: inner.plan})
		return nil
	})
	v.plan.isPartial = len(v.members) < t.NumField()
	v.plan.finish()
	return v, err
}

// isVisibleWithoutTag decides for a field that no tag covers. Generated code lists such fields, so a newer field is
// hidden. Other views, such as the types of a generated Go client, show the structs that have no tags.
func (c *sightCompiler) isVisibleWithoutTag(field elementContext) bool {
	if c.released == nil {
		return !field.hasTags
	}
	return slices.Contains(c.released.LiveUntagged(), strings.TrimPrefix(field.path, "."))
}

// showsFieldByTag ignores the tag reveal, which states nothing about the other fields.
func showsFieldByTag(t reflect.Type) bool {
	for sf := range t.Fields() {
		decision, _ := livetag.InElement(sf.Tag) // structValue reports a bad tag
		isVisible := decision == livetag.Inherit || decision == livetag.Whole
		if isVisible && !show.Secret(sf.Tag) {
			return true
		}
	}
	return false
}
