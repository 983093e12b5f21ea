// SPDX-License-Identifier: MIT

// Package lane is a UDP side channel for the client gateway, which hides packet loss on mobile
// networks. A session keeps its TCP or WebSocket connection. While packets are being lost, each
// side also sends its newest bytes twice by UDP, and the receiver uses the copy that arrives first.
//
//	udp, err := lane.Listen(":7070", lane.Config{Addr: "gate-1.game.example:7070"})
//	g, err := cluster.NewGate(gate.Config{Keys: keys, TLS: cert, Lane: udp})
//
// Go clients ask for a lane with client.Config{Lane: lane.Dial}. See docs/guides/players/mobile.md, and
// gate/PROTOCOL.md for the datagram.
//
// Invariants, cited by the tests:
//
//	LN1 The connection carries every byte. A lane only delivers bytes earlier.
//	LN2 A byte is copied twice, and again if the receiver reports a gap.
//	LN3 Bytes are copied only while there is loss.
//	LN4 Copies stop when they wait in a queue, under lasting loss, or when the peer is silent.
//	    They have a rate limit.
//	LN5 Datagrams are encrypted and authenticated, and each is accepted at most once.
//	LN6 An unverified address receives no more bytes than it has sent.
//
// A reliable UDP transport such as KCP or QUIC would still pay a round trip for each loss, and need its
// own handshake and a fallback. Positions in a lane count from the connection's first byte, so the
// offer need not be synchronized with either stream.
package lane
