// SPDX-License-Identifier: MIT

package troupe

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/troupe-go/troupe/internal/cause"
	"github.com/troupe-go/troupe/internal/promoted"
	"github.com/troupe-go/troupe/internal/show"
	"github.com/troupe-go/troupe/internal/typed"
)

// ErrEdited: the field to be edited has changed since it was read.
var ErrEdited = errors.New("troupe: the field has another value by now")

// Edit assigns a field of a document (see ActorInfo.Documents) on the actor's turn. field is a
// path: "Gold", "doc.Gold" if several documents have that field, "Pos.X" inside a struct, and
// "Bag[2]" or "Bag.2" for an existing entry of a map or list. old is the value that the caller
// read from ActorInfo or Field. If the value has changed since, Edit fails with ErrEdited. next
// is parsed as the field's type. Secret fields, and fields that are not a number, string, bool,
// time or duration, are refused with ErrBadArguments.
//
// The elements of a list can move. For a field inside an element, pass the outermost element as old, or
// only the members that identify it: {"ID": "potion"}. For an element that is a single value, pass the list. If old is
// only the field's value, and another element has that value too, Edit fails with ErrEdited.
//
// If the document's type has a method CheckEdit(next *T) error, that method can reject the
// edit. After the edit, the actor is saved if its document is persistent, and is passivated, so
// that OnActivate recomputes derived state. If the save fails, the old value is restored.
//
// Prefer a handler where one exists, because it enforces the game's rules.
//
// Used by the console and other operations tools; game logic does not need it.
func (i Inspector) Edit(ctx context.Context, ref Ref, field string, old json.RawMessage, next Text) error {
	return i.onField(ctx, ref, field, func(c *cell, f *docField, now reflect.Value) error {
		defer attribute(c, attribute(c, doing{describe: func() cause.Cause { return editCause(ctx) }}))
		c.beginChanges()
		defer func() { _ = c.keepChanges() }() // a failed save has restored the field
		if err := f.checkUnchanged(field, now, old); err != nil {
			return err
		}
		value, err := editedValue(field, now, string(next))
		if err == nil {
			err = f.check(value)
		}
		if err == nil {
			err = f.save(c, now, value)
		}
		if err == nil && c.kind.class == classVirtual {
			c.passivate()
		}
		return err
	})
}

// Field returns the value of a field that Edit can assign, including one that ActorInfo leaves out
// of a large document.
//
// Used by the console and other operations tools; game logic does not need it.
func (i Inspector) Field(ctx context.Context, ref Ref, field string) (value json.RawMessage, err error) {
	err = i.onField(ctx, ref, field, func(_ *cell, _ *docField, now reflect.Value) error {
		value = show.Value(now, documentRoom)
		return nil
	})
	return value, err
}

// Editable reports whether the actors of a kind have a field that Edit can assign, going by this
// node's types. Such a field is not secret.
//
// Used by the console and other operations tools; game logic does not need it.
func (i Inspector) Editable(kind, field string) bool {
	k := i.node.kindOf(kind)
	if k == nil {
		return false
	}
	_, err := findField(k, reflect.New(k.typ.Elem()).Elem(), field)
	return err == nil
}

// onField calls use on the actor's turn, with a copy of the field's value.
func (i Inspector) onField(ctx context.Context, ref Ref, field string, use func(c *cell, f *docField, now reflect.Value) error) error {
	var failed error
	err := i.onTurn(ctx, ref, func(c *cell) {
		if c.state != stateActive || c.leaseOver() {
			failed = fmt.Errorf("%w: %v is not active now", ErrNoActor, ref)
			return
		}
		f, err := findField(c.kind, reflect.ValueOf(c.actor).Elem(), field)
		if err != nil {
			failed = fmt.Errorf("%w: %w", ErrBadArguments, err)
			return
		}
		if !f.doc.loaded {
			failed = fmt.Errorf("%w: %v has not loaded its document %s; call a handler that loads it first", ErrBadArguments, ref, f.doc.name)
			return
		}
		now := f.path.Get(f.doc.data())
		if !now.IsValid() {
			failed = fmt.Errorf("%w: no such entry: %s; only a handler can add one", ErrBadArguments, field)
			return
		}
		failed = use(c, f, now)
	})
	return cmp.Or(err, failed)
}

// elementRoom bounds the JSON of a list element in an error.
const elementRoom = 300

