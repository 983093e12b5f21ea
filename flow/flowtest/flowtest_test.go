// SPDX-License-Identifier: MIT

package flowtest_test

import (
	"reflect"
	"testing"
	"testing/fstest"

	"github.com/troupe-go/troupe/flow"
	"github.com/troupe-go/troupe/flow/flowtest"
)

type slain struct{ Monster int64 }

// palette is what troupe gen would write for a small game.
func palette() flow.Palette {
	never := func(any, *flow.Turn) flow.Status { panic("a try calls no function of the game") }
	return flow.Palette{
		Funcs: []flow.Func{
			{Self: "player", Name: "say", Params: []flow.Param{{Name: "text", Type: flow.String}}, Do: never},
			{Self: "player", Name: "walk", Waits: true, Do: never},
		},
		Events: []flow.Event{{
			Name: "slain", Type: reflect.TypeFor[slain](), Fields: []flow.Param{{Name: "monster", Type: flow.Int}},
			Field: func(e any, _ int) flow.Value { return flow.IntOf(e.(slain).Monster) },
		}},
	}
}

func TestRun(t *testing.T) {
	flowtest.Run(t, flow.Config{Palettes: []flow.Palette{palette()}, Files: fstest.MapFS{
		"quest/wolves.json": {Data: []byte(`{"self": "player", "root": {"id": "r", "steps": [
			{"id": "ask", "do": "say", "with": {"text": "Kill five wolves!"}},
			{"id": "kill", "on": "slain", "where": {"monster": 2}, "times": 5, "within": "7d", "else": "late"},
			{"id": "go", "do": "walk", "next": "end"},
			{"id": "late", "do": "say", "with": {"text": "Too late."}}]}}`)},
		"quest/wolves.try.json": {Data: []byte(`{"chart": "quest/wolves", "answers": {"walk": "3s"}, "course": [
			{"did": ["say"], "runs": ["kill"]},
			{"wait": "6d", "on": "slain", "with": {"monster": 2}, "times": 4, "runs": ["kill"]},
			{"on": "slain", "with": {"monster": 1}, "runs": ["kill"]},
			{"on": "slain", "with": {"monster": 2}, "runs": ["go"]},
			{"wait": "3s", "did": ["walk"], "ended": "done"}]}`)},
		"quest/wolves.late.try.json": {Data: []byte(`{"chart": "quest/wolves", "course": [
			{"on": "slain", "with": {"monster": 2}, "times": 4},
			{"wait": "8d", "did": ["say", "say"], "ended": "done"}]}`)},
	}})
}
