// SPDX-License-Identifier: MIT

package room_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/testlevel"
)

func TestDelayedKickStopsDirectCommands(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inRace(t, func(t *testing.T, w *world, ann *bot, nodes map[string]int) {
		defer w.Heal()
		session := w.Gate(nodes["gate"]).List()[0].Session
		w.Network().CutBoth(w.Name(nodes["player"]), w.Name(nodes["gate"]))
		require.NoError(t, session.Kick(w.Node(nodes["player"]), "banned"))
		time.Sleep(50 * time.Millisecond)
		require.NoError(t, ann.race.SendDrive(2))
		assert.Equal(t, 1, w.finalSpeed(ann))
	})
}
