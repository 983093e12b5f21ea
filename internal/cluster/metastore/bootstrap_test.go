// SPDX-License-Identifier: MIT

package metastore

import (
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"
)

// TestSecondBootstrap: a node that finds a cluster does not begin another one, whoever
// of it answers.
func TestSecondBootstrap(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 3)
		c.ready()
		c.open(Config{ID: "w1", Seeds: []string{"n1", "n2", "n3"}})
		c.ready()
		c.open1("w1")
		alone := &Bootstrap{Cluster: testCluster, Servers: []Server{{"n4", "n4"}}}
		for _, seed := range []string{"n1", "n2", "n3", "w1"} {
			_, err := c.tryOpen(Config{ID: "n4", Voter: true, Bootstrap: alone, Seeds: []string{seed}})
			require.ErrorIs(t, err, ErrBootstrapped, "asked %s", seed)
		}
		c.stop(c.leader(""))
		for name := range c.nodes {
			_, err := c.tryOpen(Config{ID: "n4", Voter: true, Bootstrap: alone, Seeds: []string{name}})
			if name != "w1" { // which may name the leader that is gone
				require.ErrorIs(t, err, ErrBootstrapped, "asked %s during an election", name)
			} else if err == nil {
				c.stop("n4")
			}
		}
	})
}

// TestLateFirstVoter: one of the first voters may start when the others have long begun.
func TestLateFirstVoter(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := &cluster{t: t, net: newMemNet(), nodes: map[string]*Node{}}
		t.Cleanup(c.close)
		b := &Bootstrap{Cluster: testCluster, Servers: []Server{{"n1", "n1"}, {"n2", "n2"}, {"n3", "n3"}}}
		for _, name := range []string{"n1", "n2"} {
			c.open(Config{ID: name, Voter: true, Bootstrap: b})
		}
		c.ready()
		c.open1("n1")
		c.open(Config{ID: "n3", Voter: true, Bootstrap: b})
		c.ready()
		c.sameHash()
	})
}
