// SPDX-License-Identifier: MIT

//go:build linux

package hosts

import (
	"context"
	"encoding/json"
	"net"
	"net/http"
	"path/filepath"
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
	require.Empty(t, append(s.logLines("level=WARN"), s.logLines("level=ERROR")...))
}

// reader returns the node that runs the queue's reader.
func (s *site) reader() int {
	socket := &http.Transport{DisableKeepAlives: true, DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "unix", filepath.Join(s.Dir, name(0)+".sock"))
	}}
	request, err := http.NewRequestWithContext(s.t.Context(), "GET", "http://localhost/queue/overview", nil)
	require.NoError(s.t, err)
	response, err := socket.RoundTrip(request)
	require.NoError(s.t, err)
	defer response.Body.Close()
	var overview mq.Overview
	require.NoError(s.t, json.NewDecoder(response.Body).Decode(&overview))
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
				s.within(patience, func(t *assert.CollectT) { assert.NotEmpty(t, s.logLines("returning to this node's server")) })
			}
			s.awaitRewards(patience)
			require.Empty(t, s.logLines("stream settings differ"))
			require.Empty(t, s.logLines("old copy"))
		})
	}
}

// All nodes restart, and each gets the address that another one had.
func TestNodesRecoverWhenDNSIsRight(t *testing.T) {
	s := newSite(t)
	s.start()
	s.stop()
	s.addresses, s.flags = [nodes]int{1, 2, 0}, []string{"-join-timeout", "5m"}
	for i := range nodes {
		s.launch(i)
	}
	testbed.Pause(t.Context(), 12*time.Second) // the time for which DNS is outdated
	s.publish(testbed.DatabaseIP())
	s.awaitReady(20 * time.Second)
	s.awaitRewards(patience)
}
