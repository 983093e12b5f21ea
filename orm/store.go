// SPDX-License-Identifier: MIT

// The terms and invariants of persistence.
//
//   - The owner of a document is the activation that loaded it last.
//   - A fence is the generation and epoch of an activation. A Token is a fence plus a sequence
//     number. Every row stores a token.
//   - The shadow is the copy of a document that is used to detect changes.
//   - A group is the set of documents of one owner that are written together.
//
// Code and tests refer to these numbers.
//
//   - O1: A load installs the owner's fence in the row, either in the step that reads the row or in
//     a second step that succeeds only if the row is unchanged. The second step follows shortly, or
//     comes before the first write if no other owner can be writing. After that, no older owner can
//     write the row. Earlier writes are never overwritten unseen, because the owner writes nothing
//     until its fence is installed.
//   - O2: A write carries a token (generation, epoch, seq). It is applied only over a smaller token
//     of the same generation, epoch and load. The token of a row only increases. Every load opens a
//     range of seq that its process has never used for that row, so two loads under one fence never
//     share a token, even if a database crash has lost the first load.
//   - O3: A write whose outcome is unknown is sent again with the same token and the same bytes. A
//     row that already carries the token counts as saved.
//   - O4: A document is clean only if the store has confirmed exactly the state in memory.
//     Otherwise, including after an unknown outcome, it is dirty.
//   - O5: Each owner has at most one write in flight. Its documents are written in one atomic group.
//   - O6: A deleted document keeps its token, so a stale owner cannot restore it.
//   - O7: A value that cannot be stored unchanged is refused with the path of its field. It is
//     never altered silently. Stored members that the type has no field for are written back.
//   - O8: The exception to O2 and O6 is the purge of a ShortLived type. It removes a row that has had no
//     document and the same token for a day. No write and no deferred fence creates a row of such a type, and
//     a new row gets a fence and load number that the old row never had.
//   - O9: An owner that ends without any document removes its rows that have never held one, if they still
//     have its token. A load that may meet that removal writes its fence at once.

package orm

import (
	"context"
	"fmt"

	"github.com/troupe-go/troupe/orm/internal/shards"
)

// Store is a database that stores documents with fencing tokens. It is safe for concurrent use. DB
// calls it; applications do not. Every Store must pass the test suite in package ormtest.
// All features of troupe need only these methods, so a wrapper can embed the interface.
//
// A Store must distinguish permanent from transient errors:
//
//   - ErrRefused: the database has rejected this write, and will do so again until the write or the
//     database changes. Examples are a document above a size limit, an unsupported value, a
//     constraint, and a missing permission for the table.
//   - ErrSchema: a table or column is missing.
//   - ErrFenced: a newer owner has loaded the row.
//   - ErrLocked: another session has locked a row; see NoLockWait.
//   - Any other error means that the outcome is unknown: a broken connection, a timeout, a full
//     disk, a read-only server. DB repeats the call unchanged (O3).
//
// DB isolates the group that was refused and saves the other groups of the call. It also isolates
// groups that repeatedly fail with an error of the last kind, but that takes longer, and the other
// groups wait meanwhile. The case Refused of ormtest.Run tests writes that databases reject.
type Store interface {
	// Capabilities returns the properties and limits of the store. It does not block.
	Capabilities() Capabilities

	// Migrate creates missing tables, columns and indexes, and fills new columns with
	// Table.Extract. It never drops or rewrites anything. If an existing column has a different
	// kind, Migrate fails with Column.OtherKind. It fails with ErrRefused if a privilege is missing.
	// Several processes may call it concurrently.
	Migrate(ctx context.Context, tables []*Table) error

	// LoadFence installs the fence of first in the row and returns the row, in one atomic step
	// (O1). A missing row is created without data. The returned token is LoadToken of the row's
	// previous token and first. LoadFence fails with a FencedError if CanLoad does not allow the
	// load. The row has the Schema of its last write, also if that was a deletion, and 0 if it is new.
	//
	// A fence of generation 0 must be durable when LoadFence returns: on a standalone node only the
	// load number distinguishes owners, so a number must never be issued twice. A database crash
	// may lose a fence of a cluster, because its owner is then refused at its first save. A store
	// that does not sync such fences to disk must set Capabilities.VolatileLoads.
	LoadFence(ctx context.Context, table *Table, key string, first Token) (Row, error)

	// Save applies groups, each write subject to Token.CanWrite, and returns one outcome per group.
	// It applies a group completely or not at all. If it returns an error, the outcome of every group
	// is unknown. No two groups contain the same row.
	Save(ctx context.Context, groups []Group) ([]Outcome, error)

	// SwapToken sets the token of a row to next if the row carries was or next. It returns the
	// token that the row carries afterward, which is zero for a missing row. The swap is atomic with
	// respect to Save. If SwapToken returns next, the swap is as durable as a Save: no crash may
	// allow a write that the swap has excluded.
	//
	// An actor uses it to resolve a transaction whose outcome it has not learned
	// (docs/contributing/design/transactions.md).
	SwapToken(ctx context.Context, table *Table, key string, was, next Token) (Token, error)

	// Find returns the rows with data that match q, in q's order. Check calls it without Migrate,
	// for a Table that has only its Name.
	Find(ctx context.Context, table *Table, q Query) ([]Row, error)

	// Count returns the number of rows with data that match all conditions. It uses an index if
	// possible.
	Count(ctx context.Context, table *Table, where []Condition) (int64, error)

	// Tokens returns Key and Token of up to limit rows whose keys follow after, in the order of
	// their keys. It includes rows without data.
	Tokens(ctx context.Context, table *Table, after string, limit int) ([]Row, error)

	// ClearTokens sets the zero Token in the rows with keys from first to last whose generation is
	// not 0.
	ClearTokens(ctx context.Context, table *Table, first, last string) error

	// EmptyRows examines up to limit rows whose keys follow after, in the order of their keys. It returns
	// Key and Token of those without data. next is the last examined key, or "" if there were fewer than limit.
	EmptyRows(ctx context.Context, table *Table, after string, limit int) (empty []Row, next string, err error)

	// Purge removes each of the rows that still has its Token and no data (O8, O9). The check and the
	// removal of a row are atomic with respect to loads and saves.
	Purge(ctx context.Context, table *Table, rows []Row) error

	// ListTables returns the Name and Columns of all tables, ordered by name. It omits a column that
	// Migrate would have to fill. It works without Migrate.
	ListTables(ctx context.Context) ([]*Table, error)

	// ScanRows returns up to limit rows of a table, including those without data, in the order of their keys. It
	// begins behind after.Key, or at the first row if after is nil. It ends early with the row that brings the data to
	// MaxScanBytes. Each row has the form of the Insert that would create it. It works without Migrate.
	ScanRows(ctx context.Context, table *Table, after *Position, limit int) ([]Write, error)

	// Close releases the store. Calls in progress may fail.
	Close() error
}

