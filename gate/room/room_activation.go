// SPDX-License-Identifier: MIT

// A room whose OnActivate fails after Start. It gets no turn, so Start itself pauses and ends it.

package room

import (
	"context"
	"time"
)

// maxFailedStarts is the number of failed activations from which a room pauses.
const maxFailedStarts = 3

// activationWatch is a troupe.Attachment that reports an instance which ends before its first turn.
type activationWatch struct {
	activated bool
	succeeded func()
	failed    func()
}

func (*activationWatch) TurnEnd() {}

func (*activationWatch) Deactivate(context.Context) error { return nil }

func (w *activationWatch) Activated() {
	w.activated = true
	w.succeeded()
}

func (w *activationWatch) InstanceEnded() {
	if !w.activated {
		w.failed()
	}
}

// watchActivation counts a failure of this activation, and acts on those before it. Heartbeats and the watchdog cause the next.
func (r *roomCore) watchActivation(ctx context.Context) error {
	d, ref, failures := &r.record.Data, r.self, &r.service.failedStarts
	// An instance that fails must not recall its players: their heartbeats would start the next one at once.
	r.Attach(&activationWatch{succeeded: r.recallPlayers, failed: func() { failures.add(ref) }})
	count := failures.take(ref).count
	if count > 0 {
		r.service.monitor.want() // for pauseEnd
	}
	switch {
	case count < maxFailedStarts:
		return nil
	case d.Finished || d.Aborted:
		return r.endInStart(ctx)
	case !d.isPaused():
		r.beginPause("its OnActivate keeps failing", wallClock())
		r.resumeAt = 0 // as soon as an instance gets a turn
		return r.announcePause(ctx)
	case time.Now().After(r.pauseEnd()) && d.lasts():
		r.releaseAll() // the room gets no message, so it cannot know who has left
		return r.endInStart(ctx)
	case time.Now().After(r.pauseEnd()):
		r.abort("it has exceeded Rules.MaxPause, because its OnActivate keeps failing")
		return r.endInStart(ctx)
	}
	return nil
}

func (r *roomCore) announcePause(ctx context.Context) error {
	r.publish()
	r.report()
	for _, m := range r.record.Data.Members {
		if m.Status != Gone && !m.Left {
			send(r, m.Player, pauseNotice{From: r.self, Paused: true})
		}
	}
	return r.save(ctx)
}

// endInStart delivers the results that are fixed, and then deletes a room that has ended.
func (r *roomCore) endInStart(ctx context.Context) error {
	d := &r.record.Data
	r.decide(ctx)
	err := r.save(ctx)
	if err != nil {
		return err
	}
	var owed []member
	for m := range d.stays {
		if r.awaitsDelivery(m) && time.Now().After(m.Retry) {
			owed = append(owed, *m)
		}
	}
	limited, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	for _, m := range owed {
		if limited.Err() == nil {
			sent := d.deliveryTo(&m)
			reply, err := call[settleReply](limited, r, m.Player, r.requestFor(&m, sent))
			r.delivered(sent, reply, err)
		}
	}
	r.bookInStart(ctx)
	if r.isComplete() {
		return r.deleteDocuments(ctx)
	}
	return r.save(ctx)
}
