// SPDX-License-Identifier: MIT

package overload

import (
	"log/slog"
	"strings"
	"testing"
	"time"
)

// Repeated overloads log one warning, and one summary after a minute without overload.
func TestEpisodeIsLoggedOnce(t *testing.T) {
	var text strings.Builder
	log := slog.New(slog.NewTextHandler(&text, nil))
	var m Monitor
	m.SetThresholds(10*time.Millisecond, 10*time.Millisecond)
	now := int64(time.Hour)
	sample := func(latency time.Duration, times int) (next time.Duration) {
		for range times {
			now += int64(SamplePeriod)
			next = m.Sample(Sample{Yield: latency}, now, log)
		}
		return next
	}
	for range 10 {
		sample(time.Second, 50)
		if _, ok := m.Remote.TryAcquire(); !ok {
			t.Fatal("no slot, want a free slot")
		}
		m.Remote.limit = 0
		m.Remote.TryAcquire()
		if next := sample(0, 3000); next < 30*time.Second || next > 32*time.Second {
			t.Fatalf("next sample after %v, want the rest of the minute since the limiters stopped", next)
		}
	}
	if sample(0, 6000) != 0 {
		t.Error("an idle monitor still requests samples")
	}
	if got := text.String(); strings.Count(got, "\n") != 2 || !strings.Contains(got, "sentBack=10") {
		t.Errorf("got %s", got)
	}
}

func TestExpectedLoginsDoNotMakeTheNodeFull(t *testing.T) {
	var m Monitor
	m.SetThresholds(time.Millisecond, time.Millisecond)
	m.ExpectLogins(int64(5 * time.Second))
	for now := time.Duration(0); now < 6*time.Second; now += SamplePeriod {
		m.Sample(Sample{Yield: time.Second}, int64(now), slog.New(slog.DiscardHandler))
		if m.Full() && now < 5*time.Second {
			t.Fatalf("full after %v", now)
		}
	}
	if !m.Full() {
		t.Error("a lasting overload does not make the node full")
	}
}

// Other processes take 3/4 of the CPU. That lowers the limit only while many calls are shed.
func TestLostCPUTimeCountsDuringAFlood(t *testing.T) {
	shared := Sample{Yield: 20 * time.Millisecond, CPUBefore: time.Second, CPUAfter: time.Second + 5*time.Millisecond}
	for _, c := range []struct {
		shed    int
		lowered bool
	}{{floodCalls, false}, {floodCalls + 1, true}} {
		var m Monitor
		m.SetThresholds(10*time.Millisecond, 10*time.Millisecond)
		m.Remote.Start(0)
		for now := SamplePeriod; now < time.Second/2; now += SamplePeriod {
			admitted := 0
			for shed := 0; shed < c.shed; {
				if _, ok := m.Remote.TryAcquire(); ok {
					admitted++
				} else {
					shed++
				}
			}
			for range admitted {
				m.Remote.Release()
			}
			m.Sample(shared, int64(now), slog.New(slog.DiscardHandler))
		}
		if lowered := m.Remote.limit < initialLimit; lowered != c.lowered {
			t.Errorf("with %d calls shed per sample, the limit is %.0f", c.shed, m.Remote.limit)
		}
	}
}
