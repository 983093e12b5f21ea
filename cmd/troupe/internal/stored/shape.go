// SPDX-License-Identifier: MIT

package stored

import (
	"errors"
	"fmt"
	"go/token"
	"go/types"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/troupe-go/troupe/internal/livetag"
	"github.com/troupe-go/troupe/internal/ormtag"
)

// ORMPath is the import path of package orm.
const ORMPath = "github.com/troupe-go/troupe/orm"

// RemovedType is the type in a Shape of a field that is declared as removed.
const RemovedType = "(removed)"

// Other types of a Shape that are neither basic types nor structs of the game.
const (
	outboxType    = "orm.Outbox"
	bytesType     = "[]byte"
	recursiveType = "(recursive)" // a list or map that contains itself without a struct in between
)

// Shape is the stored form of one version of a document.
type Shape struct {
	// Root is the document's own struct.
	Root string `json:"root"`
	// Structs has the type of each field, by struct and stored name. Types are in Go syntax, with
	// underlying types in place of named ones. A struct's name is not stored, and may change.
	Structs map[string]map[string]string `json:"structs"`
	// Identities has, for each struct in a list, the field by which package orm recognizes an element
	// when it preserves unknown members.
	Identities map[string]string `json:"identities,omitempty"`
	// Messages has the protobuf messages. In a document, their entries in Structs are empty. Earlier releases did not write it.
	Messages map[string]Message `json:"messages,omitempty"`
	// HasDefaults is false if Messages comes from a release that did not record MessageField.Default.
	HasDefaults bool `json:"defaults,omitempty"`

	source       map[string]*sourceStruct // nil if the shape comes from a lock file
	declared     []namedStruct            // in the order of their discovery
	messageTypes map[string]types.Type    // of the fields of messages, by names such as "Item.3"
	// isEvent selects the rules of encoding/json instead of those of package orm.
	isEvent bool
}

// GoTypes returns the Go type of each stored field, by names such as "PlayerData.Rank". It is empty if the
// shape comes from a lock file.
func (s *Shape) GoTypes() map[string]types.Type {
	all := make(map[string]types.Type)
	maps.Copy(all, s.messageTypes)
	for owner, source := range s.source {
		for _, f := range source.fields {
			all[owner+"."+f.tag.Stored] = f.typ
		}
	}
	return all
}

// sourceStruct is the declaration of a struct, for error messages.
type sourceStruct struct {
	goType string
	pos    token.Position
	fields []sourceField
}

type sourceField struct {
	name, goType, rawTag string
	typ                  types.Type
	embedded             bool
	tag                  ormtag.Tag
}

// field returns the field with a stored name, or the zero value.
func (s *sourceStruct) field(stored string) sourceField {
	for _, f := range s.fields {
		if f.tag.Stored == stored {
			return f
		}
	}
	return sourceField{}
}

// ShapeOf returns the shape of a struct type that the package home uses. It omits fields that package
// orm cannot store, which orm.Open reports. It fails for invalid tags and undefined types.
func ShapeOf(t types.Type, home *types.Package, fset *token.FileSet) (*Shape, error) {
	b := newShapeBuilder(home, fset)
	b.shape.Root = b.structName(t, "Document")
	b.shape.findIdentities()
	var err error
	for _, one := range b.errs {
		err = errors.Join(err, one)
	}
	return b.shape, err
}

// A FieldError is a mistake in the declaration of a field.
type FieldError struct {
	Pos   token.Position
	Field string // such as "Item.Name"
	Err   error
}

// Error returns "file:line:column: field: cause".
func (e *FieldError) Error() string { return fmt.Sprintf("%s: %s: %v", e.Pos, e.Field, e.Err) }

// Unwrap returns e.Err.
func (e *FieldError) Unwrap() error { return e.Err }

type shapeBuilder struct {
	shape *Shape
	home  *types.Package
	fset  *token.FileSet
	names typeutil.Map // of the structs in shape
	errs  []*FieldError
}

func newShapeBuilder(home *types.Package, fset *token.FileSet) *shapeBuilder {
	return &shapeBuilder{shape: &Shape{Structs: make(map[string]map[string]string), source: make(map[string]*sourceStruct)}, home: home, fset: fset}
}

var (
	errNotStorable = errors.New("the type cannot be stored")
	errUndefined   = errors.New("the type is undefined, or its package does not compile")
)

// typeOf returns the stored type of t. hint names an anonymous struct. outer has the lists and maps
// between t and its field.
func (b *shapeBuilder) typeOf(t types.Type, hint string, outer []types.Type) (string, error) {
	t = types.Unalias(t)
	switch name := types.TypeString(t, nil); {
	case name == "time.Time" || name == "time.Duration":
		return name, nil
	case name == ORMPath+".Outbox":
		return outboxType, nil
	case b.shape.isEvent && opaqueJSON(t) != "":
		return opaqueJSON(t), nil
	case slices.ContainsFunc(outer, func(o types.Type) bool { return types.Identical(o, t) }):
		return recursiveType, nil
	}
	container := func(prefix string, elem types.Type) (string, error) {
		inner, err := b.typeOf(elem, hint, append(outer, t))
		return prefix + inner, err
	}
	switch u := t.Underlying().(type) {
	case *types.Basic:
		return basicType(u)
	case *types.Struct:
		return b.structName(t, hint), nil
	case *types.Pointer:
		return container("*", u.Elem())
	case *types.Array:
		return container(fmt.Sprintf("[%d]", u.Len()), u.Elem())
	case *types.Slice:
		if types.Identical(u.Elem().Underlying(), types.Typ[types.Byte]) {
			return bytesType, nil
		}
		return container("[]", u.Elem())
	case *types.Map:
		if key, ok := u.Key().Underlying().(*types.Basic); ok {
			name, err := basicType(key)
			if err != nil {
				return "", err
			}
			return container("map["+name+"]", u.Elem())
		}
	}
	return "", errNotStorable
}

