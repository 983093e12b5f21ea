// SPDX-License-Identifier: MIT

package mq_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/mq"
)

// maxLateness is the documented delay of a reminder.
const maxLateness = 3 * time.Second

// wantReminder checks that a ledger gets a reminder at its time.
func (w *world) wantReminder(key string, due time.Time) {
	w.t.Helper()
	if early := time.Until(due) - moment; early > 0 {
		w.wantAfter(early, key)
	}
	w.wantAfter(time.Until(due)+maxLateness, key, "reminder")
}

func TestReminderIsOnTime(t *testing.T) {
	for name, interrupt := range map[string]func(*world){
		"active": func(*world) {},
		"passivated": func(w *world) {
			w.do("a", func(_ context.Context, l *ledger) error {
				l.Passivate()
				return nil
			})
		},
		"restarted": func(w *world) { w.stop(); w.start() },
		"crashed":   func(w *world) { w.crash(); w.start() },
	} {
		// The sweep looks 30 s ahead, and an idle ledger is passivated after a minute.
		for _, seconds := range []time.Duration{1, 12, 29, 41, 65, 200} {
			t.Run(fmt.Sprintf("%s/%d", name, seconds), func(t *testing.T) {
				inWorld(t, mq.Config{}, func(t *testing.T, w *world) {
					w.start()
					time.Sleep(15 * time.Second)
					due := time.Now().Add(seconds * time.Second)
					w.remind("a", time.Until(due), "reminder")
					interrupt(w)
					w.wantReminder("a", due)
					w.wantAfter(time.Minute, "a", "reminder")
				})
			})
		}
	}
}

func TestReminderIsOnTimeInACluster(t *testing.T) {
	testlevel.Landing(t, "a cluster")
	for _, fault := range []string{"crash its node", "stop its node", "crash the queue's node", "passivate it"} {
		t.Run(fault, func(t *testing.T) {
			inWorld(t, mq.Config{}, func(t *testing.T, w *world) {
				c := w.startCluster(3)
				queueNode := queueNodes(c)[0]
				node := (queueNode + 1) % 3
				key := w.ledgerOn(node)
				time.Sleep(15 * time.Second) // the sweep has looked ahead
				due := time.Now().Add(12 * time.Second)
				w.remind(key, time.Until(due), "reminder")
				switch fault {
				case "crash its node":
					c.Crash(node)
				case "stop its node":
					c.Stop(node)
				default:
					w.do(key, func(_ context.Context, l *ledger) error {
						l.Passivate()
						return nil
					})
					if fault != "passivate it" {
						c.Crash(queueNode)
					}
				}
				w.wantReminder(key, due)
			})
		})
	}
}

func TestDamagedActorsDelayNoOtherReminder(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inWorld(t, mq.Config{}, func(t *testing.T, w *world) {
		w.start()
		for _, key := range numbered("damaged", 600) { // more than one query of the sweep returns
			w.remind(key, 2*time.Minute, "reminder")
			w.faults.Store("activate "+key, failing)
		}
		due := time.Now().Add(2*time.Minute + 10*time.Second)
		w.remind("a", time.Until(due), "reminder")
		w.wantReminder("a", due)
		require.Empty(t, w.got("damaged0"))
		w.faults.Clear()
		w.wantAfter(time.Minute, "damaged0", "reminder")
	})
}
