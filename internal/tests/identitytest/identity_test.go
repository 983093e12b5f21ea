// SPDX-License-Identifier: MIT

package identitytest

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/internal/storetest"
	"github.com/troupe-go/troupe/troupetest"
)

// inProduction calls f with a running cluster whose player 7 has 1 gold.
func inProduction(t *testing.T, old bool, f func(t *testing.T, production *site, live *database)) {
	synctest.Test(t, func(t *testing.T) {
		production, live := newSite(t), newDatabase()
		production.old = old
		production.serve(live, 7)
		f(t, production, live)
	})
}

func TestAnotherClusterIsRefused(t *testing.T) {
	inProduction(t, false, func(t *testing.T, production *site, live *database) {
		staging, own := newSite(t), newDatabase()
		staging.requireRefused(live, "no ID yet")
		staging.serve(own, 1)
		staging.requireRefused(live, `ID \w{16}.*ID \w{16}`)
		production.stop()
		staging.recover()
		staging.requireRefused(live, "generation 1.*generation 2")
		(&site{t: t}).requireRefused(live, "standalone")
		require.Equal(t, 2, staging.serve(own, 1))
		require.Equal(t, 2, production.serve(live, 7))
	})
}

func TestDatabaseOfAnOlderVersionIsRefused(t *testing.T) {
	inProduction(t, true, func(t *testing.T, production *site, live *database) {
		for _, old := range []bool{false, true} {
			staging, own := newSite(t), newDatabase()
			staging.old = old
			staging.serve(own, 1)
			staging.old = false
			staging.serve(own, 1)
			staging.requireRefused(live, "another cluster")
			staging.recover()
			staging.requireRefused(live, "another cluster")
		}
		time.Sleep(time.Minute)
		production.serve(live, 7)
		newSite(t).requireRefused(live, "another cluster")
		production.old = false
		require.Equal(t, 3, production.serve(live, 7))
	})
}

func TestOwnBackupsAreAccepted(t *testing.T) {
	inProduction(t, true, func(t *testing.T, production *site, live *database) {
		beforeID := live.dump(t)
		for id := range int64(100) { // more than the sample
			_, err := production.earn(100 + id)
			require.NoError(t, err)
		}
		large := live.dump(t)
		production.old = false
		production.serve(live, 7)
		beforeRecovery := live.dump(t)
		for range 3 {
			require.Equal(t, 2, production.serve(beforeID.dump(t), 7))
			require.Equal(t, 2, production.serve(large.dump(t), 7))
			require.Equal(t, 3, production.serve(beforeRecovery.dump(t), 7))
			production.recover()
		}
	})
}

func TestCopiesOfTheDisksAreRefused(t *testing.T) {
	inProduction(t, false, func(t *testing.T, production *site, live *database) {
		behind, ahead, recovered, unstarted := production.clone(), production.clone(), production.clone(), production.clone()
		ahead.serve(live.dump(t), 7)
		recovered.recover()
		recovered.serve(live.dump(t), 7)
		unstarted.recover()
		time.Sleep(2 * time.Minute)
		production.serve(live, 7)
		ahead.requireRefused(live, "separate copy")
		unstarted.requireRefused(live, "separate copy")
		production.requireServing(true)
		production.stop()
		behind.requireRefused(live, "older copy")
		recovered.requireRefused(live, "generation 1.*generation 2")
	})
}

func TestSupersededNodeStops(t *testing.T) {
	inProduction(t, false, func(t *testing.T, production *site, live *database) {
		survivor := production.clone()
		production.serve(live, 7)
		backup := live.dump(t) // newer than the survivor's log
		require.NoError(t, live.open(t).NoteGeneration(t.Context(), survivor.recover()))
		production.requireServing(false)
		production.requireRefused(live, "has superseded")
		require.Equal(t, 3, survivor.serve(live, 7))
		production.requireRefused(live, "has superseded")
		require.Equal(t, 3, survivor.serve(backup, 7))
	})
}

func TestStandaloneNodeAndClusters(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		alone, live := &site{t: t}, newDatabase()
		alone.serve(live, 7)
		require.ErrorContains(t, newSite(t).start(live), "stop that node first")
		alone.requireServing(true)
		alone.stop()
		staging := newSite(t)
		staging.serve(newDatabase(), 1)
		staging.requireRefused(live, "documents of a standalone node")

		cutOff := live.connect()
		require.Equal(t, 3, alone.serve(cutOff, 7))
		cutOff.Down.Store(true)
		require.Equal(t, 4, newSite(t).serve(live, 7), "the game grows into a cluster")
		cutOff.Down.Store(false)
		alone.requireServing(false)
	})
}

func TestDatabaseOutage(t *testing.T) {
	inProduction(t, false, func(t *testing.T, production *site, live *database) {
		live.Down.Store(true)
		time.Sleep(3 * identity.Silence)
		health := production.node.Health()
		require.False(t, health.Ready)
		require.Contains(t, health.Unable, storetest.ErrDown.Error())
		require.Empty(t, health.Superseded)
		live.Down.Store(false)
		production.requireServing(true)
		live.Down.Store(true)
		require.ErrorIs(t, production.start(live), storetest.ErrDown)
		time.AfterFunc(10*time.Second, func() { live.Down.Store(false) })
		require.Equal(t, 3, production.serve(live, 7))
	})
}

// The nodes race for the first record. No fault of a node or of the database's replication then makes
// one of them take the others for another cluster.
func TestHeartbeatsOfSeveralNodes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		live := newDatabase()
		c := troupetest.Start(t, troupetest.Config{Nodes: 4, Setup: func(_ int, n *troupe.Node) { troupe.Provide(n, live.open(t)) }})
		db := identity.Of(live.open(t))
		read := func() identity.Record {
			r, err := db.Read(t.Context())
			require.NoError(t, err)
			return r
		}
		first := read()
		for i := range c.Size() {
			c.Isolate(i)
			time.Sleep(2 * identity.Silence)
			before := read()
			time.Sleep(identity.Silence)
			require.Greater(t, read().Index, before.Index)
			c.Heal()
			_, err := db.Swap(t.Context(), read(), first)
			require.NoError(t, err)
			time.Sleep(3 * identity.Silence)
		}
		require.Equal(t, first.ID, read().ID)
		for i := range c.Size() {
			require.True(t, c.Node(i).Health().Ready, "%+v", c.Node(i).Health())
		}
	})
}
