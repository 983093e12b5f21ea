// SPDX-License-Identifier: MIT

package transporttest

import (
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/troupe-go/troupe/transport"
)

// Recorder is a Handler that keeps what it is given.
type Recorder struct {
	// OnFrame runs in HandleFrame when set.
	OnFrame func(from transport.Link, lane transport.Lane, frame []byte)

	mu      sync.Mutex
	changed chan struct{}
	frames  []Frame
	drops   []Frame
	events  []transport.PeerEvent
	batches int
}

// Frame is a received or dropped frame.
type Frame struct {
	Node string
	Lane transport.Lane
	Data []byte
	Err  error
}

func (r *Recorder) update(f func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	f()
	if r.changed != nil {
		close(r.changed)
		r.changed = nil
	}
}

// HandleFrame implements transport.Handler.
func (r *Recorder) HandleFrame(from transport.Link, lane transport.Lane, frame []byte) {
	if r.OnFrame != nil {
		r.OnFrame(from, lane, frame)
	}
	data := append([]byte(nil), frame...)
	r.update(func() { r.frames = append(r.frames, Frame{Node: from.Peer().NodeID, Lane: lane, Data: data}) })
}

// HandleBatchEnd implements transport.Handler.
func (r *Recorder) HandleBatchEnd(transport.Link, transport.Lane) {
	r.update(func() { r.batches++ })
}

// HandleDrop implements transport.Handler.
func (r *Recorder) HandleDrop(to transport.Link, lane transport.Lane, frame []byte, reason error) {
	data := append([]byte(nil), frame...)
	r.update(func() { r.drops = append(r.drops, Frame{Node: to.Peer().NodeID, Lane: lane, Data: data, Err: reason}) })
}

// HandlePeer implements transport.Handler.
func (r *Recorder) HandlePeer(ev transport.PeerEvent) {
	r.update(func() { r.events = append(r.events, ev) })
}

// Until waits until cond holds; it is called with the records locked.
func (r *Recorder) Until(t *testing.T, what string, cond func(frames, drops []Frame, events []transport.PeerEvent) bool) {
	t.Helper()
	deadline := time.NewTimer(waitTimeout)
	defer deadline.Stop()
	for {
		r.mu.Lock()
		if cond(r.frames, r.drops, r.events) {
			r.mu.Unlock()
			return
		}
		if r.changed == nil {
			r.changed = make(chan struct{})
		}
		changed := r.changed
		r.mu.Unlock()
		select {
		case <-changed:
		case <-deadline.C:
			r.mu.Lock()
			defer r.mu.Unlock()
			t.Fatalf("never: %s; have %d frames, %d drops, events %+v", what, len(r.frames), len(r.drops), r.events)
		}
	}
}

// WaitFrames waits for n frames and returns them.
func (r *Recorder) WaitFrames(t *testing.T, n int) (got []Frame) {
	t.Helper()
	r.Until(t, fmt.Sprintf("%d frames", n), func(frames, _ []Frame, _ []transport.PeerEvent) bool {
		got = frames
		return len(frames) >= n
	})
	return got
}

// WaitDown waits for a lane to go down and returns the reason.
func (r *Recorder) WaitDown(t *testing.T) (reason error) {
	t.Helper()
	r.Until(t, "a connection goes down", func(_, _ []Frame, events []transport.PeerEvent) bool {
		for _, ev := range events {
			if !ev.Up {
				reason = ev.Err
				return true
			}
		}
		return false
	})
	return reason
}
