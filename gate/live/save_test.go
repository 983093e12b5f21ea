// SPDX-License-Identifier: MIT

package live_test

import (
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"
)

// TestSaveStartsNoTimer: a turn that has saved ends with a diff. The next turn is paced again.
func TestSaveStartsNoTimer(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		e := w.eye(7)
		settle()
		var err error
		w.player(7, func(p *player) {
			p.doc.Data.Gold = 1
			err = p.doc.Save(t.Context())
			p.doc.Data.Gold = 2
		})
		require.NoError(t, err)
		synctest.Wait()
		require.EqualValues(t, 2, e.my().Gold)

		w.player(7, func(p *player) { p.doc.Data.Gold = 3 })
		synctest.Wait()
		require.EqualValues(t, 2, e.my().Gold)
		settle()
		require.EqualValues(t, 3, e.my().Gold)
		require.NoError(t, e.Close())
	})
}
