// SPDX-License-Identifier: MIT

// Package audit keeps the audit log in the game's database, so that all nodes show the same entries.
// History stores only the ID of an action, and reads the operator, the reason and the job from here.
//
// The table has one row for each action. Its key is the action's ID in hexadecimal: 8 bytes of time and
// 8 random bytes. The ID of a job has the time 0, and Find omits it. Rows do not expire.
package audit

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/cause"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/orm"
)

// Entry is an action and its outcome; see admin.Entry.
type Entry struct {
	ID   string    `json:"id"`
	At   time.Time `json:"at,omitzero"`
	Node string    `json:"node,omitempty"`
	User string    `json:"user"`
	Do   string    `json:"do,omitempty"`
	// Actor is named as by admin.FormatRef.
	Actor  string `json:"actor,omitempty"`
	Method string `json:"method,omitempty"`
	Why    string `json:"why,omitempty"`
	Job    string `json:"job,omitempty"`
	// Done is false while the action runs, and if its node has crashed in that time.
	Done   bool `json:"done"`
	Failed bool `json:"failed,omitempty"`
	// Detail and Outcome can have personal data; see Redact. If Failed is set, Outcome is the error.
	Detail  string `json:"detail,omitempty"`
	Outcome string `json:"outcome,omitempty"`
}

// The columns have hashes, which fit into an index whatever the text is.
const (
	userColumn  = "ix_user"
	actorColumn = "ix_actor"
)

// table is never changed.
var table = &orm.Table{
	Name:    "troupe_audit",
	Columns: []orm.Column{{Name: userColumn, Path: "user", Kind: orm.ColumnText}, {Name: actorColumn, Path: "actor", Kind: orm.ColumnText}},
	Extract: func(int, []byte) ([]any, error) { return nil, nil },
}

func hash(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:12])
}

func hashUser(user string) string { return hash(strings.ToLower(user)) }

func createTable(ctx context.Context, db *orm.DB) error {
	if err := private.Of(db).Store().Migrate(ctx, []*orm.Table{table}); err != nil {
		return fmt.Errorf("create %s: %w", table.Name, err)
	}
	return nil
}

// save creates or replaces the row of an entry.
func save(ctx context.Context, db *orm.DB, e Entry) error {
	data, err := json.Marshal(e)
	if err != nil {
		return err
	}
	row := private.UnownedRow{Key: e.ID, Data: data, Index: []any{hashUser(e.User), hash(e.Actor)}}
	saved, err := private.Of(db).SwapRow(ctx, table, row)
	if err == nil && !saved {
		err = orm.ErrFenced
	}
	if err != nil {
		return fmt.Errorf("write %s: %w", table.Name, err)
	}
	return nil
}

// read returns the last entries whose IDs are less than before, in descending order. All conditions are Eq.
func read(ctx context.Context, db *orm.DB, where []orm.Condition, before string, limit int) ([]Entry, error) {
	store, q := private.Of(db).Store(), orm.Query{Where: where, Desc: true, After: &orm.Position{Key: before}, Limit: limit}
	if len(where) > 0 {
		// A range forces the column's index. With Eq, PostgreSQL may read the whole table for a rare operator.
		first := where[0]
		q.Where = append([]orm.Condition{{Column: first.Column, Op: orm.Ge, Value: first.Value}}, where[1:]...)
		q.OrderBy, q.After.Value = first.Column, first.Value
	}
	rows, err := store.Find(ctx, table, q)
	if errors.Is(err, orm.ErrSchema) { // some stores also report an existing table that this process has not opened
		if err := createTable(ctx, db); err != nil {
			return nil, err
		}
		rows, err = store.Find(ctx, table, q)
	}
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", table.Name, err)
	}
	entries := make([]Entry, len(rows))
	for i, row := range rows {
		if err := json.Unmarshal(row.Data, &entries[i]); err != nil {
			return nil, fmt.Errorf("damaged row %q in %s: %w", row.Key, table.Name, err)
		}
	}
	return entries, nil
}

// Get returns the entry of an action or a job. It is zero if the database has none.
func Get(ctx context.Context, db *orm.DB, id string) (Entry, error) {
	entries, err := read(ctx, db, nil, id+"0", 1)
	if len(entries) == 0 || entries[0].ID != id {
		return Entry{}, err
	}
	return entries[0], nil
}

// Query selects entries. Only Limit is required.
type Query struct {
	// User is compared without regard to case.
	User string
	// Actors selects the entries about any of them; see Names.
	Actors []string
	// Since is inclusive, and Until is exclusive.
	Since, Until time.Time
	// Before is the last ID of the previous page.
	Before string
	Limit  int
}

