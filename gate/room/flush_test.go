// SPDX-License-Identifier: MIT

package room_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate/room/internal/cards"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

func TestFlushIntervalKeepsResultsAndDeploysExact(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	for interval, most := range map[time.Duration]int64{time.Second: 90, 10 * time.Second: 9} {
		game := func(node int) server.Config {
			cfg := assembly(node)
			cfg.Documents[2] = orm.Document[cards.RaceData]("race", orm.FlushEvery(interval))
			return cfg
		}
		t.Run(interval.String(), func(t *testing.T) {
			inGame(t, 1, game, func(t *testing.T, w *world) {
				// Ticks at the very instants of the flusher would make the count random.
				time.Sleep(time.Until(time.Now().Truncate(time.Second).Add(1015 * time.Millisecond)))
				ann := w.seat("race", "", 1, 2)[0]
				time.Sleep(5 * time.Second)
				w.raceRows.Store(0)
				time.Sleep(time.Minute)
				t.Log("rows in a minute:", w.raceRows.Load())
				assert.LessOrEqual(t, w.raceRows.Load(), most)

				before := ann.seesRace().Ticks
				w.RestartAll()
				ann = w.connect(1)
				time.Sleep(200 * time.Millisecond)
				assert.GreaterOrEqual(t, ann.seesRace().Ticks, before)

				require.NoError(t, ann.race.Quit(t.Context()))
				w.within(time.Second, "the result", func() bool { return ann.me().Results == 1 })
				w.Crash(0)
				w.Restart(0)
				ann = w.connect(1)
				w.within(2*time.Minute, "the final state", func() bool { return ann.seesRace().Room.Over })
				assert.Equal(t, int64(5), ann.me().Gold)
			})
		})
	}
}
