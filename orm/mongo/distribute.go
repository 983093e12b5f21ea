// SPDX-License-Identifier: MIT

// The sharding of the collections. MongoDB then places and moves their rows.

package mongo

import (
	"context"
	"fmt"
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"

	"github.com/troupe-go/troupe/internal/sleep"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/conns"
)

// distribute shards the collections of the tables, if the server is a router. Missing privileges are only
// logged, because an unsharded collection is as safe, and earlier releases did not need them.
func (s *Store) distribute(ctx context.Context, tables []*orm.Table) error {
	if !s.server.Load().isRouter() {
		return nil
	}
	var err error
	if s.server.Load().shared {
		err = s.distributeShared(ctx)
	} else {
		err = s.distributeSeparate(ctx, tables)
	}
	if !hasCode(err, codeUnauthorized) {
		return err
	}
	s.warnOfPrivileges.Do(func() {
		conns.Log(ctx).Warn("orm/mongo: the database user may not shard collections or read their distribution", "err", err,
			"remedy", "grant the roles enableSharding and clusterMonitor, and restart the nodes")
	})
	if !s.server.Load().shared {
		return nil
	}
	const namespaceExists = 48
	err = s.db.CreateCollection(ctx, s.opts.Prefix+sharedName) // its existence decides the layout for other nodes
	if hasCode(err, namespaceExists) {
		return nil
	}
	return classify(err)
}

func (s *Store) distributeShared(ctx context.Context) error {
	if s.router.Load() != nil {
		return nil
	}
	c := s.place(catalogTable).c
	if err := s.shardCollection(ctx, c, "h"); err != nil {
		return err
	}
	return s.startRouter(ctx, c)
}

func (s *Store) distributeSeparate(ctx context.Context, tables []*orm.Table) error {
	s.noteLayout.Do(func() {
		conns.Log(ctx).Info("orm/mongo: the database has a collection for each type, so saves of several rows can need two-phase commits",
			"remedy", "copy it into a new database; see docs/operate/sharding.md")
	})
	for _, t := range tables {
		p := s.place(t.Name)
		if p.isPinned() {
			continue
		}
		if err := s.shardCollection(ctx, p.c, "_id"); err != nil {
			return err
		}
	}
	return nil
}

// shardCollection shards c by the hash of a field. It keeps a shard key that an operator has chosen.
func (s *Store) shardCollection(ctx context.Context, c *mongo.Collection, field string) error {
	const lockBusy, needsIndex, conflictingOperation, pause = 46, 72, 117, 100 * time.Millisecond
	if sharded, err := readSharding(ctx, c); sharded != nil || err != nil {
		return err
	}
	key := bson.D{{Key: field, Value: "hashed"}}
	command := bson.D{{Key: "shardCollection", Value: namespace(c)}, {Key: "key", Value: key}}
	for indexed := false; ; {
		err := s.client.Database("admin").RunCommand(ctx, command).Err()
		if hasCode(err, needsIndex) && !indexed { // the collection has rows
			_, err = c.Indexes().CreateOne(ctx, mongo.IndexModel{Keys: key})
			if indexed = err == nil; indexed {
				continue
			}
		}
		if err == nil {
			return nil
		}
		if !hasCode(err, lockBusy, conflictingOperation) || !sleep.For(ctx, pause) { // another node is starting
			return fmt.Errorf("shard the collection %s: %w", c.Name(), err)
		}
	}
}

func namespace(c *mongo.Collection) string { return c.Database().Name() + "." + c.Name() }
