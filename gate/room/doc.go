// SPDX-License-Identifier: MIT

// Package room runs multiplayer matches that survive deploys and crashes. The game writes the rules.
// The package opens the room, stores and synchronizes its state, tracks its members, carries their
// commands, and gives each player one result. docs/guides/rooms has the guides.
//
// The game's room embeds [Room], and its player embeds [Player]. Add [Part] to the server, and run
// "troupe gen".
//
// # Design
//
// A room has two documents, which are saved together: the game's state, and the package's record of
// the members. A party has only a record. A public room also has a listing.
//
// A room opens in one turn. It asks each player to reserve a seat, and the player saves a random
// pass. The room then saves its members with their passes. If the room does not open, the players
// learn that by their heartbeats.
//
// A player joins a running room in three steps. The room holds a place in memory, and draws the pass.
// The player saves the pass with its stake. The room then turns the hold into a seat, and saves off its
// turn while the player polls. A directory for each kind and mode chooses the room, but decides nothing.
//
// A connected member sends a heartbeat every 3 s. It shows the room to the client, proves the
// player's presence, and repairs every lost message. A player gives a seat up only for a result, or
// after a call in which the room has written to the database and then denied the pass. That write
// excludes a late save by an earlier activation.
//
// The room saves each result in its record, and repeats it until the player confirms it. The player
// applies a result only while it holds the pass, and drops the pass in the same save.
//
// Settlements take the same way, and are numbered. The player saves the last number with their effects.
//
// A room with more than 256 seats groups its saves, and rations its copies; see room_large.go and command_ration.go.
//
// The record also holds the stakes. A room whose rules or state are broken therefore runs on its record
// alone: it pauses, lets its players leave, and pays them if it is aborted. If its kind is missing, an
// actor of this package does that. The sums of the house go from the record to 16 shards of the books.
//
// Each record has an indexed due time. An active room keeps it in the future, and an inactive room
// has set it to its next deadline. A singleton activates the rooms that are overdue. It also records
// the outages of the whole server. A monitor on each node fetches them, and notes the failures of single nodes.
// A room stores those failures that concern it, and extends its deadlines by both lists.
//
// A client addresses its commands to its player, which adds the pass, so a client cannot activate a room.
// The gateway asks the player for the room and the pass, and then sends the commands to the room itself.
//
// # Typed layer
//
// The compiler translates every method of a generic type again in each package that uses the type. The logic is
// therefore in two plain structs, roomCore and playerCore. The methods of Room and Player only call them. The cores
// reach the game's types through the interfaces in typed.go.
//
// Room and Player embed the fields of their cores, but not the methods. A promoted method would cost four wrappers
// in each game. A named field would change the names by which the console and "troupe edit" address the room's documents.
package room
