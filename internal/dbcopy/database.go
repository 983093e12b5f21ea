// SPDX-License-Identifier: MIT

package dbcopy

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"

	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/orm"
)

// Database is the source or the target of a copy. One goroutine at a time may use it.
type Database struct {
	name  string
	store orm.Store
	db    *orm.DB // without types
	owner identity.Database
	// record is as last read or written.
	record identity.Record
	// isStopped spares a second CheckSource the wait for heartbeats. It holds until the record is read again.
	isStopped bool
}

// Open takes ownership of store, also if it fails. name is for messages, and must not have a password. Open changes nothing.
func Open(ctx context.Context, store orm.Store, name string) (*Database, error) {
	anyOwner := identity.WithPrecheck(ctx, func(identity.Database) error { return nil })
	db, err := orm.Open(anyOwner, store, orm.Config{Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		return nil, errors.Join(err, store.Close())
	}
	d := &Database{name: name, store: store, db: db, owner: identity.Of(db)}
	if err := d.readRecord(ctx); err != nil {
		return nil, errors.Join(err, d.Close(ctx))
	}
	return d, nil
}

func (d *Database) readRecord(ctx context.Context) (err error) {
	d.isStopped = false
	d.record, err = identity.Read(ctx, d.owner)
	return err
}

// Store returns the store, which d still owns.
func (d *Database) Store() orm.Store { return d.store }

// Name returns the name that Open has got.
func (d *Database) Name() string { return d.name }

// Close closes the store.
func (d *Database) Close(ctx context.Context) error { return d.db.Close(ctx) }

func (d *Database) tables(ctx context.Context) ([]*orm.Table, error) {
	tables, err := d.store.ListTables(ctx)
	if err != nil {
		return nil, fmt.Errorf("list the tables of %s: %w", d.name, err)
	}
	return tables, nil
}

var errInUse = errors.New("a server or another command is using the database")

// replaceRecord fails with errInUse if another process has written the record since it was read.
func (d *Database) replaceRecord(ctx context.Context, next identity.Record) error {
	swapped, err := d.owner.Swap(ctx, d.record, next)
	switch {
	case err != nil:
		return fmt.Errorf("write the owner of %s: %w", d.name, err)
	case !swapped:
		return fmt.Errorf("%w %s; stop it first", errInUse, d.name)
	}
	d.record = next
	return nil
}

// formerOwner returns the record that the database has without a copy.
func (d *Database) formerOwner() (owner identity.Record, err error) {
	switch state := d.record.Copy; {
	case state == nil:
		owner = d.record
	case len(state.Owner) > 0:
		err = identity.Decode(state.Owner, &owner)
	}
	return owner, err
}

// checkUnused refuses a target with rows. It also refuses a column that the source lacks, because a start would
// take that column as filled.
func (d *Database) checkUnused(ctx context.Context, inSource []*orm.Table) error {
	const remedy = "use a new database, or drop its tables"
	if state := d.record.Copy; state != nil && state.InTarget {
		return fmt.Errorf("the target %s has a part of another copy, from %s; %s", d.name, state.Source, remedy)
	}
	tables, err := d.tables(ctx)
	if err != nil {
		return err
	}
	hasOwner := !d.record.Identical(identity.Record{})
	for _, t := range tables {
		first, err := newCursor(d, t).peek(ctx)
		if err != nil {
			return err
		}
		if first != nil || hasOwner && t.Name == identity.Table {
			return fmt.Errorf("the target %s has been used: its table %s has rows; check the order of the arguments, and %s", d.name, t.Name, remedy)
		}
		if column := extraColumn(t, inSource); column != "" {
			return fmt.Errorf("the target %s has the column %s.%s, which the source lacks; %s", d.name, t.Name, column, remedy)
		}
	}
	return nil
}

// extraColumn returns a column of t that the table of the same name in others lacks, or "".
func extraColumn(t *orm.Table, others []*orm.Table) string {
	at := slices.IndexFunc(others, func(other *orm.Table) bool { return other.Name == t.Name })
	if at < 0 {
		return ""
	}
	for _, c := range t.Columns {
		if same, _, _ := others[at].Column(c.Name); same.Kind != c.Kind {
			return c.Name
		}
	}
	return ""
}

// checkStopped fails if a server writes to the database. The file of an exclusive store has a lock instead.
func (d *Database) checkStopped(ctx context.Context) error {
	if d.store.Capabilities().Exclusive || d.record.Copy != nil {
		return nil
	}
	return identity.CheckSilent(ctx, d.owner, d.record)
}

func (d *Database) scan(ctx context.Context, t *orm.Table, after *orm.Position, limit int) ([]orm.Write, error) {
	page, err := d.store.ScanRows(ctx, t, after, limit)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", d.name, err)
	}
	return page, nil
}
