// SPDX-License-Identifier: MIT

package rollout_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/rollout"
	"github.com/troupe-go/troupe/troupetest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

type files = map[string][]byte

func rules(text string) files { return files{"rules.txt": []byte(text)} }

// world is a cluster whose nodes have joined the set "rules".
type world struct {
	*troupetest.Cluster
	t    *testing.T
	mu   sync.Mutex
	sets map[string]*rollout.Set
}

type wolf struct{ troupe.Actor }

func (w *wolf) Howl(context.Context) error { panic("howls too loud") }

func start(t *testing.T, hooks func(node int) []rollout.Hook, setup func(node int, n *troupe.Node)) *world {
	return startOn(t, false, hooks, setup)
}

// startOn is start; with a disk, voters can restart.
func startOn(t *testing.T, disk bool, hooks func(node int) []rollout.Hook, setup func(node int, n *troupe.Node)) *world {
	w := &world{t: t, sets: make(map[string]*rollout.Set)}
	w.Cluster = troupetest.Start(t, troupetest.Config{
		Disk:  disk,
		Kinds: func(int) []troupe.Kind { return []troupe.Kind{troupe.Virtual[wolf]("wolf")} },
		Setup: func(i int, n *troupe.Node) {
			if setup != nil {
				setup(i, n)
			}
			var h []rollout.Hook
			if hooks != nil {
				h = hooks(i)
			}
			set, err := rollout.Join(n, "rules", h...)
			require.NoError(t, err)
			w.mu.Lock()
			defer w.mu.Unlock()
			w.sets[n.Name()] = set
		},
	})
	return w
}

func (w *world) set(i int) *rollout.Set {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.sets[w.Name(i)]
}

// active returns the text of each node's active version, as in "a b -".
func (w *world) active() string {
	var all []string
	for i := range w.Size() {
		if w.Node(i) == nil {
			continue
		}
		text := "-"
		if v := w.set(i).Active(); v != nil {
			text = string(v.Files["rules.txt"])
		}
		all = append(all, text)
	}
	return strings.Join(all, " ")
}

func TestApplyAndUndo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, ctx := start(t, nil, nil), t.Context()
		require.ErrorIs(t, w.set(1).Undo(ctx, "nothing yet"), rollout.ErrNothing)
		require.Nil(t, w.set(1).For(troupe.ID("wolf", 1)))

		require.NoError(t, w.set(0).Apply(ctx, rules("a"), "first", rollout.AtOnce(), rollout.By("ada")))
		require.Equal(t, "a a a", w.active(), "when Apply returns")
		require.NoError(t, w.set(1).Apply(ctx, rules("b"), "second", rollout.AtOnce()))
		require.NoError(t, w.set(1).Apply(ctx, rules("b"), "the same again"))
		require.Equal(t, "b b b", w.active())
		require.NoError(t, w.set(2).Apply(ctx, nil, "none", rollout.AtOnce()))
		require.Equal(t, "- - -", w.active())
		require.NoError(t, w.set(2).Undo(ctx, "b was right"))
		require.NoError(t, w.set(0).Undo(ctx, "a was better"))
		require.Equal(t, "a a a", w.active())

		status, err := w.set(2).Status(ctx)
		require.NoError(t, err)
		require.Equal(t, rollout.ID(rules("a")), status.Active)
		require.Len(t, status.Nodes, 3)
		var acts []string
		for _, a := range status.Acts {
			acts = append(acts, a.Do+" "+a.Why+" "+a.By)
		}
		require.Equal(t, []string{"undo a was better ", "undo b was right ", "apply none ", "apply second ", "apply first ada"}, acts)
		old, err := w.set(2).Version(ctx, rollout.ID(rules("b")))
		require.NoError(t, err)
		require.Equal(t, rules("b"), old.Files)

		require.NoError(t, w.set(0).Undo(ctx, ""))
		require.ErrorIs(t, w.set(0).Undo(ctx, ""), rollout.ErrNothing)
		require.Equal(t, "- - -", w.active())
	})
}

func TestHistoryIsBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx := t.Context()
		node, err := troupe.New(troupe.Config{})
		require.NoError(t, err)
		set, err := rollout.Join(node, "rules")
		require.NoError(t, err)
		require.NoError(t, node.Start(ctx))
		defer func() { require.NoError(t, node.Stop(ctx)) }()
		for i := range 110 {
			require.NoError(t, set.Apply(ctx, rules(fmt.Sprint(i)), "", rollout.AtOnce()))
		}
		status, err := set.Status(ctx)
		require.NoError(t, err)
		require.Len(t, status.Versions, 100)
		for range 32 {
			require.NoError(t, set.Undo(ctx, ""))
		}
		err = set.Undo(ctx, "")
		require.ErrorIs(t, err, rollout.ErrNothing)
		require.ErrorContains(t, err, "no longer kept")
		require.Equal(t, rules("77"), set.Active().Files, "not the files of the build")
	})
}

func TestBasedOn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, ctx := start(t, nil, nil), t.Context()
		status, err := w.set(0).Status(ctx)
		require.NoError(t, err)
		for range 2 { // a call may be repeated
			require.NoError(t, w.set(0).Apply(ctx, rules("a"), "", rollout.AtOnce(), rollout.BasedOn(status)))
		}
		for i := range w.Size() {
			require.ErrorIs(t, w.set(i).Apply(ctx, rules("b"), "", rollout.AtOnce(), rollout.BasedOn(status)), rollout.ErrStale)
		}
		require.Equal(t, "a a a", w.active())
	})
}

func TestSpreads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, ctx := start(t, nil, nil), t.Context()
		require.ErrorIs(t, w.set(0).Apply(ctx, rules("a"), "", rollout.First("n9")), rollout.ErrConfig)
		require.NoError(t, w.set(0).Apply(ctx, rules("a"), "", rollout.First("n1")))
		require.Equal(t, "- a -", w.active())
		time.Sleep(8 * time.Second)
		require.Equal(t, "- a -", w.active())
		time.Sleep(5 * time.Second)
		require.Equal(t, "a a -", w.active())
		late := w.Add()
		require.Equal(t, 3, late)
		time.Sleep(30 * time.Second)
		require.Equal(t, "a a a a", w.active(), "the new one, too")

		require.NoError(t, w.set(0).Apply(ctx, rules("b"), ""))
		require.Equal(t, "b a a a", w.active())
		require.NoError(t, w.set(3).Undo(ctx, "no"))
		require.Equal(t, "a a a a", w.active())
		require.NoError(t, w.set(0).Apply(ctx, rules("b"), ""))
		w.Crash(1)
		time.Sleep(time.Minute)
		require.Equal(t, "b b b", w.active(), "a node that is gone holds nobody up")

		require.NoError(t, w.set(0).Apply(ctx, rules("c"), "", rollout.First(w.Name(late))))
		w.Crash(late)
		w.Restart(late)
		time.Sleep(time.Minute)
		require.Equal(t, "c c c", w.active(), "nor does one that restarts meanwhile")
	})
}

// TestRestartsWhileSpreading: a node that restarts during a rollout gets the version for its position in the
// order. The other nodes get the new version on schedule.
func TestRestartsWhileSpreading(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	synctest.Test(t, func(t *testing.T) {
		w := startDurable(t, false)
		ctx, first, last := t.Context(), w.Add(), w.Add()
		require.NoError(t, w.set(0).Apply(ctx, rules("a"), "", rollout.First(w.Name(first))))
		require.Equal(t, "- - - a -", w.active())
		w.Stop(first)
		w.Restart(first)
		require.Equal(t, "- - - a -", w.active(), "it has it from its start on")
		w.Crash(last)
		w.Restart(last)
		require.Equal(t, "- - - a -", w.active(), "it is not its turn yet")
		time.Sleep(2 * time.Minute)
		require.Equal(t, "a a a a a", w.active())
	})
}

