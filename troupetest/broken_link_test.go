// SPDX-License-Identifier: MIT

package troupetest_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/troupetest"
)

// reachAll checks that every node reaches every actor.
func reachAll(t *testing.T, c *troupetest.Cluster, when string) {
	t.Helper()
	for from := range c.Size() {
		for id := range int64(30) {
			ctx, cancel := context.WithTimeout(bg, 200*time.Millisecond)
			err := c.Node(from).Call(ctx, troupe.ID("counter", id), "Where", nil)
			cancel()
			if err != nil {
				t.Errorf("%s: n%d does not reach actor %d: %v", when, from, id, err)
				break
			}
		}
		if !c.Node(from).Health().Ready {
			t.Errorf("%s: n%d is not ready", when, from)
		}
	}
}

// TestBrokenLink: while the way between two nodes is broken and both reach the third, every
// node reaches every actor, whichever of them leads the log.
func TestBrokenLink(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	synctest.Test(t, func(t *testing.T) {
		c := troupetest.Start(t, troupetest.Config{Kinds: kinds})
		for _, pair := range [][2]int{{0, 1}, {1, 2}, {0, 2}} {
			a, b := c.Name(pair[0]), c.Name(pair[1])
			reachAll(t, c, "before")
			c.Network().CutBoth(a, b)
			time.Sleep(12 * time.Second)
			reachAll(t, c, a+"-"+b+" broken for 12 s")
			time.Sleep(18 * time.Second)
			reachAll(t, c, a+"-"+b+" broken for 30 s")
			c.Heal()
			time.Sleep(10 * time.Second)
		}
		reachAll(t, c, "after")
	})
}

// TestBrokenDetour: when the way to the node in between breaks as well, another one is.
func TestBrokenDetour(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := troupetest.Start(t, troupetest.Config{Kinds: kinds, Nodes: 4})
		reachAll(t, c, "before")
		for _, only := range []int{3, 2, 1} {
			c.Heal()
			for i := 1; i < 4; i++ {
				if i != only {
					c.Network().CutBoth(c.Name(0), c.Name(i))
				}
			}
			time.Sleep(15 * time.Second)
			reachAll(t, c, "n0 reaches only "+c.Name(only))
		}
	})
}
