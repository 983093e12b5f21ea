// SPDX-License-Identifier: MIT

package gatetest_test

import (
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/gatetest"
	"github.com/troupe-go/troupe/gate/gatetest/internal/bots"
	"github.com/troupe-go/troupe/troupetest"
)

const roundTrip = 80 * time.Millisecond

// overLink runs a test in virtual time with one client behind a link.
func overLink(t *testing.T, link gatetest.LinkConfig, cfg client.Config, test func(*testing.T, *gatetest.Cluster, *gatetest.Link, *client.Client)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		c := gatetest.Start(t, troupetest.Config{Nodes: 1, Kinds: kinds})
		l := c.Link(link)
		test(t, c, l, l.Dial(ann, cfg))
	})
}

// call returns how long an echo of that many bytes takes.
func call(t *testing.T, session *client.Client, size int) time.Duration {
	t.Helper()
	begun, args := time.Now(), slices.Repeat([]byte{byte(size)}, size)
	reply, err := bots.NewPlayerClient(session).Echo(t.Context(), args, 0)
	require.NoError(t, err)
	require.Equal(t, args, reply)
	return time.Since(begun)
}

// delayed returns how many of 500 calls take more than one and a half round trips.
func delayed(t *testing.T, session *client.Client) (n int) {
	t.Helper()
	for i := range 500 {
		if call(t, session, 1+i%200) > roundTrip*3/2 {
			n++
		}
	}
	return n
}

func TestLinkDelaysLosesAndLimits(t *testing.T) {
	overLink(t, gatetest.LinkConfig{RoundTrip: roundTrip}, client.Config{}, func(t *testing.T, _ *gatetest.Cluster, l *gatetest.Link, session *client.Client) {
		require.Equal(t, roundTrip, call(t, session, 10))
		require.Equal(t, roundTrip, session.Link().RoundTrip)
		now, ok := session.ServerNow()
		require.True(t, ok)
		require.WithinDuration(t, time.Now(), now, time.Millisecond)

		l.Set(gatetest.LinkConfig{RoundTrip: roundTrip, Loss: 0.05})
		require.InDelta(t, 50, delayed(t, session), 25)
		l.Set(gatetest.LinkConfig{RoundTrip: roundTrip, Bursts: 0.1})
		require.InDelta(t, 80, delayed(t, session), 40)

		// The pings wait behind the upload, and that is no reason to resume.
		l.Set(gatetest.LinkConfig{BytesPerSecond: 16_000})
		require.InDelta(t, 7.8, call(t, session, 60_000).Seconds(), 0.2)
		require.Equal(t, client.Stats{Connects: 1}, session.Stats())
	})
}

func TestDeadConnectionsAreReplacedEverMoreSlowly(t *testing.T) {
	overLink(t, gatetest.LinkConfig{RoundTrip: roundTrip}, client.Config{}, func(t *testing.T, _ *gatetest.Cluster, l *gatetest.Link, session *client.Client) {
		for i, silence := range []float64{2, 3, 5, 2} {
			time.Sleep(time.Duration(1+i/3*70) * time.Second) // a calm minute resets the limit
			call(t, session, 1)
			time.Sleep(2 * time.Second)
			l.Cut()
			require.InDelta(t, silence+0.35, call(t, session, 1).Seconds(), 0.15, "cut %d", i)
		}
		require.Equal(t, client.Stats{Connects: 5, Resumes: 4}, session.Stats())
	})
}

func TestAClientThatOnlyWatchesNoticesACut(t *testing.T) {
	overLink(t, gatetest.LinkConfig{RoundTrip: roundTrip}, client.Config{}, func(t *testing.T, c *gatetest.Cluster, l *gatetest.Link, session *client.Client) {
		_, err := c.Gate(0).Deliver(gate.Push{Event: 1, Volatile: true}, c.Gate(0).List()[0].Session.ID)
		require.NoError(t, err)
		time.Sleep(roundTrip)
		l.Cut()
		time.Sleep(2500 * time.Millisecond)
		require.Equal(t, 1, session.Stats().Resumes)
	})
}

func TestNetworkChangedResumesAtOnce(t *testing.T) {
	overLink(t, gatetest.LinkConfig{RoundTrip: roundTrip}, client.Config{}, func(t *testing.T, _ *gatetest.Cluster, l *gatetest.Link, session *client.Client) {
		l.Cut()
		session.NetworkChanged()
		require.Equal(t, 3*roundTrip, call(t, session, 1), "handshake, resume and call")

		session.NetworkChanged()
		time.Sleep(roundTrip + roundTrip/4) // the hello is under way
		l.Cut()
		session.NetworkChanged()
		require.Equal(t, 3*roundTrip, call(t, session, 1))
	})
}

func TestABusyGateCausesNoResume(t *testing.T) {
	cfg := client.Config{CallTimeout: time.Minute, OnPush: func(client.Push) { time.Sleep(4 * time.Second) }}
	overLink(t, gatetest.LinkConfig{RoundTrip: roundTrip}, cfg, func(t *testing.T, c *gatetest.Cluster, _ *gatetest.Link, session *client.Client) {
		var calls sync.WaitGroup
		for i := range 100 { // a handler takes 4 s, and the inbox fills up behind it
			calls.Go(func() {
				if _, err := bots.NewPlayerClient(session).Echo(t.Context(), nil, time.Duration(max(0, 1-i))*4*time.Second); err != nil {
					t.Error(err)
				}
			})
			synctest.Wait()
		}
		calls.Wait()
		for range 900 { // over the rate limit
			require.NoError(t, bots.NewPlayerClient(session).SendEcho(nil, 0))
		}
		call(t, session, 1)
		_, err := c.Gate(0).Deliver(gate.Push{Event: 1, Volatile: true}, c.Gate(0).List()[0].Session.ID) // the callback is slow
		require.NoError(t, err)
		call(t, session, 1)
		require.Equal(t, client.Stats{Connects: 1}, session.Stats())
	})
}

func TestALatePongDoesNotDelayTheDetectionOfACut(t *testing.T) {
	overLink(t, gatetest.LinkConfig{RoundTrip: roundTrip, BytesPerSecond: 8000}, client.Config{CallTimeout: time.Minute}, func(t *testing.T, c *gatetest.Cluster, l *gatetest.Link, session *client.Client) {
		time.Sleep(10 * time.Second)
		_, err := c.Gate(0).Broadcast(gate.Push{Event: 1, Data: make([]byte, 100_000)}) // the heartbeat's pong waits behind it
		require.NoError(t, err)
		time.Sleep(15 * time.Second)
		require.Greater(t, session.Link().RoundTrip, 5*time.Second)
		l.Cut()
		require.Less(t, call(t, session, 1), 3*time.Second)
	})
}
