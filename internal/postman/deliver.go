// SPDX-License-Identifier: MIT

// Delivery to one receiver: batches, retries and dead-lettering.

package postman

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/backoff"
	"github.com/troupe-go/troupe/internal/due"
)

// serve delivers messages to one actor until none is left or an attempt fails.
func (p *Postman) serve(l *receiver) {
	for p.ctx.Err() == nil {
		messages, pause := p.batch(l)
		if messages != nil {
			pause = p.deliver(l, messages)
		}
		if pause > 0 {
			p.retry(l, pause)
		}
		if pause > 0 || messages == nil {
			return
		}
	}
}

// retry serves a receiver again after a pause.
func (p *Postman) retry(l *receiver, pause time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.ended {
		return
	}
	p.setAsideLocked(l)
	if l.resumed && !l.awaySince.IsZero() {
		pause = p.backoff(0, pause)
	}
	l.resumed = false
	failures := l.pauses
	l.pauses++
	l.timer = time.AfterFunc(pause, func() { p.retries.run(failures, func() { p.serve(l) }) })
}

// backoff returns the pause after the given number of earlier failures.
func (p *Postman) backoff(failures int, limit time.Duration) time.Duration {
	return max(backoff.Backoff{Min: p.cfg.RetryMin, Max: limit}.Pause(failures), time.Millisecond)
}

// batch returns the next messages for an actor, or how long to wait for them. If both are zero, the actor has no
// more messages, and its receiver was removed.
func (p *Postman) batch(l *receiver) ([]Letter, time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	limit := MaxBatch
	if l.single {
		limit = 1
	}
	messages := l.cached
	for _, e := range l.waiting[:min(limit, len(l.waiting))] {
		messages = append(messages, e.Letter)
	}
	for l.aside && len(messages) == 0 {
		from, last := l.next, l.last
		p.mu.Unlock()
		found, err := p.cfg.Fetch(p.ctx, l.to, from, last, limit)
		p.mu.Lock()
		if err != nil {
			l.reason = err.Error()
			return nil, p.backoff(l.pauses, 2*LateAfter)
		}
		messages = found
		if last == l.last { // else a message was added meanwhile
			break
		}
	}
	if len(messages) == 0 {
		delete(p.receivers, l.to)
		p.changed()
		return nil, 0
	}
	size := 0
	for i := range messages {
		size += len(messages[i].Args)
		if size > MaxBytes && i > 0 {
			return messages[:i], 0
		}
	}
	return messages, 0
}

// deliver hands messages over and returns how long to wait before the next ones.
func (p *Postman) deliver(l *receiver, messages []Letter) time.Duration {
	if messages[0].Invalid != "" {
		return p.reject(l, messages)
	}
	if i := slices.IndexFunc(messages, func(l Letter) bool { return l.Doubt != "" }); i == 0 {
		return p.addDeadLetter(l, messages[0], messages[0].Doubt, 0, p.backoff(l.pauses, awayMax))
	} else if i > 0 {
		messages = messages[:i]
	}
	release, err := due.Admit(p.ctx, p.cfg.Wakeups, l.to)
	if err != nil {
		return 0 // the worker is closed
	}
	arrivals := make([]troupe.Arrival, len(messages))
	for i := range messages {
		arrivals[i] = messages[i].Arrival
	}
	late := time.AfterFunc(LateAfter, func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.setAsideLocked(l)
	})
	ctx, cancel := context.WithTimeout(p.ctx, callLimit)
	taken, err := p.cfg.HandOver(ctx, l.to, arrivals)
	cancel()
	release()
	late.Stop()
	if p.ctx.Err() != nil {
		return 0
	}
	done := 0
	if err == nil {
		for done < len(messages) && !taken.Done.Less(messages[done].At) {
			done++
		}
	}
	if done > 0 && p.cfg.Taken != nil {
		p.cfg.Taken(messages[:done])
	}
	p.finish(l, messages[:done], true)
	if done == len(messages) {
		return 0
	}
	why, tries, pause := p.failed(l, messages[done], len(messages), taken, err)
	if tries == 0 {
		return pause
	}
	return p.addDeadLetter(l, messages[done], why, tries, pause)
}

