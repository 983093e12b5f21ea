// SPDX-License-Identifier: MIT

package reads

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/conns"
)

const roundTrip = 40 * time.Millisecond

var errCorrupt, errDown = errors.New("corrupt row"), errors.New("server down")

// database has a row for each key, whose Seq is the time of the request. Some keys name a property of their row.
type database struct {
	*Batcher
	t        *testing.T
	table    orm.Table
	down     bool
	requests atomic.Int64
}

func run(t *testing.T, connections int, test func(*testing.T, *database)) {
	synctest.Test(t, func(t *testing.T) {
		d := &database{t: t}
		d.Batcher = New(Database{One: d.one, Many: d.many, Conns: func() int { return connections }})
		defer d.Close()
		test(t, d)
	})
}

func sizeOf(key string) int {
	return map[string]int{"large": maxBytes / 10, "huge": 2 * maxBytes}[key] + 1
}

func (d *database) one(ctx context.Context, t *orm.Table, key string) (orm.Row, error) {
	rows, err := d.many(ctx, t, []string{key}, sizeOf(key))
	return rows[key].Row, err
}

func (d *database) many(ctx context.Context, _ *orm.Table, keys []string, maxSize int) (Rows, error) {
	d.requests.Add(1)
	if len(keys) > 1 {
		assert.LessOrEqual(d.t, len(keys), maxRows)
		assert.LessOrEqual(d.t, len(keys)*maxSize, maxBytes)
	}
	rows := make(Rows)
	for _, key := range keys {
		row := Row{Key: key, Token: orm.Token{Seq: uint64(time.Now().UnixNano())}, Size: sizeOf(key)}
		if row.Size <= maxSize {
			row.Data = []byte(key)
		}
		rows[key] = row
	}
	took := roundTrip
	if slices.Contains(keys, "slow") {
		took = time.Hour
	}
	select {
	case <-time.After(took):
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	switch {
	case d.down:
		return nil, errDown
	case slices.Contains(keys, "corrupt"):
		return nil, errCorrupt
	}
	return rows, nil
}

// start begins reads in the order of keys. wait checks their errors.
func (d *database) start(ctx context.Context, want error, keys ...string) (wait func()) {
	var reading sync.WaitGroup
	for _, key := range keys {
		reading.Go(func() {
			_, err := d.Read(ctx, &d.table, key)
			assert.ErrorIs(d.t, err, want)
		})
		synctest.Wait()
	}
	return reading.Wait
}

func (d *database) timeOfRead(ctx context.Context) time.Duration {
	began := time.Now()
	d.start(ctx, nil, "a")()
	return time.Since(began)
}

func TestSingleReadWaitsForNothing(t *testing.T) {
	run(t, 1, func(t *testing.T, d *database) {
		for range 3 {
			require.Equal(t, roundTrip, d.timeOfRead(t.Context()))
		}
	})
}

func TestRequestsOfWaitingReads(t *testing.T) {
	for _, c := range []struct {
		name, key string
		err       error
		requests  int
	}{
		{"small rows", "a", nil, 2},
		{"large rows, nine at a time", "large", nil, 2 + 10},
		{"an outage is not bisected", "a", errDown, 3},
	} {
		run(t, 1, func(t *testing.T, d *database) {
			d.down = c.err != nil
			d.start(t.Context(), c.err, slices.Repeat([]string{c.key}, 1+90)...)()
			require.EqualValues(t, c.requests, d.requests.Load(), c.name)
		})
	}
}

func TestReadsPassSlowRequests(t *testing.T) {
	run(t, 16, func(t *testing.T, d *database) {
		defer d.start(t.Context(), nil, slices.Repeat([]string{"slow"}, busyAt)...)()
		require.Equal(t, maxDelay+roundTrip, d.timeOfRead(t.Context()))
		require.Equal(t, roundTrip, d.timeOfRead(t.Context()))
	})
}

func TestStalledTableLeavesConnections(t *testing.T) {
	run(t, 6, func(t *testing.T, d *database) {
		defer d.start(t.Context(), nil, slices.Repeat([]string{"slow"}, 4*maxRows)...)()
		time.Sleep(time.Minute)
		require.EqualValues(t, 3, d.requests.Load())
		require.Equal(t, roundTrip, d.timeOfRead(new(conns.Owner).Reserve(t.Context())), "a heartbeat")
	})
}

func TestLastCallerCancelsTheBatch(t *testing.T) {
	run(t, 1, func(t *testing.T, d *database) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		defer d.start(ctx, nil, "a")()
		d.start(ctx, context.DeadlineExceeded, "slow", "slow")()
		require.Equal(t, roundTrip, d.timeOfRead(t.Context()))
	})
}

func TestCloseEndsReads(t *testing.T) {
	run(t, 1, func(t *testing.T, d *database) {
		defer d.start(t.Context(), nil, "a")()
		defer d.start(t.Context(), context.Canceled, "slow", "slow")()
		time.Sleep(time.Second)
		defer d.start(t.Context(), orm.ErrClosed, "b")()
		d.Close()
	})
}

// Each read gets its own current row, regardless of the bad rows and the deadlines of other callers.
func TestRandomReads(t *testing.T) {
	keys := []string{"corrupt", "large", "huge"}
	for i := range 100 {
		keys = append(keys, fmt.Sprint(i))
	}
	for _, connections := range []int{0, 1, 16} {
		run(t, connections, func(t *testing.T, d *database) {
			var callers sync.WaitGroup
			for seed := range uint64(300) {
				callers.Go(func() {
					random := rand.New(rand.NewPCG(seed, 0))
					for range 5 {
						time.Sleep(time.Duration(1+random.IntN(50)) * time.Millisecond)
						d.checkRead(keys[random.IntN(len(keys))], time.Duration(1+random.IntN(20))*roundTrip/2)
						assert.True(t, d.checkRead(keys[random.IntN(len(keys))], time.Hour))
					}
				})
			}
			callers.Wait()
		})
	}
}

func (d *database) checkRead(key string, timeout time.Duration) (inTime bool) {
	ctx, cancel := context.WithTimeout(d.t.Context(), timeout)
	defer cancel()
	called := uint64(time.Now().UnixNano())
	row, err := d.Read(ctx, &d.table, key)
	switch {
	case err != nil && ctx.Err() != nil:
		return false
	case key == "corrupt":
		assert.ErrorIs(d.t, err, errCorrupt)
	case assert.NoError(d.t, err):
		assert.Equal(d.t, key, string(row.Data))
		assert.GreaterOrEqual(d.t, row.Token.Seq, called, "the row is older than the call")
		clear(row.Data) // no other caller may have it
	}
	return true
}

func TestTableForEachRead(t *testing.T) {
	b := New(Database{One: func(context.Context, *orm.Table, string) (orm.Row, error) { return orm.Row{}, nil }})
	defer b.Close()
	for range 3 * keptQueues {
		_, err := b.Read(t.Context(), &orm.Table{Name: "player"}, "player/1")
		require.NoError(t, err)
	}
	require.LessOrEqual(t, len(b.queues), keptQueues)
}
