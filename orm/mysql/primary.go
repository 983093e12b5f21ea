// SPDX-License-Identifier: MIT

// The choice of a server. A replica can lag, so it must not answer the loads and logins of a node. A node
// writes before it serves, so the store refuses read-only servers from its first write on. A tool that only
// reads can use one.

package mysql

import (
	"context"
	"database/sql/driver"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/go-sql-driver/mysql"
)

var errReadOnly = errors.New("the database server is read-only, connect to the primary")

// writers is the driver.Connector of the connections that write.
type writers struct{ sessions }

// Connect implements driver.Connector.
func (c writers) Connect(ctx context.Context) (driver.Conn, error) {
	first := !c.backend.needsPrimary.Swap(true)
	if first { // the open connections have not been checked
		c.backend.era.Add(1)
	}
	return c.sessions.Connect(ctx)
}

// Connect implements driver.Connector. It tries the hosts of the URL in turn, and those last that have failed.
func (c sessions) Connect(ctx context.Context) (driver.Conn, error) {
	var failed error
	for _, addr := range c.backend.hosts.order(strings.Split(c.cfg.Addr, ",")) {
		s, err := c.connectToHost(ctx, configFor(c.cfg, addr))
		if err == nil {
			return s, nil
		}
		c.backend.hosts.fail(addr)
		failed = errors.Join(failed, err)
		if ctx.Err() != nil {
			break
		}
	}
	return nil, failed
}

// connectToHost tries the addresses of one name until it finds a suitable server.
func (c sessions) connectToHost(ctx context.Context, cfg *mysql.Config) (*session, error) {
	for rejected := []string(nil); ; {
		s, err := c.open(ctx, cfg)
		if err != nil && len(rejected) > 0 {
			return nil, fmt.Errorf("%s: %w; its other address: %w", cfg.Addr, errReadOnly, err)
		}
		if err != nil || !c.backend.needsPrimary.Load() {
			return s, err
		}
		err = s.checkPrimary(ctx, max(cfg.Timeout, connectTimeout))
		if err == nil {
			return s, nil
		}
		_ = s.Close() // nothing was written
		ip := s.remoteIP()
		if !errors.Is(err, errReadOnly) || slices.Contains(rejected, ip) {
			return nil, fmt.Errorf("%s: %w", cfg.Addr, err)
		}
		rejected = append(rejected, ip)
		c.backend.dialer(cfg.Addr).fail(ip)
	}
}

// configFor returns a copy of cfg for one of its hosts.
func configFor(cfg *mysql.Config, addr string) *mysql.Config {
	first, _, _ := strings.Cut(cfg.Addr, ",")
	firstName, _, _ := net.SplitHostPort(first) // a Unix socket has none
	cfg = cfg.Clone()
	cfg.Addr = addr
	if cfg.TLS != nil && cfg.TLS.ServerName == firstName {
		cfg.TLS.ServerName, _, _ = net.SplitHostPort(addr)
	}
	return cfg
}

// remoteIP returns "" for a Unix socket and for a registered dialer.
func (s *session) remoteIP() string {
	if s.socket == nil {
		return ""
	}
	ip, _, _ := net.SplitHostPort(s.socket.RemoteAddr().String())
	return ip
}

// selectReadOnly also finds a replica of Aurora, which sets innodb_read_only. Each value is a number or a word.
const selectReadOnly = "SELECT CAST(@@global.read_only AS CHAR), CAST(@@global.innodb_read_only AS CHAR)"

// checkPrimary returns errReadOnly also if the user has a privilege to write on a read-only server.
func (s *session) checkPrimary(ctx context.Context, limit time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	rows, err := s.driverConn.QueryContext(ctx, selectReadOnly, nil)
	if number(err) != 0 { // a compatible server without these variables
		return nil
	}
	if err != nil {
		return err
	}
	defer rows.Close() // a broken connection shows at the next use
	values := make([]driver.Value, 2)
	if err := rows.Next(values); err != nil {
		return err
	}
	isOn := func(v driver.Value) bool {
		text, _ := v.([]byte)
		return string(text) != "0" && string(text) != "OFF"
	}
	if slices.ContainsFunc(values, isOn) {
		return errReadOnly
	}
	return nil
}
