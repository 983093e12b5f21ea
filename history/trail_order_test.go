// SPDX-License-Identifier: MIT

package history

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// randomTrail returns the steps of an item in commit order. The clocks of its owners differ by up to skew.
func randomTrail(r *rand.Rand, skew time.Duration) (steps []Step) {
	const actors = 4
	var clocks [actors]time.Duration
	for i := range clocks {
		clocks[i] = time.Duration(r.Int64N(int64(skew) + 1))
	}
	now, holder := time.Unix(1e9, 0), 0
	name := func(actor int) string { return fmt.Sprint("player/", actor) }
	add := func(actor int, move string, after time.Duration, rec Record) {
		rec.Time = now.Add(clocks[actor] + after)
		steps = append(steps, Step{Move: move, Actor: name(actor), Key: name(actor), ID: fmt.Sprintf("%04d", len(steps)), Record: rec})
	}
	add(holder, "in", 0, Record{Cause: "handler"})
	for range 20 {
		now = now.Add(time.Second)
		next := (holder + 1 + r.IntN(actors-1)) % actors
		for i := range r.IntN(3) {
			add(holder, "changed", time.Duration(1+i)*time.Millisecond, Record{Cause: "handler"})
		}
		if r.IntN(3) == 0 {
			add(holder, "out", 5*time.Millisecond, Record{Cause: "handler", Sent: []Message{{To: name(next)}}})
			add(next, "in", 9*time.Millisecond, Record{Cause: "durable", From: name(holder)})
		} else { // the receiver runs two steps first
			add(holder, "out", 5*time.Millisecond, Record{Cause: "step", With: []string{name(next)}})
			add(next, "in", 0, Record{Cause: "step", With: []string{name(holder)}})
			add(next, "changed", 0, Record{Cause: "step", With: []string{name(holder)}})
		}
		holder = next
	}
	return steps
}

func TestCommitOrderAgainstModel(t *testing.T) {
	for seed := range uint64(200) {
		r := rand.New(rand.NewPCG(seed, 1))
		cut := randomTrail(r, 0)
		for name, want := range map[string][]Step{"skewed clocks": randomTrail(r, time.Minute), "expired entries": cut[r.IntN(len(cut)):]} {
			byTime := slices.SortedFunc(slices.Values(want), func(a, b Step) int { return a.Time.Compare(b.Time) })
			require.Equal(t, want, inCommitOrder(byTime), "%s, seed %d", name, seed)
		}
	}
}
