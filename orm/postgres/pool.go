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
)

// idleTimeout is how long the server waits for the next statement of a transaction. Until then, the
// locks of a paused process block the node that takes over its documents.
const idleTimeout = "15s"

// connectTimeout limits the wait for each host, unless the DSN has a limit. Without it, the pool
// would wait two minutes for a dead host, regardless of the caller's context. It starts after the
// name has been resolved.
const connectTimeout = 5 * time.Second

// configOf parses dsn, and fills in the options for connections from it and from the defaults.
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
	if _, set := plain.RuntimeParams["pool_max_conns"]; set {
		opts.LoadConns = cmp.Or(opts.LoadConns, max(int(cfg.MaxConns)-opts.Writers-1, 1))
	}
	opts.LoadConns = cmp.Or(opts.LoadConns, 16)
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

// pool returns a pool of up to conns connections. It does not change cfg.
func pool(ctx context.Context, cfg *pgxpool.Config, opts Options, conns int, syncCommit string) (*pgxpool.Pool, error) {
	cfg = cfg.Copy()
	cfg.MaxConns = int32(conns)
	for name, value := range map[string]string{
		"synchronous_commit": syncCommit, "idle_in_transaction_session_timeout": idleTimeout,
	} {
		if _, set := cfg.ConnConfig.RuntimeParams[name]; !set {
			cfg.ConnConfig.RuntimeParams[name] = value
		}
		if opts.PgBouncer { // poolers refuse unknown startup parameters
			delete(cfg.ConnConfig.RuntimeParams, name)
		}
	}
	if !opts.PgBouncer {
		cfg.AfterConnect = configureSession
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
