// SPDX-License-Identifier: MIT

package prom

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// Queue is an mq.Metrics and a prometheus.Collector:
//
//	metrics := prom.NewQueue(prom.Options{})
//	queue, err := mq.Join(node, mq.Config{Metrics: metrics})
//	registry.MustRegister(metrics)
//
// Alert on troupe_queue_oldest_seconds and troupe_queue_dead. Sum them over all nodes, because only
// the nodes that own a partition report values. All methods may be called from any goroutine.
type Queue struct {
	sent, taken, givenUp           prometheus.Counter
	sendSeconds, takeSeconds       prometheus.Histogram
	waiting, oldest, trouble, dead prometheus.Gauge
}

// queueSubsystem is the second part of the names of the queue's metrics.
const queueSubsystem = "queue"

// NewQueue returns metrics to give to mq.Config.Metrics and to register. DepthBuckets is not
// used; SecondsBuckets defaults to powers of four from 16 us to 268 s.
func NewQueue(o Options) *Queue {
	if o.Namespace == "" {
		o.Namespace = DefaultNamespace
	}
	if o.SecondsBuckets == nil {
		o.SecondsBuckets = prometheus.ExponentialBuckets(16e-6, 4, 13)
	}
	counter := func(name, help string) prometheus.Counter {
		return prometheus.NewCounter(prometheus.CounterOpts{Namespace: o.Namespace, Subsystem: queueSubsystem, Name: name, Help: help, ConstLabels: o.ConstLabels})
	}
	gauge := func(name, help string) prometheus.Gauge {
		return prometheus.NewGauge(prometheus.GaugeOpts{Namespace: o.Namespace, Subsystem: queueSubsystem, Name: name, Help: help, ConstLabels: o.ConstLabels})
	}
	histogram := func(name, help string) prometheus.Histogram {
		return prometheus.NewHistogram(prometheus.HistogramOpts{
			Namespace: o.Namespace, Subsystem: queueSubsystem, Name: name, Help: help, ConstLabels: o.ConstLabels, Buckets: o.SecondsBuckets,
		})
	}
	return &Queue{
		sent:        counter("sent_total", "Durable messages and events from this node that the queue has stored."),
		taken:       counter("taken_total", "Durable messages processed by their actors."),
		givenUp:     counter("given_up_total", "Durable messages that became dead letters."),
		sendSeconds: histogram("send_seconds", "Time from sending a durable message until the queue has stored it."),
		takeSeconds: histogram("take_seconds", "Time from storing a durable message until its actor has processed it."),
		waiting:     gauge("waiting", "Durable messages that wait for their actors."),
		oldest:      gauge("oldest_seconds", "Age of the oldest durable message that waits for its actor."),
		trouble:     gauge("actors_in_trouble", "Actors whose durable messages wait because they are slow, fail or cannot be activated."),
		dead:        gauge("dead", "Dead letters that wait for an operator to retry or discard them."),
	}
}

// Sent implements mq.Metrics.
func (q *Queue) Sent(n int, after time.Duration) {
	q.sent.Add(float64(n))
	q.sendSeconds.Observe(after.Seconds())
}

// Taken implements mq.Metrics.
func (q *Queue) Taken(n int, after time.Duration) {
	q.taken.Add(float64(n))
	q.takeSeconds.Observe(after.Seconds())
}

// GivenUp implements mq.Metrics.
func (q *Queue) GivenUp() { q.givenUp.Inc() }

// State implements mq.Metrics.
func (q *Queue) State(waiting int, oldest time.Duration, troubles int, dead uint64) {
	q.waiting.Set(float64(waiting))
	q.oldest.Set(oldest.Seconds())
	q.trouble.Set(float64(troubles))
	q.dead.Set(float64(dead))
}

func (q *Queue) all() []prometheus.Collector {
	return []prometheus.Collector{q.sent, q.taken, q.givenUp, q.sendSeconds, q.takeSeconds, q.waiting, q.oldest, q.trouble, q.dead}
}

// Describe implements prometheus.Collector.
func (q *Queue) Describe(ch chan<- *prometheus.Desc) {
	for _, c := range q.all() {
		c.Describe(ch)
	}
}

// Collect implements prometheus.Collector.
func (q *Queue) Collect(ch chan<- prometheus.Metric) {
	for _, c := range q.all() {
		c.Collect(ch)
	}
}

var _ prometheus.Collector = (*Queue)(nil)
