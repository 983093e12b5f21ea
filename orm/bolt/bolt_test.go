// SPDX-License-Identifier: MIT

package bolt

import (
	"errors"
	"path/filepath"
	"testing"

	"go.etcd.io/bbolt"
	"go.uber.org/goleak"

	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func open(t *testing.T) orm.Store {
	return openPath(t, filepath.Join(t.TempDir(), "docs.db"), Options{})
}

func openPath(t *testing.T, path string, opts Options) *Store {
	t.Helper()
	s, err := Open(path, opts)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	return s
}

func TestConformance(t *testing.T) { ormtest.Run(t, open) }

// TestSpill runs the suite with so few fences in memory that they are written
// out all the time.
func TestSpill(t *testing.T) {
	testlevel.Landing(t, "writes much data")
	ormtest.Run(t, func(t *testing.T) orm.Store {
		return openPath(t, filepath.Join(t.TempDir(), "docs.db"), Options{MaxFences: 1})
	})
}

// TestColumnWithoutKind: a file from before columns had a kind gets those of the
// first table that opens it.
func TestColumnWithoutKind(t *testing.T) {
	s, table := openPath(t, filepath.Join(t.TempDir(), "docs.db"), Options{}), ormtest.Table()
	migrate := func() error { return s.Migrate(t.Context(), []*orm.Table{table}) }
	if err := migrate(); err != nil {
		t.Fatal(err)
	}
	column := []byte(table.Columns[0].Name)
	err := s.db.Update(func(tx *bbolt.Tx) error {
		return tx.Bucket(columnsBucket(table.Name)).Put(column, []byte{1}) // its id alone
	})
	if err = errors.Join(err, migrate()); err != nil {
		t.Fatal(err)
	}
	table.Columns[0].Kind = orm.ColumnText
	if err := migrate(); !errors.Is(err, orm.ErrSchema) {
		t.Errorf("Migrate to another kind: got %v, want ErrSchema", err)
	}
}
