// SPDX-License-Identifier: MIT

// The choice of a server. A replica can lag, so it must not answer the loads and logins of a node. A node
// writes before it serves, so the store refuses replicas and read-only servers from its first write on. A tool
// that only reads can use one.

package mysql

import (
	"cmp"
	"context"
	"database/sql/driver"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/troupe-go/troupe/orm"
)

var (
	errNotPrimary = errors.New("connect to the primary")
	errReadOnly   = fmt.Errorf("the database server is read-only, %w", errNotPrimary)
)

// writers is the driver.Connector of the connections that write.
type writers struct{ sessions }

// Connect implements driver.Connector.
func (c writers) Connect(ctx context.Context) (driver.Conn, error) {
	first := !c.backend.needsPrimary.Swap(true)
	if first { // the open connections may lead to a replica
		c.backend.era.Add(1)
	}
	return c.sessions.Connect(ctx)
}

// migrations is the driver.Connector of Migrate, which only reads if the tables are up to date.
type migrations struct{ sessions }

// Connect implements driver.Connector. It prefers the primary.
func (c migrations) Connect(ctx context.Context) (driver.Conn, error) {
	conn, err := c.connect(ctx, func() bool { return true })
	if errors.Is(err, errNotPrimary) && !c.backend.needsPrimary.Load() {
		return c.sessions.Connect(ctx)
	}
	return conn, err
}

// Connect implements driver.Connector.
func (c sessions) Connect(ctx context.Context) (driver.Conn, error) {
	return c.connect(ctx, c.backend.needsPrimary.Load)
}

// connect tries the hosts of the URL in turn, and those last that have failed.
func (c sessions) connect(ctx context.Context, needsPrimary func() bool) (driver.Conn, error) {
	var failed error
	hosts := c.backend.hosts.order(strings.Split(c.cfg.Addr, ","))
	for i, addr := range hosts {
		s, err := c.connectToHost(ctx, configFor(c.cfg, addr), needsPrimary)
		if err != nil {
			c.backend.hosts.fail(addr)
			failed = errors.Join(failed, err)
			if ctx.Err() != nil {
				break
			}
			continue
		}
		if s.refusal == nil && needsPrimary() {
			err = c.checkOnlyPrimary(ctx, s, addr, hosts[i+1:])
		}
		if err != nil {
			_ = s.Close() // nothing was written
			return nil, err
		}
		return s, nil
	}
	return nil, failed
}

// connectToHost tries the addresses of one name until it finds a suitable server.
func (c sessions) connectToHost(ctx context.Context, cfg *mysql.Config, needsPrimary func() bool) (*session, error) {
	var refusal error
	for rejected := []string(nil); ; {
		s, err := c.openChecked(ctx, cfg)
		if err != nil && refusal != nil {
			return nil, fmt.Errorf("%s: %w; its other address: %w", cfg.Addr, refusal, err)
		}
		if err != nil || s.refusal == nil || !needsPrimary() {
			return s, err
		}
		_ = s.Close() // nothing was written
		refusal = s.refusal
		ip := s.remoteIP()
		if slices.Contains(rejected, ip) {
			return nil, fmt.Errorf("%s: %w", cfg.Addr, refusal)
		}
		rejected = append(rejected, ip)
		c.backend.dialer(cfg.Addr).fail(ip)
	}
}

// openChecked is open, and sets the session's refusal.
func (c sessions) openChecked(ctx context.Context, cfg *mysql.Config) (*session, error) {
	s, err := c.open(ctx, cfg)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, max(cfg.Timeout, connectTimeout))
	defer cancel()
	if err := s.checkPrimary(ctx); err != nil {
		_ = s.Close() // nothing was written
		return nil, fmt.Errorf("%s: %w", cfg.Addr, err)
	}
	return s, nil
}

// otherHostsTimeout limits the delay of a start while a host of the URL does not respond.
const otherHostsTimeout = 2 * time.Second

