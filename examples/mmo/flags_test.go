// SPDX-License-Identifier: MIT

package main

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// TestKillEveryNeedsThreeNodes: flags that would do nothing are refused.
func TestKillEveryNeedsThreeNodes(t *testing.T) {
	_, err := serverConfig(options{nodes: 3, db: "memory:", killEvery: time.Second})
	require.NoError(t, err)
	_, err = serverConfig(options{nodes: 2, db: "memory:", killEvery: time.Second})
	require.ErrorIs(t, err, errKillEvery)
	_, err = serverConfig(options{nodes: 3, node: 1, db: "postgres://localhost/game", killEvery: time.Second})
	require.ErrorIs(t, err, errKillEvery)
}
