// SPDX-License-Identifier: MIT

// The commands for leaderboards, and the protocol that they share with the admin page.

package commands

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/troupe-go/troupe/internal/adminclient"
	"github.com/troupe-go/troupe/internal/typed"
)

// BoardsPage is the name under which package leaderboard mounts its admin page.
const BoardsPage = "leaderboards"

// BoardList is the response to GET list.
type BoardList struct {
	Boards []string `json:"boards"`
	// More reports that further boards follow.
	More bool `json:"more"`
}

// BoardSeason describes a season. End is zero if no end is scheduled.
type BoardSeason struct {
	Number int64     `json:"number"`
	Start  time.Time `json:"start"`
	End    time.Time `json:"end,omitzero"`
}

// BoardEntry is a player's place in a season.
type BoardEntry struct {
	Board  string `json:"board"`
	Season int64  `json:"season"`
	Rank   int64  `json:"rank"`
	Player string `json:"player"`
	Score  int64  `json:"score,string"` // JavaScript would round a number
	Label  string `json:"label"`
}

// BoardPage is the response to GET show.
type BoardPage struct {
	// Seasons begins with the current season. Season is the one of Entries.
	Seasons []BoardSeason `json:"seasons"`
	Season  BoardSeason   `json:"season"`
	Total   int64         `json:"total"`
	Entries []BoardEntry  `json:"entries"`
}

// BoardRequest is the body of POST remove, remove-all, label, end and delete. The response is an Outcome.
type BoardRequest struct {
	Board  string `json:"board"`
	Season string `json:"season,omitempty"`
	Player string `json:"player,omitempty"`
	Label  string `json:"label,omitempty"`
	Why    string `json:"why"`
}

// boardTimeout is for the deletion of a large board.
const boardTimeout = 10 * time.Minute

func listBoards(fs *flag.FlagSet) Func {
	after := fs.String("after", "", "list the boards that follow this `name`")
	return online(func(ctx context.Context, c *call) error {
		var list BoardList
		err := c.Ask(ctx, "/"+BoardsPage+"/list?"+url.Values{"after": {unquoteBoard(*after)}}.Encode(), nil, &list)
		if err != nil {
			return explainNoBoards(err)
		}
		if c.json {
			return json.NewEncoder(c.Out).Encode(list)
		}
		if len(list.Boards) == 0 {
			return c.report("There are no boards.")
		}
		for _, board := range list.Boards {
			fmt.Fprintln(c.Out, quoteBoard(board))
		}
		if list.More {
			return c.report("More boards follow. Pass the last name to -after.")
		}
		return nil
	})(fs)
}

func showBoard(fs *flag.FlagSet) Func {
	rank := fs.Int64("rank", 1, "the first `rank` to show")
	return online(func(ctx context.Context, c *call) error {
		var page BoardPage
		query := url.Values{"board": {unquoteBoard(c.args[0])}, "season": {c.args[1]}, "rank": {fmt.Sprint(*rank)}}
		err := c.Ask(ctx, "/"+BoardsPage+"/show?"+query.Encode(), nil, &page)
		if err != nil {
			return explainNoBoards(err)
		}
		if c.json {
			return json.NewEncoder(c.Out).Encode(page)
		}
		fmt.Fprintf(c.Out, "Season %d, entries: %d.\n", page.Season.Number, page.Total)
		w := tabwriter.NewWriter(c.Out, 0, 0, 2, ' ', 0)
		fmt.Fprintln(w, "rank\tplayer\tscore\tlabel")
		for _, e := range page.Entries {
			fmt.Fprintf(w, "%d\t%s\t%d\t%s\n", e.Rank, adminclient.Clean(e.Player), e.Score, adminclient.Clean(e.Label))
		}
		if next := *rank + int64(len(page.Entries)); next <= page.Total {
			fmt.Fprintf(w, "More entries follow. Pass -rank %d.\n", next)
		}
		return w.Flush()
	})(fs)
}

// boardAction returns a command whose arguments are the first fields of a BoardRequest.
func boardAction(verb, args, summary string) Command {
	return Command{"leaderboard " + verb, args, summary, online(func(ctx context.Context, c *call) error {
		var words [4]string
		copy(words[:], c.args)
		return postBoardAction(ctx, c, verb, BoardRequest{Board: unquoteBoard(words[0]), Season: words[1], Player: words[2], Label: words[3]})
	})}
}

func removeAllEntries(ctx context.Context, c *call) error {
	return postBoardAction(ctx, c, "remove-all", BoardRequest{Player: c.args[0]})
}

func deleteBoard(fs *flag.FlagSet) Func {
	yes := fs.Bool("yes", false, "confirm the deletion")
	return online(func(ctx context.Context, c *call) error {
		board := unquoteBoard(c.args[0])
		if !*yes {
			return fmt.Errorf("%w: this deletes all seasons and unpaid rewards of %q, and cannot be undone; add -yes", ErrUsage, board)
		}
		return postBoardAction(ctx, c, "delete", BoardRequest{Board: board})
	})(fs)
}

func postBoardAction(ctx context.Context, c *call, verb string, request BoardRequest) error {
	ctx, cancel := context.WithTimeout(ctx, boardTimeout)
	defer cancel()
	request.Why = c.why
	var done Outcome
	err := c.Ask(ctx, "/"+BoardsPage+"/"+verb, request, &done)
	if err != nil {
		return explainNoBoards(err)
	}
	return c.report(done.Text)
}

// quoteBoard quotes a name with invisible characters. Arguments are trimmed, so the bare name could select another board.
func quoteBoard(name string) string {
	invisible := strings.ContainsFunc(name, func(r rune) bool { return !strconv.IsPrint(r) })
	if invisible || typed.Trim(name) != name {
		return strconv.Quote(name)
	}
	return name
}

// unquoteBoard reverses quoteBoard. No board's name begins with a quote.
func unquoteBoard(arg string) string {
	name, err := strconv.Unquote(arg)
	if err != nil {
		return arg
	}
	return name
}

func isNoRoute(err error) bool {
	var refused *adminclient.RefusedError
	return errors.As(err, &refused) && refused.NoRoute()
}

func explainNoBoards(err error) error {
	if isNoRoute(err) {
		return fmt.Errorf("this server does not have the part \"leaderboard\": %w", err)
	}
	return err
}
