// SPDX-License-Identifier: MIT

// Entries are inserts in the group of their document, keyed by the token of the load and a counter.
// Each has checksums of all marked fields, so a reader detects a gap even in a field that no entry
// touches. Members announce support in their terms, because a new protocol version would rule out a
// rollback.

package history

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"sync/atomic"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/audit"
	"github.com/troupe-go/troupe/internal/journal"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/orm"
)

// Entry is the changes of one turn to one document. Its JSON is a line of an export.
type Entry struct {
	// Actor owns the document. All actors in an entry are named as by admin.FormatRef.
	Actor string `json:"actor"`
	// Document and Version are the name and version of the document type.
	Document string `json:"document"`
	Version  int    `json:"version"`
	Key      string `json:"key"`
	// ID is unique within the document. The IDs of later entries are greater, as strings.
	ID string `json:"id"`
	Record
	// Operator and Why are the operator who has caused the entry and the reason, and Job is the name of
	// the job. They come from the audit log, and are empty if that lacks the entry's Action.
	Operator string `json:"operator,omitempty"`
	Why      string `json:"why,omitempty"`
	Job      string `json:"job,omitempty"`
}

type (
	// Record has the time, the cause and the changes of an entry. "Entries" in docs/reference/history.md
	// describes its fields.
	Record = journal.Record
	// Change is a changed value: its Path, and its JSON Before and After. One of the two is nil if
	// an entry of a map or list is new or gone.
	Change = journal.Change
	// Move tells that an Item came "in", went "out" or has "changed", and its Path.
	Move = journal.Move
	// Message is a durable message: the actor that it goes To, and its Handler.
	Message = journal.Message
)

// CauseGap is the Cause of an Entry that Read inserts where the entries do not connect: the document
// was changed without history, after the Time of the gap.
const CauseGap = "gap"

// book is the stored history of a DB.
type book struct {
	db    *orm.DB
	store orm.Store
	private.Journal[orm.Table, orm.Row]
	// lastAction saves the lookups for the many entries of a job.
	lastAction atomic.Pointer[audit.Entry]
}

func open(db *orm.DB) (*book, error) {
	if db == nil {
		return nil, fmt.Errorf("history: %w: the *orm.DB is nil", orm.ErrConfig)
	}
	return &book{db: db, store: private.Of(db).Store(), Journal: private.Of(db).Journal()}, nil
}

type documentType = private.JournalType[orm.Table, orm.Row]

// document is one row of a type with history.
type document struct {
	typ *documentType
	key string
}

func (d document) name() string { return d.typ.Documents.Name + " " + d.key }

// typeNamed returns nil if the program has no such type with history.
func (b *book) typeNamed(name string) *documentType {
	for i := range b.Types {
		if b.Types[i].Documents.Name == name {
			return &b.Types[i]
		}
	}
	return nil
}

// documentsOf returns the documents that may have history of an actor: one of each type under the
// actor's key, and those that it has loaded with a key of their own.
func (b *book) documentsOf(ctx context.Context, owner string) ([]document, error) {
	var docs []document
	for i := range b.Types {
		docs = append(docs, document{&b.Types[i], owner})
	}
	prefix := journal.OwnerPrefix(owner)
	for before := journal.End; b.Links != nil; {
		rows, err := b.newest(ctx, b.Links, prefix, before, 1)
		if err != nil || len(rows) == 0 {
			return docs, err
		}
		link, err := parseLink(rows[0])
		if err != nil {
			return nil, err
		}
		if typ := b.typeNamed(link.Type); typ != nil {
			docs = append(docs, document{typ, link.Key})
		}
		before = strings.TrimSuffix(rows[0].Key[len(prefix):], link.ID) // skips the document's other links
	}
	return docs, nil
}

func parseLink(row orm.Row) (link journal.Link, err error) {
	if err := json.Unmarshal(row.Data, &link); err != nil {
		return link, fmt.Errorf("history: damaged row %q in %s: %w", row.Key, journal.LinksTable, err)
	}
	return link, nil
}

