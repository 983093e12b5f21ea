// SPDX-License-Identifier: MIT

// The nodes of the partitions' readers.

package mq

import (
	"slices"

	"github.com/troupe-go/troupe"
)

// placeReader assigns the readers to the nodes round-robin. With so few
// readers, a hash would put several on one node.
func placeReader(id troupe.Ref, hosts []troupe.Host, _ int) int {
	return int(uint64(id.ID) % uint64(len(hosts)))
}

// readerHosts returns the names of the nodes that can run a partition's reader, in order.
func readerHosts(node *troupe.Node) (names []string) {
	for _, m := range node.Members() {
		if !m.Draining && slices.Contains(m.Kinds, partitionKind) {
			names = append(names, m.Name)
		}
	}
	slices.Sort(names)
	return names
}

// moveAfter is for how many checks the nodes must stay the same before a reader moves. A move pauses
// its partition for a second or two, so a node that restarts should cause none.
const moveAfter = 30

// placementCheck tracks whether a reader still runs where placeReader wants it.
type placementCheck struct {
	hosts  []string // at the last check
	stable int      // checks since they have changed
}

// shouldMove is called once a second. It reports true once for a set of nodes.
func (s *placementCheck) shouldMove(p partition, self string, hosts []string) bool {
	if !slices.Equal(hosts, s.hosts) {
		s.hosts, s.stable = hosts, 0
	}
	s.stable++
	return s.stable == moveAfter && len(hosts) > 0 && hosts[int(p)%len(hosts)] != self
}
