// SPDX-License-Identifier: MIT

package history

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"iter"
	"slices"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/journal"
	"github.com/troupe-go/troupe/orm"
)

// MaxLimit is the greatest Query.Limit.
const MaxLimit = 1000

const (
	defaultLimit = 100
	// maxScanned and maxPageBytes bound the entries that one Read examines, and the values that it returns.
	maxScanned   = 10_000
	maxPageBytes = 4 << 20
)

// Query selects entries of an actor. The zero Query selects the last 100.
type Query struct {
	// Since and Until select the entries with Since <= Time < Until. A zero time sets no bound.
	Since, Until time.Time
	// Field selects the entries that change a path or a part of it, such as "Bag". A renamed field
	// matches under both of its names.
	Field string
	// Text selects the entries that contain it in their cause, handler, reason, operator, job, other parties,
	// paths or values. Case is ignored.
	Text string
	// Limit defaults to 100. Gaps do not count.
	Limit int
	// After is Page.Next of the previous page.
	After string
}

// Page is a part of an actor's history.
type Page struct {
	// Entries are the newest first. Gaps (see CauseGap) are included regardless of Field and Text.
	Entries []Entry `json:"entries"`
	// Next is empty after the last page. A page may be short, or even empty, and not be the last.
	Next string `json:"next,omitempty"`
}

// position is where the reading of a document continues: before an id, and with the checksum that
// the next entry must lead to. The checksum is empty if it is not known.
type position struct{ ID, Sum string }

// Read returns the entries of all documents of an actor. It sees only saved changes.
func Read(ctx context.Context, db *orm.DB, ref troupe.Ref, q Query) (Page, error) {
	b, err := open(db)
	if err != nil {
		return Page{}, err
	}
	if q.Limit = cmp.Or(q.Limit, defaultLimit); q.Limit < 0 || q.Limit > MaxLimit {
		return Page{}, fmt.Errorf("%w: the limit is %d, want 1 to %d", troupe.ErrBadArguments, q.Limit, MaxLimit)
	}
	if err := checkRange(q.Since, q.Until); err != nil {
		return Page{}, err
	}
	q.Text = strings.ToLower(q.Text)
	t := timeline{query: q, positions: make(map[string]position), page: Page{Entries: []Entry{}}}
	if err := t.open(ctx, b, ref); err != nil {
		return Page{}, err
	}
	if err := t.read(ctx); err != nil {
		return Page{}, err
	}
	return t.page, nil
}

func checkRange(since, until time.Time) error {
	if !until.IsZero() && until.Before(since) {
		return fmt.Errorf("%w: the period ends at %s, before it begins at %s", troupe.ErrBadArguments, until.Format(time.RFC3339), since.Format(time.RFC3339))
	}
	return nil
}

// timeline merges the streams of an actor's documents by time.
type timeline struct {
	query     Query
	streams   []*stream
	positions map[string]position // by document
	page      Page
}

func (t *timeline) open(ctx context.Context, b *book, ref troupe.Ref) error {
	if t.query.After != "" {
		data, err := base64.RawURLEncoding.DecodeString(t.query.After)
		if err != nil || json.Unmarshal(data, &t.positions) != nil || t.positions == nil {
			return fmt.Errorf("%w: After is not the Next of a page", troupe.ErrBadArguments)
		}
	}
	owner, err := b.Key(ref)
	if err != nil {
		return err
	}
	docs, err := b.documentsOf(ctx, owner)
	if err != nil {
		return err
	}
	for _, doc := range docs {
		at := t.positions[doc.name()]
		s := b.stream(doc, cmp.Or(at.ID, journal.End), max(t.query.Limit, defaultLimit)+1)
		if t.streams = append(t.streams, s); at.ID != "" {
			continue
		}
		row, err := s.start(ctx)
		if err != nil {
			return err
		}
		if len(s.rows) == 0 {
			continue
		}
		if state, err := doc.typ.State(row); err == nil { // the entries of a newer version's document are still readable
			t.positions[doc.name()] = position{Sum: state.Sum()}
		}
	}
	return nil
}

