// SPDX-License-Identifier: MIT

package game

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// TestWhispersCross: two players who whisper to each other at the same moment do
// not wait for each other.
func TestWhispersCross(t *testing.T) {
	w := newWorld(t)
	ann, bob := w.hero("Ann"), w.hero("Bob")
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	var talk sync.WaitGroup
	for from, to := range map[int64]string{ann: "Bob", bob: "Ann"} {
		talk.Go(func() {
			for range 500 {
				if err := PlayerOf(w.node, from).Say(ctx, ChannelWhisper, to, "hello"); err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	talk.Wait()
}

// TestPlayerWithoutSessionLeavesMemory: a message to somebody who is offline does
// not keep the character in memory, though its timers go on.
func TestPlayerWithoutSessionLeavesMemory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(30 * 365 * 24 * time.Hour) // to a time that ids can have
		w := newWorld(t)
		w.hero("Ann")
		require.Equal(t, 1, w.node.Active(KindPlayer))
		time.Sleep(5 * time.Minute)
		require.Zero(t, w.node.Active(KindPlayer))
	})
}

// TestChannelsEnd: the last lines wait for those who come back soon; then the
// channel is gone.
func TestChannelsEnd(t *testing.T) {
	now := time.Now()
	c := Chat{channels: map[string]*channel{"zone:1": {
		listeners: map[int64]*listener{1: {until: now}, 2: {until: now.Add(time.Minute)}},
		last:      []ChatEvent{{Text: "hello"}},
	}}}
	c.sweep(now.Add(time.Second))
	require.Len(t, c.channels["zone:1"].listeners, 1)
	c.sweep(now.Add(time.Hour))
	require.Contains(t, c.channels, "zone:1")
	c.sweep(now.Add(time.Hour + historyTTL))
	require.Contains(t, c.channels, "zone:1")
	c.sweep(now.Add(time.Hour + historyTTL + time.Second))
	require.Empty(t, c.channels)
}