// reject dead-letters invalid messages. Their order does not matter, so it does that concurrently.
func (p *Postman) reject(l *receiver, messages []Letter) time.Duration {
	errs := make([]error, len(messages))
	var all sync.WaitGroup
	for i := range messages {
		if !messages[i].Skip {
			all.Go(func() { errs[i] = p.cfg.Bury(p.ctx, messages[i], messages[i].Invalid, 0) })
		}
	}
	all.Wait()
	if errors.Join(errs...) != nil {
		return p.backoff(l.pauses, awayMax)
	}
	p.cfg.Logger.Warn("troupe: invalid durable messages rejected", "count", len(messages), "from", messages[0].From, "why", messages[0].Invalid)
	if p.cfg.Rejected != nil {
		p.cfg.Rejected(messages[len(messages)-1].At.Seq)
	}
	p.finish(l, messages, false)
	return 0
}

// finish records messages that are done. reached says that the actor has processed them.
func (p *Postman) finish(l *receiver, messages []Letter, reached bool) {
	if len(messages) == 0 {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	last := messages[len(messages)-1].At.Seq
	l.failing, l.tries, l.away, l.pauses, l.reason, l.single, l.cached = 0, 0, 0, 0, "", false, nil
	if reached {
		l.awaySince = time.Time{}
	}
	if l.aside {
		l.next = max(l.next, last+1)
		p.changed()
		return
	}
	for len(l.waiting) > 0 && l.waiting[0].At.Seq <= last {
		p.closeLocked(l.waiting[0])
		l.waiting = l.waiting[1:]
	}
	l.since = time.Time{}
	p.advanceLocked()
}

// failed records why a message was not processed. tries is above 0 if it is to be dead-lettered.
func (p *Postman) failed(l *receiver, head Letter, batch int, taken troupe.Taken, err error) (why string, tries int, pause time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if l.failing != head.At.Seq {
		l.failing, l.tries, l.away, l.misses, l.since = head.At.Seq, 0, 0, 0, time.Now()
	}
	p.setAsideLocked(l)
	if len(head.Args) <= maxCached {
		l.cached = []Letter{head}
	}
	if l.reason = taken.Failed; err != nil {
		l.reason = err.Error()
	}
	var giveUp bool
	switch {
	case errors.Is(err, troupe.ErrPanic) && batch > 1:
		l.single = true
		pause = p.backoff(0, awayMax)
	case err == nil || errors.Is(err, troupe.ErrPanic):
		l.awaySince, pause = time.Time{}, p.backoff(l.tries, p.cfg.RetryMax)
		l.tries++
		giveUp = taken.Hopeless || l.tries >= p.cfg.Tries
	default:
		if l.awaySince.IsZero() {
			l.awaySince = time.Now()
		}
		pause = p.backoff(l.misses, awayMax)
		l.misses++
		l.away++
		stored := head.Stored
		if stored.IsZero() {
			stored = l.since
		}
		giveUp = time.Since(stored) > p.cfg.GiveUp && time.Since(l.awaySince) > min(p.cfg.GiveUp, awayMin)
	}
	if giveUp {
		tries = l.tries + l.away
	}
	return l.reason, tries, pause
}

// addDeadLetter dead-letters a message. It stores the dead letter first. Then it moves the receiver's offset
// past the message, so that the message has no effect if it is read again. It returns pause if the
// dead letter cannot be stored.
func (p *Postman) addDeadLetter(l *receiver, head Letter, why string, tries int, pause time.Duration) time.Duration {
	if !head.Skip { // else it is a dead letter already
		if err := p.cfg.Bury(p.ctx, head, why, tries); err != nil {
			return pause // Bury reports its own errors
		}
		p.cfg.Logger.Warn("troupe: durable message dead-lettered", "to", l.to, "method", head.Method, "from", head.From, "why", why)
	}
	ctx, cancel := context.WithTimeout(p.ctx, callLimit)
	defer cancel()
	skip := troupe.Arrival{At: head.At, Partitions: head.Partitions, From: head.From, Method: head.Method, Skip: true}
	if _, err := p.cfg.HandOver(ctx, l.to, []troupe.Arrival{skip}); err != nil {
		p.cfg.Logger.Info("troupe: failed to move the receiver's offset past a dead letter", "to", l.to, "err", err)
	}
	p.finish(l, []Letter{head}, false)
	return 0
}