// Names returns the names that entries can have for an actor, whose kind may have been renamed.
// db may be nil.
func Names(db *orm.DB, ref troupe.Ref) []string {
	names := []string{admin.FormatRef(ref)}
	if db != nil {
		_, ref.Kind = db.KindNames(ref.Kind)
		names = append(names, admin.FormatRef(ref))
	}
	return slices.Compact(names)
}

// timeKey returns the beginning of the IDs of a time. It is greater than the IDs of jobs.
func timeKey(t time.Time) string { return fmt.Sprintf("%016x", max(1, t.UnixMicro())) }

// end returns a text that is greater than all selected IDs.
func (q *Query) end() string {
	end := "g"
	if !q.Until.IsZero() {
		end = timeKey(q.Until)
	}
	if q.Before != "" {
		end = min(end, q.Before)
	}
	return end
}

// Select returns the newest entries that match, each action once and with its outcome if that is known.
func (q *Query) Select(entries []Entry) []Entry {
	begin, end, user := timeKey(q.Since), q.end(), hashUser(q.User)
	byID := make(map[string]Entry)
	for _, e := range entries {
		matches := begin <= e.ID && e.ID < end && (q.User == "" || hashUser(e.User) == user) && (len(q.Actors) == 0 || slices.Contains(q.Actors, e.Actor))
		if matches && !byID[e.ID].Done {
			byID[e.ID] = e
		}
	}
	found := make([]Entry, 0, len(byID))
	for _, e := range byID {
		found = append(found, e)
	}
	slices.SortFunc(found, func(a, b Entry) int { return strings.Compare(b.ID, a.ID) })
	return found[:min(len(found), q.Limit)]
}

// Find returns the stored entries that match, the newest first.
func Find(ctx context.Context, db *orm.DB, q Query) ([]Entry, error) {
	var filters [][]orm.Condition
	for _, actor := range q.Actors {
		filters = append(filters, []orm.Condition{{Column: actorColumn, Op: orm.Eq, Value: hash(actor)}})
	}
	if len(filters) == 0 {
		filters = append(filters, nil)
	}
	var all []Entry
	for _, where := range filters {
		if q.User != "" {
			where = append(where, orm.Condition{Column: userColumn, Op: orm.Eq, Value: hashUser(q.User)})
		}
		entries, err := read(ctx, db, where, q.end(), q.Limit)
		if err != nil {
			return nil, err
		}
		all = append(all, entries...)
	}
	return q.Select(all), nil
}

// Redact removes the arguments, values and results from the stored entries about an actor.
func Redact(ctx context.Context, db *orm.DB, ref troupe.Ref) error {
	for q := (Query{Actors: Names(db, ref), Limit: 200}); ; {
		entries, err := Find(ctx, db, q)
		if err != nil || len(entries) == 0 {
			return err
		}
		for _, e := range entries {
			q.Before = e.ID
			if e.Detail == "" && e.Outcome == "" {
				continue
			}
			e.Detail, e.Outcome = "", ""
			if err := save(ctx, db, e); err != nil {
				return err
			}
		}
	}
}

func hasHistory(db *orm.DB) bool { return db != nil && private.Of(db).Journal().Links != nil }

// Job is a job, with the operator and the reason unless the game has started it.
type Job struct{ Name, User, Why string }

// Store prepares the lookup of the job, if db has history. It can be repeated.
func (j Job) Store(ctx context.Context, db *orm.DB) error {
	if !hasHistory(db) {
		return nil
	}
	id := j.id()
	e := Entry{ID: hex.EncodeToString(id[:]), Job: j.Name, User: clip(j.User), Why: clip(j.Why)}
	stored, err := Get(ctx, db, e.ID)
	if err != nil || stored.ID != "" {
		return err
	}
	return save(ctx, db, e)
}

// Context returns a context whose calls the history of db attributes to the job.
func (j Job) Context(ctx context.Context, db *orm.DB) context.Context {
	return attribute(ctx, db, j.id())
}

func (j Job) id() (id [16]byte) {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q %q %q", j.Name, j.User, j.Why))
	copy(id[8:], sum[:])
	return id
}

func attribute(ctx context.Context, db *orm.DB, id [16]byte) context.Context {
	if !hasHistory(db) {
		return ctx
	}
	return troupe.WithTrace(ctx, cause.TraceOfAction(id))
}

// maxText limits each text of an entry, in bytes.
const maxText = 1 << 10

// clip returns a text that every database can store.
func clip(text string) string {
	if len(text) > maxText {
		text = text[:maxText] + "…"
	}
	return strings.ReplaceAll(strings.ToValidUTF8(text, ""), "\x00", "\uFFFD")
}
