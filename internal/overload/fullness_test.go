// SPDX-License-Identifier: MIT

package overload

import (
	"log/slog"
	"testing"
	"time"
)

const ms = time.Millisecond

// A process feeds a Monitor with the samples of a simulated process.
type process struct {
	Monitor
	now, cpu time.Duration
	wasFull  bool
	limited  bool
}

func newProcess() *process {
	p := &process{now: time.Hour, cpu: time.Second}
	p.SetThresholds(10*ms, 10*ms)
	return p
}

// A beat is the time from one sample to the next.
type beat struct {
	cpu       time.Duration // used before the yield
	overslept time.Duration
	yield     time.Duration
	yieldCPU  time.Duration // used during the yield
	quota     bool          // whether the quota has caused the delay
}

var (
	idle      = beat{cpu: ms / 10}
	working   = beat{cpu: 9 * ms}
	congested = beat{cpu: 10 * ms, yield: 15 * ms, yieldCPU: 15 * ms}
	// One period of 100 ms in which a thread exhausts a quota of 0.25 CPUs.
	throttled = []beat{{cpu: 10 * ms}, {cpu: 10 * ms}, {cpu: 5 * ms, overslept: 70 * ms, quota: true}}
)

// run repeats the beats for a duration, and reports whether the last Sample has asked for another.
func (p *process) run(d time.Duration, beats ...beat) (again bool) {
	for end := p.now + d; p.now < end; {
		for _, b := range beats {
			s := Sample{Yield: b.yield, CPUBefore: p.cpu + b.cpu, CPUAfter: p.cpu + b.cpu + b.yieldCPU}
			if b.quota {
				s.Throttled = b.overslept + b.yield
			}
			p.now, p.cpu = p.now+SamplePeriod+b.overslept+b.yield, s.CPUAfter
			again = p.Sample(s, int64(p.now), slog.New(slog.DiscardHandler)) > 0
			p.wasFull, p.limited = p.wasFull || p.Full(), p.limited || p.limiting()
		}
	}
	return again
}

func TestWhatIsOverload(t *testing.T) {
	calm := func(samples int, then beat) (beats []beat) {
		for range samples {
			beats = append(beats, working)
		}
		return append(beats, then)
	}
	for _, tc := range []struct {
		name          string
		beats         []beat
		full, limited bool
	}{
		{"an idle process is stopped during yields", []beat{idle, {yield: 80 * ms, yieldCPU: ms / 10}}, false, false},
		{"other processes take most of the CPU", []beat{working, {cpu: 5 * ms, overslept: 40 * ms, yield: 30 * ms, yieldCPU: 3 * ms}}, false, false},
		{"a busy process is throttled once a second", calm(100, beat{yield: 90 * ms, yieldCPU: ms, quota: true}), false, false},
		{"a long throttling pause", calm(1000, beat{overslept: 5 * time.Second, quota: true}), false, false},
		{"a GC pause twice a second", calm(50, beat{yield: 60 * ms, yieldCPU: 100 * ms}), false, false},
		{"1 of 50 samples is slow", calm(49, congested), false, false},
		{"1 of 8 samples is slow", calm(7, congested), true, false},
		{"the quota is exhausted", throttled, true, false},
		{"the run queue is long", []beat{congested}, true, true},
		{"the run queue is long under a quota", []beat{{yield: 90 * ms, yieldCPU: 25 * ms, quota: true}}, true, true},
	} {
		p := newProcess()
		p.run(time.Minute, tc.beats...)
		if p.wasFull != tc.full || p.limited != tc.limited {
			t.Errorf("%s: full %v and limited %v, want %v and %v", tc.name, p.wasFull, p.limited, tc.full, tc.limited)
		}
	}
}

// OL8: the full state ends at once if the load ends with the logins, and lasts if the players cause it.
func TestFullAfterLoginsPause(t *testing.T) {
	for _, tc := range []struct {
		name          string
		before, after []beat
		full          bool
	}{
		{"logins", []beat{congested}, []beat{idle}, false},
		{"logins and some players", []beat{congested}, []beat{{cpu: 3 * ms}}, false},
		{"logins under a quota", throttled, []beat{idle}, false},
		{"players", []beat{congested}, []beat{working}, true},
		{"players just below the quota", throttled, []beat{{cpu: 2 * ms}}, true},
	} {
		p := newProcess()
		p.run(5*time.Second, tc.before...)
		if !p.Full() {
			t.Fatalf("%s: the node is not full", tc.name)
		}
		p.run(100*ms, tc.after...)
		if p.Full() != tc.full {
			t.Errorf("%s: want Full() = %v after 100 ms", tc.name, tc.full)
		}
		p.run(3*time.Second, tc.after...)
		if p.Full() != tc.full {
			t.Errorf("%s: want Full() = %v after 3 s", tc.name, tc.full)
		}
		p.run(30*time.Second, tc.after...)
		if p.Full() {
			t.Errorf("%s: the node is still full", tc.name)
		}
	}
}

// Without further samples, slow samples that are hours apart would add up.
func TestSamplingContinuesAfterASlowSample(t *testing.T) {
	p := newProcess()
	if !p.run(ms, congested) {
		t.Error("no sample is requested after a slow one")
	}
	if p.run(2*time.Second, idle) {
		t.Error("an idle monitor still requests samples")
	}
}
