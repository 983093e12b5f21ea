// SPDX-License-Identifier: MIT

package live

import (
	"context"
	"fmt"
	"reflect"
	"time"

	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/internal/shadow"
)

// An Option changes how View.Show shows.
type Option func(*options)

type options struct {
	owner    *gate.Presence
	hooks    []hook
	every    time.Duration
	maxBytes int
}

// A hook is called after a field has changed.
type hook struct {
	field   any // pointer to it
	fn      func(ctx context.Context)
	spots   []int
	pending bool // it will be called
	rounds  int  // in a row in which it has changed its own field
	warned  bool
}

// Owner names the player whose data it is: the client of p sees the fields for the owner,
// too. p is in the same actor.
func Owner(p *gate.Presence) Option { return func(o *options) { o.owner = p } }

// On calls fn on a turn of its own after Show and after each change of a field, which
// pointer points to: &p.doc.Data.Bag, or a struct with several. The field must have a live
// tag. fn may assign fields; one that changes its own field each time is called 8 times for
// that, and the log says so.
func On(pointer any, fn func(ctx context.Context)) Option {
	return func(o *options) { o.hooks = append(o.hooks, hook{field: pointer, fn: fn}) }
}

// Every is the least time between two pushes of changes: the first one after a pause leaves
// at the end of its turn, further ones wait and are merged. Defaults to 50 ms. Data that
// takes long to compare is looked at less often, so that looking takes 1% of the time.
func Every(d time.Duration) Option { return func(o *options) { o.every = d } }

// MaxBytes bounds what one client is shown when it comes; if it is more, the client sees
// nothing, and the log names the largest field. Defaults to 128 KiB.
func MaxBytes(n int) Option { return func(o *options) { o.maxBytes = n } }

// resolve checks the options and finds the fields of the hooks.
func (o *options) resolve(sight *shadow.Sight, subject shadow.Subject) error {
	if o.every < 0 || o.maxBytes < 1 || o.maxBytes > gate.MaxPushBytes-maxHeadBytes {
		return fmt.Errorf("%w: Every(%v), MaxBytes(%d)", ErrConfig, o.every, o.maxBytes)
	}
	for i := range o.hooks {
		h := &o.hooks[i]
		field := reflect.ValueOf(h.field)
		if field.Kind() != reflect.Pointer || field.IsNil() || h.fn == nil {
			return fmt.Errorf("%w: On needs a pointer to a field, and a function", ErrConfig)
		}
		if offset := field.Pointer() - uintptr(subject.Live); offset < subject.Type.Size() {
			h.spots = sight.Spots(offset, field.Type().Elem().Size())
		}
		if len(h.spots) == 0 {
			return fmt.Errorf("%w: On: the %v is no field with a live tag of %v", ErrConfig, field.Type().Elem(), subject.Type)
		}
	}
	return nil
}
