// SPDX-License-Identifier: MIT

package load

import (
	"cmp"
	"fmt"
	"go/token"
	"go/types"
	"reflect"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
	"github.com/troupe-go/troupe/cmd/troupe/internal/stored"
	"github.com/troupe-go/troupe/internal/livetag"
)

// viewScanner describes one struct that is marked //troupe:live. It follows the rules of
// troupe's internal/shadow, which compiles the same type when the program runs.
type viewScanner struct {
	*scanner
	pos      token.Position
	space    bool
	event    bool
	audits   bool         // there are fields for an audit
	open     []types.Type // being described
	untagged []string     // see model.View.Untagged
}

// view describes obj, which has the directive with a number.
func (s *scanner) view(obj *types.TypeName, d directives) *model.View {
	pos := s.position(obj.Pos())
	named := obj.Type().(*types.Named)
	st, ok := named.Underlying().(*types.Struct)
	switch {
	case !ok:
		s.errs.add(pos, "%s: //troupe:live applies only to structs", obj.Name())
		return nil
	case named.TypeParams().Len() > 0:
		s.errs.add(pos, "%s: generic views are not supported", obj.Name())
		return nil
	case hasMethod(named, "LiveView"):
		s.errs.add(pos, "%s: duplicate name: LiveView would be generated", obj.Name())
		return nil
	case hasMethod(named, "LiveUntagged"):
		s.errs.add(pos, "%s: duplicate name: LiveUntagged would be generated", obj.Name())
		return nil
	case d.liveEvent && hasMethod(named, "LiveEvent"):
		s.errs.add(pos, "%s: duplicate name: LiveEvent would be generated", obj.Name())
		return nil
	}
	v := &viewScanner{scanner: s, pos: pos, space: d.space, event: d.liveEvent}
	members := v.shown(st, obj.Name(), livetag.Tag{})
	if len(members) == 0 && v.event {
		s.errs.add(pos, "%s: an event needs at least one field with the tag `live:\"all\"`", obj.Name())
		return nil
	}
	if len(members) == 0 && !v.audits {
		s.errs.add(pos, "%s has no synchronized fields: tag its fields, as in `live:\"owner\"`", obj.Name())
		return nil
	}
	return &model.View{Type: obj.Name(), Number: d.view, Space: d.space, Event: d.liveEvent, Members: members, Untagged: v.untagged, Doc: d.doc, Pos: pos}
}

func (v *viewScanner) refuse(path, format string, args ...any) *model.Shown {
	v.errs.add(v.pos, "%s: %s", path, fmt.Sprintf(format, args...))
	return nil
}

// shown describes the fields of a struct that is shown by value.
func (v *viewScanner) shown(st *types.Struct, path string, around livetag.Tag) (members []*model.Member) {
	siblings := make(map[int32]string)
	v.numbered(st, path, func(f *types.Var, num int32, text reflect.StructTag, path string) {
		siblings[num] = f.Name()
		tag, err := livetag.Of(text, around)
		if err != nil {
			v.refuse(path, "%v", err)
			return
		}
		if tag.Who == livetag.Hidden {
			return
		}
		v.suits(tag, path)
		if tag.Who != "" && hasHiddenFields(f.Type()) { // no error, because releases accepted it
			v.warnings.add(v.pos, "warning: %s: %s", path, livetag.NoMessages)
		}
		m := &model.Member{Name: f.Name(), Num: num, Type: f.Type(), Siblings: siblings}
		inner, isStruct := f.Type().Underlying().(*types.Struct)
		if isStruct && !isNamed(f.Type(), "time", "Time") && tag.Who != livetag.Each {
			if tag.Steps != 0 || tag.Pack {
				v.refuse(path, "step and pack are for floats")
			}
			m.Shape = &model.Shown{Kind: model.ShownStruct, Type: typeName(f.Type()), Members: v.shown(inner, path, tag)}
			if len(m.Shape.Members) > 0 {
				members = append(members, m)
			}
			return
		}
		if tag.Who == "" && !tag.Audit {
			if v.event {
				v.refuse(path, "clients would not receive this field of an event: tag it `live:\"all\"`")
			}
			return
		}
		v.audits = v.audits || tag.Audit
		m.Shape = v.value(f.Type(), path, livetag.ScopeOf(tag))
		if m.Shape == nil {
			return
		}
		if tag.Who == livetag.Each && (m.Shape.Kind != model.ShownMap || m.Shape.Key.Kind != model.ShownText && !isInt64(f.Type())) {
			v.refuse(path, "each is for maps from player id to value: the key type must be int64 or string")
		}
		if m.Shape = v.coarse(m.Shape, tag, path); m.Shape != nil && tag.Who != "" {
			members = append(members, m)
		}
	})
	return members
}

