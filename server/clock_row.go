// SPDX-License-Identifier: MIT

package server

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/orm"
)

// clockReference is the stored form of the reference time.
type clockReference struct {
	Time time.Time `json:"time"`
	// Revision counts the calls of Clock.Set, which alone may move the stored time back.
	Revision int64 `json:"revision"`
}

// supersedes reports whether r has a newer revision than old, or is later by more than margin.
func (r clockReference) supersedes(old clockReference, margin time.Duration) bool {
	if r.Revision != old.Revision {
		return r.Revision > old.Revision
	}
	return r.Time.Sub(old.Time) > margin
}

// clockRow is the only row of the table troupe_clock. It has no owner: every node writes it, with
// the zero fence.
type clockRow struct {
	db    *orm.DB // nil without a database
	table orm.Table
}

const clockKey = "reference"

var errClockRace = errors.New("another node has stored the reference time meanwhile; try again")

// open creates the table, and reads the row.
func (c *clockRow) open(ctx context.Context) (clockReference, error) {
	c.table.Name = "troupe_clock"
	if err := private.Of(c.db).Store().Migrate(ctx, []*orm.Table{&c.table}); err != nil {
		return clockReference{}, fmt.Errorf("create %s: %w", c.table.Name, err)
	}
	return c.read(ctx)
}

// read returns the zero reference if there is no row, or if a restore has removed the table.
func (c *clockRow) read(ctx context.Context) (r clockReference, err error) {
	db := private.Of(c.db)
	rows, err := db.Store().Find(db.Reserve(ctx), &c.table, orm.Query{Limit: 1})
	if errors.Is(err, orm.ErrSchema) {
		return r, nil
	}
	if err == nil && len(rows) > 0 {
		err = json.Unmarshal(rows[0].Data, &r)
	}
	if err != nil {
		return clockReference{}, fmt.Errorf("read %s: %w", c.table.Name, err)
	}
	return r, nil
}

// write stores r, unless the row supersedes it.
func (c *clockRow) write(ctx context.Context, r clockReference) error {
	data, err := json.Marshal(r)
	if err != nil {
		return err
	}
	isNotNewer := func(data []byte) (bool, error) {
		var stored clockReference
		isReadable := json.Unmarshal(data, &stored) == nil
		return !isReadable || !stored.supersedes(r, 0), nil
	}
	db := private.Of(c.db)
	saved, err := db.SwapRow(db.Reserve(ctx), &c.table, private.UnownedRow{Key: clockKey, Data: data, MayReplace: isNotNewer})
	if err != nil {
		return fmt.Errorf("write %s: %w", c.table.Name, err)
	}
	if !saved {
		return errClockRace
	}
	return nil
}
