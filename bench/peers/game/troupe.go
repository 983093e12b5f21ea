// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"

	"github.com/troupe-go/troupe/bench/compare"
	"github.com/troupe-go/troupe/bench/peers/game/bots"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/internal/proctest"
)

// troupeServer runs serve in another process of this program.
type troupeServer struct {
	program string
	game    string // a key of games
	profile string // an absolute path, or empty
}

func newTroupeServer(game string) (contender, error) {
	program, err := os.Executable()
	if err != nil {
		return nil, err
	}
	s := troupeServer{program: program, game: game}
	if file := os.Getenv(profileVariable); file != "" {
		s.profile, err = filepath.Abs(file)
	}
	return s, err
}

func (troupeServer) migrate(context.Context, site) error { return nil }

func (s troupeServer) command(at site) *exec.Cmd {
	return serverCommand([]string{profileVariable + "=" + s.profile},
		s.program, "serve", s.game, "-dev", "-db", at.database, "-http", at.players(), "-admin", proctest.Addr(at.consolePort()))
}

func (troupeServer) queries() (wallets, ledger string) {
	return `SELECT split_part(doc_key, '/', 2), (data::jsonb->>'Gold')::bigint, (data::jsonb->'Items'->>'sword')::bigint
			FROM doc_player WHERE data IS NOT NULL`,
		`SELECT count(*) FROM doc_player_history`
}

func (troupeServer) fillBoard(ctx context.Context, w *world, count int) error {
	err := w.processes.AwaitReady(ctx, serverLog, callTimeout, proctest.Addr(w.site.consolePort()))
	if err != nil {
		return err
	}
	return post(ctx, newHTTP(), fmt.Sprintf("http://%s/fill/%d", w.site.players(), count), "", nil, nil)
}

// troupePlayer uses troupe's Go client and the generated calls.
type troupePlayer struct {
	session *client.Client
	calls   bots.PlayerClient
	loaded  chan wallet // receives the first snapshot

	mu   sync.Mutex
	own  live.Mirror[bots.PlayerDataState]
	room live.Mirror[bots.RoomDataState]
	see  func(position)
}

func (troupeServer) signIn(ctx context.Context, at site, d *device) (player, wallet, error) {
	account := &client.Account{URL: "http://" + at.players(), Token: d.secret, HTTP: newHTTP()}
	defer account.HTTP.CloseIdleConnections()
	p := &troupePlayer{loaded: make(chan wallet, 1)}
	session, err := client.Dial(ctx, client.Config{Login: account.Login, ReuseData: true, OnPush: p.receive})
	if err != nil {
		return nil, wallet{}, err
	}
	p.session, p.calls = session, bots.NewPlayerClient(session)
	select {
	case w := <-p.loaded:
		d.secret = account.Token
		d.id, _, _ = strings.Cut(d.secret, ".")
		return p, w, nil
	case <-ctx.Done():
		p.close()
		return nil, wallet{}, ctx.Err()
	}
}

func (p *troupePlayer) receive(push client.Push) {
	p.mu.Lock()
	defer p.mu.Unlock()
	changed, err := p.own.Take(push.Event, push.Data)
	compare.Must(err)
	if changed {
		select {
		case p.loaded <- wallet{Gold: p.own.State.Gold, Swords: p.own.State.Items["sword"]}:
		default:
		}
	}
	changed, err = p.room.Take(push.Event, push.Data)
	compare.Must(err)
	if changed {
		for _, avatar := range p.room.State.Players {
			p.see(position{avatar.X, avatar.Y})
		}
	}
}

func (p *troupePlayer) echo(ctx context.Context, sent ping) (ping, error) {
	got, err := p.calls.Echo(ctx, bots.Ping(sent))
	return ping(got), err
}

func (p *troupePlayer) buy(ctx context.Context) (wallet, error) {
	w, err := p.calls.Buy(ctx)
	return wallet(w), err
}

// trade repeats a trade that has not happened, as the trading recipe advises.
func (p *troupePlayer) trade(ctx context.Context, seller string) (wallet, error) {
	id, err := strconv.ParseInt(seller, 10, 64)
	if err != nil {
		return wallet{}, err
	}
	for {
		w, err := p.calls.Trade(ctx, id)
		if !client.NotDone(err) || ctx.Err() != nil {
			return wallet(w), err
		}
	}
}

func (p *troupePlayer) submit(ctx context.Context, score int64) (int64, error) {
	return p.calls.Submit(ctx, score)
}

func (p *troupePlayer) top(ctx context.Context) ([]entry, error) {
	top, err := p.calls.Top(ctx)
	return troupeEntries(top), err
}

func (p *troupePlayer) rank(ctx context.Context) (standing, error) {
	s, err := p.calls.Rank(ctx)
	return standing{Rank: s.Rank, Near: troupeEntries(s.Near)}, err
}

func troupeEntries(list []bots.Entry) []entry {
	entries := make([]entry, len(list))
	for i, e := range list {
		entries[i] = entry(e)
	}
	return entries
}

func (p *troupePlayer) join(ctx context.Context, room, seat int, see func(position)) error {
	p.mu.Lock()
	p.see = see
	p.mu.Unlock()
	return p.calls.Join(ctx, int64(room), int32(seat))
}

func (p *troupePlayer) move(to position) error { return p.calls.SendMove(to.x, to.y) }

func (p *troupePlayer) close() { _ = p.session.Close() } // the server may have closed it first
