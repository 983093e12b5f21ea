// SPDX-License-Identifier: MIT

// Held pushes that cannot wait for a session event, because the actor is deactivated or kicks its client.

package gate

import (
	"sync"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/private"
)

// pushHolders has the attachments of the node's Presences. Each actor uses its entry on its turn.
type pushHolders struct {
	byInstance sync.Map // *troupe.Actor -> []*heldPushes
}

func (all *pushHolders) add(h *heldPushes) {
	if h.instance != nil {
		all.byInstance.Store(h.instance, append(all.of(h.actor), h))
	}
}

func (all *pushHolders) of(actor troupe.Caller) []*heldPushes {
	value, _ := all.byInstance.Load(private.ActorOf(actor))
	held, _ := value.([]*heldPushes)
	return held
}

// SendLastPushes is for an attachment that pushes in its Deactivate, which can be too late for heldPushes.Deactivate.
func (all *pushHolders) SendLastPushes(actor troupe.Caller) {
	for _, h := range all.of(actor) {
		h.sendLast()
	}
}

func (h *heldPushes) sendLast() {
	h.presence.finishSearch(h.actor)
	h.presence.settle(h.actor)
}

// kickAfterPushes implements SessionRef.Kick.
func kickAfterPushes(from troupe.Caller, s SessionRef, text string) error {
	c, err := clusterFor(from, s.Gate)
	if err != nil {
		return err
	}
	if held := heldMessagesOf(from); held != nil {
		*held = append(*held, heldMessage{kicked: s, text: text})
		return nil
	}
	for _, h := range c.holders.of(from) {
		if h.presence.session.ID == s.ID {
			h.presence.finishSearch(from)
		}
		if requests := h.presence.requests; requests != nil && requests.session == s.ID {
			requests.isKicked, requests.kickText = true, text
		}
	}
	c.stopDirectCommands(s)
	return c.tell(s.Gate, &gateMessage{End: &endArgs{Session: s.ID, Text: text}})
}

// finishSearch queries the gates on the turn if pushes depend on the search for the session, and sends those pushes.
// It waits up to answerTimeout for the directory, and as long for the gates.
func (p *Presence) finishSearch(from troupe.Caller) {
	isSearching := p.certainty != verified && (p.hasSession() || time.Since(p.asked) <= findTimeout)
	hasPushes := p.sent > 0 || p.waiting.ordinary() > 0
	a, isActor := private.ActorAs[background](from)
	c, joined := troupe.Service[*Cluster](from)
	if !isSearching || !hasPushes || !isActor || !joined {
		return
	}
	found := c.querySessions(a.Ref())
	switch newest := p.newestOf(found); {
	case newest == nil:
	case p.hasSession() && newest.Session == p.session:
		p.compare(a, found)
		if p.settles.IsZero() {
			p.settle(a)
		}
	case p.sent == 0: // otherwise the held pushes could overtake the sent ones
		// p does not adopt the session. If the actor stays, its handler Session must get the event first.
		for _, w := range p.waiting.pushes {
			checkHeld(a, newest.Session, &w, sendToPlayer(a, newest.Session, w))
		}
		p.waiting = heldQueue{}
	}
}
