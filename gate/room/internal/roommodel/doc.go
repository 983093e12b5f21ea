// SPDX-License-Identifier: MIT

// Package roommodel tests the guarantees of package room with whole servers and real clients, in virtual time:
//
//	RM1 A room opens once, and the result of room.Open tells whether it has opened.
//	RM2 A player has at most one seat.
//	RM3 An acknowledged atomic command is saved, and a refused one has no effect. A room loses other
//	    changes only in a crash or a panic, and then at most those of the flush interval.
//	RM4 Each seat gets exactly one result, which matches the room's saved state. A later abort does not
//	    change the result of a player who has left, also in a pause.
//	RM5 An erased player is Gone, loses its name, gets no result, and is not created again.
//	RM6 A connected member sees its room again, and no client sees the hand of another player.
//	RM7 A grace time or a timeout ends only after it has passed while the server was available. A room
//	    is aborted only for a cause.
//	RM8 A player stays in its party until it leaves, is removed, or is absent for PartyGrace.
//	RM9 When the players stay away, no seat, room or party is left.
//	RM10 The commands of a session run in their order, whether or not they pass through the player.
//	RM11 Each fee gets exactly one payout: the fee and the purchases, plus the winnings, minus the lost bets.
//	    The sum of all gold and the rake never changes.
//	RM12 Each seat is paid for, and has one player. A room accepts no player beyond its size, its access or its bans.
//	RM13 The changes of a rule or a command that panics, and those of a refused join, are never saved.
//	RM14 A bad deploy pauses a room, which then runs no rule. It resumes after a rollback, or is aborted after MaxPause.
//	RM15 A player gets each settlement once, in order, and before its result. A held result waits for the end of its hold.
//	RM16 The books of the house have exactly what the players have lost.
//	RM17 A room with NoCommandPause is not paused by a command unless it has a stake.
//	RM18 Once changes stop, the picture of each connected client equals the server's state: its area, a space, the
//	    room's view and the player's view.
//
// TestModel checks RM1 to RM10, and TestModelWithAttachedClients does so with both kinds of client.
// TestStakes checks RM11 to RM16 with the game of package cash, under the same faults. TestStakesWithAttachedClients has both kinds of client.
// TestZones checks RM11 to RM17 with large rooms, whose seats cost no stake.
// TestPictures checks RM18 in a town, with crowds, large snapshots, moves and resets of the connections between nodes.
// This command runs TestModel and TestStakes on TROUPE_TEST_POSTGRES:
//
//	go test -overlay testdata/postgres.json -run TestPostgres
//
// The flag -seeds sets the number of seeds, and -seed repeats one. -nodes selects one size of the cluster.
// -events prints the events of a seed that fails. The package's other files are the games of TestModel and TestPictures.
package roommodel

//go:generate go run github.com/troupe-go/troupe/cmd/troupe gen -go bots/game.go