// suits refuses what has a meaning only in a space, or only elsewhere.
func (v *viewScanner) suits(tag livetag.Tag, path string) {
	isForAll := tag.Who == "" || tag.Who == livetag.All
	if v.event && (!isForAll || tag.Audit) {
		v.refuse(path, "the fields of an event need the tag `live:\"all\"`; EmitTo sends an event to one player")
		return
	}
	if v.space && (tag.Who == livetag.Owner || tag.Who == livetag.Each || tag.Audit) || !v.space && tag.Who == livetag.Team {
		v.refuse(path, "its live tag has no meaning here: team requires //troupe:live with the word space; owner, each and audit require //troupe:live without it")
	}
}

// isInt64 reports whether the keys of a map are int64; int has the same form in messages.
func isInt64(t types.Type) bool {
	m, ok := t.Underlying().(*types.Map)
	if !ok {
		return false
	}
	key, ok := m.Key().Underlying().(*types.Basic)
	return ok && key.Kind() == types.Int64
}

// coarse takes step= and pack=16 into account.
func (v *viewScanner) coarse(s *model.Shown, tag livetag.Tag, path string) *model.Shown {
	switch {
	case tag.Pack && (s.Kind != model.ShownList || s.Len < 2 || s.Len > 4 || !isFloat(s.Elem)):
		return v.refuse(path, "pack is for arrays of 2 to 4 floats")
	case tag.Pack:
		return &model.Shown{Kind: model.ShownPack, Steps: cmp.Or(tag.Steps, 1), Len: s.Len}
	case tag.Steps != 0 && !isFloat(s):
		return v.refuse(path, "step is for floats")
	case tag.Steps != 0:
		return &model.Shown{Kind: model.ShownSteps, Steps: tag.Steps}
	}
	return s
}

func isFloat(s *model.Shown) bool { return s.Kind == model.ShownFloat || s.Kind == model.ShownDouble }

// numbered calls fn for the exported fields with their numbers.
func (v *viewScanner) numbered(st *types.Struct, path string, fn func(f *types.Var, num int32, tag reflect.StructTag, path string)) {
	place := int32(0)
	taken := make(map[int32]string)
	for i := range st.NumFields() {
		f, tag := st.Field(i), reflect.StructTag(st.Tag(i))
		if err := livetag.CheckSyntax(tag); err != nil {
			v.refuse(path+"."+f.Name(), "%v", err)
		}
		if !f.Exported() || tag.Get("troupe") == "-" {
			if wantsLive(f, tag) {
				v.refuse(path+"."+f.Name(), "has a live tag, but is hidden from clients: export the field and remove any `troupe:\"-\"` tag")
			}
			continue
		}
		place++
		num, _, err := parseTag(tag.Get("troupe"), place)
		if err != nil {
			v.refuse(path+"."+f.Name(), "%v", err)
			continue
		}
		if other, ok := taken[num]; ok {
			v.refuse(path+"."+f.Name(), "has the same number as %s, %d", other, num)
			continue
		}
		taken[num] = f.Name()
		fn(f, num, tag, path+"."+f.Name())
	}
}

