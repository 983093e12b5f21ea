// SPDX-License-Identifier: MIT

package mysql

import (
	"context"
	"math"
	"net"
	"sync/atomic"
	"testing"

	"github.com/go-sql-driver/mysql"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/orm"
)

// meteredSocket counts the bytes that a client sends.
type meteredSocket struct {
	net.Conn
	sent *atomic.Int64
}

func (m meteredSocket) Write(b []byte) (int, error) {
	m.sent.Add(int64(len(b)))
	return m.Conn.Write(b)
}

// Each cluster member probes its database every 3 s, so the probe is a large part of the idle traffic.
func TestPeriodicProbeBudget(t *testing.T) {
	var sent atomic.Int64
	cfg, err := mysql.ParseDSN(dsn(t))
	require.NoError(t, err)
	network := cfg.Net
	cfg.Net = "metered"
	mysql.RegisterDialContext(cfg.Net, func(ctx context.Context, addr string) (net.Conn, error) {
		conn, err := new(net.Dialer).DialContext(ctx, network, addr)
		return meteredSocket{conn, &sent}, err
	})
	t.Cleanup(func() { mysql.DeregisterDialContext(cfg.Net) })

	types := []*orm.Type{orm.Document[struct{ Size int }]("guild")}
	db, err := orm.Open(t.Context(), open(t, cfg.FormatDSN()), orm.Config{Types: types})
	require.NoError(t, err)
	defer func() { require.NoError(t, db.Close(t.Context())) }()
	require.NoError(t, identity.Of(db).Create(t.Context()))

	least := int64(math.MaxInt64) // a probe may have to connect, and to prepare its statements
	for range 4 {
		sent.Store(0)
		require.NoError(t, identity.Of(db).Probe(t.Context(), "n1"))
		least = min(least, sent.Load())
	}
	require.Positive(t, least)
	require.LessOrEqual(t, least, int64(250), "bytes sent")
}
