// SPDX-License-Identifier: MIT

// The pending messages and reminders in the command check-documents.

package server

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/queue"
	"github.com/troupe-go/troupe/internal/undelivered"
	"github.com/troupe-go/troupe/orm"
)

type messageCheck struct {
	tally *undelivered.Tally
	queue queue.Reader // nil without a queue
	// isInNATS reports that the database does not have the queue's messages yet.
	isInNATS bool
}

func (s *Server) newMessageCheck(kinds []troupe.KindInfo, formerKinds map[string]string) *messageCheck {
	reader, _ := Shared[queue.Reader](s)
	return &messageCheck{tally: undelivered.NewTally(kinds, formerKinds), queue: reader}
}

func (c *messageCheck) readQueue(ctx context.Context, store orm.Store) error {
	if c.queue == nil {
		return nil
	}
	err := c.queue(ctx, store, c.tally.AddQueued)
	if c.isInNATS = errors.Is(err, queue.ErrNotImported); c.isInNATS {
		return nil
	}
	return err
}

// print returns the number of handlers with messages that would fail.
func (c *messageCheck) print(out io.Writer) (problems int64) {
	handlers := c.tally.Finish()
	switch {
	case len(handlers) > 0:
		fmt.Fprintln(out, "pending messages:")
	case c.queue != nil:
		fmt.Fprintln(out, "pending messages: none")
	}
	for _, h := range handlers {
		fmt.Fprintf(out, "  %s: %s and %s in outboxes", printable(h.Name), counted(h.Reminders, "reminder"), counted(h.Messages, "message"))
		if h.Queued > 0 {
			fmt.Fprintf(out, ", %d in the queue", h.Queued)
		}
		fmt.Fprintln(out)
		if h.Failing > 0 {
			problems++
			fmt.Fprintf(out, "    %d would fail\n    cause: %s\n    for example: %s\n", h.Failing, printable(h.Cause.Error()), printable(strings.Join(h.Examples, ", ")))
		}
	}
	if c.isInNATS {
		fmt.Fprintln(out, "  Messages in the queue are not counted, because they are still in NATS. This build starts only after their import; see docs/operate/import-queue.md.")
	}
	return problems
}
