// SPDX-License-Identifier: MIT

// The end of an attached session. Its client cannot resume, so the replies to its last requests are written first.

package gate

import (
	"cmp"
	"errors"
	"io"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/troupe-go/troupe/gate/internal/frame"
)

// lastReplyTime is how long a gate waits for a reply from another node after the request has ended.
// A reply that has arrived can wait for the node's receiver until longestReplyTime.
const (
	lastReplyTime    = 100 * time.Millisecond
	longestReplyTime = 5 * time.Second
)

// awaitRequests waits until the accepted requests have run, or the session has ended.
func (s *session) awaitRequests() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for s.state == sessionOpen && (s.running || len(s.inbox) > 0) {
		s.changed.Wait()
	}
}

// awaitReplies is awaitRequests that also waits for the last reply, which the result of its call can overtake.
func (s *session) awaitReplies() {
	s.awaitRequests()
	if !s.mayExpectReply() {
		return
	}
	if left := lastReplyTime - s.sinceLastRequest(); left > 0 {
		time.Sleep(left)
	}
	s.awaitReceivedPushes()
}

func (s *session) sinceLastRequest() time.Duration {
	return time.Since(s.g.begun) - time.Duration(s.attached.lastEnded.Load())
}

// mayExpectReply reports whether the reply to a request that has ended may still come from another node.
func (s *session) mayExpectReply() bool {
	c := s.g.cluster()
	isRecent := s.attached.lastEnded.Load() != 0 && s.sinceLastRequest() < longestReplyTime
	return isRecent && c != nil && c.hasPeers()
}

// kickDelay is how long a kicked client still gets messages. Those of other actors have no order with the kick,
// and those of a room wait for its next update.
const kickDelay = 100 * time.Millisecond

// kickAfterMessages reports false if the session must end at once, as during its login. Otherwise no further request
// begins. The session ends after kickDelay and the reply to its running request, but within Timeouts.Call.
func (s *session) kickAfterMessages(bye frame.Goodbye) bool {
	s.mu.Lock()
	isOpen := s.state == sessionOpen && s.issued > 0
	isFirst := isOpen && s.bye.Reason == 0
	if isFirst {
		s.bye = bye // also for any other end
		s.attached.kicked.Store(true)
	}
	s.mu.Unlock()
	if !isFirst {
		return isOpen
	}
	s.g.goUnlessStopped(func() {
		if limit := s.g.cfg.Timeouts.Call; limit > 0 {
			defer time.AfterFunc(limit, func() { s.end(bye) }).Stop()
		}
		_ = s.g.pause(kickDelay) // a stopping gate ends the session itself
		s.awaitReplies()
		s.end(bye)
	})
	return true
}

// disconnectAfter is link.disconnectAfter that returns only when the last frames are written.
func (c *attachedConn) disconnectAfter(err error) (reason string) {
	l, limit := c.link, c.link.g.cfg.Timeouts.Linger
	hasHungUp := errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF)
	if hasHungUp && !l.leaving() {
		c.finishHalfClosed()
		limit = max(limit, l.g.cfg.Timeouts.Write)
	}
	deadline := time.Now().Add(limit)
	reason = l.disconnectAfter(err)
	hasLingered := errors.Is(err, os.ErrDeadlineExceeded)
	if l.leaving() && !hasLingered {
		c.written.waitFor(time.Until(deadline))
	}
	return reason
}

// finishHalfClosed queues the last replies for a client that sends no more, but may still read.
func (c *attachedConn) finishHalfClosed() {
	s := c.link.s
	s.mu.Lock()
	c.hasHungUp = true
	s.mu.Unlock()
	s.g.tell(s, Offline, reasonConnectionLost)
	s.awaitReplies()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.detachQuietlyLocked(c.link, frame.Goodbye{Reason: frame.ReasonBye})
}

// disconnected ends the session of a connection that has been closed, after its accepted requests.
func (c *attachedConn) disconnected() {
	s := c.link.s
	s.awaitRequests()
	s.end(frame.Goodbye{Reason: cmp.Or(c.link.why, frame.ReasonBye)})
	c.awaitClose()
}

// drainAttached ends the attached sessions, which cannot move, at the pace of Drain. It closes done afterward.
// done is nil if there is nothing to wait for.
func (g *Gate) drainAttached() (done <-chan struct{}) {
	all := slices.DeleteFunc(g.snapshot(), func(s *session) bool { return s.attached == nil })
	if len(all) == 0 || !g.enter() {
		return nil
	}
	ended := make(chan struct{})
	go func() {
		defer g.wg.Done()
		defer close(ended)
		var ending sync.WaitGroup
		defer ending.Wait()
		for step := range slices.Chunk(all, max(drainStep, len(all)/drainSteps)) {
			for _, s := range step {
				s.attached.draining.Store(true)
				ending.Go(func() {
					s.awaitReplies()
					s.end(frame.Goodbye{Reason: frame.ReasonShutdown})
				})
			}
			if g.pause(drainInterval) != nil {
				return
			}
		}
	}()
	return ended
}
