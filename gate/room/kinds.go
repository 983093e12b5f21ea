// SPDX-License-Identifier: MIT

// The checks of the game's types at the start of the server.

package room

import (
	"fmt"
	"reflect"
	"strings"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/internal/protomsg"
	"github.com/troupe-go/troupe/internal/userjson"
	"github.com/troupe-go/troupe/internal/wire"
)

// embedded describes the Room or Player that a kind embeds.
type embedded struct {
	isRoom               bool
	data, ticket, result reflect.Type
}

// embedder is implemented by the types that embed Room or Player.
type embedder interface{ embeddedType() embedded }

func (*Room[S, T, R]) embeddedType() embedded {
	return embedded{isRoom: true, data: reflect.TypeFor[S](), ticket: reflect.TypeFor[T](), result: reflect.TypeFor[R]()}
}

func (*Player[D, T, R]) embeddedType() embedded {
	return embedded{data: reflect.TypeFor[D](), ticket: reflect.TypeFor[T](), result: reflect.TypeFor[R]()}
}

// addKinds checks and records the kinds that embed Room or Player.
func (s *service) addKinds(kinds []troupe.KindInfo) error {
	var first embedded
	var firstName string
	for _, kind := range kinds {
		actor, ok := reflect.New(kind.Type.Elem()).Interface().(embedder)
		if !ok {
			continue
		}
		e := actor.embeddedType()
		if firstName == "" {
			first, firstName = e, kind.Name
		}
		if e.ticket != first.ticket || e.result != first.result {
			return fmt.Errorf("%w: room: all rooms and players need the same ticket and result types, but %s has %v and %v, and %s has %v and %v",
				troupe.ErrBadConfig, firstName, first.ticket, first.result, kind.Name, e.ticket, e.result)
		}
		err := s.addKind(kind, e)
		if err != nil {
			return fmt.Errorf("%w: room: kind %s: %w", troupe.ErrBadConfig, kind.Name, err)
		}
	}
	return nil
}

func (s *service) addFloats(kind troupe.KindInfo) {
	var codecs wire.Cache
	for _, m := range kind.Methods {
		codec, err := codecs.For(m.ArgsType())
		if err == nil && codec.Floats != nil { // a handler without an encoding is no command
			s.floats[commandID{Kind: kind.Name, Method: m.Info().Number}] = codec.Floats
		}
	}
}

func (s *service) addKind(kind troupe.KindInfo, e embedded) error {
	if kind.Class != "virtual" {
		return fmt.Errorf("it is a %s kind; register it with troupe.Virtual", kind.Class)
	}
	for _, t := range []reflect.Type{e.ticket, e.result} {
		err := checkJSON(t, map[reflect.Type]bool{})
		if err != nil {
			return fmt.Errorf("%v cannot be stored as JSON: %w", t, err)
		}
	}
	want, tag := reflect.TypeFor[State](), "owner"
	if e.isRoom {
		s.rooms[kind.Name], s.stats[kind.Name] = true, &stats{}
		s.addFloats(kind)
		want, tag = reflect.TypeFor[Info](), "all"
	} else {
		s.players[kind.Name] = e.data
	}
	field, found := fieldOfType(e.data, want)
	s.fields[e.data] = field.Index
	switch {
	case !found && !e.isRoom:
		return fmt.Errorf("%v needs this field: At room.State `live:\"owner\"`", e.data)
	case found && len(field.Index) == 1 && field.Tag.Get("live") == "":
		return fmt.Errorf("add the tag `live:%q` to %v.%s", tag, e.data, field.Name)
	}
	return nil
}

// checkDocuments reports a document type that the server lacks.
func (s *service) checkDocuments() error {
	for data := range s.fields {
		if !private.Of(s.db).HasType(data) {
			return fmt.Errorf("%w: room: add orm.Document[%s](%q) to server.Config.Documents",
				troupe.ErrBadConfig, data.Name(), strings.ToLower(data.Name()))
		}
	}
	return nil
}

// fieldOfType returns the first exported field of a struct that has the type want.
func fieldOfType(in, want reflect.Type) (field reflect.StructField, found bool) {
	if in.Kind() != reflect.Struct {
		return field, false
	}
	for _, f := range reflect.VisibleFields(in) {
		if f.Type == want && f.IsExported() {
			return f, true
		}
	}
	return field, false
}

// fieldOf returns the State or the Info in the document that data points to, or nil.
func fieldOf[F any](s *service, data any) *F {
	index := s.fields[reflect.TypeOf(data).Elem()]
	if index == nil {
		return nil
	}
	v, err := reflect.ValueOf(data).Elem().FieldByIndexErr(index)
	if err != nil { // the field is behind an embedded nil pointer
		return nil
	}
	field, _ := v.Addr().Interface().(*F)
	return field
}

// checkJSON reports the parts of a type that encoding/json would refuse, or omit without an error.
func checkJSON(t reflect.Type, seen map[reflect.Type]bool) error {
	if seen[t] || userjson.HasMarshaler(t) || protomsg.Is(t) {
		return nil
	}
	seen[t] = true
	switch t.Kind() {
	case reflect.Chan, reflect.Func, reflect.Interface, reflect.Complex64, reflect.Complex128:
		return fmt.Errorf("it contains the type %v", t)
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
		return checkJSON(t.Elem(), seen)
	case reflect.Struct:
		return checkJSONFields(t, seen)
	default:
		return nil
	}
}

func checkJSONFields(t reflect.Type, seen map[reflect.Type]bool) error {
	for i := range t.NumField() {
		f := t.Field(i)
		if f.Name == "_" || f.Tag.Get("json") == "-" {
			continue
		}
		if !f.IsExported() && !f.Anonymous {
			return fmt.Errorf("export the field %s of %v", f.Name, t)
		}
		err := checkJSON(f.Type, seen)
		if err != nil {
			return err
		}
	}
	return nil
}
