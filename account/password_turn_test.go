// SPDX-License-Identifier: MIT

package account

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/signup"
)

type yieldingTurn struct {
	signup.Turn
	yielded bool
}

func (y *yieldingTurn) Yield(_ context.Context, slowWork func()) {
	y.yielded = true
	slowWork()
	y.yielded = false
}

func TestHashLeavesItsPlaceInTheLoginQueue(t *testing.T) {
	h, turn, yielded := &hasher{slots: make(chan struct{}, 1)}, new(yieldingTurn), false
	require.NoError(t, h.run(withTurn(t.Context(), turn), func() { yielded = turn.yielded }))
	require.True(t, yielded)
}
