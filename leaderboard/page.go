// SPDX-License-Identifier: MIT

// The admin page, whose API also serves the commands.

package leaderboard

import (
	"cmp"
	"context"
	"embed"
	"fmt"
	"io/fs"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/commands"
)

//go:embed page
var pageFiles embed.FS

const (
	// pageRows is the number of boards or entries of one response. web/leaderboards has the same number.
	pageRows        = 50
	pageReadTimeout = 30 * time.Second
)

// mountPage runs after the Setup of all parts, so that a game's own page keeps this name.
func mountPage(desk *admin.Desk) {
	if slices.Contains(desk.Pages(), commands.BoardsPage) {
		return
	}
	files, _ := fs.Sub(pageFiles, "page") // the folder is embedded
	mux := http.NewServeMux()
	mux.Handle("GET /", http.FileServerFS(files))
	handle := func(pattern string, serve func(*admin.Desk, *http.Request) (any, error)) {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			response, err := serve(desk, r)
			if err != nil {
				admin.WriteError(w, err)
				return
			}
			admin.WriteJSON(w, response)
		})
	}
	handle("GET /list", reading(admin.Look, serveList))
	handle("GET /show", reading(admin.Read, serveBoard))
	handle("GET /player", reading(admin.Read, servePlayer))
	for _, a := range actions {
		handle("POST /"+a.verb, a.serve)
	}
	desk.Mount(commands.BoardsPage, admin.Guarded{Handler: mux})
}

// reading checks a permission before it calls read.
func reading(right admin.Right, read func(context.Context, troupe.Caller, url.Values) (any, error)) func(*admin.Desk, *http.Request) (any, error) {
	return func(desk *admin.Desk, r *http.Request) (any, error) {
		query := r.URL.Query()
		player, _ := admin.ParseRef(query.Get("ref")) // servePlayer reports the error
		_, err := desk.Check(r, admin.Act{Right: right, Ref: player})
		if err != nil {
			return nil, err
		}
		ctx, cancel := context.WithTimeout(r.Context(), pageReadTimeout)
		defer cancel()
		return read(ctx, desk.Node(), query)
	}
}

func serveList(ctx context.Context, from troupe.Caller, query url.Values) (any, error) {
	after, prefix := query.Get("after"), query.Get("prefix")
	boards, err := Boards(ctx, from, Board(max(after, justBefore(prefix))), pageRows+1)
	boards = slices.DeleteFunc(boards, func(b Board) bool { return !strings.HasPrefix(string(b), prefix) })
	list := commands.BoardList{Boards: []string{}, More: len(boards) > pageRows}
	for _, board := range boards[:min(pageRows, len(boards))] {
		list.Boards = append(list.Boards, string(board))
	}
	return list, err
}

// justBefore returns a position for Boards that includes name itself.
func justBefore(name string) string {
	last, size := utf8.DecodeLastRuneInString(name)
	if size == 0 || !utf8.ValidRune(last-1) {
		return name[:len(name)-size]
	}
	return name[:len(name)-size] + string(last-1) + string(utf8.MaxRune)
}

func serveBoard(ctx context.Context, from troupe.Caller, query url.Values) (any, error) {
	board := Board(query.Get("board"))
	number, err := parseSeason(cmp.Or(query.Get("season"), "0"))
	if err != nil {
		return nil, err
	}
	first, err := strconv.ParseInt(cmp.Or(query.Get("rank"), "1"), 10, 64)
	if err != nil || first < 1 {
		return nil, fmt.Errorf("%w: the rank must be a number from 1", ErrInvalid)
	}
	ranking, err := board.Season(number).Page(ctx, from, first, pageRows)
	if err != nil {
		return nil, err
	}
	seasons, err := board.Seasons(ctx, from)
	page := commands.BoardPage{Season: ranking.Season.shown(), Total: ranking.Total, Entries: []commands.BoardEntry{}}
	for _, s := range seasons {
		page.Seasons = append(page.Seasons, s.shown())
	}
	for _, e := range ranking.Entries {
		page.Entries = append(page.Entries, e.shown(ranking.Season))
	}
	return page, err
}

func servePlayer(ctx context.Context, from troupe.Caller, query url.Values) (any, error) {
	player, err := admin.ParseRef(query.Get("ref"))
	if err != nil {
		return nil, err
	}
	rankings, err := Export(ctx, from, player)
	entries := []commands.BoardEntry{}
	for _, r := range rankings {
		entries = append(entries, r.Own.shown(r.Season))
	}
	return entries, err
}

func (s Season) shown() commands.BoardSeason {
	return commands.BoardSeason{Number: s.Number, Start: s.Start, End: s.End}
}

func (e Entry) shown(in Season) commands.BoardEntry {
	return commands.BoardEntry{Board: string(in.Board), Season: in.Number, Rank: e.Rank, Player: admin.FormatRef(e.Player), Score: e.Score, Label: e.Label}
}
