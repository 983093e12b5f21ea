// SPDX-License-Identifier: MIT

package private

import (
	"context"

	"github.com/troupe-go/troupe"
)

type draftsKey struct{}

// AllowDrafts returns a context for orm.Open. The DB then logs stored values that a build leaves behind, instead of refusing the build.
func AllowDrafts(ctx context.Context) context.Context {
	return context.WithValue(ctx, draftsKey{}, true)
}

// AllowsDrafts reports whether ctx comes from AllowDrafts.
func AllowsDrafts(ctx context.Context) bool { return ctx.Value(draftsKey{}) != nil }

// SchemaCheck makes orm.Check compare a build with the database's schema record, as the start of a node does.
type SchemaCheck struct {
	Kinds []troupe.KindInfo
	// Losses is the result: each reason for which a node would not start, with its remedy.
	Losses []string
}

type schemaCheckKey struct{}

// WithSchemaCheck returns a context for orm.Check.
func WithSchemaCheck(ctx context.Context, check *SchemaCheck) context.Context {
	return context.WithValue(ctx, schemaCheckKey{}, check)
}

// SchemaCheckOf returns the value of WithSchemaCheck, or nil.
func SchemaCheckOf(ctx context.Context) *SchemaCheck {
	check, _ := ctx.Value(schemaCheckKey{}).(*SchemaCheck)
	return check
}
