// SPDX-License-Identifier: MIT

// The messages and kicks of a handler of HandleAtomic, which wait for its outcome.

package gate

import (
	"context"
	"errors"
	"fmt"
	"log/slog"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/private"
)

// A heldMessage is a push or, if to is nil, a kick.
type heldMessage struct {
	to   recipient
	data envelope

	kicked SessionRef
	text   string
}

type heldMessages []heldMessage

// heldMessagesOf returns the list of the handler of HandleAtomic that from is running, or nil.
func heldMessagesOf(from troupe.Caller) *heldMessages {
	if !troupe.InStep(from) {
		return nil
	}
	c, joined := troupe.Service[*Cluster](from)
	if !joined {
		return nil
	}
	value, _ := c.heldMessages.Load(private.ActorOf(from))
	held, _ := value.(*heldMessages)
	return held
}

// addPush holds a message for the sessions that to names now.
func (h *heldMessages) addPush(to recipient, e envelope) {
	switch to := to.(type) {
	case *Group:
		for gate := range to.ids {
			h.addPush(gateSessions{gate, to.share(gate)}, e)
		}
	case *SessionRef:
		h.addPush(*to, e)
	case SessionRef:
		h.addPush(gateSessions{to.Gate, []uint64{to.ID}}, e)
	default:
		*h = append(*h, heldMessage{to: to, data: e})
	}
}

// gateSessions are sessions of one gate.
type gateSessions struct {
	gate string
	ids  []uint64
}

// Push implements recipient.
func (s gateSessions) Push(from troupe.Caller, event int32, data []byte) error {
	return push(from, s.gate, s.ids, newPush(from, event, data, false))
}

// runHolding is troupe.RunAtomic that sends the handler's messages after the commit. A kick keeps its place among
// the messages, and also follows a rollback or a panic.
func runHolding(ctx context.Context, player troupe.Caller, handler func(context.Context) error) error {
	c, joined := troupe.Service[*Cluster](player)
	if !joined {
		return errNotJoined
	}
	if troupe.InStep(player) { // the commit would follow the reply
		return fmt.Errorf("%w: the handler Frame must not be marked //troupe:atomic", ErrConfig)
	}
	actor, isCommitted := private.ActorOf(player), false
	var held heldMessages
	c.heldMessages.Store(actor, &held)
	defer func() {
		c.heldMessages.Delete(actor)
		for _, m := range held {
			if m.to == nil {
				_ = m.kicked.Kick(player, m.text) // the session may have ended
			} else if isCommitted {
				c.sendCommitted(player, m)
			}
		}
	}()
	err := troupe.RunAtomic(ctx, actor, handler)
	isCommitted = err == nil
	return err
}

// sendCommitted sends a held push. MessageIDs.Push has returned nil for it, so a refusal is a loss.
func (c *Cluster) sendCommitted(player troupe.Caller, m heldMessage) {
	err := sendEnvelope(player, m.to, m.data)
	if !errors.Is(err, troupe.ErrTooLarge) { // other errors cause a loss report
		return
	}
	lost, _ := m.to.(gateSessions)
	if p, ok := m.to.(*Presence); ok {
		lost = gateSessions{p.session.Gate, []uint64{p.session.ID}}
	}
	c.reportTooLarge(lost, err)
}

// reportTooLarge logs a held push that was refused, and tells its sessions ahead of later pushes.
func (c *Cluster) reportTooLarge(to gateSessions, err error) {
	c.failures.Log(c.node.Logger(), slog.LevelWarn, "too large", "gate: delayed push is too large, and is lost", "gate", to.gate, "error", quote(err.Error()))
	if to.gate == c.node.Name() { // the gate itself has refused the push
		return
	}
	for _, id := range to.ids {
		_ = c.tell(to.gate, &gateMessage{Missed: &missedArgs{Session: id, Count: 1}}) // a failure causes a loss report
	}
}
