// SPDX-License-Identifier: MIT

// Package bulk has the statements with which an SQL server handles many rows or tables in one round trip.
package bulk

import (
	"context"
	"database/sql"

	"github.com/troupe-go/troupe/orm"
)

// Statements is the part of a sqldoc.Dialect that only the library's stores set. Without a field, package
// sqldoc uses one statement for each row or table.
type Statements struct {
	// Digest is the expression for a hash of the column data, as text. Fill and MustSplit need it.
	Digest string
	// Fill returns the statement that sets the index columns of those rows whose Schema and Digest are
	// unchanged. It does not wait for a locked row. table is quoted.
	Fill func(table string, columns []orm.Column, rows []Row) (query string, args []any)
	// MustSplit reports whether Fill has failed for a reason that an ordinary UPDATE of one row avoids.
	MustSplit func(error) bool
	// Catalog reads the Catalog of tables, by their unquoted names.
	Catalog func(ctx context.Context, db *sql.DB, tables []string) (Catalog, error)
	// Probe runs the statements of a Save for conns.AsProbe, and changes nothing. prefix precedes the names of
	// the tables.
	Probe func(ctx context.Context, db *sql.DB, prefix string, groups []orm.Group) error
	// CheckEngine returns an orm.ErrConfig if the engine of tables cannot commit a group atomically. Catalog
	// must fail if that is possible. Refusal is conns.Engine.Refusal.
	CheckEngine func(ctx context.Context, conn *sql.Conn, tables []string) error
	Refusal     func() error
}

// Row has the index values of a row.
type Row struct {
	Key    string
	Schema int
	// Digest is empty for a row without a document.
	Digest string
	Index  []any
}

// Holder is embedded under an unexported alias. Unlike a private.Holder, other packages can set its content.
type Holder struct{ statements Statements }

func (h *Holder) held() *Statements { return &h.statements }

// Of returns the Statements of a value that embeds a Holder.
func Of(owner interface{ held() *Statements }) *Statements { return owner.held() }
