// SPDX-License-Identifier: MIT

// The queue's part of the command check-restart.

package mq

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"
)

// followTime is how long a reader may take to reach the end of its stream in one check.
const followTime = 5 * time.Second

// restartCheck implements the restartChecker of package server.
type restartCheck struct{ q *Queue }

// CheckNode fails unless this node can send, and its readers receive new messages.
func (c restartCheck) CheckNode(ctx context.Context) error {
	if c.q.isUnused() || len(c.q.votersWithoutQueue()) > 0 {
		return nil
	}
	if _, err := c.q.openForSenders(ctx, mainStream); err != nil {
		return err
	}
	at := c.q.here()
	if at.server == nil && slices.Contains(at.layout.Servers, c.q.node.Name()) {
		return errors.New("its queue server does not run")
	}
	if catchingUp(at.server) {
		return errors.New("its queue server is catching up")
	}
	return eachAtOnce(c.q.readings(), func(r *reading) error {
		if err := r.awaitBarrier(ctx); err != nil {
			return fmt.Errorf("the queue's stream %s: %w", r.part.name(c.q.cfg.Name), err)
		}
		return nil
	})
}

// awaitBarrier stores an empty message, and waits until the reader has read it. The write also shows
// which servers of an idle stream are behind.
func (r *reading) awaitBarrier(ctx context.Context) error {
	d := r.current()
	if d == nil {
		return errors.New("delivery has not begun")
	}
	if err := d.s.catchUp(ctx); err != nil {
		return err
	}
	state, _, err := d.s.state(ctx)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, followTime)
	defer cancel()
	for d.seen.Load() < state.LastSeq {
		if !sleep(ctx, r.ctx, beginEvery) {
			return errors.New("delivery is behind")
		}
	}
	return nil
}

// CheckCluster fails unless every stream has a reader, a leader and current copies on all its servers.
func (c restartCheck) CheckCluster(ctx context.Context) error {
	if len(c.q.votersWithoutQueue()) > 0 { // a rolling upgrade adds or removes the queue
		return nil
	}
	o := c.q.overview(ctx)
	if o.Trouble != "" {
		return fmt.Errorf("the queue is not ready: %s", o.Trouble)
	}
	for _, s := range o.Servers {
		if !s.Current {
			return fmt.Errorf("the queue server %s is down or behind", s.Name)
		}
	}
	embedded := len(c.q.cfg.Servers) == 0
	if embedded && c.q.node.Quorum().Voting() >= maxServers && len(o.Servers) < maxServers {
		return fmt.Errorf("the queue has %d of %d servers", len(o.Servers), maxServers)
	}
	return nil
}
