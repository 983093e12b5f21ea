// SPDX-License-Identifier: MIT

// Package readonly lets package server tell the part of a store that a database will only be read.
// A store in a file then neither creates nor changes that file.
package readonly

import "context"

type key struct{}

// With marks ctx as read-only.
func With(ctx context.Context) context.Context { return context.WithValue(ctx, key{}, true) }

// Is reports whether With has marked ctx.
func Is(ctx context.Context) bool { return ctx.Value(key{}) != nil }
