// SPDX-License-Identifier: MIT

package prom

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/troupe-go/troupe"
)

// JobSource is a *jobs.Jobs.
type JobSource interface {
	JobStats() (visits, open map[string]int64, remaining int64)
}

// jobs reads its source at each scrape.
type jobs struct {
	source                  JobSource
	visits, open, remaining *prometheus.Desc
}

// Jobs returns a collector of a node's jobs, with the label node: troupe_job_visits_total by outcome
// (done, skipped, failed, repeated), and the gauges troupe_jobs_open by state and
// troupe_job_remaining_actors. The gauges are 0 except on the node that runs the jobs.
func Jobs(node *troupe.Node, source JobSource) prometheus.Collector {
	desc := func(name, help string, labels ...string) *prometheus.Desc {
		return prometheus.NewDesc(DefaultNamespace+"_"+name, help, labels, prometheus.Labels{"node": node.Name()})
	}
	return jobs{
		source:    source,
		visits:    desc("job_visits_total", "Visits of actors by jobs, by outcome.", "outcome"),
		open:      desc("jobs_open", "Jobs that have not ended, by state.", "state"),
		remaining: desc("job_remaining_actors", "Actors that the open jobs have not visited yet."),
	}
}

// Describe implements prometheus.Collector.
func (j jobs) Describe(ch chan<- *prometheus.Desc) { prometheus.DescribeByCollect(j, ch) }

// Collect implements prometheus.Collector.
func (j jobs) Collect(ch chan<- prometheus.Metric) {
	visits, open, remaining := j.source.JobStats()
	for outcome, n := range visits {
		ch <- prometheus.MustNewConstMetric(j.visits, prometheus.CounterValue, float64(n), outcome)
	}
	for state, n := range open {
		ch <- prometheus.MustNewConstMetric(j.open, prometheus.GaugeValue, float64(n), state)
	}
	ch <- prometheus.MustNewConstMetric(j.remaining, prometheus.GaugeValue, float64(remaining))
}
