// SPDX-License-Identifier: MIT

// The reserve above Config.MaxDocBytes of a room that lasts. A room cannot undo each turn that does not fit, as
// other actors do. The reserve lets it save its players' results while it refuses further growth.

package orm

import (
	"fmt"
	"reflect"

	"github.com/troupe-go/troupe/internal/private"
)

// toleratedGrowth lets a change replace numbers by longer ones in a full document.
const toleratedGrowth = 32

// reserve implements private.Reserve. It belongs to the owner's turn.
type reserve struct {
	db    *DB
	state *binding // nil if the game's document is not loaded
	// size is that of the state in its last write.
	size int
	// before is the size at Watch, or 0.
	before  int
	refusal error
}

// OpenReserve implements private.Documents.
func (p privateDB) OpenReserve(owner private.Owner, data any) private.Reserve {
	r, u := &reserve{db: p.db}, p.db.loadedUnit(owner)
	if u == nil {
		return r
	}
	for _, b := range u.docs {
		isState := data != nil && b.live == reflect.ValueOf(data).UnsafePointer()
		b.hasReserve = isState || b.typ.isLibrary()
		if isState {
			r.state = b
		}
	}
	r.size, _ = r.measure() // the next write reports an error
	u.reserve = r
	return r
}

func (r *reserve) measure() (size int, err error) {
	if r.state == nil {
		return 0, nil
	}
	content := r.state.content()
	data, _, err := r.db.encode(r.state, content)
	return r.state.typ.limitedSize(content, len(data), r.db.cfg.MaxDocBytes), err
}

// Usage implements private.Reserve.
func (r *reserve) Usage() float64 { return float64(r.size) / float64(r.db.cfg.MaxDocBytes) }

// Refusal implements private.Reserve.
func (r *reserve) Refusal() error { return r.refusal }

// Watch implements private.Reserve.
func (r *reserve) Watch() {
	size, _ := r.measure() // Check returns the error
	r.before = max(size, 1)
}

// Unwatch implements private.Reserve.
func (r *reserve) Unwatch() { r.before = 0 }

// Check implements private.Reserve.
func (r *reserve) Check() error {
	size, err := r.measure()
	if err != nil {
		return err
	}
	return r.checkGrowth(size)
}

func (r *reserve) checkGrowth(size int) error {
	limit := r.db.cfg.MaxDocBytes
	if size <= max(limit, r.before+toleratedGrowth) {
		return nil
	}
	return fmt.Errorf("%w: document %s of %s would grow to %d bytes, Config.MaxDocBytes is %d",
		ErrTooLarge, r.state.typ.name, r.state.key, size, limit)
}

// prepare is DB.prepare for an owner with a reserve. A write cannot use the reserve if its caller can undo the change.
func (r *reserve) prepare(b *binding, inTransaction bool) (Write, error) {
	w, err := r.db.prepare(b)
	if b != r.state {
		return w, err
	}
	isUndoable := inTransaction || r.before > 0
	size := b.typ.limitedSize(b.content(), len(w.Data), r.db.cfg.MaxDocBytes)
	if err == nil && isUndoable {
		err = r.checkGrowth(size)
	}
	if err == nil {
		r.size = size
	}
	if err == nil || !isUndoable {
		r.refusal = err
	}
	return w, err
}

// CheckSizes implements private.Documents.
func (p privateDB) CheckSizes(owner private.Owner) error {
	u := p.db.loadedUnit(owner)
	if u == nil {
		return nil
	}
	for _, b := range u.docs {
		_, _, err := p.db.encode(b, b.content())
		if err != nil {
			return err
		}
	}
	return nil
}
