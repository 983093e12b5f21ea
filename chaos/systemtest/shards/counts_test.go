// SPDX-License-Identifier: MIT

package shards

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/chaos/internal/mongotest"
	"github.com/troupe-go/troupe/chaos/internal/roomgame"
)

// TestCounts plays the same game on 2 and on 4 shards. With -v, it prints the figures of docs/reference/sharding.md.
func TestCounts(t *testing.T) {
	busiest := make(map[int]int)
	for _, shards := range []int{2, 4} {
		t.Run(fmt.Sprint(shards, " shards"), func(t *testing.T) {
			c := &counter{game: startGame(t, mongotest.Config{Shards: shards}), toAllShards: make(map[string]int)}
			c.ofPlayers, c.total = make([]int, shards), make([]int, shards)
			c.countPurses()
			c.countGuests()
			t.Logf("of players %v, with the periodic tasks %v, in %v", c.ofPlayers, c.total, c.elapsed.Round(time.Second))
			for _, query := range slices.Sorted(maps.Keys(c.toAllShards)) {
				t.Logf("to all shards: %4d × %s", c.toAllShards[query], query)
				assert.True(t, polls.MatchString(query) || c.toAllShards[query] < roomCount, query)
			}
			busiest[shards] = slices.Max(c.ofPlayers)
		})
	}
	if len(busiest) == 2 {
		require.LessOrEqual(t, float64(busiest[4]), 0.6*float64(busiest[2]))
	}
}

// polls are the queries that repeat within seconds. Any other query to all shards must be rarer than the rarest action.
var polls = regexp.MustCompile(`^(purse by ix_outbox_due|troupe_(account|room) by ix_due|troupe_match by ix_decided)$`)

// A counter has the operations of each shard.
type counter struct {
	*game
	// ofPlayers omits the periodic tasks, whose number depends on the speed of the machine.
	ofPlayers, total []int
	toAllShards      map[string]int
	elapsed          time.Duration
}

// counted has the operations of an action, without the periodic tasks.
type counted struct {
	operations      []operation
	twoPhaseCommits int64
}

func (c *counter) count(name string, action func()) (result counted) {
	before, perShard, writes := c.mongo.TwoPhaseCommits(), make([]int, len(c.total)), 0
	operations := c.profile(func() {
		began := time.Now()
		action()
		c.elapsed += time.Since(began)
	})
	for _, o := range operations {
		c.total[o.shard]++
		switch {
		case o.asksAllShards() && o.shard == 0:
			c.toAllShards[o.query()]++
			if polls.MatchString(o.query()) {
				assert.Less(c.t, o.examined, int64(purseCount/8), "the query lacks an index: %s", o.command)
			}
		case !o.asksAllShards() && !o.isPeriodic():
			result.operations = append(result.operations, o)
			c.ofPlayers[o.shard]++
			perShard[o.shard]++
			if o.isWrite {
				writes++
			}
		}
	}
	result.twoPhaseCommits = c.mongo.TwoPhaseCommits() - before
	c.t.Logf("%-40s %v, %d writes, %d two-phase commits", name, perShard, writes, result.twoPhaseCommits)
	return result
}

// needsOneShard checks that the rows whose keys have the same match of id are on one shard, and that there are count such matches.
func (r counted) needsOneShard(t *testing.T, id string, count int) {
	t.Helper()
	assert.Zero(t, r.twoPhaseCommits)
	pattern, shards := regexp.MustCompile(id), make(map[string]int)
	for _, o := range r.operations {
		match := pattern.FindStringSubmatch(o.row())
		if match == nil {
			continue
		}
		if first, seen := shards[match[1]]; seen {
			assert.Equal(t, first, o.shard, o.row())
		}
		shards[match[1]] = o.shard
	}
	assert.Equal(t, count, len(shards))
}

// writes returns the number of writes of each row that matches.
func (r counted) writes(row string) map[string]int {
	pattern, counts := regexp.MustCompile(row), make(map[string]int)
	for _, o := range r.operations {
		if o.isWrite && pattern.MatchString(o.row()) {
			counts[o.row()]++
		}
	}
	return counts
}

const (
	purseCount = 1024
	guestCount = 96
	roomCount  = guestCount / roomgame.Seats
)

func (c *counter) countPurses() {
	t, all := c.t, purses(purseCount)
	const id = `purse/(\d+)\b`
	each(t, all, c.call(walk))
	each(t, all, c.passivate)

	var mayWrite sync.Map // by row
	loads := c.count("1,024 loads", func() {
		each(t, all, func(ref troupe.Ref) error {
			err := c.call(look)(ref)
			if errors.Is(err, errDisturbed) {
				mayWrite.Store("purse/"+ref.String(), true)
				return nil
			}
			return err
		})
	})
	loads.needsOneShard(t, id, purseCount)
	for row := range loads.writes("purse") {
		_, disturbed := mayWrite.Load(row)
		assert.True(t, disturbed, "an undisturbed load has written %s", row)
	}

	each(t, all, c.call(walk)) // the first save after a load also writes the fence
	saves := c.count("1,024 saves", func() { each(t, all, c.call(walk)) })
	saves.needsOneShard(t, id, purseCount)

	saves = c.count("1,024 saves with history and outbox", func() { each(t, all, c.call(earn)) })
	saves.needsOneShard(t, id, purseCount)
	assert.Len(t, saves.writes("^purse_history/"), purseCount)
	assert.Less(t, slices.Max(slices.Collect(maps.Values(saves.writes(".")))), purseCount/16, "saves share a row")

	trades := c.count("512 trades with history", func() {
		each(t, all[:purseCount/2], func(from troupe.Ref) error {
			return c.tradeUntilCommitted(from, troupe.ID("purse", from.ID+purseCount/2))
		})
	})
	assert.Positive(t, trades.twoPhaseCommits)
	c.checkGold(all, purseCount)
	entries, err := c.mongo.Client(c.mongo.Addr).Database(database).Collection("doc_purse_history").CountDocuments(t.Context(), bson.M{})
	require.NoError(t, err)
	assert.EqualValues(t, 2*purseCount, entries)
}

func (c *counter) countGuests() {
	t, all := c.t, c.guests(guestCount)
	const id = `/(\d{16})$`
	c.count("96 sign-ups", func() { each(t, all, (*guest).signUp) }).needsOneShard(t, id, guestCount)
	each(t, all, (*guest).login)
	each(t, all, (*guest).logout)

	logins := c.count("96 logins", func() { each(t, all, (*guest).login) })
	logins.needsOneShard(t, id, guestCount)
	for _, o := range logins.operations {
		writesGuest := o.isWrite && regexp.MustCompile(id).MatchString(o.row())
		assert.False(t, writesGuest, o.command)
	}

	matches := c.count("24 matches", func() { each(t, all, (*guest).join) })
	assert.Zero(t, matches.twoPhaseCommits)
	hosts := hostsOf(all)
	each(t, hosts, (*guest).kickoff)

	ticks := c.count("24 ticking rooms, 2 turns", func() { each(t, hosts, (*guest).awaitTwoTurns) })
	ticks.needsOneShard(t, `^(?:arena|troupe_room)/(arena/.+)`, roomCount)

	results := c.count("96 results with scores", func() {
		each(t, hosts, (*guest).quit)
		each(t, all, (*guest).awaitPrize)
	})
	results.needsOneShard(t, `^(troupe_leaderboard)`, 1)

	c.count("24 registrations of a name", func() {
		for _, g := range all[:roomCount] { // the server limits concurrent hashing
			require.NoError(t, g.register())
		}
	})
}
