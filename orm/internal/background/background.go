// SPDX-License-Identifier: MIT

// Package background lets a store start work that outlasts a call. The orm.DB that has made the call
// owns the goroutine, and logs its error.
package background

import "context"

// Runner runs work on a goroutine. The context of work ends when the DB is closed.
type Runner func(work func(context.Context) error)

type key struct{}

// With offers run to the store that receives the context.
func With(ctx context.Context, run Runner) context.Context { return context.WithValue(ctx, key{}, run) }

// Of returns the Runner of With, or nil.
func Of(ctx context.Context) Runner {
	run, _ := ctx.Value(key{}).(Runner)
	return run
}
