// SPDX-License-Identifier: MIT

// Package gate is the client gateway. It connects game clients to actors over TCP and
// WebSocket, with login, reconnect, push and rate limits. See docs/guides/players/connect.md for the
// guide and PROTOCOL.md for the wire protocol.
//
//	cfg.Parts = append(cfg.Parts, gate.Part(gate.PartConfig{Authenticate: login}))
//
//	type Player struct {
//		troupe.Actor
//		client gate.Presence
//	}
//
//	func (p *Player) Session(_ context.Context, e gate.SessionEvent) error { return p.client.Handle(p, e) }
//
//	//troupe:client
//	func (p *Player) Greet(_ context.Context, name string) (string, error) { return "hello " + name, nil }
//
// A client can call only methods marked //troupe:client, and only on its player's actor or
// on kinds that a [Route] exposes. "troupe gen" writes the clients' code for them. The client's identity
// comes from a signed token at the start of the session, never from a request.
//
// # The names that games use
//
//   - Setup: [Part], [PartConfig], [Limits]. [Join] and [Cluster.NewGate] are for a program without package server.
//   - Login: prefer package account. The game's own PartConfig.Authenticate returns an [Identity].
//   - One player: [Presence], [SessionEvent].
//   - Many players: a [Group] reaches all its players with one message per gate.
//   - Clients that speak the game's own protocol: [Dialog], [Framing], [Router], [Gate.Attach]. They get
//     the same sessions, without a resume.
//
// [Presence.Push] and [Group.Push] send events. To show state, prefer package gate/live. For matches,
// prefer package gate/room.
//
// # Delivery
//
// Replies and pushes are numbered, buffered until the client acknowledges them, and sent
// again after a reconnect, even at another gate. The client receives them exactly once and
// in order, or is told to reload its state. Requests are also numbered, so a request that
// is sent again does not run twice. docs/reference/gateway.md lists when a client reports lost pushes.
package gate
