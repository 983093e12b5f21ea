// SPDX-License-Identifier: MIT

//go:build mpscmodel

package sched

import (
	"sync"
	"sync/atomic"

	"github.com/troupe-go/troupe/internal/tuning"
)

// Each operation of these types begins with a tuning.Point. So a change of the scheduler cannot omit or misplace one.

type atomicValue[T comparable] struct{ value atomic.Pointer[T] }

type (
	atomicBool           = atomicValue[bool]
	atomicInt64          = atomicValue[int64]
	atomicUint32         = atomicValue[uint32]
	atomicPointer[T any] = atomicValue[*T]
)

func valueAt[T any](p *T) (v T) {
	if p != nil {
		v = *p
	}
	return v
}

func (a *atomicValue[T]) Load() T {
	tuning.Point()
	return valueAt(a.value.Load())
}

func (a *atomicValue[T]) Store(v T) { a.Swap(v) }

func (a *atomicValue[T]) Swap(v T) T {
	tuning.Point()
	return valueAt(a.value.Swap(&v))
}

func (a *atomicValue[T]) CompareAndSwap(old, v T) bool {
	tuning.Point()
	for {
		p := a.value.Load()
		if valueAt(p) != old {
			return false
		}
		if a.value.CompareAndSwap(p, &v) {
			return true
		}
	}
}

// mutex lets virtual time pass while a goroutine waits for it.
type mutex struct {
	mu       sync.Mutex
	released sync.Cond
	isLocked bool
}

func (m *mutex) Lock() {
	tuning.Point()
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.released.L == nil {
		m.released.L = &m.mu
	}
	for m.isLocked {
		m.released.Wait()
	}
	m.isLocked = true
}

func (m *mutex) Unlock() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.isLocked = false
	m.released.Signal()
}
