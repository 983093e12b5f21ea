// SPDX-License-Identifier: MIT

package sqlite

import (
	"errors"
	"io/fs"
	"path/filepath"
	"testing"

	"go.uber.org/goleak"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestCheck(t *testing.T) {
	path := filepath.Join(t.TempDir(), "docs.db")
	if _, err := Open(path, Options{ReadOnly: true}); !errors.Is(err, fs.ErrNotExist) {
		t.Fatalf("a missing file: got %v", err)
	}
	open := func(opts Options) orm.Store {
		s, err := Open(path, opts)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = s.Close() })
		return s
	}
	ormtest.RunCheck(t, open(Options{}), func() orm.Store { return open(Options{ReadOnly: true}) })
	if open(Options{ReadOnly: true}).Migrate(t.Context(), []*orm.Table{ormtest.Table()}) == nil {
		t.Error("a read-only store created a table")
	}
}

func TestConformance(t *testing.T) {
	ormtest.Run(t, func(t *testing.T) orm.Store {
		s, err := Open(filepath.Join(t.TempDir(), "docs ?#%.db"), Options{})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = s.Close() })
		return s
	})
}
