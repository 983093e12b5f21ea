// SPDX-License-Identifier: MIT

package model

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestFenceHolds(t *testing.T) {
	if raceEnabled {
		t.Skip("a search has one goroutine: run it without the race detector")
	}
	got := search(newFenceWorld(fenceRules{}))
	t.Log(got)
	require.NoError(t, got.violation)
	require.True(t, got.complete)
}

// TestFenceAblations: each rule left out loses an acknowledged write.
func TestFenceAblations(t *testing.T) {
	for name, rules := range map[string]fenceRules{
		"B no flush sequence": {noFlushSeq: true},
		"D no fence on load":  {noFenceOnLoad: true},
		"E no fence":          {noFence: true},
		"F epochs restart":    {entityEpochs: true},
	} {
		t.Run(name, func(t *testing.T) {
			got := search(newFenceWorld(rules))
			t.Log(got)
			require.ErrorContains(t, got.violation, "I6")
		})
	}
}

// TestFenceHoldsAfterRecovery: F14 with a voter that may have missed any number of
// entries, so that epochs come again.
func TestFenceHoldsAfterRecovery(t *testing.T) {
	if raceEnabled {
		t.Skip("a search has one goroutine: run it without the race detector")
	}
	w := newFenceWorld(fenceRules{})
	w.recovers = true
	got := search(w)
	t.Log(got)
	require.NoError(t, got.violation)
	require.True(t, got.complete)
}

func TestRecoveryWithoutGeneration(t *testing.T) {
	w := newFenceWorld(fenceRules{noGeneration: true})
	w.recovers = true
	got := search(w)
	t.Log(got)
	require.ErrorContains(t, got.violation, "I17")
}
