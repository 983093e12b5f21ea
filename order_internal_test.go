// SPDX-License-Identifier: MIT

package troupe

import (
	"math/rand/v2"
	"slices"
	"testing"
)

// waitingAt builds what came to a node from one sender: each message with the
// number of the sender's way and those of the nodes between.
func waitingAt(from int64, ways ...uint64) envelope {
	m := &meta{from: Ref{Kind: "desk", ID: from}, hops: uint64(len(ways)), way: ways[0]}
	for _, way := range ways[1:] {
		m.path = m.onWay(way)
	}
	return envelope{m: hearMethod, meta: m}
}

var hearMethod = (&Method[struct{}, struct{}]{MethodInfo: MethodInfo{Name: "Hear", Number: 1}}).untyped()

// TestSentBefore: which of two messages of a sender is the earlier one (D9).
func TestSentBefore(t *testing.T) {
	for name, ways := range map[string][2][]uint64{
		"straight, the next one round":         {{1}, {2, 9}},
		"round, the next one straight":         {{1, 9}, {2}},
		"was here and came back":               {{1, 9, 3}, {1}},
		"parted at another node":               {{1, 4}, {1, 5, 2}},
		"came back to another node first":      {{1, 4, 7}, {1, 4}},
		"the numbers of nodes are not related": {{1, 900}, {2, 3}},
		"more than a byte":                     {{1, 255}, {1, 256}},
	} {
		t.Run(name, func(t *testing.T) {
			early, late := waitingAt(1, ways[0]...).meta, waitingAt(1, ways[1]...).meta
			if !early.sentBefore(late) || late.sentBefore(early) || early.sentBefore(early) {
				t.Errorf("%v is not before %v", ways[0], ways[1])
			}
		})
	}
	here := &meta{from: Ref{Kind: "desk", ID: 1}}
	if round := waitingAt(1, 1, 9).meta; !round.sentBefore(here) || here.sentBefore(round) || here.sentBefore(here) {
		t.Error("what waits here was sent before what went round")
	}
	old, successor := &meta{fromEpoch: 5, way: 100}, &meta{fromEpoch: 7, way: 90}
	if !old.sentBefore(successor) || successor.sentBefore(old) {
		t.Error("an activation sent after its successor")
	}
}

// TestArrange: whatever order messages came in, those of each sender end in the
// order in which they were sent, and a flush has behind it nothing that it had
// before it.
func TestArrange(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for range 2000 {
		var all []envelope
		for sender := range int64(3) {
			for way := range uint64(5) {
				for range rng.IntN(3) {
					all = append(all, waitingAt(sender, way))
				}
			}
		}
		rng.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
		at := rng.IntN(len(all) + 1)
		before := slices.Clone(all[:at])
		all = slices.Insert(all, at, envelope{m: flushMethod, meta: &meta{hops: 1}})
		arrange(all)
		last := map[Ref]uint64{}
		flushed := false
		for _, e := range all {
			if e.m == flushMethod {
				flushed = true
				continue
			}
			if e.meta.way < last[e.meta.from] {
				t.Fatalf("%v: way %d behind way %d", e.meta.from, e.meta.way, last[e.meta.from])
			}
			last[e.meta.from] = e.meta.way
			if flushed && slices.ContainsFunc(before, func(b envelope) bool { return b.meta == e.meta }) {
				t.Fatal("a flush overtook a message")
			}
		}
	}
}
