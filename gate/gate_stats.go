// SPDX-License-Identifier: MIT

package gate

import "net"

// SessionStats describes one session, for operators' pages.
type SessionStats struct {
	Session  SessionRef
	Identity Identity
	Online   bool
	// Transport and Remote are those of the newest connection.
	Transport, Remote string
	// Connections counts the session's connections; more than one means that it was
	// resumed.
	Connections int
	// Requests counts executed requests, and Failed those with a status other than OK.
	Requests, Failed uint64
	// Pushes counts accepted pushes, and Dropped those that were dropped for any reason.
	Pushes, Dropped uint64
	// WindowBytes are buffered for a resume. QueueBytes are not written yet.
	WindowBytes, QueueBytes int
}

// List returns all sessions of the gate in no particular order. It locks each
// for a moment.
func (g *Gate) List() []SessionStats {
	all := g.snapshot()
	list := make([]SessionStats, 0, len(all))
	for _, s := range all {
		list = append(list, s.describe())
	}
	return list
}

// A tally is what a session counts for SessionStats.
type tally struct {
	transport                         string
	remote                            net.Addr
	connections                       int
	requests, failed, pushes, dropped uint64
}

func (s *session) describe() SessionStats {
	s.mu.Lock()
	defer s.mu.Unlock()
	d := SessionStats{
		Session: s.ref(), Identity: s.who, Online: s.link != nil,
		Transport: s.stats.transport, Connections: s.stats.connections,
		Requests: s.stats.requests, Failed: s.stats.failed, Pushes: s.stats.pushes, Dropped: s.stats.dropped,
		WindowBytes: s.out.windowBytes, QueueBytes: s.out.queueBytes,
	}
	if s.stats.remote != nil {
		d.Remote = s.stats.remote.String()
	}
	return d
}
