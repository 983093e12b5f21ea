// SPDX-License-Identifier: MIT

package identitytest

import (
	"context"
	"fmt"
	"log/slog"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/internal/sleep"
	"github.com/troupe-go/troupe/internal/storetest"
	"github.com/troupe-go/troupe/orm"
)

// countBeats returns the number of heartbeats in a period, and the longest time between two.
func countBeats(t *testing.T, d *database, period time.Duration) (beats int, longest time.Duration) {
	db := identity.Of(d.open(t))
	var last string
	var lastAt time.Time
	for end := time.Now().Add(period); time.Now().Before(end); time.Sleep(70 * time.Millisecond) {
		r, err := db.Read(t.Context())
		require.NoError(t, err)
		if r.Lease.Beat == last {
			continue
		}
		if last != "" {
			beats, longest = beats+1, max(longest, time.Since(lastAt))
		}
		last, lastAt = r.Lease.Beat, time.Now()
	}
	return beats, longest
}

func TestHolderRestsWithoutPlayers(t *testing.T) {
	withHolder(t, func(t *testing.T, holder *container, live *database) {
		time.Sleep(time.Minute)
		beats, longest := countBeats(t, live, 15*time.Second)
		require.InDelta(t, 10, beats, 1)
		require.Less(t, longest, 1600*time.Millisecond, "a successor of any release doubts a holder after 2 s")

		holder.process.NotePlayer("game.example")
		beats, _ = countBeats(t, live, 15*time.Second)
		require.InDelta(t, 15, beats, 1)
	})
}

func TestSuccessorEndsTheRest(t *testing.T) {
	var askedAt atomic.Int64
	noteAsked := func(p *identity.Process) { p.OnAsked = func() { askedAt.CompareAndSwap(0, time.Now().UnixNano()) } }
	for wait := 2 * time.Second; wait < time.Minute; wait += 7300 * time.Millisecond {
		withHolder(t, func(t *testing.T, _ *container, live *database) {
			askedAt.Store(0)
			time.Sleep(time.Minute)
			next := launch(t, live)
			time.Sleep(wait)
			began := time.Now()
			require.NoError(t, next.process.Ask(""))
			time.Sleep(2 * time.Second)
			require.WithinRange(t, time.Unix(0, askedAt.Load()), began, began.Add(700*time.Millisecond))
		}, noteAsked)
	}
}

// A process that loses a race for the row has still changed its token.
func TestHeartbeatAfterAnotherProcessHasLoadedTheRow(t *testing.T) {
	withHolder(t, func(t *testing.T, holder *container, live *database) {
		db := identity.Of(holder.db.open(t))
		mine := identity.Record{Lease: &identity.Lease{Version: "mine"}}
		holder.crash()
		holder.db.Down.Store(false)
		requireSwap := func(want bool, db identity.Database, was, next identity.Record) {
			swapped, err := db.Swap(t.Context(), was, next)
			require.NoError(t, err)
			require.Equal(t, want, swapped)
		}
		was, err := db.Read(t.Context())
		require.NoError(t, err)
		requireSwap(true, db, was, mine)

		other := identity.Of(live.open(t))
		requireSwap(false, other, was, identity.Record{Lease: &identity.Lease{Version: "late"}})
		requireSwap(true, db, mine, mine)
		requireSwap(true, other, mine, identity.Record{Lease: &identity.Lease{Version: "theirs"}})
		requireSwap(false, db, mine, mine)
	})
}

// distantStore answers each request after a delay.
type distantStore struct {
	*storetest.Shared
	delay time.Duration
}

func (s distantStore) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	if !sleep.For(ctx, s.delay) {
		return nil, ctx.Err()
	}
	return s.Shared.Save(ctx, groups)
}

func (s distantStore) Tokens(ctx context.Context, t *orm.Table, after string, limit int) ([]orm.Row, error) {
	if !sleep.For(ctx, s.delay) {
		return nil, ctx.Err()
	}
	return s.Shared.Tokens(ctx, t, after, limit)
}

