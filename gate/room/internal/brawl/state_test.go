// SPDX-License-Identifier: MIT

package brawl

import (
	"context"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate/room"
)

func TestSnapshotLimit(t *testing.T) {
	script := Script{
		Rules: func(*Ring) rules { return rules{MaxSnapshotBytes: 400_000} },
		Command: func(_ context.Context, r *Ring, kilobytes int32) error {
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
	script := Script{Command: move, Rules: func(*Ring) rules {
		return rules{Result: func(room.Seat) Score { return Score{Ratio: math.Inf(1)} }}
	}}
	inWorld(t, 1, script, func(t *testing.T, w *world) {
		ann := w.connect(1)
		require.NoError(t, ann.Play(t.Context()))
		require.NoError(t, w.connect(2).Play(t.Context()))
		wait(5 * time.Second)
		require.NoError(t, ann.Punch(t.Context(), finish))
		wait(time.Second)
		var saved PlayerData
		_, err := w.Server(0).DB().Read(t.Context(), ann.ref, &saved)
		require.NoError(t, err)
		require.Equal(t, math.Inf(1), saved.Last.Ratio)
	})
}

func TestSharedPointerIsReportedOnce(t *testing.T) {
	script := Script{Command: func(_ context.Context, r *Ring, copies int32) error {
		r.Doc.Data.Fighters = append(slices.Repeat([]*Fighter{{}}, int(copies)), new(Fighter))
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
