// SPDX-License-Identifier: MIT

package troupe

import (
	"bytes"
	"context"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

type napper struct {
	Actor
	count int
}

func (*napper) Sleep(_ context.Context, d time.Duration) error {
	time.Sleep(d)
	return nil
}

func (s *napper) Add(context.Context) error {
	s.count++
	return nil
}

func (s *napper) Count(context.Context) (int, error) { return s.count, nil }

func TestRefusalsAreLoggedOnceAMinuteForEachKind(t *testing.T) {
	inBothModes(t, func(t *testing.T, cfg Config) {
		var logs bytes.Buffer
		cfg.Logger = slog.New(slog.NewTextHandler(&logs, &slog.HandlerOptions{Level: slog.LevelWarn}))
		n := startNode(t, cfg, Virtual[napper]("a", MailboxLimit(1)), Virtual[napper]("b", MailboxLimit(1)))
		refs := []Ref{ID("a", 1), ID("b", 1)}
		for _, ref := range refs {
			require.NoError(t, n.Call(bg, ref, "Add", nil))
			require.NoError(t, n.Send(ref, "Sleep", 100*time.Second))
			synctest.Wait()
			require.NoError(t, n.Send(ref, "Add"))
		}
		for range 90 {
			for _, ref := range refs {
				require.ErrorIs(t, n.Send(ref, "Add"), ErrMailboxFull)
			}
			time.Sleep(time.Second)
		}
		time.Sleep(time.Minute)
		synctest.Wait()
		for _, ref := range refs {
			require.Equal(t, 2, strings.Count(logs.String(), `message refused" node=`+n.name+" actor="+ref.String()), logs.String())
		}
	})
}

// The sleep stands for a moment without a CPU.
func TestShortStallOfAConsumerLosesNothing(t *testing.T) {
	inBothModes(t, func(t *testing.T, cfg Config) {
		const messages = DefaultMailboxLimit + 10_000
		n, ref := startNode(t, cfg, Virtual[napper]("napper")), ID("napper", 1)
		require.NoError(t, n.Call(bg, ref, "Add", nil))
		require.NoError(t, n.Send(ref, "Sleep", 400*time.Millisecond))
		for range messages {
			if err := n.Send(ref, "Add"); err != nil {
				t.Fatal(err)
			}
		}
		var count int
		require.NoError(t, n.Call(bg, ref, "Count", &count))
		require.Equal(t, 1+messages, count)
	})
}

func TestBlockedConsumerDelaysItsSenderOnlyBriefly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, ref := startNode(t, Config{}, Virtual[napper]("napper")), ID("napper", 1)
		require.NoError(t, n.Send(ref, "Sleep", 10*time.Second))
		synctest.Wait()
		start, refused := time.Now(), 0
		for range DefaultMailboxLimit + 10_000 {
			if n.Send(ref, "Add") != nil {
				refused++
			}
		}
		require.Equal(t, 10_000, refused)
		require.Less(t, time.Since(start), 600*time.Millisecond)
		time.Sleep(10 * time.Second)
	})
}
