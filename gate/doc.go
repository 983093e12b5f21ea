// SPDX-License-Identifier: MIT

// Package gate is the client gateway. It connects game clients to actors over TCP and
// WebSocket, with login, reconnect, push and rate limits. See docs/guides/players/connect.md for the
// guide and PROTOCOL.md for the wire protocol.
//
// A client can call only methods marked //troupe:client, and only on its player's actor or
// on kinds that a Route exposes. The client's identity comes from a signed token at the
// start of the session, never from a request.
//
//	cluster, err := gate.Join(node)       // every node that pushes or serves; before node.Start
//	g, err := cluster.NewGate(gate.Config{Keys: keys})
//	err = node.Start(ctx)
//	go g.ServeTCP(tcpListener)
//	go g.ServeWebSocket(wsListener)
//	...
//	g.Drain(ctx) // clients continue at another gate
//	g.Stop(ctx)
//	node.Stop(ctx)
//
// A player's actor holds a Presence, updates it in a Session handler, and pushes events
// through it. A room or zone holds a Group, which reaches all its players with one message
// per gate.
//
// Replies and pushes are numbered, buffered until the client acknowledges them, and sent
// again after a reconnect, even at another gate. The client receives them exactly once and
// in order, or is told to reload its state. Requests are also numbered, so a request that
// is sent again does not run twice. docs/reference/gateway.md lists when a client reports lost pushes.
//
// Clients that speak the game's own protocol get the same sessions, without a resume; see [Gate.Attach] and [Router].
//
// On Linux, an idle session of ServeTCP or ServeWebSocket needs no goroutine, with or
// without TLS. Other sessions need one goroutine each. Writer and worker goroutines run
// only while there is work. docs/reference/benchmarks/clients.md lists the memory per session.
//
// # Design
//
// Clients connect over TLS or on loopback. A nonce and a MAC on plain TCP would leave all traffic
// readable, and every client would have to implement a custom security protocol.
//
// Limits per address restrict connections that have not logged in, because many players can share an
// address. The gate applies them and the PROXY protocol also to the server's HTTP listener, so that the
// root module does not need go-proxyproto. It uses only that library's parser, whose listener would
// hide the socket from the epoll reader.
//
// Version 3 of the client protocol extends version 1, and version 4 extends version 2, because a C#
// client with old generated code lacks list edits, and released gates reject a hello with a new field.
package gate
