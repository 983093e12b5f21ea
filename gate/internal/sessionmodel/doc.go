// SPDX-License-Identifier: MIT

// Package sessionmodel tests the guarantees of sessions with whole servers and real clients, in virtual time:
//
//	GP1 A client has every push that the game sent during its session, once and in order, or it reports
//	    Lossy or Reload afterward.
//	GP2 A replaced device gets no push that was sent after the newer login had completed.
//	GP3 Presence.Ended is true only for a player who has left.
//	GP4 Presence.Ended becomes true for a player who has left, unless a node crashes.
//
// An attached client cannot report Lossy. Its connection ends instead, or after a crash its actor gets Missed. In addition:
//
//	GA1 Its requests run at most once, in order, and not after a newer login has completed.
//	GA2 It gets either a reply or a failure for each request. A reply means that the request has run.
//	GA3 A move of its actor does not end its connection.
//
// TestModel runs on one, three and six nodes, and TestAttachedModel on one and three.
// The flag -seeds sets the number of seeds, and -seed repeats one.
package sessionmodel
