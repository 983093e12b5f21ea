// SPDX-License-Identifier: MIT

package lane

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/testlevel"
)

// loseEvery drops every nth datagram, and delays none.
func loseEvery(n int) func(int) []time.Duration {
	sent := 0
	return func(size int) []time.Duration {
		if sent++; sent%n == 0 {
			return nil
		}
		return arrives(size)
	}
}

// copies reports whether e has sent a datagram with bytes from a time on.
func (e *side) copies(from time.Duration) bool {
	n, size := e.since(from)
	return size > n*minDatagram
}

func TestCopiesRestUnderLastingLoss(t *testing.T) { // LN4
	testlevel.Landing(t, "a simulation")
	for _, row := range []struct {
		every, size int
		rests       bool
	}{
		{4, 10, true},
		{10, 900, true}, // faster than TCP at that loss
		{10, 100, false},
		{20, 350, false},
	} {
		for _, sender := range []string{"client", "gate"} {
			t.Run(fmt.Sprint(row, sender), func(t *testing.T) {
				s := lossySim(t)
				e := map[string]*side{"client": s.client, "gate": s.gate}[sender]
				e.datagramDelays = loseEvery(row.every)
				s.play(15*time.Second, row.size)
				from := s.now
				s.play(45*time.Second, row.size)
				require.Equal(t, !row.rests, e.copies(from))
				require.True(t, e.other.copies(from), "the other direction has no loss")

				s.play(30*time.Second, row.size)
				require.True(t, e.copies(from), "it tries again after a minute")
				from = s.now
				s.play(90*time.Second, row.size)
				require.Equal(t, !row.rests, e.copies(from), "the second rest is longer")
			})
		}
	}
}

func TestAnOutageCausesNoRest(t *testing.T) {
	for begin := range 5 {
		s := lossySim(t)
		s.play(time.Duration(5+begin)*time.Second, 100)
		s.gate.datagramDelays = blocked
		s.play(1500*ms, 100)
		s.gate.datagramDelays = arrives
		s.play(15*time.Second, 100)
		require.Equal(t, []State{On, On}, s.states())
	}
}
