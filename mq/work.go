// SPDX-License-Identifier: MIT

package mq

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"reflect"
	"runtime/debug"
	"strings"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/backoff"
	"github.com/troupe-go/troupe/internal/errorlog"
	"github.com/troupe-go/troupe/internal/show"
	"github.com/troupe-go/troupe/internal/userjson"
)

// The limits of consumer groups.
const (
	// workAtOnce is how many events a node's worker handles at a time.
	workAtOnce = 16
	// workTime is how long a worker may take for an event before the server
	// delivers it again.
	workTime = 30 * time.Second
	workMax  = 5 * time.Minute // between tries of a failing event
	// fetchTime bounds one request for events, so that a worker leaves a silent server.
	fetchTime = 4 * time.Second
	// reportTries is the try at which an event has failed for about a minute.
	reportTries = 10
	// jetstreamMaxAckPending is the server's default, which consumers of older versions have.
	jetstreamMaxAckPending = 1000
)

// Work joins a consumer group: it calls do for events of that name, from any actor. Each event is
// handled at least once by some node of the group, in any order, at most 16 at a time on a node. An
// event comes again after an error, a crash or 30 s. After Config.Tries errors it becomes a dead letter.
//
// The group gets all events that are published after its first call of Work, also if the queue is not
// available yet. name and group consist of a-z, A-Z, 0-9, '-' and '_'; name has at most
// troupe.MaxEventName bytes. Members of the event's JSON that T lacks are ignored.
//
// Work returns at once, and fails with ErrConfig only. The work ends with Stop.
func Work[T any](q *Queue, group, name string, do func(ctx context.Context, event T) error) error {
	if q == nil {
		return errNilQueue
	}
	if err := checkGroup(group, name); err != nil {
		return err
	}
	w := &worker{q: q, group: group, event: name, since: time.Now(), slots: make(chan struct{}, workAtOnce)}
	w.do = func(ctx context.Context, m jetstream.Msg) (err error) {
		defer func() {
			if v := recover(); v != nil {
				q.log.Error("mq: panic in work", "event", name, "group", group, "panic", fmt.Sprint(v), "stack", string(debug.Stack()))
				err = fmt.Errorf("panic: %v", v)
			}
		}()
		var event T
		if err := userjson.UnmarshalSeparately(m.Data(), m.Headers().Get(headerProto), &event); err != nil {
			return withoutSecrets(err, reflect.TypeFor[T]())
		}
		return do(ctx, event)
	}
	q.done.Go(w.run)
	return nil
}

// withoutSecrets replaces the error of decoding an event that has secret fields. The error can quote a
// value, and goes to the log and to the dead letter.
func withoutSecrets(err error, event reflect.Type) error {
	var mismatch *json.UnmarshalTypeError
	switch {
	case !show.HasSecrets(event):
		return err
	case errors.As(err, &mismatch):
		member, _, _ := strings.Cut(mismatch.Field, ".") // since Go 1.27, the rest has the keys of secret maps
		return fmt.Errorf("a value in the event's member %q does not fit the type %v", member, mismatch.Type)
	}
	return fmt.Errorf("the event is not valid JSON for the type %v", event)
}

func checkGroup(group, event string) error {
	if err := cmp.Or(checkWord(group, math.MaxInt), checkWord(event, troupe.MaxEventName)); err != nil {
		return fmt.Errorf("%w: group or event name: %w", ErrConfig, err)
	}
	return nil
}

// worker is one call of Work.
type worker struct {
	q            *Queue
	group, event string
	since        time.Time
	do           func(context.Context, jetstream.Msg) error
	slots        chan struct{} // one for each event that is requested or being handled
}

func (w *worker) run() {
	q := w.q
	for q.ctx.Err() == nil {
		s, err := q.open(q.ctx)
		if err != nil {
			sleep(q.ctx, nil, readAgain)
			continue
		}
		err = w.consume(s)
		if errors.Is(err, jetstream.ErrStreamNotFound) {
			q.lost(s)
		}
		if sleep(q.ctx, nil, readLater) {
			q.problems.report(faultConsumer, fmt.Errorf("group %.100s, event %.100s: %w", w.group, w.event, err))
		}
	}
}

