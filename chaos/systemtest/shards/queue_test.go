// SPDX-License-Identifier: MIT

package shards

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/chaos/internal/mongotest"
	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/server"
)

func (g *game) raisePartitions(count int) {
	queue, _ := server.Shared[*mq.Queue](g.Server)
	require.NoError(g.t, queue.RaisePartitions(g.t.Context(), count))
}

// TestCountsOfDurableMessages counts the operations of each shard from the send until the receiver has saved. They include
// the queue's rows and the periodic tasks. With -v, it prints the figures.
func TestCountsOfDurableMessages(t *testing.T) {
	var busiest []int // with one partition
	for _, shards := range []int{2, 4} {
		t.Run(fmt.Sprint(shards, " shards"), func(t *testing.T) {
			g, all := startGame(t, mongotest.Config{Shards: shards}), purses(512)
			g.giveOnce(all) // creates the documents
			for _, partitions := range []int{1, 8} {
				g.raisePartitions(partitions)
				total, ofQueue, before := make([]int, shards), make([]int, shards), g.mongo.TwoPhaseCommits()
				for _, o := range g.profile(func() { g.giveOnce(all) }) {
					total[o.shard]++
					if queueRows.MatchString(o.command) {
						ofQueue[o.shard]++
					}
				}
				t.Logf("%d partitions, %d messages: %v, of the queue %v, %d two-phase commits",
					partitions, len(all), total, ofQueue, g.mongo.TwoPhaseCommits()-before)
				if partitions == 1 {
					busiest = append(busiest, slices.Max(total))
				}
				isIdle := func(operations int) bool { return operations == 0 }
				assert.Equal(t, partitions > 1, len(slices.DeleteFunc(ofQueue, isIdle)) > 1, "only partitions spread the queue's rows")
			}
		})
	}
	if len(busiest) == 2 {
		assert.LessOrEqual(t, float64(busiest[1]), 0.65*float64(busiest[0]))
	}
}

var queueRows = regexp.MustCompile(`"troupe_queue_`)

// giveOnce lets each purse send a gift, and waits until all senders and receivers have saved. The purses send in
// waves, because a backlog would measure the machine: the queue parks the messages that wait for seconds.
func (g *game) giveOnce(givers []troupe.Ref) {
	taken := giftsTaken(g.Node())
	for wave := range slices.Chunk(givers, callers) {
		want := taken.Load() + int64(len(wave))
		each(g.t, wave, g.call(give))
		g.await("the gifts", func() bool { return taken.Load() >= want })
		each(g.t, wave, func(ref troupe.Ref) error { return errors.Join(g.call(flush)(ref), g.call(flush)(friendOf(ref))) })
	}
}

// TestFailedShardDelaysOnlyItsMessages crashes the shard that does not have the library's rows, and with them the only partition.
func TestFailedShardDelaysOnlyItsMessages(t *testing.T) {
	g, all := startGame(t, mongotest.Config{Shards: 2}), purses(128)
	g.giveOnce(all)
	failing := g.mongo.Shards[0]
	if g.hasLibraryRows(failing) {
		failing = g.mongo.Shards[1]
	}
	var toFailing, toHealthy []troupe.Ref
	for _, ref := range all {
		switch {
		case g.holds(failing, ref):
		case g.holds(failing, friendOf(ref)):
			toFailing = append(toFailing, ref)
		default:
			toHealthy = append(toHealthy, ref)
		}
	}
	require.NotEmpty(t, toFailing)
	require.NotEmpty(t, toHealthy)
	for _, ref := range toFailing[:len(toFailing)/2] { // these cannot be loaded, and the others cannot be saved
		require.NoError(t, g.passivate(friendOf(ref)))
	}

	require.NoError(t, g.mongo.Crash(failing.Members[0]))
	const rounds = 8 // they outlast the time for which the journal keeps a message
	for round := int64(1); round <= rounds; round++ {
		each(t, toFailing, g.call(give))
		each(t, toHealthy, g.call(give))
		g.awaitGifts(toHealthy, 1+round)
		time.Sleep(time.Second)
	}
	g.mongo.Restart(failing.Members[0])
	g.awaitGifts(toFailing, 1+rounds)
}

func (g *game) hasLibraryRows(shard mongotest.ReplicaSet) bool {
	rows := g.mongo.Client(g.mongo.Primary(shard)).Database(database).Collection(collection)
	count, err := rows.CountDocuments(g.t.Context(), bson.M{"h": "troupe"})
	require.NoError(g.t, err)
	return count > 0
}

// awaitGifts waits until the friend of each giver has saved exactly this number of gifts.
func (g *game) awaitGifts(givers []troupe.Ref, want int64) {
	g.t.Helper()
	each(g.t, givers, func(ref troupe.Ref) error {
		g.await(fmt.Sprint(want, " gifts of ", ref), func() bool {
			var d purseData
			_, err := g.DB().Read(g.t.Context(), friendOf(ref), &d)
			return err == nil && d.Gifts == want
		})
		return nil
	})
}
