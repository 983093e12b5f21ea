// SPDX-License-Identifier: MIT

// The queue for calls of SendReset, SendConfirm and SendNotice, which run after the response.

package account

import (
	"context"
	"sync"
	"time"

	"github.com/troupe-go/troupe/server"
)

const (
	deliveryWorkers = 4
	// lastDeliveriesTime is how long a stopping server waits for its deliveries.
	lastDeliveriesTime = 5 * time.Second
)

// A deliveryQueue has the tokens and notices that wait for a worker.
type deliveryQueue struct {
	mu      sync.Mutex
	waiting chan func(context.Context)
	closed  bool
}

// add reports false if the queue is full or closed.
func (q *deliveryQueue) add(send func(context.Context)) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.closed {
		return false
	}
	select {
	case q.waiting <- send:
		return true
	default:
		return false
	}
}

func (q *deliveryQueue) close() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.closed = true
	close(q.waiting)
}

// deliver queues send, or returns errBusy.
func (a *Accounts) deliver(send func(context.Context)) error {
	if a.deliveries.add(send) {
		return nil
	}
	a.limits.Warn(a.log, "account: too many deliveries are waiting, or the server stops; check the mail server, or make the Send functions faster")
	return errBusy
}

// sendNotice queues the notice of a new password that is stored.
func (a *Accounts) sendNotice(r *record, action string) {
	if a.cfg.SendNotice == nil {
		return
	}
	account := r.account()
	failed := func(why string) {
		a.log.Error("account: notice of a new password not sent", "account", account.ID, "err", why)
	}
	err := a.deliver(func(ctx context.Context) {
		_, err := callGame(ctx, a, "SendNotice", func(ctx context.Context) (any, error) { return nil, a.cfg.SendNotice(ctx, account, action) })
		if err != nil {
			failed(withoutURL(err))
		}
	})
	if err != nil {
		failed("too many deliveries are waiting")
	}
}

// startDeliveries starts the workers. At a stop they empty the queue, within lastDeliveriesTime and half of the part's time.
func (a *Accounts) startDeliveries(s *server.Server) {
	ended := make(chan struct{}, deliveryWorkers)
	for range deliveryWorkers {
		s.Go(func(stop context.Context) error {
			a.deliverUntilStop(stop)
			ended <- struct{}{}
			return nil
		})
	}
	s.OnStop(func(ctx context.Context) error { // it runs before the workers are canceled
		a.deliveries.close()
		wait := lastDeliveriesTime
		if deadline, ok := ctx.Deadline(); ok {
			wait = min(wait, time.Until(deadline)/2)
		}
		ctx, cancel := context.WithTimeout(ctx, wait)
		defer cancel()
		for range deliveryWorkers {
			select {
			case <-ended:
			case <-ctx.Done():
			}
		}
		a.dropDeliveries()
		return nil
	})
}

// dropDeliveries empties the closed queue.
func (a *Accounts) dropDeliveries() {
	dropped := 0
	for range a.deliveries.waiting {
		dropped++
	}
	if dropped > 0 {
		a.log.Warn("account: password resets, confirmations or notices dropped at shutdown; check the mail server, and let the players ask again", "count", dropped)
	}
}

func (a *Accounts) deliverUntilStop(stop context.Context) {
	for {
		select {
		case send, open := <-a.deliveries.waiting:
			if !open {
				return
			}
			ctx, cancel := context.WithTimeout(stop, requestTimeout)
			send(ctx)
			cancel()
		case <-stop.Done():
			return
		}
	}
}
