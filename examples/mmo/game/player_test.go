// SPDX-License-Identifier: MIT

package game

import (
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate/room"
)

// TestMixed: ids from snowflakes differ in their high bits only, and still give
// players phases and looks of their own.
func TestMixed(t *testing.T) {
	phases, seen := map[uint64]bool{}, map[uint64]bool{}
	for i := range int64(1000) {
		id := (1<<40 + i*37) << 22
		phases[hashID(id)%1024] = true
		seen[hashID(id)%looks] = true
	}
	require.Greater(t, len(phases), 500)
	require.Len(t, seen, looks)
}

func TestEditOfCopiedFieldIsRefused(t *testing.T) {
	playing := room.State{Playing: true}
	online := PlayerData{Name: "Ann", At: playing}
	require.ErrorContains(t, online.CheckEdit(&PlayerData{Name: "Zora", At: playing}), "login")
	require.ErrorContains(t, online.CheckEdit(&PlayerData{Name: "Ann", At: playing, Guild: "foo"}), "JoinGuild")
	require.ErrorContains(t, online.CheckEdit(&PlayerData{Name: "Ann", At: playing, Look: 3}), "after the logout")
	offline := PlayerData{Name: "Ann"}
	require.NoError(t, offline.CheckEdit(&PlayerData{Name: "Ann", Look: 3}))
}