// consume handles events until something goes wrong. It requests only as many as it has free slots,
// because the server's workTime runs from delivery.
func (w *worker) consume(s *stream) error {
	ctx := w.q.ctx
	consumer, name, err := s.findGroup(ctx, w.group, w.event)
	if consumer == nil && err == nil {
		consumer, err = s.createConsumer(ctx, jetstream.ConsumerConfig{Durable: name, FilterSubject: s.eventFilter(w.event)}, w.since)
	}
	if err == nil && consumer.CachedInfo().Config.MaxAckPending == jetstreamMaxAckPending {
		c := consumer.CachedInfo().Config
		c.MaxAckPending = maxUnacknowledged
		if _, err = s.events.UpdateConsumer(ctx, c); isRefused(err, codeMaxAckPending) {
			err = nil
		}
	}
	for err == nil {
		select {
		case w.slots <- struct{}{}:
		case <-ctx.Done():
			return ctx.Err()
		}
		free := 1 + cap(w.slots) - len(w.slots) // only this goroutine takes slots
		for range free - 1 {
			w.slots <- struct{}{}
		}
		var got int
		got, err = s.fetchEvents(ctx, consumer, free, fetchTime, func(m jetstream.Msg) {
			w.q.done.Go(func() {
				defer func() { <-w.slots }()
				w.handle(s, name, m)
			})
		})
		for range free - got {
			<-w.slots
		}
		if got == 0 && err == nil { // requests to a consumer that was lost may go unanswered
			_, err = consumer.Info(ctx)
		}
	}
	return err
}

// fetchEvents calls got for at most limit events as they arrive within wait, and returns their number.
func (s *stream) fetchEvents(ctx context.Context, from jetstream.Consumer, limit int, wait time.Duration, got func(jetstream.Msg)) (n int, err error) {
	ctx, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	batch, err := from.Fetch(limit, jetstream.FetchContext(ctx))
	if err != nil {
		return 0, err
	}
	for m := range batch.Messages() {
		got(m)
		n++
	}
	if err := batch.Error(); !errors.Is(err, context.DeadlineExceeded) {
		return n, err
	}
	return n, nil
}

// handle runs the function for one event and acknowledges it. If an acknowledgement is lost, the event
// comes again.
func (w *worker) handle(s *stream, consumer string, m jetstream.Msg) {
	q := w.q
	var err error
	if isFor(m, consumer) {
		ctx, cancel := context.WithTimeout(q.ctx, workTime)
		ctx, end := troupe.StartSpan(ctx, q.node, troupe.SpanInfo{Kind: troupe.SpanProcess, Method: w.event, Parent: traceOf(m.Headers())})
		err = w.do(ctx, m)
		end(err)
		cancel()
	}
	if err == nil {
		s.backup.noteHandled(consumer, m.Headers())
		_ = m.Ack()
		return
	}
	tries := 1
	if meta, metaErr := m.Metadata(); metaErr == nil {
		tries = int(meta.NumDelivered)
	}
	exhausted := tries >= q.cfg.Tries && q.ctx.Err() == nil
	if exhausted && q.hasRoomForEvents(q.ctx, s) == nil {
		unstored := q.deadLetterEvent(q.ctx, s, consumer, m, err.Error())
		if unstored == nil {
			q.log.Error("mq: event dead-lettered", "event", w.event, "group", w.group, "from", m.Subject(), "tries", tries, "err", err, errorlog.HasOwnFinding)
			return
		}
	}
	if tries >= reportTries && q.ctx.Err() == nil {
		q.problems.report(faultEvents, fmt.Errorf("group %.100s, event %.100s: %w", w.group, w.event, err))
	}
	_ = m.NakWithDelay(backoff.Backoff{Min: 100 * time.Millisecond, Max: workMax}.Pause(int(tries) - 1))
}

// isFor reports false for an event that was sent again for another consumer.
func isFor(m jetstream.Msg, consumer string) bool {
	only := m.Headers().Get(headerConsumer)
	return only == "" || only == consumer
}
