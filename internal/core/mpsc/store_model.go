// SPDX-License-Identifier: MIT

//go:build mpscmodel

package mpsc

import (
	"sync/atomic"

	"github.com/troupe-go/troupe/internal/tuning"
)

func storeRelease(addr *atomic.Uint32, val uint32)   { tuning.Point(); addr.Store(val) }
func storeRelease64(addr *atomic.Uint64, val uint64) { tuning.Point(); addr.Store(val) }
