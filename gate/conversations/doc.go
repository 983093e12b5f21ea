// SPDX-License-Identifier: MIT

// Package conversations holds the clients of all languages to the same behaviour. Its tests
// play the scripts in clients/testdata/conversations with each client, over TCP and
// WebSocket, twice: against real gates, and against the frames that were recorded with them.
// What a released client sent is what the gate has to understand for as long as it is used.
//
// A script has one step a line. A test with -update plays them with the Go client and writes
// the frames between its lines.
//
//	start DEVICE            a client begins
//	ticket GATE PLAYER      it asks for a login, and gets a token of that player; PLAYER 0: a bad one
//	answer STATUS TEXT      it asks for a login, and the endpoint answers that
//	call ID METHOD TEXT     a call of package talk, with what it has to say
//	send METHOD TEXT        the same, one-way
//	break, close            the client's methods
//	see EVENT               the client reports it: state, reply, status, doubt, closed or push
//	cut                     the connection breaks
//	down, up                no connection comes about in between
//	drain GATE              it sends its clients away and takes no more
//	other PLAYER            the player logs in on another device
//	speak N                 the client's next hello says that it speaks version N only
//	wait MILLISECONDS       only with real gates
//	connect GATE            recorded: the client connects
//	c HEX, g HEX            recorded: a frame of the client, of the gate
package conversations
