// SPDX-License-Identifier: MIT

// The pools of a store, and their size within the limit of the server; see package conns.

package mysql

import (
	"cmp"
	"context"
	"database/sql"
	"database/sql/driver"
	"fmt"
	"strconv"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/conns"
)

const (
	defaultMaxConns = 16
	// minReadConns lets loads pass a slow query.
	minReadConns = 2
	// heartbeatConns lets a heartbeat pass a probe that hangs. The second connection is open only meanwhile.
	heartbeatConns = 2
	// maxLifetime is the age at which a connection is replaced, so that a node follows a changed DNS record.
	maxLifetime = 5 * time.Minute
)

// otherConns returns the number of connections for saves, schema changes and heartbeats.
func (o *Options) otherConns() int { return o.Writers + 2 }

// sizePools fills in the numbers of connections, and reports whether the user has left them to the store.
func (o *Options) sizePools(cfg *mysql.Config) (isDefault bool, err error) {
	o.Writers = cmp.Or(o.Writers, 2)
	if text, set := cfg.Params[conns.Setting]; set {
		total, err := strconv.Atoi(text)
		if err != nil || total < 1 {
			return false, fmt.Errorf("%w: %s=%s is not a positive number", orm.ErrConfig, conns.Setting, text)
		}
		o.MaxConns = cmp.Or(o.MaxConns, max((total-o.otherConns())/2, 1))
	}
	delete(cfg.Params, conns.Setting) // the driver would send it to the server
	isDefault = o.MaxConns == 0
	o.MaxConns = cmp.Or(o.MaxConns, defaultMaxConns)
	return isDefault, nil
}

// pools has the connections of one store.
type pools struct {
	reads, saves, schema, heartbeats *sql.DB
	loader                           *loader
	limit                            *conns.Limit
}

// newPools opens no connection yet. It changes cfg.
func newPools(cfg *mysql.Config, opts Options, fits bool) *pools {
	schema := cfg.Clone()
	schema.Params["lock_wait_timeout"] = lockTimeout
	schema.Params["innodb_lock_wait_timeout"] = lockTimeout
	schema.Params["wait_timeout"] = "60" // Migrate pauses for up to 30 s, see sqldoc.Patiently
	cfg.ReadTimeout = cmp.Or(cfg.ReadTimeout, readTimeout)
	p := new(pools)
	b := newBackend(cfg, func() { p.limit.NoteStall() })
	usual := sessions{b, cfg}
	fences := cfg.Clone()
	fences.Params["innodb_lock_wait_timeout"] = lockTimeout // see loader.load
	heartbeats := cfg.Clone()
	heartbeats.MultiStatements = true // see prober

	readConns := max(opts.MaxConns, minReadConns)
	p.reads = pool(connector{limited{usual, p, conns.ForLoad}}, readConns)
	p.saves = pool(connector{limited{writers{usual}, p, conns.ForOther}}, opts.Writers)
	p.schema = pool(limited{migrations{sessions{b, schema}}, p, conns.ForOther}, 1)
	p.heartbeats = pool(connector{limited{writers{sessions{b, heartbeats}}, p, conns.ForHeartbeat}}, heartbeatConns)
	p.heartbeats.SetMaxIdleConns(1)
	p.loader = newLoader(pool(limited{writers{sessions{b, fences}}, p, conns.ForLoad}, opts.MaxConns), b, opts.MaxConns)
	b.engine.Ask = func(ctx context.Context) (refusal, err error) { return b.engine.askForAll(ctx, p.heartbeats) }
	p.limit = conns.New(conns.Config{
		Loads: readConns + opts.MaxConns, Others: opts.otherConns(), Fits: fits, IsRefusal: b.isRefusal,
		Open:   func() int { return p.reads.Stats().OpenConnections + p.loader.db.Stats().OpenConnections },
		Resize: p.resize, CloseIdle: p.closeIdle, Engine: &b.engine.Engine,
		Preconnect: []func(context.Context) error{p.reads.PingContext, p.loader.db.PingContext, p.saves.PingContext},
	})
	return p
}

func pool(c driver.Connector, size int) *sql.DB {
	db := sql.OpenDB(c)
	setSize(db, size)
	db.SetConnMaxIdleTime(idleTimeout / 2)
	db.SetConnMaxLifetime(maxLifetime)
	return db
}

func setSize(db *sql.DB, size int) {
	db.SetMaxOpenConns(size)
	db.SetMaxIdleConns(size)
}

// resize divides the connections for loads between reads and fences.
func (p *pools) resize(loads int) {
	fences := max(loads/2, 1)
	setSize(p.reads, max(loads-fences, minReadConns))
	setSize(p.loader.db, fences)
	p.loader.fresh.Resize(freshLoads(fences))
}

func (p *pools) closeIdle() {
	for _, db := range []*sql.DB{p.reads, p.loader.db, p.saves, p.schema} {
		db.SetMaxIdleConns(0)
		db.SetMaxIdleConns(db.Stats().MaxOpenConnections)
	}
}

// close releases all that sqldoc.Store does not own.
func (p *pools) close() error {
	defer p.loader.backend.watch.Close()
	p.limit.Close()
	return p.loader.db.Close()
}

// limited is a driver.Connector that waits while the server has no free connection. The pools shrink
// meanwhile, and close their connections as requests end.
type limited struct {
	driver.Connector
	pools *pools
	need  conns.Need
}

// Connect implements driver.Connector.
func (c limited) Connect(ctx context.Context) (conn driver.Conn, err error) {
	limit := c.pools.limit
	limit.Adopt(ctx)
	err = limit.Connect(ctx, c.need, func() (err error) {
		conn, err = c.Connector.Connect(ctx)
		return err
	})
	if err != nil || !limit.NeedsFit() {
		return conn, err
	}
	allowed, err := conn.(*session).readLimit(ctx)
	if err != nil {
		_ = conn.Close() // nothing was written
		return nil, fmt.Errorf("read the connection limit: %w", err)
	}
	limit.Fit(allowed)
	return conn, nil
}

// selectLimit returns the lower of the limits of the server and of the account. Zero or less means none for an account.
const selectLimit = "SELECT IF(@@max_user_connections > 0, LEAST(@@max_user_connections, @@max_connections), @@max_connections) AS allowed"

// readLimit returns 0 if the server does not report a limit.
func (s *session) readLimit(ctx context.Context) (int, error) {
	rows, err := s.show(ctx, selectLimit)
	if err != nil || len(rows) == 0 {
		return 0, ignoreUnsupported(err)
	}
	allowed, _ := strconv.Atoi(rows[0]["allowed"]) // any other answer is no limit
	return allowed, nil
}
