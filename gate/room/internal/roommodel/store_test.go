// SPDX-License-Identifier: MIT

package roommodel

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// A dbFault is how the database fails.
type dbFault int32

const (
	healthy      dbFault = iota
	refuses              // all requests fail at once
	hangs                // all requests wait for the end of the fault
	readOnly             // only writes fail
	losesReplies         // every second commit succeeds, but returns an error
	slow                 // a commit takes 300 ms
	dbFaults
)

func (f dbFault) String() string {
	return [...]string{"is healthy", "refuses requests", "hangs", "is read-only", "loses replies", "is slow"}[f]
}

var errDatabase = errors.New("connection reset by the database")

// A database keeps the rows of a store.
type database interface {
	orm.Store
	Late() orm.FenceLater
}

func inMemory(*testing.T) database { return ormtest.NewMemory() }

// store is a database with faults, which shows its commits to the observers.
type store struct {
	database
	observers []func(orm.Group)
	fault     atomic.Int32
	commits   atomic.Int64
	order     sync.Mutex // the observers see the commits in their order
	// newerStates makes the rows of cashStates look as if a newer build had written them.
	newerStates atomic.Bool
}

func (s *store) has(fault dbFault) bool { return dbFault(s.fault.Load()) == fault }

func (s *store) admit(ctx context.Context, writes bool) error {
	for s.has(hangs) && ctx.Err() == nil {
		time.Sleep(200 * time.Millisecond)
	}
	if s.has(refuses) || s.has(readOnly) && writes {
		return errDatabase
	}
	return ctx.Err()
}

func (s *store) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	if s.has(slow) {
		time.Sleep(300 * time.Millisecond)
	}
	err := s.admit(ctx, true)
	if err != nil {
		return nil, err
	}
	s.order.Lock()
	defer s.order.Unlock()
	outcomes, err := s.database.Save(ctx, groups)
	for i, outcome := range outcomes {
		if outcome == orm.Saved {
			for _, observe := range s.observers {
				observe(groups[i])
			}
		}
	}
	if s.has(losesReplies) && s.commits.Add(1)%2 == 0 {
		return nil, errDatabase
	}
	return outcomes, err
}

func (s *store) LoadFence(ctx context.Context, t *orm.Table, key string, first orm.Token) (orm.Row, error) {
	err := s.admit(ctx, true)
	if err != nil {
		return orm.Row{}, err
	}
	row, err := s.database.LoadFence(ctx, t, key, first)
	return s.asLoaded(t, row), err
}

func (s *store) asLoaded(t *orm.Table, row orm.Row) orm.Row {
	if t.Name == cashStates && row.Data != nil && s.newerStates.Load() {
		row.Schema++
	}
	return row
}

func (s *store) SwapToken(ctx context.Context, t *orm.Table, key string, was, next orm.Token) (orm.Token, error) {
	err := s.admit(ctx, true)
	if err != nil {
		return orm.Token{}, err
	}
	return s.database.SwapToken(ctx, t, key, was, next)
}

func (s *store) Find(ctx context.Context, t *orm.Table, q orm.Query) ([]orm.Row, error) {
	err := s.admit(ctx, false)
	if err != nil {
		return nil, err
	}
	return s.database.Find(ctx, t, q)
}

// lateStore writes the fences after the loads, as the SQL stores do.
type lateStore struct{ *store }

func (s lateStore) Capabilities() orm.Capabilities { return s.Late().Capabilities() }

func (s lateStore) Read(ctx context.Context, t *orm.Table, key string) (orm.Row, error) {
	err := s.admit(ctx, false)
	if err != nil {
		return orm.Row{}, err
	}
	row, err := s.Late().Read(ctx, t, key)
	return s.asLoaded(t, row), err
}

func (s lateStore) Install(ctx context.Context, fences []orm.Install) ([]orm.Outcome, error) {
	err := s.admit(ctx, true)
	if err != nil {
		return nil, err
	}
	return s.Late().Install(ctx, fences)
}
