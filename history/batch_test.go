// SPDX-License-Identifier: MIT

package history_test

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

// H1 and H4 at an actor that commits several transactions together, also if it has to repeat them.
func TestEachTransactionOfABatchHasItsEntry(t *testing.T) {
	for name, lost := range map[string]bool{"one commit": false, "the first commit is lost": true} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, func(t *testing.T, w *world) {
				const guild = 9 // the highest ID is the last participant
				w.options = []troupe.Option{troupe.StepsLast()}
				w.start()
				var commits atomic.Int64
				lose := func([]orm.Group) error {
					if commits.Add(1) == 1 && lost {
						return errors.New("connection lost")
					}
					return nil
				}
				w.before.Store(&lose)
				steps := []script{
					func(_ context.Context, p *player) error { p.doc.Because("dues"); p.doc.Data.Gold++; return nil },
					earn(2),
					func(_ context.Context, p *player) error { p.doc.Because("theft"); p.doc.Data.Gold--; return errRefused },
					earn(4),
				}
				var all sync.WaitGroup
				all.Go(func() {
					w.run(guild, func(context.Context, *player) error { time.Sleep(100 * time.Millisecond); return nil })
				})
				results := make([]error, len(steps))
				for i, s := range steps {
					time.Sleep(10 * time.Millisecond)
					all.Go(func() {
						results[i] = troupe.Atomically(t.Context(), w.node(), w.step(int64(1+i), earn(-1)), w.step(guild, earn(10)), w.step(guild, s))
					})
				}
				all.Wait()
				require.NoError(t, errors.Join(results[0], results[1], results[3]))
				require.ErrorIs(t, results[2], errRefused)
				require.NotZero(t, w.node().Transactions().Batched)
				require.Len(t, w.store.Documents("player_history"), 9, "H1: exactly the committed entries are stored when Atomically returns")
				require.Equal(t, []string{
					"step Trade with player/1 Gold:0>10", "step Trade dues with player/1 Gold:10>11",
					"step Trade with player/2 Gold:11>21", "step Trade with player/2 Gold:21>23",
					"step Trade with player/4 Gold:23>33", "step Trade with player/4 Gold:33>37",
				}, w.lines(guild), "H4")
				require.Equal(t, []string{"step Trade with player/9 Gold:0>-1"}, w.lines(2), "H4")
				require.Empty(t, w.lines(3), "H1")
			})
		})
	}
}

func TestTrailWhenAChangePassesAPurchase(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		const market = 9
		w.options = []troupe.Option{troupe.StepsLast()}
		w.start()
		w.run(market, give(7))
		slowly := func(ctx context.Context, p *player) error {
			time.Sleep(100 * time.Millisecond)
			p.doc.Data.Bag[0].Power++
			return p.doc.Save(ctx)
		}
		var busy sync.WaitGroup
		busy.Go(func() { w.run(market, slowly) })
		time.Sleep(10 * time.Millisecond)
		require.NoError(t, troupe.Atomically(t.Context(), w.node(), w.step(1, give(7)), w.step(market, takeAll)))
		busy.Wait()
		var steps []string
		for _, s := range w.trail("7").Steps {
			steps = append(steps, s.Actor+" "+s.Move)
		}
		require.Equal(t, []string{"player/9 in", "player/9 changed", "player/9 out", "player/1 in"}, steps)
	})
}
