// SPDX-License-Identifier: MIT

package troupe

import (
	"maps"
	"sync"
	"time"
)

// keepNotifications is how long a connection must stay up until a notification counts as delivered. The
// transport detects a broken connection within seconds.
const keepNotifications = time.Minute

// sentNotifications has the recent notifications for watchers on other nodes (V4). Times are those of Node.now.
type sentNotifications struct {
	mu        sync.Mutex
	bySession map[uint64]*sentToNode
}

// sentToNode has two generations of notifications, by the numbers of their requests.
type sentToNode struct {
	newer, older map[uint64]watchFrame
	since        int64 // the start of newer, or the last reconnect
	down         bool
}

func (s *sentNotifications) ofLocked(session uint64) *sentToNode {
	if s.bySession == nil {
		s.bySession = make(map[uint64]*sentToNode)
	}
	if s.bySession[session] == nil {
		s.bySession[session] = &sentToNode{newer: make(map[uint64]watchFrame)}
	}
	return s.bySession[session]
}

func (s *sentNotifications) add(request uint64, f watchFrame, now int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	sent := s.ofLocked(f.to)
	if !sent.down && time.Duration(now-sent.since) >= keepNotifications {
		sent.older = sent.newer
		sent.newer = make(map[uint64]watchFrame)
		sent.since = now
	}
	sent.newer[request] = f
}

func (s *sentNotifications) find(session, request uint64) (watchFrame, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	sent := s.bySession[session]
	if sent == nil {
		return watchFrame{}, false
	}
	if f, ok := sent.older[request]; ok {
		return f, true
	}
	f, ok := sent.newer[request]
	return f, ok
}

func (s *sentNotifications) connectionChanged(session uint64, up bool, now int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	sent := s.ofLocked(session)
	sent.down = !up
	sent.since = now
}

// dropDead forgets the notifications for nodes that have left.
func (s *sentNotifications) dropDead(cl *cluster) {
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.DeleteFunc(s.bySession, func(session uint64, _ *sentToNode) bool { return !cl.alive(session) })
}
