// SPDX-License-Identifier: MIT

package clustertest

import (
	"bytes"
	"log/slog"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/troupetest"
)

// proposalWatcher is a log that reports the leader's proposal of a newer protocol version.
type proposalWatcher struct {
	once     sync.Once
	proposed chan struct{}
}

func (w *proposalWatcher) Write(line []byte) (int, error) {
	if bytes.Contains(line, []byte("all members support a newer log format")) {
		w.once.Do(func() { close(w.proposed) })
	}
	return len(line), nil
}

// A new cluster begins with the oldest version, and raises it within seconds.
func TestHoldUpgradeWhileVersionRises(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log := &proposalWatcher{proposed: make(chan struct{})}
		c := troupetest.Start(t, troupetest.Config{Nodes: 3, Logger: slog.New(slog.NewTextHandler(log, nil))})
		select {
		case <-log.proposed:
		case <-time.After(time.Minute):
			t.Fatal("the leader has proposed no version")
		}
		require.NoError(t, c.Node(0).HoldUpgrade(t.Context()))
		version := c.Node(0).ActiveVersion()

		time.Sleep(5 * time.Second)
		for i := range c.Size() {
			require.True(t, c.Node(i).UpgradeHeld(), c.Name(i))
			require.Equal(t, version, c.Node(i).ActiveVersion(), c.Name(i))
		}
	})
}
