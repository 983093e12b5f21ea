// SPDX-License-Identifier: MIT

package clustertest

import (
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/troupetest"
)

func TestRestartsOfVotersLogNoWarning(t *testing.T) {
	rounds := 12
	if !testlevel.IsLong() {
		rounds = 1
	}
	synctest.Test(t, func(t *testing.T) {
		const voters, size = 3, 8
		c := troupetest.Start(t, troupetest.Config{Nodes: size, Disk: true})
		random := rand.New(rand.NewPCG(1, 1))
		for step := range rounds * voters {
			time.Sleep(time.Duration(random.Int64N(int64(time.Second))))
			since, stopped := time.Now(), c.Node(step%voters)
			c.Stop(step % voters)
			time.Sleep(3 * time.Second)
			c.Restart(step % voters)
			for i := range size + 1 {
				node := stopped
				if i < size {
					node = c.Node(i)
				}
				for _, f := range node.Inspect().Faults() {
					require.True(t, f.At.Before(since), "%s: %+v", node.Name(), f)
				}
			}
		}
	})
}
