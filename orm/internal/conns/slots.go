// SPDX-License-Identifier: MIT

package conns

import (
	"container/list"
	"context"
	"sync"
)

// Slots is a semaphore whose size can change. It admits callers in the order of their arrival, except for
// WithPriority. It is safe for concurrent use.
type Slots struct {
	mu         sync.Mutex
	size, used int
	peak       int       // of used, since the last call of Peak
	waiting    list.List // of chan struct{}, which is closed when its caller gets a slot
	urgent     list.List // the same for callers with priority
}

type priorityKey struct{}

// WithPriority returns a context whose requests get a slot before all others that wait.
func WithPriority(ctx context.Context) context.Context {
	return context.WithValue(ctx, priorityKey{}, true)
}

// NewSlots returns a semaphore with size free slots.
func NewSlots(size int) *Slots { return &Slots{size: size} }

// Enter waits for a slot, or until ctx ends. Unless it fails, call Leave afterward.
func (s *Slots) Enter(ctx context.Context) error {
	s.mu.Lock()
	if s.used < s.size {
		s.take()
		s.mu.Unlock()
		return nil
	}
	admitted := make(chan struct{})
	queue := &s.waiting
	if ctx.Value(priorityKey{}) != nil {
		queue = &s.urgent
	}
	place := queue.PushBack(admitted)
	s.mu.Unlock()
	select {
	case <-admitted:
		return nil
	case <-ctx.Done():
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	select {
	case <-admitted:
		s.used--
		s.admit()
	default:
		queue.Remove(place)
	}
	return ctx.Err()
}

// Leave frees the slot of Enter.
func (s *Slots) Leave() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.used--
	s.admit()
}

// Resize changes the number of slots. Callers that have a slot keep it.
func (s *Slots) Resize(size int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.size = size
	s.admit()
}

// Size returns the number of slots.
func (s *Slots) Size() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.size
}

// Overdrawn reports whether more slots are in use than Resize has left.
func (s *Slots) Overdrawn() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.used > s.size
}

// Peak returns the most slots that were in use at once since its last call.
func (s *Slots) Peak() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	peak := s.peak
	s.peak = s.used
	return peak
}

func (s *Slots) take() {
	s.used++
	s.peak = max(s.peak, s.used)
}

func (s *Slots) admit() {
	for _, queue := range [...]*list.List{&s.urgent, &s.waiting} {
		for s.used < s.size && queue.Len() > 0 {
			s.take()
			close(queue.Remove(queue.Front()).(chan struct{}))
		}
	}
}
