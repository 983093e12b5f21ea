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
// TestSlips gives the players gold, and adds slips, which are mistakes in the game's code:
//
//	SP1 A turn that panics, or whose changes can never be saved, leaves no change, and its caller gets an error.
//	    The same holds for an error of an atomic handler, a step, a durable message or a reminder.
//	SP2 Any other turn is saved once, also if it returns an error. Only a crash of its own node within the flush
//	    interval can lose it, and not after a confirmed commit.
//	SP3 The gold adds up.
//	SP4 A push to a player without a session is not an error.
//	SP5 An argument or a result shares no memory with a document.
//
// TestModel runs on one, three and six nodes, and TestAttachedModel and TestSlips on one and three.
// The flag -seeds sets the number of seeds, and -seed repeats one.
package sessionmodel