func basicType(t *types.Basic) (string, error) {
	switch {
	case t.Kind() == types.Invalid:
		return "", errUndefined
	case t.Kind() == types.Uintptr || t.Info()&(types.IsBoolean|types.IsOrdered) == 0:
		return "", errNotStorable
	}
	return types.Typ[t.Kind()].Name(), nil // uint8 for byte, int32 for rune
}

// structName adds a struct to the shape, and returns its name there.
func (b *shapeBuilder) structName(t types.Type, hint string) string {
	if name, ok := b.names.At(t).(string); ok {
		return name
	}
	fields := t.Underlying().(*types.Struct)
	source := &sourceStruct{goType: b.goType(t)}
	if named, ok := types.Unalias(t).(*types.Named); ok {
		hint = named.Obj().Name()
		source.pos = b.fset.Position(named.Obj().Pos())
	} else if fields.NumFields() > 0 {
		source.pos = b.fset.Position(fields.Field(0).Pos())
	}
	name := b.shape.unusedName(hint)
	b.names.Set(t, name)
	b.shape.Structs[name] = make(map[string]string)
	b.shape.source[name] = source
	b.shape.declared = append(b.shape.declared, namedStruct{name, types.Unalias(t)})
	if b.shape.isEvent {
		b.addMembers(name, fields, nil)
		return name
	}
	b.checkTags(name, fields)
	if IsMessage(t) {
		return name
	}
	taken := make(ormtag.Names)
	for i := range fields.NumFields() {
		v := fields.Field(i)
		err := b.addField(name, v, fields.Tag(i), taken)
		if err != nil && !errors.Is(err, errNotStorable) {
			b.refuse(name, v, err)
		}
	}
	return name
}

func (b *shapeBuilder) checkTags(owner string, fields *types.Struct) {
	for i := range fields.NumFields() {
		if err := livetag.CheckSyntax(reflect.StructTag(fields.Tag(i))); err != nil {
			b.refuse(owner, fields.Field(i), err)
		}
	}
}

func (b *shapeBuilder) refuse(owner string, field *types.Var, err error) {
	b.errs = append(b.errs, &FieldError{b.fset.Position(field.Pos()), owner + "." + field.Name(), err})
}

func (s *Shape) unusedName(hint string) string {
	name := hint
	for n := 2; s.source[name] != nil; n++ {
		name = hint + strconv.Itoa(n)
	}
	return name
}

func (b *shapeBuilder) addField(owner string, v *types.Var, rawTag string, taken ormtag.Names) error {
	tag, err := ormtag.Parse(v.Name(), reflect.StructTag(rawTag).Get("orm"))
	if err != nil {
		return err
	}
	if v.Name() == "_" {
		for _, name := range tag.Removed {
			b.shape.Structs[owner][name] = RemovedType
		}
		return taken.Add(v.Name(), tag)
	}
	if tag.Skip || !v.Exported() {
		return nil
	}
	typ, err := b.typeOf(v.Type(), owner+v.Name(), nil)
	if err != nil {
		return err
	}
	b.shape.Structs[owner][tag.Stored] = typ
	source := b.shape.source[owner]
	source.fields = append(source.fields, sourceField{v.Name(), b.goType(v.Type()), rawTag, v.Type(), v.Embedded(), tag})
	return taken.Add(v.Name(), tag)
}

func (b *shapeBuilder) goType(t types.Type) string {
	return types.TypeString(t, func(p *types.Package) string {
		if p.Path() == b.home.Path() {
			return ""
		}
		return p.Name()
	})
}

// cutContainer splits a type into its outermost "*", "[]", "[3]" or "map[K]" and the element type.
// The container is empty for other types, including []byte, which is stored as text.
func cutContainer(typ string) (container, elem string) {
	end := strings.IndexByte(typ, ']') + 1
	if strings.HasPrefix(typ, "*") {
		end = 1
	} else if typ == bytesType {
		end = 0
	}
	return typ[:end], typ[end:]
}

// innermost returns the type inside all containers.
func innermost(typ string) string { return typ[strings.LastIndexAny(typ, "*]")+1:] }

func (s *Shape) hasOutbox() bool {
	for _, fields := range s.Structs {
		for _, typ := range fields {
			if typ == outboxType {
				return true
			}
		}
	}
	return false
}

func (s *Shape) findIdentities() {
	s.Identities = make(map[string]string)
	for _, fields := range s.Structs {
		for _, typ := range fields {
			inList := strings.Count(typ, "[") > strings.Count(typ, "map[")
			if elem := s.source[innermost(typ)]; inList && elem != nil && len(elem.fields) > 0 {
				id := slices.IndexFunc(elem.fields, func(f sourceField) bool { return strings.EqualFold(f.tag.Stored, "id") })
				s.Identities[innermost(typ)] = elem.fields[max(id, 0)].tag.Stored
			}
		}
	}
}

// addColumns adds the kind of value of each indexed field below a struct, by the name of its column.
func (s *Shape) addColumns(columns map[string]string, prefix, owner string) {
	for _, f := range s.source[owner].fields {
		name, typ := prefix+"_"+strings.ToLower(f.tag.Stored), s.Structs[owner][f.tag.Stored]
		switch {
		case s.source[typ] != nil:
			s.addColumns(columns, name, typ)
		case !f.tag.Index:
		case typ == "string":
			columns[name] = "text"
		case typ == "float32" || typ == "float64":
			columns[name] = "float"
		default:
			columns[name] = "int"
		}
	}
}
