// SPDX-License-Identifier: MIT

package prom_test

import (
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/observe/prom"
)

// gateMetrics is gate.Metrics and gate.LaneMetrics, which this module does not depend on.
type gateMetrics interface {
	Connected(transport string)
	Disconnected(transport, reason string)
	Sessions(n int)
	Request(kind, method string, code uint32, took time.Duration, bytesIn, bytesOut int)
	Pushed(event int32, bytes int)
	Dropped(event int32, reason string)
	Refused(reason string)
	Lanes(state string, n int)
	LaneDatagrams(result string, n uint64)
	LaneBytes(result string, n uint64)
}

func TestGateIsCounted(t *testing.T) {
	g := prom.NewGate(prom.Options{})
	var m gateMetrics = g
	m.Connected("tcp")
	m.Connected("tcp")
	m.Disconnected("tcp", "closed")
	m.Sessions(1)
	m.Request("player", "Buy", 0, time.Millisecond, 10, 20)
	m.Request("player", "Buy", 7, time.Millisecond, 1, 0)
	m.Request("player", "", 2, 0, 5, 0)
	m.Pushed(3, 100)
	m.Dropped(3, "slow")
	m.Refused("address")
	registry := prometheus.NewPedanticRegistry()
	registry.MustRegister(g)
	const want = `
# HELP troupe_gate_requests_total Requests finished; code 0 is success.
# TYPE troupe_gate_requests_total counter
troupe_gate_requests_total{code="0",kind="player",method="Buy"} 1
troupe_gate_requests_total{code="2",kind="player",method=""} 1
troupe_gate_requests_total{code="7",kind="player",method="Buy"} 1
# HELP troupe_gate_request_bytes_total Bytes of arguments.
# TYPE troupe_gate_request_bytes_total counter
troupe_gate_request_bytes_total{kind="player",method="Buy"} 11
troupe_gate_request_bytes_total{kind="player",method=""} 5
# HELP troupe_gate_pushes_dropped_total Pushes not accepted.
# TYPE troupe_gate_pushes_dropped_total counter
troupe_gate_pushes_dropped_total{event="3",reason="slow"} 1
# HELP troupe_gate_sessions Sessions at this gate, including disconnected sessions that can resume.
# TYPE troupe_gate_sessions gauge
troupe_gate_sessions 1
`
	require.NoError(t, testutil.GatherAndCompare(registry, strings.NewReader(want),
		"troupe_gate_requests_total", "troupe_gate_request_bytes_total", "troupe_gate_pushes_dropped_total", "troupe_gate_sessions"))
	n, err := testutil.GatherAndCount(registry)
	require.NoError(t, err)
	require.Equal(t, 2*1+1+3+2*3+1+1+1+1, n)
}

func TestLanesAreCounted(t *testing.T) {
	g := prom.NewGate(prom.Options{})
	for range 2 {
		g.Lanes("on", 3)
		g.LaneDatagrams("lost", 4)
		g.LaneBytes("first", 5)
	}
	const want = `
# HELP troupe_gate_lanes UDP lanes at this gate.
# TYPE troupe_gate_lanes gauge
troupe_gate_lanes{state="on"} 3
# HELP troupe_gate_lane_datagrams_total Datagrams of lanes: sent, received, lost on the way here, or rejected.
# TYPE troupe_gate_lane_datagrams_total counter
troupe_gate_lane_datagrams_total{result="lost"} 8
# HELP troupe_gate_lane_bytes_total Bytes sent by lane, and bytes of clients that arrived by lane first.
# TYPE troupe_gate_lane_bytes_total counter
troupe_gate_lane_bytes_total{result="first"} 10
`
	err := testutil.CollectAndCompare(g, strings.NewReader(want), "troupe_gate_lanes", "troupe_gate_lane_datagrams_total", "troupe_gate_lane_bytes_total")
	if err != nil {
		t.Error(err)
	}
}
