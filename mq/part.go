// SPDX-License-Identifier: MIT

package mq

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/commands"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/internal/queue"
	"github.com/troupe-go/troupe/server"
)

// Part returns the server part "queue": durable messages, reminders, events and the queue's admin page.
// The part shares its *Queue; see server.Shared.
func Part(cfg Config) server.Part {
	return server.Part{
		Name: "queue",
		Configure: func(_ context.Context, s *server.Server) error {
			s.Share(queue.Reader(eachPending))
			return nil
		},
		Setup: func(ctx context.Context, s *server.Server) error { return setUp(ctx, s, cfg) },
	}
}

func setUp(ctx context.Context, s *server.Server, cfg Config) error {
	store := private.Of(s.DB()).Store()
	if err := checkEarlierQueue(ctx, s, store); err != nil {
		return fmt.Errorf("mq: %w", err)
	}
	if err := queue.Prepare(ctx, store); err != nil {
		return fmt.Errorf("mq: %w", err)
	}
	if cfg.Metrics == nil {
		cfg.Metrics, _ = server.Shared[Metrics](s)
	}
	joiner, isTest := server.Shared[queue.Joiner](s)
	if !isTest {
		joiner = queue.Join
	}
	q, err := join(joiner, s.Node(), cfg)
	if err != nil {
		return err
	}
	s.OnStop(q.Stop)
	s.Share(q)
	commands.Handle(s, "queue remove-group", q.removeGroupCommand)
	commands.Handle(s, "queue partitions", q.raiseCommand)
	s.Admin().Mount("queue", Handler(q))
	return nil
}

// removeGroupCommand implements the command "queue remove-group".
func (q *Queue) removeGroupCommand(ctx context.Context, c commands.Call) (string, error) {
	group, event := c.Args[0], c.Args[1]
	existed, err := q.broker.RemoveGroup(ctx, group, event)
	if err != nil {
		return "", err
	}
	if !existed {
		return "", fmt.Errorf("nothing was removed: no group %q is subscribed to %q; check both names and their order", group, event)
	}
	return fmt.Sprintf("Removed the subscription of the group %s to %s.", group, event), nil
}

// raiseTime bounds the command "queue partitions".
const raiseTime = time.Minute

// raiseCommand implements the command "queue partitions".
func (q *Queue) raiseCommand(ctx context.Context, c commands.Call) (string, error) {
	count, err := strconv.Atoi(c.Args[0])
	if err != nil {
		return "", fmt.Errorf("%w: %.40q partitions: want 2, 4, 8, 16 or 32", troupe.ErrBadArguments, c.Args[0])
	}
	ctx, cancel := context.WithTimeout(ctx, raiseTime)
	defer cancel()
	if o := q.broker.Overview(ctx); o.Err == nil && o.Partitions == count {
		return fmt.Sprintf("Nothing was changed. Partitions: %d.", count), nil
	}
	if err := q.RaisePartitions(ctx, count); errors.Is(err, ErrConfig) {
		return "", fmt.Errorf("%w: %w", troupe.ErrBadArguments, err)
	} else if err != nil {
		return "", err
	}
	return fmt.Sprintf("Partitions: %d.", count), nil
}
