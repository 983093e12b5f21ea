// SPDX-License-Identifier: MIT

package clustertest

import (
	"context"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
)

// Each backlog takes 100 s, and the node has 30 s to stop.
func TestBacklogDoesNotCostTheLastSave(t *testing.T) {
	const count = 1000
	forms := map[string]func(s *puppetStage, p *puppet, work func(p *puppet)){
		"messages": func(s *puppetStage, _ *puppet, work func(p *puppet)) {
			s.send(func(_ context.Context, p *puppet) { work(p) })
		},
		"functions of Do": func(s *puppetStage, p *puppet, work func(p *puppet)) {
			assert.NoError(s.t, p.Do(func(context.Context) { work(p) }))
		},
	}
	for name, queue := range forms {
		t.Run(name, func(t *testing.T) {
			onStandaloneStage(t, func(t *testing.T, s *puppetStage) {
				var handled atomic.Int64
				work := func(p *puppet) {
					time.Sleep(100 * time.Millisecond)
					p.gold++
					handled.Add(1)
				}
				s.call(func(_ context.Context, p *puppet) {
					for range count {
						queue(s, p, work)
					}
				})
				require.Less(t, s.stop(), 30*time.Second)
				require.Greater(t, handled.Load(), int64(270), "the actor uses most of the time")
				require.Equal(t, handled.Load(), s.savedGold(star.ID))
				require.Equal(t, count-handled.Load(), s.home.Count("star", troupe.CountDropStopped))
				require.Contains(t, strings.Join(s.log.take(), "\n"), "no time for the backlog")
			})
		})
	}
}

// A goroutine queues functions three times as fast as the actor runs them.
func TestStreamOfDoDoesNotCostTheLastSave(t *testing.T) {
	onStandaloneStage(t, func(t *testing.T, s *puppetStage) {
		var producer sync.WaitGroup
		defer producer.Wait()
		s.call(func(_ context.Context, p *puppet) {
			p.gold = 5
			producer.Go(func() {
				for p.Do(func(context.Context) { time.Sleep(300 * time.Millisecond) }) == nil {
					time.Sleep(100 * time.Millisecond)
				}
			})
		})
		time.Sleep(30 * time.Second)
		s.stop()
		require.EqualValues(t, 5, s.savedGold(star.ID))
	})
}

func TestDroppedBacklogKeepsItsContinuations(t *testing.T) {
	onStandaloneStage(t, func(t *testing.T, s *puppetStage) {
		s.call(func(_ context.Context, p *puppet) { p.gold = 5 })
		for range 1000 {
			s.send(func(_ context.Context, p *puppet) {
				time.Sleep(100 * time.Millisecond)
				p.gold--
				p.ask(extra(1), func(error) { assert.NoError(t, p.Do(func(context.Context) { p.gold++ })) }, "Keep")
			})
		}
		s.stop()
		require.EqualValues(t, 5, s.savedGold(star.ID))
	})
}
