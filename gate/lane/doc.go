// SPDX-License-Identifier: MIT

// Package lane is a UDP side channel for the client gateway, which hides packet loss on mobile
// networks. A session keeps its TCP or WebSocket connection. While packets are being lost, each
// side also sends its newest bytes twice by UDP, and the receiver uses the copy that arrives first.
//
//	gate.Part(gate.PartConfig{UDP: ":7070"})            // the server, or the flag -gate-udp
//	client.Config{Login: device.Login, Lane: lane.Dial} // a Go client
//
// A game needs only [Dial], and [Config] for the public address and the rate limit. [Listen] is for a
// program without package server. See docs/guides/players/mobile.md, and gate/PROTOCOL.md for the datagram.
package lane
