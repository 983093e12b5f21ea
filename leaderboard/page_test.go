// SPDX-License-Identifier: MIT

package leaderboard_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/adminclient"
	"github.com/troupe-go/troupe/internal/commands"
	"github.com/troupe-go/troupe/leaderboard"
	"github.com/troupe-go/troupe/server"
)

// operated is a server whose admin server has one token for each permission.
type operated struct {
	*server.Server
	t   *testing.T
	url string

	mu    sync.Mutex
	audit []admin.Entry
}

func tokenOf(right admin.Right) string { return "token-of-the-test-" + right.String() }

func startOperated(t *testing.T) *operated {
	o := &operated{t: t}
	var holders []admin.Holder
	for _, right := range []admin.Right{admin.Look, admin.Read, admin.SupportRole, admin.Operate} {
		holders = append(holders, admin.Holder{User: right.String(), Token: tokenOf(right), Most: right})
	}
	record := func(_ context.Context, e admin.Entry) error {
		o.mu.Lock()
		defer o.mu.Unlock()
		o.audit = append(o.audit, e)
		return nil
	}
	var err error
	o.Server, err = server.New(t.Context(), server.Config{
		Offline: true, DataDir: t.TempDir(), Admin: admin.Config{Allow: admin.Token(holders...), Audit: record},
		Parts: []server.Part{leaderboard.Part(withRules(leaderboard.Rules{}))},
	})
	require.NoError(t, err)
	require.NoError(t, o.Start(t.Context()))
	listener := httptest.NewServer(o.Admin())
	o.url = listener.URL
	t.Cleanup(func() {
		listener.Close()
		require.NoError(t, o.Stop(context.Background()))
	})
	return o
}

func (o *operated) submit(b leaderboard.Board, id int, label string) {
	_, err := b.Submit(o.t.Context(), o.Node(), leaderboard.Score{Player: player(id), ID: "a", Value: int64(id), Label: label})
	require.NoError(o.t, err)
}

// command runs "leaderboard ARGS", and returns its output or its error.
func (o *operated) command(right admin.Right, args ...string) string {
	o.t.Setenv("TROUPE_TOKEN", tokenOf(right))
	var out strings.Builder
	args = append(append([]string{"leaderboard"}, args...), "-to", o.url, "-why", "ticket 1")
	err := commands.Run(o.t.Context(), commands.Online(), args, commands.Env{Program: "troupe", Out: &out})
	if err != nil {
		return "error: " + err.Error()
	}
	return out.String()
}

func (o *operated) lastAudit() admin.Entry {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.audit[len(o.audit)-1]
}

func TestOperatorReadsBoards(t *testing.T) {
	o := startOperated(t)
	for id := 1; id <= 51; id++ {
		o.submit(board, id, "Speedy\x1b[2J")
		o.submit(levels.Board(fmt.Sprintf("a&b %02d", id)), 1, "")
	}
	list := o.command(admin.Look, "list")
	require.True(t, strings.HasPrefix(list, "board\n"), list)
	require.Contains(t, list, "More boards follow")
	require.Equal(t, string(levels.Board("a&b 51"))+"\n", o.command(admin.Look, "list", "-after", string(levels.Board("a&b 50"))))

	top := o.command(admin.Read, "show", "board", "0")
	require.Regexp(t, `entries: 51\.\n.*\n1 +player/51 +51 +Speedy`, top)
	require.Contains(t, top, "-rank 51")
	require.NotContains(t, top, "\x1b")
	require.NotContains(t, top, "player/1 ")
	require.Regexp(t, `\n51 +player/1 `, o.command(admin.Read, "show", "board", "1", "-rank", "51"))
	require.Contains(t, o.command(admin.Read, "show", string(levels.Board("a&b 07")), "0"), "player/1 ")
	require.Contains(t, o.command(admin.Read, "show", "board", "0", "-rank", "0"), "the rank must be")
	require.Contains(t, o.command(admin.Read, "show", "other", "0"), "not in Config.Boards")
	require.Contains(t, o.command(admin.Look, "show", "board", "0"), "not allowed")
}

