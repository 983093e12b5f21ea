// SPDX-License-Identifier: MIT

package live_test

import (
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate"
)

// An actor may restore a stored session whose gate has crashed. The failed push to that gate must
// not delay the snapshot for the client's next session.
func TestNewSessionAfterFailedPush(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		w.player(1, func(p *player) {
			p.doc.Data.Gold = 478
			restored := gate.SessionEvent{Change: gate.Alive, Session: gate.SessionRef{Gate: "crashed", ID: 7}}
			assert.NoError(t, p.client.Handle(p, restored))
		})
		synctest.Wait()

		client := w.eye(1)
		defer client.Close()
		synctest.Wait()
		require.EqualValues(t, 478, client.my().Gold)
	})
}
