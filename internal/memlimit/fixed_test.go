// SPDX-License-Identifier: MIT

package memlimit

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// grow changes a part of the live memory, and collects.
func (p *process) grow(part *int64, bytes int64) {
	*part += bytes
	p.allocate(max(bytes, 0))
	p.collect()
}

func TestFixedDataStopsNoGame(t *testing.T) {
	const maps = 170 * mib
	for name, load := range map[string]func(p *process, run func(time.Duration)){
		"at the start, by many actors": func(p *process, _ func(time.Duration)) {
			p.small = 1000
			p.grow(&p.fixed, maps)
			p.guard.Started()
		},
		"gradually, with few players": func(p *process, run func(time.Duration)) {
			p.small = 5
			for range maps / mib {
				p.grow(&p.fixed, mib)
				run(time.Second)
			}
		},
		"at once, with many players": func(p *process, run func(time.Duration)) {
			p.small = 1000
			run(time.Minute)
			p.collect()
			run(time.Minute)
			p.grow(&p.fixed, maps)
		},
	} {
		t.Run(name, func(t *testing.T) {
			p := new(process)
			inContainer(t, p, true, func(t *testing.T, run func(time.Duration)) {
				load(p, run)
				p.grow(&p.idle, mib)
				run(time.Minute)
				require.False(t, p.status.Low || p.status.Full)
				require.Zero(t, p.searches)
				require.True(t, p.guard.pacer.hasRoomLocked(Wakeup))

				p.arrive(t, run, &p.online)
				require.True(t, p.status.Full, "players can still fill the memory")
				require.Greater(t, p.online, int64(15*mib))
			})
		})
	}
}

func TestFixedDataAboveTheBudget(t *testing.T) {
	p := &process{small: 100}
	inContainer(t, p, true, func(t *testing.T, run func(time.Duration)) {
		p.grow(&p.fixed, budget)
		p.guard.Started()
		p.grow(&p.online, 4*mib)
		run(time.Minute)
		require.False(t, p.status.Low || p.status.Full)
	})
}

func TestTemporaryMemoryDoesNotStayFixed(t *testing.T) {
	p := new(process)
	inContainer(t, p, true, func(t *testing.T, run func(time.Duration)) {
		p.grow(&p.online, 80*mib)
		run(time.Minute)
		p.collect()
		run(time.Minute)
		before := p.guard.fixed.bytes
		p.grow(&p.fixed, 60*mib)
		run(time.Minute)
		require.Equal(t, before+60*mib, p.guard.fixed.bytes)
		for range 60 {
			p.grow(&p.fixed, -mib)
			run(time.Second)
		}
		require.Equal(t, before, p.guard.fixed.bytes)
	})
}

// Very large actors look like fixed data.
func TestUnexplainedGrowthIsStoppedWithinTheBudget(t *testing.T) {
	p := &process{small: 1}
	inContainer(t, p, true, func(t *testing.T, run func(time.Duration)) {
		for !p.status.Full {
			p.grow(&p.fixed, mib)
			run(time.Second)
			require.Less(t, p.needed(), int64(budget))
		}
		require.Positive(t, p.searches)
	})
}

func TestLoginsResumeOnlyBelowTheLowerThreshold(t *testing.T) {
	p := new(process)
	inContainer(t, p, true, func(t *testing.T, run func(time.Duration)) {
		fullAt := func(percent int64) bool {
			p.grow(&p.online, (budget-p.overhead)/100*percent-p.online)
			run(time.Minute)
			return p.status.Full
		}
		require.Equal(t, []bool{false, true, true, false}, []bool{fullAt(73), fullAt(77), fullAt(73), fullAt(68)})
	})
}