func TestShare(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, ctx := start(t, nil, nil), t.Context()
		tester := troupe.Name("wolf", "@tester")
		require.NoError(t, w.set(0).Apply(ctx, rules("a"), "", rollout.AtOnce()))
		in := func(node int, ref troupe.Ref) bool { return string(w.set(node).For(ref).Files["rules.txt"]) == "b" }
		before := make(map[troupe.Ref]bool)
		for _, share := range []float64{0.1, 0.5} {
			require.NoError(t, w.set(1).Apply(ctx, rules("b"), "", rollout.Share(share), rollout.Only(tester)), share)
			count := 0
			for i := range int64(2000) {
				ref := troupe.ID("wolf", i)
				got := in(0, ref)
				require.Equal(t, got, in(2, ref), "on all nodes the same")
				require.True(t, got || !before[ref], "who was in a smaller share stays")
				if before[ref] = got; got {
					count++
				}
			}
			require.InDelta(t, share, float64(count)/2000, 0.03)
			require.True(t, in(2, tester))
		}
		time.Sleep(time.Minute)
		require.Equal(t, "a a a", w.active(), "a share does not grow by itself")
		status, err := w.set(2).Status(ctx)
		require.NoError(t, err)
		require.Equal(t, `50 % of the actors, wolf/"@tester"`, status.To)
		require.NoError(t, w.set(1).Apply(ctx, rules("b"), "", rollout.AtOnce()))
		require.Equal(t, "b b b", w.active())
	})
}

func TestRefuses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := start(t, func(node int) []rollout.Hook {
			return []rollout.Hook{rollout.Prepare(func(_ context.Context, f map[string][]byte) (any, error) {
				text := string(f["rules.txt"])
				switch {
				case text == "howl" && node == 2:
					return nil, errors.New("this build has no howl")
				case text == "panic":
					panic("no")
				case text == "new build" && node != 1:
					return nil, fmt.Errorf("for build 7: %w", rollout.ErrElsewhere)
				}
				return len(text), nil
			}), rollout.Switch(func(_ context.Context, v *rollout.Version) error {
				if v != nil && string(v.Files["rules.txt"]) == "sticky" && node == 1 {
					return errors.New("cannot switch")
				}
				return nil
			})}
		}, nil)
		ctx := t.Context()
		require.NoError(t, w.set(0).Apply(ctx, rules("a"), "", rollout.AtOnce()))
		require.Equal(t, 1, w.set(2).Active().Value)
		err := w.set(0).Apply(ctx, rules("howl"), "", rollout.AtOnce())
		require.ErrorIs(t, err, rollout.ErrRefused)
		require.ErrorContains(t, err, "n2: this build has no howl")
		require.ErrorIs(t, w.set(0).Apply(ctx, rules("panic"), ""), rollout.ErrRefused)
		require.Equal(t, "a a a", w.active())

		require.NoError(t, w.set(0).Apply(ctx, rules("new build"), "", rollout.AtOnce()))
		require.Equal(t, "a new build a", w.active(), "the others go by the newest that they can read")
		require.ErrorContains(t, w.set(0).Apply(ctx, rules("sticky"), "", rollout.AtOnce()), "cannot switch")
		time.Sleep(2 * time.Second)
		require.Equal(t, "a new build a", w.active(), "taken back everywhere")

		for _, bad := range [][]rollout.Option{{rollout.Share(0)}, {rollout.Share(2)}, {rollout.Only()}, {rollout.AtOnce(), rollout.First("n1")}} {
			require.ErrorIs(t, w.set(0).Apply(ctx, rules("x"), "", bad...), rollout.ErrConfig)
		}
		require.ErrorIs(t, w.set(0).Apply(ctx, files{"": nil}, ""), rollout.ErrConfig)
		require.ErrorIs(t, w.set(0).Apply(ctx, files{"a": make([]byte, rollout.MaxBytes)}, ""), troupe.ErrTooLarge)
		_, err = rollout.Join(w.Node(0), "No Name")
		require.ErrorIs(t, err, rollout.ErrConfig)
	})
}

