// SPDX-License-Identifier: MIT

package prom

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/troupe-go/troupe"
)

// transactions reads Node.Transactions at each scrape.
type transactions struct {
	node                                                               *troupe.Node
	results, conflicts, batched, resolved, abandoned, inDoubt, longest *prometheus.Desc
}

// Transactions returns a collector of a node's transactions, with the label node:
// troupe_transactions_total by result (committed, not_committed, unknown),
// troupe_transaction_conflicts_total, troupe_transactions_batched_total, troupe_transactions_resolved_total,
// troupe_transactions_abandoned_total, and the gauges troupe_transactions_in_doubt and
// troupe_transactions_in_doubt_seconds.
func Transactions(node *troupe.Node) prometheus.Collector {
	desc := func(name, help string, labels ...string) *prometheus.Desc {
		return prometheus.NewDesc(DefaultNamespace+"_"+name, help, labels, prometheus.Labels{"node": node.Name()})
	}
	return transactions{
		node:      node,
		results:   desc("transactions_total", "Transactions begun on this node, by result.", "result"),
		conflicts: desc("transaction_conflicts_total", "Transactions rolled back after the deadlock timeout."),
		batched:   desc("transactions_batched_total", "Transactions that an actor with StepsLast has committed together with others."),
		resolved:  desc("transactions_resolved_total", "Outcomes that an actor had to learn from the database."),
		abandoned: desc("transactions_abandoned_total", "Activations that ended without learning an outcome."),
		inDoubt:   desc("transactions_in_doubt", "Actors that are blocked until the database tells an outcome."),
		longest:   desc("transactions_in_doubt_seconds", "Longest current wait of an actor in doubt."),
	}
}

// Describe implements prometheus.Collector.
func (t transactions) Describe(ch chan<- *prometheus.Desc) { prometheus.DescribeByCollect(t, ch) }

// Collect implements prometheus.Collector.
func (t transactions) Collect(ch chan<- prometheus.Metric) {
	s := t.node.Transactions()
	counter := func(desc *prometheus.Desc, n int64, labels ...string) {
		ch <- prometheus.MustNewConstMetric(desc, prometheus.CounterValue, float64(n), labels...)
	}
	counter(t.results, s.Committed, "committed")
	counter(t.results, s.NotCommitted, "not_committed")
	counter(t.results, s.Unknown, "unknown")
	counter(t.conflicts, s.Conflicts)
	counter(t.batched, s.Batched)
	counter(t.resolved, s.Resolved)
	counter(t.abandoned, s.Abandoned)
	var longest time.Duration
	if len(s.InDoubt) > 0 {
		longest = time.Since(s.InDoubt[0].Since)
	}
	ch <- prometheus.MustNewConstMetric(t.inDoubt, prometheus.GaugeValue, float64(len(s.InDoubt)))
	ch <- prometheus.MustNewConstMetric(t.longest, prometheus.GaugeValue, longest.Seconds())
}
