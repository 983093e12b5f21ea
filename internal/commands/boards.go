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
	"text/tabwriter"
	"time"

	"github.com/troupe-go/troupe/internal/adminclient"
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

// BoardRequest is the body of POST remove, label, end and delete. The response is an Outcome.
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
		err := c.Ask(ctx, "/"+BoardsPage+"/list?"+url.Values{"after": {*after}}.Encode(), nil, &list)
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
			fmt.Fprintln(c.Out, adminclient.Clean(board))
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
		query := url.Values{"board": {c.args[0]}, "season": {c.args[1]}, "rank": {fmt.Sprint(*rank)}}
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
		return w.Flush()
	})(fs)
}

// boardAction returns a command whose arguments are the first fields of a BoardRequest.
func boardAction(verb, args, summary string) Command {
	name := "leaderboard " + verb
	return Command{name, args, summary, online(func(ctx context.Context, c *call) error {
		ctx, cancel := context.WithTimeout(ctx, boardTimeout)
		defer cancel()
		var words [4]string
		copy(words[:], c.args)
		var done Outcome
		err := c.Ask(ctx, "/"+BoardsPage+"/"+verb, BoardRequest{words[0], words[1], words[2], words[3], c.why}, &done)
		if verb == "remove" && isNoRoute(err) { // a server of 3cb83bd7 has this command without the page
			err = c.Ask(ctx, base+"/run", Request{name, c.args, c.why}, &done)
		}
		if err != nil {
			return explainNoBoards(err)
		}
		return c.report(done.Text)
	})}
}

func isNoRoute(err error) bool {
	var refused *adminclient.RefusedError
	return errors.As(err, &refused) && refused.NoRoute()
}

func explainNoBoards(err error) error {
	if isNoRoute(err) {
		return fmt.Errorf("this server does not have the part \"leaderboard\", or runs an older version: %w", err)
	}
	return err
}
