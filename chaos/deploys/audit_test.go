// SPDX-License-Identifier: MIT

//go:build unix

package deploys

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/proctest/hosting"
)

type orderKey struct{ player, number int64 }

// effects lists, for one order, the players whose documents have each of its effects.
type effects struct {
	orders, mails, reminders []string
	id                       int64
}

// audit compares the database with the players' attempts, and returns the violations. An order must have
// each of its effects once, or none at all. It may have none only if it was not confirmed, or if it
// was confirmed without Save by a process in killed. issued are the IDs that belong to no order.
func audit(stored hosting.Stored, players []*player, killed, issued []int64) (violations []string) {
	report := func(format string, args ...any) { violations = append(violations, fmt.Sprintf(format, args...)) }
	found := collectEffects(stored)
	ids := slices.Clone(issued)
	for _, p := range players {
		for _, a := range p.attempts {
			key, confirmed := orderKey{p.id, a.Number}, a.receipt != receipt{}
			e, exists := found[key]
			delete(found, key)
			mayBeLost := !confirmed || (!a.Save && slices.Contains(killed, int64(a.receipt.PID)))
			own, receiver := []string{fmt.Sprint("player/", p.id)}, []string{fmt.Sprint("player/", a.To)}
			complete := slices.Equal(e.orders, own) && slices.Equal(e.mails, receiver) && slices.Equal(e.reminders, own)
			switch {
			case confirmed && a.receipt.Player != p.id:
				report("player %d has lost its login: %+v", p.id, a)
			case !exists && !mayBeLost:
				report("player %d: a confirmed order is lost: %+v", p.id, a)
			case exists && !complete:
				report("player %d: an effect is lost or doubled: %+v has %+v", p.id, a, e)
			case exists && confirmed && e.id != a.receipt.ID:
				report("player %d: the stored ID differs: %+v has %+v", p.id, a, e)
			}
			if confirmed {
				ids = append(ids, a.receipt.ID)
			} else if len(e.orders) > 0 {
				ids = append(ids, e.id)
			}
		}
	}
	for key, e := range found {
		report("no player has sent the order %+v, which has %+v", key, e)
	}
	slices.Sort(ids)
	for i := 1; i < len(ids); i++ {
		if ids[i] == ids[i-1] {
			report("the ID %d repeats", ids[i])
		}
	}
	for _, letter := range stored.DeadLetters {
		report("dead letter: %s", letter)
	}
	return violations
}

func collectEffects(stored hosting.Stored) map[orderKey]effects {
	found := map[orderKey]effects{}
	for _, p := range stored.Players {
		each := func(entries []hosting.Entry, add func(*effects, hosting.Entry)) {
			for _, entry := range entries {
				key := orderKey{entry.Player, entry.Number}
				e := found[key]
				add(&e, entry)
				found[key] = e
			}
		}
		each(p.Orders, func(e *effects, entry hosting.Entry) { e.orders, e.id = append(e.orders, p.Key), entry.ID })
		each(p.Mails, func(e *effects, _ hosting.Entry) { e.mails = append(e.mails, p.Key) })
		each(p.Reminders, func(e *effects, _ hosting.Entry) { e.reminders = append(e.reminders, p.Key) })
	}
	return found
}

func TestAudit(t *testing.T) {
	const pid = 7
	once, twice := []hosting.Entry{{Player: 1, ID: 50}}, []hosting.Entry{{Player: 1, ID: 50}, {Player: 1}}
	for name, c := range map[string]struct {
		orders, mails, reminders []hosting.Entry
		unsaved                  bool
		killed, issued           []int64
		want                     string
	}{
		"complete":              {orders: once, mails: once, reminders: once},
		"unsaved and killed":    {unsaved: true, killed: []int64{pid}},
		"unsaved and stopped":   {unsaved: true, want: "confirmed order is lost"},
		"saved and killed":      {killed: []int64{pid}, want: "confirmed order is lost"},
		"lost mail":             {orders: once, reminders: once, want: "lost or doubled"},
		"doubled reminder":      {orders: once, mails: once, reminders: twice, want: "lost or doubled"},
		"mail without an order": {mails: once, unsaved: true, killed: []int64{pid}, want: "lost or doubled"},
		"repeated ID":           {orders: once, mails: once, reminders: once, issued: []int64{50}, want: "repeats"},
	} {
		sender := &player{id: 1, attempts: []attempt{{order{To: 2, Save: !c.unsaved}, receipt{Player: 1, ID: 50, PID: pid}}}}
		stored := hosting.Stored{Players: []hosting.StoredPlayer{{Key: "player/1", Orders: c.orders, Reminders: c.reminders}, {Key: "player/2", Mails: c.mails}}}
		violations := audit(stored, []*player{sender}, c.killed, c.issued)
		if c.want == "" {
			require.Empty(t, violations, name)
			continue
		}
		require.Len(t, violations, 1, name)
		require.Contains(t, violations[0], c.want, name)
	}
}
