// SPDX-License-Identifier: MIT

package live_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/live"
)

// rink shows a sheet whose Level counts ticks, and whose Gold counts moves.
type rink struct {
	troupe.Actor
	state  live.Value[sheet]
	client gate.Presence
	view   live.View
}

func (a *rink) Session(_ context.Context, e gate.SessionEvent) error { return a.client.Handle(a, e) }

func (a *rink) Edit(_ context.Context, fn func(a *rink)) error {
	fn(a)
	return nil
}

// A match is a run of a rink. Each tick takes up to 1/10 of its period, as on a busy machine.
type match struct {
	tick, every time.Duration
	phase       time.Duration // from the snapshot to the start of the ticks
	moves       bool          // other turns change the state between the ticks
	byMessage   bool          // the ticks come from outside
}

const matchTicks = 100

// play returns the number of pushes with changes, and the number of ticks that the client has seen.
func (m match) play(w *world, id int64) (pushes, seen int) {
	ref := troupe.ID("rink", id)
	edit := func(fn func(a *rink)) { require.NoError(w.t, w.node.Send(ref, "Edit", fn)) }
	jitter, pauses := rand.New(rand.NewPCG(1, uint64(id))), rand.New(rand.NewPCG(2, uint64(id)))
	tick := func(a *rink) {
		time.Sleep(time.Duration(jitter.Int64N(int64(m.tick / 10)))) // virtual
		a.state.Data.Level = min(a.state.Data.Level+1, matchTicks)
	}
	edit(func(a *rink) {
		require.NoError(w.t, a.view.Show(a, &a.state, live.Owner(&a.client), live.Every(m.every)))
	})
	e := w.dial(ref)
	defer e.Close()
	edit(func(a *rink) { a.state.Data.Gold++ })
	time.Sleep(m.phase) // virtual
	var timer troupe.Timer
	if !m.byMessage {
		edit(func(a *rink) {
			var err error
			timer, err = a.Every(m.tick, func(context.Context) { tick(a) })
			require.NoError(w.t, err)
		})
	}
	for end := time.Now().Add(matchTicks * m.tick); time.Now().Before(end); {
		pause := m.tick
		switch {
		case m.byMessage:
			edit(tick)
		case m.moves:
			edit(func(a *rink) { a.state.Data.Gold++ })
			pause = time.Duration(pauses.Int64N(int64(m.tick / 3)))
		}
		time.Sleep(pause) // virtual
	}
	settle()
	edit(func(*rink) { timer.Stop() })
	var mirror live.Mirror[sheet]
	for _, data := range e.all() {
		before := mirror.State.Level
		_, err := mirror.Take(live.Event, data)
		require.NoError(w.t, err)
		if mirror.State.Level != before {
			seen++
		}
	}
	require.EqualValues(w.t, matchTicks, mirror.State.Level)
	return len(e.all()) - 1, seen
}

// eachPhase plays a match with ticks at several distances from the view's own timer, also none.
func (m match) eachPhase(t *testing.T, check func(t *testing.T, pushes, seen int)) {
	t.Run(fmt.Sprintf("tick %v every %v moves %t messages %t", m.tick, m.every, m.moves, m.byMessage), func(t *testing.T) {
		run(t, func(t *testing.T, w *world) {
			for i := range int64(10) {
				m.phase = m.every * time.Duration(i) / 10
				pushes, seen := m.play(w, i)
				check(t, pushes, seen)
				limit := int(matchTicks*m.tick/m.every) + 4
				require.LessOrEqual(t, pushes, limit, "phase %v", m.phase)
			}
		})
	})
}

func TestViewSendsEveryTick(t *testing.T) {
	all := func(t *testing.T, _, seen int) { require.Equal(t, matchTicks, seen) }
	for _, rate := range []time.Duration{10, 20, 30, 50, 60, 64, 100, 128} {
		period := time.Second / rate
		match{tick: period, every: period}.eachPhase(t, all)
		match{tick: period, every: period, moves: true}.eachPhase(t, all)
	}
	for _, period := range []time.Duration{55 * time.Millisecond, 100 * time.Millisecond} {
		match{tick: period, every: 50 * time.Millisecond, moves: true}.eachPhase(t, all)
	}
}

// TestTicksByMessage: the view does not know these ticks, so it may merge two while it finds their phase.
func TestTicksByMessage(t *testing.T) {
	for _, rate := range []time.Duration{20, 30} {
		period := time.Second / rate
		match{tick: period, every: period, byMessage: true}.eachPhase(t, func(t *testing.T, _, seen int) {
			require.GreaterOrEqual(t, seen, matchTicks-1)
		})
	}
}

func TestFasterTicksKeepTheRate(t *testing.T) {
	const every = 50 * time.Millisecond
	for _, period := range []time.Duration{10 * time.Millisecond, time.Second / 30, 45 * time.Millisecond} {
		match{tick: period, every: every, moves: true}.eachPhase(t, func(t *testing.T, pushes, _ int) {
			require.GreaterOrEqual(t, pushes, int(matchTicks*period/every))
		})
	}
}

// TestIdlePlayerRunsNoTimer: only each Alive event and the check for changes that follows it cause a turn.
func TestIdlePlayerRunsNoTimer(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		e := w.eye(7)
		defer e.Close()
		settle()
		before := w.runs.Load()
		time.Sleep(time.Minute) // virtual
		require.LessOrEqual(t, w.runs.Load()-before, int64(2*12))
	})
}
