// SPDX-License-Identifier: MIT

// Package matchmaking groups waiting players into matches. docs/guides/gameplay/matchmaking.md is the guide.
//
// The game adds a Part with its Rule and a function that begins a match. Each player's actor has a
// Seeker, and keeps a State in its document. The package needs a database, but no message queue.
//
// # How it works
//
// The State is the only durable record of a search. A queue is a virtual actor without a document:
// waiting players repeat their tickets every second, and the queue drops the tickets that are not
// repeated. A queue that has moved or crashed therefore fills again by itself.
//
// A queue only proposes groups. One actor per match then runs a two-phase commit:
//
//  1. It offers the match to all players. A player accepts by saving the offer, and then accepts no other.
//  2. If all have accepted, it saves the match. This write is the decision.
//  3. It calls Config.Begin until that succeeds, and saves the result.
//  4. It notifies the players until all have saved the result, and deletes its document.
//
// A player that holds an offer asks for the result every second. A match without a document is
// aborted. A singleton activates the matches that a crash has interrupted after step 2.
//
// A transaction could replace these steps, but it is limited to 16 actors and excludes a standalone MongoDB.
//
// # Invariants
//
//   - MM1: A player has at most one ticket and one seat.
//   - MM2: A search that Cancel has ended is in no match that begins.
//   - MM3: Either all players of a match get their seats, or none does. In the second case, the
//     players who have not canceled keep their waiting time, unless an AbortError names their party.
//   - MM4: The members of a party get seats in the same match.
//   - MM5: A player accepts an offer only while present. An absent player's search expires.
//   - MM6: A player who has a connection to a gateway gets an offer only after its client has answered a probe.
//   - MM7: The teams of ByRating have equal sizes, and the members of a party are in one team.
package matchmaking
