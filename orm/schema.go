// SPDX-License-Identifier: MIT

// The database's record of kinds, document types, fields and shard counts. A node compares its build with the record
// before it starts, and adds the build before it activates an actor. Package internal/schema has the rules.

package orm

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/backoff"
	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/internal/schema"
	"github.com/troupe-go/troupe/internal/sleep"
)

var errWouldServeZeros = fmt.Errorf("%w: this build would serve zeros in place of stored values", ErrSchema)

// maxSchemaWrites limits the attempts of one start to write the record.
const maxSchemaWrites = 12

// A schemaCheck compares one build with a database. One goroutine at a time may use it.
type schemaCheck struct {
	db    *DB
	build schema.Build
	// virtual has the stored names of the virtual kinds.
	virtual map[string]bool
}

// A schemaReview is the result of one comparison.
type schemaReview struct {
	// stored is the record that was read, and next replaces it. next is nil if the record needs no change.
	stored, next []byte
	losses       []string
	// mayExpire is true if the build is accepted only because a lost name has no values yet.
	mayExpire bool
}

// CheckSchema is called by Node.Start; see troupe.schemaChecker.
func (s *identityStore) CheckSchema(ctx context.Context, kinds []troupe.KindInfo, timeout time.Duration) (record func(context.Context) error, err error) {
	c := newSchemaCheck(s.db, kinds)
	pauses := backoff.Backoff{Min: 20 * time.Millisecond, Max: time.Second}
	for deadline := time.Now().Add(timeout); ; {
		review, err := c.begin(ctx)
		isPermanent := errors.Is(err, errWouldServeZeros) || errors.Is(err, ErrData) || s.db.isClosed()
		switch {
		case err == nil:
			return func(ctx context.Context) error { return c.record(ctx, review) }, nil
		case errors.Is(err, ErrRefused):
			return nil, fmt.Errorf("%w; %w", err, identity.ErrForbidden)
		case isPermanent, time.Now().After(deadline):
			return nil, err
		}
		if !sleep.For(ctx, backoff.Jitter(pauses.Next())) {
			return nil, fmt.Errorf("%w: %w", ctx.Err(), err)
		}
	}
}

// begin makes one attempt to compare the build with the database.
func (c *schemaCheck) begin(ctx context.Context) (schemaReview, error) {
	if len(c.build.Types) == 0 {
		return schemaReview{}, nil
	}
	stored, err := c.read(ctx)
	if errors.Is(err, ErrSchema) {
		if c.db.owner.Create(ctx) != nil { // the check of the owner, or else record, reports that
			return c.accept(ctx, nil)
		}
		stored, err = c.read(ctx)
	}
	if errors.Is(err, ErrSchema) { // a custom store with a fixed set of tables
		c.db.log.Warn("orm: cannot check for renamed fields and kinds", "err", identity.ErrNoTable)
		return schemaReview{}, nil
	}
	if err != nil {
		return schemaReview{}, err
	}
	return c.accept(ctx, stored)
}

// read returns nil if the database has no record. It fails with ErrSchema if the table is missing.
func (c *schemaCheck) read(ctx context.Context) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, identity.RequestTimeout)
	defer cancel()
	row, err := c.db.readRow(ctx, &Table{Name: identity.Table}, identity.SchemaKey)
	if err != nil {
		return nil, fmt.Errorf("orm: read %s in %s: %w", identity.SchemaKey, identity.Table, err)
	}
	return row.Data, nil
}

// accept returns the review of a build that may start, or its refusal.
func (c *schemaCheck) accept(ctx context.Context, stored []byte) (schemaReview, error) {
	for {
		review, err := c.review(ctx, stored)
		if err != nil || len(review.losses) == 0 || c.db.allowsDrafts {
			return review, err
		}
		// Another node of this build may have started since the read, and stored the documents that the review has found.
		stored, err = c.read(ctx)
		if err != nil && !errors.Is(err, ErrSchema) {
			return review, err
		}
		if bytes.Equal(stored, review.stored) {
			return review, fmt.Errorf("%w:\n  - %s\nsee docs/reference/migration.md#the-schema-record", errWouldServeZeros, strings.Join(review.losses, "\n  - "))
		}
	}
}