// elementFields describes the fields of a struct inside an element that are not hidden.
func (v *viewScanner) elementFields(st *types.Struct, path string, around livetag.Scope) (members []*model.Member) {
	siblings := make(map[int32]string)
	v.numbered(st, path, func(f *types.Var, num int32, tag reflect.StructTag, path string) {
		siblings[num] = f.Name()
		decision, err := livetag.InElement(tag)
		if err != nil {
			v.refuse(path, "%v", err)
		}
		if decision == livetag.Omit {
			return
		}
		scope := around.With(decision)
		m := &model.Member{Name: f.Name(), Num: num, Type: f.Type(), Shape: v.value(f.Type(), path, scope), Siblings: siblings}
		_, m.Path, _ = strings.Cut(path, ".")
		leavesDecisionToFields := m.Shape != nil && m.Shape.Kind == model.ShownStruct
		m.IsUntagged = !scope.IsDecided() && !leavesDecisionToFields
		m.Inherits = scope.Inherits && !scope.IsWhole
		if m.IsUntagged {
			v.untagged = append(v.untagged, m.Path)
		}
		members = append(members, m)
	})
	return members
}

// value describes the type of a synchronized field, or a type inside it.
func (v *viewScanner) value(t types.Type, path string, scope livetag.Scope) *model.Shown {
	switch {
	case stored.IsMessage(t):
		return v.refuse(path, livetag.NoMessages)
	case isNamed(t, "time", "Time"):
		return &model.Shown{Kind: model.ShownTime}
	case isNamed(t, "time", "Duration"):
		return &model.Shown{Kind: model.ShownDuration}
	}
	if slices.ContainsFunc(v.open, func(o types.Type) bool { return types.Identical(o, t) }) {
		return v.refuse(path, "%s contains itself: recursive types cannot be synchronized", types.TypeString(t, types.RelativeTo(v.pkg.Types)))
	}
	v.open = append(v.open, t)
	defer func() { v.open = v.open[:len(v.open)-1] }()
	out := new(model.Shown)
	var elem types.Type
	switch u := t.Underlying().(type) {
	case *types.Basic:
		if out.Kind = shownBasic(u); out.Kind == "" {
			return v.refuse(path, "type %s cannot be synchronized", u)
		}
		return out
	case *types.Struct:
		out.Kind, out.Type = model.ShownStruct, typeName(t)
		out.Members = v.elementFields(u, path, scope)
		return out
	case *types.Slice:
		if basic, ok := u.Elem().Underlying().(*types.Basic); ok && basic.Kind() == types.Uint8 {
			out.Kind = model.ShownBytes
			return out
		}
		out.Kind, elem = model.ShownList, u.Elem()
	case *types.Array:
		out.Kind, out.Len, elem = model.ShownList, u.Len(), u.Elem()
	case *types.Pointer:
		out.Kind, elem = model.ShownPointer, u.Elem()
	case *types.Map:
		out.Kind, elem = model.ShownMap, u.Elem()
		out.Key = v.value(u.Key(), path+", key", scope)
	default:
		return v.refuse(path, "type %s cannot be synchronized", types.TypeString(t, types.RelativeTo(v.pkg.Types)))
	}
	out.Elem = v.value(elem, path+"[]", scope.OfElements())
	if out.Elem == nil {
		return nil
	}
	return out
}

func shownBasic(b *types.Basic) model.ShownKind {
	switch b.Kind() {
	case types.Bool:
		return model.ShownBool
	case types.Int8, types.Int16, types.Int32:
		return model.ShownInt
	case types.Int, types.Int64:
		return model.ShownInt64
	case types.Uint8, types.Uint16, types.Uint32:
		return model.ShownUint
	case types.Uint, types.Uint64:
		return model.ShownUint64
	case types.Float32:
		return model.ShownFloat
	case types.Float64:
		return model.ShownDouble
	case types.String:
		return model.ShownText
	}
	return ""
}

// typeName returns the name of a type without its package, "" if it has none.
func typeName(t types.Type) string {
	if named, ok := types.Unalias(t).(*types.Named); ok {
		return named.Obj().Name()
	}
	return ""
}

// wantsLive reports whether a field that no client can know says that it is shown.
func wantsLive(f *types.Var, tag reflect.StructTag) bool {
	if live := tag.Get("live"); live != "" && live != "-" {
		return true
	}
	st, ok := f.Type().Underlying().(*types.Struct)
	if !ok || !f.Embedded() {
		return false
	}
	for i := range st.NumFields() {
		if wantsLive(st.Field(i), reflect.StructTag(st.Tag(i))) {
			return true
		}
	}
	return false
}
