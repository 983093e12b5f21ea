// SPDX-License-Identifier: MIT

// What players and operators do in the cases year/*.

package main

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/troupe-go/troupe/bench/compare"
	"github.com/troupe-go/troupe/bench/peers/game/year/bots"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/internal/proctest"
)

const scoresPerPlayer = 5

// A yearPlayer is a client of package year.
type yearPlayer struct {
	*member
	mu  sync.Mutex
	own live.Mirror[bots.PlayerDataState]
}

func newYearPlayers(at site, count int) (players []*yearPlayer) {
	for range count {
		players = append(players, &yearPlayer{member: newMember(at)})
	}
	return players
}

func (p *yearPlayer) receive(push client.Push) {
	p.mu.Lock()
	defer p.mu.Unlock()
	_, err := p.own.Take(push.Event, push.Data)
	compare.Must(err)
}

func (p *yearPlayer) state() bots.PlayerDataState {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.own.State
}

func (p *yearPlayer) id() int64 {
	text, _, _ := strings.Cut(p.account.Token, ".")
	id, err := strconv.ParseInt(text, 10, 64)
	compare.Must(err)
	return id
}

func (p *yearPlayer) disconnect() {
	if p.session != nil {
		_ = p.session.Close() // the server may have closed it first
	}
}

// forPlayers runs op for ten players at a time.
func (y *yearRun) forPlayers(ctx context.Context, op func(ctx context.Context, p *yearPlayer) error) error {
	err := forEach(ctx, len(y.players), 10, func(ctx context.Context, i int) error { return op(ctx, y.players[i]) })
	time.Sleep(y.scaled(backgroundTime))
	return err
}

func (y *yearRun) connect(ctx context.Context, p *yearPlayer) error {
	p.disconnect()
	p.mu.Lock()
	p.own = live.Mirror[bots.PlayerDataState]{}
	p.mu.Unlock()
	if err := p.connect(ctx, p.receive); err != nil {
		return err
	}
	return y.processes.Await(ctx, serverLog, callTimeout, func() error { return expect("starting gold", p.state().Gold, 100) })
}

func (y *yearRun) duel(ctx context.Context, p *yearPlayer) error {
	if err := bots.NewPlayerClient(p.session).Play(ctx); err != nil {
		return err
	}
	return y.processes.Await(ctx, serverLog, callTimeout, func() error { return expect("duels", p.state().Duels, 1) })
}

func (y *yearRun) score(ctx context.Context, p *yearPlayer) error {
	for i := range int64(scoresPerPlayer) {
		points, err := bots.NewPlayerClient(p.session).Score(ctx, fmt.Sprint(i))
		if err != nil {
			return err
		}
		if points < 1 || points > i+1 { // the week may have ended in between
			return expect("points", points, i+1)
		}
	}
	return nil
}

func (y *yearRun) operate(ctx context.Context, do string, id int64, reply any) error {
	return post(ctx, y.web, y.admin("accounts/act"), "", map[string]any{"do": do, "id": id, "why": "the player's request"}, reply)
}

func (y *yearRun) exportOf(ctx context.Context, id int64) (string, error) {
	var reply struct{ Text string }
	err := y.operate(ctx, "export", id, &reply)
	return reply.Text, err
}

func (y *yearRun) export(ctx context.Context, p *yearPlayer) error {
	text, err := y.exportOf(ctx, p.id())
	if err != nil {
		return err
	}
	return expect("the export has the weekly board", strings.Contains(text, "weekly"), true)
}

// viewConsole requests the data of each page that reads the database.
func (y *yearRun) viewConsole(ctx context.Context, p *yearPlayer) error {
	ref := fmt.Sprint("player/", p.id())
	for _, path := range []string{
		"api/cluster", "api/documents", "api/actor/" + ref, "api/find?q=guest",
		"api/audit", "api/audit?actor=" + ref, "api/audit?user=unknown",
		"history/overview", "history/entries?ref=" + ref, "jobs/list", "jobs/show?name=gift",
	} {
		if _, err := proctest.Request(ctx, "GET", strings.TrimPrefix(y.admin(path), "http://")); err != nil {
			return fmt.Errorf("%s: %w", path, err)
		}
	}
	return post(ctx, y.web, y.admin("accounts/find"), "", map[string]any{"text": fmt.Sprint(p.id())}, nil)
}

func (y *yearRun) erase(ctx context.Context) error {
	var before int
	const erased = `SELECT count(*) FROM doc_troupe_account WHERE ix_erased > 0`
	if err := y.db.conn.QueryRow(ctx, erased).Scan(&before); err != nil {
		return err
	}
	err := y.forPlayers(ctx, func(ctx context.Context, p *yearPlayer) error {
		p.disconnect()
		return y.operate(ctx, "erase", p.id(), nil)
	})
	if err != nil {
		return err
	}
	return y.awaitCount(ctx, 3*time.Minute, "erased accounts", before+len(y.players), erased)
}
