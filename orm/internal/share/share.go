// SPDX-License-Identifier: MIT

// Package share limits the queries of a store to a part of its connections, so that loads and saves
// pass them.
//
// Queries get half of the connections, and scans half of those. Waiting queries of different classes
// take turns, so many queries of one class delay a query of another class by one turn. A store holds
// a slot only during one request to its database, so nested queries cannot deadlock.
package share

import (
	"context"
	"math"
	"slices"
	"sync"
)

// Share admits the queries of one store. It is safe for concurrent use.
type Share struct {
	mu                   sync.Mutex
	maxQueries, maxScans int
	queries, scans       int      // running; a scan counts in both
	queues               []*queue // in the order of their turns; none is empty
}

// queue holds the waiting queries of a class, oldest first. A query's channel is closed when it gets a slot.
type queue struct {
	class   Class
	waiting []chan struct{}
}

// New returns the share of a pool with that many connections. Zero means a pool without a limit.
func New(conns int) *Share {
	s := new(Share)
	s.Resize(conns)
	return s
}

// Resize adapts the share to a new size of the pool. Running queries continue.
func (s *Share) Resize(conns int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.maxQueries = (conns + 1) / 2
	if conns == 0 {
		s.maxQueries = math.MaxInt
	}
	s.maxScans = max(1, s.maxQueries/2)
	for admitted := true; admitted; {
		admitted = s.admitNext()
	}
}

// Enter waits for a slot, or until ctx ends. Unless it fails, call Leave with the same class afterward.
func (s *Share) Enter(ctx context.Context, c Class) error {
	if c.cost == lookup {
		return nil
	}
	admitted := s.takeOrQueue(c)
	if admitted == nil {
		return nil
	}
	select {
	case <-admitted:
		return nil
	case <-ctx.Done():
	}
	withdrawn := s.withdraw(c, admitted)
	if !withdrawn {
		s.Leave(c)
	}
	return ctx.Err()
}

// Leave frees the slot of Enter.
func (s *Share) Leave(c Class) {
	if c.cost == lookup {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.count(c, -1)
	s.admitNext()
}

// admitNext gives a free slot to the query whose turn it is, and reports false if no query can use one.
func (s *Share) admitNext() bool {
	i := slices.IndexFunc(s.queues, func(q *queue) bool { return s.hasSlot(q.class) })
	if i < 0 {
		return false
	}
	q := s.queues[i]
	s.count(q.class, 1)
	close(q.waiting[0])
	q.waiting = q.waiting[1:]
	s.queues = slices.Delete(s.queues, i, i+1)
	if len(q.waiting) > 0 {
		s.queues = append(s.queues, q)
	}
	return true
}

// takeOrQueue returns nil if it has taken a slot. That passes no waiting query that could use the
// slot, because Leave hands its slot on.
func (s *Share) takeOrQueue(c Class) chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.hasSlot(c) {
		s.count(c, 1)
		return nil
	}
	i := s.queueOf(c)
	if i < 0 {
		i = len(s.queues)
		s.queues = append(s.queues, &queue{class: c})
	}
	admitted := make(chan struct{})
	s.queues[i].waiting = append(s.queues[i].waiting, admitted)
	return admitted
}

// withdraw removes a waiting query. It reports false if the query has got a slot meanwhile.
func (s *Share) withdraw(c Class, admitted chan struct{}) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	select {
	case <-admitted:
		return false
	default:
	}
	i := s.queueOf(c)
	q := s.queues[i]
	at := slices.Index(q.waiting, admitted)
	q.waiting = slices.Delete(q.waiting, at, at+1)
	if len(q.waiting) == 0 {
		s.queues = slices.Delete(s.queues, i, i+1)
	}
	return true
}

func (s *Share) queueOf(c Class) int {
	return slices.IndexFunc(s.queues, func(q *queue) bool { return q.class == c })
}

func (s *Share) hasSlot(c Class) bool {
	if c.cost == scan && s.scans >= s.maxScans {
		return false
	}
	return s.queries < s.maxQueries
}

func (s *Share) count(c Class, change int) {
	s.queries += change
	if c.cost == scan {
		s.scans += change
	}
}