func TestOperatorChangesBoard(t *testing.T) {
	o := startOperated(t)
	o.submit(board, 1, "rude")
	o.submit(board, 2, "Speedy")
	o.submit(level(1), 1, "rude")
	boardActor := troupe.Name("troupe_leaderboard", "board")
	for _, c := range []struct {
		args, outcome, shown string
		denied, allowed      admin.Right
		actor                troupe.Ref
	}{
		{"label board 0 player/1 polite", "Changed the label", "polite", admin.Read, admin.SupportRole, player(1)},
		{"remove board 1 player/2", "Removed the entry", "entries: 1.", admin.Read, admin.SupportRole, player(2)},
		{"remove-all player/1", "Removed all entries of player/1: 2.", "entries: 0.", admin.Read, admin.SupportRole, player(1)},
		{"end board 0", "Ended season 1", "Season 2,", admin.SupportRole, admin.Operate, boardActor},
		{"end board 1", "Nothing was changed", "Season 2,", admin.SupportRole, admin.Operate, boardActor},
		{"delete board -yes", "Deleted all seasons", "entries: 0.", admin.SupportRole, admin.Operate, boardActor},
	} {
		args := strings.Fields(c.args)
		require.Contains(t, o.command(c.denied, args...), "not allowed", c.args)
		require.Contains(t, o.command(c.allowed, args...), c.outcome, c.args)
		entry := o.lastAudit()
		require.Equal(t, c.actor, entry.Ref, c.args)
		require.Equal(t, "leaderboard "+args[0], entry.Do)
		require.NotContains(t, entry.Detail+entry.Outcome, "polite")
		require.Contains(t, o.command(admin.Read, "show", "board", "0"), c.shown, c.args)
	}
	_, err := board.Season(1).Top(t.Context(), o.Node(), 1)
	require.ErrorIs(t, err, leaderboard.ErrNotFound)
	require.Contains(t, o.command(admin.Operate, "label", "board", "0", "player/1", "x"), "has no entry")
	require.Contains(t, o.command(admin.Operate, "remove-all", "player/1"), "has no entry")
	require.Contains(t, o.command(admin.Operate, "end", "board", "-1"), "the season must be")
	require.Contains(t, o.command(admin.Operate, "end", "board", "99"), "not found")
	require.Contains(t, o.command(admin.Operate, "end", string(levels.Board("typo")), "0"), "check its name")
	require.Contains(t, o.command(admin.Operate, "delete", "-yes", string(levels.Board("typo"))), "had none")
}

func TestDeleteNeedsConfirmationAndExactName(t *testing.T) {
	o := startOperated(t)
	for _, key := range []string{"a", "a ", "a\u200b"} {
		o.submit(levels.Board(key), 1, "")
	}
	require.Contains(t, o.command(admin.Operate, "delete", "level:a"), "add -yes")
	listed := strings.Split(o.command(admin.Look, "list"), "\n")
	for _, lookalike := range listed[2:4] {
		require.Contains(t, o.command(admin.Operate, "delete", lookalike, "-yes"), "Deleted")
	}
	require.Equal(t, "board\nlevel:a\n", o.command(admin.Look, "list"))
}

func TestPageFindsBoardsByPrefix(t *testing.T) {
	o, longest := startOperated(t), strings.Repeat("w", 128)
	for _, key := range []string{"0z", "1", "10", "2", "a!", "a b", "李", longest} {
		o.submit(levels.Board(key), 1, "")
	}
	client, err := adminclient.Dial(o.url, tokenOf(admin.Look))
	require.NoError(t, err)
	for query, want := range map[string][]string{
		"board": {"board"}, "c": {}, "level:1": {"level:1", "level:10"}, "level:1&after=level:1": {"level:10"},
		"level:a+": {"level:a b"}, "level:李": {"level:李"}, "level:" + longest: {"level:" + longest},
	} {
		var list commands.BoardList
		require.NoError(t, client.Ask(t.Context(), "/leaderboards/list?prefix="+query, nil, &list))
		require.Equal(t, commands.BoardList{Boards: want}, list, query)
	}
}

func TestGameKeepsItsOwnPage(t *testing.T) {
	own := server.Part{Name: "own", After: []string{"leaderboard"}, Setup: func(_ context.Context, s *server.Server) error {
		s.Admin().Mount("leaderboards", http.NotFoundHandler())
		return nil
	}}
	s, err := server.New(t.Context(), server.Config{Offline: true, DataDir: t.TempDir(), Parts: []server.Part{leaderboard.Part(leaderboard.Config{}), own}})
	require.NoError(t, err)
	require.NoError(t, errors.Join(s.Start(t.Context()), s.Stop(t.Context())))
}
