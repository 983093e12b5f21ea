// SPDX-License-Identifier: MIT

// Package ferrettest runs the conformance suite of orm/mongo: against the
// server that TROUPE_TEST_MONGO names, else against an embedded FerretDB. It is
// a module of its own because of FerretDB's dependencies.
package ferrettest

import (
	"context"
	"crypto/rand"
	"errors"
	"net/url"
	"os"
	"testing"

	"github.com/FerretDB/FerretDB/ferretdb"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/mongo"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// server returns the URI of a MongoDB for the duration of the test.
func server(t *testing.T) string {
	if uri := os.Getenv("TROUPE_TEST_MONGO"); uri != "" {
		return uri
	}
	ctx, cancel := context.WithCancel(context.Background())
	f, err := ferretdb.New(&ferretdb.Config{
		Listener:  ferretdb.ListenerConfig{TCP: "127.0.0.1:0"},
		Handler:   "sqlite",
		SQLiteURL: "file:" + t.TempDir() + "/",
	})
	if err != nil {
		t.Fatal(err)
	}
	done := make(chan error, 1)
	go func() { done <- f.Run(ctx) }()
	t.Cleanup(func() {
		cancel()
		if err := <-done; err != nil {
			t.Logf("ferretdb: %v", err)
		}
	})
	return f.MongoDBURI()
}

func TestConformance(t *testing.T) {
	uri := server(t)
	var skip []string
	if os.Getenv("TROUPE_TEST_MONGO") == "" {
		// FerretDB 1 updates in two steps, reading and writing, which other
		// clients can come between; MongoDB's updates of one document are atomic.
		skip = append(skip, "Race", "Owners", "StaleFlushRace")
		// Hundreds of loads at once: not done after 30 s on a busy machine.
		skip = append(skip, "FillMany")
	}
	database := "ormtest" + rand.Text()[:8]
	ormtest.Run(t, func(t *testing.T) orm.Store {
		s, err := mongo.Open(uri, mongo.Options{Database: database})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = s.Close() })
		return s
	}, skip...)
}

func TestCheck(t *testing.T) {
	uri, database := server(t), "ormtest"+rand.Text()[:8]
	open := func() orm.Store {
		s, err := mongo.Open(uri, mongo.Options{Database: database})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = s.Close() })
		return s
	}
	ormtest.RunCheck(t, open(), open)
}

// TestDatabaseOfURI: a start does not overlook the documents in the database that the URI names.
func TestDatabaseOfURI(t *testing.T) {
	u, err := url.Parse(server(t))
	if err != nil {
		t.Fatal(err)
	}
	database, table := "ormtest"+rand.Text()[:8], ormtest.Table()
	migrate := func(opts mongo.Options) (*mongo.Store, error) {
		s, err := mongo.Open(u.String(), opts)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = s.Close() })
		return s, s.Migrate(t.Context(), []*orm.Table{table})
	}
	s, err := migrate(mongo.Options{Database: database})
	if err == nil {
		_, err = s.LoadFence(t.Context(), table, "a/1", orm.FirstToken(orm.Fence{}, 1))
	}
	if err != nil {
		t.Fatal(err)
	}
	u.Path = "/" + database
	if u.User != nil && !u.Query().Has("authSource") {
		u.RawQuery += "&authSource=admin"
	}
	if _, err := migrate(mongo.Options{}); !errors.Is(err, orm.ErrConfig) {
		t.Errorf("got %v, want ErrConfig", err)
	}
}

// TestFaults needs a MongoDB whose URI names one host. A second client takes documents
// over, which FerretDB 1 is not up to, see TestConformance.
func TestFaults(t *testing.T) {
	uri := os.Getenv("TROUPE_TEST_MONGO")
	if uri == "" {
		t.Skip("set TROUPE_TEST_MONGO to mongodb://host:27017 to run this test")
	}
	u, err := url.Parse(uri)
	if err != nil {
		t.Fatal(err)
	}
	if u.Port() == "" {
		u.Host += ":27017"
	}
	query := u.Query()
	query.Set("directConnection", "true") // else the driver asks the server for its address, and passes the proxy by
	u.RawQuery = query.Encode()
	database := "ormtest" + rand.Text()[:8]
	ormtest.RunFaults(t, u.Host, func(t *testing.T, addr string) orm.Store {
		through := *u
		through.Host = addr
		s, err := mongo.Open(through.String(), mongo.Options{Database: database})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = s.Close() })
		return s
	})
}