// newest returns the last rows whose keys are prefix and a suffix that is less than before, in
// descending order. It reads one range of the primary key.
func (b *book) newest(ctx context.Context, table *orm.Table, prefix, before string, limit int) (found []orm.Row, err error) {
	// A query has no lower bound, so it fills its limit with rows of other prefixes. Most prefixes have few rows.
	const firstPage, growth = 8, 8
	page := limit
	if before == journal.End {
		page = firstPage
	}
	for after := prefix + before; len(found) < limit; page *= growth {
		q := orm.Query{Desc: true, After: &orm.Position{Key: after}, Limit: min(page, limit-len(found))}
		rows, err := b.store.Find(ctx, table, q)
		if err != nil {
			return nil, fmt.Errorf("history: read %s: %w", table.Name, err)
		}
		for _, row := range rows {
			if !strings.HasPrefix(row.Key, prefix) {
				return found, nil
			}
			found, after = append(found, row), row.Key
		}
		if len(rows) < q.Limit {
			break
		}
	}
	return found, nil
}

// row returns the row of a key. It has no data if there is none.
func (b *book) row(ctx context.Context, table *orm.Table, key string) (orm.Row, error) {
	rows, err := b.newest(ctx, table, key, "\x01", 1) // no key is between key and this one
	if err != nil || len(rows) == 0 {
		return orm.Row{}, err
	}
	return rows[0], nil
}

// entryOf decodes a row of a type's records. Fields have their stored names.
func (b *book) entryOf(ctx context.Context, typ *documentType, row orm.Row) (Entry, error) {
	e := Entry{Document: typ.Documents.Name, Version: row.Schema}
	var ok bool
	if e.Key, e.ID, ok = journal.SplitKey(row.Key); !ok {
		return e, fmt.Errorf("history: damaged row %q in %s: the key is not that of an entry", row.Key, typ.Records.Name)
	}
	if err := json.Unmarshal(row.Data, &e.Record); err != nil {
		return e, fmt.Errorf("history: damaged row %q in %s: %w", row.Key, typ.Records.Name, err)
	}
	if e.Actor = b.actorOf(e.Key); e.Owner != "" {
		e.Actor = b.actorOf(e.Owner)
	}
	e.From = b.currentName(e.From)
	for i := range e.With {
		e.With[i] = b.currentName(e.With[i])
	}
	for i := range e.Sent {
		e.Sent[i].To = b.currentName(e.Sent[i].To)
	}
	err := b.addAction(ctx, &e)
	return e, err
}

func (b *book) addAction(ctx context.Context, e *Entry) error {
	if e.Action == "" {
		return nil
	}
	action := b.lastAction.Load()
	if action == nil || action.ID != e.Action {
		found, err := audit.Get(ctx, b.db, e.Action)
		if err != nil {
			return fmt.Errorf("history: %w", err)
		}
		action = &found
		b.lastAction.Store(action)
	}
	e.Operator, e.Why, e.Job = action.User, action.Why, action.Job
	return nil
}

func (b *book) actorOf(key string) string {
	if ref, ok := b.db.RefOf(key); ok {
		return admin.FormatRef(ref)
	}
	return key
}

// currentName returns a stored name of an actor with the present name of its kind. Other senders of
// durable messages keep their names.
func (b *book) currentName(name string) string {
	if !strings.Contains(name, "/") {
		return name
	}
	ref, err := troupe.ParseRef(name)
	if err != nil {
		return name
	}
	ref.Kind, _ = b.db.KindNames(ref.Kind)
	return admin.FormatRef(ref)
}

// parties returns the other actors that an entry names.
func (e *Entry) parties() (names []string) {
	if e.From != "" {
		names = append(names, e.From)
	}
	names = append(names, e.With...)
	for _, m := range e.Sent {
		names = append(names, m.To)
	}
	return names
}