func openOn(t *testing.T, store orm.Store, types ...*orm.Type) identity.Database {
	db, err := orm.Open(t.Context(), store, orm.Config{Types: types, Logger: slog.New(slog.DiscardHandler)})
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, db.Close(context.Background())) })
	return identity.Of(db)
}

func TestTimeoutAppliesToEachRequest(t *testing.T) {
	type (
		first  wallet
		second wallet
		third  wallet
	)
	types := []*orm.Type{orm.Document[first]("first"), orm.Document[second]("second"), orm.Document[third]("third")}
	for delay, works := range map[time.Duration]bool{identity.RequestTimeout / 2: true, 2 * identity.RequestTimeout: false} {
		t.Run(fmt.Sprint(delay), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				db := openOn(t, distantStore{storetest.New(), delay}, types...)
				err := identity.NewProcess().Acquire(t.Context(), db, slog.New(slog.DiscardHandler))
				require.Equal(t, works, err == nil, "%v", err)
			})
		})
	}
}

// cachingStore is a wrapper that never refreshes the result of Find.
type cachingStore struct{ orm.FenceLater }

func (cachingStore) Capabilities() orm.Capabilities { return orm.Capabilities{} }

func (cachingStore) Find(context.Context, *orm.Table, orm.Query) ([]orm.Row, error) { return nil, nil }

// closingDatabase records the order of CloseIdle and the writes.
type closingDatabase struct {
	identity.Database
	calls []string
}

func (d *closingDatabase) CloseIdle() { d.calls = append(d.calls, "close") }

func (d *closingDatabase) Swap(ctx context.Context, was, next identity.Record) (bool, error) {
	d.calls = append(d.calls, "write")
	return d.Database.Swap(ctx, was, next)
}

func TestRelease(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		live, p := newDatabase(), identity.NewProcess()
		db := &closingDatabase{Database: openOn(t, cachingStore{live.Late()})}
		require.NoError(t, p.Acquire(t.Context(), db, slog.New(slog.DiscardHandler)))
		require.NoError(t, p.Release(t.Context()))
		require.True(t, readLease(t, live).Released, "a cache of Find must not hide the lease")
		require.Equal(t, []string{"write", "close", "write"}, db.calls, "the successor needs the connections")
	})
}

// distantDatabase counts what costs a handover its connections.
type distantDatabase struct {
	identity.Database
	canceled, preconnects atomic.Int64
}

func (d *distantDatabase) Preconnect() { d.preconnects.Add(1) }

func (d *distantDatabase) Read(ctx context.Context) (identity.Record, error) {
	time.Sleep(80 * time.Millisecond)
	if ctx.Err() != nil {
		d.canceled.Add(1)
	}
	return d.Database.Read(ctx)
}

func TestHandoverWaitsForNoConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		live, log := newDatabase(), slog.New(slog.DiscardHandler)
		old, next := identity.NewProcess(), identity.NewProcess()
		oldDB, nextDB := &distantDatabase{Database: openOn(t, live)}, &distantDatabase{Database: openOn(t, live)}
		require.NoError(t, old.Acquire(t.Context(), oldDB, log))
		old.Renew(log, func(error) {})
		acquired := make(chan error)
		go func() { acquired <- next.Acquire(t.Context(), nextDB, log) }()
		time.Sleep(time.Second)
		require.Zero(t, nextDB.preconnects.Load(), "a waiting replica")

		require.NoError(t, next.Ask(""))
		time.Sleep(time.Second + 40*time.Millisecond) // the holder is reading
		require.NotZero(t, nextDB.preconnects.Load())
		require.NoError(t, old.Release(t.Context()))
		require.Zero(t, oldDB.canceled.Load())
		require.NoError(t, <-acquired)
	})
}
