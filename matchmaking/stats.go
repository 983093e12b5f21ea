// SPDX-License-Identifier: MIT

package matchmaking

import (
	"maps"
	"sync"
	"time"
)

const (
	// maxLabels bounds the queues of a node that have their own metrics. Later ones share otherQueues.
	maxLabels = 64
	// otherQueues is the name of no queue.
	otherQueues = ""
)

// stats count the work of the queues on one node, since its start.
type stats struct {
	mu      sync.Mutex
	byLabel map[string]*counts
	waiting map[string]sample // by queue
}

type counts struct {
	waiting, matches, aborts, seats, timeouts int64
	waited                                    time.Duration // of all seats
}

// sample is the number of waiting players in a round. It lapses, because the queue may have left the node.
type sample struct {
	players int
	at      time.Time
}

func newStats() *stats { return &stats{byLabel: map[string]*counts{}, waiting: map[string]sample{}} }

// of needs the lock.
func (s *stats) of(queue string) *counts {
	if s.byLabel[queue] == nil && len(s.byLabel) >= maxLabels {
		queue = otherQueues
	}
	if s.byLabel[queue] == nil {
		s.byLabel[queue] = &counts{}
	}
	return s.byLabel[queue]
}

func (s *stats) setWaiting(queue string, players int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.of(queue) // the counters begin at 0
	if players == 0 {
		delete(s.waiting, queue)
	} else {
		s.waiting[queue] = sample{players, time.Now()}
	}
}

// countMatch records the result of Config.Begin.
func (s *stats) countMatch(m *matchData) {
	s.mu.Lock()
	defer s.mu.Unlock()
	c := s.of(m.Queue)
	if m.Result == eventAborted {
		c.aborts++
		return
	}
	c.matches++
	for _, p := range m.Parties {
		c.seats += int64(len(p.Members))
		c.waited += p.Waited * time.Duration(len(p.Members))
	}
}

func (s *stats) countTimeout(queue string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.of(queue).timeouts++
}

// MatchmakingStats is for package observe/prom, which finds the value with server.Shared. visit runs under the lock.
func (s *stats) MatchmakingStats(visit func(queue string, waiting, matches, aborts, seats, timeouts int64, waited time.Duration)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.DeleteFunc(s.waiting, func(_ string, last sample) bool { return time.Since(last.at) > silenceLimit })
	for queue, last := range s.waiting {
		s.of(queue).waiting += int64(last.players)
	}
	for label, c := range s.byLabel {
		visit(label, c.waiting, c.matches, c.aborts, c.seats, c.timeouts, c.waited)
		c.waiting = 0
	}
}
