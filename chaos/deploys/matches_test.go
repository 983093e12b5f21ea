// SPDX-License-Identifier: MIT

//go:build unix

package deploys

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/internal/proctest/hosting"
	"github.com/troupe-go/troupe/internal/testlevel"
)

const (
	// matchTicks and matchGrace are those of roomgame.Match.
	matchTicks = 200
	matchGrace = 15 * time.Second
	// lostTicks bounds the loss of a crash: the flush interval of 1 s, and 2 s for the commit on a busy machine.
	lostTicks = 60
)

// longStop keeps the server down for longer than the grace time of the players.
var longStop = kind{"stop, pause, then start", false, func(r *run, _ time.Duration) {
	r.terminate(r.serving)
	time.Sleep(matchGrace + 5*time.Second)
	r.route(r.start(r.serving.Disk))
}}

// TestMatches deploys a game with rooms during its matches, and audits their ticks, moves and results.
func TestMatches(t *testing.T) {
	testlevel.Long(t, "takes minutes")
	program := filepath.Join(t.TempDir(), "matches")
	require.NoError(t, proctest.Build(t.Context(), program, "./matches"))
	crash := kindNamed(t, "SIGKILL, then the same disk")
	t.Run("postgres", func(t *testing.T) {
		t.Parallel()
		testMatches(t, program, proctest.Postgres(t, ""), kindNamed(t, "traffic moves, SIGTERM follows"), kindNamed(t, "SIGTERM as the traffic moves"),
			crash, kindNamed(t, "SIGTERM before the traffic moves"), longStop)
	})
	t.Run("embedded", func(t *testing.T) {
		t.Parallel()
		testMatches(t, program, "", longStop, crash)
	})
}

func kindNamed(t *testing.T, name string) kind {
	i := slices.IndexFunc(kinds, func(k kind) bool { return k.name == name })
	require.GreaterOrEqual(t, i, 0, name)
	return kinds[i]
}

func testMatches(t *testing.T, program, database string, deploys ...kind) {
	group := proctest.ForTest(t)
	r := &run{t: t, group: group, platform: hosting.NewPlatform(group, program, database), random: rand.New(rand.NewPCG(*seed, 0))}
	r.flags = func(i *hosting.Instance) []string { return []string{"-tick-file", r.tickFile(i)} }
	t.Cleanup(r.platform.Close)
	r.route(r.start(""))
	duelists := startDuelists(t, r.platform.URL(), 8)
	for _, d := range deploys {
		r.awaitAll(duelists, (*duelist).inMidMatch)
		time.Sleep(time.Duration(r.random.Int64N(int64(time.Second)))) // any phase of the flush interval
		t.Logf("%s %s replaces %s", time.Now().Format(time.TimeOnly), d.name, r.serving.Name)
		d.deploy(r, time.Second)
		r.awaitAll(duelists, (*duelist).hasMoved)
		r.checkLogs(d.name, d.crashes)
	}

	for _, d := range duelists {
		d.retiring.Store(true)
	}
	r.awaitLastMatches(duelists)
	// The next process loads the results from the database, and repeats those that a room still has.
	r.terminate(r.serving)
	r.route(r.start(r.serving.Disk))
	rooms := r.auditTicks()
	results := map[string]int{}
	for _, d := range duelists {
		d.audit(t, r.killed, results)
	}
	assert.Len(t, results, len(rooms))
	for _, key := range rooms {
		assert.Equal(t, 2, results[key], "the results of the room %s", key)
	}
	r.terminate(r.serving)
	r.checkLogs("the last deploy", false)
}

// awaitAll waits until each player has met a condition once. The condition gets the ID of the serving process.
func (r *run) awaitAll(duelists []*duelist, condition func(d *duelist, pid int64) bool) {
	pid, waiting := int64(r.group.Process(r.serving.Name).PID()), slices.Clone(duelists)
	require.NoError(r.t, r.group.Await(r.t.Context(), r.serving.Name, waitLimit, func() error {
		waiting = slices.DeleteFunc(waiting, func(d *duelist) bool { return condition(d, pid) })
		if len(waiting) > 0 {
			return fmt.Errorf("%d players make no progress; one sees %+v", len(waiting), waiting[0].screen())
		}
		return nil
	}))
}

// awaitLastMatches waits until the players have been in no match for 3 s. One of them may be left without an opponent.
func (r *run) awaitLastMatches(duelists []*duelist) {
	lastBusy := time.Now()
	require.NoError(r.t, r.group.Await(r.t.Context(), r.serving.Name, waitLimit, func() error {
		searches := 0
		for _, d := range duelists {
			s := d.screen()
			if s.searching {
				searches++
			}
			if !s.shown || s.playing || searches > 1 {
				lastBusy = time.Now()
			}
		}
		if time.Since(lastBusy) < 3*time.Second {
			return errors.New("a match is still running")
		}
		return nil
	}))
}

func (r *run) tickFile(i *hosting.Instance) string {
	return filepath.Join(r.group.Dir, i.Name+".ticks")
}

// auditTicks checks that each room has run each tick once, except after a crash. It returns the keys of the rooms.
func (r *run) auditTicks() (rooms []string) {
	last, previous := map[string]int{}, map[string]*hosting.Instance{}
	interrupted := map[*hosting.Instance]int{}
	for _, i := range r.instances {
		text, err := os.ReadFile(r.tickFile(i))
		require.NoError(r.t, err)
		for line := range strings.Lines(string(text)) {
			var key string
			var tick int
			_, err = fmt.Sscanln(line, &key, &tick)
			require.NoError(r.t, err)
			lost, mayLose := last[key]+1-tick, 0
			if before := previous[key]; before != nil && before != i {
				interrupted[before]++
				if slices.Contains(r.killed, int64(r.group.Process(before.Name).PID())) {
					mayLose = lostTicks
					r.t.Logf("the room %s has lost %d ticks in the crash", key, lost)
				}
			}
			assert.True(r.t, lost >= 0 && lost <= mayLose, "in %s, the room %s continues with tick %d after tick %d", i.Name, key, tick, last[key])
			last[key], previous[key] = tick, i
		}
	}
	for key, tick := range last {
		assert.Equal(r.t, matchTicks, tick, "the last tick of the room %s", key)
		rooms = append(rooms, key)
	}
	for _, i := range r.instances[:len(r.instances)-2] {
		assert.Positive(r.t, interrupted[i], "the matches that the end of %s has interrupted", i.Name)
	}
	return rooms
}
