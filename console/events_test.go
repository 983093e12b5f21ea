// SPDX-License-Identifier: MIT

package console_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/console"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/troupetest"
)

// eventsOn returns the events that all of the nodes show, oldest first.
func eventsOn(t *testing.T, c *troupetest.Cluster, nodes ...int) []console.Event {
	t.Helper()
	time.Sleep(15 * time.Second)
	events := asker{t, admin.Of(c.Node(nodes[0]))}.cluster().Events
	for _, i := range nodes[1:] {
		require.Equal(t, events, asker{t, admin.Of(c.Node(i))}.cluster().Events, "on %s", c.Name(i))
	}
	slices.Reverse(events)
	return events
}

// joinsAndCrashes writes a join as "+n1", and a crash as "-n1".
func joinsAndCrashes(events []console.Event) (steps []string) {
	for _, e := range events {
		if e.Joined {
			steps = append(steps, "+"+e.Node)
		}
		if e.Gone {
			steps = append(steps, "-"+e.Node)
		}
	}
	return steps
}

func TestEventsSurviveEachNode(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inClusterOn(t, true, func(t *testing.T, c *troupetest.Cluster, _ asker) {
		time.Sleep(time.Second)
		var want []string
		for i := range 3 { // no console is open meanwhile
			c.Crash(i)
			time.Sleep(time.Duration(i%2) * 15 * time.Second) // at once, it returns before its lease expires
			c.Restart(i)
			time.Sleep(15 * time.Second)
			want = append(want, "-"+c.Name(i), "+"+c.Name(i))
		}
		got := joinsAndCrashes(eventsOn(t, c, 2, 1, 0))
		require.ElementsMatch(t, []string{"+n0", "+n1", "+n2"}, got[:3])
		want = slices.Concat(got[:3], want)
		require.Equal(t, want, got)

		c.Stop(1)
		require.Equal(t, want, joinsAndCrashes(eventsOn(t, c, 0, 2)), "a shutdown is no crash")
		c.Restart(1)
		time.Sleep(15 * time.Second)
		c.Isolate(0)
		time.Sleep(20 * time.Second)
		c.Heal()
		got = joinsAndCrashes(eventsOn(t, c, 0, 1, 2))
		require.Equal(t, want, got[:len(want)])
		require.Regexp(t, `^\+n1( -n0 \+n0)+$`, strings.Join(got[len(want):], " "), "a node that returns can take more than one lease")
	})
}
