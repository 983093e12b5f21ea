// SPDX-License-Identifier: MIT

package metastore

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// TestJoinGivenUp: a join whose node is gone ends, and makes nobody else a voter.
func TestJoinGivenUp(t *testing.T) {
	// join asks the leader for n4 and returns what came of it.
	join := func(t *testing.T, meanwhile func(c *cluster, lead *Node)) ([]Voter, error) {
		c := newCluster(t, 3)
		c.ready()
		lead := c.nodes[c.leader("")]
		done := make(chan error, 1)
		go func() { done <- lead.change(context.Background(), memberAdd, "n4", "n4") }()
		time.Sleep(time.Second)
		meanwhile(c, lead)
		var err error
		select {
		case err = <-done:
		case <-time.After(time.Minute):
			t.Error("it is still waited for")
		}
		return lead.Voters(), err
	}
	voting := func(list []Voter) (names []string) {
		for _, v := range list {
			if v.Voting {
				names = append(names, v.ID)
			}
		}
		return names
	}
	three := []string{"n1", "n2", "n3"}
	t.Run("another node answers there", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			list, err := join(t, func(c *cluster, _ *Node) { c.net.attach("n4", c.nodes["n2"]) })
			require.ErrorIs(t, err, ErrInDoubt)
			require.Equal(t, three, voting(list))
		})
	})
	t.Run("removed", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			list, err := join(t, func(_ *cluster, lead *Node) {
				require.NoError(t, lead.RemoveVoter(t.Context(), "n4"))
			})
			require.Error(t, err)
			require.Len(t, list, 3)
		})
	})
	t.Run("at another address", func(t *testing.T) {
		if raceEnabled {
			t.Skip("see raceEnabled")
		}
		synctest.Test(t, func(t *testing.T) {
			list, err := join(t, func(c *cluster, lead *Node) {
				n := c.open(Config{ID: "n4", Voter: true, Seeds: three})
				c.net.attach("moved", n)
				require.NoError(t, lead.confChange(lead.raft.AddNonvoter("n4", "moved", 0, time.Second)))
			})
			require.Error(t, err)
			require.Equal(t, "moved", list[3].Addr)
		})
	})
}
