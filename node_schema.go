// SPDX-License-Identifier: MIT

// The refusal of a build that would serve zeros in place of stored values. See package internal/schema.

package troupe

import (
	"context"
	"slices"
	"time"

	"github.com/troupe-go/troupe/internal/identity"
)

// schemaChecker is also implemented by the identity.Database of an orm.DB.
type schemaChecker interface {
	// CheckSchema compares the build with the database's record, and does not change that. record adds the build to it.
	// timeout is how long it retries while the database fails.
	CheckSchema(ctx context.Context, kinds []KindInfo, timeout time.Duration) (record func(context.Context) error, err error)
}

// checkSchemas runs before the node takes a database from its predecessor, or joins a cluster. Call record when
// nothing else can refuse the node, and before it activates an actor.
func (n *Node) checkSchemas(ctx context.Context) (record func(context.Context) error, err error) {
	var checkers []schemaChecker
	for _, service := range *n.services.Load() {
		n.guard("a service that embeds a nil *orm.DB", func() {
			if checker, ok := identity.Of(service).(schemaChecker); ok && !slices.Contains(checkers, checker) {
				checkers = append(checkers, checker)
			}
		})
	}
	timeout := identity.RequestTimeout // as for the check of the database's owner
	if n.cluster != nil {
		timeout = n.cluster.cfg.StartTimeout
	}
	records := make([]func(context.Context) error, len(checkers))
	for i, checker := range checkers {
		records[i], err = checker.CheckSchema(ctx, n.Kinds(), timeout)
		if err != nil {
			return nil, err
		}
	}
	return func(ctx context.Context) error {
		for _, record := range records {
			if err := record(ctx); err != nil {
				return err
			}
		}
		return nil
	}, nil
}
