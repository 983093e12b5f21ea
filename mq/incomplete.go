// SPDX-License-Identifier: MIT

// The rolling upgrade that adds the queue to a game, and its rollback.
//
// While a voter runs a program without the queue, the embedded servers may have no majority. The nodes with the
// queue must serve anyway, and check-restart must pass. Durable messages wait in their senders' outboxes.

package mq

import (
	"maps"
	"slices"
	"sync"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/serving"
)

// missingParts tracks the voters whose program has no queue. Any goroutine may call its methods.
type missingParts struct {
	registers serving.Registers[troupe.Member]

	mu sync.Mutex
	// voters keeps a name while its node is down, which it is during its upgrade.
	voters map[string]bool
	// excused is true from the first such voter until the queue works without one.
	excused bool
}

// update applies the node's view of the cluster, and returns the sorted names of the voters without the queue.
// needed has the voters that count. If it is empty, all do.
func (p *missingParts) update(members []troupe.Member, needed []string) []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.voters == nil {
		p.voters = make(map[string]bool)
	}
	for _, m := range members {
		p.voters[m.Name] = m.Voter && !p.registers(m, kindName)
	}
	maps.DeleteFunc(p.voters, func(name string, lacksQueue bool) bool {
		counts := len(needed) == 0 || slices.Contains(needed, name)
		return !lacksQueue || !counts
	})
	p.excused = p.excused || len(p.voters) > 0
	return slices.Sorted(maps.Keys(p.voters))
}

// excuse returns the result of a check of the queue as it counts for the node's readiness.
func (p *missingParts) excuse(err error) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if err == nil && len(p.voters) == 0 {
		p.excused = false
	}
	if p.excused {
		return nil
	}
	return err
}

// votersWithoutQueue returns those that should run an embedded server, or may be chosen for one.
func (q *Queue) votersWithoutQueue() []string {
	if len(q.cfg.Servers) > 0 {
		return nil
	}
	needed := q.here().layout.Servers
	if len(needed) < maxServers {
		needed = nil
		for _, v := range q.node.Voters() {
			needed = append(needed, v.Name)
		}
	}
	return q.missing.update(q.node.Members(), needed)
}
