// SPDX-License-Identifier: MIT

package querytest

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm"
)

// Reads tests the concurrent reads of a store.
type Reads struct {
	Store orm.FenceLater
	// Exec runs statements in one other session. %s stands for the table "player".
	Exec func(statement string)
	// Lock and Unlock are the statements that block the reads of that table. AllowNull lets its seq be NULL.
	Lock, Unlock, AllowNull string
	// Requests returns the number of the store's requests so far.
	Requests func() int64
}

// Run creates the tables, and runs all tests.
func (r Reads) Run(t *testing.T) {
	table, other := &orm.Table{Name: "player"}, &orm.Table{Name: "guild"}
	require.NoError(t, r.Store.Migrate(t.Context(), []*orm.Table{table, other}))
	rows := r.fill(t, table)

	before := r.Requests()
	failures := r.readAll(t, table, rows, func() { r.loadAndFence(t, other) })
	require.Empty(t, failures)
	require.Less(t, r.Requests()-before, int64(len(rows)/4), "requests, including those for new connections")

	r.Exec(r.AllowNull)
	r.Exec("UPDATE %s SET seq = NULL WHERE doc_key = 'player/500'")
	failures = r.readAll(t, table, rows, func() {})
	require.Len(t, failures, 1)
	require.ErrorContains(t, failures["player/500"], "NULL")

	failures = r.readAll(t, table, rows, func() { r.Exec("DROP TABLE %s") })
	for _, row := range rows {
		require.ErrorIs(t, failures[row.Key], orm.ErrSchema)
	}
}

// fill returns the expected result of each read. The unusual rows come last, so they are read in batches.
func (r Reads) fill(t *testing.T, table *orm.Table) (rows []orm.Row) {
	var writes orm.Group
	add := func(key string, size int) {
		data := fmt.Appendf(nil, `{"Key":%q,"Text":%q}`, key, strings.Repeat("界", size/3))
		token := orm.Token{Generation: 1, Epoch: 2, Seq: uint64(len(rows))}
		rows = append(rows, orm.Row{Key: key, Token: token, Schema: 3, Data: data})
		writes = append(writes, orm.Write{Table: table, Key: key, Token: token, Schema: 3, Data: data, Mode: orm.Insert})
	}
	for i := range 800 {
		add(fmt.Sprint("player/", i), 0)
	}
	for _, key := range []string{"a", "A", "a ", " a", "NULL", `'"\{,}?%`, "玩家😀", "a\v"} {
		add(key, 0)
	}
	add("large", 300<<10)
	add("huge", 3<<20)
	_, err := r.Store.Save(t.Context(), []orm.Group{writes})
	require.NoError(t, err)
	withoutData, err := r.Store.LoadFence(t.Context(), table, "empty", orm.FirstToken(orm.Fence{Generation: 1, Epoch: 1}, 1))
	require.NoError(t, err)
	return append(rows, withoutData, orm.Row{Key: "missing"}, rows[0], rows[0])
}

// readAll calls meanwhile when all reads wait for the locked table. It returns the errors of the reads by key.
func (r Reads) readAll(t *testing.T, table *orm.Table, rows []orm.Row, meanwhile func()) map[string]error {
	r.Exec(r.Lock)
	errs := make([]error, len(rows))
	var reading sync.WaitGroup
	for i, want := range rows {
		StartWaiting(t.Context(), &reading, func(ctx context.Context) {
			var got orm.Row
			got, errs[i] = r.Store.Read(ctx, table, want.Key)
			if errs[i] == nil {
				assert.True(t, assert.ObjectsAreEqual(want, got), "wrong row for %q", want.Key)
			}
		})
	}
	meanwhile()
	r.Exec(r.Unlock)
	reading.Wait()
	failures := make(map[string]error)
	for i, err := range errs {
		if err != nil {
			failures[rows[i].Key] = err
		}
	}
	return failures
}

func (r Reads) loadAndFence(t *testing.T, table *orm.Table) {
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	_, err := r.Store.LoadFence(ctx, table, "a", orm.FirstToken(orm.Fence{Generation: 1, Epoch: 1}, 1))
	assert.NoError(t, err)
	row, err := r.Store.Read(ctx, table, "a")
	assert.NoError(t, err)
	outcomes, err := r.Store.Install(ctx, []orm.Install{{Table: table, Key: "a", Was: row.Token, Token: orm.Token{Generation: 2}}})
	assert.NoError(t, err)
	assert.Equal(t, []orm.Outcome{orm.Saved}, outcomes)
}

// StartWaiting runs call in a goroutine of calls, and returns when call waits or has ended.
func StartWaiting(ctx context.Context, calls *sync.WaitGroup, call func(context.Context)) {
	waiting := make(chan struct{})
	waits := sync.OnceFunc(func() { close(waiting) })
	calls.Go(func() {
		defer waits()
		call(watched{ctx, waits})
	})
	<-waiting
}
