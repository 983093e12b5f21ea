// SPDX-License-Identifier: MIT

package admission

import "time"

// A loginPace limits the logins that start with each release, so that they use the spare CPU time and no
// more. Without it, each release would overload the node, which then pauses all logins.
//
// A CPU quota does not lower the pace. Small releases cost several times as much CPU time per login,
// so they would exhaust the quota too.
//
// It is not safe for concurrent use.
type loginPace struct {
	limit   float64 // logins per release
	started float64 // moving average of the logins per release
	credit  float64 // the fraction of a login that earlier releases have left
	calm    int     // releases that the limit has restricted since it last fell
}

const (
	minPace = 2
	// paceGrowth is the relative growth of the limit per release, for each calm release before it. The limit
	// therefore stays near the last overload for a while, and then doubles within 0.4 s.
	paceGrowth    = 0.001
	maxPaceGrowth = 0.1
)

func (p *loginPace) reset() { *p = loginPace{limit: minWindow, started: minWindow} }

// observe takes the scheduler latency before a release. The limit falls if the last release has left a backlog.
func (p *loginPace) observe(latency time.Duration) {
	if latency <= releaseEvery {
		return
	}
	share := max(float64(releaseEvery)/float64(latency), 0.5)
	p.limit = max(min(p.limit, p.started)*share, minPace)
	p.calm = 0
}

// grant returns how many of the waiting logins may start.
func (p *loginPace) grant(waiting int) int {
	allowed := p.limit + p.credit
	count := min(waiting, int(allowed))
	p.credit = allowed - float64(int(allowed))
	p.started += (float64(count) - p.started) / 8
	if count < waiting {
		p.calm++
		p.limit *= 1 + min(paceGrowth*float64(p.calm), maxPaceGrowth)
	}
	return count
}
