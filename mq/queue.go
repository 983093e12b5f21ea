// SPDX-License-Identifier: MIT

package mq

import (
	"context"
	"fmt"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/queue"
)

// ErrNotReady means that the queue is unavailable, because the database is, or because a partition is moving to
// another node. The messages of actors wait in their outboxes meanwhile.
var ErrNotReady = queue.ErrNotReady

var errNilQueue = fmt.Errorf("%w: the *Queue is nil: add mq.Part to the server's parts", ErrConfig)

// Queue is a node's part of the queue. Any goroutine may call its methods.
type Queue struct {
	node   *troupe.Node
	broker *queue.Queue
}

// Join adds the queue to a node, so that its actors can send and receive durable messages. Call it on
// each node before Start, and provide the node's *orm.DB. It does not block.
//
// If the database needs the command import-queue, the queue logs an error and stays unavailable.
func Join(node *troupe.Node, cfg Config) (*Queue, error) { return join(queue.Join, node, cfg) }

func join(joiner queue.Joiner, node *troupe.Node, cfg Config) (*Queue, error) {
	settings := cfg.internal()
	settings.Convert = (&converter{node: node}).convert
	broker, err := joiner(node, settings)
	if err != nil {
		return nil, err
	}
	q := &Queue{node, broker}
	troupe.Provide(node, q)
	return q, nil
}

// Stop ends the work of Work, and waits for it. Call it after the node's Stop, and before the database is closed.
func (q *Queue) Stop(ctx context.Context) error { return q.broker.Stop(ctx) }

// Wait returns when the queue is available, or with ErrNotReady when ctx ends. Calling it is optional.
func (q *Queue) Wait(ctx context.Context) error { return q.broker.Wait(ctx) }

// RaisePartitions spreads the receivers over count partitions, which run on different nodes and commit
// independently. count is 2, 4, 8, 16 or 32, and cannot be lowered again. Messages continue meanwhile.
// Operators use the command "queue partitions".
//
// It fails with ErrConfig for another count. It blocks until all partitions run, or fails with ErrNotReady when
// ctx ends. A raise that has begun completes by itself.
func (q *Queue) RaisePartitions(ctx context.Context, count int) error {
	return q.broker.RaisePartitions(ctx, count)
}

// Problem is a lasting fault that needs an operator: its effect, its cause and its remedy.
type Problem = queue.Problem

// Problems returns the lasting faults that this node sees, the oldest first. Each was logged once as
// an error, and the console shows each as a finding. It does not block.
func (q *Queue) Problems() []Problem { return q.broker.Problems() }
