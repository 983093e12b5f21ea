// SPDX-License-Identifier: MIT

//go:build !race

// Raft v1.7.3 reads the address of a follower for its log without the lock under which it
// writes a new one, while it is connected; the race detector is right, and nothing else
// comes of it.

package metastore

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// TestAllVotersMove: nobody is where the log says, and one is where another was.
func TestAllVotersMove(t *testing.T) {
	for name, to := range map[string]map[string]string{
		"to new addresses":  {"n1": "a1", "n2": "a2", "n3": "a3"},
		"to each other's":   {"n1": "n2", "n2": "n3", "n3": "n1"},
		"two of them":       {"n1": "a1", "n2": "n1", "n3": "n3"},
		"one is left alone": {"n2": "n1"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c, come := movable(t, 0)
				for name := range addresses(c.nodes["n1"]) {
					c.stop(name)
				}
				var joined []chan error
				for name, addr := range to {
					joined = append(joined, come(name, addr))
				}
				if len(to) == 1 {
					require.Error(t, <-joined[0], "one of three is no majority, whatever it calls itself")
					require.False(t, c.nodes["n2"].Status().Leading)
					return
				}
				begun := time.Now()
				for _, j := range joined {
					require.NoError(t, <-j)
				}
				c.ready()
				t.Log("all are back after", time.Since(begun))
				require.Equal(t, to, addresses(c.nodes[c.leader("")]))
				c.open1("n1")
				c.sameHash()
			})
		})
	}
}

// TestAllVotersMoveWithDeadNameserver: the first of two nameservers is dead, so each search
// takes longer than a request may.
func TestAllVotersMoveWithDeadNameserver(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, come := movable(t, 5*time.Second)
		for name := range addresses(c.nodes["n1"]) {
			c.stop(name)
		}
		begun := time.Now()
		var joined []chan error
		for name, addr := range map[string]string{"n1": "a1", "n2": "a2", "n3": "a3"} {
			joined = append(joined, come(name, addr))
		}
		for _, j := range joined {
			require.NoError(t, <-j)
		}
		t.Log("all are back after", time.Since(begun))
	})
}
