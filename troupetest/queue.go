// SPDX-License-Identifier: MIT

package troupetest

import (
	"context"
	"slices"
	"sync"
	"testing"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/queue"
)

// Queue runs the queue of package mq on the nodes of a test, also in virtual time, and records its events and
// dead letters. The messages are in the database of the nodes, which must all use one store. All nodes
// join the same Queue:
//
//	queue := troupetest.NewQueue(t)
//	c := troupetest.Start(t, troupetest.Config{Setup: func(i int, n *troupe.Node) {
//		troupe.Provide(n, db[i])
//		queue.Join(n)
//	}, ...})
type Queue struct {
	// Before and After are optional hooks for fault injection. Set them before the first
	// node joins.
	//
	// Before is called before messages are stored. If it returns an error, the messages
	// are not stored and the sender receives the error, as when the queue is unavailable.
	//
	// After is called after the messages are stored. If it returns an error, the sender
	// receives that error although the messages are stored, as when a response is lost.
	Before, After func(from troupe.Ref, letters []troupe.Letter) error

	t testing.TB

	mu      sync.Mutex
	brokers []*queue.Queue
	dead    []DeadLetter
	events  []Event
	// recorded identifies the events, which their senders can repeat.
	recorded map[eventID]bool
}

type eventID struct {
	from troupe.Ref
	sent int64
}

// Event is an event that an actor published with troupe.PublishDurable.
type Event struct {
	From troupe.Ref
	Name string
	JSON string
}

// DeadLetter is a durable message that could not be processed.
type DeadLetter struct {
	To     troupe.Ref
	From   string
	Method string
	Reason string
	Tries  int
}

// NewQueue returns a queue, which stops when the test ends.
func NewQueue(t testing.TB) *Queue {
	q := &Queue{t: t, recorded: make(map[eventID]bool)}
	t.Cleanup(q.stop)
	return q
}

func (q *Queue) stop() {
	q.mu.Lock()
	brokers := slices.Clone(q.brokers)
	q.mu.Unlock()
	for _, broker := range brokers {
		if err := broker.Stop(context.Background()); err != nil {
			q.t.Errorf("troupetest: %v", err)
		}
	}
}

// Join lets the actors of a node send and process durable messages, with the default settings. Call it before Start.
func (q *Queue) Join(n *troupe.Node) {
	if _, err := q.join(n, queue.Config{}); err != nil {
		q.t.Errorf("troupetest: join the queue: %v", err)
	}
}

// join is a queue.Joiner.
func (q *Queue) join(n *troupe.Node, cfg queue.Config) (broker *queue.Queue, err error) {
	cfg.OnDead = func(d *queue.DeadLetter) {
		m := &d.Message
		q.mu.Lock()
		defer q.mu.Unlock()
		q.dead = append(q.dead, DeadLetter{To: broker.Receiver(m), From: broker.Sender(m), Method: m.Method, Reason: d.Reason, Tries: d.Tries})
	}
	if broker, err = queue.Join(n, cfg); err != nil {
		return nil, err
	}
	troupe.Provide[troupe.Carrier](n, carrier{broker, q})
	q.mu.Lock()
	defer q.mu.Unlock()
	q.brokers = append(q.brokers, broker)
	return broker, nil
}

// Dead returns the dead letters, oldest first.
func (q *Queue) Dead() []DeadLetter {
	q.mu.Lock()
	defer q.mu.Unlock()
	return slices.Clone(q.dead)
}

// Events returns the published events, in order of arrival.
func (q *Queue) Events() []Event {
	q.mu.Lock()
	defer q.mu.Unlock()
	return slices.Clone(q.events)
}

// carrier adds the hooks and the record of events to a node's broker.
type carrier struct {
	troupe.Carrier
	q *Queue
}

// Carry implements troupe.Carrier.
func (c carrier) Carry(ctx context.Context, from troupe.Ref, letters []troupe.Letter) (uint64, error) {
	if c.q.Before != nil {
		if err := c.q.Before(from, letters); err != nil {
			return 0, err
		}
	}
	stored, err := c.Carrier.Carry(ctx, from, letters)
	c.q.recordEvents(from, letters, stored)
	if err == nil && c.q.After != nil {
		if err := c.q.After(from, letters); err != nil {
			return 0, err
		}
	}
	return stored, err
}

func (q *Queue) recordEvents(from troupe.Ref, letters []troupe.Letter, stored uint64) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, l := range letters {
		if id := (eventID{from, l.At}); l.To.IsZero() && l.Number <= stored && !q.recorded[id] {
			q.recorded[id] = true
			q.events = append(q.events, Event{From: from, Name: l.Method, JSON: string(l.Args)})
		}
	}
}
