// SPDX-License-Identifier: MIT

//go:build unix

package mysql

import (
	"context"
	"database/sql"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/background"
)

// releasedTable has a NOT NULL column, as in 3cb83bd7, and enough deleted documents to justify a change.
type releasedTable struct {
	t     *testing.T
	db    *sql.DB
	dsn   string
	opts  Options
	table *orm.Table
	name  string
}

func newReleasedTable(t *testing.T, dsn string) *releasedTable {
	db, err := sql.Open("mysql", dsn)
	require.NoError(t, err)
	r := &releasedTable{t: t, db: db, dsn: dsn, opts: Options{Prefix: newPrefix()}}
	t.Cleanup(func() {
		_ = db.Close()
		dropTables(t, dsn, r.opts.Prefix)
	})
	r.table = &orm.Table{Name: "match", Columns: []orm.Column{{Name: "ix_due", Path: "Due", Kind: orm.ColumnInt}}}
	st := dialect(&loader{}).Statements(r.table, r.opts.Prefix)
	r.name = st.Quoted()
	var rows []string
	for i := range 200 {
		rows = append(rows, fmt.Sprintf("('match/%d', 0, 0, 0, 1, NULL, 0)", i))
	}
	r.exec(strings.Replace(st.CreateTable(), "DEFAULT 0", "NOT NULL DEFAULT 0", 1))
	r.exec("INSERT INTO " + r.name + " VALUES " + strings.Join(rows, ", "))
	return r
}

func (r *releasedTable) exec(statement string) {
	_, err := r.db.ExecContext(r.t.Context(), statement)
	require.NoError(r.t, err)
}

// query returns the background work that a query of a new store starts.
func (r *releasedTable) query() (pass func(context.Context) error) {
	s, err := Open(r.dsn, r.opts)
	require.NoError(r.t, err)
	r.t.Cleanup(func() { _ = s.Close() })
	ctx := background.With(r.t.Context(), func(work func(context.Context) error) { pass = work })
	require.NoError(r.t, s.Migrate(ctx, []*orm.Table{r.table}))
	_, err = s.Find(ctx, r.table, orm.Query{OrderBy: "ix_due", Limit: 10})
	require.NoError(r.t, err)
	return pass
}

func TestAllowNullOutlastsASlowQuery(t *testing.T) {
	r := newReleasedTable(t, dsn(t))
	pass := r.query()
	slow, err := r.db.BeginTx(t.Context(), nil)
	require.NoError(t, err)
	_, err = slow.ExecContext(t.Context(), "SELECT COUNT(*) FROM "+r.name)
	require.NoError(t, err)
	time.AfterFunc(1500*time.Millisecond, func() { _ = slow.Rollback() }) // after lockTimeout
	require.NoError(t, pass(t.Context()))
	require.Nil(t, r.query(), "the deleted documents have left the index")
}

// awaitGalera waits until the node accepts statements. It accepts connections earlier.
func awaitGalera(t *testing.T, dsn string) {
	db, err := sql.Open("mysql", dsn)
	require.NoError(t, err)
	defer db.Close()
	require.EventuallyWithT(t, func(c *assert.CollectT) {
		var name, ready string
		require.NoError(c, db.QueryRowContext(t.Context(), "SHOW STATUS LIKE 'wsrep_ready'").Scan(&name, &ready))
		require.Equal(c, "ON", ready)
	}, time.Minute, 20*time.Millisecond)
}

func TestGaleraLeavesAllowNullToTheOperator(t *testing.T) {
	const provider = "/usr/lib/galera/libgalera_smm.so"
	srv := newServer(t)
	if _, err := os.Stat(provider); err != nil || srv.oracle {
		t.Skip("needs MariaDB with Debian's galera-4")
	}
	addr := fmt.Sprint("127.0.0.1:", proctest.ReservePorts(t, 1))
	srv.flags = []string{
		"--wsrep-on", "--wsrep-provider=" + provider, "--wsrep-cluster-address=gcomm://", "--binlog-format=ROW",
		"--wsrep-node-address=" + addr, "--wsrep-provider-options=gcache.size=8M;gmcast.listen_addr=tcp://" + addr,
	}
	srv.start()
	awaitGalera(t, srv.dsn())
	r := newReleasedTable(t, srv.dsn())
	err := r.query()(t.Context())
	require.ErrorIs(t, err, errGalera)

	pass := r.query()
	_, statement, _ := strings.Cut(err.Error(), errGalera.Error()+": ")
	r.exec(statement)
	require.NoError(t, pass(t.Context()), "a running node notices the change")
	require.Nil(t, r.query())
}
