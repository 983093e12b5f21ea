// SPDX-License-Identifier: MIT

package flow

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
)

// still is an actor whose timers never fire.
type still struct{ troupe.Actor }

func (*still) Ref() troupe.Ref { return troupe.ID("player", 1) }

// BenchmarkQuests is a second of 2,000 players who each do something 10 times and have 10 quests that
// wait: what those add to their turns, and the steps in which questions are asked again.
func BenchmarkQuests(b *testing.B) {
	for _, wait := range []struct{ name, root string }{
		{"for an event", `{"id": "r", "steps": [{"id": "o", "on": "slain", "within": "7d"}]}`},
		{"until a question says yes", `{"id": "r", "steps": [{"id": "u", "until": [{"ask": "health", "above": 5}]}]}`},
	} {
		b.Run(wait.name, func(b *testing.B) {
			const players, quests, acts = 2000, 10, 10
			var files []string
			for i := range quests {
				files = append(files, fmt.Sprint("quest", i), wait.root)
			}
			c, err := open(files...)
			require.NoError(b, err)
			all := make([]*Runs[beast], players)
			for i := range all {
				r := &Runs[beast]{self: new(beast), owner: &still{}, wall: time.Now, charts: c, states: new([]State)}
				for _, name := range c.Names() {
					require.NoError(b, r.Begin(name))
				}
				all[i] = r
			}
			b.ReportAllocs()
			for b.Loop() {
				for _, r := range all {
					for act := range acts {
						(*runsAttachment[beast])(r).TurnEnd()
						if r.asks && act%5%2 == 1 { // askPause
							r.due, r.asked = 0, 0
							r.step(true, nil)
						}
					}
				}
			}
			b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/1e9*100, "%core")
		})
	}
}
