// SPDX-License-Identifier: MIT

package mysql

import (
	"context"
	"net"
	"testing"

	"github.com/go-sql-driver/mysql"
	"github.com/stretchr/testify/require"
)

// TestDialByName: the time that a name takes, as behind a dead nameserver, is not taken
// from the server's, and an address that refuses is followed by the next one.
func TestDialByName(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close() // end of the test
	_, port, _ := net.SplitHostPort(l.Addr().String())
	cfg, err := configOf("root@tcp(db.example:" + port + ")/test")
	if err != nil {
		t.Fatal(err)
	}
	if cfg.Timeout != 0 {
		t.Errorf("the driver gives the name and the server %v together", cfg.Timeout)
	}
	d := &dialer{find: func(ctx context.Context, host string) ([]string, error) {
		if end, bounded := ctx.Deadline(); bounded {
			t.Errorf("the look-up of %s ends at %v", host, end)
		}
		return []string{"127.0.0.2", "127.0.0.1"}, nil
	}}
	conn, err := d.dial(context.WithoutCancel(t.Context()), cfg.Net, cfg.Addr)
	if err != nil {
		t.Fatal(err)
	}
	_ = conn.Close()
	if got := d.order([]string{"127.0.0.2", "127.0.0.1"}); got[0] != "127.0.0.1" {
		t.Errorf("the next connection tries %v", got)
	}
}

// TestRegisteredDialer: a program's tunnel under a standard network name is used.
func TestRegisteredDialer(t *testing.T) {
	for _, address := range []string{"tcp(127.0.0.1:1)", "tcp(localhost:1)", "tcp([::1]:1)", "tcp4(127.0.0.1:1)", "unix(missing.sock)"} {
		cfg, err := configOf("root@" + address + "/test?timeout=5s")
		require.NoError(t, err)
		require.False(t, hasRegisteredDialer(cfg), address)
	}

	direct, err := mysql.ParseDSN(dsn(t))
	require.NoError(t, err)
	mysql.RegisterDialContext("tcp4", func(ctx context.Context, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, direct.Net, direct.Addr)
	})
	defer mysql.DeregisterDialContext("tcp4")
	tunneled := direct.Clone()
	tunneled.Net, tunneled.Addr = "tcp4", "127.0.0.1:1"
	cfg, err := configOf(tunneled.FormatDSN())
	require.NoError(t, err)
	b := newBackend(cfg, func() {})
	defer b.watch.Close()
	conn, err := sessions{b, cfg}.Connect(t.Context())
	require.NoError(t, err)
	require.NoError(t, conn.Close())
}
