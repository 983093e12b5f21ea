// SPDX-License-Identifier: MIT

// A former primary that has been started again takes writes, but lacks all that was saved after the failover.
// A promotion begins a new timeline, so the other hosts of the DSN reveal such a server.

package postgres

import (
	"context"
	"fmt"
	"net"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/troupe-go/troupe/orm"
)

// otherHostsTimeout limits the delay of a start while a host of the DSN does not respond.
const otherHostsTimeout = 2 * time.Second

// timeline identifies the history of a primary. It is zero for any other server.
type timeline struct {
	system int64  // the same for a server and its replicas
	number string // 8 hexadecimal digits
}

// timelineOf returns zero also if the server fails, or does not offer the functions to the role.
func timelineOf(ctx context.Context, conn *pgx.Conn) (t timeline) {
	const query = "SELECT system_identifier, left(pg_walfile_name(pg_current_wal_lsn()), 8) FROM pg_control_system() WHERE NOT pg_is_in_recovery()"
	if err := conn.QueryRow(ctx, query, pgx.QueryExecModeExec).Scan(&t.system, &t.number); err != nil {
		return timeline{}
	}
	return t
}

// checkTimeline refuses the server of conn if another host of the DSN has replaced it. A store checks that until it has passed once.
func (s *Store) checkTimeline(ctx context.Context, conn *pgx.Conn) error {
	others := s.otherHosts()
	if len(others) == 0 || s.primary.isLatest.Load() {
		return nil
	}
	own := timelineOf(ctx, conn)
	limited, cancel := context.WithTimeout(ctx, otherHostsTimeout)
	defer cancel()
	timelines := make([]timeline, len(others))
	var checks sync.WaitGroup
	for i, cfg := range others {
		checks.Go(func() {
			if other, err := pgx.ConnectConfig(limited, cfg); err == nil {
				timelines[i] = timelineOf(limited, other)
				_ = other.Close(limited) // nothing was written
			}
		})
	}
	checks.Wait()
	isLater := func(t timeline) bool { return t.system == own.system && t.number > own.number }
	if i := slices.IndexFunc(timelines, isLater); i >= 0 {
		return fmt.Errorf("%w: %s is a former primary, because %s has been promoted and takes writes too; make the outdated server a standby, "+
			"or remove it from the DSN", orm.ErrConfig, conn.PgConn().Conn().RemoteAddr(), hostName(others[i].Host, others[i].Port))
	}
	s.primary.isLatest.Store(ctx.Err() == nil)
	return ctx.Err()
}

// otherHosts returns a configuration for each host but the one in use. It returns none if the DSN has one host.
func (s *Store) otherHosts() (others []*pgx.ConnConfig) {
	all := s.saves.Config().ConnConfig
	byName := make(map[string]*pgx.ConnConfig)
	for _, h := range append([]*pgconn.FallbackConfig{{Host: all.Host, Port: all.Port, TLSConfig: all.TLSConfig}}, all.Fallbacks...) {
		name := hostName(h.Host, h.Port)
		if cfg := byName[name]; cfg != nil { // sslmode=prefer lists each host twice
			cfg.Fallbacks = append(cfg.Fallbacks, h)
			continue
		}
		cfg := all.Copy()
		cfg.Host, cfg.Port, cfg.TLSConfig, cfg.Fallbacks, cfg.ValidateConnect = h.Host, h.Port, h.TLSConfig, nil, nil
		byName[name] = cfg
		if name != s.route.current() {
			others = append(others, cfg)
		}
	}
	if len(byName) == 1 {
		return nil
	}
	return others
}

func hostName(host string, port uint16) string {
	return net.JoinHostPort(host, strconv.Itoa(int(port)))
}

// current returns the host of the latest connection.
func (r *route) current() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.good.host
}
