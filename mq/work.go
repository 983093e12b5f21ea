// SPDX-License-Identifier: MIT

package mq

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"runtime/debug"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// The bounds of work.
const (
	// workAtOnce is how many events a node's worker handles at a time.
	workAtOnce = 16
	// workTime is how long a function may take before its event is given to another one.
	workTime = 30 * time.Second
	workMax  = 5 * time.Minute // between tries of a failing event
)

// Work calls do for each event of that name, of any actor: once on some node that works for
// group, at least. It may come again after an error, a crash or 30 s, and in any order; after
// Config.Tries errors it is given up, and logged. Events since the first Work of that group
// count. name and group are letters, digits, '-' and '_'.
//
// It returns at once; the work ends with Stop.
func Work[T any](q *Queue, group, name string, do func(ctx context.Context, event T) error) error {
	for _, word := range []string{group, name} {
		if word == "" || strings.Trim(word, wordLetters) != "" {
			return fmt.Errorf("%w: work on %q for %q: want letters, digits, '-' and '_'", ErrConfig, name, group)
		}
	}
	handle := func(ctx context.Context, data []byte) (err error) {
		defer func() {
			if v := recover(); v != nil {
				q.log.Error("mq: panic in work", "event", name, "group", group, "panic", fmt.Sprint(v), "stack", string(debug.Stack()))
				err = fmt.Errorf("panic: %v", v)
			}
		}()
		var event T
		if err := json.Unmarshal(data, &event); err != nil {
			return err
		}
		return do(ctx, event)
	}
	q.done.Go(func() {
		for q.ctx.Err() == nil {
			s, err := q.open(q.ctx)
			if err == nil {
				err = q.work(s, group, name, handle)
				q.lost(s)
			}
			if q.ctx.Err() == nil && !errors.Is(err, ErrNotReady) {
				q.log.Info("mq: work begins anew", "event", name, "group", group, "err", err)
			}
			sleep(q.ctx, nil, readLater)
		}
	})
	return nil
}

const wordLetters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_"

// work handles events until something goes wrong.
func (q *Queue) work(s *stream, group, name string, do func(context.Context, []byte) error) error {
	consumer, err := s.events.CreateOrUpdateConsumer(q.ctx, jetstream.ConsumerConfig{
		Durable: group + "-" + name, FilterSubject: s.name + ".*.*.event." + name, DeliverPolicy: jetstream.DeliverNewPolicy,
		AckPolicy: jetstream.AckExplicitPolicy, AckWait: workTime,
	})
	if err != nil {
		return err
	}
	messages, err := consumer.Messages(jetstream.PullMaxMessages(workAtOnce))
	if err != nil {
		return err
	}
	defer messages.Stop()
	defer context.AfterFunc(q.ctx, messages.Stop)()
	slots := make(chan struct{}, workAtOnce)
	defer func() {
		for range workAtOnce { // those under way
			slots <- struct{}{}
		}
	}()
	for {
		m, err := messages.Next(jetstream.NextMaxWait(idleMax))
		if errors.Is(err, nats.ErrTimeout) {
			continue
		}
		if err != nil {
			return err
		}
		slots <- struct{}{}
		go func() {
			defer func() { <-slots }()
			q.workOn(m, group, name, do)
		}()
	}
}

// workOn handles one event, and says how that went. Without an answer it comes again.
func (q *Queue) workOn(m jetstream.Msg, group, name string, do func(context.Context, []byte) error) {
	ctx, cancel := context.WithTimeout(q.ctx, workTime)
	defer cancel()
	err := do(ctx, m.Data())
	if err == nil {
		_ = m.Ack()
		return
	}
	tries := uint64(1)
	if meta, metaErr := m.Metadata(); metaErr == nil {
		tries = meta.NumDelivered
	}
	if tries >= uint64(q.cfg.Tries) {
		q.log.Error("mq: an event was given up", "event", name, "group", group, "from", m.Subject(), "tries", tries, "err", err)
		_ = m.TermWithReason("given up")
		return
	}
	_ = m.NakWithDelay(min(100*time.Millisecond<<min(tries-1, 16), workMax))
}
