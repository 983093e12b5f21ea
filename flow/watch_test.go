// SPDX-License-Identifier: MIT

package flow

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// TestCensus counts things that step, from the second look on, and what they have reached.
func TestCensus(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, err := open("wolf", common)
		require.NoError(t, err)
		all := make([]*Run[beast], 10)
		beasts := make([]beast, len(all))
		for i := range all {
			all[i], err = Begin[beast](c, "wolf")
			require.NoError(t, err)
			if i < 3 {
				beasts[i].prey = 40
			}
		}
		pass := func(d time.Duration) {
			for range d / (100 * time.Millisecond) {
				time.Sleep(100 * time.Millisecond)
				for i := range all {
					all[i].Step(&beasts[i], time.Now())
				}
			}
		}
		look := func() Census {
			census, err := c.Census("wolf")
			require.NoError(t, err)
			return census
		}
		require.Zero(t, look().Runs, "nobody has counted yet")
		pass(time.Second)
		look()
		pass(time.Second)
		census := look()
		require.Equal(t, 10, census.Runs)
		require.Equal(t, 7, census.In["h4ub"])
		require.Equal(t, 3, census.In["c7ty"])
		require.NotContains(t, census.Reached, "p8x2", "nobody was led away")
		require.Len(t, census.Some, 10)
		_, err = c.Census("wulf")
		require.ErrorIs(t, err, ErrNoChart)

		hunter := census.Some[0].Run
		film, err := c.Watch("wolf", hunter, 0)
		require.NoError(t, err)
		require.False(t, film.Here, "it has not stepped yet")
		pass(4 * time.Second)
		film, err = c.Watch("wolf", hunter, 0)
		require.NoError(t, err)
		require.True(t, film.Here)
		require.Contains(t, film.In, "w5nd")
		var bites []Cut
		for _, cut := range film.Cuts {
			if cut.Box == "m2qe" {
				bites = append(bites, cut)
			}
		}
		require.NotEmpty(t, bites)
		told := map[string]string{}
		for _, v := range film.Told {
			told[v.Box+" "+v.Name] = v.Value
		}
		require.Equal(t, map[string]string{"p8x2 ledAway": "false", "w5nd seesPrey": "true", "c7ty pace": "1"}, told)
		last := max(film.Cuts[len(film.Cuts)-1].Number, film.Told[len(film.Told)-1].Number)
		film, err = c.Watch("wolf", hunter, last)
		require.NoError(t, err)
		require.Empty(t, film.Cuts, "nothing new")
		require.Empty(t, film.Told)
		// It is held, takes a step, and goes on until it bites.
		in := func() (bool, int) {
			film, err := c.Watch("wolf", hunter, 0)
			require.NoError(t, err)
			return film.Hold.Paused, film.Cuts[len(film.Cuts)-1].Number
		}
		require.NoError(t, c.Control("wolf", hunter, Hold{Paused: true}))
		_, before := in()
		pass(3 * time.Second)
		held, now := in()
		require.True(t, held)
		require.Equal(t, before, now)
		require.NoError(t, c.Control("wolf", hunter, Hold{At: "m2qe"}))
		pass(3 * time.Second)
		film, err = c.Watch("wolf", hunter, now)
		require.NoError(t, err)
		require.True(t, film.Hold.Paused)
		require.True(t, slices.ContainsFunc(film.Cuts, func(c Cut) bool { return c.Box == "m2qe" }))
		last = film.Cuts[len(film.Cuts)-1].Number
		require.NoError(t, c.Control("wolf", hunter, Hold{Paused: true, Steps: 11}))
		pass(3 * time.Second)
		_, now = in()
		require.Greater(t, now, last, "its rest is over within 11 steps")
		require.ErrorIs(t, c.Control("wulf", hunter, Hold{}), ErrNoChart)
		time.Sleep(monitorFor + time.Second)
		_, err = c.Watch("wolf", hunter, 0)
		require.NoError(t, err)
		pass(2 * time.Second)
		held, now = in()
		require.False(t, held, "nobody has looked: it goes on")
		require.Positive(t, now)
		for i := range maxTraces - 1 {
			_, err = c.Watch("wolf", string(rune('a'+i)), 0)
			require.NoError(t, err)
		}
		_, err = c.Watch("wolf", "zz", 0)
		require.ErrorIs(t, err, ErrWatched)

		time.Sleep(monitorFor + time.Second)
		pass(time.Second)
		require.Nil(t, (*c.entries.Load())["wolf"].monitor.Load(), "nobody looks any more")
	})
}
