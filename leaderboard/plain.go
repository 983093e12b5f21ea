// SPDX-License-Identifier: MIT

// A plain store cannot insert and remove rows atomically with the head, or its user may not remove rows. The board then
// loads each row of a commit as a document, and holds its turn until the commit is durable. It writes no index, which
// would cost a load for each player.

package leaderboard

import (
	"context"
	"fmt"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/orm"
)

const (
	// plainChangeBytes replaces maxChangeBytes, so that few commits have a page.
	plainChangeBytes = 8192
	// plainForgetBatches replaces forgetBatches, so that a commit is short.
	plainForgetBatches = 16
	plainDelay         = 5 * time.Millisecond
	// partialKeys exceeds the number of keys that one commit takes from head.Sequence, with its scores.
	partialKeys = 1 << 20
)

// advanceSoon is advance, but lets the requests in the mailbox precede a commit that holds the turn.
func (k *keeper) advanceSoon(ctx context.Context) {
	if k.plain {
		k.After(plainDelay, k.advance)
		return
	}
	k.advance(ctx)
}

// skipPartialKeys keeps new keys apart from those of a commit that a crash has saved without the head.
func (k *keeper) skipPartialKeys(ctx context.Context) error {
	if k.store.AtomicGroups {
		return nil
	}
	k.head.Data.Sequence += partialKeys
	return k.head.Save(ctx)
}

// savePlain ends the activation after an error, because the head must not be saved without the rows.
func (k *keeper) savePlain(ctx context.Context, rows []private.RowWrite) error {
	err := k.saveAsDocuments(ctx, rows)
	if err != nil {
		k.Logger().Warn("leaderboard: failed to save a board, will reload", "board", k.board, "err", err)
		k.Fenced()
	}
	return err
}

func (k *keeper) saveAsDocuments(ctx context.Context, rows []private.RowWrite) error {
	var all, removed []rowDocument
	for _, row := range rows {
		doc, err := k.loadRow(ctx, row)
		if err != nil {
			return err
		}
		all = append(all, doc)
		if row.Remove {
			removed = append(removed, doc)
		}
	}
	ctx, cancel := context.WithTimeout(ctx, loadTimeout)
	defer cancel()
	if !k.store.AtomicGroups { // a merged page must not go before its replacement is durable
		if err := k.head.Save(ctx); err != nil {
			return err
		}
	}
	err := troupe.RunAtomic(ctx, k, func(ctx context.Context) error { return forEach(ctx, removed, rowDocument.Delete) })
	if err != nil {
		return err
	}
	return forEach(ctx, all, rowDocument.Release)
}

// rowDocument is an *orm.Doc of any type.
type rowDocument interface {
	Delete(context.Context) error
	Release(context.Context) error
}

func forEach(ctx context.Context, docs []rowDocument, f func(rowDocument, context.Context) error) error {
	for _, doc := range docs {
		if err := f(doc, ctx); err != nil {
			return err
		}
	}
	return nil
}

// loadRow loads the document of a row, and assigns the data of an insertion.
func (k *keeper) loadRow(ctx context.Context, row private.RowWrite) (rowDocument, error) {
	ctx, cancel := context.WithTimeout(ctx, loadTimeout)
	defer cancel()
	switch data := row.Doc.(type) {
	case *page:
		return loadAs(ctx, k, row.Key, data)
	case *receiptBatch:
		return loadAs(ctx, k, row.Key, data)
	}
	return nil, fmt.Errorf("leaderboard: the row %s has the unknown type %T", row.Key, row.Doc)
}

func loadAs[T any](ctx context.Context, owner orm.Owner, key string, data *T) (rowDocument, error) {
	doc := new(orm.Doc[T])
	if err := doc.LoadKey(ctx, owner, key); err != nil {
		return nil, err
	}
	if data != nil {
		doc.Data = *data
	}
	return doc, nil
}
