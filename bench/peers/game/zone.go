// SPDX-License-Identifier: MIT

// The cases zone/*: a crowd in one room, and journeys between rooms. The rules are in package zone.

package main

import (
	"context"
	"math"
	"time"

	"github.com/troupe-go/troupe/bench/peers/game/zone"
)

const (
	movesPerSecond = 10
	crowdTime      = 10 * time.Second
	// travelEvery is how often each hero travels in steady traffic.
	travelEvery = 5 * time.Minute
	trafficTime = time.Minute
	// loneJourneys are each followed by afterJourney, which lets a save with the default flush interval pass.
	loneJourneys, afterJourney = 6, 2500 * time.Millisecond

	town, forest = "town", "forest"
)

// crowd counts one second as an operation. All heroes move in one cell, so each client sees them all.
func crowd(ctx context.Context, w *world, players int) error {
	all, err := enterZone(ctx, w, players)
	if err != nil {
		return err
	}
	walk := func(d time.Duration) error {
		return drive(ctx, players, float64(players*movesPerSecond), w.scaled(d), func(_ context.Context, i int) error {
			angle := float64(i) + float64(time.Now().UnixMilli()%6283)/1000
			radius := float64(5 + i%16)
			return all[i].zone.SendMove(zone.Start+float32(radius*math.Cos(angle)), zone.Start+float32(radius*math.Sin(angle)))
		})
	}
	if err := walk(2 * warmUpTime); err != nil {
		return err
	}
	var updates int
	cost, err := w.measureCost(ctx, func() (float64, error) {
		began, before := time.Now(), all[0].sight().updates
		err := walk(crowdTime)
		updates = all[0].sight().updates - before
		return time.Since(began).Seconds(), err
	})
	if err != nil {
		return err
	}
	cost.report(w.b, "")
	w.b.Report("updates_per_second", float64(updates)/cost.operations)
	return w.processes.Await(ctx, serverLog, callTimeout, func() error {
		for _, t := range all {
			if err := t.zone.SendMove(zone.Start, zone.Start); err != nil {
				return err
			}
		}
		time.Sleep(4 * tick)
		return expect("the heroes that a client sees back at the start", all[0].heroesAtStart(), players)
	})
}

// loneJourney counts one journey as an operation. A hero leaves a full zone for an empty one, or returns.
// The two directions together cost what one journey between two full zones costs.
func loneJourney(ctx context.Context, w *world, players int) error {
	return measureJourneys(ctx, w, players, func(all []*traveler, took *latencies) error {
		for i := range loneJourneys {
			err := withTimeout(ctx, took.of(func(ctx context.Context, _ int) error { return all[0].travel(ctx) }), i)
			if err != nil {
				return err
			}
			time.Sleep(w.scaled(afterJourney))
		}
		return nil
	})
}

// steadyJourneys counts one journey as an operation. Each hero takes a portal back into its own zone
// once per travelEvery, so the zone stays full, and has as many arrivals as departures.
func steadyJourneys(ctx context.Context, w *world, players int) error {
	return measureJourneys(ctx, w, players, func(all []*traveler, took *latencies) error {
		travelers := max(1, players*int(trafficTime)/int(travelEvery))
		d := w.scaled(trafficTime)
		began := time.Now()
		err := drive(ctx, travelers, float64(travelers)/d.Seconds(), d, took.of(func(ctx context.Context, i int) error {
			return all[i].travelTo(ctx, town)
		}))
		time.Sleep(time.Until(began.Add(d)))
		return err
	})
}

// portalRush counts one journey as an operation. All heroes take one portal at once.
func portalRush(ctx context.Context, w *world, players int) error {
	return measureJourneys(ctx, w, players, func(all []*traveler, took *latencies) error {
		began := time.Now()
		err := forEach(ctx, players, players, took.of(func(ctx context.Context, i int) error { return all[i].travel(ctx) }))
		w.b.Report("last_arrival_ms", 1e3*time.Since(began).Seconds())
		rooms := map[string]bool{}
		for _, t := range all {
			rooms[t.sight().room] = true
		}
		w.b.Report("rooms", float64(len(rooms))) // a room that responds too late loses players to a new one
		return err
	})
}

func measureJourneys(ctx context.Context, w *world, players int, travel func([]*traveler, *latencies) error) error {
	all, err := enterZone(ctx, w, players)
	if err != nil {
		return err
	}
	time.Sleep(w.scaled(11 * time.Second)) // the flush interval saves the arrivals
	before, err := zoneSaves(ctx, w)
	if err != nil {
		return err
	}
	var took latencies
	cost, err := w.measureCost(ctx, func() (float64, error) {
		err := travel(all, &took)
		return took.count(), err
	})
	if err != nil {
		return err
	}
	after, err := zoneSaves(ctx, w)
	if err != nil {
		return err
	}
	cost.report(w.b, "")
	took.report(w.b)
	w.b.Report("zone_saves", float64(after-before)/cost.operations)
	return w.processes.Await(ctx, serverLog, callTimeout, func() error { return checkStoredHeroes(ctx, w, players, int(took.count())) })
}

// zoneSaves returns a sum that each write of a room's record increments.
func zoneSaves(ctx context.Context, w *world) (saves int64, err error) {
	err = w.db.conn.QueryRow(ctx, "SELECT sum(seq & 4294967295)::bigint FROM doc_troupe_room WHERE data IS NOT NULL").Scan(&saves)
	return saves, err
}

// checkStoredHeroes verifies that each hero is stored in one zone, and has made each of its journeys once.
func checkStoredHeroes(ctx context.Context, w *world, players, journeys int) error {
	const query = `SELECT count(*), count(DISTINCT hero->>'ID'), sum((hero->>'Journeys')::int)::bigint
		FROM doc_zone, jsonb_array_elements(data::jsonb->'Heroes') hero WHERE data IS NOT NULL AND hero <> 'null'`
	var stored [3]int
	if err := w.db.conn.QueryRow(ctx, query).Scan(&stored[0], &stored[1], &stored[2]); err != nil {
		return err
	}
	return expect("the stored heroes, their IDs and their journeys", stored, [3]int{players, players, journeys})
}
