// SPDX-License-Identifier: MIT

// Package room runs multiplayer matches that survive deploys and crashes. The game writes the rules.
// The package opens the room, stores and synchronizes its state, tracks its members, carries their
// commands, and gives each player one result. docs/guides/rooms has the guides.
//
//	type Tug struct {
//		room.Room[Rope, Ticket, Prize] // its state, what it knows about a player, what a player gets
//	}
//
//	func (t *Tug) OnActivate(ctx context.Context) error {
//		return t.Start(ctx, room.Rules[Ticket, Prize]{Tick: t.tick, Result: t.prize})
//	}
//
//	//troupe:client
//	func (t *Tug) Pull(_ context.Context, seat room.Seat) error {
//		t.Doc.Data.Pulls[seat]++ // stored, and shown to all clients
//		return nil
//	}
//
// The game's room embeds [Room], and its player embeds [Player]. Add [Part] to the server, and run
// "troupe gen". "troupe new -arena" writes a complete game.
//
// # The names that games use
//
//   - The room: [Room.Start], [Rules], [Info], [Seat], [Room.StatusAt], [Room.End].
//   - The player: [Player.Start], [Options], [State], [Result].
//   - Turns: [Room.SetTimeout]. Movement: [SpaceOf], [Area]. Events: [Room.Emit].
//   - Maps of a lasting world: [Config.Places], [Room.DeleteRoom].
//   - Entry fees and chips: [Player.PayIn], [Room.MoveStake].
//
// # Getting into a room
//
//   - [Player.JoinOrOpen] takes a free seat in a public room, or opens a room. Prefer it if players may
//     arrive late, because it needs no matchmaker.
//   - [Player.Search] waits for opponents, with whom the match begins. Pass [Begin] to package matchmaking.
//   - [Player.OpenRoom] and [Player.JoinByCode] are for a lobby with a host. [Player.PlayPrivately] is for a party.
//   - [Open] seats players that the server has chosen, as in a tournament.
//   - [Player.Travel] leads from one room to the next, as between the maps of a world. With [Options.Location], a
//     player without a seat enters its map by itself.
package room
