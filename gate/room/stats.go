// SPDX-License-Identifier: MIT

package room

import "sync/atomic"

// stats count the rooms of one kind on one node, since its start.
type stats struct{ opened, refused, completed, aborted, paused, joined, joinsRefused atomic.Int64 }

func (s *stats) countEnd(aborted bool) {
	if aborted {
		s.aborted.Add(1)
	} else {
		s.completed.Add(1)
	}
}

// RoomStats is for package observe/prom, which finds the service with server.Shared.
func (s *service) RoomStats(visit func(kind string, opened, refused, completed, aborted, paused, joined, joinsRefused int64)) {
	for kind, n := range s.stats {
		visit(kind, n.opened.Load(), n.refused.Load(), n.completed.Load(), n.aborted.Load(), n.paused.Load(), n.joined.Load(), n.joinsRefused.Load())
	}
}

// HouseStats has what the shards of the books on this node have booked. The sum over all nodes is that of the game.
func (s *service) HouseStats(visit func(kind, mode string, won, paid int64)) {
	for _, a := range s.booked.all() {
		visit(a.Kind, a.Mode, a.Sums.Won, a.Sums.Paid)
	}
}
