// SPDX-License-Identifier: MIT

// Package leaderboard ranks players by score. A board keeps its ranks in memory and its scores in the
// server's database, and needs no queue. docs/leaderboards.md is the guide.
//
//	const Weekly leaderboard.Board = "weekly"
//
//	leaderboard.Part(leaderboard.Config{Boards: map[leaderboard.Board]leaderboard.Rules{
//		Weekly: {Scoring: leaderboard.Sum, Reset: "0 0 * * MON"},
//	}})
//
//	own, err := Weekly.Submit(ctx, p, leaderboard.Score{Player: p.Ref(), ID: match, Value: 30})
//	top, err := Weekly.Top(ctx, p, 10)
//
// All functions block. Their argument from is the calling actor, or the node outside of a turn.
//
// # Design
//
// One virtual actor owns each board, and is the only writer of its documents. A document for each entry
// would load too slowly, and one for each board would be too large. Entries are therefore stored in pages
// of 1,024, and a submission rewrites only a short list of recent changes. storage.go has the invariants.
package leaderboard
