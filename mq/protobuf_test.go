// SPDX-License-Identifier: MIT

package mq

import (
	"context"
	"encoding/json"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/protomsg/testpb/openpb"
	"github.com/troupe-go/troupe/orm"
)

// An event of the largest size has the body of encoding/json. Its unknown field is only in the header, and survives a dead letter.
func TestProtobufEvent(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		w := newWorld(t, Config{Tries: 1}).start()
		bodies, items := make(chan json.RawMessage, 4), make(chan *openpb.Item, 4)
		require.NoError(t, Work(w.queue, "raw", "loot", func(_ context.Context, body json.RawMessage) error {
			bodies <- body
			return nil
		}))
		require.NoError(t, Work(w.queue, "typed", "loot", func(_ context.Context, e entry) error {
			items <- e.Item
			return errors.New("the consumer has a bug")
		}))
		unknown := []byte{0x78, 1}
		event := entry{Event: true, To: "loot", Item: &openpb.Item{Id: 7, Sort: &openpb.Item_Potion{Potion: strings.Repeat("p", 35<<10)}}}
		event.Item.ProtoReflect().SetUnknown(unknown)
		body, _ := json.Marshal(event)
		event.Text = strings.Repeat("x", orm.MaxLetterBytes-len(body))
		body, _ = json.Marshal(event)
		require.NoError(t, w.try("a", event))
		time.Sleep(10 * time.Second)
		require.Len(t, w.dead(), 1)
		require.NoError(t, w.queue.SendAgain(t.Context(), w.dead()[0].Number))
		time.Sleep(10 * time.Second)

		require.Len(t, bodies, 1)
		require.EqualValues(t, body, <-bodies)
		require.Len(t, items, 2)
		for range 2 {
			item := <-items
			require.Equal(t, event.Item.GetPotion(), item.GetPotion())
			require.EqualValues(t, unknown, item.ProtoReflect().GetUnknown())
		}
	})
}
