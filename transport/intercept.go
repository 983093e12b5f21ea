// SPDX-License-Identifier: MIT

package transport

// deliverer returns the deliverer through which a reader of this lane passes frames to h.
func (l *lane) deliverer(h Handler) *deliverer {
	d := &deliverer{link: l.link, lane: l.id}
	ic := l.ep.cfg.Intercept
	if ic == nil {
		d.many, _ = h.(BatchHandler)
		d.one = func(frame []byte) { h.HandleFrame(d.link, d.lane, frame) }
		return d
	}
	from, to := l.link.Peer().Addr, l.ep.self.Addr
	deliver := func(frame []byte) {
		l.delivering.Lock()
		defer l.delivering.Unlock()
		if l.ep.ctx.Err() != nil {
			return
		}
		h.HandleFrame(d.link, d.lane, frame)
		h.HandleBatchEnd(d.link, d.lane)
	}
	d.one = func(frame []byte) { ic.Intercept(from, to, l.id, frame, deliver) }
	return d
}
