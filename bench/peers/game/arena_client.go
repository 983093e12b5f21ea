// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/troupe-go/troupe/bench/compare"
	"github.com/troupe-go/troupe/bench/peers/game/arena/bots"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/live"
)

func (troupeServer) openArena(ctx context.Context, at site, room int, views *[arenaSeats]view) (steerers [arenaSeats]steerer, err error) {
	var members []*member
	for seat := range arenaSeats {
		m, mirror := newMember(at), &arenaMirror{view: &views[seat]}
		if err := m.connect(ctx, mirror.receive); err != nil {
			return steerers, err
		}
		commands := bots.NewArenaClient(m.session)
		steerers[seat] = func(direction position) error { return commands.SendSteer(direction.x, direction.y) }
		members = append(members, m)
	}
	return steerers, openRoom(ctx, "arena", room, members)
}

// A member is a client of package arena.
type member struct {
	account *client.Account
	session *client.Client
}

// newMember returns a new guest who is not connected.
func newMember(at site) *member {
	return &member{account: &client.Account{URL: "http://" + at.players(), HTTP: newHTTP()}}
}

func (m *member) connect(ctx context.Context, onPush func(client.Push)) (err error) {
	defer m.account.HTTP.CloseIdleConnections()
	m.session, err = client.Dial(ctx, client.Config{Login: m.account.Login, ReuseData: true, OnPush: onPush})
	return err
}

// openRoom seats connected members in their order.
func openRoom(ctx context.Context, kind string, number int, members []*member) error {
	var ids []int64
	for _, m := range members {
		text, _, _ := strings.Cut(m.account.Token, ".")
		id, err := strconv.ParseInt(text, 10, 64)
		if err != nil {
			return err
		}
		ids = append(ids, id)
	}
	return bots.NewPlayerClient(members[0].session).OpenRoom(ctx, kind, strconv.Itoa(number), ids)
}

// arenaMirror passes the pushes of one client on to its view.
type arenaMirror struct {
	view    *view
	data    live.Mirror[bots.ArenaDataState]
	runners live.SpaceMirror[bots.RunnerState]
}

func (m *arenaMirror) receive(push client.Push) {
	_, err := m.data.Take(push.Event, push.Data)
	compare.Must(err)
	_, err = m.runners.Take(push.Event, push.Data)
	compare.Must(err)
	s := scene{seconds: int(m.data.State.Seconds)}
	for seat, score := range m.data.State.Scores {
		s.scores[seat] = int(score)
	}
	for i, coin := range m.data.State.Coins {
		s.coins[i] = position{float32(coin.X), float32(coin.Y)}
	}
	for r := range m.runners.All() {
		s.runners[r.State.Seat] = position{r.State.Pos[0], r.State.Pos[1]}
	}
	m.view.set(s)
}

// checkStoredArenas compares the stored scores with those of the clients, and reports the size of a room's document.
func checkStoredArenas(ctx context.Context, w *world, final progress) error {
	const query = `SELECT count(*), avg(octet_length(data::text))::float8,
		sum((SELECT sum(score::int) FROM jsonb_array_elements_text(data::jsonb->'Scores') score))::bigint FROM doc_arena WHERE data IS NOT NULL`
	var rooms, coins int
	var size float64
	if err := w.db.conn.QueryRow(ctx, query).Scan(&rooms, &size, &coins); err != nil {
		return err
	}
	w.b.Report("document_bytes", size)
	if rooms != len(final.scenes)/arenaSeats || coins != final.coins {
		return fmt.Errorf("%d rooms with %d coins are stored, but the clients have %d rooms with %d", rooms, coins, len(final.scenes)/arenaSeats, final.coins)
	}
	return nil
}
