// SPDX-License-Identifier: MIT

package metastore

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"
)

// TestWritePace: the worst write of the last seconds, and one that hangs.
func TestWritePace(t *testing.T) {
	now := int64(time.Hour)
	p := &writePace{clock: func() int64 { return now }}
	write := func(d time.Duration) {
		at := p.begin()
		now += int64(d)
		p.end(at)
	}
	write(3 * time.Millisecond)
	write(2 * time.Millisecond)
	require.Equal(t, 3*time.Millisecond, p.worst())
	hangs := p.begin()
	now += int64(7 * time.Second)
	require.Equal(t, 7*time.Second, p.worst(), "it has not ended")
	p.end(hangs)
	now += int64(pacePeriod)
	require.Equal(t, 7*time.Second, p.worst())
	now += int64(pacePeriod)
	require.Zero(t, p.worst(), "it is over")
	write(time.Millisecond)
	now += int64(time.Hour)
	require.Zero(t, p.worst())
}

// sluggish is a store on a disk that takes its time.
type sluggish struct{ logStore }

func (s sluggish) StoreLogs(l []*raft.Log) error {
	time.Sleep(time.Second)
	return s.logStore.StoreLogs(l)
}

// TestSlowDiskIsSeen: the status of a voter says how long its disk takes.
func TestSlowDiskIsSeen(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := &cluster{t: t, net: newMemNet(), nodes: map[string]*Node{}}
		t.Cleanup(c.close)
		b := &Bootstrap{Cluster: testCluster, Servers: []Server{{"n1", "n1"}}}
		c.open(Config{ID: "n1", Voter: true, Bootstrap: b, wrapStore: func(s logStore) logStore { return sluggish{s} }})
		c.ready()
		require.Equal(t, time.Second, c.nodes["n1"].Status().DiskWrite)
	})
}
