// SPDX-License-Identifier: MIT

// Package conversations tests that the clients of all languages behave the same; games do not import it.
// Its tests run the scripts in clients/testdata/conversations with each client, over TCP and WebSocket.
// Each script runs twice: against real gateways, and against frames that were recorded with them.
//
// A script has one step per line. With -update, the test runs the scripts with the Go client and
// writes the recorded frames between their lines. Pings, pongs and the frames of lanes depend on clocks,
// so a recording leaves them out, and its replay skips them.
//
//	start DEVICE            a client starts
//	mirror                  the client gets a view and a space; such a script has no recording
//	ticket GATE PLAYER      the client logs in and gets a token for PLAYER; 0 gives an invalid token
//	answer STATUS TEXT      the client logs in, and the endpoint responds with STATUS and TEXT
//	call ID METHOD TEXT     the client calls a method of package talk with the argument TEXT
//	send METHOD TEXT        the same, one-way
//	break, close            the test calls these methods of the client
//	see EVENT               the client reports an event: state, reply, status, doubt, closed, push, view or space
//	cut                     the connection breaks
//	down, up                connection attempts fail between these two steps
//	drain GATE              the gateway redirects its clients and accepts no new ones
//	other PLAYER            the player logs in on another device
//	speak N                 the client's next hello offers only protocol version N
//	wait MILLISECONDS       the test waits; only with real gateways
//	heartbeat MILLISECONDS  the heartbeat of the gateways
//	silence MILLISECONDS    the client's SilenceTimeout, which is otherwise off; such a script has no recording and no lane
//	mute                    the open connections fall silent, and stay open
//	count, pings N          between these two steps, the client sends N pings on the connections that were open
//	probe PLAYER            the other node probes the client, which must answer
//	left                    the session ends; such a script has no recording
//	connect GATE            recorded: the client connects
//	c HEX, g HEX            recorded: a frame from the client, or from the gateway
package conversations
