// SPDX-License-Identifier: MIT

// The actions of the model of restores while the game runs.

package mq

import (
	"fmt"
	"runtime"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
)

func (m *restoreModel) play(actions int) {
	for range actions {
		m.act()
		m.pause()
	}
	m.checkEffects()
}

func (m *restoreModel) act() {
	g := m.newGift(anyOf(m, players...), anyOf(m, players...))
	switch n := m.random.IntN(100); {
	case n < 30:
		m.pay(payment{Gift: g})
	case n < 40:
		g.PassTo = anyOf(m, players...)
		m.pay(payment{Gift: g})
	case n < 52:
		g.Delay = m.scale(anyOf(m, time.Second, 20*time.Second, maxDelay))
		m.pay(payment{Gift: g})
	case n < 68:
		g.From, g.Delay = anyOf(m, guests...), m.scale(anyOf(m, 0, 0, 0, 20*time.Second))
		m.pay(payment{Gift: g, Deletes: !m.oneIn(3)})
	case n < 73:
		m.pay(payment{Gift: g, AtStop: true})
	case n < 79:
		m.sell(g)
	case n < 86:
		m.breakHandler(g.To)
	case n < 90:
		m.note("fix the handlers")
		m.faults.Clear()
	case n < 94 && m.raises:
		m.raisePartitions()
	default:
		m.backUp()
	}
}

// pause lets the queue do nothing, a part of its work, all of it, or purge its messages.
func (m *restoreModel) pause() {
	switch n := m.random.IntN(40); {
	case n < 10:
	case n < 16:
		for range m.random.IntN(50) {
			runtime.Gosched()
		}
	case n < 26:
		m.sleep(time.Duration(1+m.random.IntN(50)) * time.Millisecond)
	case n < 39:
		m.sleep(time.Duration(m.random.IntN(4000)) * time.Millisecond)
	default:
		m.sleep(2*m.cfg.Keep + 10*time.Second)
	}
}

func (m *restoreModel) newGift(from, to string) gift {
	m.lastID++
	return gift{ID: m.lastID, From: from, To: to, Gold: 1 + m.random.IntN(100)}
}

func (m *restoreModel) pay(order payment) {
	m.note("pay %+v", order)
	_, err := troupe.Invoke(m.t.Context(), troupe.HandleOf(m.node, troupe.Name(purseKind, order.Gift.From)), pursePay, order)
	require.NoError(m.t, err)
	if order.AtStop { // only the sender's document shows whether it has paid
		m.unordered[order.Gift.ID] = true
	} else {
		m.accepted = append(m.accepted, order.Gift)
	}
}

// sell sends a gift as a program does, and repeats it until it is acknowledged.
func (m *restoreModel) sell(g gift) {
	g.From = shop
	m.note("sell %+v", g)
	m.orders[g.ID] = true
	send := func() error {
		to := troupe.HandleOf(m.node, troupe.Name(purseKind, g.To)).With(m.queue.As(m.t.Context(), shop, fmt.Sprint(g.ID)))
		return troupe.PostDurable(to, purseReceive, time.Time{}, g)
	}
	m.repeat(send)
	m.accepted, m.soldWithFiles = append(m.accepted, g), append(m.soldWithFiles, g)
}

// repeat retries a request, which can fail while the queue repairs itself.
func (m *restoreModel) repeat(request func() error) {
	for begin := time.Now(); ; time.Sleep(100 * time.Millisecond) {
		err := request()
		if err == nil {
			return
		}
		require.Less(m.t, time.Since(begin), time.Minute, "%v", err)
	}
}

func (m *restoreModel) breakHandler(player string) {
	m.note("break the handler of %s", player)
	m.faults.Store(player, handlerFails)
}

func (m *restoreModel) raisePartitions() {
	m.note("raise the partitions")
	m.repeat(func() error { return m.queue.RaisePartitions(m.t.Context(), 2) })
	if m.raise == 0 {
		m.lastRaise++
		m.raise = m.lastRaise
	}
}

// leavePending makes sure that the queue has a gift that neither its sender nor its receiver has.
func (m *restoreModel) leavePending() {
	m.settle()
	g := m.newGift(players[0], players[1])
	m.breakHandler(g.To)
	m.pay(payment{Gift: g})
	time.Sleep(time.Second)
	m.pay(payment{Gift: m.newGift(g.From, players[2])}) // saves the outbox without the first gift
}

// leaveUnreadOfDeleted leaves a gift beyond the reader's saved offset whose sender is deleted, which resembles a restore.
func (m *restoreModel) leaveUnreadOfDeleted() {
	m.settle()
	g := m.newGift(anyOf(m, guests...), anyOf(m, players...))
	m.breakHandler(g.To)
	m.pay(payment{Gift: g, Deletes: true})
	m.sleep(time.Duration(1+m.random.IntN(900)) * time.Millisecond)
}
