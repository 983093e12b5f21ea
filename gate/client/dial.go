// SPDX-License-Identifier: MIT

package client

import (
	"context"
	"errors"
	"sync"

	"github.com/troupe-go/troupe/internal/sleep"
)

// login asks for a ticket.
func (c *Client) login(ctx context.Context) (Ticket, error) {
	ctx, cancel := context.WithTimeout(ctx, c.cfg.ConnectTimeout)
	defer cancel()
	return c.cfg.Login(ctx)
}

// dialed is the result of a dial.
type dialed struct {
	ticket Ticket
	conn   stream
	err    error
}

// dial opens a connection to the gate of first. A host without power does not refuse a connection, so
// while that dial hangs, the client also dials the other gates that Login names. The first connection
// that opens is the result. No dial is given up for another one, because the link may only be slow.
func (c *Client) dial(ctx context.Context, first Ticket) dialed {
	ctx, cancel := context.WithTimeout(ctx, c.cfg.ConnectTimeout)
	defer cancel()
	var dials sync.WaitGroup
	result, started := make(chan dialed, 1), make(map[string]bool)
	start := func(ticket Ticket) {
		if started[ticket.Addr] {
			return
		}
		started[ticket.Addr] = true
		dials.Go(func() {
			conn, err := c.open(ctx, ticket.Addr)
			if err != nil && ticket != first {
				return
			}
			select {
			case result <- dialed{ticket, conn, err}:
				cancel()
			default:
				if err == nil {
					_ = conn.Close()
				}
			}
		})
	}
	start(first)
	c.askForGates(ctx, start)
	dials.Wait()
	return <-result
}

// askForGates passes the tickets of Login to found, with growing pauses, until ctx ends or Login
// refuses. A refusal does not end the client here, because a resume needs no ticket.
func (c *Client) askForGates(ctx context.Context, found func(Ticket)) {
	for pause := c.cfg.SilenceTimeout / 2; pause > 0 && sleep.For(ctx, pause); pause += pause / 2 {
		ticket, err := c.login(ctx)
		var later *AccountError
		switch {
		case ctx.Err() != nil, errors.Is(err, ErrRefused):
			return
		case errors.As(err, &later):
			pause = max(pause, later.RetryAfter)
		case err == nil:
			found(ticket)
		}
	}
}
