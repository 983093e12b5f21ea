// SPDX-License-Identifier: MIT

package troupe

import "sync"

// ActorTopicEntries counts the entries of a node's tables of actor topics.
func ActorTopicEntries(n *Node) (count int) {
	t := &n.actorTopics
	for _, table := range []*sync.Map{&t.audiences, &t.interests, &t.resuming} {
		for range table.Range {
			count++
		}
	}
	return count
}
