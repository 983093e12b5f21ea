// SPDX-License-Identifier: MIT

package mysql

import (
	"context"
	"errors"
	"net"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/go-sql-driver/mysql"
)

// connectTimeout limits the wait for a server that does not respond, unless the
// DSN has a timeout. TCP alone would wait two minutes, much longer than a
// failover. The timeout starts after name resolution, which itself takes 5 s if
// the first nameserver is down.
const connectTimeout = 5 * time.Second

// dialer connects to the addresses of a name in turn. It tries those last that have failed, so that
// not every new connection waits for a dead address first.
type dialer struct {
	failures
	find func(ctx context.Context, host string) (addrs []string, err error)
}

// failures remembers the addresses that have failed.
type failures struct {
	mu     sync.Mutex
	failed []string // the latest failure is last
}

func (d *failures) order(ips []string) []string {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.failed = slices.DeleteFunc(d.failed, func(ip string) bool { return !slices.Contains(ips, ip) })
	untried := slices.DeleteFunc(slices.Clone(ips), func(ip string) bool { return slices.Contains(d.failed, ip) })
	return append(untried, d.failed...)
}

func (d *failures) fail(ip string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.failed = append(slices.DeleteFunc(d.failed, func(other string) bool { return other == ip }), ip)
}

// dial is a DialFunc of the driver.
func (d *dialer) dial(ctx context.Context, network, addr string) (net.Conn, error) {
	connect := net.Dialer{Timeout: connectTimeout}
	host, port, err := net.SplitHostPort(addr)
	if err != nil || net.ParseIP(host) != nil {
		return connect.DialContext(ctx, network, addr)
	}
	ips, err := d.find(ctx, host)
	if err != nil {
		return nil, err
	}
	var failed error
	for _, ip := range d.order(ips) {
		conn, err := connect.DialContext(ctx, network, net.JoinHostPort(ip, port))
		if err == nil {
			return conn, nil
		}
		d.fail(ip)
		if failed = errors.Join(failed, err); ctx.Err() != nil {
			break
		}
	}
	return nil, failed
}

func isTCP(cfg *mysql.Config) bool { return cfg.Net == "tcp" || cfg.Net == "tcp4" || cfg.Net == "tcp6" }

// hasRegisteredDialer reports whether the program has replaced the driver's dialer for cfg.Net, as
// for a tunnel. The driver does not list its dialers. So this function lets the driver dial with a
// canceled context, and checks whether package net has dialed cfg.Addr. A dialer for "tcp" counts only
// with a timeout in the DSN.
func hasRegisteredDialer(cfg *mysql.Config) bool {
	if cfg.Net == "tcp" && cfg.Timeout == 0 {
		return false
	}
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	probe := cfg.Clone()
	probe.DialFunc = nil
	connector, err := mysql.NewConnector(probe)
	if err != nil {
		return false // Connect reports it
	}
	conn, err := connector.Connect(ctx)
	if err == nil {
		_ = conn.Close() // it was only a probe
		return true
	}
	op, ok := errors.AsType[*net.OpError](err)
	if !ok || op.Op != "dial" || op.Net != cfg.Net {
		return true
	}
	host, port, _ := net.SplitHostPort(cfg.Addr) // both are empty for a Unix socket
	if lookup, ok := errors.AsType[*net.DNSError](err); ok {
		return lookup.Name != host
	}
	if addr, ok := op.Addr.(*net.TCPAddr); ok { // a name may resolve before the cancellation is seen
		ip := net.ParseIP(host)
		return strconv.Itoa(addr.Port) != port || ip != nil && !ip.Equal(addr.IP)
	}
	return op.Addr != nil && op.Addr.String() != cfg.Addr
}
