// SPDX-License-Identifier: MIT

// Checks of the hooks and encodings that embedding changes.

package load

import (
	"go/ast"
	"go/token"
	"go/types"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
)

// checkHooks reports the lifecycle hooks of embedded types that an actor neither inherits nor overrides.
func (s *scanner) checkHooks(actor *types.Named) {
	for _, hook := range slices.Sorted(maps.Keys(lifecycle)) {
		if strings.HasPrefix(hook, "Troupe") { // generated for each actor
			continue
		}
		_, selected, _ := types.LookupFieldOrMethod(actor, true, s.pkg.Types, hook)
		if types.NewMethodSet(types.NewPointer(actor)).Lookup(nil, hook) == nil {
			selected = nil
		}
		for _, d := range declarersOf(hook, declarer{typ: actor}) {
			isSelected := len(selected) > 0 && slices.Equal(d.index, selected[:len(selected)-1])
			isPlaceholder := isNamed(d.typ, model.RoomPath, "Room") || isNamed(d.typ, model.RoomPath, "Player")
			if !isSelected && !isPlaceholder {
				s.errs.add(s.position(d.fields[0].Pos()),
					"%s: the hook %s%s never runs, because another embedded type or a field has that name; add a method %[1]s.%[3]s that calls it",
					actor.Obj().Name(), d.prefix, hook)
			}
		}
	}
}

// A declarer is a type with the embedded fields that lead to it.
type declarer struct {
	typ    types.Type
	fields []*types.Var
	index  []int
	prefix string // of a selector: "Base.Bag."
}

// declarersOf returns the outermost types, at or below at, that declare an exported method.
func declarersOf(method string, at declarer) (found []declarer) {
	obj, path, _ := types.LookupFieldOrMethod(at.typ, true, nil, method)
	if _, isMethod := obj.(*types.Func); isMethod && len(path) == 1 {
		return []declarer{at}
	}
	for i, f := range embeddedFields(at.typ) {
		if !slices.Contains(at.fields, f.Origin()) { // embedded pointers can form a cycle
			inner := declarer{pointee(f.Type()), append(slices.Clip(at.fields), f.Origin()), append(slices.Clip(at.index), i), at.prefix + f.Name() + "."}
			found = append(found, declarersOf(method, inner)...)
		}
	}
	return found
}

// checkProtoWrapper reports a struct that extends an embedded proto message. Nodes encode it by reflection.
func (s *scanner) checkProtoWrapper(pointer types.Type, path string, pos token.Position) {
	_, index, _ := types.LookupFieldOrMethod(pointer, false, nil, "ProtoReflect")
	t := pointee(pointer)
	for _, i := range index[:len(index)-1] {
		st := t.Underlying().(*types.Struct)
		if other := otherEncodedField(st, i); other != nil {
			s.warnings.add(pos, "warning: %s: %s embeds a proto message, so clients, AppendWire and the lock file omit its field %s; "+
				"give the embedded field a name, or tag %[3]s `troupe:\"-\"`", path, types.TypeString(t, types.RelativeTo(s.pkg.Types)), other.Name())
			return
		}
		t = pointee(st.Field(i).Type())
	}
}

// otherEncodedField returns the first field, apart from the one with the index except, that is not excluded from the encoding.
func otherEncodedField(st *types.Struct, except int) *types.Var {
	for i := range st.NumFields() {
		if i != except && st.Field(i).Name() != "_" && reflect.StructTag(st.Tag(i)).Get("troupe") != "-" {
			return st.Field(i)
		}
	}
	return nil
}

// checkPromotedCodecs reports the uses of AppendWire and ParseWire on a struct of the package that only embeds a message.
func (s *scanner) checkPromotedCodecs() {
	for _, file := range s.pkg.Syntax {
		for node := range ast.Preorder(file) {
			use, ok := node.(*ast.SelectorExpr)
			if !ok || use.Sel.Name != "AppendWire" && use.Sel.Name != "ParseWire" {
				continue
			}
			named, ok := types.Unalias(pointee(s.pkg.TypesInfo.TypeOf(use.X))).(*types.Named)
			if ok && named.Obj().Pkg() == s.pkg.Types && !hasMethod(named, use.Sel.Name) && s.extendsMessage(named) {
				s.warnings.add(s.position(use.Sel.Pos()), "warning: %s.%s belongs to an embedded type, and omits the other fields; add //troupe:message to %[1]s",
					named.Obj().Name(), use.Sel.Name)
			}
		}
	}
}

func (s *scanner) extendsMessage(named *types.Named) bool {
	if m := s.messages[types.TypeString(named, nil)]; m != nil && m.Marked {
		return false
	}
	for i := range embeddedFields(named) {
		if otherEncodedField(named.Underlying().(*types.Struct), i) != nil {
			return true
		}
	}
	return false
}