// MaxScanBytes is the size of the data at which Store.ScanRows ends a page.
const MaxScanBytes = 2 << 20

// Capabilities describe a Store.
type Capabilities struct {
	// Writers is the useful number of concurrent Save calls. Zero means 1.
	Writers int
	// MaxBatchBytes limits the data of one Save call. Zero means no limit.
	MaxBatchBytes int
	// VolatileLoads is true if a database crash can lose the fence of a load; see Store.LoadFence.
	// The first group of an owner then writes all of its documents, so none is saved unless all of
	// their fences survived.
	VolatileLoads bool
	// InstallCreates is true if FenceLater.Install creates missing rows. On a standalone node, the load of
	// a new document is then only a read.
	InstallCreates bool
	// Exclusive is true if only one process can open the database at a time. Nodes then write no
	// heartbeats.
	Exclusive bool
	// Self is nil, or the FenceLater store itself, as a comparable value. A wrapper inherits a Self that differs
	// from it. Each load that finds no document then calls the wrapper's LoadFence, which may supply one.
	Self Store
	// Shards reports the failed shards of the MongoDB store. Other stores leave it nil.
	Shards shards.Failures
}

// Table describes where the documents of one type are kept.
type Table struct {
	// Name is unique among the tables of a store: lower-case letters, digits
	// and underscores, at most 40 bytes.
	Name string
	// Columns are the indexed fields, in a fixed order.
	Columns []Column
	// Extract returns the column values of a stored document, to fill a column that was added
	// later. If it returns no values and no error, the row keeps its values. An error means that
	// the document does not match the type: Migrate returns the error, and fills the column on its
	// next run.
	Extract func(schema int, data []byte) ([]any, error)
	// Refill makes Migrate fill the columns even if none is new.
	Refill bool
}

// Column is an indexed field of a document as a real column of its table.
type Column struct {
	// Name is "ix_" and the field's path in lower case.
	Name string
	// Path is the field's path in the document, for queries: "Stats.Level". It has the stored
	// names, so nodes from before and after a rename with was= both accept it.
	Path string
	// Kind is the type of its values.
	Kind ColumnKind
}

// ColumnKind is the type of a column's values.
type ColumnKind uint8

// The kinds of columns. A row without data is never found. A store should
// keep that row out of the index ranges that queries read, for example with NULL.
const (
	// ColumnInt holds an int64: integers, booleans (0, 1), durations
	// (nanoseconds) and times (microseconds since 1970 UTC).
	ColumnInt ColumnKind = iota + 1
	// ColumnFloat holds a float64 that is not NaN or infinite.
	ColumnFloat
	// ColumnText holds a string of at most MaxIndexTextBytes of valid UTF-8
	// without NUL, ordered by its bytes.
	ColumnText
)

