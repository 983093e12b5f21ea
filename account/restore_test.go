// SPDX-License-Identifier: MIT

package account_test

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/server"
)

// TestRestoreIsAFinding runs games on one data directory. Each has a new database, as after the
// restore of a backup from before the first account.
func TestRestoreIsAFinding(t *testing.T) {
	dir := t.TempDir()
	keepDir := func(c *server.Config) {
		c.Parts = append(c.Parts, server.Part{Name: "disk", Configure: func(_ context.Context, s *server.Server) error {
			s.Config().DataDir = dir
			return nil
		}})
	}
	runGame(t, 1, account.Config{Grace: time.Minute}, keepDir, func(t *testing.T, w *world) {
		w.must("delete", fields{"token": w.register("annabel").Token, "password": password})
		time.Sleep(2 * time.Minute)
		require.False(t, w.stores("annabel"))
		require.Empty(t, w.Server(0).Admin().Findings())
	})
	for range 2 {
		runGame(t, 1, account.Config{}, keepDir, func(t *testing.T, w *world) {
			time.Sleep(time.Second) // the start does not wait for the count
			found := w.Server(0).Admin().Findings()
			require.Len(t, found, 1)
			require.Regexp(t, "on n0: 1,.*from 1 to 0.*Erase again", found[0].Why)
		})
	}
}
