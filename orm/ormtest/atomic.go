// SPDX-License-Identifier: MIT

package ormtest

import (
	"context"
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/unclosed"
	"github.com/troupe-go/troupe/orm"
)

type purseData struct {
	Gold int64
	Note string
}

// shopper has three documents, whose gold must be equal. The protobuf message is stored as a JSON string.
type shopper struct {
	troupe.Actor
	purse, copy orm.Doc[purseData]
	message     orm.Doc[wrapperspb.Int64Value]
}

var errSoldOut = errors.New("ormtest: sold out")

// OnActivate loads the documents.
func (s *shopper) OnActivate(ctx context.Context) error {
	return errors.Join(s.purse.Load(ctx, s), s.copy.LoadKey(ctx, s, "copy"), s.message.Load(ctx, s))
}

// Buy is an atomic handler that fails after its changes if soldOut is set.
func (s *shopper) Buy(ctx context.Context, note string, soldOut bool) error {
	return troupe.RunAtomic(ctx, s, func(context.Context) error {
		s.purse.Data.Gold++
		s.copy.Data.Gold++
		s.message.Data.Value++
		s.copy.Data.Note = note
		if soldOut {
			return errSoldOut
		}
		return nil
	})
}

// testAtomicHandlers runs atomic handlers.
func testAtomicHandlers(t *testing.T, open Open) {
	const maxBytes = 4096
	ctx, store, typ := t.Context(), open(t), orm.Document[purseData]("p_"+randomName())
	messages := orm.Document[wrapperspb.Int64Value]("m_" + randomName())
	db, err := orm.Open(ctx, unclosed.Store(store), orm.Config{Types: []*orm.Type{typ, messages}, Logger: quiet(), MaxDocBytes: maxBytes})
	if err != nil {
		t.Fatal(err)
	}
	node, err := troupe.New(troupe.Config{Logger: quiet()})
	if err != nil {
		t.Fatal(err)
	}
	troupe.Provide(node, db)
	defer func() {
		if err := errors.Join(node.Stop(ctx), db.Close(ctx)); err != nil {
			t.Error(err)
		}
	}()
	if err := errors.Join(node.Register(troupe.Virtual[shopper]("shopper")), node.Start(ctx)); err != nil {
		t.Fatal(err)
	}
	for i, c := range []struct {
		note    string
		soldOut bool
		want    error
		gold    int64
	}{
		{gold: 1},
		{soldOut: true, want: errSoldOut, gold: 1},
		{note: strings.Repeat("x", maxBytes), want: orm.ErrTooLarge, gold: 1},
		{gold: 2},
	} {
		if err := node.Call(ctx, troupe.ID("shopper", 1), "Buy", nil, c.note, c.soldOut); !errors.Is(err, c.want) {
			t.Fatalf("purchase %d returned %v, want %v", i, err, c.want)
		}
		var message wrapperspb.Int64Value
		if _, err := db.Read(ctx, troupe.ID("shopper", 1), &message); err != nil || message.Value != c.gold {
			t.Fatalf("after purchase %d: the message has %d gold, want %d; error %v", i, message.Value, c.gold, err)
		}
		rows, err := store.Find(ctx, typ.Table(), orm.Query{Limit: 3})
		if err != nil || len(rows) != 2 {
			t.Fatalf("after purchase %d: %d documents, want 2; error %v", i, len(rows), err)
		}
		for _, row := range rows {
			var stored purseData
			if err := json.Unmarshal(row.Data, &stored); err != nil || stored != (purseData{Gold: c.gold}) {
				t.Fatalf("after purchase %d: %s is %.80s, want %d gold; error %v", i, row.Key, row.Data, c.gold, err)
			}
		}
	}
}