// String returns "int", "float" or "text".
func (k ColumnKind) String() string {
	switch k {
	case ColumnInt:
		return "int"
	case ColumnFloat:
		return "float"
	case ColumnText:
		return "text"
	}
	return fmt.Sprintf("kind %d", uint8(k))
}

// OtherKind returns the error of Store.Migrate for an existing column of a different kind. table is
// the table's name in the database, and there is the kind that the column has in the database.
func (c Column) OtherKind(table string, there ColumnKind) error {
	return fmt.Errorf("%w: column %s.%s holds %s, but the field %s is %s now: give the field a new name, with an upgrade",
		ErrSchema, table, c.Name, there, c.Path, c.Kind)
}

// MaxKeyBytes bounds a row's key. Keys are valid UTF-8 without NUL.
const MaxKeyBytes = 255

// MaxIndexTextBytes bounds the value of an indexed string: the smallest index
// limit among the databases.
const MaxIndexTextBytes = 255

// Row is a stored document.
type Row struct {
	Key   string
	Token Token
	// Schema is the version of the type that wrote Data.
	Schema int
	// Data is nil when the document does not exist or was deleted. The caller
	// owns it.
	Data []byte
	// Order is the value of the column Query.OrderBy, as an int64, float64 or string. Find sets it
	// if the query has an order. The next page starts after this value.
	Order any
}

// Write is one conditional write.
type Write struct {
	Table *Table
	Key   string
	// Token is the token of the row after the write.
	Token Token
	// Schema, Data and Index replace the row's. A nil Data deletes the
	// document but keeps the row (O6); Index then holds zero values. Index has
	// one int64, float64 or string per column of Table. The store must not keep
	// or change Data or Index.
	Schema int
	Data   []byte
	Index  []any
	Mode   WriteMode
}

// WriteMode is the operation of a Write. Only an Update can be fenced. The other writes of a fenced
// group are not applied.
type WriteMode uint8

const (
	// Update replaces a row that has been loaded, subject to Token.CanWrite.
	Update WriteMode = iota
	// Insert creates a row, with or without data. It does nothing if the key exists, so it can be repeated (O3).
	Insert
	// Remove deletes a row that Insert has created, if it exists. It uses only Table and Key.
	Remove
)

// Group is a set of writes that belong together: those of one owner, or of one transaction. It
// names each row at most once.
type Group []Write

// Outcome is the result of saving a group.
type Outcome uint8

const (
	// Saved means that every write of the group is in the database, from this call or from an
	// earlier call with the same tokens (O3).
	Saved Outcome = iota + 1
	// Fenced means that a newer owner has loaded one of the rows. No write of the group is applied.
	Fenced
)

// Query selects rows of one table by its columns. Values are always bound
// parameters.
type Query struct {
	// Where are conditions that must all hold.
	Where []Condition
	// OrderBy is a column name; rows with equal values are ordered by key.
	// Empty orders by key.
	OrderBy string
	// Desc reverses the order, keys included.
	Desc bool
	// Limit bounds the rows returned. It is at least 1.
	Limit int
	// After resumes after a row, given by its key and, if OrderBy is set, its value in that column.
	// Nil starts at the beginning.
	After *Position
}

// Position is a place in the order of a query.
type Position struct {
	Value any
	Key   string
}

// Condition compares a column with a value of its kind.
type Condition struct {
	Column string
	Op     Op
	Value  any
}

// Op is a comparison.
type Op uint8

// The comparisons of a Condition.
const (
	Eq Op = iota + 1
	Ne
	Lt
	Le
	Gt
	Ge
)

// String returns the SQL operator.
func (o Op) String() string {
	switch o {
	case Eq:
		return "="
	case Ne:
		return "<>"
	case Lt:
		return "<"
	case Le:
		return "<="
	case Gt:
		return ">"
	case Ge:
		return ">="
	}
	return "?"
}

// Column returns the column of that name.
func (t *Table) Column(name string) (Column, int, bool) {
	for i, c := range t.Columns {
		if c.Name == name {
			return c, i, true
		}
	}
	return Column{}, 0, false
}

// ZeroIndex returns the zero value of every column, which is the Write.Index of a deletion.
func (t *Table) ZeroIndex() []any {
	values := make([]any, len(t.Columns))
	for i, c := range t.Columns {
		switch c.Kind {
		case ColumnFloat:
			values[i] = float64(0)
		case ColumnText:
			values[i] = ""
		default:
			values[i] = int64(0)
		}
	}
	return values
}
