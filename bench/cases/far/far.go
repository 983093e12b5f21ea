// SPDX-License-Identifier: MIT

// Package far is the actor of the cases cluster/*.
package far

import (
	"context"

	"github.com/troupe-go/troupe"
)

//go:generate go tool troupe gen

// Counter answers calls.
type Counter struct{ troupe.Actor }

// Next is the handler of calls.
func (*Counter) Next(_ context.Context, value int64) (int64, error) { return value + 1, nil }

// Home returns the name of the node that the actor lives on.
func (c *Counter) Home(context.Context) (string, error) { return c.Node().Name(), nil }
