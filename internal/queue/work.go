// SPDX-License-Identifier: MIT

// The workers of consumer groups on a node.

package queue

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/backoff"
	"github.com/troupe-go/troupe/internal/sleep"
)

const (
	// workAtOnce is how many events a worker handles at a time.
	workAtOnce = 16
	// reportTries is the try at which an event has failed for about a minute.
	reportTries = 10
	// outagePause is how long a slot stays unused after ErrOutage.
	outagePause = time.Second
)

// ErrOutage, in the error of a worker's function, keeps that failure from counting toward Config.Tries.
var ErrOutage = errors.New("the event's destination is unavailable")

type worker struct {
	q            *Queue
	group, event string
	began        time.Time
	do           func(context.Context, *Message) error
	slots        chan struct{} // has an element for each event that is requested or being handled
}

// Work joins a consumer group: it calls do for the events of one name, until the queue stops. do must not change the
// message. Work returns at once, and fails only with ErrConfig.
func (q *Queue) Work(group, event string, do func(context.Context, *Message) error) error {
	if err := checkGroup(group, event); err != nil {
		return err
	}
	w := &worker{q: q, group: group, event: event, began: time.Now(), do: do, slots: make(chan struct{}, workAtOnce)}
	q.mu.Lock()
	q.unsubscribed = append(q.unsubscribed, w)
	q.mu.Unlock()
	q.spawn(w.run)
	return nil
}

func checkGroup(group, event string) error {
	if err := cmp.Or(CheckWord(group, math.MaxInt), CheckWord(event, troupe.MaxEventName)); err != nil {
		return fmt.Errorf("%w: group or event name: %w", ErrConfig, err)
	}
	return nil
}

// CheckWord refuses a name that is empty, is longer than limit, or has other characters than a-z, A-Z, 0-9, '-' and '_'.
func CheckWord(word string, limit int) error {
	const letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_"
	switch {
	case len(word) > limit:
		return fmt.Errorf("%.40q has %d bytes, the limit is %d", word, len(word), limit)
	case word == "" || strings.Trim(word, letters) != "":
		return fmt.Errorf("%.40q: want letters, digits, '-' and '_'", word)
	}
	return nil
}

// subscribeAll makes sure that the log knows this node's workers, before it gets the node's events.
func (q *Queue) subscribeAll(ctx context.Context) error {
	q.mu.Lock()
	workers := slices.Clone(q.unsubscribed)
	q.mu.Unlock()
	for _, w := range workers {
		if _, err := w.subscribe(ctx); err != nil {
			return err
		}
	}
	return nil
}

func (w *worker) subscribe(ctx context.Context) (id uint64, err error) {
	q := w.q
	response, err := subscribeOp.call(ctx, q, 0, subscribeRequest{w.group, w.event, time.Since(w.began)})
	if err == nil {
		q.mu.Lock()
		defer q.mu.Unlock()
		q.unsubscribed = slices.DeleteFunc(q.unsubscribed, func(other *worker) bool { return other == w })
	}
	return response.ID, err
}

func (w *worker) run() {
	q := w.q
	for pauses := (backoff.Backoff{Min: 20 * time.Millisecond, Max: time.Second}); q.ctx.Err() == nil; sleep.For(q.ctx, pauses.Next()) {
		id, err := w.subscribe(q.ctx)
		if errors.Is(err, troupe.ErrAccess) {
			return // the node is only a gateway, so other nodes do the work
		}
		for err == nil {
			if err = w.pull(id); err == nil {
				pauses.Reset()
			}
		}
		if q.ctx.Err() == nil && !errors.Is(err, troupe.ErrStopped) {
			q.problems.report(faultConsumer, fmt.Errorf("group %.100s, event %.100s: %w", w.group, w.event, err))
		}
	}
}

// pull requests as many events as the worker has free slots, because workTime begins at once.
func (w *worker) pull(id uint64) error {
	q := w.q
	select {
	case w.slots <- struct{}{}:
	case <-q.ctx.Done():
		return q.ctx.Err()
	}
	free := 1 + cap(w.slots) - len(w.slots) // only this goroutine takes slots
	for range free - 1 {
		w.slots <- struct{}{}
	}
	response, err := pullOp.callFrom(q.ctx, q, q.node, 0, pullRequest{id, q.node.Name(), free}) // a node that stops takes no events
	for range free - len(response.Loans) {
		<-w.slots
	}
	for _, l := range response.Loans {
		q.spawn(func() {
			defer func() { <-w.slots }()
			w.handle(id, &l)
		})
	}
	if response.IsUnknown {
		return errNoGroup
	}
	return err
}

func (w *worker) handle(id uint64, l *loan) {
	q := w.q
	parent, _ := troupe.ParseTraceparent(l.Message.Trace)
	ctx, cancel := context.WithTimeout(q.ctx, workTime)
	ctx, end := troupe.StartSpan(ctx, q.node, troupe.SpanInfo{Kind: troupe.SpanProcess, Method: w.event, Parent: parent})
	overdue := time.AfterFunc(lendTime, func() {
		q.problems.report(faultBlocked, fmt.Errorf("group %.100s, event %.100s: a call has not returned within %v", w.group, w.event, lendTime))
	})
	err := w.call(ctx, &l.Message)
	overdue.Stop()
	end(err)
	cancel()
	if q.ctx.Err() != nil {
		return
	}
	result := settleRequest{Group: id, Seq: l.Message.Seq, Loan: l.Number}
	if err != nil {
		result.Failure, result.IsOutage = cmp.Or(shorten(err.Error(), maxText), noText), errors.Is(err, ErrOutage)
	}
	if err != nil && l.Tries >= reportTries {
		q.problems.report(faultEvents, fmt.Errorf("group %.100s, event %.100s: %w", w.group, w.event, err))
	}
	_, _ = settleOp.call(q.ctx, q, 0, result) // after an error, the event comes again
	if result.IsOutage {
		sleep.For(q.ctx, outagePause)
	}
}

func (w *worker) call(ctx context.Context, m *Message) (err error) {
	defer func() {
		if v := recover(); v != nil {
			w.q.repeats.Error(w.q.log, "mq: panic in work", "event", w.event, "group", w.group, "panic", fmt.Sprint(v), "stack", string(debug.Stack()))
			err = fmt.Errorf("panic: %v", v)
		}
	}()
	return w.do(ctx, m)
}

// RemoveGroup deletes a subscription with its events, and reports whether it has existed. It blocks.
func (q *Queue) RemoveGroup(ctx context.Context, group, event string) (existed bool, err error) {
	if err := checkGroup(group, event); err != nil {
		return false, err
	}
	response, err := removeGroupOp.call(ctx, q, 0, subscribeRequest{Group: group, Event: event})
	return response.ID != 0, notReady(err)
}