// review makes no request if the record has all names of the build.
func (c *schemaCheck) review(ctx context.Context, stored []byte) (schemaReview, error) {
	review := schemaReview{stored: stored}
	record, err := schema.Decode(stored)
	if err != nil {
		return review, fmt.Errorf("%w: the row %s in %s: %w; restore or delete it", ErrData, identity.SchemaKey, identity.Table, err)
	}
	before := record.Encode()
	known, err := c.infer(ctx, record)
	if err != nil {
		return review, fmt.Errorf("orm: read the names in stored documents: %w", err)
	}
	evidence := newEvidence(c.db, c.build)
	suspected := schema.Compare(known, c.build)
	for _, loss := range suspected {
		hasValues, err := evidence.hasValues(ctx, loss)
		if err != nil {
			return review, fmt.Errorf("orm: search for the values of a missing name: %w", err)
		}
		if hasValues {
			review.losses = append(review.losses, loss.String())
		}
		review.mayExpire = review.mayExpire || !hasValues
	}
	record.Add(c.build, suspected...) // a refused build writes no record
	if next := record.Encode(); !bytes.Equal(next, before) {
		review.next = next
	}
	return review, nil
}

// record adds the build to the record. A failed write does not end the start, because the predecessor of a standalone
// node has stopped by now, and because the next start of any node repeats the write.
func (c *schemaCheck) record(ctx context.Context, review schemaReview) error {
	if review.next == nil {
		return nil
	}
	for _, loss := range review.losses {
		c.db.log.Info("orm: stored values are left behind; a deploy to a database with such values would be refused", "cause", loss)
	}
	pauses := backoff.Backoff{Min: 20 * time.Millisecond, Max: time.Second}
	for attempt := 1; ; attempt++ {
		err := c.write(ctx, review)
		switch {
		case err == nil, errors.Is(err, errWouldServeZeros):
			return err
		case !errors.Is(err, identity.ErrInterfered), attempt == maxSchemaWrites:
			c.db.log.Warn("orm: failed to record the fields and kinds of this build; the next start tries again", "err", err)
			return ctx.Err()
		}
		if !sleep.For(ctx, backoff.Jitter(pauses.Next())) {
			return ctx.Err()
		}
	}
}

// write repeats a review that may be outdated, and stores its result. It fails with identity.ErrInterfered if another node writes at the same time.
func (c *schemaCheck) write(ctx context.Context, review schemaReview) error {
	stored, err := c.read(ctx)
	isOutdated := review.mayExpire || !bytes.Equal(stored, review.stored)
	if err == nil && isOutdated {
		review, err = c.accept(ctx, stored)
	}
	if err != nil || review.next == nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, identity.RequestTimeout)
	defer cancel()
	isUnchanged := func(stored []byte) (bool, error) { return bytes.Equal(stored, review.stored), nil }
	_, saved, err := c.db.swapRow(ctx, c.db.owner.table, private.UnownedRow{Key: identity.SchemaKey, Data: review.next, MayReplace: isUnchanged})
	if err == nil && !saved {
		return identity.ErrInterfered
	}
	return err
}

// checkSchema is the part of Check that package server asks for. It writes nothing.
func (db *DB) checkSchema(ctx context.Context) error {
	request := private.SchemaCheckOf(ctx)
	if request == nil {
		return nil
	}
	c := newSchemaCheck(db, request.Kinds)
	stored, err := c.read(ctx)
	if err != nil && !errors.Is(err, ErrSchema) {
		return err
	}
	review, err := c.review(ctx, stored)
	request.Losses = review.losses
	return err
}
