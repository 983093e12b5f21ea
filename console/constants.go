// SPDX-License-Identifier: MIT

// The names of constants, which the pages show beside their numbers.

package console

import (
	"net/http"
	"reflect"
	"slices"

	"github.com/troupe-go/troupe/internal/docfield"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/internal/protomsg"
	"github.com/troupe-go/troupe/internal/show"
)

// constantNamer is an actor type for which troupe gen has written the names, by type and value.
type constantNamer interface {
	TroupeConstants() map[string]map[string]string
}

// constantTree has the form of a type, reduced to the parts that lead to constants.
type constantTree struct {
	// Values and Keys map the numbers of an integer, and those of a map's keys, to their names.
	Values map[string]string        `json:"values,omitempty"`
	Keys   map[string]string        `json:"keys,omitempty"`
	Fields map[string]*constantTree `json:"fields,omitempty"`
	Elem   *constantTree            `json:"elem,omitempty"`
}

// kindConstants is the response to GET api/constants/player.
type kindConstants struct {
	// Documents is keyed by the actor's field, History by the name in orm.Document, and Arguments by the handler.
	History   map[string]*constantTree   `json:"history"`
	Documents map[string]*constantTree   `json:"documents"`
	Arguments map[string][]*constantTree `json:"arguments"`
}

func (c *console) constants(r *http.Request) (any, error) {
	kind, err := c.kind(r.PathValue("kind"))
	if err != nil {
		return nil, err
	}
	all := kindConstants{make(map[string]*constantTree), make(map[string]*constantTree), make(map[string][]*constantTree)}
	namer, ok := reflect.New(kind.Type.Elem()).Interface().(constantNamer)
	if !ok {
		return all, nil
	}
	names := namer.TroupeConstants()
	for _, f := range docfield.Of(kind.Type) {
		if tree := constantsIn(f.Data, names, nil); tree != nil && !f.Secret {
			all.Documents[f.Name] = tree
		}
	}
	if db := c.watcher.db(); db != nil {
		for _, t := range private.Of(db).Journal().Types {
			if tree := constantsIn(t.GoType, names, nil); tree != nil {
				all.History[t.Documents.Name] = tree
			}
		}
	}
	for _, m := range kind.Methods {
		name := m.Info().Name
		for arg := range m.ArgsType().Fields() {
			all.Arguments[name] = append(all.Arguments[name], constantsIn(arg.Type, names, nil))
		}
	}
	return all, nil
}

// addMessage adds the fields of a protobuf message. A case is also below its oneof, where documents show it.
func (tree *constantTree) addMessage(m *protomsg.Type, names map[string]map[string]string, outer []reflect.Type) {
	for _, f := range m.Fields {
		inner := constantsIn(f.Type, names, outer)
		if inner == nil || show.Secret(f.Tag) {
			continue
		}
		tree.Fields[f.Name] = inner
		if f.Oneof == "" {
			continue
		}
		if tree.Fields[f.Oneof] == nil {
			tree.Fields[f.Oneof] = &constantTree{Fields: make(map[string]*constantTree)}
		}
		tree.Fields[f.Oneof].Fields[f.Name] = inner
	}
}

// constantsIn returns nil if t has no constants. outer has the types around t, and ends the recursion of a
// type that contains itself.
func constantsIn(t reflect.Type, names map[string]map[string]string, outer []reflect.Type) *constantTree {
	if slices.Contains(outer, t) {
		return nil
	}
	outer = append(outer, t)
	tree := &constantTree{Values: names[t.String()], Fields: make(map[string]*constantTree)}
	switch t.Kind() {
	case reflect.Pointer:
		return constantsIn(t.Elem(), names, outer)
	case reflect.Map:
		tree.Keys, tree.Elem = names[t.Key().String()], constantsIn(t.Elem(), names, outer)
	case reflect.Slice, reflect.Array:
		tree.Elem = constantsIn(t.Elem(), names, outer)
	case reflect.Struct:
		if m := protomsg.Of(t); m != nil {
			tree.addMessage(m, names, outer)
			break
		}
		for f := range t.Fields() {
			if !f.IsExported() || show.Secret(f.Tag) {
				continue
			}
			if inner := constantsIn(f.Type, names, outer); inner != nil {
				tree.Fields[f.Name] = inner
			}
		}
	}
	if len(tree.Values)+len(tree.Keys)+len(tree.Fields) == 0 && tree.Elem == nil {
		return nil
	}
	return tree
}
