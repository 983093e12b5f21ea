// SPDX-License-Identifier: MIT

package room_test

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/gate/room/internal/cards"
)

func TestCommandCannotDeferItsReply(t *testing.T) {
	defers := release{move: func(c *cards.Casino, _ room.Seat, _ int64) error {
		_, ofNumber := troupe.DeferReply[int64](c)
		_, ofBytes := troupe.DeferReply[[]byte](c) // the result type of RoomCommand
		for _, err := range []error{ofNumber, ofBytes} {
			assert.ErrorIs(t, err, troupe.ErrBadHandler)
			assert.ErrorContains(t, err, "a room's command cannot defer")
		}
		return nil
	}}
	inCasino(t, 1, defers, func(t *testing.T, w *casino) {
		players, _ := w.gamble(1)
		require.NoError(t, players[0].move(1))
	})
}

func TestRollbackOfACommandDropsItsContinuations(t *testing.T) {
	var continued []int64
	asks := release{move: func(c *cards.Casino, _ room.Seat, n int64) error {
		future := troupe.AskFrom[struct{}](context.Background(), c, c.Ref(), "Unknown")
		future.Then(func(context.Context, struct{}, error) { continued = append(continued, n) })
		if n == 2 {
			panic("a fault")
		}
		return nil
	}}
	inCasino(t, 1, asks, func(t *testing.T, w *casino) {
		players, key := w.gamble(1)
		require.NoError(t, players[0].move(1))
		require.Error(t, players[0].move(2))
		require.NoError(t, players[0].move(3))
		time.Sleep(time.Second)
		w.onRoom(key, func(*cards.Casino) { assert.Equal(t, []int64{1, 3}, continued) })
	})
}
