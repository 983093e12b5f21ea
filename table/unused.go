// SPDX-License-Identifier: MIT

package table

import (
	"context"
	"fmt"
	"slices"
	"sync"
)

// An applied version takes precedence over the built-in tables, also after a deployment. Applying a
// complete version, or a change of the built-in tables, records those as a baseline. Built-in tables
// that are not a baseline came with a later build.

// unusedTables caches the result of Set.differing.
type unusedTables struct {
	once  sync.Once
	names []string
}

// unused describes built-in tables that are newer than the active version.
type unused struct {
	Tables []string `json:"tables"`
	// Certain is false if the version has no baseline, because a released version has applied it.
	Certain bool `json:"certain"`
}

// differing returns the tables whose rows differ from the built-in ones.
func (s *Set[T]) differing(v *version[T]) []string {
	v.unused.once.Do(func() {
		for _, t := range v.compare(s.builtIn, nil).Tables {
			if len(t.Changes) > 0 || t.Reordered {
				v.unused.names = append(v.unused.names, t.Name)
			}
		}
	})
	return v.unused.names
}

// unusedBy returns nil unless the built-in tables are newer than active.
func (s *Set[T]) unusedBy(ctx context.Context, active *version[T]) (*unused, error) {
	tables := s.differing(active)
	if len(tables) == 0 {
		return nil, nil
	}
	baselines, err := s.rollout.Baselines(ctx)
	if err != nil {
		return nil, fmt.Errorf("table: %w", err)
	}
	if slices.Contains(baselines, s.builtIn.id()) {
		return nil, nil
	}
	return &unused{tables, len(baselines) > 0}, nil
}

// warnUnused logs once that the built-in tables are newer than active.
func (s *Set[T]) warnUnused(ctx context.Context, active *version[T]) {
	if s.warned.Swap(true) {
		return
	}
	command := "troupe tables apply -built-in"
	if s.name != "tables" {
		command += " -name " + s.name
	}
	switch u, err := s.unusedBy(ctx, active); {
	case err != nil:
		s.node.Logger().Warn("table: failed to compare the built-in tables with the applied version", "set", s.name, "err", err)
	case u != nil:
		s.node.Logger().Warn("table: built-in tables of this build are not in use, an applied version takes precedence",
			"set", s.name, "version", active.id(), "tables", u.Tables, "remedy", command)
	}
}
