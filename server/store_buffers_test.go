// SPDX-License-Identifier: MIT

package server

import (
	"math"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm"
)

func TestBuffersFitTheMemory(t *testing.T) {
	for _, c := range []struct {
		memory      int64
		given, want orm.Config
	}{
		{math.MaxInt64, orm.Config{}, orm.Config{}},
		{256 << 20, orm.Config{}, orm.Config{MaxPendingBytes: 8 << 20, MaxBatchBytes: 512 << 10}},
		{256 << 20, orm.Config{MaxPendingBytes: 1, MaxBatchBytes: 2}, orm.Config{MaxPendingBytes: 1, MaxBatchBytes: 2}},
	} {
		fitBuffers(&c.given, c.memory)
		require.Equal(t, c.want, c.given)
	}
}
