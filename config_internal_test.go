// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"
)

// brittleMetrics panic at every call.
type brittleMetrics struct{ NoMetrics }

func (brittleMetrics) Add(Counter, string, int64) { panic("Add") }

func (brittleMetrics) Observe(Sample, string, float64) { panic("Observe") }

// brittleEnd is an attachment that panics after a turn.
type brittleEnd struct{}

func (brittleEnd) TurnEnd() { panic("TurnEnd") }

func (brittleEnd) Deactivate(context.Context) error { return nil }

// TestGivenFunctionsPanic: a function that the program gave to the node costs nobody
// anything but itself.
func TestGivenFunctionsPanic(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, Config{
			Metrics: brittleMetrics{}, DeadLetter: func(DeadLetter) { panic("DeadLetter") },
		}, Virtual[insider]("insider", MailboxLimit(1)), Virtual[counter]("counter"))
		one, free := blocked(t, n)
		var err error
		for err == nil { // the mailbox fills up, and its sender is told
			err = n.Send(one, "Attached")
		}
		require.ErrorIs(t, err, ErrMailboxFull)
		free()
		for range 2 * sampleEvery {
			require.NoError(t, n.Call(bg, ID("counter", 1), "Add", nil, 1))
			synctest.Wait() // a run for each
		}
		require.Greater(t, n.Count("", CountPanics), int64(sampleEvery))
		require.Zero(t, n.Count("counter", CountPanics))
	})
}

// TestDeadLetterThatSends: what it sends is a dead letter itself, and so on; the stack
// has an end.
func TestDeadLetterThatSends(t *testing.T) {
	var n *Node
	told := 0
	n = startNode(t, Config{DeadLetter: func(d DeadLetter) {
		told++
		_ = n.Send(d.To, "Attached")
	}}, Virtual[insider]("insider", MailboxLimit(1)))
	one, free := blocked(t, n)
	for told == 0 {
		_ = n.Send(one, "Attached")
	}
	require.Equal(t, maxLetters, told)
	free() // before the node stops, whose dead letters would be told, too
}
