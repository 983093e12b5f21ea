// SPDX-License-Identifier: MIT

//go:build !mpscmodel

package sched

import (
	"sync"
	"sync/atomic"
)

// The model test replaces these types; see sync_model.go.
type (
	atomicBool           = atomic.Bool
	atomicInt64          = atomic.Int64
	atomicUint32         = atomic.Uint32
	atomicPointer[T any] = atomic.Pointer[T]
	mutex                = sync.Mutex
)
