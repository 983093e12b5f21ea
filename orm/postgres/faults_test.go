// SPDX-License-Identifier: MIT

package postgres

import (
	"net/url"
	"testing"

	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

func TestFaults(t *testing.T) { ormtest.RunFaults(through(t, dsn(t))) }

func TestFailover(t *testing.T) {
	testlevel.Long(t, "waits for the store's timeouts")
	ormtest.RunFailover(through(t, dsn(t)))
}

// TestStoppedOwner: a stopped process keeps no locks; see idleTimeout.
func TestStoppedOwner(t *testing.T) {
	testlevel.Long(t, "waits for the server's transaction timeout")
	ormtest.RunStopped(through(t, dsn(t)))
}

// through returns the address of the server in dsn, and a function that opens a store
// through another one.
func through(t *testing.T, dsn string) (*testing.T, string, func(t *testing.T, addr string) orm.Store) {
	u, err := url.Parse(dsn)
	if err != nil {
		t.Fatal(err)
	}
	first := open(t, u.String()) // owns the tables
	return t, u.Host, func(t *testing.T, addr string) orm.Store {
		through := *u
		through.Host = addr
		s, err := Open(t.Context(), through.String(), first.opts)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = s.Close() })
		return s
	}
}
