// SPDX-License-Identifier: MIT

// Package mongo is the document store on MongoDB.
//
//	cfg.Parts = append(cfg.Parts, mongo.Part(mongo.Options{}))
//
// With [Part], the server accepts the flag -db mongodb://host:27017/game.
// [Options] tunes the store. [Open] is for a program without package server.
// docs/operate/mongodb.md is the guide.
//
// # Stored format
//
// The collection of a document type has one MongoDB document per key:
//
//	{_id: key, g: generation, e: epoch, s: seq, v: schema version,
//	 data: the document as JSON text, absent if there is none,
//	 c: a marker that makes a repeated write wait for a majority,
//	 ix_...: one field per indexed field, MinKey after a deletion}
//
// The documents of one owner are written in one transaction. The store therefore needs a replica set,
// which may have one member, or a sharded cluster.
//
// A new database on a sharded cluster has all types in one collection. Each document there also has
// t, the name of its type, and the shard key h. Its _id is "type/key". See docs/operate/sharding.md.
package mongo

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"
	"go.mongodb.org/mongo-driver/v2/mongo/readconcern"
	"go.mongodb.org/mongo-driver/v2/mongo/readpref"
	"go.mongodb.org/mongo-driver/v2/mongo/writeconcern"

	"github.com/troupe-go/troupe/internal/loglimit"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/conns"
	"github.com/troupe-go/troupe/orm/internal/share"
)

// Options configure a Store. A zero field has the documented default.
type Options struct {
	// Database is the name of the database. It overrides the database of the URI. Defaults to that
	// database, or to "troupe" if the URI names none.
	Database string
	// Prefix is prepended to collection names. Defaults to "doc_".
	Prefix string
	// Writers is the number of batches that are written concurrently. Defaults to 4.
	Writers int
}

// Store is a document store on MongoDB.
type Store struct {
	uri    string
	client *mongo.Client
	db     *mongo.Database
	opts   Options
	share  *share.Share
	slots  *conns.Slots
	// swaps limits the calls of SwapToken, which wait as long as the coordinator of their transaction is down.
	swaps *conns.Slots
	// mayHaveMoved: see checkMoved. direct: the URI has directConnection.
	mayHaveMoved, direct bool
	// membership is the result of watchMembership.
	membership context.Context

	server       atomic.Pointer[hello] // nil until examine has succeeded
	lastRollBack atomic.Pointer[time.Time]

	// migrated has "table" and "table.column" of all that Migrate has made:
	// MongoDB itself knows no missing collection.
	migrated sync.Map
	cleaners sync.Map // the name of a table -> *emptyrows.Cleaner
	// collections has the *mongo.Collection of each name, without the prefix.
	collections sync.Map

	// router is nil unless the store knows the shards of the shared collection.
	router   atomic.Pointer[router]
	starting sync.Mutex // guards closed, and the start of the router
	closed   bool

	warnOfPrivileges, noteLayout sync.Once
	// log is the logger of the first Migrate, which precedes every save.
	log      atomic.Pointer[slog.Logger]
	logLimit loglimit.Limiter
}

// Open returns a store on the server that uri names. It does not wait for the connection.
// The first request, which orm.Open makes, fails with orm.ErrConfig if the server is a standalone one.
// Regardless of uri, writes use journaled majority acknowledgment, and reads go to the primary.
func Open(uri string, opts Options) (*Store, error) {
	if opts.Prefix == "" {
		opts.Prefix = "doc_"
	}
	if opts.Writers == 0 {
		opts.Writers = 4
	}
	connection := clientOptions(uri)
	membership := watchMembership(connection)
	client, err := mongo.Connect(connection)
	if err != nil {
		return nil, fmt.Errorf("orm/mongo: %w", err)
	}
	s := &Store{uri: uri, client: client, opts: opts, membership: membership, direct: connection.Direct != nil && *connection.Direct}
	s.share, s.slots = share.New(poolSize(connection)), newSlots(poolSize(connection))
	s.swaps = conns.NewSlots(max(1, s.slots.Size()/4))
	name := opts.Database
	if name == "" {
		name, s.mayHaveMoved = databaseOf(uri)
	}
	s.db = client.Database(name)
	return s, nil
}

// The driver ends the requests to a silent server after one heartbeat and two connection timeouts. That
// is about the time of an election, instead of 70 s with its defaults. The URI can override both values.
const (
	heartbeatInterval = 2 * time.Second
	connectTimeout    = 5 * time.Second
)

// idleTime closes unused connections, such as those of a server that has handed over. The URI can override it.
const idleTime = 20 * time.Second

// clientOptions returns what uri says, with what the store relies on. A secondary may
// not have the newest tokens yet: by these, owners that are alive would look fenced.
func clientOptions(uri string) *options.ClientOptions {
	journaled := true
	durable := &writeconcern.WriteConcern{W: "majority", Journal: &journaled}
	return options.Client().SetHeartbeatInterval(heartbeatInterval).SetConnectTimeout(connectTimeout).SetMaxConnIdleTime(idleTime).
		ApplyURI(uri).SetDriverInfo(&options.DriverInfo{Name: driverName}).
		SetWriteConcern(durable).SetReadConcern(readconcern.Local()).SetReadPreference(readpref.Primary())
}

// defaultPoolSize is the driver's default of maxPoolSize.
const defaultPoolSize = 100

// poolSize returns the limit of connections to each server, or zero if there is none.
func poolSize(connection *options.ClientOptions) int {
	if connection.MaxPoolSize == nil {
		return defaultPoolSize
	}
	return int(*connection.MaxPoolSize)
}

var _ orm.Store = (*Store)(nil)

// Capabilities implements orm.Store.
func (s *Store) Capabilities() orm.Capabilities {
	return orm.Capabilities{Writers: s.opts.Writers, MaxBatchBytes: 16 << 20, Self: s, Shards: failures{s}}
}

// Close closes all connections. It waits at most 2 s for an unreachable server.
func (s *Store) Close() error {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
	defer cancel()
	return errors.Join(s.stopRouter(ctx), s.client.Disconnect(ctx))
}

// stored is a document as MongoDB has it.
type stored struct {
	ID         string  `bson:"_id"`
	Generation int64   `bson:"g"`
	Epoch      int64   `bson:"e"`
	Seq        int64   `bson:"s"`
	Schema     int     `bson:"v"`
	Data       *string `bson:"data,omitempty"`
}

func (d *stored) token() orm.Token {
	return orm.Token{Generation: uint64(d.Generation), Epoch: uint64(d.Epoch), Seq: uint64(d.Seq)}
}

// onlyToken is the projection of a row's token.
var onlyToken = bson.D{{Key: "g", Value: 1}, {Key: "e", Value: 1}, {Key: "s", Value: 1}}

func tokenFields(t orm.Token) bson.D {
	return bson.D{
		{Key: "g", Value: int64(t.Generation)}, {Key: "e", Value: int64(t.Epoch)}, {Key: "s", Value: int64(t.Seq)},
	}
}
