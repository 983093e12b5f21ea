// SPDX-License-Identifier: MIT

package mongo_test

import (
	"context"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.mongodb.org/mongo-driver/v2/bson"
	driver "go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/limittest"
	"github.com/troupe-go/troupe/orm/mongo"
	"github.com/troupe-go/troupe/orm/ormtest"
)

func TestConformance(t *testing.T) {
	onAnyServer(t, func(t *testing.T, uri string) {
		opts := mongo.Options{Database: randomName()}
		ormtest.Run(t, func(t *testing.T) orm.Store { return open(t, uri, opts) })
		t.Run("Check", func(t *testing.T) {
			ormtest.RunCheck(t, open(t, uri, opts), func() orm.Store { return open(t, uri, opts) })
		})
	})
}

// TestFaults needs a URL with one host.
func TestFaults(t *testing.T) {
	onServer(t, func(t *testing.T, uri string) {
		// Without directConnection, the driver asks the server for its address, and bypasses the proxy.
		u, err := url.Parse(withPath(t, uri, randomName(), "directConnection=true", "newDatabase=true"))
		require.NoError(t, err)
		if u.Port() == "" {
			u.Host += ":27017"
		}
		ormtest.RunFaults(t, u.Host, func(t *testing.T, addr string) orm.Store {
			through := *u
			through.Host = addr
			return open(t, through.String(), mongo.Options{})
		})
		limittest.RunHeartbeats(t, limittest.Account{Addr: u.Host, Open: func(t *testing.T, addr string) orm.Store {
			through := *u
			through.Host = addr
			store, err := mongo.Open(through.String()+"&maxPoolSize=8", mongo.Options{Prefix: "heartbeats_"})
			require.NoError(t, err)
			return store
		}})
	})
}

// TestDatabaseOfURL: two URLs are two databases, and the documents of earlier releases are not overlooked.
func TestDatabaseOfURL(t *testing.T) {
	uri, table := startReplicaSet(t, 1).url(), ormtest.Table()
	// loads opens a store, and returns how often it has loaded a document.
	loads := func(database string, parameters ...string) (uint64, error) {
		s := open(t, withPath(t, uri, database, parameters...), mongo.Options{})
		if err := s.Migrate(t.Context(), []*orm.Table{table}); err != nil {
			_, readErr := s.Find(t.Context(), &orm.Table{Name: table.Name}, orm.Query{Limit: 1})
			require.EqualError(t, readErr, err.Error(), "orm.Check reads without Migrate")
			return 0, err
		}
		rows, err := s.Tokens(t.Context(), table, "", 1)
		require.NoError(t, err)
		fence := orm.Fence{Generation: 1, Epoch: 1}
		if len(rows) > 0 {
			fence.Epoch += rows[0].Token.Epoch
		}
		_, err = s.LoadFence(t.Context(), table, "a/1", orm.FirstToken(fence, 1))
		return fence.Epoch, err
	}
	want := func(count uint64, database string, parameters ...string) {
		t.Helper()
		got, err := loads(database, parameters...)
		require.NoError(t, err)
		require.Equal(t, count, got)
	}
	want(1, "production")
	want(1, "staging")
	want(1, "")
	want(2, "admin")
	want(3, "troupe")
	want(2, "production")
	for range 2 {
		_, err := loads("game")
		require.ErrorIs(t, err, orm.ErrConfig)
		require.ErrorContains(t, err, "change the URL's path to /troupe")
	}
	want(1, "game", "newDatabase=true")
	want(2, "game")
}

// TestFailover kills the primary again and again. The URL asks for weaker guarantees than the store gives.
func TestFailover(t *testing.T) {
	d := startReplicaSet(t, 3)
	uri := withPath(t, d.url(), "game", "w=1", "readPreference=secondary", "readConcernLevel=majority")
	ormtest.RunCrashes(t, func(t *testing.T) orm.Store { return open(t, uri, mongo.Options{}) }, func() {
		old := d.primary()
		require.NoError(t, d.procs.Crash(old))
		d.primary()
		d.start(old)
	})

	t.Run("a secondary answers no read", func(t *testing.T) {
		primary, table := d.primary(), ormtest.Table()
		s := open(t, "mongodb://"+primary+"/game?directConnection=true", mongo.Options{})
		require.NoError(t, s.Migrate(t.Context(), []*orm.Table{table}))
		require.NoError(t, d.command(primary, bson.D{{Key: "replSetStepDown", Value: 600}, {Key: "force", Value: true}}).Err())

		_, err := s.Find(t.Context(), table, orm.Query{Limit: 1})
		require.ErrorContains(t, err, "not the primary")
		_, err = s.Tokens(t.Context(), table, "", 1)
		require.ErrorContains(t, err, "not the primary")
		_, err = s.LoadFence(t.Context(), table, "a/1", orm.FirstToken(orm.Fence{}, 1))
		require.ErrorContains(t, err, "not primary")
	})
}

