// SPDX-License-Identifier: MIT

package compat

import (
	"context"
	"errors"
	"sync/atomic"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/mq"
)

// raise keeps the messages of a stored world in the queue and their outboxes until the queue has more partitions.
type raise struct {
	troupe.Carrier
	queue *mq.Queue
	done  atomic.Bool
}

// accept is for the policy of the receivers.
func (r *raise) accept() error {
	if !r.done.Load() {
		return errors.New("not before the raise")
	}
	return nil
}

// Carry implements troupe.Carrier.
func (r *raise) Carry(ctx context.Context, from troupe.Ref, letters []troupe.Letter) (uint64, error) {
	if err := r.accept(); err != nil {
		return 0, err
	}
	return r.Carrier.Carry(ctx, from, letters)
}

// install must precede the node's start.
func (r *raise) install(node *troupe.Node, queue *mq.Queue) {
	r.queue = queue
	r.Carrier, _ = troupe.Service[troupe.Carrier](node)
	troupe.Provide[troupe.Carrier](node, r)
}

func (r *raise) run(h *harness) {
	h.t.Helper()
	h.check(r.queue.Wait(h.ctx))
	h.check(r.queue.RaisePartitions(h.ctx, 4))
	r.done.Store(true)
}

// variants returns the ways to resume a world, by the suffix of the test's name: as it is, and in the
// first database also with a raise.
func (d database) variants() map[string]*raise {
	all := map[string]*raise{"": nil}
	if d.name == databases[0].name {
		all["/raised"] = new(raise)
	}
	return all
}
