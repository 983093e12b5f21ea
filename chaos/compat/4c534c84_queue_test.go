// SPDX-License-Identifier: MIT

package compat

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	harbor "github.com/troupe-go/troupe/chaos/compat/4c534c84"
	"github.com/troupe-go/troupe/mq"
)

// The players of a harbor that have no account.
const (
	east     int64 = iota + 1 // has processed only the first of its payments
	west                      // the same, in the other partition
	payer                     // sends all messages and events, except the reminders and that of the shop
	punctual                  // has processed all its payments
	customer                  // has not processed the payment of the shop
	promiser                  // holds the reminders
	heir                      // receives the reminders
	jinxed                    // is the receiver of the dead letter
)

// The note of each payment says where it was at shutdown. Each amount is a different power of two.
var (
	// backlog is what east and west each get, in this order.
	backlog = []harbor.Payment{
		{Note: "processed, and purged to the history", Gold: 1},
		{Note: "parked", Gold: 2},
		{Note: "in the main stream", Gold: 4},
		{Note: "in a partition 分区", Gold: 8},
		{Note: "in a partition and in the outbox", Gold: 16},
		{Note: "in the outbox", Gold: 32},
	}
	processed = []harbor.Payment{{Note: "processed, in the main stream", Gold: 64}, {Note: "processed, in a partition", Gold: 128}}
	overdue   = []harbor.Payment{{Note: "overdue 1", Gold: 256}, {Note: "overdue 2", Gold: 512}}

	distantPayment = harbor.Payment{Note: "due in the year 2200", Gold: 1 << 10}
	deadPayment    = harbor.Payment{Note: "dead letter 世界", Gold: 1 << 11}
	// shopPayment was sent with Queue.As. It is the only gold that no player has paid.
	shopPayment = harbor.Payment{Note: "from the shop", Gold: 1 << 12}

	// The group auditGroup has handled all events except outboxEvent. The notes describe ledgerGroup.
	handledEvent = harbor.Payment{Note: "handled", Gold: 1 << 13}
	deadEvent    = harbor.Payment{Note: "dead event", Gold: 1 << 14}
	oldEvent     = harbor.Payment{Note: "pending, and purged from the main stream", Gold: 1 << 15}
	recentEvent  = harbor.Payment{Note: "pending", Gold: 1 << 16}
	outboxEvent  = harbor.Payment{Note: "event in the outbox", Gold: 1 << 17}

	afterUpgrade = harbor.Payment{Note: "after the upgrade", Gold: 1 << 18}
	afterRestart = harbor.Payment{Note: "after the restart", Gold: 1 << 19}
)

// resumeQueue calls no sender before its messages arrive: the queue must activate the senders.
func (w harborRun) resumeQueue() {
	w.joinGroup(ledgerGroup, nil)
	w.joinGroup(auditGroup, nil)
	w.expectReceived(east, backlog...)
	w.expectReceived(west, backlog...)
	w.expectReceived(customer, shopPayment)
	w.expectReceived(heir, overdue...)
	w.expectEvents(ledgerGroup, oldEvent, recentEvent, outboxEvent)
	w.expectEvents(auditGroup, outboxEvent)

	w.expectReceived(jinxed)
	w.retryDeadLetters()
	w.expectReceived(jinxed, deadPayment)
	w.exchange(afterUpgrade)
}

func (w harborRun) reopenQueue() {
	w.joinGroup(ledgerGroup, nil)
	w.joinGroup(auditGroup, nil)
	w.exchange(afterUpgrade, afterRestart)
	w.equal("the number of dead letters", len(w.deadLetters()), 0)

	for _, promised := range append(slices.Clone(overdue), distantPayment) {
		w.check(w.player(promiser).Revoke(w.ctx, heir, promised)) // only the last is still pending
	}
	gold := handledEvent.Gold - shopPayment.Gold
	for event := range w.groups.eventsOf(ledgerGroup) {
		gold += event.Gold
	}
	for id := east; id <= jinxed; id++ {
		gold += w.document(id).Gold
	}
	w.equal("the gold of all players and of the ledger, less that of the shop", gold, int64(0))
}

// exchange sends the last of the later payments to each receiver and each group. A message follows
// any duplicate of a stored message of the same sender.
func (w harborRun) exchange(later ...harbor.Payment) {
	w.t.Helper()
	last := later[len(later)-1]
	for id, stored := range map[int64][]harbor.Payment{
		east: backlog, west: backlog, punctual: processed, customer: {shopPayment}, heir: overdue, jinxed: {deadPayment},
	} {
		sender := payer
		if id == heir {
			sender = promiser
		}
		w.check(w.player(sender).Pay(w.ctx, id, last))
		w.expectReceived(id, slices.Concat(stored, later)...)
	}
	w.check(w.player(payer).Spend(w.ctx, last))
	w.expectEvents(ledgerGroup, append([]harbor.Payment{deadEvent, oldEvent, recentEvent, outboxEvent}, later...)...)
	w.expectEvents(auditGroup, append([]harbor.Payment{outboxEvent}, later...)...)
}

func (w harborRun) expectReceived(id int64, want ...harbor.Payment) {
	w.t.Helper()
	w.poll(func() bool { return len(w.document(id).Received) >= len(want) })
	w.equal(fmt.Sprint("the payments to player ", id), w.document(id).Received, want)
}

func (w harborRun) deadLetters() []mq.DeadLetter {
	w.t.Helper()
	w.check(w.queue().Wait(w.ctx))
	dead, err := w.queue().DeadLetters(w.ctx, 0, 10)
	w.check(err)
	return dead
}

func (w harborRun) retryDeadLetters() {
	w.t.Helper()
	dead := w.deadLetters()
	var got []string
	for _, d := range dead {
		got = append(got, fmt.Sprintf("%s from %s to %s, %d tries", d.Method, d.From, d.Actor, d.Tries))
		w.equal(fmt.Sprintf("%q has the handler's error", d.Reason), strings.Contains(d.Reason, deadReason), true)
	}
	w.equal("the dead letters", got, []string{
		"Receive from player/3 to player/8, 1 tries", "spent from player/3 to consumer ledger, 1 tries",
	})
	for _, d := range dead {
		w.check(w.queue().SendAgain(w.ctx, d.Number))
	}
}

// consumers records the events that each group has handled. An event can arrive more than once, so these are sets.
type consumers struct {
	mu     sync.Mutex
	events map[string]map[harbor.Payment]bool
}

func newConsumers() *consumers {
	return &consumers{events: map[string]map[harbor.Payment]bool{ledgerGroup: {}, auditGroup: {}}}
}

func (c *consumers) add(group string, event harbor.Payment) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.events[group][event] = true
}

func (c *consumers) eventsOf(group string) map[harbor.Payment]bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return maps.Clone(c.events[group])
}

// joinGroup handles the events of a group. accept may be nil.
func (w harborRun) joinGroup(group string, accept harbor.Policy) {
	w.check(mq.Work(w.queue(), group, harbor.Spent, func(_ context.Context, event harbor.Payment) error {
		if accept != nil {
			if err := accept(event); err != nil {
				return err
			}
		}
		w.groups.add(group, event)
		return nil
	}))
}

func (w harborRun) expectEvents(group string, events ...harbor.Payment) {
	w.t.Helper()
	want := make(map[harbor.Payment]bool)
	for _, event := range events {
		want[event] = true
	}
	w.poll(func() bool { return len(w.groups.eventsOf(group)) >= len(want) })
	w.equal("the events of "+group, w.groups.eventsOf(group), want)
}
