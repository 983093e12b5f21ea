// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"errors"
	"log/slog"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

type customerData struct {
	Gold  int64
	Goods []byte
}

// buysTooMuch is the code with which Buy exceeds the size of a document.
const buysTooMuch = -1

type customer struct {
	troupe.Actor
	doc orm.Doc[customerData]
}

func (c *customer) OnActivate(ctx context.Context) error { return c.doc.Load(ctx, c) }

func (c *customer) Buy(ctx context.Context, code int32) error {
	ctx, cancel := context.WithTimeout(ctx, 100*time.Millisecond) // so that the handler replies before the caller gives up
	defer cancel()
	return troupe.RunAtomic(ctx, c, func(context.Context) error {
		c.doc.Data.Gold--
		if code == buysTooMuch {
			c.doc.Data.Goods = make([]byte, 2<<20)
		} else if code != 0 {
			return &troupe.UserError{Code: code, Text: "sold out"}
		}
		return nil
	})
}

func TestStatusOfAnAtomicHandler(t *testing.T) {
	timeout, _, _ := troupe.EncodeError(troupe.ErrTimeout)
	tooLarge, _, _ := troupe.EncodeError(troupe.ErrTooLarge)
	for name, c := range map[string]struct {
		code int32
		save error
		want *StatusError
	}{
		"error of the handler": {code: 7, want: &StatusError{Code: uint32(troupe.CodeUser), User: 7}},
		"full document":        {code: buysTooMuch, want: &StatusError{Code: uint32(tooLarge)}},
		"refused save":         {save: orm.ErrRefused, want: errNotDone},
		"unknown outcome":      {save: errors.New("connection lost"), want: &StatusError{Code: uint32(timeout)}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var failing atomic.Bool
				store := ormtest.NewMemory()
				store.Before = func(context.Context, []orm.Group) error {
					if failing.Load() {
						return c.save
					}
					return nil
				}
				cluster := troupetest.Start(t, troupetest.Config{Nodes: 2, Store: store, Logger: slog.New(slog.DiscardHandler), Server: func(int) server.Config {
					return server.Config{
						Kinds: []troupe.Kind{troupe.Virtual[customer]("customer")}, Documents: []*orm.Type{orm.Document[customerData]("customer")},
					}
				}})
				for i := range cluster.Size() { // one of them is the actor's node
					buy := func(code int32) error {
						return cluster.Node(i).Call(t.Context(), troupe.ID("customer", 1), "Buy", nil, code)
					}
					require.NoError(t, buy(0))
					failing.Store(true)
					require.ErrorIs(t, clientError(buy(c.code)), c.want)
					failing.Store(false)
					time.Sleep(5 * time.Second)
				}
			})
		})
	}
}
