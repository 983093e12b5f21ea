// SPDX-License-Identifier: MIT

// One virtual actor owns each board, and is the only writer of its rows. A submission rewrites a head of a few
// hundred bytes, without holding the actor's turn. Older records move into pages, which are merged in the
// background, because a row for each entry would load too slowly. An index leads from a player to the seasons with
// an entry. An idle board is not in memory: a singleton wakes it when a season ends or expires. documents.go has
// the invariants.

package leaderboard

import (
	"context"
	"fmt"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/troupe-go/troupe"
)

// Errors of this package. They keep their identity between nodes.
var (
	// ErrInvalid reports an argument outside of its limits, or a sum that would overflow. Nothing has changed.
	ErrInvalid = &troupe.UserError{Code: 1_820_001, Text: "leaderboard: invalid request"}
	// ErrNotFound reports a board that is not in the Config, or a season that has not begun or has expired.
	ErrNotFound = &troupe.UserError{Code: 1_820_002, Text: "leaderboard: not found"}
)

const (
	maxEntries     = 1000 // of one read
	maxLabelBytes  = 64
	maxIDBytes     = 255
	maxKeyBytes    = 128 // of a board in a family
	maxPlayerBytes = 255 // kind and name together
)

// A Board is the name of a leaderboard: a key of Config.Boards, or a result of Family.Board. Its methods use
// the current season.
type Board string

// A Family is a key of Config.Families. It has any number of boards with the same rules.
type Family string

// Board returns the board of a level, guild or league, whose name is "family:key". The key has 1 to 128 bytes of
// UTF-8 without control characters. The first score creates the board; until then it reads as empty.
func (f Family) Board(key string) Board { return Board(string(f) + familyMark + key) }

// A Score is one submission.
type Score struct {
	// Player is the owner of the entry. Any virtual actor can be one, also a guild.
	Player troupe.Ref
	// ID names the event that earned the score, such as a match, in 1 to 255 bytes. A board counts each
	// ID of a player once. It remembers an ID for at least 24 hours, unless a million submissions follow sooner.
	ID    string
	Value int64
	// Label is shown with the entry, such as the player's name. It is cut to 64 bytes, and loses bytes
	// that are not UTF-8. An empty Label keeps the previous one.
	Label string
}

// An Entry is a player's place in a season.
type Entry struct {
	// Rank begins at 1, and no two entries share one. It is 0 if the player has no entry.
	Rank   int64
	Player troupe.Ref
	Score  int64
	Label  string
}

// A Ranking is a part of a season at one moment.
type Ranking struct {
	Season Season
	// Total is the number of all entries of the season.
	Total int64
	// Entries are in the order of their ranks.
	Entries []Entry
	// Own is the entry of the player that Rank was called for.
	Own Entry
}

// A Season is the period between two resets of a board.
type Season struct {
	Board Board
	// Number counts the seasons of the board from 1. In a request, 0 selects the current season.
	Number int64
	// End is zero for the current season of a board without Rules.Reset.
	Start, End time.Time
}

// Submit records a score, and returns the player's entry in the season that has counted it. If the error is nil, the
// score survives any crash. After any error other than ErrInvalid and ErrNotFound, the score may have been
// recorded: submit it again.
func (b Board) Submit(ctx context.Context, from troupe.Caller, score Score) (Entry, error) {
	if err := score.check(); err != nil {
		return Entry{}, err
	}
	score.Label = cleanLabel(score.Label)
	reply, err := call(ctx, from, b, submitMethod, submitArgs{Score: score})
	if err == nil && !reply.Ticket.redeem(ctx, from) {
		reply, err = call(ctx, from, b, submitMethod, submitArgs{Score: score, Save: true})
	}
	if err != nil {
		return Entry{}, err
	}
	return Entry{Rank: reply.Rank, Player: reply.Player, Score: reply.Score, Label: reply.Label}, nil
}

// Top returns the best count entries, at most 1,000.
func (b Board) Top(ctx context.Context, from troupe.Caller, count int) (Ranking, error) {
	return b.Season(0).Top(ctx, from, count)
}

// Page returns count entries, at most 1,000, beginning at the rank first.
func (b Board) Page(ctx context.Context, from troupe.Caller, first int64, count int) (Ranking, error) {
	return b.Season(0).Page(ctx, from, first, count)
}

// Rank returns a player's entry in Own. Entries has that entry and up to neighbors entries on each side, at
// most 499. For a player without an entry, Own.Rank is 0 and Entries is empty.
func (b Board) Rank(ctx context.Context, from troupe.Caller, player troupe.Ref, neighbors int) (Ranking, error) {
	return b.Season(0).Rank(ctx, from, player, neighbors)
}

// Ranks returns the entries of up to 1,000 players, such as a list of friends. It omits players without an entry.
func (b Board) Ranks(ctx context.Context, from troupe.Caller, players []troupe.Ref) (Ranking, error) {
	return b.Season(0).Ranks(ctx, from, players)
}

// Remove deletes a player's entry durably, and reports whether there was one. A later score creates a new entry.
func (b Board) Remove(ctx context.Context, from troupe.Caller, player troupe.Ref) (bool, error) {
	return b.Season(0).Remove(ctx, from, player)
}

