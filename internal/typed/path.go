// SPDX-License-Identifier: MIT

package typed

import (
	"errors"
	"fmt"
	"reflect"
	"strconv"
	"strings"

	"github.com/troupe-go/troupe/internal/protomsg"
	"github.com/troupe-go/troupe/internal/show"
)

// ErrNoField is the error for a field that does not exist, is not exported or is secret.
var ErrNoField = errors.New("no such field")

var errPath = errors.New(`want a field such as Gold, Pos.X, Bag[2] or Flags["a.b"]`)

// SplitPath splits Items[2].Count or Items.2.Count into at least one name. A key in brackets may be
// quoted.
func SplitPath(text string) (names []string, err error) {
	for rest := Trim(text); rest != "" || names == nil; {
		inside, bracket := strings.CutPrefix(rest, "[")
		var name string
		ok := true
		switch quoted, _ := strconv.QuotedPrefix(inside); {
		case bracket && quoted != "":
			name, _ = strconv.Unquote(quoted)
			rest, ok = strings.CutPrefix(inside[len(quoted):], "]")
		case bracket:
			name, rest, ok = strings.Cut(inside, "]")
		default:
			if names != nil {
				rest, ok = strings.CutPrefix(rest, ".")
			}
			end := strings.IndexAny(rest+".", ".[")
			name, rest = rest[:end], rest[end:]
		}
		if names = append(names, name); !ok || len(names) > maxDepth {
			return nil, errPath
		}
	}
	return names, nil
}

// Path leads from a value to one inside it.
type Path struct {
	Steps []Step
	// Type is that of the value at the end.
	Type reflect.Type
}

// Step selects a field, an element or a map entry, or follows a pointer.
type Step struct {
	index int
	key   reflect.Value
	field *protomsg.Field
}

// Resolve finds the path that names describe inside a type. With an error it returns the part that
// it found. Errors name nothing that follows a secret field.
func Resolve(t reflect.Type, names []string) (Path, error) {
	p := Path{Type: t}
	for _, name := range names {
		p.dereference()
		if err := p.enter(name); err != nil {
			return p, err
		}
	}
	p.dereference()
	return p, nil
}

func (p *Path) add(s Step, t reflect.Type) { p.Steps, p.Type = append(p.Steps, s), t }

func (p *Path) dereference() {
	if p.Type.Kind() == reflect.Pointer {
		p.add(Step{}, p.Type.Elem())
	}
}

func (p *Path) enter(name string) error {
	switch t := p.Type; t.Kind() {
	case reflect.Map:
		key := reflect.New(t.Key()).Elem()
		if err := Key(key, name); err != nil {
			return fmt.Errorf("key: %w", Quote(err, name))
		}
		p.add(Step{key: key}, t.Elem())
		return nil
	case reflect.Slice, reflect.Array:
		var i int
		if err := setScalar(reflect.ValueOf(&i).Elem(), name); err != nil || i < 0 {
			return fmt.Errorf("want an index from 0, got %.64q", name)
		}
		p.add(Step{index: i}, t.Elem())
		return nil
	case reflect.Struct:
		if m := protomsg.Of(t); m != nil {
			return p.enterMessage(m, name)
		}
		if f, ok := t.FieldByName(name); ok && p.enterField(f.Index) {
			return nil
		}
	}
	return fmt.Errorf("%w: %.64s", ErrNoField, name)
}

// enterField goes to a field, through the structs that it is promoted from.
func (p *Path) enterField(index []int) bool {
	for n, i := range index {
		p.dereference()
		f := p.Type.Field(i)
		embedded := n < len(index)-1 && f.Type.Kind() == reflect.Struct
		if !f.IsExported() && !embedded || show.Secret(f.Tag) {
			return false
		}
		p.add(Step{index: i}, f.Type)
	}
	return true
}

// Get returns a copy of the value at the end of the path. It returns the zero Value if an entry is
// missing or a pointer is nil.
func (p Path) Get(v reflect.Value) reflect.Value {
	for _, s := range p.Steps {
		if v = s.in(v); !v.IsValid() {
			return v
		}
	}
	return copyOf(v)
}

// Element returns the outermost element of a list or array in v that contains the end of the path. If the
// end is such an element itself, Element returns the list. It returns the zero Value for a path outside of lists.
// Get must have found the path in v.
func (p Path) Element(v reflect.Value) reflect.Value {
	for _, s := range p.Steps {
		inner := s.in(v)
		switch {
		case v.Kind() != reflect.Slice && v.Kind() != reflect.Array:
			v = inner
		case reflect.Indirect(inner).Type() == p.Type:
			return v
		default:
			return inner
		}
	}
	return reflect.Value{}
}

// Siblings returns the values that the path finds in the other elements of the lists that it passes. It omits the
// neighbors of a value that is an element itself. Get must have found the path in v.
func (p Path) Siblings(v reflect.Value) (values []reflect.Value) {
	for n, s := range p.Steps {
		inner := s.in(v)
		if v.Kind() == reflect.Slice && reflect.Indirect(inner).Type() != p.Type {
			rest := Path{Steps: p.Steps[n+1:]}
			for i := range v.Len() {
				if value := rest.Get(v.Index(i)); value.IsValid() && i != s.index {
					values = append(values, value)
				}
			}
		}
		v = inner
	}
	return values
}

func (s Step) in(v reflect.Value) reflect.Value {
	switch {
	case s.field != nil:
		return s.field.Get(v)
	case v.Kind() == reflect.Pointer:
		return v.Elem()
	case v.Kind() == reflect.Map:
		return v.MapIndex(s.key)
	case v.Kind() == reflect.Struct:
		return v.Field(s.index)
	case s.index < v.Len():
		return v.Index(s.index)
	}
	return reflect.Value{}
}

func copyOf(v reflect.Value) reflect.Value {
	c := reflect.New(v.Type()).Elem()
	c.Set(v)
	return c
}

// Set assigns the value at the end of the path, which Get must have found in v.
func (p Path) Set(v, value reflect.Value) { set(v, p.Steps, value, false) }

// SetInCopy is Set for a shallow copy. It clones the maps, slices and pointers along the path, so
// the original stays unchanged.
func (p Path) SetInCopy(v, value reflect.Value) { set(v, p.Steps, value, true) }

func set(v reflect.Value, steps []Step, value reflect.Value, clone bool) {
	if len(steps) == 0 {
		v.Set(value)
		return
	}
	if clone {
		unshare(v)
	}
	inner := steps[0].in(v)
	if v.Kind() != reflect.Map && steps[0].field == nil {
		set(inner, steps[1:], value, clone)
		return
	}
	inner = copyOf(inner)
	set(inner, steps[1:], value, clone)
	if f := steps[0].field; f != nil {
		f.Set(v, inner)
	} else {
		v.SetMapIndex(steps[0].key, inner)
	}
}

func unshare(v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer:
		v.Set(copyOf(v.Elem()).Addr())
	case reflect.Slice:
		v.Set(reflect.AppendSlice(reflect.MakeSlice(v.Type(), 0, v.Len()), v))
	case reflect.Map:
		m := reflect.MakeMapWithSize(v.Type(), v.Len())
		for key, value := range v.Seq2() {
			m.SetMapIndex(key, value)
		}
		v.Set(m)
	}
}
