// SPDX-License-Identifier: MIT

package orm

import (
	"context"

	"github.com/troupe-go/troupe/internal/identity"
)

// CopyStore is a Store whose rows can be read without their document types. The command copy-database needs it in the
// source and in the target. The target also needs Capabilities.Inserts, and must accept an Insert without data.
// Both methods work without Migrate.
type CopyStore interface {
	Store
	// ListTables returns the Name and Columns of all tables, ordered by name. It omits a column that Migrate would have to fill.
	ListTables(ctx context.Context) ([]*Table, error)
	// ScanRows returns up to limit rows of a table, including those without data, in the order of their keys. It
	// begins behind after.Key, or at the first row if after is nil. It ends early with the row that brings the data to
	// MaxScanBytes. Each row has the form of the Insert that would create it.
	ScanRows(ctx context.Context, table *Table, after *Position, limit int) ([]Write, error)
}

// MaxScanBytes is the size of the data at which CopyStore.ScanRows ends a page.
const MaxScanBytes = 2 << 20

// precheck runs before Open changes a table. A node checks the owner only of a shared store, so precheck refuses
// an exclusive store that is the source or the incomplete target of a copy.
func (s *identityStore) precheck(ctx context.Context) error {
	_, canBeCopied := s.db.store.(CopyStore)
	if identity.HasPrecheck(ctx) || !canBeCopied || s.Shared() {
		return identity.Precheck(ctx, s)
	}
	record, err := identity.Read(ctx, s)
	if err != nil {
		return err
	}
	return record.Copy.Refusal()
}
