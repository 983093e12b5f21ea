// SPDX-License-Identifier: MIT

// The features and the role of the server.

package mongo

import (
	"context"
	"errors"
	"fmt"

	"go.mongodb.org/mongo-driver/v2/bson"
)

// hello is the server's description of itself.
type hello struct {
	Writable    bool   `bson:"isWritablePrimary"`
	ReplicaSet  string `bson:"setName"`
	Message     string `bson:"msg"`
	WireVersion int    `bson:"maxWireVersion"`
	// shared is true if the database has the shared layout.
	shared bool
}

func (h *hello) isRouter() bool { return h != nil && h.Message == "isdbgrid" }

// hasTransactions reports whether the server is a member of a replica set, or a router of shards.
func (h *hello) hasTransactions() bool {
	return h.isRouter() || h != nil && h.ReplicaSet != ""
}

// hasBulkWrite reports whether one command can write to several collections, as of MongoDB 8.0.
func (h *hello) hasBulkWrite() bool { return h.WireVersion >= 25 }

var errNotPrimary = errors.New("orm/mongo: the server is not the primary of its replica set; " +
	"wait for its election, or list the members in the URL and remove directConnection")

// askPrimary fails if the server is not the primary.
func (s *Store) askPrimary(ctx context.Context) (*hello, error) {
	h := new(hello)
	if err := s.client.Database("admin").RunCommand(ctx, bson.M{"hello": 1}).Decode(h); err != nil {
		return nil, err
	}
	if !h.Writable {
		return nil, errNotPrimary
	}
	return h, nil
}

// examine learns the features of the server and checks the database. After its first success it does nothing.
func (s *Store) examine(ctx context.Context) error {
	if s.server.Load() != nil {
		return nil
	}
	h, err := s.askPrimary(ctx)
	if err != nil {
		return err
	}
	if err := s.checkMoved(ctx); err != nil {
		return fmt.Errorf("orm/mongo: %w", err)
	}
	h.shared, err = s.hasSharedLayout(ctx, h)
	if err != nil {
		return fmt.Errorf("orm/mongo: list the collections: %w", err)
	}
	s.server.CompareAndSwap(nil, h)
	return nil
}

// beforeRead keeps a query from a secondary, because the driver ignores the read preference on a direct connection.
func (s *Store) beforeRead(ctx context.Context) error {
	if err := s.examine(ctx); err != nil || !s.direct || s.server.Load().ReplicaSet == "" {
		return err
	}
	_, err := s.askPrimary(ctx)
	return err
}
