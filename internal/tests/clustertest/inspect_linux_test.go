// SPDX-License-Identifier: MIT

package clustertest

import (
	"context"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
)

// Wait keeps the actor running until the channel is closed.
func (w *watched) Wait(_ context.Context, until <-chan struct{}) error {
	<-until
	return nil
}

// BenchmarkLookout looks for busy actors among 20,000, some of which run at any time, and
// reports what that takes, in percent of a core.
func BenchmarkLookout(b *testing.B) {
	n, err := troupe.New(troupe.Config{})
	require.NoError(b, err)
	require.NoError(b, n.Register(troupe.Virtual[watched]("watched")))
	require.NoError(b, n.Start(bg))
	for id := range int64(20_000) {
		require.NoError(b, n.Call(bg, troupe.ID("watched", id), "Earn", nil, 1))
	}
	until := make(chan struct{})
	for id := range int64(200) { // they run, and take no processor time
		require.NoError(b, n.Send(troupe.ID("watched", id), "Wait", until))
	}
	used := func() time.Duration {
		var u syscall.Rusage
		require.NoError(b, syscall.Getrusage(syscall.RUSAGE_SELF, &u))
		return time.Duration(u.Utime.Nano() + u.Stime.Nano())
	}
	look := n.Inspect().Lookout()
	look.Look(bg, time.Second)
	var looking, resting time.Duration
	for b.Loop() {
		begun := used()
		time.Sleep(time.Second)
		between := used()
		look.Look(bg, time.Second)
		resting, looking = resting+between-begun, looking+used()-between
	}
	close(until)
	require.NoError(b, n.Stop(bg))
	b.ReportMetric(100*(looking-resting).Seconds()/float64(b.N), "%core")
}
