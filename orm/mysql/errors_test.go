// SPDX-License-Identifier: MIT

package mysql

import (
	"bytes"
	"database/sql"
	"errors"
	"fmt"
	"testing"

	"github.com/go-sql-driver/mysql"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// TestClassify: what comes again each time is told from what passes.
func TestClassify(t *testing.T) {
	for _, c := range []struct {
		err  error
		want error
	}{
		{&mysql.MySQLError{Number: 1146}, orm.ErrSchema},
		{&mysql.MySQLError{Number: 1142}, orm.ErrRefused}, // no permission for the table
		{&mysql.MySQLError{Number: 1644}, orm.ErrRefused}, // a trigger refuses
		{&mysql.MySQLError{Number: 1712}, orm.ErrRefused}, // a damaged index
		{&mysql.MySQLError{Number: 1153}, orm.ErrRefused},
		{mysql.ErrPktTooLarge, orm.ErrRefused},
		{mysql.ErrInvalidConn, nil},
		{&mysql.MySQLError{Number: 1045}, nil}, // no way in
		{&mysql.MySQLError{Number: 1213}, nil},
		{&mysql.MySQLError{Number: 1290}, nil},
		{&mysql.MySQLError{Number: 1114}, nil},
		{&mysql.MySQLError{Number: 1105, Message: "execution result undetermined"}, nil},
		{&mysql.MySQLError{Number: 1105, Message: "no healthy tablet available"}, nil},
		{&mysql.MySQLError{Number: 1105, Message: "longer than 'max_allowed_packet' bytes"}, orm.ErrRefused},
		{&mysql.MySQLError{Number: 9005}, nil},            // a storage node of TiDB has failed
		{&mysql.MySQLError{Number: 8025}, orm.ErrRefused}, // a row is too large for TiDB
	} {
		err := classify(fmt.Errorf("save: %w", c.err))
		for _, sentinel := range []error{orm.ErrSchema, orm.ErrRefused} {
			if got, want := errors.Is(err, sentinel), errors.Is(c.want, sentinel); got != want {
				t.Errorf("%v: got %v, want %v", c.err, err, c.want)
			}
		}
	}
}

// TestLargeDocument: a document that the server does not take is refused, however large.
func TestLargeDocument(t *testing.T) {
	s := open(t, dsn(t))
	ctx, table := t.Context(), ormtest.Table()
	if err := s.Migrate(ctx, []*orm.Table{table}); err != nil {
		t.Fatal(err)
	}
	var limit int
	db, err := sql.Open("mysql", dsn(t))
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close() // end of the test
	if err := db.QueryRowContext(ctx, "SELECT @@max_allowed_packet").Scan(&limit); err != nil {
		t.Fatal(err)
	}
	if limit > 32<<20 {
		t.Skipf("the server takes %d MiB", limit>>20)
	}
	for _, size := range []int{limit * 3 / 4, limit + 1, 5 * limit / 2} {
		row, err := s.LoadFence(ctx, table, "a/1", orm.FirstToken(orm.Fence{Generation: 1, Epoch: uint64(size)}, 1))
		if err != nil {
			t.Fatal(err)
		}
		row.Token.Seq++
		_, err = s.Save(ctx, []orm.Group{{{
			Table: table, Key: "a/1", Token: row.Token, Schema: 1, Data: bytes.Repeat([]byte("1"), size), Index: table.ZeroIndex(),
		}}})
		if want := size > limit; errors.Is(err, orm.ErrRefused) != want || !want && err != nil {
			t.Errorf("a document of %d bytes, the server takes %d: %v", size, limit, err)
		}
	}
}
