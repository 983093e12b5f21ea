// SPDX-License-Identifier: MIT

// The pending messages and reminders in the command check-documents.

package server

import (
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/undelivered"
	"github.com/troupe-go/troupe/orm"
)

// queueReader is shared by the queue's part.
type queueReader interface {
	// ReadQueued adds the messages that wait in the queue. found is false if the database has no copy of them.
	ReadQueued(ctx context.Context, store orm.Store, tally *undelivered.Tally) (found bool, err error)
}

type messageCheck struct {
	tally      *undelivered.Tally
	queue      queueReader // nil without a queue
	queueFound bool
}

func (s *Server) newMessageCheck(kinds []troupe.KindInfo, formerKinds map[string]string) *messageCheck {
	queue, _ := Shared[queueReader](s)
	return &messageCheck{tally: undelivered.NewTally(kinds, formerKinds), queue: queue}
}

func (c *messageCheck) readQueue(ctx context.Context, store orm.Store) (err error) {
	if c.queue != nil {
		c.queueFound, err = c.queue.ReadQueued(ctx, store, c.tally)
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
	if c.queue != nil && !c.queueFound {
		fmt.Fprintln(out, "  Messages in the queue are not counted, because this database has no copy of them. The queue page shows whether any wait.")
	}
	return problems
}
