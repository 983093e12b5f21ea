// SPDX-License-Identifier: MIT

package main

import (
	"context"
	_ "embed"
	"fmt"
	"strings"
)

//go:embed year_fill.sql
var fillSQL string

const (
	// The IDs of the guests are spread evenly over those of package account.
	firstGuest, guestRange int64 = 1 << 52, 1 << 52

	// upgradeProgress counts two tasks: the search index is checked, and finished matches have left their index.
	upgradeProgress = `SELECT (SELECT count(*) FROM doc_troupe_account_search WHERE doc_key = '2complete') +
		(NOT EXISTS (SELECT FROM doc_troupe_match WHERE ix_decided = 0 AND data IS NULL))::int`
	// purgeProgress counts the tables whose rows without data are listed for the purge of the next day.
	purgeProgress = `SELECT count(*) FROM doc_troupe_purge
		WHERE doc_key IN ('troupe_match/', 'troupe_room/', 'duel/') AND (data::jsonb->>'Next')::timestamptz > now() + interval '1 hour'`
)

// guestStep is the even distance between the IDs of two guests.
func guestStep(guests int) int64 { return guestRange / int64(guests+1) &^ 1 }

// fill multiplies the rows of seed, and reports the bytes per row of the large tables, with their indexes.
func (y *yearRun) fill(ctx context.Context, guests int) error {
	_, err := y.db.conn.Exec(ctx, "CREATE EXTENSION pg_stat_statements; CREATE ROLE meter SUPERUSER; SET ROLE meter")
	if err != nil || guests == 0 {
		return err
	}
	values := strings.NewReplacer("$guests", fmt.Sprint(guests), "$first", fmt.Sprint(firstGuest), "$step", fmt.Sprint(guestStep(guests)))
	if _, err := y.db.conn.Exec(ctx, values.Replace(fillSQL)); err != nil {
		return err
	}
	if err := y.maintain(ctx); err != nil {
		return err
	}
	for _, table := range []string{
		"troupe_account", "player_history", "troupe_audit", "troupe_job", "troupe_match", "troupe_leaderboard_player", "troupe_leaderboard_page",
	} {
		var size float64
		err := y.db.conn.QueryRow(ctx, "SELECT pg_total_relation_size(oid) / reltuples::float8 FROM pg_class WHERE relname = $1", "doc_"+table).Scan(&size)
		if err != nil {
			return err
		}
		y.b.Report("row_bytes_"+table, size)
	}
	return nil
}

// maintain does the work of autovacuum and of the checkpointer, which would otherwise count for a later step.
func (y *yearRun) maintain(ctx context.Context) error {
	_, err := y.db.conn.Exec(ctx, "VACUUM ANALYZE")
	if err == nil {
		_, err = y.db.conn.Exec(ctx, "CHECKPOINT")
	}
	return err
}

// checkFill verifies that the server reads the filled rows: a guest's export has a score of a past season.
func (y *yearRun) checkFill(ctx context.Context, guests int) error {
	text, err := y.exportOf(ctx, firstGuest+guestStep(guests))
	if err != nil {
		return err
	}
	return expect("past seasons in the export of an old guest", strings.Count(text, "Veteran"), 2)
}
