// SPDX-License-Identifier: MIT

package history

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/journal"
	"github.com/troupe-go/troupe/orm"
)

// ErrUnavailable means that history does not reach back to the requested time; see UnavailableError.
var ErrUnavailable = errors.New("history: the state at that time is not available")

// UnavailableError is the error of At for a time that history does not reach. It wraps ErrUnavailable.
type UnavailableError struct {
	// Why names the cause: a gap, expiry, an erasure, another version or merged entries.
	Why string
	// Earliest is the earliest time that the cause allows. It is zero if only the stored document is known.
	Earliest time.Time
}

// Error returns the cause and the earliest time.
func (e *UnavailableError) Error() string {
	if e.Earliest.IsZero() {
		return fmt.Sprintf("%v: %s; only the stored document is known", ErrUnavailable, e.Why)
	}
	return fmt.Sprintf("%v: %s; the earliest available time is %s", ErrUnavailable, e.Why, e.Earliest.UTC().Format(time.RFC3339Nano))
}

// Unwrap returns ErrUnavailable.
func (e *UnavailableError) Unwrap() error { return ErrUnavailable }

// At returns the marked fields of an actor's document as they were at time t. The other fields, and
// secret ones, are zero. A slice of items has the elements that it had, but not their order.
//
// At undoes all entries since t, beginning with the stored document, and verifies each against its
// checksums. It fails with an UnavailableError instead of returning a state that it cannot prove.
// Without Part, that includes any time before the document's oldest entry.
func At[T any](ctx context.Context, db *orm.DB, ref troupe.Ref, t time.Time) (T, error) {
	var none T
	b, err := open(db)
	if err != nil {
		return none, err
	}
	key, err := b.Key(ref)
	if err != nil {
		return none, err
	}
	for i := range b.Types {
		if typ := &b.Types[i]; typ.GoType == reflect.TypeFor[T]() {
			state, err := b.stateAt(ctx, key, document{typ, key}, t)
			if err != nil {
				return none, err
			}
			return *state.Value().(*T), nil
		}
	}
	return none, fmt.Errorf("history: %w: %v is not a document type with a field tagged history", orm.ErrUnknownType, reflect.TypeFor[T]())
}

func (b *book) stateAt(ctx context.Context, owner string, doc document, t time.Time) (journal.State, error) {
	s := b.stream(doc, journal.End, batchRows)
	row, err := s.start(ctx)
	if err != nil {
		return nil, err
	}
	state, err := doc.typ.State(row)
	if err != nil {
		return nil, fmt.Errorf("history: %s: %w", doc.name(), err)
	}
	var known time.Time // the state is known from this time on
	for {
		e, err := s.next(ctx)
		switch {
		case err != nil:
			return nil, err
		case e == nil:
			return state, b.checkUnchanged(ctx, owner, doc, t, known)
		case e.Version != doc.typ.Version && (e.Time.After(t) || e.Is != state.Sum()):
			if e.Is == state.Sum() {
				known = e.Time
			}
			return nil, &UnavailableError{fmt.Sprintf("earlier entries are of version %d of %s, which has version %d", e.Version, e.Document, doc.typ.Version), known}
		case e.Is != state.Sum():
			return nil, &UnavailableError{"there is a gap: the document was changed without history after " + e.Time.Format(time.RFC3339), known}
		case !e.Time.After(t):
			return state, nil
		case e.Merged > 0 && !t.Before(e.Since):
			return nil, &UnavailableError{fmt.Sprintf("%d entries since %s were merged", e.Merged, e.Since.Format(time.RFC3339)), e.Time}
		}
		if err := state.Revert(e.Changes); err != nil || state.Sum() != e.Was {
			return nil, &UnavailableError{fmt.Sprintf("entry %s does not fit the document type, whose fields have changed", e.ID), e.Time}
		}
		known = e.Time
	}
}

// checkUnchanged returns nil if the lack of entries between t and oldest proves that the document did
// not change. oldest is the time of the oldest entry, or zero if there is none.
func (b *book) checkUnchanged(ctx context.Context, owner string, doc document, t, oldest time.Time) error {
	status, err := b.expiryStatus(ctx) // after the entries: expiry saves its horizon before it removes any
	if err != nil {
		return err
	}
	limit := UnavailableError{"earlier changes were not recorded", status.Began[doc.typ.Documents.Name]}
	if limit.Earliest.IsZero() || !oldest.IsZero() && oldest.Before(limit.Earliest) {
		limit.Earliest = oldest
	}
	if status.Horizon.After(limit.Earliest) {
		limit = UnavailableError{"earlier entries have expired", status.Horizon}
	}
	marks, err := b.newest(ctx, b.Links, journal.ErasedPrefix(owner), journal.End, 1)
	if err != nil {
		return err
	}
	for _, mark := range marks {
		erased, err := journal.ErasedAt(mark.Key)
		if err != nil {
			return fmt.Errorf("history: %w", err)
		}
		if erased.After(limit.Earliest) {
			limit = UnavailableError{"earlier entries were erased", erased}
		}
	}
	if limit.Earliest.IsZero() || t.Before(limit.Earliest) {
		return &limit
	}
	return nil
}
