// SPDX-License-Identifier: MIT

package main

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// TestGamesEnd: a game ends if each player takes the best colour, and no player ever loses a field.
func TestGamesEnd(t *testing.T) {
	for game := range 300 {
		seats := 2 + game%(maxSeats-1)
		b, idle := newBoard(seats), 0
		for turn := 0; b.fields(-1) > 0 && idle < 2*seats; turn++ {
			seat := turn % seats
			colour, before := b.best(seat, seats), b.fields(seat)
			require.True(t, b.free(colour, seats))
			won := b.take(seat, colour)
			require.Equal(t, before+won, b.fields(seat))
			if idle++; won > 0 {
				idle = 0
			}
			require.Less(t, turn, 200)
		}
		for seat, corner := range corners[:seats] {
			require.EqualValues(t, seat+1, b.Owners[corner])
		}
	}
}

// TestTake: a colour wins all connected fields, but no diagonal neighbours.
func TestTake(t *testing.T) {
	b := Board{Colours: make([]byte, side*side), Owners: make([]byte, side*side)}
	for i := range b.Colours {
		b.Colours[i] = byte(1 + (i%side+i/side)%2) // a chess board
	}
	b.Owners[0], b.Colours[0] = 3, 0
	b.Colours[1], b.Colours[2], b.Colours[side+3] = 5, 5, 5
	require.Equal(t, 2, b.take(2, 5))
	require.Equal(t, 3, b.fields(2))
	require.Equal(t, side*side-3, b.fields(-1))
	require.False(t, b.free(5, 3))
	require.False(t, b.free(colours, 3))
}
