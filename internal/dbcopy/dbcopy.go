// SPDX-License-Identifier: MIT

// Package dbcopy copies a stopped game from one store to another, for the command copy-database.
//
// It copies rows as they are stored, with their tokens and index values, and so needs no document type. The record of
// the owner (package identity) holds the state of the copy, and keeps servers from starting meanwhile:
//
//	step                        the source's record   the target's record
//	1. lock the source          Copy                  none
//	2. lock the target          Copy                  Copy, InTarget
//	3. copy, and compare
//	4. record the comparison    Copy, Verified        Copy, InTarget
//	5. release the target       Copy, Verified        the source's former owner
//
// A run can end after any request. The next run continues if both records have the same Copy.ID.
package dbcopy

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"

	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/orm"
)

// Job is one run of a copy.
type Job struct {
	Source, Target *Database
	// Progress is called after each page.
	Progress func(Progress)
	// Abandoned is called when this copy has ended an incomplete copy of the source to another target.
	Abandoned func(target string)
}

// Progress counts the rows of one table that a pass has handled.
type Progress struct {
	Table string
	Rows  int64
	// Comparing is false in the first pass, which copies. Done is set in the last report for a table.
	Comparing, Done bool
}

// Run copies the source, and returns its former owner. A refusal changes nothing.
func (j *Job) Run(ctx context.Context) (owner identity.Record, err error) {
	owner, err = j.attempt(ctx)
	if !errors.Is(err, errInUse) {
		return owner, err
	}
	// The last write of a killed run may have arrived after Open. The checks refuse any other writer.
	if err := errors.Join(j.Source.readRecord(ctx), j.Target.readRecord(ctx)); err != nil {
		return owner, err
	}
	return j.attempt(ctx)
}

func (j *Job) attempt(ctx context.Context) (owner identity.Record, err error) {
	tables, err := j.check(ctx)
	if err != nil {
		return owner, err
	}
	if !j.continues() {
		if err := j.lock(ctx); err != nil {
			return owner, err
		}
	}
	owner, err = j.complete(ctx, tables)
	if err != nil {
		return owner, fmt.Errorf("%w; the source stays locked: run the command again to continue, or run cancel-copy to keep the source", err)
	}
	return owner, nil
}

// continues reports whether an earlier run has locked both databases.
func (j *Job) continues() bool {
	source, target := j.Source.record.Copy, j.Target.record.Copy
	if source == nil || target == nil {
		return false
	}
	return source.ID == target.ID && !source.InTarget && target.InTarget
}

// check returns the tables of the source, or a refusal.
func (j *Job) check(ctx context.Context) ([]*orm.Table, error) {
	tables, err := j.Source.tables(ctx)
	if err != nil || j.continues() {
		return tables, err
	}
	if err := j.Source.CheckSource(ctx); err != nil {
		return nil, err
	}
	return tables, j.Target.checkUnused(ctx, tables)
}

// CheckSource refuses a database from which no new copy can begin. Run calls it too, but needs an open target.
func (d *Database) CheckSource(ctx context.Context) error {
	tables, err := d.tables(ctx)
	switch earlier := d.record.Copy; {
	case err != nil, d.isStopped:
		return err
	case len(tables) == 0:
		return fmt.Errorf("the source %s has no tables of a game; check the first argument", d.name)
	case earlier != nil && earlier.InTarget:
		return fmt.Errorf("the source %s: %w", d.name, earlier.Refusal())
	case earlier != nil && earlier.Verified:
		return fmt.Errorf("the game has already moved from %s to %s; start the server with that database, "+
			"or run cancel-copy on the source if the game has not been played there", d.name, earlier.Target)
	}
	err = d.checkStopped(ctx)
	d.isStopped = err == nil
	return err
}

// lock begins a copy. Its new ID ends any earlier copy of the source to another target.
func (j *Job) lock(ctx context.Context) error {
	// An unsuitable target, such as one without privileges, must not leave the source locked.
	if err := j.Target.replaceRecord(ctx, identity.Record{}); err != nil {
		return err
	}
	owner, err := j.Source.formerOwner()
	if err != nil {
		return err
	}
	state := identity.Copy{ID: rand.Text(), Source: j.Source.name, Target: j.Target.name}
	inTarget := state
	inTarget.InTarget = true
	state.Owner, err = identity.Encode(owner)
	if err != nil {
		return err
	}
	earlier := j.Source.record.Copy
	if err := j.Source.replaceRecord(ctx, state.Record()); err != nil {
		return err
	}
	if earlier != nil && earlier.Target != state.Target {
		j.Abandoned(earlier.Target)
	}
	return j.Target.replaceRecord(ctx, inTarget.Record())
}

// complete takes the steps that follow lock.
func (j *Job) complete(ctx context.Context, tables []*orm.Table) (owner identity.Record, err error) {
	if state := *j.Source.record.Copy; !state.Verified {
		if err := j.copyAndCompare(ctx, tables); err != nil {
			return owner, err
		}
		state.Verified = true
		if err := j.Source.replaceRecord(ctx, state.Record()); err != nil {
			return owner, err
		}
	}
	owner, err = j.Source.formerOwner()
	if err != nil {
		return owner, err
	}
	return owner, j.Target.replaceRecord(ctx, owner)
}

func (j *Job) copyAndCompare(ctx context.Context, tables []*orm.Table) error {
	if err := j.Target.store.Migrate(ctx, tables); err != nil {
		return fmt.Errorf("create the tables in %s: %w", j.Target.name, err)
	}
	for _, comparing := range []bool{false, true} {
		for _, t := range tables {
			p := pass{job: j, table: t, progress: Progress{Table: t.Name, Comparing: comparing}}
			if err := p.run(ctx); err != nil {
				return fmt.Errorf("table %s: %w", t.Name, err)
			}
		}
	}
	return nil
}

// Copy returns the state of the copy whose source is d.
func (d *Database) Copy() (identity.Copy, error) {
	state := d.record.Copy
	if state == nil || state.InTarget {
		return identity.Copy{}, fmt.Errorf("the database %s is not the source of a copy; check -db", d.name)
	}
	return *state, nil
}

// Unlock returns the source of a copy to its former owner. An incomplete target can then no longer be completed.
func (d *Database) Unlock(ctx context.Context) error {
	owner, err := d.formerOwner()
	if err != nil {
		return err
	}
	return d.replaceRecord(ctx, owner)
}
