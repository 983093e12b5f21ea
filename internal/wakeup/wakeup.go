// SPDX-License-Identifier: MIT

// Package wakeup tells package orm that the queue of durable messages, or a job, has caused an activation.
package wakeup

import "context"

type key struct{}

// Mark marks the context of an OnActivate that the queue has caused.
func Mark(ctx context.Context) context.Context { return context.WithValue(ctx, key{}, false) }

// MarkVisit marks the context of an OnActivate that a job has caused.
func MarkVisit(ctx context.Context) context.Context { return context.WithValue(ctx, key{}, true) }

// Marked reports whether ctx comes from Mark or MarkVisit and has not ended.
func Marked(ctx context.Context) bool { return ctx.Value(key{}) != nil && ctx.Err() == nil }

// Visit reports whether ctx comes from MarkVisit and has not ended.
func Visit(ctx context.Context) bool { return ctx.Value(key{}) == true && ctx.Err() == nil }
