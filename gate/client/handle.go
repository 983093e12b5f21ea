// SPDX-License-Identifier: MIT

package client

import (
	"errors"

	"github.com/troupe-go/troupe/gate/internal/frame"
)

// The client sends a separate acknowledgment after ackEvery sequenced frames or ackBytes bytes, unless a
// request or ping has carried one. From frame.VersionProbes on, it also acknowledges each probe.
const (
	ackEvery = 32
	ackBytes = 32 << 10
)

var errGap = errors.New("client: gap in the sequence numbers")

// handle acts on one frame after the welcome.
func (c *Client) handle(payload []byte, from *frame.Reader) error {
	kind, body, err := frame.Split(payload)
	if err != nil {
		return err
	}
	if c.leaving.Load() && kind != frame.KindGoodbye {
		return nil
	}
	switch kind {
	case frame.KindPush:
		p, err := frame.ParsePush(body)
		if err != nil {
			return err
		}
		if fresh, err := c.sequence(p.Seq, len(payload), false); !fresh {
			return err
		}
		if p.Seq == 0 {
			c.watch.streams()
		} else {
			c.watch.pushed()
		}
		if c.cfg.OnPush != nil {
			c.mirrors.used = c.mirrors.used || p.Event == liveEvent
			if !c.cfg.ReuseData {
				p.Data = append([]byte(nil), p.Data...)
			}
			c.cfg.OnPush(Push{Event: int32(p.Event), Data: p.Data, Volatile: p.Seq == 0})
		}
		return nil
	case frame.KindReply:
		r, err := frame.ParseReply(body)
		if err != nil {
			return err
		}
		if fresh, err := c.sequence(r.Seq, len(payload), r.Request == 0); !fresh {
			return err
		}
		c.reply(r)
		return nil
	case frame.KindLost:
		l, err := frame.ParseLost(body)
		if err != nil {
			return err
		}
		if fresh, err := c.sequence(l.Seq, len(payload), false); !fresh {
			return err
		}
		c.report(Event{State: Lossy, Lost: l.Count})
		return nil
	case frame.KindPong:
		p, err := frame.ParsePong(body)
		if err != nil {
			return err
		}
		c.pong(p)
		c.watch.answered(p)
		c.emptyStaleMirrors()
		return nil
	case frame.KindLane:
		return c.joinLane(body, from)
	case frame.KindGoodbye:
		return parseGoodbye(body)
	}
	return frame.ErrMalformed
}

// sequence checks the sequence number of a frame of size bytes and reports whether
// it is new.
func (c *Client) sequence(seq uint64, size int, isProbe bool) (fresh bool, err error) {
	if seq == 0 {
		return true, nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case seq <= c.lastSeq:
		return false, nil
	case seq != c.lastSeq+1:
		return false, errGap
	}
	c.lastSeq = seq
	c.unacked += size
	isAckDue := c.lastSeq-c.acked >= ackEvery || c.unacked >= ackBytes
	if isAckDue || isProbe && c.acksProbes {
		c.ackingLocked()
		ack := frame.Ack{Seq: c.lastSeq}
		c.writeLocked(ack.Append(nil))
	}
	return true, nil
}

// ackingLocked notes that the frame about to be written acknowledges everything.
func (c *Client) ackingLocked() { c.acked, c.unacked = c.lastSeq, 0 }

// reply completes the request that r answers. It also completes all earlier one-way requests, because the
// gate accepts requests in order.
func (c *Client) reply(r frame.Reply) {
	c.mu.Lock()
	var answered *request
	kept := c.pending[:0]
	for _, p := range c.pending {
		switch {
		case p.seq == r.Request:
			answered = p
		case p.seq < r.Request && p.done == nil:
		default:
			kept = append(kept, p)
		}
	}
	clear(c.pending[len(kept):])
	c.pending = kept
	c.mu.Unlock()
	if answered == nil || answered.done == nil {
		return
	}
	res := result{data: append([]byte(nil), r.Data...)}
	if r.Code != 0 {
		res = result{err: &StatusError{Code: r.Code, User: r.User, Text: r.Text}}
	}
	answered.done <- res
}
