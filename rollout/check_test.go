// SPDX-License-Identifier: MIT

package rollout_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/rollout"
)

// needs returns a hook that accepts only the version with the text that needed has, if it has one.
func needs(needed *atomic.Value) rollout.Hook {
	needed.Store("")
	return rollout.Check(func(_ context.Context, v *rollout.Version) error {
		if text := needed.Load().(string); text != "" && (v == nil || string(v.Files["rules.txt"]) != text) {
			return errors.New("a quest needs " + text)
		}
		return nil
	})
}

func TestEveryChangeIsChecked(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var needed [3]atomic.Value
		w, ctx := start(t, func(node int) []rollout.Hook { return []rollout.Hook{needs(&needed[node])} }, nil), t.Context()
		set := w.set(0)
		refused := func(err error) {
			t.Helper()
			require.ErrorIs(t, err, rollout.ErrRefused)
			require.ErrorContains(t, err, w.Name(2)+": a quest needs")
		}
		require.NoError(t, set.Apply(ctx, rules("a"), "", rollout.AtOnce()))
		needed[2].Store("a")
		refused(set.Undo(ctx, "to no version"))
		refused(set.Apply(ctx, nil, "no version"))

		needed[2].Store("b")
		require.NoError(t, set.Apply(ctx, rules("b"), "", rollout.Share(0.5)))
		refused(set.Undo(ctx, "ends the canary"))
		refused(set.Apply(ctx, rules("a"), "ends the canary"))
		require.NoError(t, set.Apply(ctx, rules("b"), "", rollout.AtOnce()))
		refused(set.Undo(ctx, ""))
		require.Equal(t, "b b b", w.active())

		needed[2].Store("")
		require.NoError(t, set.Undo(ctx, ""))
		require.Equal(t, "a a a", w.active())
	})
}

// refusals counts the log entries about a refused automatic rollback.
func (w *world) refusals() (n int) {
	for i := range w.Size() {
		if w.Node(i) != nil {
			n += len(slices.DeleteFunc(w.Node(i).Inspect().Faults(), func(f troupe.Fault) bool { return !strings.Contains(f.Text, "automatic rollback refused") }))
		}
	}
	return n
}

func TestRollbackAfterFaultsIsChecked(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var needed atomic.Value
		w := start(t, func(int) []rollout.Hook {
			return []rollout.Hook{needs(&needed), rollout.Blame(func(f troupe.Fault, _ *rollout.Version) bool {
				return strings.Contains(f.About["cause"]+f.About["stack"]+f.About["err"], "howls too loud")
			})}
		}, nil)
		require.NoError(t, w.set(0).Apply(t.Context(), rules("a"), "", rollout.AtOnce()))
		for _, c := range [][2]string{{"a", "a a a"}, {"", "- - -"}} {
			needed.Store(c[0])
			for range 3 {
				require.ErrorIs(t, w.Node(0).Call(t.Context(), troupe.ID("wolf", 1), "Howl", nil), troupe.ErrPanic)
			}
			time.Sleep(15 * time.Second)
			require.Equal(t, c[1], w.active())
			require.Equal(t, 1, w.refusals())
		}
	})
}

func TestRollbackAfterCrashesIsChecked(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var needed atomic.Value
		w := startDurable(t, false, needs(&needed))
		first, second := w.Add(), w.Add()
		require.NoError(t, w.set(0).Apply(t.Context(), rules("a"), "", rollout.AtOnce()))
		needed.Store("a")
		w.Crash(first)
		w.Crash(second)
		time.Sleep(25 * time.Second)
		require.Equal(t, "a a a", w.active())
		require.Equal(t, 1, w.refusals())
		needed.Store("")
		time.Sleep(15 * time.Second)
		require.Equal(t, "- - -", w.active())
	})
}

func TestRollbackAfterFailedSwitchIsChecked(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	// The hook of node 0 stands for a quest that an operator saves as soon as the node has the version.
	startWith := func(t *testing.T, needed *atomic.Value) *world {
		w := start(t, func(node int) []rollout.Hook {
			return []rollout.Hook{needs(needed), rollout.Switch(func(_ context.Context, v *rollout.Version) error {
				switch {
				case v == nil || string(v.Files["rules.txt"]) != "b":
				case node == 0:
					needed.Store("b")
				case node == 1:
					return errors.New("cannot switch")
				}
				return nil
			})}
		}, nil)
		require.NoError(t, w.set(0).Apply(t.Context(), rules("a"), "", rollout.AtOnce()))
		return w
	}
	synctest.Test(t, func(t *testing.T) {
		var needed atomic.Value
		w := startWith(t, &needed)
		err := w.set(0).Apply(t.Context(), rules("b"), "", rollout.AtOnce())
		require.ErrorContains(t, err, "cannot switch")
		require.ErrorContains(t, err, "a quest needs b")
		require.NotErrorIs(t, err, rollout.ErrRefused)
		time.Sleep(15 * time.Second)
		require.Equal(t, "b a b", w.active())
		require.Equal(t, 1, w.refusals())
	})
	synctest.Test(t, func(t *testing.T) {
		var needed atomic.Value
		w := startWith(t, &needed)
		require.NoError(t, w.set(0).Apply(t.Context(), rules("b"), "", rollout.First(w.Name(0))))
		time.Sleep(time.Minute)
		require.Equal(t, "b a a", w.active())
		require.Equal(t, 1, w.refusals())
		needed.Store("")
		time.Sleep(15 * time.Second)
		require.Equal(t, "a a a", w.active())
	})
}
