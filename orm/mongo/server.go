// SPDX-License-Identifier: MIT

// The features and the role of the server.

package mongo

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/event"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/troupe-go/troupe/orm"
)

// hello is the server's description of itself.
type hello struct {
	Writable   bool   `bson:"isWritablePrimary"`
	ReplicaSet string `bson:"setName"`
	Message    string `bson:"msg"`
	// shared is true if the database has the shared layout.
	shared bool
}

func (h *hello) isRouter() bool { return h != nil && h.Message == "isdbgrid" }

var errStandalone = fmt.Errorf("orm/mongo: %w: the server is a standalone MongoDB, which has no transactions; "+
	"convert it to a replica set of one member, which keeps its data: restart mongod with --replSet game "+
	"(with access control, also --keyFile), run rs.initiate() in mongosh, and start the game again "+
	"(see docs/operate/mongodb.md)", orm.ErrConfig)

var errNotPrimary = errors.New("orm/mongo: the server is not the primary of its replica set; " +
	"run rs.initiate() if the set is new, wait for its election, or list the members in the URL and remove directConnection")

// watchMembership returns a context that ends, with the remedy as its cause, if no server of the URL belongs to the
// URL's replica set. The driver drops such servers for good, and its requests then wait for a timeout.
func watchMembership(connection *options.ClientOptions) context.Context {
	if connection.ReplicaSet == nil {
		return context.Background()
	}
	ctx, end := context.WithCancelCause(context.Background())
	connection.SetServerMonitor(&event.ServerMonitor{TopologyDescriptionChanged: func(e *event.TopologyDescriptionChangedEvent) {
		isReplicaSet := strings.HasPrefix(e.NewDescription.Kind, "ReplicaSet") // Close leaves an unknown kind
		droppedLast := len(e.PreviousDescription.Servers) > 0 && len(e.NewDescription.Servers) == 0
		if isReplicaSet && droppedLast {
			end(fmt.Errorf("orm/mongo: %w: the URL has replicaSet=%s, but none of its servers is a member of that replica set; "+
				"remove the option if they are routers (mongos), convert a standalone server (see docs/operate/mongodb.md), or else correct the name", orm.ErrConfig, *connection.ReplicaSet))
		}
	}})
	return ctx
}

// askPrimary fails if the server is not the primary.
func (s *Store) askPrimary(ctx context.Context) (*hello, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(s.membership, cancel)()
	h := new(hello)
	if err := s.client.Database("admin").RunCommand(ctx, bson.M{"hello": 1}).Decode(h); err != nil {
		return nil, cmp.Or(context.Cause(s.membership), err)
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
	if !h.isRouter() && h.ReplicaSet == "" {
		return errStandalone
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
