// SPDX-License-Identifier: MIT

package prom

import (
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// Gate is a gate.Metrics and a prometheus.Collector:
//
//	metrics := prom.NewGate(prom.Options{})
//	g, err := cluster.NewGate(gate.Config{Metrics: metrics})
//	registry.MustRegister(metrics)
//
// The names are troupe_gate_requests_total{kind,method,code},
// troupe_gate_request_seconds{kind,method}, troupe_gate_pushes_total{event} and so on. Clients
// cannot create label values: a request that is refused before its method is known has an empty
// method label. All methods may be called from any goroutine, and cost a few map lookups and atomic
// operations.
//
// This package does not import package gate, to avoid a dependency on WebSockets.
type Gate struct {
	connections, disconnects       *prometheus.CounterVec
	sessions                       prometheus.Gauge
	requests, bytesIn, bytesOut    *prometheus.CounterVec
	seconds                        *prometheus.HistogramVec
	pushes, pushBytes, pushDropped *prometheus.CounterVec
	refused                        *prometheus.CounterVec
	lanes                          *prometheus.GaugeVec
	laneDatagrams, laneBytes       *prometheus.CounterVec
}

// gateSubsystem is the second part of the names of a gate's metrics.
const gateSubsystem = "gate"

// NewGate returns metrics to pass to gate.Config.Metrics and to register. Create one for each gate,
// and distinguish the gates of one process with ConstLabels. DepthBuckets is not used.
// SecondsBuckets defaults to powers of four from 16 us to 268 s.
func NewGate(o Options) *Gate {
	if o.Namespace == "" {
		o.Namespace = DefaultNamespace
	}
	if o.SecondsBuckets == nil {
		o.SecondsBuckets = prometheus.ExponentialBuckets(16e-6, 4, 13)
	}
	counter := func(name, help string, labels ...string) *prometheus.CounterVec {
		return prometheus.NewCounterVec(prometheus.CounterOpts{
			Namespace: o.Namespace, Subsystem: gateSubsystem, Name: name, Help: help, ConstLabels: o.ConstLabels,
		}, labels)
	}
	return &Gate{
		connections: counter("connections_total", "Connections accepted.", "transport"),
		disconnects: counter("disconnects_total", "Connections ended.", "transport", "reason"),
		sessions: prometheus.NewGauge(prometheus.GaugeOpts{
			Namespace: o.Namespace, Subsystem: gateSubsystem, Name: "sessions",
			Help: "Sessions at this gate, including disconnected sessions that can resume.", ConstLabels: o.ConstLabels,
		}),
		requests: counter("requests_total", "Requests finished; code 0 is success.", "kind", "method", "code"),
		bytesIn:  counter("request_bytes_total", "Bytes of arguments.", "kind", "method"),
		bytesOut: counter("reply_bytes_total", "Bytes of results.", "kind", "method"),
		seconds: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Namespace: o.Namespace, Subsystem: gateSubsystem, Name: "request_seconds", Buckets: o.SecondsBuckets,
			Help: "Request duration at the gate.", ConstLabels: o.ConstLabels,
		}, []string{"kind", "method"}),
		pushes:      counter("pushes_total", "Pushes accepted, one for each session.", "event"),
		pushBytes:   counter("push_bytes_total", "Bytes of accepted pushes.", "event"),
		pushDropped: counter("pushes_dropped_total", "Pushes not accepted.", "event", "reason"),
		refused:     counter("refused_total", "Connections, logins, resumes and requests refused.", "reason"),
		lanes: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Namespace: o.Namespace, Subsystem: gateSubsystem, Name: "lanes", Help: "UDP lanes at this gate.", ConstLabels: o.ConstLabels,
		}, []string{"state"}),
		laneDatagrams: counter("lane_datagrams_total", "Datagrams of lanes: sent, received, lost on the way here, or rejected.", "result"),
		laneBytes:     counter("lane_bytes_total", "Bytes sent by lane, and bytes of clients that arrived by lane first.", "result"),
	}
}

// Connected implements gate.Metrics.
func (g *Gate) Connected(transport string) { g.connections.WithLabelValues(transport).Inc() }

// Disconnected implements gate.Metrics.
func (g *Gate) Disconnected(transport, reason string) {
	g.disconnects.WithLabelValues(transport, reason).Inc()
}

// Sessions implements gate.Metrics.
func (g *Gate) Sessions(n int) { g.sessions.Set(float64(n)) }

// Request implements gate.Metrics.
func (g *Gate) Request(kind, method string, code uint32, took time.Duration, bytesIn, bytesOut int) {
	g.requests.WithLabelValues(kind, method, strconv.FormatUint(uint64(code), 10)).Inc()
	g.seconds.WithLabelValues(kind, method).Observe(took.Seconds())
	g.bytesIn.WithLabelValues(kind, method).Add(float64(bytesIn))
	g.bytesOut.WithLabelValues(kind, method).Add(float64(bytesOut))
}

// Pushed implements gate.Metrics.
func (g *Gate) Pushed(event int32, bytes int) {
	name := strconv.Itoa(int(event))
	g.pushes.WithLabelValues(name).Inc()
	g.pushBytes.WithLabelValues(name).Add(float64(bytes))
}

// Dropped implements gate.Metrics.
func (g *Gate) Dropped(event int32, reason string) {
	g.pushDropped.WithLabelValues(strconv.Itoa(int(event)), reason).Inc()
}

// Refused implements gate.Metrics.
func (g *Gate) Refused(reason string) { g.refused.WithLabelValues(reason).Inc() }

// Lanes implements gate.LaneMetrics.
func (g *Gate) Lanes(state string, n int) { g.lanes.WithLabelValues(state).Set(float64(n)) }

// LaneDatagrams implements gate.LaneMetrics.
func (g *Gate) LaneDatagrams(result string, n uint64) {
	g.laneDatagrams.WithLabelValues(result).Add(float64(n))
}

// LaneBytes implements gate.LaneMetrics.
func (g *Gate) LaneBytes(result string, n uint64) {
	g.laneBytes.WithLabelValues(result).Add(float64(n))
}

// Describe implements prometheus.Collector.
func (g *Gate) Describe(ch chan<- *prometheus.Desc) {
	for _, c := range g.collectors() {
		c.Describe(ch)
	}
}

// Collect implements prometheus.Collector.
func (g *Gate) Collect(ch chan<- prometheus.Metric) {
	for _, c := range g.collectors() {
		c.Collect(ch)
	}
}

func (g *Gate) collectors() []prometheus.Collector {
	return []prometheus.Collector{
		g.connections, g.disconnects, g.sessions, g.requests, g.bytesIn, g.bytesOut, g.seconds,
		g.pushes, g.pushBytes, g.pushDropped, g.refused, g.lanes, g.laneDatagrams, g.laneBytes,
	}
}
