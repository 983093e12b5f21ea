// SPDX-License-Identifier: MIT

package game

import (
	"context"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
)

// Chat is a shard of the chat channels. Listeners repeat Join every few seconds, which restores the channels
// after the shard has moved to another node.
type Chat struct {
	troupe.Actor
	channels map[string]*channel
}

type channel struct {
	listeners map[int64]*listener
	group     gate.Group
	last      []ChatEvent // recent lines, for new listeners
	left      time.Time   // when the last listener left
}

type listener struct {
	session gate.SessionRef
	until   time.Time
}

const (
	listenerTTL = 15 * time.Second
	chatHistory = 12
	// historyTTL is how long a channel without listeners keeps its recent lines.
	historyTTL = 10 * time.Minute
)

// OnActivate starts the timer that removes expired listeners.
func (c *Chat) OnActivate(context.Context) error {
	c.channels = make(map[string]*channel)
	_, err := c.Every(listenerTTL/3, func(context.Context) { c.sweep(time.Now()) })
	return err
}

// Join subscribes a session to a channel for the next 15 s.
func (c *Chat) Join(_ context.Context, name string, player int64, session gate.SessionRef) error {
	ch := c.channels[name]
	if ch == nil {
		ch = &channel{listeners: make(map[int64]*listener)}
		c.channels[name] = ch
	}
	l := ch.listeners[player]
	if l == nil {
		l = &listener{}
		ch.listeners[player] = l
	}
	l.until = time.Now().Add(listenerTTL)
	if l.session != session {
		fresh := l.session.ID != session.ID
		ch.group.Remove(l.session)
		ch.group.Add(session)
		l.session = session
		if fresh {
			for _, line := range ch.last {
				_ = session.Push(c, EventChat, encodeEvent(line))
			}
		}
	}
	return nil
}

// Leave unsubscribes a player from a channel.
func (c *Chat) Leave(_ context.Context, name string, player int64) error {
	if ch := c.channels[name]; ch != nil {
		ch.drop(player, time.Now())
	}
	return nil
}

func (ch *channel) drop(player int64, now time.Time) {
	if l := ch.listeners[player]; l != nil {
		ch.group.Remove(l.session)
		delete(ch.listeners, player)
		ch.left = now
	}
}

// Forget deletes a channel, so that later users of its name cannot read its lines.
func (c *Chat) Forget(_ context.Context, name string) error {
	delete(c.channels, name)
	return nil
}

// Say sends a line to all listeners, in one message per gate.
func (c *Chat) Say(_ context.Context, name string, line ChatEvent) error {
	ch := c.channels[name]
	if ch == nil {
		return nil
	}
	ch.last = append(ch.last, line)
	if n := len(ch.last) - chatHistory; n > 0 {
		ch.last = append(ch.last[:0], ch.last[n:]...)
	}
	return ch.group.Push(c, EventChat, encodeEvent(line))
}

func (c *Chat) sweep(now time.Time) {
	for name, ch := range c.channels {
		for player, l := range ch.listeners {
			if now.After(l.until) {
				ch.drop(player, now)
			}
		}
		if len(ch.listeners) == 0 && now.Sub(ch.left) > historyTTL {
			delete(c.channels, name)
		}
	}
}
