// SPDX-License-Identifier: MIT

package room_test

import (
	"context"
	"errors"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/gate/room/internal/cards"
)

func TestSkippedLineOfAPlaceOpensAnother(t *testing.T) {
	for name, change := range map[string]func(context.Context, *cards.Player) error{
		"join": func(ctx context.Context, p *cards.Player) error {
			return errors.Join(p.Leave(ctx), p.Gamble(ctx))
		},
		"journey": func(ctx context.Context, p *cards.Player) error {
			return p.Travel(ctx, room.Destination{Kind: "casino", Mode: "low"})
		},
	} {
		t.Run(name, func(t *testing.T) {
			inRealm(t, 1, release{}, func(t *testing.T, w *realm) {
				w.gamble(1)
				for _, want := range []string{"low~2", "low", "low~2"} {
					require.NoError(t, w.onPlayer(1, func(ctx context.Context, p *cards.Player) error {
						p.SkipLastRoom()
						return change(ctx, p)
					}))
					assert.Equal(t, want, w.stored(1).At.Stored.Room.Name)
				}
			})
		})
	}
}
