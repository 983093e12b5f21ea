// SPDX-License-Identifier: MIT

package leaderboard

import "sync/atomic"

// stats count the work of the boards on one node, since its start.
type stats struct{ scores, commits, seasons, rewards, failures atomic.Int64 }

// LeaderboardStats is for package observe/prom, which finds the service with server.Shared.
func (v *service) LeaderboardStats() (scores, commits, seasons, rewards, paymentFailures int64) {
	s := &v.stats
	return s.scores.Load(), s.commits.Load(), s.seasons.Load(), s.rewards.Load(), s.failures.Load()
}
