// SPDX-License-Identifier: MIT

// The queue for calls of SendReset, SendConfirm and SendNotice, which run after the response.

package account

import (
	"context"
)

const deliveryWorkers = 4

// deliver queues send, or returns errBusy.
func (a *Accounts) deliver(send func(context.Context)) error {
	select {
	case a.deliveries <- send:
		return nil
	default:
		return errBusy
	}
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

func (a *Accounts) deliverUntilStop(stop context.Context) error {
	for {
		select {
		case send := <-a.deliveries:
			ctx, cancel := context.WithTimeout(stop, requestTimeout)
			send(ctx)
			cancel()
		case <-stop.Done():
			if n := len(a.deliveries); n > 0 {
				a.warn("account: password resets, confirmations or notices dropped at shutdown", "count", n)
			}
			return nil
		}
	}
}
