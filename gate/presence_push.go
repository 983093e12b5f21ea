// SPDX-License-Identifier: MIT

// The pushes of a Presence. Each ordinary push is sent to the player's session, held for it, or counted
// as dropped. The count reaches the session when the actor learns of it, or when the instance ends.

package gate

import (
	"context"
	"errors"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/private"
)

// Pushes are held back for up to findTimeout while the gates are queried for the session. They are held back
// for up to settleTimeout while earlier pushes pass through the session's previous gate, which may crash.
// At most maxWaitingBytes are held back, which is more than a gate buffers for a client by default.
// Each push counts waitingOverhead in addition to its data.
const (
	findTimeout     = 2 * time.Second
	settleTimeout   = time.Second
	maxWaitingBytes = 8 << 20
	waitingOverhead = 128
)

// A heldQueue has the pushes that a Presence holds back.
type heldQueue struct {
	pushes []Push
	bytes  int
}

func (q *heldQueue) hasRoom() bool { return q.bytes < maxWaitingBytes }

// ordinary returns the number of pushes that are not volatile.
func (q *heldQueue) ordinary() (n uint64) {
	for i := range q.pushes {
		if !q.pushes[i].Volatile {
			n++
		}
	}
	return n
}

// Push sends an event to the player; see SessionRef.Push. Without a session, Push drops the
// event and returns nil; see Online.
func (p *Presence) Push(from troupe.Caller, event int32, data []byte) error {
	return unlessNoSession(p.push(from, newPush(from, event, data, false)))
}

// PushVolatile is like Push, for data that the next push replaces; see Push.Volatile.
func (p *Presence) PushVolatile(from troupe.Caller, event int32, data []byte) error {
	return unlessNoSession(p.push(from, newPush(from, event, data, true)))
}

// push fails with ErrNoSession if it drops w.
func (p *Presence) push(from troupe.Caller, w Push) error {
	if err := w.checkSize(); err != nil {
		return err
	}
	if !p.hasSession() {
		return p.pushWithoutSession(from, w)
	}
	if p.certainty == verifying || !p.settles.IsZero() {
		mustWait := p.certainty == verifying || time.Now().Before(p.settles)
		if mustWait && p.waiting.hasRoom() {
			p.hold(from, w)
			return nil
		}
		if mustWait {
			warnHeldPushes(from)
		} else {
			warnUnsettled(from)
		}
		p.sendHeld(from)
	}
	return p.send(from, w)
}

// pushWithoutSession holds a push while a gate may still respond to Find.
func (p *Presence) pushWithoutSession(from troupe.Caller, w Push) error {
	if p.asked.IsZero() {
		p.askGates(from)
	}
	expired := time.Since(p.asked) > findTimeout
	if expired {
		p.dropped += p.waiting.ordinary()
		p.waiting = heldQueue{}
	}
	if !expired && p.waiting.hasRoom() {
		if !w.Volatile {
			p.hold(from, w)
		}
		return nil
	}
	if !w.Volatile {
		p.dropped++
		p.attach(from)
	}
	if !expired {
		warnHeldPushes(from)
	}
	return ErrNoSession
}

func warnHeldPushes(from troupe.Caller) {
	if c, joined := troupe.Service[*Cluster](from); joined {
		c.failures.Warn(c.node.Logger(), "gate: too many pushes wait for a session; push large data after the session's event, or in smaller amounts")
	}
}

func warnUnsettled(from troupe.Caller) {
	if c, joined := troupe.Service[*Cluster](from); joined {
		c.failures.Warn(c.node.Logger(), "gate: previous gate did not confirm delivery, pushes may be reordered",
			"remedy", "check the load of the gates and the network between the nodes")
	}
}

// send passes a push to the session's gate.
func (p *Presence) send(from troupe.Caller, w Push) error {
	if !w.Volatile {
		p.sent++
	}
	if p.certainty != verified {
		p.attach(from)
	}
	return sendToPlayer(from, p.session, w)
}

