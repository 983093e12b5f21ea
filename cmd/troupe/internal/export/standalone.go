// SPDX-License-Identifier: MIT

package export

import (
	"go/token"
	"go/types"

	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
)

// Standalone returns s as a Go package with that name, which imports none of the
// server's: its messages are types of its own, and named numbers and texts are
// plain ones. declared has the names in the package's other files.
func (s *Surface) Standalone(name string, declared map[string]bool) *model.Package {
	p := &model.Package{Name: name, Path: name, Types: types.NewPackage(name, name), Views: s.Views, Enums: s.goEnums(declared)}
	c := copier{names: &names{}, made: make(map[string]*model.Message)}
	for _, m := range s.Messages {
		obj := types.NewTypeName(token.NoPos, p.Types, m.Name, nil)
		made := &model.Message{Name: m.Name, Type: types.NewNamed(obj, types.NewStruct(nil, nil), nil), Marked: m.Pushed}
		p.Types.Scope().Insert(obj)
		c.made[m.Name], c.names = made, m.names
		p.Messages = append(p.Messages, made)
	}
	for i, m := range s.Messages { // they may refer to each other
		p.Messages[i].Fields = c.fields(m.Fields)
	}
	for _, k := range s.Kinds {
		kind := &model.Kind{Name: k.Name, Type: k.Type, Room: k.Room}
		for _, m := range k.Methods {
			method := *m.Method
			method.Shared = nil
			base := model.Lower(k.Type) + m.Name
			c.names = m.Args.names
			method.Args = &model.Message{Name: base + "Args", Fields: c.fields(m.Args.Fields)}
			method.Reply = &model.Message{Name: base + "Reply", Fields: c.fields(m.Reply.Fields)}
			kind.Methods = append(kind.Methods, &method)
		}
		p.Kinds = append(p.Kinds, kind)
	}
	return p
}

// copier copies fields so that they refer to the messages made.
type copier struct {
	names *names
	made  map[string]*model.Message
}

func (c *copier) fields(from []*model.Field) []*model.Field {
	fields := make([]*model.Field, len(from))
	for i, f := range from {
		field := *f
		field.Elem = c.value(&f.Elem)
		if f.Key != nil {
			key := c.value(f.Key)
			field.Key = &key
		}
		switch f.Shape {
		case model.Single:
			field.Type = field.Elem.Type
		case model.Optional:
			field.Type = types.NewPointer(field.Elem.Type)
		case model.List:
			field.Type = types.NewSlice(field.Elem.Type)
		case model.Array:
			field.Type = types.NewArray(field.Elem.Type, f.Len)
		case model.Mapping:
			field.Type = types.NewMap(field.Key.Type, field.Elem.Type)
		}
		fields[i] = &field
	}
	return fields
}

func (c *copier) value(from *model.Value) model.Value {
	v := *from
	switch v.Kind {
	case model.Time, model.Duration, model.Proto: // of packages that everybody has
	case model.Struct, model.Pointer:
		v.Msg = c.made[c.names.of(from)]
		v.Type = v.Msg.Type
		if v.Kind == model.Pointer {
			v.Type = types.NewPointer(v.Type)
		}
	case model.Bytes:
		v.Type = types.NewSlice(types.Universe.Lookup("byte").Type())
	case model.ByteArray:
		v.Type = types.NewArray(types.Universe.Lookup("byte").Type(), v.Len)
	default:
		v.Type = v.Type.Underlying()
	}
	return v
}
