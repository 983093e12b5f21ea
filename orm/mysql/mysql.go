// SPDX-License-Identifier: MIT

// Package mysql is the document store on MySQL and MariaDB.
package mysql

import (
	"cmp"
	"database/sql"
	"database/sql/driver"
	"fmt"
	"net"
	"strconv"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/sqldoc"
)

// Options configure a store. A zero field has the documented default.
type Options struct {
	// Prefix is prepended to table names. Defaults to "doc_".
	Prefix string
	// MaxConns limits the connections that read documents. The same limit applies separately to the
	// connections that install fences. Defaults to 16, or to half of what the DSN parameter
	// pool_max_conns leaves after Writers+1 connections for saves and schema changes. Reads get at
	// least 2.
	MaxConns int
	// Writers is the number of concurrent save transactions, each on its own connection. Defaults
	// to 2.
	Writers int
}

// minReadConns lets loads pass a slow query.
const minReadConns = 2

// poolParam is the DSN parameter that limits all connections of a store.
const poolParam = "pool_max_conns"

// sizePools fills in the numbers of connections.
func (o *Options) sizePools(cfg *mysql.Config) error {
	o.Writers = cmp.Or(o.Writers, 2)
	if text, set := cfg.Params[poolParam]; set {
		total, err := strconv.Atoi(text)
		if err != nil || total < 1 {
			return fmt.Errorf("%w: %s=%s is not a positive number", orm.ErrConfig, poolParam, text)
		}
		o.MaxConns = cmp.Or(o.MaxConns, max((total-o.Writers-1)/2, 1))
	}
	delete(cfg.Params, poolParam) // the driver would send it to the server
	o.MaxConns = cmp.Or(o.MaxConns, 16)
	return nil
}

// Open returns a store on the server that dsn names: a URL
// ("mysql://user:password@host:3306/database") or a DSN of github.com/go-sql-driver/mysql
// ("user:password@tcp(host:3306)/database"). docs/databases.md lists the parameters. Open does not
// connect yet. The store opens at most max(MaxConns, 2)+MaxConns+Writers+1 connections, and one more
// while a statement is slow.
func Open(dsn string, opts Options) (sqldoc.LaterStore, error) {
	cfg, err := configOf(dsn)
	if err == nil {
		err = opts.sizePools(cfg)
	}
	if err != nil {
		return sqldoc.LaterStore{}, fmt.Errorf("orm/mysql: %w", err)
	}
	schema := cfg.Clone()
	schema.Params["lock_wait_timeout"] = lockTimeout
	schema.Params["innodb_lock_wait_timeout"] = lockTimeout
	schema.Params["wait_timeout"] = "60" // Migrate pauses for up to 30 s, see sqldoc.Patiently
	cfg.ReadTimeout = cmp.Or(cfg.ReadTimeout, readTimeout)
	b := newBackend(cfg)
	usual := sessions{b, cfg}
	fences := cfg.Clone()
	fences.Params["innodb_lock_wait_timeout"] = lockTimeout // see loader.load
	l := newLoader(pool(writers{sessions{b, fences}}, opts.MaxConns), b, opts.MaxConns)
	reads := pool(connector{usual}, max(opts.MaxConns, minReadConns))
	return sqldoc.LaterStore{Store: sqldoc.New(reads, dialect(l), sqldoc.Options{
		Prefix: opts.Prefix, Writers: opts.Writers,
		Schema: pool(migrations{sessions{b, schema}}, 1), Saves: pool(connector{writers{usual}}, opts.Writers),
		Close: func() error {
			defer b.watch.Close()
			return l.db.Close()
		},
	})}, nil
}

// configOf parses dsn, and adds the settings that the store relies on.
func configOf(dsn string) (*mysql.Config, error) {
	cfg, err := parseDSN(dsn)
	if err != nil {
		return nil, err
	}
	if cfg.DBName == "" {
		return nil, fmt.Errorf("%w: the URL names no database; add it after the host, as in mysql://host/game", orm.ErrConfig)
	}
	cfg.ClientFoundRows = false     // sqldoc.Dialect.Update counts changed rows
	cfg.Logger = &mysql.NopLogger{} // errors are returned, and logged by orm.DB
	cfg.RejectReadOnly = false      // it would hide the cause; see session.explain
	cfg.InterpolateParams = true    // where nothing is prepared: one round trip instead of three
	if cfg.MaxAllowedPacket == mysql.NewConfig().MaxAllowedPacket {
		// Use the server's limit. The server closes the connection after a larger
		// packet, which would look like an outage.
		cfg.MaxAllowedPacket = 0
	}
	switch {
	case cfg.Net == "unix":
		cfg.DialFunc = (&net.Dialer{Timeout: max(cfg.Timeout, connectTimeout)}).DialContext
	case isTCP(cfg) && cfg.Timeout > 0: // without a timeout, each host gets a dialer
		cfg.DialFunc = new(net.Dialer).DialContext
	}
	if cfg.Params == nil {
		cfg.Params = make(map[string]string)
	}
	cfg.Params["autocommit"] = "1" // a statement outside of a transaction must be committed
	cfg.Params["wait_timeout"] = strconv.Itoa(int(idleTimeout.Seconds()))
	// Documents may contain any UTF-8, but MySQL's "utf8" has no 4-byte
	// characters.
	return cfg, cfg.Apply(mysql.Charset("utf8mb4", "utf8mb4_bin"))
}

// maxLifetime is the age at which a connection is replaced, so that a node
// follows a changed DNS record.
const maxLifetime = 5 * time.Minute

// idleTimeout is how long the server keeps an idle connection. It releases the
// locks of a node that stalls in a transaction, such as a paused process, which
// would block the next owner of its documents. The pool closes idle connections
// earlier.
const idleTimeout = 15 * time.Second

// readTimeout bounds the wait for the server's next answer, except in Migrate.
// It is the last resort, for a caller without a deadline on a connection that package
// silence cannot judge. The server's own limit for locks is 50 s.
const readTimeout = time.Minute

func pool(c driver.Connector, conns int) *sql.DB {
	db := sql.OpenDB(c)
	db.SetMaxOpenConns(conns)
	db.SetMaxIdleConns(conns)
	db.SetConnMaxIdleTime(idleTimeout / 2)
	db.SetConnMaxLifetime(maxLifetime)
	return db
}
