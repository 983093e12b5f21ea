// SPDX-License-Identifier: MIT

package flow

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
)

// TestTry plays a monster's chart: actions that take time, questions whose answers change, and
// a step that has to wait for the next one (FC1).
func TestTry(t *testing.T) {
	c, err := open("wolf", common, "busy", `{"id": "r", "repeat": {"id": "a", "do": "a"}}`)
	require.NoError(t, err)
	for _, text := range []string{
		`{"chart": "wolf", "answers": {"wander": "2s", "chase": "1s"}, "course": [
			{"did": ["wander"], "runs": ["t6vs"]},
			{"wait": "2s", "runs": "e1jg"},
			{"answers": {"seesPrey": "yes"}, "did": ["chase"], "runs": ["c7ty"]},
			{"wait": "1s", "did": ["bite"], "runs": ["z9rk"]},
			{"answers": {"ledAway": true, "goHome": "1h"}, "runs": ["p8x2"]},
			{"wait": "1h", "answers": {"ledAway": false}, "ended": "done"}]}`,
		`{"chart": "wolf", "answers": {"wander": "2s fail"}, "course": [{"wait": "1.9s", "runs": ["t6vs"]}, {"wait": "1s", "ended": "failed"}]}`,
		`{"chart": "busy", "course": [{"wait": "1s"}]}`,
	} {
		require.NoError(t, c.Try([]byte(text)), text)
	}
}

// TestWrongTries: what differs, and what cannot be read, is told with its line.
func TestWrongTries(t *testing.T) {
	c, err := open("wolf", common, "busy", `{"id": "r", "repeat": {"id": "a", "do": "a"}}`)
	require.NoError(t, err)
	for _, x := range []struct{ course, want string }{
		{`{"did": ["bite"]}`, "started actions are [wander], expected [bite]"},
		{`{"runs": []}`, "running boxes are [e1jg], expected []"},
		{`{"ended": "done"}`, "status is running, expected done"},
		{"\n{\"wait\": \"soon\"}", `line 2: wait is "soon"`},
		{`{"on": "slein"}`, `no event "slein"; did you mean "slain"?`},
		{`{"on": "slain", "with": {"who": 1}}`, `slain has no field "who"`},
		{`{"on": "slain", "with": {"monster": "x"}}`, `monster is "x", but must be a whole number`},
		{`{"with": {"monster": 1}}`, "with needs an event in on"},
		{`{"answers": {"seesPray": true}}`, `no function "seesPray"; did you mean "seesPrey"?`},
		{`{"answers": {"bite": "soon"}}`, `the result of an action must be like "done", "fail", "3s" or "3s fail"`},
		{`{"times": 0.5}`, "times is 0.5"},
		{`{"dit": []}`, `an entry has no field "dit"; did you mean "did"?`},
	} {
		require.ErrorContains(t, c.Try([]byte(`{"chart": "wolf", "course": [`+x.course+`]}`)), x.want)
	}
	failed := c.Try([]byte(`{"chart": "wolf", "course": [{"did": []}]}`))
	require.ErrorIs(t, failed, ErrTry)
	require.ErrorContains(t, failed, "flow: chart test failed: line 1: started actions are")
	require.ErrorIs(t, c.Try([]byte(`{"chart": "wulf", "course": []}`)), ErrNoChart)
	require.ErrorContains(t, c.Try([]byte(`{"chart": "wolf"}`)), "a chart test needs a course")
	require.ErrorContains(t, c.Try([]byte(`{"chart": "busy", "course": [{"wait": "7d"}]}`)), "the wait needs more than")
}

func TestTryIsBounded(t *testing.T) {
	boxes := make([]string, 30)
	for i := range boxes {
		boxes[i] = fmt.Sprintf(`{"id": "o%d", "on": "slain", "times": 1e9}`, i)
	}
	c, err := open("test", `{"id": "r", "all": [`+strings.Join(boxes, ",")+`]}`)
	require.NoError(t, err)
	text := []byte(`{"chart": "test", "course": [` + strings.Repeat(`{"on": "slain", "times": 100000},`, 1000) + `]}`)
	gone, leave := context.WithCancel(t.Context())
	leave()
	_, err = c.PlayContext(gone, text, nil)
	require.ErrorIs(t, err, context.Canceled)
	if testlevel.IsLong() { // it does all the work that is allowed
		require.ErrorIs(t, c.Try(text), troupe.ErrTooLarge)
	}
}
