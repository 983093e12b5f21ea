// SPDX-License-Identifier: MIT

package troupe

import (
	"context"

	"github.com/troupe-go/troupe/internal/txn"
)

// ParseStep returns the step of a kind that has a name. The arguments are those of Node.Call.
//
// Deprecated: Use the generated Step method of the handler.
func (i Inspector) ParseStep(kind, method string, args ...any) Step {
	return visitService(i).ParseStep(kind, method, args...)
}

// DescribeStep checks a step of a virtual kind, and returns it without its actor.
//
// Deprecated: Use jobs.Try to check a step.
func (i Inspector) DescribeStep(s Step) (txn.Call, error) { return visitService(i).DescribeStep(s) }

// Visit runs a step on an actor and stores a job's receipt in the same commit.
//
// Deprecated: Use jobs.Start with jobs.Only.
func (i Inspector) Visit(ctx context.Context, ref Ref, v txn.Visit) (txn.Visited, error) {
	return visitService(i).Visit(ctx, ref, v)
}
