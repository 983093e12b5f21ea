// SPDX-License-Identifier: MIT

package flow

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/testlevel"
)

// session is the runs of an actor on a clock of its own.
type session struct {
	charts *Charts
	self   *beast
	states []State
	runs   *Runs[beast]
	now    time.Time
	log    []string
}

func newSession(charts *Charts, seed uint64) *session {
	s := &session{charts: charts, now: at(0)}
	s.self = &beast{
		answer: func(name string) bool { return (len(s.log)/7+len(name))%2 == 0 }, // each run changes the answers of the other
		act: func(name string) Status {
			s.log = append(s.log, fmt.Sprint(name, " at ", s.runs.at-at(0).UnixMilli()))
			return map[string]Status{"a": Done, "b": Done, "c": Failed}[name]
		},
	}
	for i, name := range charts.Names() {
		s.states = append(s.states, State{Chart: name, Seed: seed + uint64(i)})
	}
	s.activate()
	s.runs.step(true, nil)
	return s
}

// activate loads the runs from their states, as Start does.
func (s *session) activate() {
	s.runs = &Runs[beast]{self: s.self, owner: &still{}, charts: s.charts, states: &s.states, wall: func() time.Time { return s.now }}
	for i := range s.states {
		s.runs.list = append(s.runs.list, s.runs.item(&s.states[i]))
	}
}

func (s *session) busy() bool {
	return slices.ContainsFunc(s.runs.list, func(it *item) bool { return it.due() <= s.now.UnixMilli() || it.pause != 0 })
}

// TestOutcomeDoesNotDependOnSteps is FC7: runs that are stepped all along, runs that are only told of
// events, and runs whose actor leaves memory in between do the same at the same times.
func TestOutcomeDoesNotDependOnSteps(t *testing.T) {
	seeds, actions := uint64(200), 0
	if !testlevel.IsLong() {
		seeds = 30
	}
	for seed := range seeds {
		random := rand.New(rand.NewPCG(seed, 2))
		var texts []string
		for _, name := range []string{"one", "two"} {
			source := chart(random)
			source.Chart = name
			wait := &Box{ID: "rest", Wait: "100ms..900ms"}
			source.Root.Else = "rest"
			source.Root = &Box{ID: "loop", Repeat: &Box{ID: "round", Steps: []*Box{source.Root, wait}}}
			texts = append(texts, name, string(Format(source)))
		}
		charts, err := open(texts...)
		require.NoError(t, err)
		stepped, behind, offline := newSession(charts, seed), newSession(charts, seed), newSession(charts, seed)
		for range 6 {
			event := stepped.now.Add(time.Duration(1+random.IntN(4000)) * time.Millisecond)
			for stepped.now.Before(event.Add(-70 * time.Millisecond)) {
				stepped.now = stepped.now.Add(70 * time.Millisecond)
				stepped.runs.step(true, nil)
			}
			if !offline.busy() { // the pause of a loop that never waits is not saved
				offline.activate()
			}
			for _, s := range []*session{stepped, behind, offline} {
				s.now = event
				s.runs.Tell(slain{})
				require.Equal(t, stepped.log, s.log, "seed %d: %s", seed, texts)
				require.Equal(t, stepped.states, s.states, "seed %d: %s", seed, texts)
			}
		}
		actions += len(stepped.log)
	}
	require.Greater(t, actions, int(seeds)*10)
}

func TestRunCatchesUp(t *testing.T) {
	const daily = `{"id": "r", "repeat": {"id": "s", "steps": [{"id": "o", "on": "slain"}, {"id": "b", "do": "bite"}, {"id": "w", "wait": "10s"}]}}`
	r, b := begin(t, daily), &beast{}
	for day := range int64(6) {
		r.Tell(b, at(day*11_000), slain{})
	}
	require.EqualValues(t, 6, b.health, "each event comes after the wait")

	r, b = begin(t, `{"id": "r", "repeat": {"id": "s", "steps": [{"id": "w", "wait": "1s"}, {"id": "b", "do": "bite"}]}}`), &beast{}
	r.Step(b, at(0))
	r.Step(b, at(60_500))
	require.EqualValues(t, 60, b.health)
	require.Equal(t, at(61_000), r.Wake(), "no drift")

	r, b = begin(t, `{"id": "r", "steps": [{"id": "u", "until": [{"ask": "health", "above": 0}]}, {"id": "o", "on": "slain"}]}`), &beast{}
	r.Step(b, at(0))
	b.health = 1
	require.Equal(t, Done, r.Tell(b, at(1), slain{}), "the question said yes before the event")
}

