// SPDX-License-Identifier: MIT

// Package sessionmodel tests the guarantees of sessions with whole servers and real clients, in virtual time:
//
//	GP1 A client has every push that the game sent during its session, once and in order, or it reports
//	    Lossy or Reload afterward.
//	GP2 A replaced device gets no push that was sent after the newer login had completed.
//	GP3 Presence.Ended is true only for a player who has left.
//	GP4 Presence.Ended becomes true for a player who has left, unless a node crashes.
//
// TestModel runs on one, three and six nodes. The flag -seeds sets the number of seeds, and -seed repeats one.
package sessionmodel