// TestHalts: a version that panics three times in a minute is rolled back.
func TestHalts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := start(t, func(int) []rollout.Hook {
			return []rollout.Hook{rollout.Blame(func(f troupe.Fault, v *rollout.Version) bool {
				return string(v.Files["rules.txt"]) == "bad" && strings.Contains(f.About["cause"]+f.About["stack"]+f.About["err"], "howls too loud")
			})}
		}, nil)
		ctx := t.Context()
		howl := func() {
			require.ErrorIs(t, w.Node(0).Call(ctx, troupe.ID("wolf", 1), "Howl", nil), troupe.ErrPanic)
		}
		require.NoError(t, w.set(0).Apply(ctx, rules("good"), "", rollout.AtOnce()))
		for range 4 {
			howl()
		}
		time.Sleep(5 * time.Second)
		require.Equal(t, "good good good", w.active())

		require.NoError(t, w.set(0).Apply(ctx, rules("bad"), "", rollout.AtOnce()))
		howl()
		howl()
		time.Sleep(2 * time.Minute)
		howl()
		time.Sleep(5 * time.Second)
		require.Equal(t, "bad bad bad", w.active(), "not three in a minute")
		howl()
		howl()
		time.Sleep(3 * time.Second)
		require.Equal(t, "good good good", w.active())
		status, err := w.set(0).Status(ctx)
		require.NoError(t, err)
		require.Equal(t, "halt", status.Acts[0].Do)
		require.Contains(t, status.Acts[0].Why, "howls too loud")

		require.NoError(t, w.set(0).Apply(ctx, rules("bad"), "again", rollout.AtOnce()))
		require.Equal(t, "bad bad bad", w.active(), "somebody wants it")
	})
}

// TestForgets: without a database, the nodes restore the record of a new coordinator.
func TestForgets(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, ctx := start(t, nil, nil), t.Context()
		require.NoError(t, w.set(0).Apply(ctx, rules("a"), "", rollout.AtOnce()))
		require.NoError(t, w.set(0).Apply(ctx, rules("b"), "", rollout.AtOnce()))
		home, ok := w.Node(0).Inspect().Where(troupe.Name("rollout", "rules"))
		require.True(t, ok)
		other := 0
		for i := range 3 {
			if w.Name(i) == home {
				w.Crash(i)
				other = (i + 1) % 3
			}
		}
		time.Sleep(30 * time.Second)
		require.Equal(t, "b b", w.active())
		require.NoError(t, w.set(other).Undo(ctx, ""))
		require.Equal(t, "a a", w.active())
		late := w.Add()
		time.Sleep(time.Second)
		require.Equal(t, "a", string(w.set(late).Active().Files["rules.txt"]))
	})
}

// TestDatabase: a node reads the active version before it starts, regardless of the other nodes.
func TestDatabase(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := ormtest.NewMemory()
		open := func(types ...*orm.Type) *orm.DB {
			db, err := orm.Open(t.Context(), store, orm.Config{Types: types})
			require.NoError(t, err)
			t.Cleanup(func() { _ = db.Close(context.Background()) })
			return db
		}
		dbs := []*orm.DB{open(rollout.Documents()...), open(rollout.Documents()...), open(rollout.Documents()...)}
		w := start(t, nil, func(i int, n *troupe.Node) { troupe.Provide(n, dbs[i]) })
		ctx := t.Context()
		large := files{"rules.txt": []byte("large"), "map.bin": bytes.Repeat([]byte("0123456789"), 300_000)}
		require.NoError(t, w.set(0).Apply(ctx, rules("a"), "", rollout.AtOnce()))
		require.NoError(t, w.set(1).Apply(ctx, large, "", rollout.AtOnce()))
		require.Equal(t, "large large large", w.active())
		for i := range 3 {
			w.Crash(i)
		}

		n, err := troupe.New(troupe.Config{Name: "other"})
		require.NoError(t, err)
		troupe.Provide(n, open(rollout.Documents()...))
		set, err := rollout.Join(n, "rules")
		require.NoError(t, err)
		require.Equal(t, large, set.Active().Files, "before Start")
		require.NoError(t, n.Start(ctx))
		defer func() { require.NoError(t, n.Stop(ctx)) }()

		bad, err := troupe.New(troupe.Config{})
		require.NoError(t, err)
		troupe.Provide(bad, open(orm.Document[struct{ A int }]("other")))
		_, err = rollout.Join(bad, "rules")
		require.ErrorContains(t, err, "rollout.Documents()")
	})
}

