// SPDX-License-Identifier: MIT

package room_test

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/gate/room/internal/cards"
	"github.com/troupe-go/troupe/internal/testlevel"
)

// A ruleLog has the calls of the rules that end a stay.
type ruleLog struct {
	mu    sync.Mutex
	calls []string
}

func (l *ruleLog) add(format string, args ...any) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.calls = append(l.calls, fmt.Sprintf(format, args...))
}

func (l *ruleLog) all() []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.calls
}

// game has a command that always panics, and a result of 7 gold. onLeave runs in Rules.Status.
func (l *ruleLog) game(onLeave func(c *cards.Casino)) release {
	return release{move: brokenDuel.move, rules: func(c *cards.Casino, r *gameRules) {
		r.MaxDuration, r.MaxPause = time.Hour, time.Minute
		r.Status = func(seat room.Seat, status room.Status) {
			if status == room.Gone {
				l.add("Status %d", seat)
				onLeave(c)
			}
		}
		r.Result = func(seat room.Seat) cards.Prize {
			l.add("Result %d", seat)
			return cards.Prize{Gold: 7}
		}
		r.Finish = func(aborted bool) {
			l.add("Finish %t, gone: %t %t", aborted, c.StatusAt(2) == room.Gone, c.Doc.Data.Room.Members[2].Status == room.Gone)
		}
	}}
}

func TestLeaverOfAPausedRoomPrecedesItsAbort(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	aborts := map[string]func(w *casino, key string){
		"operator": func(w *casino, key string) { require.NoError(w.t, w.call(troupe.Name("casino", key), "AbortRoom")) },
		"MaxPause": func(*casino, string) { time.Sleep(70 * time.Second) },
	}
	for name, c := range map[string]struct {
		onLeave       func(c *cards.Casino)
		calls         []string
		gold          []int64
		leaverAborted int32
	}{
		"ordinary": {
			onLeave: func(*cards.Casino) {},
			calls:   []string{"Status 2", "Result 2", "Finish true, gone: true true"}, gold: []int64{20, 20, -33},
		},
		"Status ends the game": {
			onLeave: func(c *cards.Casino) { c.End() },
			calls:   []string{"Status 2", "Finish false, gone: true true", "Result 0", "Result 1", "Result 2"}, gold: []int64{7, 7, 7},
		},
		"Status panics": {
			onLeave: func(c *cards.Casino) { panic(fmt.Sprint(c.MoveStake(room.House, 0, 1000))) },
			calls:   []string{"Status 2", "Finish true, gone: false false"}, gold: []int64{0, 0, 0}, leaverAborted: 1,
		},
		"Status aborts": {
			onLeave: func(c *cards.Casino) { _ = c.AbortRoom(context.Background()) }, // the test checks the results
			calls:   []string{"Status 2", "Finish true, gone: false false"}, gold: []int64{0, 0, 0}, leaverAborted: 1,
		},
	} {
		for by, abort := range aborts {
			t.Run(name+" and "+by, func(t *testing.T) {
				var rules ruleLog
				inCasino(t, 1, rules.game(c.onLeave), func(t *testing.T, w *casino) {
					players, key := w.gamble(1, 2, 3)
					require.NoError(t, players[2].bet(40))
					require.Error(t, players[0].move(1))
					require.Error(t, players[1].move(1))
					w.within(5*time.Second, "the pause", func() bool { return players[2].me().At.Paused })
					require.NoError(t, players[2].Leave(t.Context()))
					abort(w, key)
					w.requireGold(c.gold...)
					assert.Equal(t, c.calls, rules.all())
					assert.Equal(t, c.leaverAborted, w.stored(3).Aborted)
					assert.EqualValues(t, 1, w.stored(3).Left)
				})
			})
		}
	}
}

func TestPlayerRemovedJustBeforeAnAbortGetsItsResult(t *testing.T) {
	var rules ruleLog
	inCasino(t, 1, rules.game(func(*cards.Casino) {}), func(t *testing.T, w *casino) {
		_, key := w.gamble(1, 2, 3)
		w.onRoom(key, func(c *cards.Casino) {
			c.RemovePlayer(2)
			assert.NoError(t, c.AbortRoom(t.Context()))
		})
		w.requireGold(0, 0, 7)
		assert.Equal(t, []string{"Status 2", "Result 2", "Finish true, gone: true true"}, rules.all())
	})
}
