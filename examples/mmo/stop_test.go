// SPDX-License-Identifier: MIT

package main

import (
	"encoding/json"
	"errors"
	"os"
	"regexp"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/internal/testlevel"
)

// TestInterrupt: Ctrl-C ends three nodes and their bots in time, and loses
// nothing that was acknowledged.
func TestInterrupt(t *testing.T) {
	testlevel.Long(t, "runs the game for some seconds")
	group := proctest.ForTest(t)
	_, err := group.Start(proctest.Child("-bots", "30", "-http", "127.0.0.1:0", "-json"), "mmo")
	require.NoError(t, err)
	playing := regexp.MustCompile(`bots 30 [^\r]* bought \d{3}`)
	require.NoError(t, group.Await(t.Context(), "mmo", 2*time.Minute, func() error {
		if !playing.MatchString(group.Log("mmo")) {
			return errors.New("no status line shows 30 bots and at least 100 purchases")
		}
		return nil
	}))
	require.NoError(t, group.Shutdown(os.Interrupt, "mmo"))

	var sum Summary
	line := regexp.MustCompile(`\{.*`).FindString(group.Log("mmo"))
	require.NoError(t, json.Unmarshal([]byte(line), &sum))
	require.EqualValues(t, 30, sum.Players)
	require.Greater(t, sum.Acked, int64(30))
	require.Zero(t, sum.Lost, sum.Missing)
	require.Zero(t, sum.Doubled)
	require.Less(t, sum.StopMilli, int64(5000))
}
