// SPDX-License-Identifier: MIT

package main

import (
	"math/rand/v2"
	"slices"
)

// The board has side by side fields. Each field has one of the colours.
const (
	side    = 12
	colours = 7
)

// corners has the starting field of each seat. The first two are opposite each other.
var corners = [maxSeats]int{side * (side - 1), side - 1, 0, side*side - 1}

// Board has the fields, row by row.
type Board struct {
	Colours []byte
	Owners  []byte // the seat's number + 1, or 0 for a field without an owner
}

// newBoard returns a random board. Each seat owns its corner, and the connected fields of the same colour.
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

// take paints a seat's fields in a colour, and gives the seat all connected unowned fields of that colour. It
// returns the number of fields won.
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

// neighbours returns the fields that share an edge with field i.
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

// fields returns the number of a seat's fields. Seat -1 stands for the unowned fields.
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

// best returns the free colour that wins the most fields for a seat in one move.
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