func (t *timeline) read(ctx context.Context) error {
	q := &t.query
	for scanned, found, size := 0, 0, 0; ; scanned++ {
		s, err := t.newest(ctx)
		if s == nil {
			return err
		}
		if found == q.Limit || scanned == maxScanned || size > maxPageBytes {
			next, _ := json.Marshal(t.positions) // only strings
			t.page.Next = base64.RawURLEncoding.EncodeToString(next)
			return nil
		}
		e, want := s.head, t.positions[s.name()].Sum
		s.head, t.positions[s.name()] = nil, position{e.ID, e.Was}
		if !q.Until.IsZero() && !e.Time.Before(q.Until) {
			continue
		}
		if want != "" && want != e.Is {
			gap := *e
			gap.Record = Record{Time: e.Time, Cause: CauseGap}
			t.page.Entries = append(t.page.Entries, gap)
		}
		stored := e.Changes
		e.Record = s.typ.Layout.Relabel(e.Record)
		switch {
		case e.Time.Before(q.Since):
			t.streams = slices.DeleteFunc(t.streams, func(other *stream) bool { return other == s })
		case q.matches(e, stored, s.typ.Layout):
			t.page.Entries, found = append(t.page.Entries, *e), found+1
			for _, c := range e.Changes {
				size += len(c.Path) + len(c.Before) + len(c.After)
			}
		}
	}
}

// newest returns the stream whose next entry is the latest, or nil if all have ended.
func (t *timeline) newest(ctx context.Context) (found *stream, err error) {
	for _, s := range t.streams {
		e, err := s.peek(ctx)
		if err != nil {
			return nil, err
		}
		if e != nil && (found == nil || e.Time.After(found.head.Time)) {
			found = s
		}
	}
	return found, nil
}

// within reports whether a path is field, or a part of it.
func within(path, field string) bool {
	rest, ok := strings.CutPrefix(path, field)
	return ok && (rest == "" || rest[0] == '.' || rest[0] == '[')
}

// matches applies Field and Text, which is in lower case. stored are the changes of e with their stored names.
func (q *Query) matches(e *Entry, stored []Change, layout journal.Layout) bool {
	field := layout.Label(q.Field)
	if field != "" && !slices.ContainsFunc(e.Changes, func(c Change) bool { return within(c.Path, field) }) {
		return false
	}
	if q.Text == "" {
		return true
	}
	texts := append(e.parties(), e.Cause, e.Handler, e.Reason, e.Operator, e.Why, e.Job)
	for _, c := range slices.Concat(e.Changes, stored) {
		texts = append(texts, c.Path, string(c.Before), string(c.After))
	}
	return slices.ContainsFunc(texts, func(text string) bool { return strings.Contains(strings.ToLower(text), q.Text) })
}

// batchRows is the number of rows that an export, expiry or an erasure reads at a time.
const batchRows = 500

// period returns the conditions for rows with since <= time < until.
func period(since, until time.Time) []orm.Condition {
	var where []orm.Condition
	if !since.IsZero() {
		where = append(where, orm.Condition{Column: journal.TimeColumn, Op: orm.Ge, Value: since.UnixMicro()})
	}
	if !until.IsZero() {
		where = append(where, orm.Condition{Column: journal.TimeColumn, Op: orm.Lt, Value: until.UnixMicro()})
	}
	return where
}

// All returns the entries of all actors with since <= Time < until, by document type and then by
// time. A zero time sets no bound. It does not report gaps, and ends after an error. It can miss
// recent entries that are not saved yet.
func All(ctx context.Context, db *orm.DB, since, until time.Time) iter.Seq2[Entry, error] {
	return func(yield func(Entry, error) bool) {
		b, err := open(db)
		err = cmp.Or(err, checkRange(since, until))
		more := true
		for i := 0; err == nil && more && i < len(b.Types); i++ {
			more, err = b.all(ctx, &b.Types[i], period(since, until), func(e Entry) bool { return yield(e, nil) })
		}
		if err != nil {
			yield(Entry{}, err)
		}
	}
}

// all reports false if yield has done so.
func (b *book) all(ctx context.Context, typ *documentType, where []orm.Condition, yield func(Entry) bool) (bool, error) {
	q := orm.Query{Where: where, OrderBy: journal.TimeColumn, Limit: batchRows}
	for {
		rows, err := b.store.Find(ctx, typ.Records, q)
		if err != nil {
			return false, fmt.Errorf("history: read %s: %w", typ.Records.Name, err)
		}
		for _, row := range rows {
			e, err := b.entryOf(ctx, typ, row)
			e.Record = typ.Layout.Relabel(e.Record)
			if err != nil || !yield(e) {
				return false, err
			}
			q.After = &orm.Position{Key: row.Key, Value: row.Order}
		}
		if len(rows) < q.Limit {
			return true, nil
		}
	}
}
