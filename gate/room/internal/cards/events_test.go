// SPDX-License-Identifier: MIT

package cards_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/gate/room/internal/cards"
)

func TestEventsFollowTheState(t *testing.T) {
	withSpace := func(r *cards.Ring) rules {
		open := func(context.Context, room.Opening[cards.Ticket]) error {
			r.Doc.Data.Fighters = []*cards.Fighter{{}}
			return nil
		}
		return rules{Open: open, Tick: func() {}, Spaces: []room.Space{room.SpaceOf(&r.Doc.Data.Fighters)}}
	}
	for name, script := range map[string]cards.Script{"view": {Command: move}, "space": {Command: move, Rules: withSpace}} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, 3, script, func(t *testing.T, w *world) {
				ctx := t.Context()
				ann, bob := w.pair()
				require.NoError(t, ann.Punch(ctx, succeed))
				require.Error(t, ann.Punch(ctx, explode))
				require.Error(t, ann.Throw(ctx, fail))
				require.NoError(t, ann.Throw(ctx, succeed))
				if name == "view" { // a resume does not repeat the frames of a space
					bob.session.Break()
				}
				require.Error(t, ann.Punch(ctx, fail), "its changes stay")
				require.NoError(t, ann.Punch(ctx, finish))
				wait(time.Second)
				require.Equal(t, []int32{1, 2, 3, 4}, ann.received())
				require.Equal(t, []int32{1, 2, 3, 4}, bob.received())
			})
		})
	}
}

func TestReceiversOfEvents(t *testing.T) {
	script := cards.Script{
		Rules: func(r *cards.Ring) rules {
			return rules{Open: func(ctx context.Context, _ room.Opening[cards.Ticket]) error { return move(ctx, r, succeed) }}
		},
		Command: func(ctx context.Context, r *cards.Ring, seat int32) error {
			r.EmitTo(room.Seat(seat), &cards.Hit{Text: strings.Repeat("in parts", 5000)})
			r.Emit(&cards.Hit{Text: strings.Repeat("too large", 20000)})
			r.Emit(nil)
			return move(ctx, r, succeed)
		},
	}
	inWorld(t, 1, script, func(t *testing.T, w *world) {
		ann, bob := w.pair()
		eve := w.connect(3)
		require.NoError(t, eve.Look(t.Context(), "ring", "first"))
		require.NoError(t, ann.Punch(t.Context(), 1))
		require.NoError(t, ann.Punch(t.Context(), int32(room.Spectator)))
		wait(time.Second)
		require.Equal(t, []int32{1, 2, 3}, ann.received())
		require.Equal(t, []int32{1, 0, 2, 3}, bob.received())
		require.Equal(t, []int32{2, 3}, eve.received())
		require.Equal(t, 1, w.timesLogged("room: event not sent"))
	})
}

func TestRollingDeployLosesNoEvent(t *testing.T) {
	script := cards.Script{Rules: func(r *cards.Ring) rules {
		return rules{Tick: func() { _ = move(context.Background(), r, succeed) }}
	}}
	inWorld(t, 3, script, func(t *testing.T, w *world) {
		ann, bob := w.pair()
		eve := w.connect(3)
		require.NoError(t, eve.Look(t.Context(), "ring", "first"))
		for node := range 3 {
			wait(time.Second)
			w.Stop(node)
			w.Restart(node)
		}
		wait(4 * time.Second)
		for _, b := range []*bot{ann, bob, eve} {
			hits := b.received()
			require.Greater(t, len(hits), 120)
			for i := 1; i < len(hits); i++ {
				require.Equal(t, hits[i-1]+1, hits[i], "%v", b.ref)
			}
		}
	})
}
