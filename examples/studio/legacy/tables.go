// SPDX-License-Identifier: MIT

// Package legacy uses the tables of schema.sql, in MariaDB or MySQL. Hero keeps a player in them,
// and Move hands a player over to documents. The node provides the *sql.DB.
package legacy

import (
	"context"
	"database/sql"
	"errors"
	"fmt"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/examples/studio/pb"
)

// ErrMoved means that the hero's state is in documents.
var ErrMoved = errors.New("the hero has moved into documents")

// transact runs work in a transaction, unless a later activation of the hero has used the tables.
func transact(ctx context.Context, db *sql.DB, hero *troupe.Actor, work func(*sql.Tx) error) error {
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()

	var stored troupe.Fence
	var hasMoved bool
	row := tx.QueryRowContext(ctx, "SELECT generation, epoch, moved FROM hero WHERE id = ? FOR UPDATE", hero.ID())
	err = row.Scan(&stored.Generation, &stored.Epoch, &hasMoved)
	switch own := hero.Fence(); {
	case err != nil:
	case hasMoved:
		hero.Fenced()
		err = ErrMoved
	case own.Less(stored):
		hero.Fenced() // ends this activation, without OnDeactivate
		err = troupe.ErrFenced
	case stored.Less(own):
		_, err = tx.ExecContext(ctx, "UPDATE hero SET generation = ?, epoch = ? WHERE id = ?", own.Generation, own.Epoch, hero.ID())
	}
	if err != nil {
		return fmt.Errorf("hero %d: %w", hero.ID(), err)
	}
	if err := work(tx); err != nil {
		return err
	}
	err = tx.Commit()
	if err != nil {
		hero.Fenced() // the outcome is unknown, so the next message must load the hero again
	}
	return err
}

// Move makes the player's rows read-only, and returns their content. It returns nil for a new player, and on a node
// without the old database. After a crash, a second call returns the same content.
func Move(ctx context.Context, player *troupe.Actor) (*pb.Bag, error) {
	db, ok := troupe.Service[*sql.DB](player)
	if !ok {
		return nil, nil
	}
	// The update waits for a running transaction of the previous owner, and stops all later ones.
	if _, err := db.ExecContext(ctx, "UPDATE hero SET moved = TRUE WHERE id = ?", player.ID()); err != nil {
		return nil, err
	}
	bag, err := readBag(ctx, db, player.ID())
	if errors.Is(err, sql.ErrNoRows) {
		return nil, nil
	}
	return bag, err
}

// A querier is a *sql.DB or a *sql.Tx.
type querier interface {
	QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error)
	QueryRowContext(ctx context.Context, query string, args ...any) *sql.Row
}

func readBag(ctx context.Context, from querier, hero int64) (*pb.Bag, error) {
	bag := &pb.Bag{Items: make(map[int64]*pb.Item)}
	if err := from.QueryRowContext(ctx, "SELECT gold FROM hero WHERE id = ?", hero).Scan(&bag.Gold); err != nil {
		return nil, err
	}
	rows, err := from.QueryContext(ctx, "SELECT id, name FROM item WHERE hero = ?", hero)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	for rows.Next() {
		item := new(pb.Item)
		if err := rows.Scan(&item.Id, &item.Name); err != nil {
			return nil, err
		}
		bag.Items[item.Id] = item
	}
	return bag, rows.Err()
}
