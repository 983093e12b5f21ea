// SPDX-License-Identifier: MIT

package clustertest

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/troupetest"
)

// TestClusterWatch: a watcher hears of the end of an actor on another node, once
// and with its cause, and of nothing else.
func TestClusterWatch(t *testing.T) {
	kinds := func(int) []troupe.Kind {
		stop := troupe.Supervise(troupe.Supervision{Directive: troupe.Stop})
		return []troupe.Kind{
			troupe.Local[Dog]("dog", stop), troupe.Virtual[Dog]("wolf", troupe.PlaceBy(byID), stop),
			troupe.Singleton[Dog]("cerberus", troupe.Role("den")),
		}
	}
	roles := func(i int) []string {
		if i == 2 {
			return []string{"den"}
		}
		return nil
	}
	InCluster(t, troupetest.Config{Nodes: 4, Kinds: kinds, Roles: roles}, func(t *testing.T, c *troupetest.Cluster, _ *World) {
		var self *Dog
		watcher, err := troupe.Spawn(c.Node(0), "dog", func(d *Dog) { self = d })
		require.NoError(t, err)
		see := func(refs ...troupe.Ref) { require.NoError(t, c.Node(0).Call(bg, watcher, "See", nil, refs)) }
		spawn := func(i int) troupe.Ref {
			ref, err := troupe.Spawn[Dog](c.Node(i), "dog", nil)
			require.NoError(t, err)
			return ref
		}
		// heard returns what the watcher was told since the last time.
		heard := func(after time.Duration) []Termination {
			time.Sleep(after)
			told := make(chan []Termination, 1)
			require.NoError(t, self.Do(func(context.Context) { told <- self.Told; self.Told = nil }))
			return <-told
		}
		one := func(ref troupe.Ref, cause error, after time.Duration) {
			t.Helper()
			told := heard(after)
			require.Len(t, told, 1)
			require.Equal(t, ref, told[0].Ref)
			require.ErrorIs(t, told[0].Cause, cause)
		}

		fox, hound, pup, last := spawn(1), spawn(1), spawn(3), spawn(2)
		wolf, other := troupe.ID("wolf", 1), troupe.ID("wolf", 2)
		for _, ref := range []troupe.Ref{wolf, other} {
			require.NoError(t, c.Node(0).Call(bg, ref, "Bark", nil))
		}
		cerberus := troupe.ID("cerberus", 0)
		see(fox, fox, hound, pup, wolf, other, cerberus)
		require.Empty(t, heard(time.Second), "they all live")

		require.NoError(t, c.Node(2).Call(bg, fox, "Leave", nil))
		one(fox, nil, time.Second)
		require.ErrorIs(t, c.Node(2).Call(bg, hound, "Die", nil), troupe.ErrPanic)
		one(hound, troupe.ErrPanic, time.Second)
		require.NoError(t, c.Node(2).Call(bg, wolf, "Rest", nil))
		one(wolf, nil, time.Second)

		// One that is being made exists.
		for _, wolf := range []troupe.Ref{troupe.ID("wolf", 10), troupe.ID("wolf", 11), troupe.ID("wolf", 12)} {
			require.NoError(t, c.Node(0).Call(bg, watcher, "Call", nil, wolf))
			require.Empty(t, heard(time.Second))
			require.NoError(t, c.Node(2).Call(bg, wolf, "Rest", nil))
			one(wolf, nil, time.Second)
		}

		// Who does not exist has ended.
		see(fox)
		one(fox, troupe.ErrNoActor, 100*time.Millisecond)
		see(troupe.ID("wolf", 41))
		one(troupe.ID("wolf", 41), troupe.ErrNoActor, 100*time.Millisecond)
		see(troupe.ID("cerberus", 1))
		one(troupe.ID("cerberus", 1), troupe.ErrNoActor, 100*time.Millisecond)
		see(troupe.Ref{Kind: "dog", Node: "nowhere", ID: 1})
		one(troupe.Ref{Kind: "dog", Node: "nowhere", ID: 1}, troupe.ErrNoActor, 100*time.Millisecond)

		// V3: the watcher's node was cut off for longer than its lease.
		see(last)
		c.Isolate(0)
		time.Sleep(10 * time.Second)
		c.Heal()
		require.Empty(t, heard(10*time.Second))
		require.NoError(t, c.Node(2).Call(bg, last, "Leave", nil))
		one(last, nil, time.Second)

		// V1: the node of the watched actor dies.
		c.Crash(3)
		one(pup, troupe.ErrUnreachable, 10*time.Second)
	})
}

func TestWatchSurvivesBrokenLink(t *testing.T) {
	kinds := func(int) []troupe.Kind {
		stop := troupe.Supervise(troupe.Supervision{Directive: troupe.Stop})
		return []troupe.Kind{troupe.Local[Dog]("dog"), troupe.Virtual[Dog]("wolf", troupe.PlaceBy(troupe.PlaceLocal), stop)}
	}
	for _, script := range []string{
		"watch cut die wait heal",
		"watch cut die activate wait heal",
		"watch cut wait die activate wait heal",
		"cut watch wait heal silent die",
		"watch cut wait heal cut wait heal silent die",
		"watch cut die activate wait heal once watch cut wait heal silent die",
	} {
		t.Run(script, func(t *testing.T) {
			InCluster(t, troupetest.Config{Voters: 1, Kinds: kinds}, func(t *testing.T, c *troupetest.Cluster, _ *World) {
				var self *Dog
				watcher, err := troupe.Spawn(c.Node(1), "dog", func(d *Dog) { self = d })
				require.NoError(t, err)
				wolf := troupe.ID("wolf", 1)
				reports := func() []Termination {
					told := make(chan []Termination, 1)
					require.NoError(t, self.Do(func(context.Context) { told <- self.Told; self.Told = nil }))
					return <-told
				}
				steps := map[string]func(){
					"activate": func() { require.NoError(t, c.Node(2).Call(bg, wolf, "Bark", nil)) },
					"connect":  func() { require.NoError(t, c.Node(1).Call(bg, wolf, "Bark", nil)) },
					"watch":    func() { require.NoError(t, c.Node(1).Call(bg, watcher, "See", nil, []troupe.Ref{wolf})) },
					"die":      func() { require.ErrorIs(t, c.Node(2).Call(bg, wolf, "Die", nil), troupe.ErrPanic) },
					"cut":      func() { c.Network().CutBoth(c.Name(1), c.Name(2)) },
					"wait":     func() { time.Sleep(10 * time.Second) },
					"heal":     func() { c.Heal(); time.Sleep(10 * time.Second) },
					"silent":   func() { require.Empty(t, reports()) },
					"once": func() {
						told := reports()
						require.Len(t, told, 1)
						require.ErrorIs(t, told[0].Cause, troupe.ErrPanic)
					},
				}
				for step := range strings.FieldsSeq("activate connect " + script + " once") {
					steps[step]()
					time.Sleep(200 * time.Millisecond)
				}
			})
		})
	}
}
