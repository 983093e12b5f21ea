// SPDX-License-Identifier: MIT

package transport

import "time"

// flood is the state of a lane on which one-way frames are queued faster than they are written.
//
// During a flood, the sender that fills a segment writes it inline, while the segment is still in
// its CPU cache. That saves up to 1/4 of the time per message. When the senders stop, the writer
// goroutine writes the last, partial segment. A frame with Meta.Now ends the flood.
type flood struct {
	on     bool
	served bool // a sender has written since the last call of endFlood
	urgent bool // a frame with Meta.Now was queued during a write: do not start a flood
}

const (
	// floodBytes is the backlog after a write that starts a flood. It is large enough that
	// floodPause is negligible compared with the time needed to process the backlog.
	floodBytes = 16 << 10
	// floodPause is the interval at which the writer checks whether a flood has stopped. Timer
	// granularity adds up to 1 ms.
	floodPause = 500 * time.Microsecond
)

// awaitsFullSegment reports whether the lane is flooded and holds a partial segment, which waits to be
// filled.
func (l *lane) awaitsFullSegment() bool {
	return l.flood.on && !l.q.empty() && l.q.bytes < segmentBytes
}

// joinFloodAndUnlock is called after each frame queued during a flood. It writes a segment inline
// once a whole one is queued.
func (l *lane) joinFloodAndUnlock(c *conn) {
	if l.awaitsFullSegment() {
		l.mu.Unlock()
		return
	}
	l.flood.served = true
	l.writeInlineAndUnlock(c)
}

func (l *lane) flooded() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.flood.on
}

// endFlood ends the flood if no sender has written since the last call, and gives the writer the
// right to write the remaining frames.
func (c *conn) endFlood() {
	l := c.lane
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.conn != c || !l.flood.on || l.writing {
		return
	}
	if l.flood.served {
		l.flood.served = false
		return
	}
	l.flood = flood{}
	if !l.q.empty() {
		l.writing, c.holdsWrite = true, true
	}
}
