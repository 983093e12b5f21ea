// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/cluster/frame"
)

// The receiver has no message of the sender's new activation, so only the directory knows the newest epoch (I2).
func TestFenceRefusesOldEpochOfEndedSession(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startWith(t, onlyMember(), &probeHooks{}, Virtual[probe]("probe"))
		var sender Ref
		for id := range int64(4) { // each claim raises the epoch of the next
			sender = ID("probe", id)
			require.NoError(t, do(t, n, sender, func(context.Context, *probe) error { return nil }))
		}
		synctest.Wait()
		cl, k := n.cluster, n.kindOf("probe")
		liveSession, newest := cl.view.Load().session[n.name], cl.newestEpoch(k, sender)
		endedSession := liveSession + 1 // unknown to the directory, like an ended session after its sweep
		require.True(t, cl.alive(liveSession))
		require.False(t, cl.alive(endedSession))
		require.Less(t, endedSession, newest-1, "a claim has a greater epoch than its session")

		for name, test := range map[string]struct {
			session, epoch uint64
			want           error
		}{
			"delayed by a hand-off": {liveSession, newest - 1, nil},
			"superseded":            {endedSession, newest - 1, ErrFenced},
			"not yet superseded":    {endedSession, newest, nil},
		} {
			for _, call := range []uint64{0, 1} { // 0 is a one-way message
				from := &messageSender{ref: sender, kind: k, session: test.session}
				isLate, err := new(fenceTable).check(cl, from, k, &frame.Message{Call: call, Hops: 1, FromEpoch: test.epoch})
				require.ErrorIs(t, err, test.want, "%s, call %d", name, call)
				require.False(t, isLate, "%s, call %d", name, call)
			}
		}
	})
}
