// SPDX-License-Identifier: MIT

// Package storetest has a store in memory that counts as a database server, for tests.
package storetest

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// The errors of a Shared store with a fault.
var (
	ErrDown     = errors.New("connection refused")
	ErrReadOnly = errors.New("the database is read-only")
)

// Shared is one process's connection to a database. It is not Exclusive, so nodes keep their lease in it.
type Shared struct {
	*ormtest.Memory
	// Down makes all requests fail, and ReadOnly those that write.
	Down, ReadOnly atomic.Bool
	// MaxBytes, unless it is zero, makes a save of a larger document hang, as on a path that drops large packets.
	MaxBytes atomic.Int64
	// FailedLoadTime is how long LoadFence waits before it fails, in nanoseconds.
	FailedLoadTime atomic.Int64
	// Standby, unless it is nil, answers Find and Tokens in place of the database.
	Standby atomic.Pointer[ormtest.Memory]
}

// Capabilities implements orm.Store.
func (*Shared) Capabilities() orm.Capabilities { return orm.Capabilities{} }

// New returns a connection to a new database.
func New() *Shared { return &Shared{Memory: ormtest.NewMemory()} }

// Connect returns another connection to the same database, with its own faults.
func (s *Shared) Connect() *Shared { return &Shared{Memory: s.Memory} }

func (s *Shared) fault(writes bool) error {
	switch {
	case s.Down.Load():
		return ErrDown
	case writes && s.ReadOnly.Load():
		return ErrReadOnly
	}
	return nil
}

// LoadFence implements orm.Store.
func (s *Shared) LoadFence(ctx context.Context, t *orm.Table, key string, first orm.Token) (orm.Row, error) {
	if err := s.fault(true); err != nil {
		time.Sleep(time.Duration(s.FailedLoadTime.Load()))
		return orm.Row{}, err
	}
	return s.Memory.LoadFence(ctx, t, key, first)
}

// Save implements orm.Store.
func (s *Shared) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	if err := s.fault(true); err != nil {
		return nil, err
	}
	limit := s.MaxBytes.Load()
	tooLarge := func(w orm.Write) bool { return limit > 0 && int64(len(w.Data)) > limit }
	if slices.ContainsFunc(slices.Concat(groups...), tooLarge) {
		<-ctx.Done()
		return nil, ctx.Err()
	}
	return s.Memory.Save(ctx, groups)
}

// Find implements orm.Store.
func (s *Shared) Find(ctx context.Context, t *orm.Table, q orm.Query) ([]orm.Row, error) {
	if err := s.fault(false); err != nil {
		return nil, err
	}
	return cmp.Or(s.Standby.Load(), s.Memory).Find(ctx, t, q)
}

// Tokens implements orm.Store.
func (s *Shared) Tokens(ctx context.Context, t *orm.Table, after string, limit int) ([]orm.Row, error) {
	if err := s.fault(false); err != nil {
		return nil, err
	}
	return cmp.Or(s.Standby.Load(), s.Memory).Tokens(ctx, t, after, limit)
}
