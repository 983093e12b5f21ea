// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/bench/compare"
	"github.com/troupe-go/troupe/bench/peers/game/arena/bots"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/live"
)

const (
	tableSeats = 2
	// restingTime covers one period of the server's background work.
	restingTime = time.Minute
	// untilRest is a limit. A room stays in memory while its clients could resume their sessions.
	untilRest = 3 * time.Minute
)

// resting measures troupe's server before it has rooms, and again when it has rooms without a tick whose
// players are offline. An operation is one second of the whole server.
func resting(ctx context.Context, w *world, players int) error {
	wait := func() (float64, error) {
		d := w.scaled(restingTime)
		time.Sleep(d)
		return d.Seconds(), nil
	}
	empty, err := w.measureCost(ctx, wait)
	if err != nil {
		return err
	}
	empty.report(w.b, "empty_")

	tables := make([]*member, players/tableSeats) // the first player of each
	err = forEach(ctx, len(tables), signInsAtOnce/tableSeats, func(ctx context.Context, i int) (err error) {
		tables[i], err = playAndLeave(ctx, w, 1+i)
		return err
	})
	if err != nil {
		return err
	}
	err = w.processes.Await(ctx, serverLog, untilRest, func() error { return checkResting(ctx, w, len(tables)) })
	if err != nil {
		return err
	}
	time.Sleep(backgroundTime)
	full, err := w.measureCost(ctx, wait)
	if err != nil {
		return err
	}
	full.report(w.b, "")
	return forEach(ctx, len(tables), signInsAtOnce, func(ctx context.Context, i int) error { return checkReturn(ctx, w, tables[i]) })
}

// playAndLeave opens a table, at which each player moves once and disconnects. It returns the first player.
func playAndLeave(ctx context.Context, w *world, number int) (*member, error) {
	var members []*member
	for range tableSeats {
		m := newMember(w.site)
		if err := m.connect(ctx, func(client.Push) {}); err != nil {
			return nil, err
		}
		members = append(members, m)
	}
	if err := openRoom(ctx, "table", number, members); err != nil {
		return nil, err
	}
	for _, m := range members {
		// A player's move is refused until the player has learned of its seat.
		err := w.processes.Await(ctx, serverLog, callTimeout, func() error { return bots.NewTableClient(m.session).Move(ctx) })
		if err := errors.Join(err, m.session.Close()); err != nil {
			return nil, err
		}
	}
	return members[0], nil
}

// checkResting verifies that all rooms have left memory. They have then stored a due time that is days away.
func checkResting(ctx context.Context, w *world, rooms int) error {
	const query = `SELECT count(*) FROM doc_troupe_room WHERE (data::jsonb->>'Due')::timestamptz > now() + interval '1 day'`
	var count int
	if err := w.db.conn.QueryRow(ctx, query).Scan(&count); err != nil {
		return err
	}
	return expect("resting rooms", count, rooms)
}

// checkReturn verifies that a player who connects again receives the table with all moves.
func checkReturn(ctx context.Context, w *world, m *member) error {
	var table live.Mirror[bots.TableDataState]
	var moves atomic.Int32
	err := m.connect(ctx, func(push client.Push) {
		_, err := table.Take(push.Event, push.Data)
		compare.Must(err)
		moves.Store(table.State.Moves)
	})
	if err != nil {
		return err
	}
	err = w.processes.Await(ctx, serverLog, callTimeout, func() error { return expect("moves at a table", moves.Load(), tableSeats) })
	return errors.Join(err, m.session.Close())
}
