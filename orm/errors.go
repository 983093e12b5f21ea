// SPDX-License-Identifier: MIT

package orm

import (
	"errors"
	"fmt"

	"github.com/troupe-go/troupe"
)

// Errors that callers can test for with errors.Is.
var (
	// ErrFenced means that a newer owner has loaded the document. This activation ends, and none of
	// its further changes reach the database.
	ErrFenced = troupe.ErrFenced
	// ErrTooLarge means that the encoded document exceeds Config.MaxDocBytes. The turn that has made it
	// so large is undone.
	ErrTooLarge = troupe.ErrTooLarge
	// ErrAlmostTooLarge means that the encoded document exceeds 3/4 of Config.MaxDocBytes. The
	// document is still saved. Only Config.OnTrouble receives this error.
	ErrAlmostTooLarge = errors.New("orm: document is close to its limit")
	// ErrValue means that a field contains a pointer cycle; see FieldError. The turn that has made the
	// cycle is undone.
	ErrValue = errors.New("orm: value cannot be stored")
	// ErrType means that a document type has an unsupported field; see FieldError.
	ErrType = errors.New("orm: unsupported field type")
	// ErrData means that a stored document cannot be decoded into its type.
	ErrData = errors.New("orm: stored document does not fit its type (if that has changed, raise its Version and add an upgrade)")
	// ErrNewer means that the stored document was written by a newer version of its type.
	ErrNewer = errors.New("orm: document was written by a newer version")
	// ErrUpgrade means that an upgrade function is missing or has failed.
	ErrUpgrade = errors.New("orm: document upgrade failed")
	// ErrSchema means that a table or column is missing, or that the kind of a column does not
	// match its field. Node.Start returns it for a build that would serve zeros in place of
	// stored values. The error text includes the remedy.
	ErrSchema = errors.New("orm: database schema does not fit")
	// ErrRefused means that the database has permanently rejected this write; see Store. Other
	// writes are not affected.
	ErrRefused = errors.New("orm: write refused by the database")
	// ErrUnknownType means that the document's type was not passed to Open.
	ErrUnknownType = errors.New("orm: document type is not registered")
	// ErrNotLoaded means that the document is not loaded, or that its owner has ended.
	ErrNotLoaded = errors.New("orm: document is not loaded: call Load first, in OnActivate")
	// ErrLoaded means that the Doc already holds a document, or that another Doc of the same actor
	// holds this document.
	ErrLoaded = errors.New("orm: document is already loaded: use the Doc that holds it, or Release that first")
	// ErrBacklog means that unsaved changes are older than Config.MaxUnsavedAge. Loads fail until
	// the database has caught up.
	ErrBacklog = errors.New("orm: database is behind, not loading more documents")
	// ErrUnsaved means that the context of Save ended before the database confirmed the write. The
	// change stays dirty and the write continues, so the change may or may not survive a crash.
	ErrUnsaved = errors.New("orm: not confirmed by the database yet")
	// ErrClosed means that the DB is closed.
	ErrClosed = errors.New("orm: closed")
	// ErrQuery means that a query names an unknown column or has a value of the wrong type.
	ErrQuery = errors.New("orm: bad query")
	// ErrConfig means that a Config field or an option is invalid. The error text names it.
	ErrConfig = errors.New("orm: bad configuration")
	// ErrKey means that a key is too long, is not valid UTF-8, or contains NUL.
	ErrKey = errors.New("orm: bad key")
)

// FencedError reports a load that was refused because the row has a newer token than the loading
// owner. It wraps ErrFenced.
type FencedError struct {
	// Key identifies the row.
	Key string
	// Row is the token stored in the row.
	Row Token
	// Owner is the fence of the refused load.
	Owner Fence
}

// Error returns both fences, the likely cause and a reference to the manual.
func (e *FencedError) Error() string {
	story := "a newer activation has loaded it; if no load succeeds, this cluster is younger than the database, " +
		"or the database is another cluster's"
	switch {
	case e.Owner.Generation == 0:
		story = "this is a standalone node, but the database was written by a cluster"
	case e.Row.Generation > e.Owner.Generation:
		story = "the database was written by another cluster, or by this one after a recovery that this node does not know of"
	}
	return fmt.Sprintf("%v: %s was last loaded by generation %d, epoch %d; this owner has generation %d, epoch %d: %s "+
		"(see \"A database belongs to one cluster\" in docs/incidents/recovery.md)",
		ErrFenced, e.Key, e.Row.Generation, e.Row.Epoch, e.Owner.Generation, e.Owner.Epoch, story)
}

// Unwrap returns ErrFenced.
func (e *FencedError) Unwrap() error { return ErrFenced }

// FieldError identifies the field of a document that caused an error. It wraps ErrType, ErrValue or
// ErrData.
type FieldError struct {
	// Type is the document type's name.
	Type string
	// Path is the path of the field: "Bag[3].Name", "Attrs[hp]".
	Path string
	// Problem describes what is wrong with the field.
	Problem string
	Err     error
}

// Error returns "sentinel: Type.Path: problem".
func (e *FieldError) Error() string {
	where := e.Type
	if e.Path != "" {
		where += "." + e.Path
	}
	return fmt.Sprintf("%v: %s: %s", e.Err, where, e.Problem)
}

// Unwrap returns the sentinel.
func (e *FieldError) Unwrap() error { return e.Err }
