// SPDX-License-Identifier: MIT

package main

import (
	"math/rand/v2"
	"slices"
)

// The board is a square of side by side fields in some colours.
const (
	side    = 12
	colours = 7
)

// corners are where the players begin: two of them opposite each other.
var corners = [maxSeats]int{side * (side - 1), side - 1, 0, side*side - 1}

// Board is the fields, row by row.
type Board struct {
	Colours []byte
	Owners  []byte // number of the seat + 1; 0: nobody's
}

// newBoard returns a board on which each seat has its corner, and what lies beside it in the
// same colour.
func newBoard(seats int) Board {
	b := Board{Colours: make([]byte, side*side), Owners: make([]byte, side*side)}
	for i := range b.Colours {
		b.Colours[i] = byte(rand.IntN(colours))
	}
	for seat, corner := range corners[:seats] {
		b.Colours[corner], b.Owners[corner] = byte(seat), byte(seat+1)
	}
	for seat := range seats {
		b.take(seat, byte(seat))
	}
	return b
}

// take paints a seat's fields, and gives it all others of that colour that touch them. It
// returns how many.
func (b *Board) take(seat int, colour byte) (won int) {
	var reached []int
	for i, owner := range b.Owners {
		if owner == byte(seat+1) {
			b.Colours[i] = colour
			reached = append(reached, i)
		}
	}
	for ; len(reached) > 0; reached = reached[1:] {
		for _, i := range neighbours(reached[0]) {
			if b.Owners[i] == 0 && b.Colours[i] == colour {
				b.Owners[i] = byte(seat + 1)
				reached = append(reached, i)
				won++
			}
		}
	}
	return won
}

// neighbours returns the fields beside field i.
func neighbours(i int) []int {
	all := make([]int, 0, 4)
	if i%side > 0 {
		all = append(all, i-1)
	}
	if i%side < side-1 {
		all = append(all, i+1)
	}
	if i >= side {
		all = append(all, i-side)
	}
	if i < side*(side-1) {
		all = append(all, i+side)
	}
	return all
}

// fields returns how many a seat has, or, for seat -1, how many are nobody's.
func (b *Board) fields(seat int) (n int) {
	for _, owner := range b.Owners {
		if owner == byte(seat+1) {
			n++
		}
	}
	return n
}

// free reports whether a colour may be chosen: no seat has it now.
func (b *Board) free(colour byte, seats int) bool {
	for _, corner := range corners[:seats] {
		if b.Colours[corner] == colour {
			return false
		}
	}
	return colour < colours
}

// best returns the colour that wins a seat the most fields at once.
func (b *Board) best(seat, seats int) (best byte) {
	most := -1
	for colour := range byte(colours) {
		after := Board{slices.Clone(b.Colours), slices.Clone(b.Owners)}
		if won := after.take(seat, colour); won > most && b.free(colour, seats) {
			best, most = colour, won
		}
	}
	return best
}
