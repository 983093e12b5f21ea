// SPDX-License-Identifier: MIT

package table

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/server"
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
	switch u, err := s.unusedBy(ctx, active); {
	case err != nil:
		s.node.Logger().Warn("table: failed to compare the built-in tables with the applied version", "set", s.name, "err", err)
	case u != nil:
		s.node.Logger().Warn("table: built-in tables of this build are not in use, an applied version takes precedence",
			"set", s.name, "version", active.id(), "tables", u.Tables, "remedy", s.applyBuiltIn())
	}
}

func (s *Set[T]) applyBuiltIn() string {
	if s.name != "tables" {
		return "troupe tables apply -built-in -name " + s.name
	}
	return "troupe tables apply -built-in"
}

// reportUnused gives the console a finding while the built-in tables are newer than the active
// version. A source of findings must not block, so a goroutine of the server asks for the baselines.
func (s *Set[T]) reportUnused(srv *server.Server) {
	type notice struct {
		active  *version[T]
		finding admin.Finding
	}
	var current atomic.Pointer[notice]
	srv.Admin().Report(func() []admin.Finding {
		if n := current.Load(); n != nil && n.active == s.versionFor(nil) {
			return []admin.Finding{n.finding}
		}
		return nil
	})
	srv.Go(func(ctx context.Context) error {
		const every = 5 * time.Second
		ticker := time.NewTicker(every)
		defer ticker.Stop()
		defer current.Store(nil)
		for {
			select {
			case <-ctx.Done():
				return nil
			case <-ticker.C:
			}
			active := s.versionFor(nil)
			if active == s.builtIn {
				current.Store(nil)
				continue
			}
			baselines, err := s.rollout.Baselines(ctx)
			switch {
			case err != nil: // the console has its own findings for the cluster and the database
			case slices.Contains(baselines, s.builtIn.id()):
				return nil
			case len(s.differing(active)) == 0:
				current.Store(nil)
			default:
				current.Store(&notice{active, s.finding(unused{s.differing(active), len(baselines) > 0})})
			}
		}
	})
}

func (s *Set[T]) finding(u unused) admin.Finding {
	tables, command := strings.Join(u.Tables, ", "), s.applyBuiltIn()
	f := admin.Finding{
		Rule: "tables", Weight: 40,
		What:   "The tables of this build are not in use",
		WhatZh: "当前程序内置的配置表未生效",
		Why:    fmt.Sprintf("An applied version takes precedence, and differs in %.300s. To use the built-in tables, review them on the Tables page, or run: %s", tables, command),
		WhyZh:  fmt.Sprintf("已应用的版本优先，以下表与之不同：%.300s。若要使用内置配置表，请在配置表页面查看并应用，或运行：%s", tables, command),
	}
	if !u.Certain {
		f.Weight = 10
	}
	return f
}
