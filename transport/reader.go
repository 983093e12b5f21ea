// SPDX-License-Identifier: MIT

package transport

import (
	"errors"
	"fmt"
	"io"
)

// runRead delivers received frames until the connection ends, and then reports the end and redials.
// prev is the lane's previous connection, or nil.
func (c *conn) runRead(prev *conn) {
	l := c.lane
	defer l.ep.wg.Done()
	if prev != nil {
		<-prev.readDone
	}
	h := l.ep.handler
	h.HandlePeer(PeerEvent{Link: l.link, Peer: c.peer, Lane: l.id, Up: true})
	l.report(c.tooLarge, ErrFrameTooLarge)
	c.tooLarge = nil
	err := c.read(h)
	if errors.Is(err, ErrMalformed) || errors.Is(err, ErrFrameTooLarge) {
		c.closeWithReason(err)
		_, _ = io.CopyN(io.Discard, c.nc, 1<<20) // let the reason arrive before a reset
	}
	c.fail(err)
	l.mu.Lock()
	err = c.err
	l.mu.Unlock()
	l.ep.cfg.Metrics.Disconnected(l.id, err)
	h.HandlePeer(PeerEvent{Link: l.link, Peer: c.peer, Lane: l.id, Err: err})
	close(c.readDone)
	var ce *ConnError
	if errors.As(err, &ce) && ce.Remote && errors.Is(err, ErrSuperseded) {
		l.link.Close(err) // the peer knows a newer incarnation of this node: do not redial
		return
	}
	l.redial()
}

func (c *conn) read(h Handler) error {
	l := c.lane
	dec := decoder{maxFrameBytes: l.ep.cfg.MaxFrameBytes, buffers: &l.ep.buffers}
	d := l.deliverer(h)
	buf := make([]byte, readBufferBytes)
	have := 0
	for {
		n, rerr := c.nc.Read(buf[have:])
		if n > 0 {
			c.reads.Add(1)
			have += n
			l.cork()
			at, frames, err := c.deliver(&dec, d, buf[:have])
			if frames > 0 && l.ep.cfg.Intercept == nil {
				h.HandleBatchEnd(d.link, l.id)
			}
			l.uncork(c, frames, n)
			l.ep.cfg.Metrics.Read(l.id, frames, n)
			if err == nil && c.refused.Load() {
				err = fmt.Errorf("%w: refused by the handler", ErrMalformed)
			}
			if err != nil {
				return err
			}
			have = copy(buf, buf[at:have])
		}
		if rerr != nil {
			return fmt.Errorf("%w: %w", ErrConnLost, rerr)
		}
	}
}

// deliver delivers the complete frames at the start of b. It returns the number of bytes consumed
// and of frames delivered.
func (c *conn) deliver(dec *decoder, d *deliverer, b []byte) (used, frames int, err error) {
	for {
		if n := dec.whole(b[used:]); n > 0 { // the common case
			frames++
			d.take(b[used+headerBytes : used+n : used+n])
			used += n
			continue
		}
		ev, n, err := dec.next(b[used:])
		if err == nil && n > 0 && ev.kind == kindClose {
			err = &ConnError{NodeID: c.peer.NodeID, Addr: c.peer.Addr, Lane: c.lane.id, Remote: true, Err: closeReason(ev.frame)}
		}
		if err != nil || n == 0 {
			d.flush()
			return used, frames, err
		}
		used += n
		if ev.whole {
			frames++
			d.take(ev.frame)
			if ev.kind != kindData {
				d.flush() // the decoder may reuse the frame's buffer in its next call
			}
		}
	}
}

// deliverBatch is how many frames a BatchHandler gets at a time.
const deliverBatch = 128

// deliverer passes frames to a Handler: singly, through an Interceptor, or in batches. Only the
// connection's reader uses it.
type deliverer struct {
	link   Link
	lane   Lane
	one    func(frame []byte)
	many   BatchHandler // if nil, one is called for each frame
	frames [][]byte
}

// take delivers frame, now or with the next flush.
func (d *deliverer) take(frame []byte) {
	if d.many == nil {
		d.one(frame)
		return
	}
	if d.frames = append(d.frames, frame); len(d.frames) == deliverBatch {
		d.flush()
	}
}

func (d *deliverer) flush() {
	if len(d.frames) > 0 {
		d.many.HandleFrames(d.link, d.lane, d.frames)
		clear(d.frames) // do not keep the buffer of a large frame alive
		d.frames = d.frames[:0]
	}
}
