// SPDX-License-Identifier: MIT

package legacy

import (
	"context"
	"database/sql"
	"errors"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/examples/studio/pb"
)

// Hero is a player without documents: the version of the game before package player.
type Hero struct {
	troupe.Actor
	db  *sql.DB
	bag *pb.Bag
}

// OnActivate loads the hero, and fences its earlier activations.
func (h *Hero) OnActivate(ctx context.Context) error {
	h.db, _ = troupe.Service[*sql.DB](h)
	return transact(ctx, h.db, &h.Actor, func(tx *sql.Tx) (err error) {
		h.bag, err = readBag(ctx, tx, h.ID())
		return err
	})
}

// Buy changes the memory only after the commit.
func (h *Hero) Buy(ctx context.Context, item int64, name string, price int64) error {
	gold := h.bag.Gold - price
	if gold < 0 {
		return errors.New("not enough gold")
	}
	err := transact(ctx, h.db, &h.Actor, func(tx *sql.Tx) error {
		_, err := tx.ExecContext(ctx, "UPDATE hero SET gold = ? WHERE id = ?", gold, h.ID())
		if err == nil {
			_, err = tx.ExecContext(ctx, "INSERT INTO item (id, hero, name) VALUES (?, ?, ?)", item, h.ID(), name)
		}
		return err
	})
	if err == nil {
		h.bag.Gold = gold
		h.bag.Items[item] = &pb.Item{Id: item, Name: name}
	}
	return err
}
