// SPDX-License-Identifier: MIT

package flow_test

import (
	"fmt"
	"testing/fstest"
	"time"

	"github.com/troupe-go/troupe/flow"
)

// wolfChart is a file from the editor. The wolf bites if it sees prey, and otherwise waits.
const wolfChart = `{
  "chart": "wolf", "self": "Wolf",
  "root": {"id": "k3fa", "first": [
    {"id": "w5nd", "if": [{"ask": "seesPrey"}], "do": "bite"},
    {"id": "e1jg", "wait": "1s"}
  ]}
}`

// Wolf is a monster. Its methods with the directive are the chart's conditions and actions.
type Wolf struct{ prey bool }

//troupe:chart
func (w *Wolf) seesPrey() bool { return w.prey }

//troupe:chart
func (w *Wolf) bite() { fmt.Println("the wolf bites") }

// ChartPalette lists those methods. In a game, troupe gen writes this function.
func ChartPalette() flow.Palette {
	return flow.Palette{Package: "game", Funcs: []flow.Func{
		{Self: "Wolf", Name: "seesPrey", Ask: func(self any, _ *flow.Turn) bool { return self.(*Wolf).seesPrey() }},
		{Self: "Wolf", Name: "bite", Do: func(self any, _ *flow.Turn) flow.Status {
			self.(*Wolf).bite()
			return flow.Done
		}},
	}}
}

// The owner of a monster steps its run, usually from a timer.
func Example() {
	charts, err := flow.Open(flow.Config{ // a server passes this Config to flow.Part
		Palettes: []flow.Palette{ChartPalette()},
		Files:    fstest.MapFS{"wolf.json": {Data: []byte(wolfChart)}},
	})
	panicOn(err)
	run, err := flow.Begin[Wolf](charts, "wolf")
	panicOn(err)

	wolf, now := &Wolf{}, time.Now()
	fmt.Println(run.Step(wolf, now))
	wolf.prey = true
	fmt.Println(run.Step(wolf, now.Add(100*time.Millisecond)))
	// Output:
	// running
	// the wolf bites
	// done
}

func panicOn(err error) {
	if err != nil {
		panic(err)
	}
}
