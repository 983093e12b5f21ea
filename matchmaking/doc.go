// SPDX-License-Identifier: MIT

// Package matchmaking groups waiting players into matches. docs/guides/gameplay/matchmaking.md is the guide.
//
//	rating := func(t Ticket) int { return t.Rating }
//	cfg.Parts = append(cfg.Parts, matchmaking.Part(matchmaking.Config[Ticket]{
//		Rule:  matchmaking.ByRating(rating, matchmaking.RatingRule{Size: 2, Spread: 100}),
//		Begin: room.Begin[Ticket]("duel"),
//	}))
//
// The game adds a [Part], whose [Config] has a [Rule] and a function that begins a [Match]. Prefer
// [ByRating] to a rule of your own. The package needs a database, but no message queue.
//
// Prefer to play the matches with package gate/room, whose players have the method Search. Without
// that package, each player's actor has a [Seeker], and keeps a [State] in its document, as in the example.
//
// # Guarantees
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
