// SPDX-License-Identifier: MIT

package history

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/journal"
	"github.com/troupe-go/troupe/orm"
)

// ErrUnavailable means that history does not reach back to the requested time; see UnavailableError.
var ErrUnavailable = errors.New("history: the state at that time is not available")

// UnavailableError is the error of At for a time that history does not reach. It wraps ErrUnavailable.
type UnavailableError struct {
	// Why names the cause: a gap, a time without recording, expiry, an erasure, an upgrade or merged entries.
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
// Without Part, that includes any time before the document's oldest entry. See "Past states" in
// docs/reference/history.md.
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

// anchor is the oldest evidence of a document's state so far: the stored document, or the beginning of
// an entry.
type anchor struct {
	at      time.Time
	token   orm.Token
	version int
	// known is the time of the entry, and zero for the stored document.
	known time.Time
}

func (b *book) stateAt(ctx context.Context, owner string, doc document, t time.Time) (journal.State, error) {
	now := time.Now()
	s := b.stream(doc, journal.End, batchRows)
	row, err := s.start(ctx)
	if err != nil {
		return nil, err
	}
	state, err := doc.typ.State(row)
	if err != nil {
		return nil, fmt.Errorf("history: %s: %w", doc.name(), err)
	}
	next := anchor{at: now, token: row.Token, version: versionOf(doc.typ, row, state)}
	for {
		e, err := s.next(ctx)
		switch {
		case err != nil:
			return nil, err
		case e == nil:
			return state, b.checkBeforeEntries(ctx, owner, doc, t, next)
		case e.Is != state.Sum() && e.Version != next.version && e.Version != doc.typ.Version:
			return nil, &UnavailableError{fmt.Sprintf("the marked fields were changed after version %d of %s, by an upgrade or without history", e.Version, e.Document), next.known}
		case e.Is != state.Sum():
			return nil, &UnavailableError{"there is a gap: the document was changed without history after " + e.Time.Format(time.RFC3339), next.known}
		case !e.Time.After(t):
			return state, b.checkBetween(ctx, owner, doc, t, anchor{at: e.Time, token: s.token}, next)
		case e.Merged > 0 && !t.Before(e.Since):
			return nil, &UnavailableError{fmt.Sprintf("%d entries since %s were merged", e.Merged, e.Since.Format(time.RFC3339)), e.Time}
		}
		err = state.Revert(e.Changes)
		if err != nil || state.Sum() != e.Was {
			return nil, &UnavailableError{fmt.Sprintf("entry %s does not fit the document type, whose fields have changed", e.ID), e.Time}
		}
		next = anchor{at: cmp.Or(e.Since, e.Time), token: s.token, version: e.Version, known: e.Time}
	}
}

// versionOf returns the oldest version of the type in which a row is known to have had the given state.
func versionOf(typ *documentType, row orm.Row, state journal.State) int {
	if row.Schema == typ.Version {
		return row.Schema
	}
	withoutUpgrade, err := typ.State(orm.Row{Schema: typ.Version, Data: row.Data})
	if err != nil || withoutUpgrade.Sum() != state.Sum() { // only the upgrade leads to this state
		return typ.Version
	}
	return row.Schema
}

// coverage returns when the changes of an actor's document were recorded, by minVersion or a later one.
func (b *book) coverage(ctx context.Context, owner string, doc document, minVersion int) (coverage, error) {
	ref, _ := b.db.RefOf(owner) // the key is that of an actor
	storedKind, _, _ := strings.Cut(owner, "/")
	s := subject{document: doc.typ.Documents.Name, minVersion: minVersion, hostedBy: func(p presence) bool {
		return p.Session == 0 || p.Node == ref.Node || slices.Contains(p.Kinds, ref.Kind) || slices.Contains(p.Kinds, storedKind)
	}}
	s.recorded, _ = doc.typ.Layout.Paths()
	runs, err := b.runs(ctx, journal.RunsPrefix, math.MaxInt)
	return coverageOf(s, runs, time.Now()), err
}

// unrecorded returns the limit that the coverage sets to the times before an anchor.
func (a anchor) unrecorded(c coverage) UnavailableError {
	limit := UnavailableError{"earlier changes were possibly not recorded, because the servers were stopped or ran another release", a.known}
	if since, ok := c.completeSince(a.at); ok {
		limit.Earliest = since
	} else if c.partial.overlap(a.at, a.at) {
		limit.Earliest = slices.MaxFunc(c.partial, func(a, b span) int { return a.until.Compare(b.until) }).until
	}
	return limit
}

// checkBetween returns nil if the document had the same state at t as at two anchors with equal checksums.
func (b *book) checkBetween(ctx context.Context, owner string, doc document, t time.Time, previous, next anchor) error {
	if !t.Before(next.at) {
		return nil // the present
	}
	c, err := b.coverage(ctx, owner, doc, 0)
	oneLoad := previous.token.Fence() == next.token.Fence() && previous.token.FirstSeq() == next.token.FirstSeq()
	if err != nil || c.unchangedAt(t, span{previous.at, next.at}, oneLoad) {
		return err
	}
	return new(next.unrecorded(c))
}

// checkBeforeEntries returns nil if the lack of entries between t and the oldest anchor proves that the
// document did not change. No checksum would reveal an upgrade, so older versions do not count.
func (b *book) checkBeforeEntries(ctx context.Context, owner string, doc document, t time.Time, oldest anchor) error {
	c, err := b.coverage(ctx, owner, doc, oldest.version)
	if err != nil {
		return err
	}
	status, err := b.expiryStatus(ctx) // last: expiry saves its horizon before it removes any row
	if err != nil {
		return err
	}
	limit := oldest.unrecorded(c)
	if limit.Earliest.IsZero() {
		return &limit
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
	if t.Before(limit.Earliest) {
		return &limit
	}
	return nil
}
