// SPDX-License-Identifier: MIT

package metastore

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// TestStopIsNoRemoval: a voter that is closed just when it looks around does not take
// itself for removed.
func TestStopIsNoRemoval(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for range 100 {
			c := &cluster{t: t, net: newMemNet(), nodes: map[string]*Node{}}
			n := c.open(Config{
				ID: "n1", Voter: true, Bootstrap: &Bootstrap{Cluster: testCluster, Servers: []Server{{"n1", "n1"}}},
				OnFatal: func(err error) { t.Error(err) },
			})
			time.Sleep(20 * tickEvery) // the ticker fires at this very moment
			require.NoError(t, n.Close())
		}
	})
}
