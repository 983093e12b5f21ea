// SPDX-License-Identifier: MIT

// The first start on a database that has had the NATS queue of an earlier version.

package mq

import (
	"cmp"
	"context"
	"maps"
	"os"
	"path/filepath"
	"sync"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/queue"
	"github.com/troupe-go/troupe/mq/internal/oldqueue"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

// converter converts the earlier queue if the database has all of it, and otherwise keeps the queue from starting.
type converter struct {
	node       *troupe.Node
	logRefusal sync.Once
}

// convert is queue.Config.Convert.
func (c *converter) convert(ctx context.Context, log *queue.Import) error {
	old, err := oldqueue.Read(ctx, log.Store())
	if old == nil {
		return err
	}
	isSelfContained, err := old.IsSelfContained(ctx)
	if err != nil {
		return err
	}
	if !isSelfContained {
		refusal := old.Refusal(oldqueue.Site{})
		c.logRefusal.Do(func() { c.node.Logger().Error("mq: the queue cannot start", "err", refusal) })
		return refusal
	}
	db, _ := troupe.Service[*orm.DB](c.node) // the log is in this database
	counts, err := old.Import(ctx, log, oldqueue.Options{StoredKind: func(kind string) string {
		_, former := db.KindNames(kind)
		return former
	}})
	log.Finish = func(ctx context.Context) {
		c.node.Logger().Info("mq: earlier queue converted", "messages", counts.Messages, "events", counts.Events,
			"dead_letters", counts.DeadLetters, "in_doubt", counts.InDoubt)
		deleteBackup(ctx, c.node, log.Store())
	}
	return err
}

func deleteBackup(ctx context.Context, node *troupe.Node, store orm.Store) {
	if err := oldqueue.DeleteBackup(ctx, store); err != nil {
		node.Logger().Warn("mq: failed to delete the earlier queue's rows", "err", err)
	}
}

// checkEarlierQueue refuses a database whose earlier queue the node cannot convert. It changes nothing that
// a predecessor uses.
func checkEarlierQueue(ctx context.Context, s *server.Server, store orm.Store) error {
	old, err := oldqueue.Read(ctx, store)
	if old == nil {
		return err
	}
	exists, err := queue.Exists(ctx, store)
	if exists {
		deleteBackup(ctx, s.Node(), store) // a crash may have interrupted that
	}
	if exists || err != nil {
		return err
	}
	if isSelfContained, err := old.IsSelfContained(ctx); isSelfContained || err != nil {
		return err
	}
	if exists, err := queue.Exists(ctx, store); exists || err != nil { // another node has begun to use a queue that was unused
		return err
	}
	return old.Refusal(siteOf(s))
}

func siteOf(s *server.Server) oldqueue.Site {
	c := s.Config()
	site := oldqueue.Site{Database: c.Database, DataDir: c.DataDir, FormerKinds: make(map[string]string)}
	if absolute, err := filepath.Abs(c.DataDir); err == nil {
		site.DataDir = absolute
	}
	file := filepath.Join(site.DataDir, c.Name+".db")
	if _, err := os.Stat(file); err == nil { // otherwise the server has Config.Store
		site.Database = cmp.Or(c.Database, file)
	}
	site.Servers, _ = server.Shared[oldqueue.Servers](s)
	maps.Copy(site.FormerKinds, c.DB.FormerKinds)
	return site
}

// eachPending is a queue.Reader that also reads a database that is not converted yet.
func eachPending(ctx context.Context, store orm.Store, visit func(troupe.Ref, *troupe.Arrival)) error {
	exists, err := queue.Exists(ctx, store)
	if err != nil {
		return err
	}
	if exists {
		return queue.EachPending(ctx, store, visit)
	}
	old, err := oldqueue.Read(ctx, store)
	if old == nil {
		return err
	}
	isComplete, err := old.EachPending(ctx, visit)
	if err == nil && !isComplete {
		return queue.ErrNotImported
	}
	return err
}
