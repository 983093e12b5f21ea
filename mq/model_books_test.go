// SPDX-License-Identifier: MIT

// The checks of the model of restores.

package mq

import (
	"encoding/binary"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm"
)

// books compares what was paid in the database in use with what was received there.
type books struct {
	paid map[int]gift
	// got has the gifts of each receiver in the order of their effects.
	got []gift
	// gold is what the players have, less what guests and the shop have given them. It is zero if no gift is on its way.
	gold int
}

func (m *restoreModel) readBooks() books {
	page, err := orm.Find[purseData](m.t.Context(), m.db, orm.Limit(1000)) // one query is a consistent snapshot
	require.NoError(m.t, err)
	b := books{paid: make(map[int]gift)}
	for _, item := range page.Items {
		if !slices.Contains(players, strings.TrimPrefix(item.Key, purseKind+"/@")) {
			continue
		}
		b.gold += item.Data.Gold
		b.got = append(b.got, item.Data.Got...)
		for _, g := range item.Data.Paid {
			b.paid[g.ID] = g
		}
	}
	for _, g := range slices.Concat(m.accepted, m.soldWithFiles) {
		if slices.Contains(players, g.From) {
			require.Contains(m.t, b.paid, g.ID, "the database lacks a confirmed save")
		} else { // the sender's document may be deleted, or there is none
			b.addFromOutside(g)
		}
	}
	for _, g := range b.got {
		if g.From == shop { // a restore does not roll the shop back
			b.addFromOutside(g)
		}
	}
	return b
}

func (b *books) addFromOutside(g gift) {
	if _, isKnown := b.paid[g.ID]; !isKnown {
		b.paid[g.ID] = g
		b.gold -= g.Gold
	}
}

// missing returns the gifts that were paid and have had no effect.
func (b books) missing() map[int]gift {
	missing := maps.Clone(b.paid)
	for _, g := range b.got {
		delete(missing, g.ID)
	}
	return missing
}

// checkEffects checks what must hold at any moment.
func (m *restoreModel) checkEffects() books {
	b := m.readBooks()
	seen, last := make(map[int]bool), make(map[[2]string]int)
	for _, g := range b.got {
		if _, isPaid := b.paid[g.ID]; !isPaid {
			m.t.Fatalf("duplicated gold: %+v has arrived, but its sender has not paid in this database", g)
		}
		if seen[g.ID] {
			m.t.Fatalf("duplicated gold: %+v has arrived twice", g)
		}
		seen[g.ID] = true
		isOrdered := g.Delay == 0 && g.ID > 0 && g.From != shop && !m.unordered[g.ID]
		if !isOrdered {
			continue
		}
		pair := [2]string{g.From, g.To}
		if g.ID < last[pair] {
			m.t.Fatalf("wrong order: %+v has arrived after gift %d", g, last[pair])
		}
		last[pair] = g.ID
	}
	return b
}

// settleTime covers the longest reminder, and the longest pause between two attempts of a delivery.
const settleTime = maxDelay + 6*time.Minute

func (m *restoreModel) deadline() time.Time {
	if m.inRealTime {
		return time.Now().Add(time.Minute)
	}
	return time.Now().Add(settleTime)
}

// writeOffLosses waits until each missing gift has arrived, is a dead letter, or is listed as lost.
func (m *restoreModel) writeOffLosses() {
	m.faults.Clear()
	for deadline := m.deadline(); ; {
		m.sleep(maxDelay) // a gift that can still arrive does so
		missing, dead := m.checkEffects().missing(), m.dead()
		for id, g := range missing {
			isDead := slices.ContainsFunc(dead, func(d DeadLetter) bool { return giftID(d) == id && !d.RolledBack })
			isListed := slices.ContainsFunc(dead, func(d DeadLetter) bool { return listsAsLost(d.Reason, g) })
			switch {
			case isDead, slices.Contains(m.lost, id):
			case isListed:
				m.note("write off gift %d", id)
				m.lost = append(m.lost, id)
			default:
				continue
			}
			delete(missing, id)
		}
		if len(missing) == 0 {
			return
		}
		if time.Now().After(deadline) {
			m.t.Fatalf("lost gold without a report: %+v; the dead letters are %+v", missing, dead)
		}
	}
}

// listsAsLost reports whether the reason of a dead letter leads the operator to a gift.
func listsAsLost(reason string, g gift) bool {
	from, to := purseKind+"/"+g.From, purseKind+"/"+g.To
	namesActor := strings.Contains(reason, from) || strings.Contains(reason, to)
	namesShop := g.From == shop && strings.Contains(reason, "programs must repeat")
	return strings.HasPrefix(reason, "lost:") && (namesActor || namesShop)
}

// settle fixes the handlers, acts as the operator, and checks that each gift arrives.
func (m *restoreModel) settle() {
	m.note("settle")
	m.faults.Clear()
	deadline := m.deadline()
	for isComplete := false; !isComplete; {
		m.sleep(10 * time.Second)
		b := m.checkEffects()
		missing := b.missing()
		for _, id := range m.lost {
			b.gold += missing[id].Gold
			delete(missing, id)
		}
		retries := m.retryDeadLetters(maps.Clone(missing))
		isComplete = retries == 0 && len(missing) == 0
		if isComplete {
			require.Zero(m.t, b.gold, "the gold does not add up")
		} else if time.Now().After(deadline) {
			m.t.Fatalf("lost gold: %+v have not arrived", missing)
		}
	}
	repairs := strings.Count(m.log.String(), "restored from a backup, queue repaired")
	if m.isRepaired {
		require.Equal(m.t, m.repairs, repairs, "a restart was taken for a restore")
	}
	m.isRepaired, m.reviewed, m.repairs = true, make(map[string]bool), repairs
	for _, d := range m.dead() {
		m.reviewed[deadKey(d)] = true
	}
}

// deadKey identifies a dead letter. Its number changes when the queue's files are rebuilt.
func deadKey(d DeadLetter) string { return d.From + d.Reason + string(d.Args) }

// retryDeadLetters follows the manual. The operator retries a message whose handler has failed without further checks,
// and a message in doubt if its effect is missing. Only the messages of programs may be in doubt on a standalone node.
func (m *restoreModel) retryDeadLetters(missing map[int]gift) (retries int) {
	for _, d := range m.dead() {
		hasFailed := strings.Contains(d.Reason, errPurseBug.Error()) && !d.RolledBack
		if m.isRepaired && !hasFailed && !m.reviewed[deadKey(d)] {
			m.t.Fatalf("discarded without a restore: gift %d, because %s", giftID(d), d.Reason)
		}
		if d.RolledBack || d.Method == "" {
			continue
		}
		id := giftID(d)
		_, isMissing := missing[id]
		mayBeInDoubt := m.isCluster || m.orders[id] || m.retried[id]
		if hasFailed || isMissing && mayBeInDoubt {
			m.note("retry gift %d: %s", id, d.Reason)
			require.NoError(m.t, m.queue.SendAgain(m.t.Context(), d.Number))
			m.retried[id], m.unordered[id] = true, true
			delete(missing, id)
			retries++
		}
	}
	return retries
}

// giftID decodes the first argument of a dead letter, which follows a tag of one byte.
func giftID(d DeadLetter) int {
	id, _ := binary.Uvarint(d.Args[min(1, len(d.Args)):])
	return int(id)
}