// checkOnlyPrimary refuses the store's first primary if one of the other hosts takes writes independently. Either of the
// two can be a former primary, or a replica that isReplica has missed.
func (c sessions) checkOnlyPrimary(ctx context.Context, s *session, addr string, others []string) error {
	if c.backend.hasPrimary.Load() || c.backend.allowReplica {
		return nil
	}
	limited, cancel := context.WithTimeout(ctx, otherHostsTimeout)
	defer cancel()
	isRival := make([]bool, len(others))
	var checks sync.WaitGroup
	for i, other := range others {
		checks.Go(func() { isRival[i] = c.isOtherPrimary(limited, other, s.server.id) })
	}
	checks.Wait()
	if i := slices.Index(isRival, true); i >= 0 {
		return fmt.Errorf("%w: both %s and %s take writes, so one of them is a replica or a former primary; set read_only on it, or remove it "+
			"from the URL; if each replicates from the other, add %s=true to the URL", orm.ErrConfig, addr, others[i], allowReplicaParam)
	}
	if err := ctx.Err(); err != nil {
		return err
	}
	c.backend.hasPrimary.Store(true)
	return nil
}

// isOtherPrimary reports whether a host takes writes that the server with an ID does not get. It reports false if the host fails.
func (c sessions) isOtherPrimary(ctx context.Context, addr, id string) bool {
	s, err := c.openChecked(ctx, configFor(c.cfg, addr))
	if err != nil {
		return false
	}
	defer s.Close() // nothing was written
	_, mutual := c.backend.mutual.Load(pairOf(id, s.server.id))
	if s.refusal != nil || s.server.id == id || mutual {
		return false
	}
	inGroup, err := s.isInGroup(ctx)
	return err == nil && !inGroup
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

// serverInfo describes the server of a session.
type serverInfo struct {
	id        string
	isMariaDB bool
}

// selectServer also finds a replica of Aurora, which sets innodb_read_only. Both switches are a number or a word.
// Vitess reports its own version only without "global".
const selectServer = "SELECT CAST(@@global.read_only AS CHAR) AS ro, CAST(@@global.innodb_read_only AS CHAR) AS innodb_ro, " +
	"@@global.server_id AS id, @@version AS version"

// checkPrimary sets s.server and s.refusal. It refuses a read-only server also if the user has a privilege to write there.
func (s *session) checkPrimary(ctx context.Context) error {
	rows, err := s.show(ctx, selectServer)
	if err != nil || len(rows) == 0 {
		return ignoreUnsupported(err)
	}
	row := rows[0]
	s.server = serverInfo{id: row["id"], isMariaDB: strings.Contains(row["version"], "MariaDB")}
	s.backend.engine.noteVersion(row["version"])
	isOn := func(column string) bool { return row[column] != "0" && row[column] != "OFF" }
	if isOn("ro") || isOn("innodb_ro") {
		s.refusal = errReadOnly
		return nil
	}
	if s.backend.allowReplica {
		return nil
	}
	replica, err := s.isReplica(ctx)
	if err != nil || !replica {
		return err
	}
	s.refusal = errReplica
	_, err = s.driverConn.ExecContext(ctx, "SET SESSION TRANSACTION READ ONLY", nil) // a tool may still use the session
	return err
}

// ignoreUnsupported drops the error of a compatible server that lacks a statement or a variable, or of a missing privilege.
func ignoreUnsupported(err error) error {
	if n := number(err); n != 0 && !transient[n] {
		return nil
	}
	return err
}

// resultRow has the values of a row as text, by column. NULL is empty.
type resultRow map[string]string

// get returns the value of a column that has one name in MySQL, and another in MariaDB.
func (r resultRow) get(inMySQL, inMariaDB string) string { return cmp.Or(r[inMySQL], r[inMariaDB]) }

// show returns the rows of a small query.
func (s *session) show(ctx context.Context, query string) (result []resultRow, err error) {
	rows, err := s.driverConn.QueryContext(ctx, query, nil)
	if err != nil {
		return nil, err
	}
	defer rows.Close() // a broken connection shows at the next use
	columns := rows.Columns()
	values := make([]driver.Value, len(columns))
	for {
		err := rows.Next(values)
		if errors.Is(err, io.EOF) {
			return result, nil
		}
		if err != nil {
			return nil, err
		}
		row := make(resultRow, len(columns))
		for i, value := range values {
			if text, ok := value.([]byte); ok {
				row[columns[i]] = string(text)
			} else if value != nil {
				row[columns[i]] = fmt.Sprint(value)
			}
		}
		result = append(result, row)
	}
}