// SetLabel changes the label of a player's entry durably, and reports whether there is an entry. The score and
// the rank stay. The label is cut like Score.Label, and may be empty.
func (b Board) SetLabel(ctx context.Context, from troupe.Caller, player troupe.Ref, label string) (bool, error) {
	return b.Season(0).SetLabel(ctx, from, player, label)
}

// Seasons returns the current season, and then the past seasons that can be read, newest first.
func (b Board) Seasons(ctx context.Context, from troupe.Caller) ([]Season, error) {
	reply, err := call(ctx, from, b, seasonsMethod, struct{}{})
	return reply.Seasons, err
}

// Season selects a season to read. It does not block, and leaves Start and End zero.
func (b Board) Season(number int64) Season { return Season{Board: b, Number: number} }

// Top is Board.Top for this season.
func (s Season) Top(ctx context.Context, from troupe.Caller, count int) (Ranking, error) {
	return s.Page(ctx, from, 1, count)
}

// Page is Board.Page for this season.
func (s Season) Page(ctx context.Context, from troupe.Caller, first int64, count int) (Ranking, error) {
	return call(ctx, from, s.Board, pageMethod, pageArgs{s.Number, first, count, s.purposeOf(ctx)})
}

// Rank is Board.Rank for this season.
func (s Season) Rank(ctx context.Context, from troupe.Caller, player troupe.Ref, neighbors int) (Ranking, error) {
	if err := checkPlayer(player); err != nil {
		return Ranking{}, err
	}
	return call(ctx, from, s.Board, rankMethod, rankArgs{s.Number, player, neighbors, s.purposeOf(ctx)})
}

// Ranks is Board.Ranks for this season.
func (s Season) Ranks(ctx context.Context, from troupe.Caller, players []troupe.Ref) (Ranking, error) {
	if err := checkRange("the number of players", len(players), maxEntries); err != nil {
		return Ranking{}, err
	}
	for _, player := range players {
		if err := checkPlayer(player); err != nil {
			return Ranking{}, err
		}
	}
	return call(ctx, from, s.Board, ranksMethod, ranksArgs{s.Number, players, s.purposeOf(ctx)})
}

// Remove is Board.Remove for this season.
func (s Season) Remove(ctx context.Context, from troupe.Caller, player troupe.Ref) (bool, error) {
	if err := checkPlayer(player); err != nil {
		return false, err
	}
	args := deleteArgs{Season: s.Number, Player: player, Later: true, Purpose: s.purposeOf(ctx)}
	reply, err := call(ctx, from, s.Board, deleteMethod, args)
	if err != nil {
		return reply.Removed, err
	}
	args.Season = reply.Season
	if reply.Ticket.redeem(ctx, from) {
		_, err = call(ctx, from, s.Board, scrubbedMethod, scrubbedArgs{args.Season, args.Purpose})
		return reply.Removed, err
	}
	args.Later = false
	again, err := call(ctx, from, s.Board, deleteMethod, args)
	return reply.Removed || again.Removed, err
}

// SetLabel is Board.SetLabel for this season.
func (s Season) SetLabel(ctx context.Context, from troupe.Caller, player troupe.Ref, label string) (bool, error) {
	if err := checkPlayer(player); err != nil {
		return false, err
	}
	args := labelArgs{Season: s.Number, Player: player, Label: cleanLabel(label), Purpose: s.purposeOf(ctx)}
	reply, err := call(ctx, from, s.Board, labelMethod, args)
	if err == nil && !reply.Ticket.redeem(ctx, from) {
		args.Save = true
		reply, err = call(ctx, from, s.Board, labelMethod, args)
	}
	return reply.Found, err
}

// cleanLabel returns at most maxLabelBytes of whole characters.
func cleanLabel(label string) string {
	label = strings.ToValidUTF8(label, "")
	if len(label) <= maxLabelBytes {
		return label
	}
	return strings.ToValidUTF8(label[:maxLabelBytes], "")
}

func (s *Score) check() error {
	if s.ID == "" {
		return fmt.Errorf("%w: Score.ID is empty; name the event that earned the score, so that a retry counts once", ErrInvalid)
	}
	if err := checkText("Score.ID", s.ID, maxIDBytes); err != nil {
		return err
	}
	return checkPlayer(s.Player)
}

func checkPlayer(player troupe.Ref) error {
	if player.Kind == "" || player.Node != "" {
		return fmt.Errorf("%w: the player must be a virtual actor", ErrInvalid)
	}
	if err := checkText("the player's kind", player.Kind, maxPlayerBytes); err != nil {
		return err
	}
	return checkText("the player's name", player.Name, maxPlayerBytes-len(player.Kind))
}

func checkText(what, text string, limit int) error {
	if len(text) > limit {
		return fmt.Errorf("%w: %s has %d bytes, the limit is %d", ErrInvalid, what, len(text), limit)
	}
	if !utf8.ValidString(text) {
		return fmt.Errorf("%w: %s is not UTF-8", ErrInvalid, what)
	}
	return nil
}

func checkRange(what string, n, limit int) error {
	if n < 0 || n > limit {
		return fmt.Errorf("%w: %s is %d; want 0 to %d", ErrInvalid, what, n, limit)
	}
	return nil
}
