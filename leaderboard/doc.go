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
// [Part] declares each [Board] with its [Rules]. [Board.Submit] records a [Score]. [Board.Top], [Board.Rank]
// and [Board.Ranks] return a [Ranking], and [Board.Season] leads to an earlier season. A [Family] has one
// board for each level or guild.
//
// All functions block. Their argument from is the calling actor, or the node outside of a turn.
package leaderboard
