// SPDX-License-Identifier: MIT

package conns

import (
	"context"
	"errors"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestPreconnectNeedsHeadroom(t *testing.T) {
	for allowed, want := range map[int]int{0: 0, 10: 0, 20: 1, 100: 1} {
		synctest.Test(t, func(t *testing.T) {
			var l *Limit
			attempts := 0
			refused := func(ctx context.Context) error {
				return l.Connect(ctx, ForLoad, func() error {
					attempts++
					return errors.New("too many connections")
				})
			}
			l = New(Config{
				Loads: 16, Others: 4, Resize: func(int) {}, Open: func() int { return 0 },
				IsRefusal:  func(context.Context, error) bool { return true },
				Preconnect: []func(context.Context) error{refused},
			})
			owner := &Owner{Log: slog.New(slog.DiscardHandler)}
			l.Adopt(owner.Introduce(t.Context()))
			l.Fit(allowed)
			owner.Preconnect()
			time.Sleep(time.Second)
			l.Close()
			require.Equal(t, want, attempts, "with a limit of %d", allowed)
			require.Equal(t, l.fitted, l.size, "the refusal must not shrink the store")
		})
	}
}
