// SPDX-License-Identifier: MIT

// Package leaderboard ranks players by score. A board keeps its ranks in memory and its scores in the
// server's database, and needs no queue. docs/guides/gameplay/leaderboards.md is the guide.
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
// One virtual actor owns each board, and is the only writer of its rows. A submission rewrites a head of a few
// hundred bytes, without holding the actor's turn. Older records move into pages, which are merged in the
// background, because a row for each entry would load too slowly. An index leads from a player to the seasons with
// an entry. An idle board is not in memory: a singleton wakes it when a season ends or expires. documents.go has
// the invariants.
package leaderboard
