// SPDX-License-Identifier: MIT

package cards_test

import (
	"context"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/gate/room/internal/cards"
)

func TestSnapshotLimit(t *testing.T) {
	script := cards.Script{
		Rules: func(*cards.Ring) rules { return rules{MaxSnapshotBytes: 400_000} },
		Command: func(_ context.Context, r *cards.Ring, kilobytes int32) error {
			r.Doc.Data.Chat = slices.Repeat([]string{strings.Repeat("x", 1000)}, int(kilobytes))
			return nil
		},
	}
	inWorld(t, 1, script, func(t *testing.T, w *world) {
		ann, _ := w.pair()
		resize := func(kilobytes int32) {
			require.NoError(t, ann.Punch(t.Context(), kilobytes))
			wait(2 * time.Second)
		}
		const warning = "live: snapshot is close to its limit"
		resize(280)
		require.Zero(t, w.timesLogged(warning))
		resize(360)
		require.Equal(t, 1, w.timesLogged(warning))

		resize(410)
		reloaded := w.connect(2)
		resize(420)
		require.Zero(t, reloaded.chatLines())
		resize(390)
		require.Equal(t, 390, reloaded.chatLines())
		resize(1)
		require.Equal(t, 1, reloaded.chatLines())
		require.Equal(t, 1, w.timesLogged(warning))
	})
}

func TestTicketWithNaNAndInfiniteResult(t *testing.T) {
	script := cards.Script{Command: move, Rules: func(*cards.Ring) rules {
		return rules{Result: func(room.Seat) cards.Prize { return cards.Prize{Ratio: math.Inf(1)} }}
	}}
	inWorld(t, 1, script, func(t *testing.T, w *world) {
		ann := w.connect(1)
		require.NoError(t, ann.Play(t.Context(), "duel"))
		require.NoError(t, w.connect(2).Play(t.Context(), "duel"))
		wait(5 * time.Second)
		require.NoError(t, ann.Punch(t.Context(), finish))
		wait(time.Second)
		var saved cards.PlayerData
		_, err := w.Server(0).DB().Read(t.Context(), ann.ref, &saved)
		require.NoError(t, err)
		require.Equal(t, math.Inf(1), saved.Ratio)
	})
}

func TestSharedPointerIsReportedOnce(t *testing.T) {
	script := cards.Script{Command: func(_ context.Context, r *cards.Ring, copies int32) error {
		r.Doc.Data.Fighters = append(slices.Repeat([]*cards.Fighter{{}}, int(copies)), new(cards.Fighter))
		return nil
	}}
	inWorld(t, 1, script, func(t *testing.T, w *world) {
		ann, _ := w.pair()
		for copies, warnings := range []int{0, 0, 1, 1} {
			require.NoError(t, ann.Punch(t.Context(), int32(copies)))
			wait(2 * time.Second)
			require.Equal(t, warnings, w.timesLogged("field=Fighters"))
		}
	})
}
