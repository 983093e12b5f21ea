// SPDX-License-Identifier: MIT

// Package mongo is the document store on MongoDB.
//
// The collection of a document type has one MongoDB document per key:
//
//	{_id: key, g: generation, e: epoch, s: seq, v: schema version,
//	 data: the document as JSON text, absent if there is none,
//	 c: a marker of the last save whose first response was lost,
//	 ix_...: one field per indexed field, MinKey after a deletion}
//
// On a replica set, the documents of one owner are written in one transaction. A standalone server
// has no transactions, so it can save them in part. See docs/operate/mongodb.md.
package mongo

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"
	"go.mongodb.org/mongo-driver/v2/mongo/readconcern"
	"go.mongodb.org/mongo-driver/v2/mongo/readpref"
	"go.mongodb.org/mongo-driver/v2/mongo/writeconcern"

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
	client *mongo.Client
	db     *mongo.Database
	opts   Options
	share  *share.Share
	slots  *conns.Slots
	// mayHaveMoved: see checkMoved. direct: the URI has directConnection.
	mayHaveMoved, direct bool

	server       atomic.Pointer[hello] // nil until examine has succeeded
	lastRollBack atomic.Pointer[time.Time]

	// migrated has "table" and "table.column" of all that Migrate has made:
	// MongoDB itself knows no missing collection.
	migrated sync.Map
	cleaners sync.Map // the name of a table -> *emptyrows.Cleaner
}

// Open returns a store on the server that uri names. It does not wait for the connection.
// Regardless of uri, writes use journaled majority acknowledgment, and reads go to the primary.
func Open(uri string, opts Options) (*Store, error) {
	if opts.Prefix == "" {
		opts.Prefix = "doc_"
	}
	if opts.Writers == 0 {
		opts.Writers = 4
	}
	connection := clientOptions(uri)
	client, err := mongo.Connect(connection)
	if err != nil {
		return nil, fmt.Errorf("orm/mongo: %w", err)
	}
	s := &Store{client: client, opts: opts, direct: connection.Direct != nil && *connection.Direct}
	s.share, s.slots = share.New(poolSize(connection)), newSlots(poolSize(connection))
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

// Capabilities implements orm.Store. AtomicGroups depends on the server, and is false before the first
// Migrate or Find.
func (s *Store) Capabilities() orm.Capabilities {
	return orm.Capabilities{AtomicGroups: s.server.Load().hasTransactions(), Writers: s.opts.Writers, MaxBatchBytes: 16 << 20, Inserts: true}
}

// Close closes all connections. It waits at most 2 s for an unreachable server.
func (s *Store) Close() error {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
	defer cancel()
	return s.client.Disconnect(ctx)
}

func (s *Store) collection(t *orm.Table) (*mongo.Collection, error) {
	if _, ok := s.migrated.Load(t.Name); !ok {
		return nil, fmt.Errorf("%w: no collection for %s: open the DB with its type", orm.ErrSchema, t.Name)
	}
	for _, c := range t.Columns {
		if _, ok := s.migrated.Load(t.Name + "." + c.Name); !ok {
			return nil, fmt.Errorf("%w: no field %s.%s: open the DB with its type", orm.ErrSchema, t.Name, c.Name)
		}
	}
	return s.db.Collection(s.opts.Prefix + t.Name), nil
}

// collectionToRead also returns an existing collection that this process has not migrated, for orm.Check.
func (s *Store) collectionToRead(ctx context.Context, t *orm.Table) (*mongo.Collection, error) {
	if err := s.beforeRead(ctx); err != nil {
		return nil, err
	}
	c, unmigrated := s.collection(t)
	if unmigrated == nil || len(t.Columns) > 0 {
		return c, unmigrated
	}
	names, err := s.db.ListCollectionNames(ctx, bson.D{{Key: "name", Value: s.opts.Prefix + t.Name}})
	if err != nil {
		return nil, err
	}
	if len(names) == 0 {
		return nil, unmigrated
	}
	return s.db.Collection(names[0]), nil
}

// stored is a document as MongoDB has it.
type stored struct {
	Key        string  `bson:"_id"`
	Generation int64   `bson:"g"`
	Epoch      int64   `bson:"e"`
	Seq        int64   `bson:"s"`
	Schema     int     `bson:"v"`
	Data       *string `bson:"data,omitempty"`
}

func (d *stored) row() orm.Row {
	row := orm.Row{Key: d.Key, Schema: d.Schema, Token: d.token()}
	if d.Data != nil {
		row.Data = []byte(*d.Data)
	}
	return row
}

func (d *stored) token() orm.Token {
	return orm.Token{Generation: uint64(d.Generation), Epoch: uint64(d.Epoch), Seq: uint64(d.Seq)}
}

// LoadFence implements orm.Store: it reads the row's token, and installs the
// fence and returns the row in one findAndModify, if the token is still the
// same.
func (s *Store) LoadFence(ctx context.Context, t *orm.Table, key string, first orm.Token) (orm.Row, error) {
	c, err := s.collection(t)
	if err != nil {
		return orm.Row{}, err
	}
	if err := s.enter(ctx); err != nil {
		return orm.Row{}, err
	}
	defer s.leave(ctx)
	finish := s.unblock(ctx)
	row, err := loadFence(ctx, c, key, first)
	return row, finish(err)
}

func loadFence(ctx context.Context, c *mongo.Collection, key string, first orm.Token) (orm.Row, error) {
	for {
		var was stored
		err := c.FindOne(ctx, bson.D{{Key: "_id", Value: key}}).Decode(&was)
		absent := errors.Is(err, mongo.ErrNoDocuments)
		if err != nil && !absent {
			return orm.Row{}, err
		}
		if !orm.CanLoad(was.token(), first.Fence()) {
			return orm.Row{}, &orm.FencedError{Key: key, Row: was.token(), Owner: first.Fence()}
		}
		token := orm.LoadToken(was.token(), first)
		if absent {
			_, err = c.InsertOne(ctx, stored{
				Key: key, Generation: int64(token.Generation),
				Epoch: int64(token.Epoch), Seq: int64(token.Seq),
			})
			if mongo.IsDuplicateKeyError(err) {
				continue // another process has created it
			}
			return orm.Row{Key: key, Token: token}, err
		}
		var now stored
		err = c.FindOneAndUpdate(ctx, matching(key, was.token()), bson.D{{Key: "$set", Value: tokenFields(token)}},
			options.FindOneAndUpdate().SetReturnDocument(options.After)).Decode(&now)
		if errors.Is(err, mongo.ErrNoDocuments) {
			continue // it changed since it was read
		}
		return now.row(), err
	}
}

// matching selects the row while it carries exactly that token.
func matching(key string, token orm.Token) bson.D {
	return append(bson.D{{Key: "_id", Value: key}}, tokenFields(token)...)
}

func tokenFields(t orm.Token) bson.D {
	return bson.D{
		{Key: "g", Value: int64(t.Generation)}, {Key: "e", Value: int64(t.Epoch)}, {Key: "s", Value: int64(t.Seq)},
	}
}
