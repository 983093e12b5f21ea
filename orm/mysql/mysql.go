// SPDX-License-Identifier: MIT

// Package mysql is the document store on MySQL and MariaDB.
//
//	cfg.Parts = append(cfg.Parts, mysql.Part(mysql.Options{}))
//
// With [Part], the server accepts the flag -db mysql://user:password@host:3306/game.
// [Options] tunes the store. [Open] is for a program without package server.
// docs/operate/databases.md is the guide.
package mysql

import (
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
	// connections that install fences. Defaults to half of what the DSN parameter pool_max_conns
	// leaves after Writers+2 connections for saves, schema changes and heartbeats. Without that parameter
	// it is 16, or less on a server with a low connection limit. Reads get at least 2.
	MaxConns int
	// Writers is the number of concurrent save transactions, each on its own connection. Defaults
	// to 2.
	Writers int
}

// Open returns a store on the server that dsn names: a URL
// ("mysql://user:password@host:3306/database") or a DSN of github.com/go-sql-driver/mysql
// ("user:password@tcp(host:3306)/database"). docs/reference/sql-databases.md lists the parameters. Open does not
// connect yet. The store opens at most max(MaxConns, 2)+MaxConns+Writers+2 connections, and two more
// while a statement is slow.
func Open(dsn string, opts Options) (sqldoc.LaterStore, error) {
	cfg, err := configOf(dsn)
	if err != nil {
		return sqldoc.LaterStore{}, fmt.Errorf("orm/mysql: %w", err)
	}
	fits, err := opts.sizePools(cfg)
	if err != nil {
		return sqldoc.LaterStore{}, fmt.Errorf("orm/mysql: %w", err)
	}
	p := newPools(cfg, opts, fits)
	d := dialect(p.loader)
	p.loader.backend.engine.addTo(d)
	return sqldoc.LaterStore{Store: sqldoc.New(p.reads, d, sqldoc.Options{
		Prefix: opts.Prefix, Writers: opts.Writers, Schema: p.schema, Saves: p.saves, Heartbeats: p.heartbeats, Close: p.close,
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

// idleTimeout is how long the server keeps an idle connection. It releases the
// locks of a node that stalls in a transaction, such as a paused process, which
// would block the next owner of its documents. The pool closes idle connections
// earlier.
const idleTimeout = 15 * time.Second

// readTimeout bounds the wait for the server's next answer, except in Migrate.
// It is the last resort, for a caller without a deadline on a connection that package
// silence cannot judge. The server's own limit for locks is 50 s.
const readTimeout = time.Minute
