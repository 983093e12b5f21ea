// SPDX-License-Identifier: MIT

package mq

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/errorlog"
)

func TestLostFilesAreAFinding(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		w, _ := newOldSender(t, 1)
		w.stop()
		w.startWithoutFiles()
		time.Sleep(time.Minute)
		entries := errorlog.Of(w.node.Logger()).Entries()
		require.Len(t, entries, 1)
		require.Contains(t, entries[0].Message, "may be lost")
	})
}

func TestDropsReturnAfterAnAcknowledgment(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		w := newWorld(t, Config{}).start()
		kept := errorlog.Of(w.node.Logger())
		for range 2 {
			w.queue.problems.report(faultDropped, errors.New("no space"))
			require.Empty(t, consoleProblems{w.queue}.Problems(), "shown twice")
			require.Len(t, kept.Entries(), 1)
			_, err := kept.Acknowledge(kept.Entries()[0].ID)
			require.NoError(t, err)
		}
	})
}

func TestFaultsAreClassifiedWithoutTheirText(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		w := newWorld(t, Config{}).start()
		w.queue.problems.report(fault{what: "lasting"}, errors.New("no"))
		w.queue.problems.report(fault{what: "loss", needsAck: true, isLoss: true}, errors.New("no"))
		problems, entries := consoleProblems{w.queue}.Problems(), errorlog.Of(w.node.Logger()).Entries()
		require.Len(t, problems, 1)
		require.Equal(t, "lasting", problems[0].What)
		require.Len(t, entries, 1)
		require.Equal(t, "mq: loss", entries[0].Message)
		require.True(t, entries[0].IsLoss())
	})
}

func TestPageRefusesToRetryARolledBackMessage(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		w := newWorld(t, Config{}).start()
		for _, why := range []string{reasonRolledBack, formerReasonRolledBack} {
			require.NoError(t, w.stream().addDeadLetter(t.Context(), deadLetter{to: troupe.ID(w.kind, 1), method: "Note", why: why, id: why}))
		}
		require.Len(t, w.dead(), 2)
		for _, d := range w.dead() {
			require.Contains(t, d.Reason, "rolled back; do not retry")
			require.ErrorContains(t, w.queue.retry(t.Context(), d.Number), "double its effect")
		}
	})
}
