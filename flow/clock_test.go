// SPDX-License-Identifier: MIT

package flow

import (
	"context"
	"fmt"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
)

const month = 30 * 24 * time.Hour

// TestClockWasAhead: what began to wait by a wrong clock is over when it should be, or a
// whole wait after the clock was set right.
func TestClockWasAhead(t *testing.T) {
	right := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	for root, longest := range map[string]time.Duration{
		`{"id": "w", "wait": "10s"}`:                                        10 * time.Second,
		`{"id": "w", "wait": "1m..5m"}`:                                     5 * time.Minute,
		`{"id": "w", "wait": "cron 30 * * * *"}`:                            time.Hour,
		`{"id": "w", "until": [{"ask": "no"}], "within": "2m"}`:             2 * time.Minute,
		`{"id": "s", "steps": [{"id": "w", "wait": "1h"}], "within": "3m"}`: 3 * time.Minute,
	} {
		for _, ahead := range []time.Duration{time.Second, time.Hour, month} {
			for _, saved := range []bool{false, true} {
				t.Run(fmt.Sprint(root, ahead, saved), func(t *testing.T) {
					r := begin(t, root)
					b := &beast{answer: func(string) bool { return false }}
					require.Equal(t, Running, r.Step(b, right.Add(ahead)))
					if saved {
						run, lost, err := r.run.p.load(r.run.save(), right.UnixMilli())
						require.NoError(t, err)
						require.Empty(t, lost)
						run.from = r.run.from
						r.run = run
					}
					over := right
					for r.Step(b, over) == Running {
						over = over.Add(time.Second)
						require.Less(t, over.Sub(right), longest+2*time.Minute, "it waits for the clock")
					}
				})
			}
		}
	}
}

// quester has a clock that can be set.
type quester struct {
	troupe.Actor
	states []State
	runs   Runs[quester]
	ahead  time.Duration
	hurt   bool
	healed bool
}

func (q *quester) OnActivate(context.Context) error {
	if err := q.runs.Start(q, &q.states); err != nil {
		return err
	}
	q.runs.wall = func() time.Time { return time.Now().Add(q.ahead) }
	return nil
}

func (q *quester) Begin(_ context.Context, ahead time.Duration) error {
	q.ahead = ahead
	return q.runs.Begin("medic")
}

// Set sets the clock.
func (q *quester) Set(_ context.Context, ahead time.Duration) error { q.ahead = ahead; return nil }

func (q *quester) Hurt(context.Context) error { q.hurt = true; return nil }

func (q *quester) Healed(context.Context) (bool, error) { return q.healed, nil }

// TestQuestionsAfterClockWasAhead: a run notices what its actor does, also when the clock was
// set back by a month.
func TestQuestionsAfterClockWasAhead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		charts, err := Open(Config{
			Palettes: []Palette{{Funcs: []Func{
				{Self: "quester", Name: "hurt", Ask: func(s any, _ *Turn) bool { return s.(*quester).hurt }},
				{Self: "quester", Name: "heal", Do: func(s any, _ *Turn) Status { s.(*quester).healed = true; return Done }},
			}}},
			Files: fstest.MapFS{"medic.json": {Data: []byte(
				`{"self": "quester", "root": {"id": "r", "steps": [{"id": "u", "until": [{"ask": "hurt"}]}, {"id": "h", "do": "heal"}]}}`)}},
		})
		require.NoError(t, err)
		node, err := troupe.New(troupe.Config{})
		require.NoError(t, err)
		troupe.Provide(node, charts)
		require.NoError(t, node.Register(troupe.Virtual[quester]("quester")))
		require.NoError(t, node.Start(t.Context()))
		defer func() { require.NoError(t, node.Stop(t.Context())) }()
		call := func(method string, result any, args ...any) {
			require.NoError(t, node.Call(t.Context(), troupe.ID("quester", 1), method, result, args...))
			time.Sleep(time.Second)
		}
		call("Begin", nil, month)
		call("Set", nil, month) // it asks
		call("Set", nil, time.Duration(0))
		call("Hurt", nil)
		healed := false
		call("Healed", &healed)
		require.True(t, healed)
	})
}