// TestCatchingUpDoesNotSpeedUp: running actions and loops that never wait advance once in a step.
func TestCatchingUpDoesNotSpeedUp(t *testing.T) {
	r := begin(t, `{"id": "r", "all": [{"id": "c", "do": "chase"}, {"id": "l", "repeat": {"id": "b", "do": "bite"}},
		{"id": "w", "wait": "1h"}, {"id": "o", "on": "slain", "times": 9}]}`)
	b := &beast{prey: 100}
	r.Step(b, at(0))
	r.Step(b, at(60_000))
	r.Tell(b, at(120_000), slain{})
	require.InDelta(t, 3, b.x, 0)
	require.EqualValues(t, 3, b.health)
}

func TestReplayIsBounded(t *testing.T) {
	testlevel.Long(t, "it replays a million steps")
	r, b := begin(t, `{"id": "r", "repeat": {"id": "s", "steps": [{"id": "w", "wait": "1ms"}, {"id": "b", "do": "bite"}]}}`), &beast{}
	r.Step(b, at(0))
	r.Step(b, at(1e11))
	require.LessOrEqual(t, b.health, int64(maxReplay))
}

func TestFastLoopDoesNotEndReplayOfOthers(t *testing.T) {
	testlevel.Long(t, "it replays a million steps")
	loop := func(wait, do string) string {
		return `{"id": "r", "repeat": {"id": "s", "steps": [{"id": "w", "wait": "` + wait + `"}, {"id": "b", "do": "` + do + `"}]}}`
	}
	charts, err := open("fast", loop("1ms", "a"), "slower", loop("1s", "a"), "hourly", loop("1h", "bite"))
	require.NoError(t, err)
	s, fast := newSession(charts, 1), 0
	s.self.act = func(string) Status { fast++; return Done }
	s.now = at((365 * 24 * time.Hour).Milliseconds())
	s.runs.Tell(slain{})
	require.EqualValues(t, 365*24, s.self.health)
	require.Less(t, fast, maxReplay)
	require.Greater(t, s.runs.next, s.now.UnixMilli(), "all runs are in the present")
}

func TestBusyLoopIsNotReplayed(t *testing.T) {
	charts, err := open("busy", `{"id": "r", "steps": [{"id": "w", "wait": "1s"}, {"id": "l", "repeat": {"id": "b", "do": "bite"}}]}`)
	require.NoError(t, err)
	s := newSession(charts, 1)
	s.now = at(1e11)
	s.runs.Tell(slain{})
	require.Less(t, s.self.health, int64(2*maxPauses*maxSettle))
}

// TestVersionStopsActions: an action is stopped when a new version removes its box, gives the box
// another function, or removes the chart.
func TestVersionStopsActions(t *testing.T) {
	for name, x := range map[string]struct {
		next         []string
		thing, saved []string
	}{
		"same action":      {[]string{"test", `{"id": "r", "note": "new", "steps": [{"id": "x", "do": "a"}]}`}, []string{"a", "a"}, []string{"a", "a"}},
		"another function": {[]string{"test", `{"id": "r", "steps": [{"id": "x", "do": "b"}]}`}, []string{"a", "stop a", "b"}, []string{"a", "stop a", "b"}},
		"box is gone":      {[]string{"test", `{"id": "r", "steps": [{"id": "y", "do": "b"}]}`}, []string{"a", "stop a", "b"}, []string{"a", "stop a"}},
		"chart is gone":    {[]string{"other", `{"id": "y", "do": "b"}`}, []string{"a", "stop a"}, []string{"a", "stop a"}},
	} {
		t.Run(name, func(t *testing.T) {
			charts, err := open("test", `{"id": "r", "steps": [{"id": "x", "do": "a"}]}`)
			require.NoError(t, err)
			next, err := open(x.next...)
			require.NoError(t, err)
			running := func(string) Status { return Running }
			thing := &beast{act: running}
			r, err := Begin[beast](charts, "test")
			require.NoError(t, err)
			r.Step(thing, at(0))
			s := &session{charts: charts, now: at(0), self: &beast{act: running}}
			s.activate()
			require.NoError(t, s.runs.Begin("test"))

			charts.activate(next.built)
			r.Step(thing, at(1))
			s.runs.Tell(slain{})
			require.Equal(t, x.thing, thing.did)
			require.Equal(t, x.saved, s.self.did)
			require.Len(t, s.states, 1)
		})
	}
}

func TestRunsOfAnActorAreLimited(t *testing.T) {
	var files []string
	for i := range MaxRuns + 1 {
		files = append(files, fmt.Sprint("quest", i), `{"id": "w", "wait": "1h"}`)
	}
	charts, err := open(files...)
	require.NoError(t, err)
	s := &session{charts: charts, now: at(0), self: &beast{}}
	s.activate()
	for i := range MaxRuns {
		require.NoError(t, s.runs.Begin(fmt.Sprint("quest", i)))
	}
	last := fmt.Sprint("quest", MaxRuns)
	require.ErrorIs(t, s.runs.Begin(last), ErrRuns)
	require.Len(t, s.states, MaxRuns)
	s.runs.End("quest0")
	require.NoError(t, s.runs.Begin(last))
}
