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

// queueMetrics is mq.Metrics, which this module does not depend on.
type queueMetrics interface {
	Sent(n int, after time.Duration)
	Taken(n int, after time.Duration)
	GivenUp()
	State(waiting int, oldest time.Duration, troubles int, dead uint64)
}

func TestQueueIsCounted(t *testing.T) {
	q := prom.NewQueue(prom.Options{})
	var m queueMetrics = q
	m.Sent(3, time.Millisecond)
	m.Taken(2, time.Second)
	m.GivenUp()
	m.State(1, 90*time.Second, 1, 4)
	registry := prometheus.NewPedanticRegistry()
	registry.MustRegister(q)
	const want = `
# HELP troupe_queue_dead Dead letters that wait for an operator to retry or discard them.
# TYPE troupe_queue_dead gauge
troupe_queue_dead 4
# HELP troupe_queue_oldest_seconds Age of the oldest durable message that waits for its actor.
# TYPE troupe_queue_oldest_seconds gauge
troupe_queue_oldest_seconds 90
# HELP troupe_queue_sent_total Durable messages and events from this node that the queue has stored.
# TYPE troupe_queue_sent_total counter
troupe_queue_sent_total 3
`
	require.NoError(t, testutil.GatherAndCompare(registry, strings.NewReader(want), "troupe_queue_dead", "troupe_queue_oldest_seconds", "troupe_queue_sent_total"))
	n, err := testutil.GatherAndCount(registry)
	require.NoError(t, err)
	require.Equal(t, 9, n)
}
