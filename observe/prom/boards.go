// SPDX-License-Identifier: MIT

package prom

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/troupe-go/troupe"
)

// boardSource is what leaderboard.Part shares.
type boardSource interface {
	LeaderboardStats() (scores, commits, seasons, rewards, paymentFailures int64)
}

// boards reads its source at each scrape. No metric has the board as a label, because a game can have 100,000.
type boards struct {
	source                                      boardSource
	scores, commits, seasons, rewards, failures *prometheus.Desc
}

func newBoards(node *troupe.Node, source boardSource) prometheus.Collector {
	desc := func(name, help string) *prometheus.Desc {
		return prometheus.NewDesc(DefaultNamespace+"_leaderboard_"+name, help, nil, prometheus.Labels{"node": node.Name()})
	}
	return boards{
		source:   source,
		scores:   desc("scores_total", "Scores that boards have counted, without repeated IDs."),
		commits:  desc("commits_total", "Commits of boards."),
		seasons:  desc("seasons_ended_total", "Seasons that have ended."),
		rewards:  desc("rewards_total", "Winners that Rules.Reward has paid."),
		failures: desc("payment_failures_total", "Failed attempts to pay a season. Each is retried after a minute."),
	}
}

// Describe implements prometheus.Collector.
func (b boards) Describe(ch chan<- *prometheus.Desc) { prometheus.DescribeByCollect(b, ch) }

// Collect implements prometheus.Collector.
func (b boards) Collect(ch chan<- prometheus.Metric) {
	scores, commits, seasons, rewards, failures := b.source.LeaderboardStats()
	for desc, n := range map[*prometheus.Desc]int64{
		b.scores: scores, b.commits: commits, b.seasons: seasons, b.rewards: rewards, b.failures: failures,
	} {
		ch <- prometheus.MustNewConstMetric(desc, prometheus.CounterValue, float64(n))
	}
}