// sendToPlayer is SessionRef.Push from the session's own player, whose node the gate knows.
func sendToPlayer(from troupe.Caller, to SessionRef, w Push) error {
	c, err := clusterFor(from, to.Gate)
	if err != nil {
		return err
	}
	d := c.newDelivery([]uint64{to.ID}, w)
	defer c.recycle(d)
	return c.tell(to.Gate, &d.message)
}

func (p *Presence) hold(from troupe.Caller, w Push) {
	p.waiting.pushes = append(p.waiting.pushes, w.kept())
	p.waiting.bytes += len(w.Data) + waitingOverhead
	p.attach(from)
}

// holdBack delays pushes for at most d. A timer then sends them, even if no further push occurs.
func (p *Presence) holdBack(from troupe.Caller, d time.Duration) {
	p.settles = time.Now().Add(d)
	a, ok := from.(timed)
	if !ok {
		return
	}
	p.settleTimer.Stop()
	p.settleTimer = a.After(d, func(context.Context) {
		if !p.settles.IsZero() { // otherwise they have been sent
			if p.waiting.ordinary() > 0 {
				warnUnsettled(a)
			}
			p.settle(a)
		}
	})
}

// settle ends the wait for the previous gate. It sends the held pushes, unless they wait for a session.
func (p *Presence) settle(from troupe.Caller) {
	p.settles = time.Time{}
	if p.hasSession() && p.certainty != verifying {
		p.sendHeld(from)
	}
}

// sendHeld sends the held pushes. Push has already returned nil for them, so the client is notified of those
// that are refused.
func (p *Presence) sendHeld(from troupe.Caller) {
	waiting := p.waiting.pushes
	p.waiting, p.settles = heldQueue{}, time.Time{}
	for _, w := range waiting {
		checkHeld(from, p.session, &w, p.send(from, w))
	}
}

// checkHeld handles the result of sending a held push.
func checkHeld(from troupe.Caller, to SessionRef, w *Push, err error) {
	if !errors.Is(err, troupe.ErrTooLarge) || w.Volatile { // other errors cause a loss report
		return
	}
	if c, joined := troupe.Service[*Cluster](from); joined {
		c.reportTooLarge(gateSessions{to.Gate, []uint64{to.ID}}, err)
	}
}

// attacher is a Caller with attachments: an actor, not a node.
type attacher interface {
	troupe.Caller
	Ref() troupe.Ref
	Attach(troupe.Attachment)
}

// attach makes sure that the end of the actor's instance loses no push silently. Most instances never need it.
func (p *Presence) attach(from troupe.Caller) {
	if p.attachment != nil {
		return
	}
	if a, ok := private.ActorAs[attacher](from); ok {
		p.attachment = &heldPushes{p, a, private.ActorOf(from)}
		a.Attach(p.attachment)
		if c, joined := troupe.Service[*Cluster](from); joined {
			c.holders.add(p.attachment)
		}
	}
}

// heldPushes is the attachment of a Presence that has held or dropped a push.
type heldPushes struct {
	presence *Presence
	actor    attacher
	instance *troupe.Actor
}

// TurnEnd implements troupe.Attachment.
func (*heldPushes) TurnEnd() {}

// HasNoState implements expiry.Stateless.
func (*heldPushes) HasNoState() {}

// Deactivate implements troupe.Attachment.
func (h *heldPushes) Deactivate(context.Context) error {
	h.sendLast()
	return nil
}

// InstanceEnded implements troupe.Ender. It reports the pushes that the player's session may have missed.
func (h *heldPushes) InstanceEnded() {
	c, joined := troupe.Service[*Cluster](h.actor)
	if joined {
		c.holders.byInstance.Delete(h.instance)
	}
	p := h.presence
	if p.certainty == verified && !p.hasSession() {
		return
	}
	missed := p.dropped + p.waiting.ordinary()
	if p.certainty != verified {
		missed += p.sent
	}
	if joined && missed > 0 {
		c.reportPlayer(h.actor.Ref(), missed)
	}
}
