// SPDX-License-Identifier: MIT

package mysql

import (
	"context"
	"database/sql"
	"math"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/conns"
)

// countingSocket counts small requests, each of which is one write, one statement and one round trip.
type countingSocket struct {
	net.Conn
	requests *atomic.Int64
}

func (c countingSocket) Write(b []byte) (int, error) {
	c.requests.Add(1)
	return c.Conn.Write(b)
}

func isMariaDB(t *testing.T) bool {
	db, err := sql.Open("mysql", dsn(t))
	require.NoError(t, err)
	defer db.Close()
	var version string
	require.NoError(t, db.QueryRowContext(t.Context(), "SELECT VERSION()").Scan(&version))
	return strings.Contains(version, "MariaDB")
}

// countingDSN returns the test server with a countingSocket for each connection.
func countingDSN(t *testing.T, requests *atomic.Int64) string {
	cfg, err := mysql.ParseDSN(dsn(t))
	require.NoError(t, err)
	network := cfg.Net
	cfg.Net = "counting"
	mysql.RegisterDialContext(cfg.Net, func(ctx context.Context, addr string) (net.Conn, error) {
		conn, err := new(net.Dialer).DialContext(ctx, network, addr)
		return countingSocket{conn, requests}, err
	})
	t.Cleanup(func() { mysql.DeregisterDialContext(cfg.Net) })
	return cfg.FormatDSN()
}

// TestBudget counts the round trips of the saves that orm.DB makes.
func TestBudget(t *testing.T) {
	var requests atomic.Int64
	s, docs, history := open(t, countingDSN(t, &requests)), &orm.Table{Name: "player"}, &orm.Table{Name: "player_history"}
	require.NoError(t, s.Migrate(t.Context(), []*orm.Table{docs, history}))
	creation := int64(math.MaxInt64) // the least, because a load may have to connect
	load := func(key string) orm.Write {
		requests.Store(0)
		row, err := s.LoadFence(t.Context(), docs, key, orm.FirstToken(orm.Fence{Generation: 1, Epoch: 1}, 1))
		require.NoError(t, err)
		creation = min(creation, requests.Load())
		return orm.Write{Table: docs, Key: key, Token: row.Token, Schema: 1, Data: []byte("{}")}
	}
	// The first save prepares statements, and so does one whose connection has expired in a pause.
	trips := func(ctx context.Context, group ...orm.Write) int {
		least := math.MaxInt
		for range 4 {
			for i := range group {
				group[i].Token.Seq++
			}
			requests.Store(0)
			outcomes, err := s.Save(ctx, []orm.Group{group})
			require.NoError(t, err)
			require.Equal(t, []orm.Outcome{orm.Saved}, outcomes)
			least = min(least, int(requests.Load()))
		}
		return least
	}
	saving := orm.WithNoLockWait(t.Context())
	entry := orm.Write{Table: history, Key: "b", Data: []byte("{}"), Mode: orm.Insert}
	transfer := 6 // sets the lock limit, and removes it
	if isMariaDB(t) {
		transfer = 4
	}
	require.Equal(t, 4, trips(saving, load("a")), "a save begins, locks, writes and commits")
	require.Equal(t, 5, trips(saving, load("b"), entry), "a save with history")
	require.Equal(t, transfer, trips(orm.WithLockLimit(saving, time.Minute), load("c"), load("d")), "a transfer")
	require.EqualValues(t, 1, creation, "the row of a new document")

	// A holder has 3 s for a heartbeat, also on a distant database and after a write of its successor.
	heartbeat, lease := orm.WithLockLimit(new(conns.Owner).Reserve(t.Context()), time.Minute), load("lease")
	require.Equal(t, 1, trips(heartbeat, lease), "a heartbeat")
	contested := int64(math.MaxInt64)
	for range 4 {
		requests.Store(0)
		_, err := s.LoadFence(heartbeat, docs, lease.Key, lease.Token)
		require.NoError(t, err)
		outcomes, err := s.Save(heartbeat, []orm.Group{{lease}})
		require.NoError(t, err)
		require.Equal(t, []orm.Outcome{orm.Fenced}, outcomes)
		contested = min(contested, requests.Load())
	}
	require.EqualValues(t, 4, contested, "a load of the lease, and a fenced heartbeat")
}