// checkUnchanged returns ErrEdited unless old describes the field, whose value is now; see Edit.
func (f *docField) checkUnchanged(field string, now reflect.Value, old json.RawMessage) error {
	element := f.path.Element(f.doc.data())
	isOld := func(v reflect.Value) bool { return show.Matches(v, old) }
	describesElement := element.IsValid() && bytes.IndexAny(bytes.TrimSpace(old), "{[") == 0
	switch {
	case describesElement && !isOld(element):
		return fmt.Errorf("%w: the list has changed, and %s now belongs to %s", ErrEdited, field, show.Value(element, elementRoom))
	case describesElement:
		return nil
	case !isOld(now):
		return fmt.Errorf("%w: %s is %s", ErrEdited, field, show.Value(now, documentRoom))
	case slices.ContainsFunc(f.path.Siblings(f.doc.data()), isOld):
		return fmt.Errorf("%w, or may belong to another element, because several have this value: %s is in %s; identify the element, as with troupe edit -seen",
			ErrEdited, field, show.Value(element, elementRoom))
	}
	return nil
}

// editedValue parses next as the new value of a field.
func editedValue(field string, now reflect.Value, next string) (reflect.Value, error) {
	value := reflect.New(now.Type()).Elem()
	if err := typed.Text(value, next); err != nil {
		return value, fmt.Errorf("%w: %s: %w", ErrBadArguments, field, typed.Quote(err, next))
	}
	if now.Kind() == reflect.String && show.Cuts(now.String()) && strings.HasSuffix(value.String(), "…") {
		return value, fmt.Errorf("%w: %s is shown truncated, and the new value ends with that mark: give the whole text", ErrBadArguments, field)
	}
	return value, nil
}

// docField is a place in a document.
type docField struct {
	doc  holder
	path typed.Path
}

// findField resolves a field by the types of an actor's documents.
func findField(k *kind, actor reflect.Value, field string) (*docField, error) {
	names, err := typed.SplitPath(field)
	if err != nil {
		return nil, err
	}
	var found *docField
	failed := fmt.Errorf("%w: %s", typed.ErrNoField, names[0])
	for _, doc := range holdersOf(k, actor) {
		prefix := strings.Split(doc.name, ".")
		inside, named := names, len(names) > len(prefix) && slices.Equal(names[:len(prefix)], prefix)
		if named {
			inside = names[len(prefix):]
		}
		path, err := typed.Resolve(doc.data().Type(), inside)
		switch {
		case err != nil:
			if named || len(path.Steps) > 0 {
				failed = err
			}
		case found != nil:
			return nil, fmt.Errorf("several documents have the field %s: put the document's name before it", field)
		default:
			found = &docField{doc, path}
		}
	}
	if found == nil {
		return nil, failed
	}
	t := found.path.Type
	if isNumber(t.Kind()) || t.Kind() == reflect.Bool || t.Kind() == reflect.String || t == reflect.TypeFor[time.Time]() {
		return found, nil
	}
	return nil, fmt.Errorf("%s is a %v: edit one of its entries or fields, or write a handler that changes it", field, t)
}

// check calls the document's CheckEdit, if it has one, on a copy of the document.
func (f *docField) check(value reflect.Value) error {
	data := f.doc.data()
	present, next := reflect.New(data.Type()), reflect.New(data.Type())
	if lost := promoted.Lost(data.Type(), "CheckEdit"); len(lost) > 0 {
		return fmt.Errorf("%w: %v.CheckEdit would not run: declare CheckEdit on %v, and call it there", ErrBadHandler, lost[0], data.Type())
	}
	check := present.MethodByName("CheckEdit")
	if !check.IsValid() {
		return nil
	}
	t := check.Type()
	if t.NumIn() != 1 || t.In(0) != next.Type() || t.NumOut() != 1 || t.Out(0) != reflect.TypeFor[error]() {
		return fmt.Errorf("%w: %v.CheckEdit must be func(next *%v) error", ErrBadHandler, data.Type(), data.Type())
	}
	present.Elem().Set(data)
	next.Elem().Set(data)
	f.path.SetInCopy(next.Elem(), value)
	err, _ := check.Call([]reflect.Value{next})[0].Interface().(error)
	return err
}

// save assigns the field and saves the document. If the save fails, it restores the value before.
func (f *docField) save(c *cell, before, value reflect.Value) error {
	f.path.Set(f.doc.data(), value)
	doc, ok := f.doc.value.Addr().Interface().(interface {
		Save(ctx context.Context) error
	})
	if !ok {
		return nil
	}
	ctx := c.hookContext()
	defer ctx.end()
	err := doc.Save(ctx)
	if err != nil {
		f.path.Set(f.doc.data(), before)
	}
	return err
}
