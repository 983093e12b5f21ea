// SPDX-License-Identifier: MIT

package client

import (
	"time"

	"github.com/troupe-go/troupe/gate/internal/frame"
	"github.com/troupe-go/troupe/gate/lane"
)

// joinLane accepts the gate's offer of a lane. From then on, r reads through the lane.
func (c *Client) joinLane(body []byte, r *frame.Reader) error {
	offer, err := frame.ParseLane(body)
	if err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.cfg.Lane == nil || c.lane != nil {
		return frame.ErrMalformed
	}
	if c.lane, err = lane.Join(lane.Stream{Src: r.Src, Read: r.Total, Written: c.written}, lane.Offer(offer), c.cfg.Lane); err == nil {
		r.Src = c.lane
	}
	return err
}

// leaveLane ends the lane of a connection that is no longer read.
func (c *Client) leaveLane(conn stream) {
	c.mu.Lock()
	l := c.lane
	c.lane = nil
	c.mu.Unlock()
	if l != nil {
		l.Close()
		_ = conn.SetReadDeadline(time.Now())
		l.Wait()
	}
}
