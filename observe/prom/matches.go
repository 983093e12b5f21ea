// SPDX-License-Identifier: MIT

// The metrics of matchmaking and of rooms.

package prom

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/troupe-go/troupe"
)

// matchSource is what matchmaking.Part shares. It bounds the number of queue names.
type matchSource interface {
	MatchmakingStats(visit func(queue string, waiting, matches, aborts, seats, timeouts int64, waited time.Duration))
}

// matches reads its source at each scrape.
type matches struct {
	source                                 matchSource
	waiting, begun, aborts, wait, timeouts *prometheus.Desc
}

func newMatches(node *troupe.Node, source matchSource) prometheus.Collector {
	desc := func(name, help string) *prometheus.Desc {
		return prometheus.NewDesc(DefaultNamespace+"_matchmaking_"+name, help, []string{"queue"}, prometheus.Labels{"node": node.Name()})
	}
	return matches{
		source:   source,
		waiting:  desc("waiting_players", "Players who wait in a queue of this node."),
		begun:    desc("matches_total", "Matches that have begun."),
		aborts:   desc("aborts_total", "Matches that Config.Begin has aborted."),
		wait:     desc("wait_seconds", "Waiting time of the players who got a seat."),
		timeouts: desc("timeouts_total", "Searches that have reached Limits.MaxWait."),
	}
}

// Describe implements prometheus.Collector.
func (m matches) Describe(ch chan<- *prometheus.Desc) {
	for _, desc := range []*prometheus.Desc{m.waiting, m.begun, m.aborts, m.wait, m.timeouts} {
		ch <- desc
	}
}

// Collect implements prometheus.Collector.
func (m matches) Collect(ch chan<- prometheus.Metric) {
	m.source.MatchmakingStats(func(queue string, waiting, begun, aborts, seats, timeouts int64, waited time.Duration) {
		ch <- prometheus.MustNewConstMetric(m.waiting, prometheus.GaugeValue, float64(waiting), queue)
		ch <- prometheus.MustNewConstMetric(m.begun, prometheus.CounterValue, float64(begun), queue)
		ch <- prometheus.MustNewConstMetric(m.aborts, prometheus.CounterValue, float64(aborts), queue)
		ch <- prometheus.MustNewConstMetric(m.timeouts, prometheus.CounterValue, float64(timeouts), queue)
		ch <- prometheus.MustNewConstSummary(m.wait, uint64(seats), waited.Seconds(), nil, queue)
	})
}

// roomSource is what room.Part shares.
type roomSource interface {
	RoomStats(visit func(kind string, opened, refused, completed, aborted, paused, joined, joinsRefused int64))
	HouseStats(visit func(kind, mode string, won, paid int64))
}

// rooms reads its source at each scrape.
type rooms struct {
	source                              roomSource
	opened, refused, completed, aborted *prometheus.Desc
	paused, joined, joinsRefused        *prometheus.Desc
	houseWon, housePaid                 *prometheus.Desc
}

func newRooms(node *troupe.Node, source roomSource) prometheus.Collector {
	desc := func(name, help string, labels ...string) *prometheus.Desc {
		return prometheus.NewDesc(DefaultNamespace+"_rooms_"+name, help, append([]string{"kind"}, labels...), prometheus.Labels{"node": node.Name()})
	}
	return rooms{
		source:       source,
		opened:       desc("opened_total", "Rooms that have opened."),
		refused:      desc("refused_total", "Openings that a player, the rules or a failure has prevented."),
		completed:    desc("completed_total", "Rooms that have ended with results."),
		aborted:      desc("aborted_total", "Rooms that have ended without results."),
		paused:       desc("paused_total", "Pauses of rooms whose rules or commands panic, or whose state does not load."),
		joined:       desc("joins_total", "Seats that players have taken by joining."),
		joinsRefused: desc("joins_refused_total", "Requests to join that a room has refused."),
		houseWon:     desc("house_won_total", "Stakes that have moved to the house.", "mode"),
		housePaid:    desc("house_paid_total", "Stakes that the house has paid.", "mode"),
	}
}

// Describe implements prometheus.Collector.
func (r rooms) Describe(ch chan<- *prometheus.Desc) { prometheus.DescribeByCollect(r, ch) }

// Collect implements prometheus.Collector.
func (r rooms) Collect(ch chan<- prometheus.Metric) {
	emit := func(kind string, counts map[*prometheus.Desc]int64) {
		for desc, n := range counts {
			ch <- prometheus.MustNewConstMetric(desc, prometheus.CounterValue, float64(n), kind)
		}
	}
	r.source.RoomStats(func(kind string, opened, refused, completed, aborted, paused, joined, joinsRefused int64) {
		emit(kind, map[*prometheus.Desc]int64{r.opened: opened, r.refused: refused, r.completed: completed, r.aborted: aborted})
		emit(kind, map[*prometheus.Desc]int64{r.paused: paused, r.joined: joined, r.joinsRefused: joinsRefused})
	})
	r.source.HouseStats(func(kind, mode string, won, paid int64) {
		ch <- prometheus.MustNewConstMetric(r.houseWon, prometheus.CounterValue, float64(won), kind, mode)
		ch <- prometheus.MustNewConstMetric(r.housePaid, prometheus.CounterValue, float64(paid), kind, mode)
	})
}
