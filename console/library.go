// SPDX-License-Identifier: MIT

// The library's own data in a game's documents, such as a seat or a stake. The console shows it apart, and refuses its edits.

package console

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/docfield"
	"github.com/troupe-go/troupe/internal/ormtag"
	"github.com/troupe-go/troupe/internal/typed"
)

// isLibraryState reports whether t is a struct that only the library may change.
func isLibraryState(t reflect.Type) bool {
	path, ok := strings.CutPrefix(t.PkgPath(), reflect.TypeFor[troupe.Ref]().PkgPath()+"/")
	return ok && t.Kind() == reflect.Struct && slices.Contains([]string{"gate/room", "matchmaking", "orm"}, path)
}

// libraryFields returns the paths of the library's state in the documents of an actor's type. Each path begins with
// the name of its document.
func libraryFields(actor reflect.Type) (paths []string) {
	var search func(t reflect.Type, path string)
	search = func(t reflect.Type, path string) {
		switch {
		case isLibraryState(t):
			paths = append(paths, path)
		case t.Kind() == reflect.Struct:
			for f := range t.Fields() {
				search(f.Type, path+"."+f.Name)
			}
		}
	}
	for _, doc := range docfield.Of(actor) {
		search(doc.Data, doc.Name)
	}
	return paths
}

// checkGameField refuses a field of Inspector.Edit that is in the library's state, or is not stored. Edit reports all other mistakes.
func checkGameField(actor reflect.Type, field string) error {
	names, _ := typed.SplitPath(field)
	for _, doc := range docfield.Of(actor) {
		inside, prefix := names, strings.Split(doc.Name, ".")
		if len(names) > len(prefix) && slices.Equal(names[:len(prefix)], prefix) {
			inside = names[len(prefix):]
		}
		if entersLibraryState(doc.Data, inside) {
			return fmt.Errorf("%w: %s belongs to troupe, and an edit could lose a stake or a seat; call a handler instead, such as AbortRoom", troupe.ErrBadArguments, field)
		}
		if doc.Persistent && entersUnstoredField(doc.Data, inside) {
			return fmt.Errorf("%w: %s is not stored, so an edit would be lost; edit the field from which the game derives it", troupe.ErrBadArguments, field)
		}
	}
	return nil
}

// entersLibraryState reports whether names lead from t to a field of the library's state, also to a promoted one.
func entersLibraryState(t reflect.Type, names []string) bool {
	if len(names) == 0 || t.Kind() != reflect.Struct {
		return false
	}
	f, ok := t.FieldByName(names[0])
	if !ok {
		return false
	}
	owner := t
	if embedding := f.Index[:len(f.Index)-1]; len(embedding) > 0 {
		owner = t.FieldByIndex(embedding).Type
	}
	return isLibraryState(owner) || entersLibraryState(f.Type, names[1:])
}

// entersUnstoredField reports whether names lead from t through a field with the tag orm:"-".
func entersUnstoredField(t reflect.Type, names []string) bool {
	if len(names) == 0 {
		return false
	}
	switch t.Kind() {
	case reflect.Pointer:
		return entersUnstoredField(t.Elem(), names)
	case reflect.Slice, reflect.Array, reflect.Map:
		return entersUnstoredField(t.Elem(), names[1:])
	case reflect.Struct:
		f, ok := t.FieldByName(names[0])
		for depth := range f.Index { // a promoted field has the tags of the structs around it too
			outer := t.FieldByIndex(f.Index[:depth+1])
			if tag, _ := ormtag.Parse(outer.Name, outer.Tag.Get("orm")); tag.Skip { // orm.Open has refused invalid tags
				return true
			}
		}
		return ok && entersUnstoredField(f.Type, names[1:])
	}
	return false
}