// startWithUser returns the URL of a replica set for a user with only the documented role.
func startWithUser(t *testing.T) string {
	key := filepath.Join(t.TempDir(), "key")
	require.NoError(t, os.WriteFile(key, []byte(randomName()), 0o600))
	d := startReplicaSet(t, 1, "--keyFile", key)
	create := func(user, role, database string) bson.D {
		return bson.D{{Key: "createUser", Value: user}, {Key: "pwd", Value: "secret"}, {Key: "roles", Value: bson.A{bson.M{"role": role, "db": database}}}}
	}
	require.NoError(t, d.command(d.hosts[0], create("root", "root", "admin")).Err())
	require.NoError(t, d.command("root:secret@"+d.hosts[0], create("ann", "readWrite", "game")).Err())
	return "mongodb://ann:secret@" + d.hosts[0] + "/game?authSource=admin"
}

// TestAbandonedTransaction: the locks of a node that is lost during a save do not block the next owner for
// the minute that the server would wait. The transactions of other programs continue.
func TestAbandonedTransaction(t *testing.T) {
	uri, table := startWithUser(t), ormtest.Table()
	s := open(t, uri, mongo.Options{})
	require.NoError(t, s.Migrate(t.Context(), []*orm.Table{table}))
	load := func(key string, epoch uint64) (orm.Row, error) {
		ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
		defer cancel()
		return s.LoadFence(ctx, table, key, orm.FirstToken(orm.Fence{Generation: 1, Epoch: epoch}, 1))
	}
	// lock changes a row in a transaction of a client with this name.
	lock := func(key, name string) (*driver.Session, orm.Token) {
		row, err := load(key, 1)
		require.NoError(t, err)
		client, err := driver.Connect(options.Client().ApplyURI(uri).SetDriverInfo(&options.DriverInfo{Name: name}))
		require.NoError(t, err)
		t.Cleanup(func() { require.NoError(t, client.Disconnect(context.WithoutCancel(t.Context()))) })
		session, err := client.StartSession()
		require.NoError(t, err)
		require.NoError(t, session.StartTransaction())
		_, err = client.Database("game").Collection("doc_"+table.Name).
			UpdateByID(driver.NewSessionContext(t.Context(), session), key, bson.M{"$set": bson.M{"data": "{}"}})
		require.NoError(t, err)
		return session, row.Token
	}
	script, _ := lock("a/0", "script")

	lost, _ := lock("a/1", "troupe")
	row, err := load("a/1", 2)
	require.NoError(t, err)
	require.Nil(t, row.Data)
	require.Error(t, lost.CommitTransaction(t.Context()))

	// The same node repeats a save whose connection has broken.
	var group orm.Group
	for _, key := range []string{"a/2", "a/3"} {
		_, token := lock(key, "troupe")
		token.Seq++
		group = append(group, orm.Write{Table: table, Key: key, Token: token, Data: []byte("{}"), Index: table.ZeroIndex()})
	}
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	outcomes, err := s.Save(ctx, []orm.Group{group})
	require.NoError(t, err)
	require.Equal(t, []orm.Outcome{orm.Saved}, outcomes)
	require.NoError(t, script.CommitTransaction(t.Context()))
}

// TestLostNodeSavesAllOrNothing cuts a node off after each reply of a save with two collections.
func TestLostNodeSavesAllOrNothing(t *testing.T) {
	onServer(t, func(t *testing.T, uri string) {
		u, err := url.Parse(withPath(t, uri, randomName(), "directConnection=true", "newDatabase=true", "retryWrites=false"))
		require.NoError(t, err)
		tables, successor := []*orm.Table{ormtest.Table(), ormtest.Table()}, open(t, u.String(), mongo.Options{})
		require.NoError(t, successor.Migrate(t.Context(), tables))
		target := u.Host
		for replies := 1; replies <= 3; replies++ {
			proxy := ormtest.NewProxy(t, target)
			u.Host = proxy.Addr()
			s, key := open(t, u.String(), mongo.Options{}), strings.Repeat("a", replies)
			require.NoError(t, s.Migrate(t.Context(), tables))
			var group orm.Group
			for _, table := range tables {
				row, err := s.LoadFence(t.Context(), table, key, orm.FirstToken(orm.Fence{}, 1))
				require.NoError(t, err)
				row.Token.Seq++
				group = append(group, orm.Write{Table: table, Key: key, Token: row.Token, Data: []byte("{}"), Index: table.ZeroIndex()})
			}
			proxy.Silence(replies)
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			_, err := s.Save(ctx, []orm.Group{group})
			cancel()
			var saved []bool
			for _, table := range tables {
				row, err := successor.LoadFence(t.Context(), table, key, orm.FirstToken(orm.Fence{}, 2))
				require.NoError(t, err)
				saved = append(saved, row.Data != nil)
			}
			require.Len(t, slices.Compact(slices.Clone(saved)), 1, "cut off at reply %d: saved %v, error %v", replies, saved, err)
			proxy.Down(true)
		}
	})
}
