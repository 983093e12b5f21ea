// SPDX-License-Identifier: MIT

package quota

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

// modelConn is a connection in the reference model of a Table.
type modelConn struct {
	ip      string
	slot    *Slot
	pending bool
	silent  time.Time // zero: it is not silent
	evicted bool
}

func (c *modelConn) Close() error { c.evicted = true; return nil }

func TestIPTableModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		q := PerAddress{Conns: 6, OwnPending: 2, SharedPending: 4}
		table, now := Table{Quota: q}, time.Unix(0, 0)
		var open []*modelConn
		count := func(match func(*modelConn) bool) int {
			return len(slices.DeleteFunc(slices.Clone(open), func(c *modelConn) bool { return !match(c) }))
		}
		pick := func(t *rapid.T) *modelConn {
			if len(open) == 0 {
				t.Skip()
			}
			return open[rapid.IntRange(0, len(open)-1).Draw(t, "conn")]
		}
		remove := func(c *modelConn) { open = slices.DeleteFunc(open, func(o *modelConn) bool { return o == c }) }
		enter := func(t *rapid.T) {
			now = now.Add(time.Millisecond)
			ip := rapid.SampledFrom([]string{"a", "b"}).Draw(t, "ip")
			room := count(func(c *modelConn) bool { return c.ip == ip }) < q.Conns &&
				(count(func(c *modelConn) bool { return c.ip == ip && c.pending }) < q.OwnPending ||
					count(func(c *modelConn) bool { return c.pending }) < q.SharedPending)
			var victim *modelConn
			for _, c := range open {
				if !room && c.ip == ip && !c.silent.IsZero() && now.Sub(c.silent) >= evictAfter && (victim == nil || c.silent.Before(victim.silent)) {
					victim = c
				}
			}
			slot, ok := table.Enter(ip, now)
			require.Equal(t, room || victim != nil, ok)
			for _, c := range open {
				require.Equal(t, c == victim, c.evicted)
			}
			if victim != nil {
				victim.slot.Leave() // its reader does so later
				remove(victim)
			}
			if ok {
				c := &modelConn{ip: ip, slot: slot, pending: true, silent: now}
				slot.Await(c, now)
				open = append(open, c)
			}
		}
		t.Repeat(map[string]func(*rapid.T){
			"enter": enter, "enter again": enter,
			"heard":  func(t *rapid.T) { c := pick(t); c.slot.Heard(); c.silent = time.Time{} },
			"settle": func(t *rapid.T) { c := pick(t); c.slot.Settle(); c.silent, c.pending = time.Time{}, false },
			"leave":  func(t *rapid.T) { c := pick(t); c.slot.Leave(); c.slot.Settle(); remove(c) },
			"wait":   func(*rapid.T) { now = now.Add(evictAfter * 2 / 3); table.Forget(now) },
		})
		for _, c := range open {
			c.slot.Leave()
		}
		table.Forget(now)
		require.Empty(t, table.m)
		require.Zero(t, table.pending)
	})
}
