// SPDX-License-Identifier: MIT

// Package roommodel tests the guarantees of package room with whole servers and real clients, in virtual time:
//
//	RM1 A room opens once, and the result of room.Open tells whether it has opened.
//	RM2 A player has at most one seat.
//	RM3 An acknowledged atomic command is saved, and a refused one has no effect. A room loses other
//	    changes only in a crash or a panic, and then at most those of the flush interval.
//	RM4 Each seat gets exactly one result, which matches the room's saved state.
//	RM5 An erased player is Gone, loses its name, gets no result, and is not created again.
//	RM6 A connected member sees its room again, and no client sees the hand of another player.
//	RM7 A grace time or a timeout ends only after it has passed while the server was available. A room
//	    is aborted only for a cause.
//	RM8 A player stays in its party until it leaves, is removed, or is absent for PartyGrace.
//	RM9 When the players stay away, no seat, room or party is left.
//	RM10 The commands of a session run in their order, whether or not they pass through the player.
//
// The flag -seeds sets the number of seeds of TestModel, and -seed repeats one. -nodes selects one size of the cluster.
// -events prints the events of a seed that fails. The package's other files are the game, which reports to an Observer.
package roommodel

//go:generate go run github.com/troupe-go/troupe/cmd/troupe gen -go bots/game.go
