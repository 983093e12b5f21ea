// SPDX-License-Identifier: MIT

package postgres

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/conns"
)

// idleTimeout is how long the server waits for the next statement of a transaction. Until then, the
// locks of a paused process block the node that takes over its documents.
const idleTimeout = "15s"

// connectTimeout limits the wait for each host, unless the DSN has a limit. Without it, the pool
// would wait two minutes for a dead host, regardless of the caller's context. It starts after the
// name has been resolved.
const connectTimeout = 5 * time.Second

// defaultLoadConns is the default of Options.LoadConns.
const defaultLoadConns = 16

// otherConns returns the number of connections for saves and heartbeats.
func otherConns(opts Options) int { return opts.Writers + 2 }

// configOf parses dsn, and fills in the options for connections from it. LoadConns stays zero unless the user has chosen a size.
func configOf(dsn string, opts *Options) (*pgxpool.Config, error) {
	dsn, err := translateURL(dsn)
	if err != nil {
		return nil, err
	}
	cfg, err := pgxpool.ParseConfig(dsn)
	if bad := (*pgconn.ParseConfigError)(nil); errors.As(err, &bad) {
		bad.ConnString = "DSN" // pgx does not recognize the password in every malformed string
		return nil, fmt.Errorf("%w: %w", orm.ErrConfig, err)
	}
	if err != nil {
		return nil, err
	}
	plain, err := pgconn.ParseConfig(dsn) // pgxpool does not report whether MaxConns is its default
	if err != nil {
		return nil, err
	}
	opts.Writers = cmp.Or(opts.Writers, 2)
	if _, set := plain.RuntimeParams[conns.Setting]; set {
		opts.LoadConns = cmp.Or(opts.LoadConns, max(int(cfg.MaxConns)-otherConns(*opts), 1))
	}
	if text, set := cfg.ConnConfig.RuntimeParams["pgbouncer"]; set {
		on, err := strconv.ParseBool(text)
		if err != nil {
			return nil, fmt.Errorf("%w: pgbouncer=%s is neither true nor false", orm.ErrConfig, text)
		}
		opts.PgBouncer = opts.PgBouncer || on
		delete(cfg.ConnConfig.RuntimeParams, "pgbouncer")
	}
	cfg.ConnConfig.ConnectTimeout = cmp.Or(cfg.ConnConfig.ConnectTimeout, connectTimeout)
	if opts.PgBouncer {
		cfg.ConnConfig.DefaultQueryExecMode = pgx.QueryExecModeExec
	}
	return cfg, nil
}

// openPools creates the pools. After an error, close the store.
func (s *Store) openPools(ctx context.Context, cfg *pgxpool.Config) (err error) {
	saves, reserved := cfg.Copy(), cfg.Copy()
	if !s.opts.PgBouncer {
		saves.PrepareConn = matchLockWait
	}
	reserved.MinConns, reserved.MinIdleConns = 0, 0
	s.saves, err = s.newPool(ctx, saves, s.opts.Writers+1, "on")
	if err != nil {
		return err
	}
	s.reserved, err = s.newPool(ctx, reserved, reservedConns, "on")
	if err != nil {
		return err
	}
	s.loads, err = s.newPool(ctx, cfg, s.opts.LoadConns, "off")
	return err
}

// newPool returns a pool of up to size connections. It does not change cfg.
func (s *Store) newPool(ctx context.Context, cfg *pgxpool.Config, size int, syncCommit string) (*pgxpool.Pool, error) {
	cfg = cfg.Copy()
	cfg.MaxConns = int32(size)
	for name, value := range map[string]string{
		"synchronous_commit": syncCommit, "idle_in_transaction_session_timeout": idleTimeout,
	} {
		if _, set := cfg.ConnConfig.RuntimeParams[name]; !set {
			cfg.ConnConfig.RuntimeParams[name] = value
		}
		if s.opts.PgBouncer { // poolers refuse unknown startup parameters
			delete(cfg.ConnConfig.RuntimeParams, name)
		}
	}
	if !s.opts.PgBouncer {
		cfg.AfterConnect = func(ctx context.Context, conn *pgx.Conn) error {
			if err := configureSession(ctx, conn); err != nil {
				return err
			}
			return s.fit(ctx, conn)
		}
	}
	p, err := pgxpool.NewWithConfig(ctx, cfg)
	if err != nil {
		return nil, fmt.Errorf("orm/postgres: %w", err)
	}
	return p, nil
}

// setDefaults makes the server close a connection 15 s after the node's machine has stopped responding.
// It also selects lz4 if the server has it, because pglz can cost as much as the rest of a save.
// It keeps the values of the DSN and of the server's configuration.
const setDefaults = `SELECT set_config(name, wanted, false) FROM pg_settings
JOIN (VALUES ('tcp_keepalives_idle', '5'), ('tcp_keepalives_interval', '2'), ('tcp_keepalives_count', '5'),
	('default_toast_compression', 'lz4')) AS k (name, wanted) USING (name)
WHERE source = 'default' AND (enumvals IS NULL OR wanted = ANY (enumvals))`

// forceKeepalives is for a role that may not read pg_settings. It replaces the values of the keepalives.
const forceKeepalives = `SET tcp_keepalives_idle = 5; SET tcp_keepalives_interval = 2; SET tcp_keepalives_count = 5`

// configureSession applies setDefaults. The keepalives limit the locks of a pipeline that has arrived only in
// part. The server runs the first statements and then waits for the rest, and idleTimeout does not apply to that wait.
// The settings are not startup parameters, which a proxy may refuse. The store also works without them.
func configureSession(ctx context.Context, conn *pgx.Conn) error {
	_, err := conn.Exec(ctx, setDefaults)
	if code(err) != "" {
		_, err = conn.Exec(ctx, forceKeepalives)
	}
	refused := code(err) != "" && !conn.IsClosed()
	if err != nil && !refused {
		return fmt.Errorf("configure the session: %w", err)
	}
	return nil
}
