// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/gate/client"
)

const (
	methodDigAndSave = 103 // see internal/proctest/hosting/testdata/ledger.go
	saverCount       = 5
	saveInterval     = 250 * time.Millisecond
)

// savers are online players whose calls wait for a save.
type savers []*client.Client

// saveTimes includes the durations of the failed saves.
type saveTimes struct {
	Median, P99, Longest time.Duration
	Failed               int64
}

func (g game) connectSavers(ctx context.Context) (all savers, err error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	for range saverCount {
		session, err := g.connect(ctx, g.newDevice())
		if err != nil {
			all.close()
			return nil, err
		}
		all = append(all, session)
	}
	return all, nil
}

func (s savers) close() {
	for _, session := range s {
		_ = session.Close() // the server ends next
	}
}

// saveDuring saves until work returns. Each player saves at least once.
func (s savers) saveDuring(ctx context.Context, work func()) saveTimes {
	done := make(chan struct{})
	times := make([][]time.Duration, len(s))
	var failed atomic.Int64
	var players sync.WaitGroup
	for i, session := range s {
		players.Go(func() { times[i] = saveUntil(ctx, session, done, &failed) })
	}
	work()
	close(done)
	players.Wait()
	all := slices.Concat(times...)
	slices.Sort(all)
	return saveTimes{all[len(all)/2], all[len(all)*99/100], all[len(all)-1], failed.Load()}
}

func saveUntil(ctx context.Context, session *client.Client, done <-chan struct{}, failed *atomic.Int64) (times []time.Duration) {
	for {
		began := time.Now()
		_, err := session.Call(ctx, methodDigAndSave, nil)
		times = append(times, time.Since(began))
		if err != nil {
			failed.Add(1)
		}
		select {
		case <-done:
			return times
		case <-time.After(rand.N(2 * saveInterval)):
		}
	}
}
