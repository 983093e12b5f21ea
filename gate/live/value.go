// SPDX-License-Identifier: MIT

package live

import (
	"errors"
	"fmt"
	"reflect"
	"sync"
	"unsafe"

	"github.com/troupe-go/troupe/internal/shadow"
)

// ErrConfig means that a view or space is configured incorrectly. The error text names the
// field.
var ErrConfig = errors.New("live: bad configuration")

// ErrSlotTaken is returned for a viewer whose slot holds the player's own view of the same type.
var ErrSlotTaken = errors.New("live: the client shows the player's own view of this type; use Viewer.InSlot")

// Numbered must be implemented by synchronized types. LiveView returns the number that
// identifies the view to clients: 1 or more, and different for each type that one client
// sees. `troupe gen` generates the method for types marked //troupe:live with a number.
type Numbered interface{ LiveView() int32 }

// A Source holds data to synchronize: a loaded *orm.Doc or a *Value. A Source can have one
// View.
type Source interface {
	Watch(w shadow.Watcher) (shadow.Subject, error)
}

// A Value is state that is synchronized but not persistent. Keep it in a field of an
// actor, and read and assign Data directly. It must not be copied after View.Show.
type Value[T any] struct {
	Data T

	_      noCopy
	shadow *T
}

// noCopy makes go vet report copies.
type noCopy struct{}

func (*noCopy) Lock()   {}
func (*noCopy) Unlock() {}

// Watch implements Source.
func (v *Value[T]) Watch(shadow.Watcher) (shadow.Subject, error) {
	if v.shadow != nil {
		return shadow.Subject{}, fmt.Errorf("%w: the value already has a view", ErrConfig)
	}
	v.shadow = new(T)
	return shadow.Subject{Type: reflect.TypeFor[T](), Live: unsafe.Pointer(&v.Data), Shadow: unsafe.Pointer(v.shadow)}, nil
}

// A shown is the compiled description of a synchronized type.
type shown struct {
	sight  *shadow.Sight
	number uint64
	err    error
	blanks sync.Pool // of *blank
}

// A blank is a zero value. A full snapshot is the diff against it.
type blank struct {
	look shadow.Look
	zero reflect.Value // pointer to the zero value
}

// encode returns all fields of the value at live that a client sees. They are valid until the blank's next use.
func (b *blank) encode(sight *shadow.Sight, live unsafe.Pointer, audience shadow.Audience, player string) []byte {
	b.look.Begin(audience, player)
	sight.Diff(&b.look, live, b.zero.UnsafePointer())
	b.zero.Elem().SetZero()
	return b.look.For(audience)
}

// encoder returns the sight that writes changes, with list edits if all receivers apply them.
func (s *shown) encoder(listEdits bool) *shadow.Sight {
	if listEdits {
		return s.sight.WithListEdits()
	}
	return s.sight
}

func (s *shown) blank() *blank { return s.blanks.Get().(*blank) }

// types caches the compiled types, as encoding/json does. An entry depends only on its type.
var types sync.Map // reflect.Type -> *shown

func typeOf(t reflect.Type) (*shown, error) {
	known, ok := types.Load(t)
	if !ok {
		known, _ = types.LoadOrStore(t, compile(t))
	}
	s := known.(*shown)
	return s, s.err
}

func compile(t reflect.Type) *shown {
	s := &shown{blanks: sync.Pool{New: func() any { return &blank{zero: reflect.New(t)} }}}
	if s.sight, s.err = shadow.CompileSight(t); s.err != nil {
		s.err = fmt.Errorf("%w: %v: %w", ErrConfig, t, s.err)
		return s
	}
	n, ok := reflect.New(t).Interface().(Numbered)
	if !ok || n.LiveView() < 1 {
		s.err = fmt.Errorf("%w: %v has no view number: mark it //troupe:live 1, or another number, and run troupe gen", ErrConfig, t)
		return s
	}
	s.number = uint64(n.LiveView())
	return s
}
