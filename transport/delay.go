// SPDX-License-Identifier: MIT

package transport

import "time"

// maxBatchDelay is the largest Config.BatchDelay.
const maxBatchDelay = 100 * time.Millisecond

// delayLocked reports whether the queue may wait for more frames, see Config.BatchDelay. If so, c's
// writer will write it when the delay is over.
func (l *lane) delayLocked(c *conn) bool {
	d := l.ep.cfg.BatchDelay
	if d == 0 || l.id != LaneMessages || l.q.bytes >= min(segmentBytes, l.q.maxBytes/2) || l.q.count >= l.q.maxFrames/2 {
		return false
	}
	if !c.delayed {
		c.delayed = true
		c.delay.Reset(d)
	}
	return true
}

// endDelay ends the batch delay. If frames are queued, it gives the writer the right to write.
func (c *conn) endDelay() {
	l := c.lane
	l.mu.Lock()
	defer l.mu.Unlock()
	c.delayed = false
	if l.conn == c && !l.writing && !l.q.empty() {
		l.writing, c.holdsWrite = true, true
	}
}