// TestKills: a node that crashed with a version avoids it after the restart. Later, all nodes roll it back.
func TestKills(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	synctest.Test(t, func(t *testing.T) {
		w := startDurable(t, false)
		ctx, first, second := t.Context(), w.Add(), w.Add()
		require.NoError(t, w.set(0).Apply(ctx, rules("a"), "", rollout.AtOnce()))
		time.Sleep(2 * time.Minute)
		w.Crash(first)
		w.Restart(first)
		require.Equal(t, "a a a a a", w.active(), "a has proved itself")

		require.NoError(t, w.set(0).Apply(ctx, rules("b"), "", rollout.AtOnce()))
		time.Sleep(11 * time.Second) // a restarted node may be unreachable, and then follows later
		w.Stop(second)
		w.Restart(second)
		require.Equal(t, "b b b b b", w.active(), "it was stopped in order")
		w.Crash(first)
		w.Restart(first)
		require.Equal(t, "b b b a b", w.active(), "not where the node has died")
		time.Sleep(12 * time.Second)
		status, err := w.set(0).Status(ctx)
		require.NoError(t, err)
		require.Contains(t, status.Nodes[3].Missing, "this node crashed")
		w.Crash(second)
		time.Sleep(10 * time.Second)
		require.Equal(t, "a a a a", w.active(), "two were enough")
	})
}

func TestUndoTargetAndStaleUndo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, ctx := start(t, nil, nil), t.Context()
		target := func() string {
			id, err := w.set(2).UndoTarget(ctx)
			require.NoError(t, err)
			return id
		}
		_, err := w.set(2).UndoTarget(ctx)
		require.ErrorIs(t, err, rollout.ErrNothing)
		require.NoError(t, w.set(0).Apply(ctx, rules("a"), "", rollout.AtOnce()))
		require.Empty(t, target())
		seen, err := w.set(2).Status(ctx)
		require.NoError(t, err)
		require.NoError(t, w.set(0).Apply(ctx, rules("b"), "", rollout.AtOnce()))
		require.Equal(t, rollout.ID(rules("a")), target())
		require.ErrorIs(t, w.set(2).Undo(ctx, "meant for a", rollout.BasedOn(seen)), rollout.ErrStale)
		require.Equal(t, "b b b", w.active())
		require.NoError(t, w.set(0).Apply(ctx, rules("c"), "", rollout.Share(0.5)))
		require.Equal(t, rollout.ID(rules("b")), target())
	})
}

func TestApplyRightAfterACrash(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	delays := []time.Duration{0, time.Second, 3 * time.Second}
	if !testlevel.IsLong() {
		delays = delays[:1]
	}
	for _, delay := range delays {
		for crashed := range 3 {
			synctest.Test(t, func(t *testing.T) {
				w := start(t, nil, nil)
				set := w.set((crashed + 1) % 3)
				require.NoError(t, set.Apply(t.Context(), rules("a"), "", rollout.AtOnce()))
				w.Crash(crashed)
				time.Sleep(delay)
				err := set.Apply(t.Context(), rules("b"), "", rollout.AtOnce())
				time.Sleep(time.Minute)
				require.Equal(t, err == nil, w.active() == "b b", "the result of Apply must match the nodes: %v", err)
			})
		}
	}
}
