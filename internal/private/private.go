// SPDX-License-Identifier: MIT

// Package private has the methods that public types offer only to the other packages of troupe.
// Such a type embeds a Holder under an unexported alias, which adds no name to its API.
//
// The type parameters of an interface stand for the types of the package that implements it, which
// this package cannot import.
package private

import (
	"context"
	"net/http"
	"reflect"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/clustertime"
	"github.com/troupe-go/troupe/internal/journal"
	"github.com/troupe-go/troupe/internal/txn"
)

// Holder holds the private methods of the struct that embeds it.
type Holder[T any] struct{ methods T }

// Hold returns the Holder of methods.
func Hold[T any](methods T) Holder[T] { return Holder[T]{methods} }

func (h Holder[T]) held() T { return h.methods }

// Of returns the private methods of a value that embeds a Holder.
func Of[T any](owner interface{ held() T }) T { return owner.held() }

// OwnRollbacks is embedded by rooms. Their state is too large to compare after each command, and they have their own rules for panics.
type OwnRollbacks struct{}

func (OwnRollbacks) undoesItself() {}

// UndoesItself reports whether an actor embeds OwnRollbacks.
func UndoesItself(actor any) bool {
	_, ok := actor.(interface{ undoesItself() })
	return ok
}

// Desk belongs to an admin.Desk.
type Desk interface {
	// MountAPI is Mount for requests that no page belongs to, such as those of commands. It serves
	// api under "_" + name + "/", and Pages omits it.
	MountAPI(name string, api http.Handler)
}

// Gates is a service of a node that has joined the gateways of its cluster.
type Gates interface {
	// CloseInterrupted sends the Closed event of a player's interrupted session now, instead of when the
	// player has not returned. It waits for the player's actor.
	CloseInterrupted(ctx context.Context, player troupe.Ref)
}

// Set belongs to a rollout.Set.
type Set interface {
	// AddBaseline records that the applied versions take the built-in files with this rollout.ID into account.
	AddBaseline(ctx context.Context, id string) error
	// CheckNew sets a check that Apply runs before it stores files. Unlike Prepare, it never gets a stored version.
	// Call it before Node.Start.
	CheckNew(check func(files map[string][]byte) error)
}

// DB belongs to an orm.DB.
type DB[Store, Table, Row, Condition, FindOption any] interface {
	Store() Store
	// HasType reports whether a Go type is registered as a document.
	HasType(t reflect.Type) bool
	// Count is Store.Count. It lets the store prepare the table for faster counts.
	Count(ctx context.Context, table *Table, where []Condition) (int64, error)
	// Reserve returns a context for short periodic requests, which then use the connection of the node's heartbeats.
	// On an idle server, they would otherwise open a connection each time.
	Reserve(ctx context.Context) context.Context
	// SwapRow writes a row, and creates a missing table. It reports false if MayReplace has refused, or if
	// another writer has interfered. It limits its wait for a row lock as a transaction does.
	SwapRow(ctx context.Context, table *Table, next UnownedRow) (bool, error)
	// Insert stores the document that doc points to for an actor that has no row, without activating the
	// actor. It does nothing if the actor has a row, so the caller must read the result. The document gets
	// no history entry.
	Insert(ctx context.Context, ref troupe.Ref, doc any) error
	// Purges reports whether the DB has short-lived types, whose rows without a document are removed.
	Purges() bool
	// RunPurge removes these rows until ctx ends. It requires Purges. All nodes can run it.
	RunPurge(ctx context.Context, clock *clustertime.Clock)
	// SaveLater starts a save of an actor's changed documents, and adds rows to the same commit. It needs
	// a changed document, whose fence covers the rows. Call it on the actor's turn.
	// It blocks only while an earlier write is in flight.
	//
	// done is called once, on any goroutine, and must not block. After an error the activation writes
	// nothing more and ends, so that its documents are never saved without the rows.
	SaveLater(ctx context.Context, owner Owner, rows []RowWrite, done func(error))
	Journal() Journal[Table, Row]
	Selector() txn.Selector[troupe.KindInfo, FindOption]
}

// Owner is the part of orm.Owner that SaveLater needs.
type Owner interface {
	Ref() troupe.Ref
	Fenced()
}

// RowWrite inserts or removes a row that no actor loads.
type RowWrite struct {
	Key string
	// Doc points to a value of a registered document type. For a removal, it only selects the table.
	Doc    any
	Remove bool
}

// UnownedRow is the new content of a row that no actor owns.
type UnownedRow struct {
	Key   string
	Data  []byte
	Index []any
	// MayReplace is optional. It gets the stored data, which is nil for a new row.
	MayReplace func(stored []byte) (bool, error)
}

// Journal describes the stored history of a DB.
type Journal[Table, Row any] struct {
	// Types are the document types with fields that are tagged history. Links is nil if there are none.
	Types []JournalType[Table, Row]
	Links *Table
	// Key returns the document key of an actor, like orm.Doc.Load.
	Key func(troupe.Ref) (string, error)
}

// JournalType is a document type with history.
type JournalType[Table, Row any] struct {
	GoType             reflect.Type
	Version            int
	Documents, Records *Table
	// State decodes the marked fields of a document. They are zero if the row has no data.
	State func(Row) (journal.State, error)
	// Layout has the names of the fields.
	Layout journal.Layout
}
