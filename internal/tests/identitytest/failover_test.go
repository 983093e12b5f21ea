// SPDX-License-Identifier: MIT

package identitytest

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/internal/storetest"
)

const goneBack = "database has gone back in time"

// inBothModes calls f with a running cluster, and then with a running standalone node.
func inBothModes(t *testing.T, f func(t *testing.T, production *site, live *database)) {
	t.Run("cluster", func(t *testing.T) { inProduction(t, false, f) })
	t.Run("standalone", func(t *testing.T) {
		withHolder(t, func(t *testing.T, holder *container, _ *database) { f(t, holder.site, holder.db) })
	})
}

// record returns a copy of the database from each period of the heartbeats.
func record(t *testing.T, live *database, count int) (copies []*database) {
	for range count {
		copies = append(copies, live.dump(t))
		time.Sleep(identity.Period)
	}
	return copies
}

func TestLaggingStandbyIsNoOtherOwner(t *testing.T) {
	inBothModes(t, func(t *testing.T, production *site, live *database) {
		copies := record(t, live, 10)
		live.ReadOnly.Store(true)
		for _, lagging := range copies {
			live.Standby.Store(lagging.Memory)
			time.Sleep(identity.Period)
		}
		require.Contains(t, production.node.Health().Unable, storetest.ErrReadOnly.Error())
		live.Standby.Store(nil)
		live.ReadOnly.Store(false)
		production.requireServing(true)
		require.NotContains(t, production.logs.String(), goneBack)
	})
}

func TestStandbyOfAnotherClusterIsNoEvidence(t *testing.T) {
	inBothModes(t, func(t *testing.T, production *site, live *database) {
		foreign := newDatabase()
		newSite(t).serve(foreign, 1)
		live.ReadOnly.Store(true)
		live.Standby.Store(foreign.Memory)
		time.Sleep(3 * identity.Silence)
		live.Standby.Store(nil)
		live.ReadOnly.Store(false)
		production.requireServing(true)
	})
}

// A MySQL replica can accept writes while it still applies its relay log.
func TestWritableReplicaThatReplaysIsNoOtherOwner(t *testing.T) {
	inProduction(t, false, func(t *testing.T, production *site, live *database) {
		for _, lagging := range record(t, live, 10) {
			live.Standby.Store(lagging.Memory)
			time.Sleep(identity.Period)
		}
		live.Standby.Store(nil)
		production.requireServing(true)
	})
}

func TestLostCommitsAreReportedOnce(t *testing.T) {
	inBothModes(t, func(t *testing.T, production *site, live *database) {
		db := identity.Of(live.open(t))
		read := func() identity.Record {
			r, err := db.Read(t.Context())
			require.NoError(t, err)
			return r
		}
		time.Sleep(time.Minute + identity.Period/7) // between two heartbeats
		old, at := read(), time.Now()
		time.Sleep(4 * identity.Period)
		require.NotContains(t, production.logs.String(), goneBack)
		swapped, err := db.Swap(t.Context(), read(), old)
		require.NoError(t, err)
		require.True(t, swapped)
		production.requireServing(true)

		text := production.logs.String()
		require.Equal(t, 1, strings.Count(text, goneBack), text)
		_, rest, _ := strings.Cut(text, " to=")
		var stamp string
		_, err = fmt.Sscan(rest, &stamp)
		require.NoError(t, err)
		to, err := time.Parse(time.RFC3339, stamp)
		require.NoError(t, err)
		require.WithinRange(t, to, at.Add(-identity.Period-time.Second), at)
	})
}

func TestNodeDoesNotStartOnAStandby(t *testing.T) {
	inBothModes(t, func(t *testing.T, production *site, live *database) {
		standby := live.dump(t)
		standby.ReadOnly.Store(true)
		require.ErrorIs(t, production.start(standby), storetest.ErrReadOnly)
	})
}
