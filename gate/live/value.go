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

// ErrConfig: a view cannot be shown as it was asked for; the text names the field.
var ErrConfig = errors.New("live: bad configuration")

// ErrSlotTaken is returned for a viewer whose slot holds the player's own view of the same type.
var ErrSlotTaken = errors.New("live: the client shows the player's own view of this type; use Viewer.InSlot")

// Numbered is what the types that are shown have: the number by which clients know the
// view, 1 or more, different for each type that one client sees. `troupe gen` writes the
// method for types that are marked //troupe:live with a number.
type Numbered interface{ LiveView() int32 }

// A Source has data that can be shown: an *orm.Doc that is loaded, or a *Value. It has one
// View.
type Source interface {
	Watch(w shadow.Watcher) (shadow.Subject, error)
}

// A Value is state that is shown, but not stored, kept in an actor as a field. Reading and
// assigning Data is all there is to do. It must not be copied once it is shown.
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
		return shadow.Subject{}, fmt.Errorf("%w: the value has a view already", ErrConfig)
	}
	v.shadow = new(T)
	return shadow.Subject{Type: reflect.TypeFor[T](), Live: unsafe.Pointer(&v.Data), Shadow: unsafe.Pointer(v.shadow)}, nil
}

// A shown is a type that is shown, compiled.
type shown struct {
	sight  *shadow.Sight
	number uint64
	err    error
	blanks sync.Pool // of *blank
}

// A blank is what everything is compared with for a client that comes: a zero value.
type blank struct {
	look shadow.Look
	zero reflect.Value // pointer to it
}

// encoder returns the sight that writes changes, with list edits if all receivers apply them.
func (s *shown) encoder(listEdits bool) *shadow.Sight {
	if listEdits {
		return s.sight.WithListEdits()
	}
	return s.sight
}

func (s *shown) blank() *blank { return s.blanks.Get().(*blank) }

// types keeps what was compiled, as encoding/json does: it depends on the type alone.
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
		s.err = fmt.Errorf("%w: %v has no number for clients: mark it //troupe:live 1, or another number, and run troupe gen", ErrConfig, t)
		return s
	}
	s.number = uint64(n.LiveView())
	return s
}
