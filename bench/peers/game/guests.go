// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"
)

const (
	signInsAtOnce = 32
	// backgroundTime is how long a server may take for the writes that follow a sign-in.
	backgroundTime = 1500 * time.Millisecond
	// idleTime is the longest heartbeat interval of the contenders.
	idleTime = 15 * time.Second
)

// A guest is a device, its connection, and what the server must have stored for it.
type guest struct {
	device device
	player player
	wallet wallet
}

// addGuests returns guests who have not signed in yet.
func (w *world) addGuests(count int) []*guest {
	guests := make([]*guest, count)
	for i := range guests {
		guests[i] = &guest{wallet: wallet{Gold: 1_000_000, Swords: 100_000}}
	}
	w.guests = append(w.guests, guests...)
	w.ledgerEntries.Add(int64(count)) // the starting goods
	return guests
}

// signInOf returns the operation that connects guest number i.
func (w *world) signInOf(guests []*guest) operation {
	return func(ctx context.Context, i int) error {
		g := guests[i]
		p, got, err := w.server.signIn(ctx, w.site, &g.device)
		if err != nil {
			return err
		}
		g.player = p
		return expect("wallet at the sign-in", got, g.wallet)
	}
}

func (w *world) signIn(ctx context.Context, guests []*guest) error {
	return forEach(ctx, len(guests), signInsAtOnce, w.signInOf(guests))
}

// connectGuests returns new guests who have signed in, once the server has stored them.
func (w *world) connectGuests(ctx context.Context, count int) ([]*guest, error) {
	guests := w.addGuests(count)
	if err := w.signIn(ctx, guests); err != nil {
		return nil, err
	}
	return guests, w.processes.Await(ctx, serverLog, callTimeout, func() error { return w.checkStored(ctx) })
}

// checkStored compares every stored wallet, and the size of the ledger, with the acknowledged calls.
func (w *world) checkStored(ctx context.Context) error {
	walletsSQL, ledgerSQL := w.server.queries()
	rows, err := w.db.conn.Query(ctx, walletsSQL)
	if err != nil {
		return err
	}
	var id string
	var row wallet
	stored := map[string]wallet{}
	_, err = pgx.ForEachRow(rows, []any{&id, &row.Gold, &row.Swords}, func() error {
		stored[id] = row
		return nil
	})
	if err != nil {
		return err
	}
	for _, g := range w.guests {
		if err := expect("stored wallet", stored[g.device.id], g.wallet); err != nil {
			return err
		}
	}
	var entries int64
	if err := w.db.conn.QueryRow(ctx, ledgerSQL).Scan(&entries); err != nil {
		return err
	}
	return expect("ledger entries", entries, w.ledgerEntries.Load())
}

func newGuests(ctx context.Context, w *world, players int) error {
	if _, err := w.connectGuests(ctx, players/5); err != nil { // the warm-up
		return err
	}
	return w.measureSignIns(ctx, w.addGuests(players))
}

func returningGuests(ctx context.Context, w *world, players int) error {
	guests, err := w.connectGuests(ctx, players+players/5)
	if err != nil {
		return err
	}
	if err := w.restartServer(ctx); err != nil {
		return err
	}
	if err := w.signIn(ctx, guests[players:]); err != nil { // the warm-up
		return err
	}
	return w.measureSignIns(ctx, guests[:players])
}

func (w *world) measureSignIns(ctx context.Context, guests []*guest) error {
	err := w.measure(ctx, func() (float64, error) {
		var took latencies
		began := time.Now()
		err := forEach(ctx, len(guests), signInsAtOnce, took.of(w.signInOf(guests)))
		w.b.Report("per_second", took.count()/time.Since(began).Seconds())
		took.report(w.b)
		time.Sleep(backgroundTime)
		return took.count(), err
	})
	if err != nil {
		return err
	}
	return w.checkStored(ctx)
}

// idle counts one player for one second as an operation. It reports the growth of the resident
// memory too, without a forced garbage collection.
func idle(ctx context.Context, w *world, players int) error {
	if _, err := w.connectGuests(ctx, 1); err != nil {
		return err
	}
	before, err := residentKiB(w.serverPID())
	if err != nil {
		return err
	}
	guests, err := w.connectGuests(ctx, players)
	if err != nil {
		return err
	}
	time.Sleep(w.scaled(backgroundTime))
	err = w.measure(ctx, func() (float64, error) {
		d := w.scaled(idleTime)
		time.Sleep(d)
		return float64(players) * d.Seconds(), nil
	})
	if err != nil {
		return err
	}
	after, err := residentKiB(w.serverPID())
	if err != nil {
		return err
	}
	w.b.Report("kib_per_player", (after-before)/float64(players))
	return forEach(ctx, players, signInsAtOnce, echoOf(guests)) // all are still connected
}
