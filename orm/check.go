// SPDX-License-Identifier: MIT

// Check reads all stored documents with the types of a new build.

package orm

import (
	"context"
	"errors"
	"fmt"

	"github.com/troupe-go/troupe/internal/undelivered"
)

// CheckReport is the result of Check for one document type.
type CheckReport struct {
	// Type is the name given to Document.
	Type string
	// NoTable is true if the database has no table for the type, as before the type's first deploy.
	NoTable bool
	// Documents is the number of documents read.
	Documents int64
	// Versions counts the documents by their stored version.
	Versions map[int]int64
	// Kinds counts the documents by the kind in their key, after Config.FormerKinds, for up to 30 kinds.
	Kinds map[string]int64
	// Problems is ordered by field. Beyond 1,000 fields, one entry counts the others.
	Problems []CheckProblem
}

// CheckProblem describes the documents of one type that have a problem in the same field.
type CheckProblem struct {
	// Field is a path of stored names, such as "Bag[].Count". It is empty for the whole document.
	Field string
	// Fails is true if the documents cannot be loaded, or not saved afterwards. Otherwise they load
	// without the field's exact value.
	Fails bool
	// Preserved is true if the build has no field for the value, and keeps the value in the document as an
	// unknown member. That is expected of an earlier release, before a rollback.
	Preserved bool
	// Cause is that of the first document.
	Cause     string
	Documents int64
	// Keys has the first three documents.
	Keys []string
}

// A page of Check has about checkPageBytes, within these numbers of rows.
const (
	checkPageBytes   = 2 << 20
	minCheckPageRows = 16
	maxCheckPageRows = 250
)

// Check decodes every stored document of cfg.Types as Doc.Load would, and reports those that would
// fail to load or would leave a value behind. Run it with a new build before its deploy. Package
// server offers it as the command check-documents; see docs/guides/data/check-documents.md.
//
// Check calls only store.Find, in short queries, so nodes may use the database meanwhile. Its memory
// does not grow with the number of documents. It calls progress, which may be nil, after each query.
// An error means that the check is incomplete. The caller still owns store.
func Check(ctx context.Context, store Store, cfg Config, progress func(typ string, documents int64)) ([]CheckReport, error) {
	cfg, err := cfg.withDefaults(store.Capabilities())
	if err != nil {
		return nil, err
	}
	db := newDB(store, cfg) // not opened: Open migrates the tables
	if _, err := db.addTypes(cfg.Types); err != nil {
		return nil, err
	}
	if err := db.checkSchema(ctx); err != nil {
		return nil, err
	}
	var reports []CheckReport
	for _, typ := range cfg.Types {
		report, err := checkType(ctx, db, typ, progress)
		if err != nil {
			return reports, fmt.Errorf("orm: check %s, after %d documents: %w", typ.name, report.Documents, err)
		}
		reports = append(reports, report)
	}
	return reports, nil
}

func checkType(ctx context.Context, db *DB, typ *Type, progress func(string, int64)) (CheckReport, error) {
	report := CheckReport{Type: typ.name, Versions: make(map[int]int64), Kinds: make(map[string]int64)}
	checker := newDocumentChecker(typ, db.cfg.MaxDocBytes)
	table := &Table{Name: typ.name} // without columns, because those of new indexes do not exist yet
	q := Query{Limit: minCheckPageRows}
	for {
		rows, err := db.store.Find(ctx, table, q)
		if errors.Is(err, ErrSchema) && q.After == nil {
			report.NoTable = true
			return report, nil
		}
		if err != nil {
			return report, err
		}
		size := 1
		for i := range rows {
			checker.check(&rows[i])
			report.count(db, &rows[i])
			countPending(ctx, db, typ, &rows[i])
			size += len(rows[i].Data)
		}
		if progress != nil {
			progress(typ.name, report.Documents)
		}
		if len(rows) < q.Limit {
			report.Problems = checker.problems()
			return report, nil
		}
		q.After = &Position{Key: rows[len(rows)-1].Key}
		q.Limit = min(max(checkPageBytes/(1+size/len(rows)), minCheckPageRows), maxCheckPageRows)
	}
}

func (r *CheckReport) count(db *DB, row *Row) {
	r.Documents++
	r.Versions[row.Schema]++
	if ref, ok := db.RefOf(row.Key); ok && (r.Kinds[ref.Kind] > 0 || len(r.Kinds) < maxKindsSeen) {
		r.Kinds[ref.Kind]++
	}
}

// countPending adds the Outbox of a document to the tally of the command check-documents.
func countPending(ctx context.Context, db *DB, typ *Type, row *Row) {
	tally := undelivered.From(ctx)
	if tally == nil || !typ.hasOutbox() {
		return
	}
	box, err := typ.outboxIn(row.Data)
	if err != nil || box == nil { // the documentChecker reports a document that does not decode
		return
	}
	tally.AddOutbox(row.Key, box.Out)
	if owner, ok := db.RefOf(row.Key); ok {
		tally.KeepQueued(owner, box.isNew)
	}
}
