// SPDX-License-Identifier: MIT

//go:build linux

package hosts

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/proctest/testbed"
	"github.com/troupe-go/troupe/mq"
)

// The name of each host is a loopback address on that host, and discovery finds each node's own address.
func TestHealthyClusterLogsNoWarning(t *testing.T) {
	s := newSite(t)
	s.flags = []string{"-discover", "all:7000"}
	s.start()
	s.playFor(25 * time.Second)
	require.Empty(t, s.Grep("level=WARN|level=ERROR", s.Names...))
}

// reader returns the node that runs the queue's reader.
func (s *site) reader() int {
	body, err := s.Admin(s.t.Context(), name(0), "/queue/overview")
	require.NoError(s.t, err)
	var overview mq.Overview
	require.NoError(s.t, json.Unmarshal(body, &overview))
	for i := range nodes {
		if strings.HasPrefix(overview.Reader, name(i)) {
			return i
		}
	}
	require.FailNow(s.t, "no reader", "%+v", overview)
	return 0
}

func TestQueueServerOfTheReaderIsCutOff(t *testing.T) {
	for ports, wantReady := range map[string]bool{"7100": true, "{ 7100, 7200 }": false} {
		t.Run(ports, func(t *testing.T) {
			s := newSite(t)
			s.start()
			cut := s.reader()
			s.drop(cut, "tcp dport "+ports)
			s.drop(cut, "tcp sport "+ports)
			s.awaitRewards(40 * time.Second)
			for range 10 { // longer than a check of the queue
				require.Equal(t, wantReady, s.health(t, cut).Ready)
				time.Sleep(time.Second)
			}

			s.firewall(cut, "flush ruleset")
			s.awaitReady(patience)
			if wantReady {
				s.within(patience, func(t *assert.CollectT) { assert.NotEmpty(t, s.Grep("returning to this node's server", s.Names...)) })
			}
			s.awaitRewards(patience)
			require.Empty(t, s.Grep("stream settings differ", s.Names...))
			require.Empty(t, s.Grep("old copy", s.Names...))
		})
	}
}

// All nodes restart, and each gets the address that another one had.
func TestNodesRecoverWhenDNSIsRight(t *testing.T) {
	s := newSite(t)
	s.start()
	s.Down(s.Names...)
	s.assign([nodes]int{1, 2, 0})
	for _, name := range s.Names {
		require.NoError(t, s.Launch(name, "-join-timeout", "5m"))
	}
	testbed.Pause(t.Context(), 12*time.Second) // the time for which DNS is outdated
	s.publish(testbed.DatabaseIP())
	s.awaitReady(20 * time.Second)
	s.awaitRewards(patience)
}
