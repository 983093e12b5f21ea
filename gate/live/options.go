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

// An Option configures View.Show.
type Option func(*options)

type options struct {
	owner    *gate.Presence
	hooks    []hook
	every    time.Duration
	maxBytes int
}

// A hook is called after a field has changed.
type hook struct {
	field   any // pointer to the field
	fn      func(ctx context.Context)
	spots   []int
	pending bool // a call is scheduled
	rounds  int  // consecutive calls in which it has changed its own field
	warned  bool
}

// Owner sets the player who owns the data. The client of p receives the view, including
// the fields tagged owner. p must belong to the same actor.
func Owner(p *gate.Presence) Option { return func(o *options) { o.owner = p } }

// On calls fn in a separate turn after Show and after each change of a field. pointer
// points to the field, such as &p.doc.Data.Bag, or to a struct with several fields. The
// field must have a live tag.
//
// fn may assign fields. If fn changes its own field on every call, the loop is stopped
// after 8 calls and an error is logged.
func On(pointer any, fn func(ctx context.Context)) Option {
	return func(o *options) { o.hooks = append(o.hooks, hook{field: pointer, fn: fn}) }
}

// Every limits the pushes of changes to one per interval, on average. Defaults to 50 ms. The
// first change after a pause is sent at the end of its turn; later changes wait and are
// merged. If a timer of Actor.Every has that period, each of its ticks is sent. Data that
// is slow to compare is compared less often, so that diffs take 1% of the time.
func Every(d time.Duration) Option { return func(o *options) { o.every = d } }

// MaxBytes limits the size of a full snapshot for one client. If the snapshot is larger,
// the client receives nothing until the snapshot fits again, and the log names the largest field.
// The log has a warning from about 3/4 of the limit on. Defaults to 128 KiB.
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
			return fmt.Errorf("%w: On: the %v is not a field with a live tag in %v", ErrConfig, field.Type().Elem(), subject.Type)
		}
	}
	return nil
}
